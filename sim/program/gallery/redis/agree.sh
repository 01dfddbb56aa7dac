#!/bin/sh
# agree.sh NODE: prints its view of the cluster. A replica must have its master's data.
node=$1
# shellcheck disable=SC2046 # one argument for each field of the answer
set -- $(redis-cli -h "$node" ROLE)
role=$1 master=$2 link=$4
if [ "$role" = slave ]; then
  [ "$link" = connected ] || { echo "the replica is not connected"; exit 1; }
  [ "$(redis-cli -h "$node" DEBUG DIGEST)" = "$(redis-cli -h "$master" DEBUG DIGEST)" ] ||
    { echo "the replica differs"; exit 1; }
fi
# Each node's ID, its master and its slots. Migrations, in brackets, are known only to their ends.
redis-cli -h "$node" CLUSTER NODES | awk '{
  line = substr($1, 1, 6) " " substr($4, 1, 6)
  for (i = 9; i <= NF; i++) if ($i !~ /^\[/) line = line " " $i
  print line
}' | sort
