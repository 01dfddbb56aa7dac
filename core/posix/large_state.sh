#!/bin/bash
# large_state.sh QUORATE [KEYS] [PORT]: measures pauses and restart of three elected members on
# loopback that hold about KEYS keys of 100 bytes (sim/docs/project/figures.md).
# Uses the six ports after PORT, a folder in $TMPDIR, redis-cli and redis-benchmark.
set -euo pipefail
quorate=${1:?usage: large_state.sh QUORATE [KEYS] [PORT]} keys=${2:-1100000} port=${3:-7400}
names=(node-1 node-2 node-3)
source "$(dirname "$0")/three_members.sh"
phase() { load "$1" "$leader" -n "$2" -r "$keys" -d 100 -c 8 -P 64; }

configure '"profile": "replicated_log"'
start 1 2 3
await_service
leader=$(info 1 leader) generation=$(info 1 generation)
away=$((leader % 3 + 1))
phase "filling" $((2 * keys))
stop $away
phase "a follower is down" $((3 * keys / 2))
start $away
phase "it installs a snapshot" "$keys"
echo "failovers: $(($(info "$leader" generation) - generation));" \
  "snapshots installed: $(grep -c 'installed' "$folder/$away.txt");" \
  "last snapshot: $(info "$leader" snapshot_bytes) bytes"
echo "leader's peak memory: $(peak_memory "$leader")"
restart_all
