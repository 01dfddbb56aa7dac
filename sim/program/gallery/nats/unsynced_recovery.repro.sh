#!/bin/bash
# Found by quorate, which this script does not need. IT NEEDS ROOT, for a loop device.
# two values at one offset: "poll t0 0" (client 1, at 17.445 ms) shows the value 3 at offset 3, but
# "send t0 5" (client 1, at 29.688 ms) shows the value 5 at offset 3
# Exit code 1 shows this failure, 0 means that it has not happened, and 2 that a step went wrong.
# With the argument "control" there is no fault. Debian's packages: iproute2, strace, procps,
# e2fsprogs.
here=$(dirname "$0"); here=$(realpath "${HERE:-$here}")  # the files that the commands name
control=$1; [[ $1 == ?(control) ]] || { echo "usage: $0 [control]"; exit 2; }
# All happens in namespaces of its own, where your files are read-only. Nothing stays behind.
own=(unshare --mount --net --pid --kill-child --mount-proc)
[ "$$$ALONE" = 1yes ] || { "${own[@]}" true && ALONE=yes exec "${own[@]}" bash "$0" "$@"; exit 2; }
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C; trap 'exit 2' INT TERM
findmnt -rno TARGET | grep -v ^/proc | xargs -n1 mount -o remount,bind,ro 2>/dev/null
trap 'exit 2' ERR; hash ip ss strace pkill mkfs.ext4; ip link set lo up
for folder in /run /dev/shm /var/lib /var/log /var/tmp; do mount -t tmpfs none $folder; done
mkdir /run/{data,client} /dev/shm/shared; cd /run
private() { mkdir -p up$1 w$1; mount -t overlay -o lowerdir=$1,upperdir=up$1,workdir=w$1 - $1; }
add() { echo "$2" | cat - /etc/$1 >$1 && mount --bind $1 /etc/$1; true; }
private /tmp; add hosts '127.0.1.1 node-1 node'" $HOSTNAME"; add passwd quorate:x:1000:1000::/run/data:/bin/sh
truncate -s 1G disk; mkfs.ext4 -q -b 4096 disk; mount -o loop disk /run/data
printf '%s' 'jetstream { store_dir: "/run/data", max_memory_store: 16M, max_file_store: 256M, sync_interval: always }' | install -D -m 755 /dev/stdin /run/data/nats.conf
trap - ERR
as_user=(unshare --map-user=1000 --map-group=1000 env -i ANTITHESIS_SDK_LOCAL_OUTPUT=/dev/null HOME=/run/data PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin PYTHONUNBUFFERED=1 TZ=UTC0 USER=quorate)
await() { local t=$((SECONDS+$1)); until "${@:2}"; do ((SECONDS<t)) && sleep .1 || return; done; }
servers() (cd /proc; for p in [0-9]*; do [ -e $p/ns/uts -a ! $p/ns/uts -ef 1/ns/uts ] && echo $p
  done)
launch() { (cd data; ${tracer:+"${tracer[@]}" -D} unshare --uts "${as_user[@]}" "$@"
  printf '\nhas exited with code %d\n' $?) &>>$log & }
start() {
  [ "$control" -a "$log" ] && return; log=/run/log.$((++starts)); : >$log; echo "== start $starts"
  launch nats-server --config nats.conf
  tracer=
}
is_up() { ss -Hltu | grep -q . || grep -q '^has exited with code [1-9]' $log; }
settle() { await 20 is_up && sleep 0.5 && ! grep -q '^has exited with code [1-9]' $log; }
broken() { tail $log client/errors 2>&- | cat -v; echo 'It fails without faults.'; exit 2; }
# The first word is the answer that belongs to the failure.
seen() { ask "${@:2}"; [[ $answer == $1 ]] || { differs=yes; false; }; }
ask() {
  read -r answer < <(cd client; timeout 10 "${as_user[@]}" python3 "$here"/nats_client.py 127.0.1.1 <<<"$*" 2>>errors)
  printf '%.60s -> %.60s\n' "$*" "$answer" | cat -v
}
run() { (cd $1; timeout 30 "${as_user[@]}" "${@:2}") &>output; local code=$?
  tail -n 5 output | cat -v; [[ $code != 12[67] ]] || exit 2; return $code; }
aim() { : >trace; [ "$control" ] || tracer=(strace -fAo /run/trace "$@"); }
struck() { [ "$control" ] || await 8 grep -qE "$1.*(INJECTED|DELAYED)" trace ||
  { echo "No $1 has come"; exit 2; }; }
attach() { [ "$tracer" ] || return; ("${tracer[@]}" -p "$(servers)" 2>attached &)
  await 5 grep -qs attached attached; sleep 0.2; tracer=; rm attached; }
lose_power() {  # the copy has only what the kernel has written to the disk
  [ "$control" ] && return; echo '== power loss'; kill -STOP $(servers) 2>/dev/null; cp disk copy
  crash >/dev/null; umount -l /run/data && mv copy disk && mount -o loop disk /run/data || exit 2; }
crash() { [ "$control" ] && return; echo '== SIGKILL'
  await 5 eval '! kill -KILL $(servers) $(pgrep -x strace) 2>/dev/null'; sleep 0.2; }

sync -f /run/data
start; settle || broken
await 30 run /run/data timeout 5 python3 "$here"/nats_client.py 127.0.1.1 create 1 || exit 2
sleep 1; sync -f /run/data; seen 'ok 1' send t3 1; [ "$answer" ] || broken; seen 'ok 2' send t3 2
aim -e pwrite64 -e inject=pwrite64:delay_exit=60s:when=1 -P '/run/data/jetstream/$G/streams/log/msgs/1.blk'
attach; ask send t0 3 & pending=$!; struck pwrite64; crash
start; settle; wait $pending; seen 'ok 3:3' poll t0 0; lose_power
start; settle; seen 'ok 3' send t0 5
if [ -z "$differs" ]; then
  tail -n 8 $log | cat -v; echo 'The failure has happened.'; exit 1
fi
[[ $answer != @(ok|no)* ]] && { echo 'Something else has gone wrong.'; exit 2; }
echo 'The failure has not happened.'
