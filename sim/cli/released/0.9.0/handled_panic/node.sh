# shellcheck shell=sh
# Prints what Go 1.19 prints for a panic that is raised again. The argument is all nodes' addresses.
IFS=,
# shellcheck disable=SC2086
set -- $1
sleep 0.2
[ $# = 1 ] && exec sleep 999
printf 'panic: assertion failed [recovered]\n\tpanic: assertion failed\n\ngoroutine 1 [running]:\n'
printf '%s\n\t%s +0x51\n' 'main.rethrow({0x48b160?, 0x4ba188?})' /src/a.go:7 \
  'main.loop.func1()' /src/a.go:24 'panic({0x48b160, 0x4ba188})' /go/src/runtime/panic.go:884 \
  "main.start$#()" "/src/a.go:1$#" 'main.loop()' /src/a.go:27 'main.main()' /src/a.go:30
exit 2
