#!/bin/sh
# Takes a job from the list `todo`, works on it, and adds it to the list `done`. It has a bug.
set -e
ask() { redis-cli -e -h queue "$@"; }
while :; do
  job=$(ask brpop todo 10)
  job=${job#todo?}  # the answer may begin with the name of the list
  [ -n "$job" ] || continue
  sleep 0.05  # the work
  ask lpush "done" "$job" >/dev/null
done
