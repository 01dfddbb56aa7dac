#!/bin/sh
set -e
cd "$(dirname "$0")"
gcc -std=c23 -O1 -Wall -Wextra -o kv main.c
