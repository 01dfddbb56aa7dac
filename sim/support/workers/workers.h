// Runs jobs in worker processes.
//
// A C library has globals, fails assertions, crashes and loops. None of that may end a sweep, so
// jobs run in forked workers, and a worker's death is a result like any other. A worker runs many
// jobs in a row, since a fork takes as long as several runs. If a worker is killed from outside,
// its job is run again.
//
// Fork from a process with a single thread. What a worker writes to stdout and stderr is not
// printed, but becomes part of the JobResult.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/instrumented.h"
#include "sim/support/workers/death.h"

namespace quorate::sim {

// Returns the answer for an item.
using Job = std::function<std::string(std::uint64_t item)>;

struct JobResult {
  std::uint64_t item = 0;
  std::string answer;  // what the job returned; empty after a death
  std::string output;  // what it wrote to stdout and stderr, the last 64 KiB of it
  std::optional<Death> death;
  // True if the job died after other jobs in the same process, but not when it was repeated alone.
  // So the earlier jobs have damaged memory, or left state in globals. `answer` is then from the
  // repetition.
  bool died_after_others = false;
  std::string untaken_output;  // after a death: the output since the last take_output()
  int killed_by = 0;           // the signal from outside that ended an earlier attempt; 0: none
};

struct WorkerSettings {
  unsigned jobs = 1;  // processes at a time
  // A run counts as endless if it uses `cpu_ms` of CPU time while neither its virtual time nor a
  // program advances, and as slow if it uses kSlowRun * `cpu_ms` in total. Other load on the
  // machine affects neither limit.
  static constexpr std::int64_t kSlowRun = 10;
  std::int64_t cpu_ms = kInstrumented ? 60'000 : 3'000;  // sanitized code is slower
  // Replaces `cpu_ms` in a call with CallSite::is_brief, so that a loop that allocates is stopped
  // before it has filled the machine's memory.
  static constexpr std::int64_t kBriefCallMs = kInstrumented ? 10'000 : 1'000;
  // If true, no run counts as slow. Use it for runs that already have a limit on their work.
  bool may_be_slow = false;
  // How long a run may sleep in system calls, as measured by sampling. INT64_MAX: for ever.
  std::int64_t asleep_ms = 3'000;
  // For code that is not expected to die or to print. Its output is ignored. Its outcomes travel in
  // batches, which saves a third of the time of very short runs, but makes each death costly.
  bool is_trusted = false;
  // If true, each job starts with the memory as it was at the fork (process_image.h).
  bool restores_image = false;
  bool records_stacks = false;                     // a fatal signal sets Death::stack
  const std::atomic<bool>* interrupted = nullptr;  // once true, the remaining jobs are abandoned
  // Called in the parent, without delay, with each part that a worker passes to send_part(). Only
  // for a single job. If the job is repeated, the parts that were already delivered are skipped.
  std::function<void(std::string_view)> on_part = {};
};

// Runs `job` for the items 0 to count - 1, and passes the results to `take` in that order, whatever
// the number of workers. If `take` returns false, the remaining items are abandoned. Returns the
// number of workers, which is less than `settings.jobs` if there are fewer items, or the machine
// has no more processes or descriptors.
unsigned run_in_workers(std::uint64_t count, const Job& job,
                        const std::function<bool(JobResult&&)>& take,
                        const WorkerSettings& settings = {});

// In a worker: sends a part of its answer ahead, so that it survives the death of the process.
void send_part(std::string_view part);
// In a worker, returns what it has printed since the last call. Elsewhere, returns "".
std::string take_output();

// A job may exec a program that calls send_part() in its place. The job passes the result of
// parent_across_exec() to that program, which gives it to adopt_parent(). The program's end then
// counts as a death of the job.
int parent_across_exec();
void adopt_parent(int number);

}  // namespace quorate::sim
