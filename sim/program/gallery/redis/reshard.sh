#!/bin/sh
# reshard.sh TO FROM: moves two slots between the shards of these nodes.
master_of() { redis-cli -h "$1" CLUSTER NODES | awk '/myself/ {print $4 == "-" ? $1 : $4}'; }

exec timeout 10 redis-cli --cluster reshard "$1:6379" --cluster-to "$(master_of "$1")" \
  --cluster-from "$(master_of "$2")" --cluster-slots 2 --cluster-yes
