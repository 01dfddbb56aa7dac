#!/bin/bash
# long_log.sh QUORATE [WRITES] [PORT]: measures memory, pauses and restart of a fixed leader and two
# followers on loopback whose log has WRITES values of 100 kB (sim/docs/project/figures.md).
# Uses the six ports after PORT, a folder in $TMPDIR, redis-cli and redis-benchmark.
set -euo pipefail
quorate=${1:?usage: long_log.sh QUORATE [WRITES] [PORT]} writes=${2:-12000} port=${3:-7400}
names=(leader follower-1 follower-2)
# shellcheck source=core/posix/three_members.sh
source "$(dirname "$0")/three_members.sh"
phase() { load "$1" 1 -n $((writes / 2)) -r 50 -d 100000 -c 2; }

configure '"quorum": "majority_of_all"'
start 1 2 3  # with this quorum, a first start needs all
await_service
stop 3
phase "a follower is down"
start 3
phase "it catches up"
echo "records: $(info 1 last_lsn), on that follower $(info 3 last_lsn)"
echo "leader's peak memory: $(peak_memory 1)"
restart_all
echo "leader's peak memory since then: $(peak_memory 1)"
