# Sourced by the scripts that measure three members on loopback, numbered 1 to 3. They set
# $quorate, $port and the array $names first.
folder=$(mktemp -d)
pids=()
trap 'stop "${!pids[@]}"; rm -r "$folder"' EXIT

member() {
  printf '{"name": "%s", "clients": "127.0.0.1:%d", "peers": "127.0.0.1:%d"}' \
    "${names[$1 - 1]}" $((port + $1)) $((port + 3 + $1))
}
configure() {
  echo "{$1, \"members\": [$(member 1), $(member 2), $(member 3)]}" >"$folder/cluster.json"
}
start() {
  for n; do
    "$quorate" node --config "$folder/cluster.json" --id "${names[n - 1]}" >>"$folder/$n.txt" &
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
peak_memory() { awk '/VmHWM/ { print int($2 / 1024), "MiB" }' "/proc/${pids[$1]}/status"; }
# load LABEL MEMBER OPTION...: writes with those options of redis-benchmark.
load() {
  redis-benchmark -p $((port + $2)) -t set --csv "${@:3}" 2>&1 |
    awk -F'"' -v what="$1" '/^Error/; $2 == "SET" {
      printf "%-24s %6d writes/s, median %.1f ms, p99 %.1f ms, longest %.1f ms\n",
        what, $4, $10, $14, $16 }'
}
restart_all() {
  stop 1 2 3
  local TIMEFORMAT="first write after a kill of all: %1R s"
  time { start 1 2 3 && await_service; }
}
