# shellcheck shell=bash
# What .ci/run and .ci/nightly share. What each step printed is in build-ci/log/. Packages that are
# missing are installed (as root or by sudo); all else stays within build-ci/, and a second run
# builds only what has changed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

out='build-ci'
log=$out/log
mkdir -p "$log"
passed=0
failed=0
skipped=0
# Each run of a replica is a new process. A small stack for use-after-return spares it page faults.
export ASAN_OPTIONS=detect_stack_use_after_return=1:max_uar_stack_size_log=16:strict_string_checks=1
export UBSAN_OPTIONS=print_stacktrace=1
# Large pages for the compilers: clang takes a sixth less time.
large_pages='glibc.malloc.hugetlb=1:glibc.malloc.top_pad=64000000'
# One test more than there are cores may run at once, where some tests mostly wait.
slots=$(($(nproc) + 1))

# clang must use the standard library of the default GCC, which need not be Debian's.
clang="clang++-22 --gcc-install-dir=$(dirname "$(g++ -print-libgcc-file-name)")"

# What both need, besides what sim/setup and .ci/toolchain install: for the sanitizers (llvm has
# their symbolizer), the linters, and the tests, each of which is skipped without its program.
packages=(clang-22 llvm-22 libclang-rt-22-dev
  git clang-format clang-tidy-22 flake8 mypy shellcheck golang-go
  default-jdk-headless python3 etcd-server redis-server redis-tools libraft-dev libuv1-dev gdb
  libpq-dev libmariadb-dev golang-etcd-server-dev postgresql-15 e2fsprogs
  libgtest-dev chromium groff-base iproute2 procps python3-venv python3-pytest rustc cargo
  catch2 junit5 python3-pytest-cov python3-pytest-xdist python3-yaml busybox-static
  zstd strace curl nginx haproxy tini make jq librsvg2-bin)

# attempt NAME COMMAND...: one line for the step, and the end of what it printed if it fails. A
# command that lacks something exits with 77, and says why. Sets `outcome`.
attempt() {
  local name=$1 start=$SECONDS status=0
  local file=$log/${name//[^a-z0-9]/-}.txt
  shift
  set +e
  (set -euo pipefail; "$@") >"$file" 2>&1
  status=$?
  set -e
  if ((status == 77)); then
    echo "SKIPPED: $name: $(grep -im 1 skipped "$file" || tail -n 1 "$file")"
    outcome=skipped
  elif ((status != 0)); then
    tail -n 80 "$file"
    echo "FAILED: $name ($((SECONDS - start)) s, exit code $status); the whole of it: $file"
    outcome=failed
  else
    echo "$name ($((SECONDS - start)) s)"
    outcome=passed
  fi
  count
}

count() {
  case $outcome in
    passed) passed=$((passed + 1)) ;;
    skipped) skipped=$((skipped + 1)) ;;
    *) failed=$((failed + 1)) ;;
  esac
}

conclude() {
  echo "$passed passed, $failed failed$( ((skipped == 0)) || echo ", $skipped skipped")"
  ((failed == 0)) || exit 1
}

# step NAME COMMAND...: the later steps need this one, so a failure ends the script.
step() {
  attempt "$@"
  ((failed == 0)) || conclude
}

# meanwhile NAME COMMAND...: a step that takes only the processor time which the next steps leave,
# as when tests wait or one compiler is the last. `finish` waits for it, and prints its line.
background=
meanwhile() {
  set -m  # a process group of its own, so that all of it can be ended
  local before=$failed
  (renice -n 19 "$BASHPID" >/dev/null; attempt "$@"; ((failed == before))) \
    >"$log/meanwhile" </dev/null &
  background=$!
  set +m
}

# end_groups GROUP...: an empty one is ignored.
end_groups() {
  local group
  for group; do [[ -z $group ]] || kill -- "-$group" 2>/dev/null || true; done
}
trap 'end_groups "$background"' EXIT

finish() {
  [[ -n $background ]] || return 0
  if wait "$background"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
  background=
  cat "$log/meanwhile"
}

# install_missing [PACKAGE...]: these, those of both scripts, and those of the build.
install_missing() {
  local missing=() package root=()
  sim/setup --no-build
  for package in "${packages[@]}" "$@"; do
    dpkg-query -W -f='${db:Status-Status}\n' "$package" 2>/dev/null | grep -qx installed ||
      missing+=("$package")
  done
  ((${#missing[@]} == 0)) && return
  echo "missing: ${missing[*]}"
  ((EUID == 0)) || root=(sudo)
  "${root[@]}" apt-get update
  "${root[@]}" env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y --no-install-recommends "${missing[@]}"
}

# build DIR COMPILER [MESON-OPTION...] [-- TARGET...]: a folder that is set up already is kept. A
# warning is an error here alone: a newer compiler's must not end a user's build.
build() {
  local dir=$out/$1 compiler=$2 options=()
  shift 2
  while (($# > 0)) && [[ $1 != -- ]]; do options+=("$1"); shift; done
  (($# == 0)) || shift
  command -v ccache >/dev/null && compiler="ccache $compiler"
  [[ -f $dir/build.ninja ]] ||
    CXX=$compiler meson setup "$dir" -Dwarning_level=3 -Dwerror=true "${options[@]}"
  GLIBC_TUNABLES=$large_pages meson compile -C "$dir" "$@"
}

# tests DIR [MESON-OPTION...]
tests() { meson test -C "$out/$1" --print-errorlogs "${@:2}"; }

build_with_tests() { build gcc g++ --buildtype=release -- all_tests; }

# tests_without_skips [MESON-OPTION...]: gcc's. Only the lack of a privilege excuses a skipped case.
tests_without_skips() {
  tests gcc "$@"
  forbid_skips
}

forbid_skips() {
  if grep -rhv 'skipped: no privilege' "$out/gcc/skips" | sort -u | grep .; then
    echo 'These cases must not be skipped.'
    return 1
  fi
}

# sanitized_build [TARGET...]: of the debug information, what a sanitizer's report needs.
sanitized_build() {
  build sanitize "$clang" --buildtype=debug -Doptimization=1 \
    -Dcpp_args="['-gline-tables-only', '-fno-sanitize-recover=all', '-D_GLIBCXX_ASSERTIONS']" \
    -Ddebug=false -Db_sanitize=address,undefined -Db_lundef=false -- "$@"
}

# sanitized_tests [MESON-OPTION...]: a sanitizer's finding ends the test that made it.
# For each stack in this build, GNU's addr2line takes about 17 s, and LLVM's a third of a second.
sanitized_tests() {
  mkdir -p "$out/llvm"
  ln -sf "$(command -v llvm-addr2line-22)" "$out/llvm/addr2line"
  PATH=$PWD/$out/llvm:$PATH tests sanitize --timeout-multiplier 2 --num-processes "$slots" "$@"
}
