# shellcheck shell=bash
# Runs the parts of a long job, so that it can stop at any time and continue later.
#
# The ledger has a line for each part that has ended. Tabs separate its fields: the outcome, the
# revision, the part's name, when it ended, its real and CPU seconds, and a hash of its inputs.
# A pass stays valid while that hash is the same.
# shellcheck source=.ci/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

ledger=$out/nightly.tsv
touch "$ledger"
stopped=75  # the exit code if the time is up

# Resets what the next parts depend on. A job may then narrow or widen these:
depend_on_everything() {
  files=(.)                    # pathspecs of git; .ci and .github never match
  scripts=(.ci/common.sh)      # these count in any case, like those of CI that a part names
  programs=("${packages[@]}")  # Debian's packages, whose versions count
  needs=()                     # functions that must have run, such as a build
  passes_since=                # a date: earlier passes do not count
}
depend_on_everything

# The files count as they are now, when the builds read them, and not as they are hours later.
index=$PWD/$log/inputs.index
rm -f "$index"
git ls-files -z --cached --others --exclude-standard |
  GIT_INDEX_FILE=$index git update-index --add --remove --info-only -z --stdin
hashes_of_files() { GIT_INDEX_FILE=$index git ls-files --stage -- "$@"; }

# Prints the commit, and a hash of what is not committed.
current_revision() {
  git rev-parse --short=12 HEAD | tr -d '\n'
  [[ -n $(git status --porcelain) ]] || return 0
  printf +
  {
    git diff --binary HEAD
    git ls-files -z --others --exclude-standard | xargs -0r sha256sum --
  } | sha256sum | cut -c -8
}
revision=$(current_revision)

# code_of WORD...: prints the functions that these words name, and all that those name in turn.
code_of() {
  local names code='' previous=none
  while [[ $code != "$previous" ]]; do
    previous=$code
    mapfile -t names < <(grep -owFf <(compgen -A function) <<<"$* $code" | sort -u)
    ((${#names[@]} == 0)) || code=$(declare -f "${names[@]}")
  done
  echo "$code"
}

# inputs_of COMMAND...: prints the hash of all that may change the outcome of a part. Of the job
# itself, only the functions that the part calls count.
inputs_of() {
  local code named
  code=$(code_of "${needs[@]}" "$@")
  mapfile -t named < <(grep -oE '\.ci/[a-z0-9_.]+' <<<"$* $code")
  {
    echo "$* $code"
    hashes_of_files "${scripts[@]}" "${named[@]}"
    hashes_of_files "${files[@]}" ':!.ci' ':!.github'
    dpkg-query --show "${programs[@]}" 2>/dev/null || true
  } | sha256sum | cut -c -16
}

# has_passed NAME INPUTS
has_passed() {
  awk -F '\t' -v name="$1" -v inputs="$2" -v since="$passes_since" '
    $3 == name && $7 "" == inputs { is_fine = $1 == "passed" && $4 >= since }
    END { exit !is_fine }' "$ledger"
}

# stop_at SECONDS-SINCE-1970
timer=
stop_at() {
  trap 'echo "Stopped, as the time is up. The same command continues."; conclude; exit "$stopped"' ALRM
  set -m
  (sleep "$(($1 - EPOCHSECONDS))" && kill -ALRM $$) &>/dev/null &
  timer=$!
  set +m
}
trap 'end_groups "$background" "$timer"' EXIT

# stoppable NAME COMMAND...: like `attempt`, but a signal ends it at once. It sets `outcome` and
# `cpu_seconds`.
stoppable() {
  set -m
  (
    TIMEFORMAT='%0U + %0S'
    { time attempt "$@"; } 2>"$log/cpu"
    echo "$outcome $(($(tail -n 1 "$log/cpu")))" >"$log/outcome"
  ) </dev/null &
  background=$!
  set +m
  wait "$background"
  background=
  read -r outcome cpu_seconds <"$log/outcome"
  count
}

# part NAME COMMAND...: runs it, unless it has passed with the same inputs. First it runs each
# function in `needs`, unless an earlier part has needed that too.
declare -A outcome_of_need
part() {
  local need
  if has_passed "$1" "$(inputs_of "${@:2}")"; then
    echo "$1 (passed earlier)"
    outcome=passed
    count
    return
  fi
  for need in "${needs[@]}"; do
    if [[ ! -v outcome_of_need[$need] ]]; then
      record "$need" "$need"
      outcome_of_need[$need]=$outcome
    fi
    if [[ ${outcome_of_need[$need]} != passed ]]; then
      echo "SKIPPED: $1, which needs $need"
      outcome=skipped
      count
      return
    fi
  done
  record "$@"
}

# record NAME COMMAND...
record() {
  local start=$SECONDS
  stoppable "$@"
  printf '%s\t%s\t%s\t%(%FT%T)T\t%s\t%s\t%s\n' "$outcome" "$revision" "$1" -1 \
    "$((SECONDS - start))" "$cpu_seconds" "$(inputs_of "${@:2}")" >>"$ledger"
}

# Prints the CPU time of this revision's parts, summed by their first word.
print_cpu_times() {
  awk -F '\t' -v revision="$revision" '
    $2 "" == revision { split($3, words, " "); seconds[words[1]] += $6; seconds["in all"] += $6 }
    END { for (name in seconds) printf "%7.1f CPU min  %s\n", seconds[name] / 60, name }' \
    "$ledger" | sort -rn
}
