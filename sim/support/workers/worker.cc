#include "sim/support/workers/worker.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <system_error>
#include <utility>

// Is a sanitizer in this program? Its signal handlers have more to say than the signal.
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*)());

#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kMostOutput = 64 * 1024;

struct Record {
  static constexpr std::uint64_t kPart = UINT64_MAX;  // in place of an item

  std::uint64_t item = 0;
  std::uint64_t answer_bytes = 0;
  std::uint64_t output_bytes = 0;
};

[[noreturn]] void refused(const char* what) {
  throw std::system_error(errno, std::generic_category(), what);
}

void write_all(int to, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(to, bytes.data(), bytes.size());
    if (count < 0 && errno != EINTR) ::_exit(0);  // the parent has gone
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
}

// In a worker.
Worker* this_worker = nullptr;
int to_parent = -1;
std::string unsent;

void add_record(std::uint64_t item, std::string_view answer, std::string_view output) {
  const Record record{item, answer.size(), output.size()};
  unsent.append(reinterpret_cast<const char*>(&record), sizeof(record))
      .append(answer)
      .append(output);
}

// Signals that no fault of a program raises.
bool may_be_from_outside(int signal) {
  constexpr std::array kSignals{SIGKILL, SIGTERM, SIGHUP,  SIGINT,
                                SIGQUIT, SIGUSR1, SIGUSR2, SIGXCPU};
  return std::ranges::contains(kSignals, signal);
}

void flush_output() {
  std::cout.flush();
  std::clog.flush();
  std::fflush(stdout);
}

struct Usage {
  std::int64_t cpu_ms = 0;
  bool is_asleep = false;
  long threads = 0;
};

std::optional<Usage> usage_of(pid_t process) {
  const std::string path = "/proc/" + std::to_string(process) + "/stat";
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::array<char, 1024> text{};
  if (!file || ::read(file.get(), text.data(), text.size() - 1) <= 0) return {};
  const char* behind_name = std::strrchr(text.data(), ')');
  char state = 0;
  unsigned long user = 0, system = 0;
  long threads = 0;
  if (behind_name == nullptr ||
      std::sscanf(behind_name,
                  ") %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %lu %lu %*s %*s %*s %*s %ld",
                  &state, &user, &system, &threads) != 4)
    return {};
  const auto ticks = static_cast<std::int64_t>(user + system);
  return Usage{ticks * 1000 / ::sysconf(_SC_CLK_TCK), state == 'S' || state == 'D', threads};
}

// Returns whether the main thread waits, without a timeout, for a lock or condition that only
// another thread of that process could release.
bool waits_for_own_thread(pid_t process) {
  std::ifstream call("/proc/" + std::to_string(process) + "/syscall");
  std::uint64_t number = 0, address = 0, operation = 0, value = 0, timeout = 0;
  return call >> number >> std::hex >> address >> operation >> value >> timeout &&
         number == SYS_futex && (operation & FUTEX_PRIVATE_FLAG) != 0 && timeout == 0;
}

}  // namespace

void send_part(std::string_view part) {
  add_record(Record::kPart, part, {});
  write_all(to_parent, std::exchange(unsent, {}));
}

std::string take_output() { return this_worker == nullptr ? "" : this_worker->take_output(); }

int parent_across_exec() {
  ::fcntl(to_parent, F_SETFD, 0);
  return to_parent;
}

void adopt_parent(int number) { to_parent = number; }

Worker::Worker(const WorkerSettings& settings)
    : settings_(settings), output_(::memfd_create("quorate-output", MFD_CLOEXEC)) {
  if (!output_ || ::fcntl(output_.get(), F_SETFL, O_APPEND) != 0)
    refused("no file for what a process writes");
}

void Worker::stop() {
  if (process_ <= 0) return;
  ::kill(process_, SIGKILL);
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
  }
  process_ = 0;
  answers_.close();
}

void Worker::start(const std::function<void(Worker&)>& body) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) refused("no pipe to a process");
  answers_ = Fd(ends[0]);
  Fd writes(ends[1]);
  if (::ftruncate(output_.get(), 0) != 0) refused("what a process writes");
  slot_->begun = 0;
  slot_->is_running = false;
  slot_->place = {};
  slot_->stack.count = 0;
  looked_at_ = 0;
  ended_for_.reset();
  arrived_.clear();
  parts_ = 0;
  std::cout.flush();  // or a process that calls exit() would write it once more
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  process_ = ::fork();
  if (process_ < 0) refused("no worker process");
  if (process_ > 0) return;
  answers_ = std::move(writes);
  live(body, parent);
}

