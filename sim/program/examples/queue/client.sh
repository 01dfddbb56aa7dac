#!/bin/sh
# The client of the workload `jobs`, for the queue at the address $1.
while read -r verb job; do
  if [ "$verb" = submit ]; then
    redis-cli -e -h "$1" lpush todo "$job" >/dev/null && echo ok || echo unknown
  elif all=$(redis-cli -e -h "$1" -d ' ' lrange "done" 0 -1); then
    echo "ok $all"
  else
    echo fail
  fi
done
