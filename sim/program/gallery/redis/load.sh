#!/bin/sh
# load.sh NODE ID: sends some of each common command. Errors are expected during faults.
node=$1 id=$2
for i in 1 2 3 4 5; do
  printf '%s\n' "SET k$i v$id" "INCR n$i" "RPUSH l$i $id" "HSET h$i f$id $i" "SADD s$i $id a$id" \
    "SPOP s$i" "ZINCRBY z$i 1 m$id" "SET t$i $id PX 500" "GET t$((i + 1))" "DEL k$((id % 5))" \
    "GET k$i" MULTI "INCR k$i:m" "INCR k$i:m" EXEC
done | timeout 3 redis-cli -c -h "$node" >/dev/null 2>&1
sleep 0.3
