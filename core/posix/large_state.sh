#!/bin/bash
# large_state.sh QUORATE [KEYS] [PORT]: measures pauses and restart of three elected members on
# loopback that hold about KEYS keys of 100 bytes (README.md). Uses the six ports after PORT, a
# folder in $TMPDIR, redis-cli and redis-benchmark.
set -euo pipefail
quorate=${1:?usage: large_state.sh QUORATE [KEYS] [PORT]} keys=${2:-1100000} port=${3:-7400}
folder=$(mktemp -d)
pids=()
trap 'stop "${!pids[@]}"; rm -r "$folder"' EXIT

member() {
  printf '{"name": "node-%d", "clients": "127.0.0.1:%d", "peers": "127.0.0.1:%d"}' \
    "$1" $((port + $1)) $((port + 3 + $1))
}
start() {
  for n; do
    "$quorate" node --config "$folder/cluster.json" --id "node-$n" >>"$folder/$n.txt" &
    pids[n]=$!
  done
}
stop() {
  for n; do
    kill -KILL "${pids[n]}" && wait "${pids[n]}" || true
    unset "pids[n]"
  done 2>/dev/null
}
info() { redis-cli -p $((port + $1)) INFO | tr -d '\r' | sed -n "s/^$2://p"; }
await_service() {
  for _ in {1..1200}; do
    [[ $(redis-cli -p $((port + 1)) SET ready yes 2>&1) == OK ]] && return
    sleep 0.05
  done
  echo "the cluster does not serve" >&2
  exit 1
}
load() {
  redis-benchmark -p $((port + leader)) -t set -d 100 -c 8 -P 64 -r "$keys" -n "$2" --csv 2>&1 |
    awk -F'"' -v what="$1" '/^Error/; $2 == "SET" {
      printf "%-24s %6d writes/s, median %.1f ms, p99 %.1f ms, longest %.1f ms\n",
        what, $4, $10, $14, $16 }'
}

echo "{\"profile\": \"replicated_log\", \"members\": [$(member 1), $(member 2), $(member 3)]}" \
  >"$folder/cluster.json"
start 1 2 3
await_service
leader=$(info 1 leader) generation=$(info 1 generation)
away=$((leader % 3 + 1))
load "filling" $((2 * keys))
stop $away
load "a follower is down" $((3 * keys / 2))
start $away
load "it installs a snapshot" "$keys"
echo "failovers: $(($(info "$leader" generation) - generation));" \
  "snapshots installed: $(grep -c 'installed' "$folder/$away.txt");" \
  "last snapshot: $(info "$leader" snapshot_bytes) bytes"
echo "leader's peak memory: $(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/${pids[leader]}/status") MiB"

stop 1 2 3
TIMEFORMAT="first write after a kill of all: %1R s"
time { start 1 2 3 && await_service; }
