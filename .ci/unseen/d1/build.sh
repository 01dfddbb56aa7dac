#!/bin/sh
set -e
cd "$(dirname "$0")"
g++ -O1 -g -std=c++23 -pthread -o raftkv raftkv.cpp
