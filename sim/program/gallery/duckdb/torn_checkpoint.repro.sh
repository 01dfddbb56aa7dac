#!/bin/bash
# Found by quorate, which this script does not need. IT NEEDS ROOT, for a loop device.
# _duckdb.IOException: IO Error: Corrupt database file: computed checksum 15084307450145370458 does
# not match stored checksum 11292628604462153917 in block at location 12288 (sh on node-1 has exited
# with code 1)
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
printf '%s\n' 'import sys, duckdb' 'duckdb.connect('\''a.db'\'').execute(sys.argv[1]).close()' | install -D -m 755 /dev/stdin /run/data/sql.py
trap - ERR
as_user=(unshare --map-user=1000 --map-group=1000 env -i HOME=/run/data PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin PYTHONUNBUFFERED=1 TZ=UTC0 USER=quorate)
await() { local t=$((SECONDS+$1)); until "${@:2}"; do ((SECONDS<t)) && sleep .1 || return; done; }
servers() (cd /proc; for p in [0-9]*; do [ -e $p/ns/uts -a ! $p/ns/uts -ef 1/ns/uts ] && echo $p
  done)
launch() { (cd data; ${tracer:+"${tracer[@]}" -D} unshare --uts "${as_user[@]}" "$@"
  printf '\nhas exited with code %d\n' $?) &>>$log & }
start() {
  [ "$control" -a "$log" ] && return; log=/run/log.$((++starts)); : >$log; echo "== start $starts"
  launch sh -c "$here"'/conda/bin/python sql.py "INSERT INTO t VALUES (2)" && exec sleep infinity'
  tracer=
}
is_up() { sleep 0.5 || grep -q '^has exited with code [1-9]' $log; }
settle() { await 20 is_up && sleep 0.5 && ! grep -q '^has exited with code [1-9]' $log; }
broken() { tail $log client/errors 2>&- | cat -v; echo 'It fails without faults.'; exit 2; }
run() { (cd $1; timeout 30 "${as_user[@]}" "${@:2}") &>output; local code=$?
  tail -n 5 output | cat -v; [[ $code != 12[67] ]] || exit 2; return $code; }
aim() { : >trace; [ "$control" ] || tracer=(strace -fAo /run/trace "$@"); }
struck() { [ "$control" ] || await 8 grep -qE "$1.*(INJECTED|DELAYED)" trace ||
  { echo "No $1 has come"; exit 2; }; }
has_ended() {  # a command that goes into the background exits with 0
  grep -q "with code $1$" $log || { [ -z "$(servers)" ] && grep -q 'code 0$' $log; }; }
# As the kernel may at any time: it writes the journal, and all files but those named.
write_back() { touch /run/data/.new; find /run/data -type f "$@" -exec sync {} +; rm /run/data/.new; }
keep_pages() {  # FILE COPY PAGE...: the drive has written only these of the new pages
  [ "$control" ] || for n in "${@:3}"; do
    dd if=$2 of="$1" bs=4k count=1 skip=$n seek=$n conv=notrunc status=none; done; }
lose_power() {  # the copy has only what the kernel has written to the disk
  [ "$control" ] && return; echo '== power loss'; kill -STOP $(servers) 2>/dev/null; cp disk copy
  crash >/dev/null; umount -l /run/data && mv copy disk && mount -o loop disk /run/data || exit 2; }
crash() { [ "$control" ] && return; echo '== SIGKILL'
  await 5 eval '! kill -KILL $(servers) $(pgrep -x strace) 2>/dev/null'; sleep 0.2; }

run /run/data "$here"/conda/bin/python sql.py 'CREATE TABLE t AS SELECT 1 AS i' || exit 2
sync -f /run/data
aim -e pwrite64 -e inject=pwrite64:delay_exit=60s:when=2 -P /run/data/a.db; start; struck pwrite64
cp /run/data/a.db /run/cached.1; write_back ! -path /run/data/a.db; lose_power
keep_pages /run/data/a.db /run/cached.1 4 5
start; settle
if await 3 has_ended 1 && grep -qF -- '_duckdb.IOException: IO Error: Corrupt database file: computed checksum' $log; then
  tail -n 8 $log | cat -v; echo 'The failure has happened.'; exit 1
fi
grep -q '^has exited with code [1-9]' $log || [ -z "$(servers)" ] && { echo 'Something else is wrong.'; exit 2; }
echo 'The failure has not happened.'
