#!/bin/sh
set -e
cd "$(dirname "$0")"
GOPROXY=off go build -o kv .
