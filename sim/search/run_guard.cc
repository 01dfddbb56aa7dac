#include "sim/search/run_guard.h"

#include <unistd.h>

#include <array>
#include <atomic>
#include <charconv>

namespace quorate::sim {

namespace {

constexpr int kOwnBugExitCode = 3;

thread_local RunGuard* guard_of_thread = nullptr;

// Safe in a signal handler. A file's name may hold control characters.
void write_plainly(std::string_view text) {
  for (const char c : text) {
    const char plain = static_cast<unsigned char>(c) < ' ' && c != '\n' ? '?' : c;
    if (::write(STDERR_FILENO, &plain, 1) < 0) return;
  }
}

}  // namespace

RunGuard::RunGuard(std::chrono::milliseconds patience) {
  guard_of_thread = this;
  if (!kInstrumented)
    for (const int signal : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV})
      std::signal(signal, on_crash);
  std::signal(SIGVTALRM, on_tick);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGVTALRM;
  event._sigev_un._tid = ::gettid();  // glibc has no other name for it
  timer_t timer{};
  if (::timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) != 0) return;  // loops go unnoticed
  timer_ = timer;
  const timespec period{patience.count() / 1000, patience.count() % 1000 * 1'000'000};
  const itimerspec ticks{period, period};
  ::timer_settime(timer, 0, &ticks, nullptr);
}

RunGuard::~RunGuard() {
  if (timer_) ::timer_delete(*timer_);
  guard_of_thread = nullptr;
}

void RunGuard::on_tick(int /*signal*/) {
  RunGuard* const guard = guard_of_thread;
  if (guard == nullptr || guard->state_ == kRelaxed) return;
  if (guard->state_ == kStandsStill) guard->give_up("an endless loop");
  guard->state_ = kStandsStill;
}

void RunGuard::on_crash(int signal) {
  if (guard_of_thread != nullptr) guard_of_thread->give_up("a crash");
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void RunGuard::give_up(std::string_view what) const {
  static std::atomic_flag is_reported;
  while (is_reported.test_and_set()) ::pause();  // another thread is about to end the process
  std::array<char, 20> digits{};
  const std::string_view seed(digits.data(),
                              std::to_chars(digits.begin(), digits.end(), seed_).ptr);
  for (const std::string_view part : std::initializer_list<std::string_view>{
           "\nquorate: a bug in quorate itself: ", what, " in ", scenario_, ", seed ", seed,
           "; replay that seed under a debugger\n"})
    write_plainly(part);
  ::_exit(kOwnBugExitCode);
}

}  // namespace quorate::sim
