#!/bin/sh
rustc -O --edition 2021 -o server main.rs
