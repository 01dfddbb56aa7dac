#!/bin/sh
rustc -O --edition 2021 -o server ../rust_quorum/main.rs
