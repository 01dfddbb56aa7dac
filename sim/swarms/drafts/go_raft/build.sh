#!/bin/sh
go build