void Worker::live(const std::function<void(Worker&)>& body, pid_t parent) noexcept {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(0);  // it died before that was set
  const rlimit none{0, 0};
  ::setrlimit(RLIMIT_CORE, &none);
  // A test framework's handlers would tell of a crashed test case. A sanitizer's are welcome.
  ::signal(SIGABRT, SIG_DFL);
  if (__sanitizer_set_death_callback == nullptr)
    for (const int signal : {SIGBUS, SIGFPE, SIGILL, SIGSEGV}) ::signal(signal, SIG_DFL);
  if (settings_.records_stacks) record_stack_of_crash(slot_->stack);
  // The parent's handlers would leave it running, or make its end look like a call of exit().
  for (const int signal : {SIGTERM, SIGHUP})
    if (::signal(signal, SIG_DFL) == SIG_IGN) ::signal(signal, SIG_IGN);
  ::dup2(output_.get(), STDOUT_FILENO);
  ::dup2(output_.get(), STDERR_FILENO);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // so that a crash loses nothing
  call_site = &slot_->place;
  this_worker = this;
  to_parent = answers_.get();
  body(*this);
  flush();
  ::_exit(0);
}

void Worker::run(std::uint64_t item, const Job& job) {
  slot_->item = item;
  slot_->output_taken = 0;
  ++slot_->begun;
  slot_->is_running = true;
  const std::string answer = job(item);
  slot_->is_running = false;
  if (settings_.is_trusted) {
    constexpr std::int64_t kBatchUs = 2'000;
    add_record(item, answer, {});
    if (wall_us() - flushed_at_us_ >= kBatchUs) flush();
    return;
  }
  flush_output();
  const std::string said = output();
  if (!said.empty() && ::ftruncate(output_.get(), 0) != 0) ::_exit(1);
  add_record(item, answer, said);
  flush();
}

void Worker::flush() {
  write_all(to_parent, unsent);
  unsent.clear();
  flushed_at_us_ = wall_us();
}

std::string Worker::take_output() {
  flush_output();
  std::string text = output(slot_->output_taken);
  if (!text.empty())
    slot_->output_taken = static_cast<std::size_t>(::lseek(output_.get(), 0, SEEK_END));
  return text;
}

std::string Worker::output(std::size_t from) const {
  const auto size = static_cast<std::size_t>(::lseek(output_.get(), 0, SEEK_END));
  std::string text(std::min(size - std::min(from, size), kMostOutput), '\0');
  if (text.empty()) return text;
  const ssize_t count =
      ::pread(output_.get(), text.data(), text.size(), static_cast<off_t>(size - text.size()));
  text.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
  // The rest of a line might read as another failure, such as one in "est.cc:12".
  const std::size_t first_end = text.find('\n');
  if (size - from > kMostOutput && first_end + 1 < text.size()) text.erase(0, first_end + 1);
  return text;
}

void Worker::read(std::vector<JobResult>& outcomes) {
  std::array<char, 64 * 1024> bytes;
  const ssize_t count = ::read(answers_.get(), bytes.data(), bytes.size());
  if (count < 0 && errno != EINTR) refused("the answers of a process");
  if (count > 0) arrived_.append(bytes.data(), static_cast<std::size_t>(count));
  if (count > 0) take_records(outcomes);
  if (count == 0) bury(outcomes);
}

void Worker::take_records(std::vector<JobResult>& outcomes) {
  std::size_t from = 0;
  while (arrived_.size() - from >= sizeof(Record)) {
    Record record;
    std::memcpy(&record, arrived_.data() + from, sizeof(record));
    const std::size_t size = sizeof(record) + record.answer_bytes + record.output_bytes;
    if (arrived_.size() - from < size) break;
    JobResult outcome;
    outcome.item = record.item;
    outcome.answer = arrived_.substr(from + sizeof(record), record.answer_bytes);
    outcome.output =
        arrived_.substr(from + sizeof(record) + record.answer_bytes, record.output_bytes);
    if (record.item != Record::kPart) {
      outcomes.push_back(std::move(outcome));
    } else if (++parts_ > parts_passed_) {
      parts_passed_ = parts_;
      settings_.on_part(outcome.answer);
    }
    from += size;
  }
  arrived_.erase(0, from);
}

