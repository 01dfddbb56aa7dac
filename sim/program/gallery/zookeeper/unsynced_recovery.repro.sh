#!/bin/bash
# Found by quorate, which this script does not need. IT NEEDS ROOT, for a loop device.
# a lost write: at 475.644 ms client 1 found nothing in k0, although client 1 had read c1.6 at
# 316.350 ms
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
printf '%s\n' org.slf4j.simpleLogger.defaultLogLevel=error org.slf4j.simpleLogger.log.org.apache.zookeeper.util.ServiceUtils=off | install -D -m 755 /dev/stdin /run/data/simplelogger.properties
printf '%s\n' tickTime=200 dataDir=/run/data clientPort=2181 admin.enableServer=false | install -D -m 755 /dev/stdin /run/data/zoo.cfg
trap - ERR
as_user=(unshare --map-user=1000 --map-group=1000 env -i CLASSPATH=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:/run/data HOME=/run/data PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin PYTHONUNBUFFERED=1 TZ=UTC0 USER=quorate)
await() { local t=$((SECONDS+$1)); until "${@:2}"; do ((SECONDS<t)) && sleep .1 || return; done; }
servers() (cd /proc; for p in [0-9]*; do [ -e $p/ns/uts -a ! $p/ns/uts -ef 1/ns/uts ] && echo $p
  done)
launch() { (cd data; ${tracer:+"${tracer[@]}" -D} unshare --uts "${as_user[@]}" "$@"
  printf '\nhas exited with code %d\n' $?) &>>$log & }
start() {
  [ "$control" -a "$log" ] && return; log=/run/log.$((++starts)); : >$log; echo "== start $starts"
  launch java -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:-StackTraceInThrowable org.apache.zookeeper.server.ZooKeeperServerMain zoo.cfg
  tracer=
}
is_up() { ss -Hltu | grep -q . || grep -q '^has exited with code [1-9]' $log; }
settle() { await 20 is_up && sleep 0.5 && ! grep -q '^has exited with code [1-9]' $log; }
broken() { tail $log client/errors 2>&- | cat -v; echo 'It fails without faults.'; exit 2; }
# The first word is the answer that belongs to the failure.
seen() { ask "${@:2}"; [[ $answer == $1 ]] || { differs=yes; false; }; }
ask() {
  read -r answer < <(cd client; timeout 10 "${as_user[@]}" /usr/bin/python3 "$here"/zookeeper_client.py 127.0.1.1 <<<"$*" 2>>errors)
  printf '%.60s -> %.60s\n' "$*" "$answer" | cat -v
}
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
start; settle || broken; sleep 1; sync -f /run/data; seen ok read k0; [ "$answer" ] || broken
aim -e write -e inject=write:delay_exit=60s:when=2 -P /run/data/version-2/log.1; attach
ask write k0 c1.6 & pending=$!; struck write; crash
start; settle; wait $pending; seen 'ok c1.6' read k0; lose_power
start; settle; seen ok read k0
if [ -z "$differs" ]; then
  tail -n 8 $log | cat -v; echo 'The failure has happened.'; exit 1
fi
[[ $answer != @(ok|no)* ]] && { echo 'Something else has gone wrong.'; exit 2; }
echo 'The failure has not happened.'
