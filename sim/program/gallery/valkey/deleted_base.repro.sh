#!/bin/bash
# Found by quorate, which this script does not need. It needs no root.
# valkey-server on node-1 has exited with code 1; it has said: 1100:M # Unable to obtain the AOF
# file appendonly.aof.2.base.rdb length. stat: No such file or directory; monotonic: x86 linux,
# 'constant_tsc' flag not present
# Exit code 1 shows this failure, 0 means that it has not happened, and 2 that a step went wrong.
# With the argument "control" there is no fault. Debian's packages: iproute2, strace, procps.
here=$(dirname "$0"); here=$(realpath "${HERE:-$here}")  # the files that the commands name
control=$1; [[ $1 == ?(control) ]] || { echo "usage: $0 [control]"; exit 2; }
# All happens in namespaces of its own, where your files are read-only. Nothing stays behind.
own=(unshare --map-root-user --mount --net --pid --kill-child --mount-proc)
[ "$$$ALONE" = 1yes ] || { "${own[@]}" true && ALONE=yes exec "${own[@]}" bash "$0" "$@"; exit 2; }
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C; trap 'exit 2' INT TERM
findmnt -rno TARGET | grep -v ^/proc | xargs -n1 mount -o remount,bind,ro 2>/dev/null
trap 'exit 2' ERR; hash ip ss strace pkill; ip link set lo up
for folder in /run /dev/shm /var/lib /var/log /var/tmp; do mount -t tmpfs none $folder; done
mkdir /run/{data,client} /dev/shm/shared; cd /run
private() { mkdir -p up$1 w$1; mount -t overlay -o lowerdir=$1,upperdir=up$1,workdir=w$1 - $1; }
add() { echo "$2" | cat - /etc/$1 >$1 && mount --bind $1 /etc/$1; true; }
dots() { printf "%$1s" | tr ' ' .; }
private /tmp; add hosts '127.0.1.1 node-1 node'" $HOSTNAME"; add passwd quorate:x:1000:1000::/run/data:/bin/sh
trap - ERR
as_user=(unshare --map-user=1000 --map-group=1000 env -i HOME=/run/data PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:"$here"/conda/bin PYTHONUNBUFFERED=1 TZ=UTC0 USER=quorate)
await() { local t=$((SECONDS+$1)); until "${@:2}"; do ((SECONDS<t)) && sleep .1 || return; done; }
servers() (cd /proc; for p in [0-9]*; do [ -e $p/ns/uts -a ! $p/ns/uts -ef 1/ns/uts ] && echo $p
  done)
launch() { (cd data; ${tracer:+"${tracer[@]}" -D} unshare --uts "${as_user[@]}" "$@"
  printf '\nhas exited with code %d\n' $?) &>>$log & }
start() {
  [ "$control" -a "$log" ] && return; log=/run/log.$((++starts)); : >$log; echo "== start $starts"
  launch "$here"/conda/bin/valkey-server --protected-mode no --appendonly yes --appendfsync always --auto-aof-rewrite-min-size 16kb
  tracer=
}
is_up() { ss -Hltn sport = :6379 | grep -q . || grep -q '^has exited with code [1-9]' $log; }
settle() { await 20 is_up && sleep 0.5 && ! grep -q '^has exited with code [1-9]' $log; }
broken() { tail $log client/errors 2>&- | cat -v; echo 'It fails without faults.'; exit 2; }
ask() {
  local request="*$#"$'\r' word; answer=
  for word; do request+=$'\n$'${#word}$'\r\n'$word$'\r'; done
  { cat <<<"$request" >&3; read -rt 5 answer <&3
    [[ $answer != '$'[0-9]* ]] || read -r answer <&3; } 3<>/dev/tcp/127.0.1.1/6379
  answer=${answer%$'\r'}
  printf '%.60s -> %.60s\n' "$*" "$answer" | cat -v
}
aim() { : >trace; [ "$control" ] || tracer=(strace -fAo /run/trace "$@"); }
struck() { [ "$control" ] || await 8 grep -qE "$1.*(INJECTED|DELAYED)" trace ||
  { echo "No $1 has come"; exit 2; }; }
has_ended() {  # a command that goes into the background exits with 0
  grep -q "with code $1$" $log || { [ -z "$(servers)" ] && grep -q 'code 0$' $log; }; }
crash() { [ "$control" ] && return; echo '== SIGKILL'
  await 5 eval '! kill -KILL $(servers) $(pgrep -x strace) 2>/dev/null'; sleep 0.2; }

aim -e fdatasync,unlink -e inject=fdatasync:error=EIO:when=3 -e inject=unlink:delay_exit=60s:when=1 -P /run/data/appendonlydir -P appendonlydir/appendonly.aof.2.base.rdb
start; settle || broken; ask GET k0; ask GET k0; ask SET k0 c2.1"$(dots 10131)"
ask SET k1 c1.0"$(dots 10131)"; ask SET k0 c2.2"$(dots 10131)"; ask GET k0; ask GET k0
ask SET k2 c1.2"$(dots 10131)"; ask SET k3 c2.4"$(dots 10131)"; ask GET k0
ask SET k0 c1.4"$(dots 10131)"; ask GET k0 & pending=$!; struck fdatasync; struck unlink; crash
start; settle; wait $pending
if await 3 has_ended 1 && grep -qF -- 'length. stat: No such file or directory' $log; then
  tail -n 8 $log | cat -v; echo 'The failure has happened.'; exit 1
fi
grep -q '^has exited with code [1-9]' $log && { echo 'Something else has gone wrong.'; exit 2; }
echo 'The failure has not happened.'