void Worker::bury(std::vector<JobResult>& outcomes) {
  int status = 0;
  while (::waitpid(process_, &status, 0) < 0)
    if (errno != EINTR) refused("the end of a process");
  process_ = 0;
  answers_.close();
  const bool is_killed =
      WIFSIGNALED(status) && may_be_from_outside(WTERMSIG(status)) && !ended_for_;
  if (!is_killed && slot_->begun == 0 && status != 0)
    throw std::runtime_error("a worker process died before its first run");
  if (!is_killed && (settings_.is_trusted ? status == 0 : !slot_->is_running)) return;
  JobResult outcome;
  outcome.item = is_killed && !slot_->is_running ? kNoItem : slot_->item.load();
  outcome.killed_by = is_killed ? WTERMSIG(status) : 0;
  outcome.output = output();
  outcome.untaken_output = output(slot_->output_taken);
  Death death;
  death.place = slot_->place;
  death.cause = WIFSIGNALED(status) ? Death::Cause::signal : Death::Cause::exit;
  death.code = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status);
  death.stack = slot_->stack.in_files();
  death.last_words = last_words(death, outcome.output);
  if (death.place.refused != nullptr) death.cause = Death::Cause::refused;
  if (ended_for_) death.cause = *ended_for_;
  death.after_ms = death.cause == Death::Cause::asleep ? asleep_limit_ms_ : cpu_limit_ms();
  if (death.cause == Death::Cause::slow) death.after_ms *= WorkerSettings::kSlowRun;
  outcome.death = std::move(death);
  outcome.died_after_others = slot_->begun > 1 && !settings_.is_trusted && !is_killed;
  outcomes.push_back(std::move(outcome));
}

std::int64_t Worker::cpu_limit_ms() const {
  return slot_->place.is_in_brief_call() ? WorkerSettings::kBriefCallMs : settings_.cpu_ms;
}

void Worker::look(std::int64_t since_ms) {
  if (process_ <= 0 || !slot_->is_running) return;
  if (ended_for_) {
    constexpr std::int64_t kTimeToAbortMs = 5'000;  // the code may have blocked that signal
    if ((asleep_ms_ += since_ms) > kTimeToAbortMs) ::kill(process_, SIGKILL);
    return;
  }
  // Without /proc there is only the time on the wall.
  const Usage usage = usage_of(process_).value_or(Usage{cpu_before_ms_, true});
  const std::uint64_t begun = slot_->begun;
  if (begun != looked_at_) {
    looked_at_ = begun;
    cpu_before_ms_ = cpu_at_progress_ms_ = usage.cpu_ms;
    asleep_ms_ = 0;
    return;
  }
  if (usage.is_asleep) asleep_ms_ += since_ms;
  const std::pair progress{std::atomic_ref(slot_->place.at_us).load(),
                           std::atomic_ref(slot_->place.slices).load()};
  if (std::exchange(progress_, progress) != progress) cpu_at_progress_ms_ = usage.cpu_ms;
  if (!settings_.may_be_slow &&
      usage.cpu_ms - cpu_before_ms_ >= WorkerSettings::kSlowRun * settings_.cpu_ms)
    end(Death::Cause::slow);
  if (usage.cpu_ms - cpu_at_progress_ms_ >= cpu_limit_ms()) end(Death::Cause::endless);
  // A certain deadlock need not cost the whole limit, which each failing run would pay.
  constexpr std::int64_t kDeadlockMs = 50;
  const bool is_deadlocked = settings_.asleep_ms != INT64_MAX && usage.is_asleep &&
                             usage.threads == 1 && waits_for_own_thread(process_);
  asleep_limit_ms_ = is_deadlocked ? kDeadlockMs : settings_.asleep_ms;
  if (asleep_ms_ >= asleep_limit_ms_) end(Death::Cause::asleep);
}

void Worker::end(Death::Cause cause) {
  ended_for_ = cause;
  asleep_ms_ = 0;
  // Only the loops of quorate's own code are reported with a stack, which depends on the moment.
  const bool wants_stack = cause == Death::Cause::asleep || settings_.is_trusted;
  ::kill(process_, wants_stack && settings_.records_stacks ? SIGABRT : SIGKILL);
}

}  // namespace quorate::sim
