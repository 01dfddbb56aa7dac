#include "sim/harness/commands/cli.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>

#include "core/base/parse_number.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/usable_processors.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::cli {

namespace {

std::atomic<bool> interrupted_flag{false};
std::atomic<std::int64_t> interrupted_at_us{0};
bool closed_flag = false;  // standard output
std::string name_in_messages = "quorate";

// `timeout` signals its child and then its whole group, so one request may arrive twice. And a
// sweep has two seconds for its report.
void on_interrupt(int) {
  constexpr std::int64_t kSameRequestUs = 2'000'000;
  const std::int64_t now_us = sim::wall_us();
  std::int64_t first_us = 0;
  if (!interrupted_at_us.compare_exchange_strong(first_us, now_us) &&
      now_us - first_us > kSameRequestUs)
    _exit(kInterrupted);
  interrupted_flag.store(true);
}

void on_interrupt_that_waits(int) { interrupted_flag.store(true); }

// nohup, or a shell that runs us in the background, has had it ignored: so it stays.
void handle_unless_ignored(int signal, void (*handler)(int)) {
  struct sigaction action = {};
  sigaction(signal, nullptr, &action);
  if (action.sa_handler == SIG_IGN) return;
  action = {};
  action.sa_handler = handler;
  sigaction(signal, &action, nullptr);
}

}  // namespace

const std::atomic<bool>& interrupted() { return interrupted_flag; }

void catch_interrupts(SecondInterrupt second) {
  const auto handler =
      second == SecondInterrupt::ends_at_once ? on_interrupt : on_interrupt_that_waits;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) handle_unless_ignored(signal, handler);
}

std::uint64_t parse_seed(const std::string& option, const std::string& text) {
  const auto seed = parse_number<std::uint64_t>(text);
  if (!seed)
    throw BadInput(option + ": " + sim::reading::in_quotes(text) +
                   " is not a seed: a whole number from 0 to 18446744073709551615");
  return *seed;
}

SeedRange parse_seeds(const std::string& text, const std::string& option) {
  const std::size_t dots = text.find("..");
  const bool is_range = dots != std::string::npos;
  const auto first = parse_number<std::uint64_t>(text.substr(0, dots));
  const auto last = is_range ? parse_number<std::uint64_t>(text.substr(dots + 2)) : first;
  if (!first || !last)
    throw BadInput(option + ": \"" + text +
                   "\" is neither a number of seeds like 1000 nor a range like 0..999");
  if (is_range) {
    if (*first > *last)
      throw BadInput(option + ": the range " + text + " ends before its first seed");
    if (*last == UINT64_MAX)
      throw BadInput(option + ": " + text + ": the last seed may be 18446744073709551614");
    return {*first, *last};
  }
  if (*last == 0) throw BadInput(option + ": must be at least 1");
  return {0, *last - 1};
}

std::int64_t parse_duration_us(const std::string& text, const std::string& option) {
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto number = parse_number<std::uint64_t>(text.substr(0, digits)).value_or(0);
  const std::string unit = text.substr(digits);
  const std::int64_t scale = unit == "ms"  ? 1'000
                             : unit == "s" ? 1'000'000
                             : unit == "m" ? 60'000'000
                             : unit == "h" ? 3'600'000'000
                                           : 0;
  constexpr std::uint64_t kMost = 1'000'000;
  if (scale == 0 || number == 0 || number > kMost)
    throw BadInput(option + ": \"" + text + "\" is not a time like 30s, 500ms, 10m or 2h");
  return static_cast<std::int64_t>(number) * scale;
}

void complain(const std::string& message) {
  std::cerr << name_in_messages << ": " << message << '\n';
}

void set_name_in_messages(const std::string& name) { name_in_messages = name; }

int default_jobs() { return sim::usable_processors(); }

bool is_terminal(int descriptor) { return isatty(descriptor) == 1; }

namespace {

std::string_view environment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string_view() : value;
}

// One that can go back in its line, and knows what an escape sequence is.
bool is_able_terminal(int descriptor) {
  return is_terminal(descriptor) && environment("TERM") != "dumb";
}

}  // namespace

bool has_colours(int descriptor) {
  return is_able_terminal(descriptor) && environment("NO_COLOR").empty();
}

int terminal_columns(int descriptor) {
  winsize size = {};
  if (ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col < 20) return 80;
  return size.ws_col;
}

std::size_t text_columns(int descriptor) {
  return std::min(reports::kTextColumns, static_cast<std::size_t>(terminal_columns(descriptor)));
}

bool shows_progress() { return is_able_terminal(STDERR_FILENO); }

void show_progress(const std::string& line) {
  static bool is_shown = false;
  if (!shows_progress() || (line.empty() && !is_shown)) return;
  is_shown = !line.empty();
  const auto room = static_cast<std::size_t>(terminal_columns() - 1);  // some wrap at the last one
  std::cerr << '\r' << line.substr(0, room) << "\x1b[K" << std::flush;
}

void end_progress() { show_progress(""); }

bool is_output_closed() { return closed_flag; }

bool print(const std::string& text) {
  std::size_t written = 0;
  while (written < text.size()) {
    const ssize_t count = write(STDOUT_FILENO, text.data() + written, text.size() - written);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0 && errno == EAGAIN) {  // whoever has it beside us made it non-blocking
      pollfd one{STDOUT_FILENO, POLLOUT, 0};
      ::poll(&one, 1, -1);
      continue;
    }
    if (count < 0) {
      closed_flag = closed_flag || errno == EPIPE;
      if (errno != EPIPE) complain(std::string("standard output: ") + std::strerror(errno));
      return false;
    }
    written += static_cast<std::size_t>(count);
  }
  return true;
}

}  // namespace quorate::cli
