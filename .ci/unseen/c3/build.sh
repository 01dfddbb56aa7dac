#!/bin/sh
set -e
cd "$(dirname "$0")"
rustc --edition 2024 -C opt-level=1 -o kv main.rs
