#!/bin/sh
set -e
cd "$(dirname "$0")"
# Nothing to build.
