#include "sim/program/output/observed_output.h"

#include <sys/wait.h>

#include <cstring>

#include "sim/json/wording.h"
#include "sim/program/system/addresses.h"

namespace quorate::sim::program {

namespace {

// The first one that has struck it, or 0. A shell passes its child's on as 128 + the signal.
int signal_of(const Exit& exit) {
  if (exit.crash.signal != 0) return exit.crash.signal;
  return WIFEXITED(exit.status) ? std::max(WEXITSTATUS(exit.status) - 128, 0) : exit.status;
}

bool is_wild(int signal) {
  return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGPIPE;
}

}  // namespace

std::string end_of(Party machine, const Exit& exit) {
  const int signal = exit.crash.signal != 0   ? exit.crash.signal
                     : WIFEXITED(exit.status) ? 0
                                              : exit.status;
  return reading::shown(exit.name, 16) + " on " + host_name_of(machine) +
         (signal == 0 ? " has exited with code " + std::to_string(WEXITSTATUS(exit.status))
                      : " was ended by signal " + std::to_string(signal) + " (" +
                            ::strsignal(signal) + ')');
}

void ObservedOutput::hear(Party machine, int command, std::string_view line) {
  if (line.find_first_not_of("= \t\r") != line.npos) last_lines_[{machine, command}].hear(line);
}

void ObservedOutput::forget(Party machine) {
  std::erase_if(last_lines_, [&](const auto& entry) { return entry.first.first == machine; });
}

std::optional<std::string> ObservedOutput::take(Party machine, int command) {
  const auto last = last_lines_.extract({machine, command});
  return last ? std::optional(last.mapped().text()) : std::nullopt;
}

std::string ObservedOutput::words_of(Party machine, const Exit& exit) const {
  const auto last = last_lines_.find({machine, exit.command});
  return end_of(machine, exit) +
         (last == last_lines_.end() ? ""
                                    : "; it has said: " + reading::shown(last->second.text(), 200));
}

ObservedOutput::Crash ObservedOutput::crash_of(Party machine, const Exit& exit) const {
  const auto last = last_lines_.find({machine, exit.command});
  const std::optional<Cause> cause =
      last == last_lines_.end() ? std::nullopt : last->second.cause();
  const int signal = exit.crash.signal;
  // What a program has said before a wild access is mostly about something else.
  if (cause && (!is_wild(signal) || cause->is_accident)) {
    const std::vector<CodeAddress>& stack =
        cause->frames.empty() ? exit.crash.frames : cause->frames;
    return {reading::shown(cause->headline, 300) + " (" + end_of(machine, exit) + ')',
            crash_group(cause->headline, stack, 1), stack};
  }
  if (signal == 0) {
    const std::string name = reading::shown(exit.name, 16) + " ends";
    const bool is_silent = last == last_lines_.end();
    return {words_of(machine, exit),
            is_silent ? "" : crash_group(name + ": " + last->second.text(), {}, 0),
            {}};
  }
  const std::string group = crash_group(::strsignal(signal), exit.crash.frames, 2);
  std::string sentence = end_of(machine, exit) + group.substr(std::strlen(::strsignal(signal)));
  if (signal == SIGPIPE)
    sentence += ": it has written to a closed connection or pipe, and does not ignore SIGPIPE";
  if (!is_wild(signal) && last != last_lines_.end())
    sentence += "; it has said: " + reading::shown(last->second.text(), 200);
  return {sentence, group, exit.crash.frames};
}

bool ObservedOutput::is_deliberate(Party machine, const Exit& exit) const {
  const auto last = last_lines_.find({machine, exit.command});
  return !is_wild(signal_of(exit)) &&
         (last == last_lines_.end() || !last->second.cause().value_or(Cause()).is_accident);
}

std::vector<Cause> ObservedOutput::causes_of_threads(Party machine) const {
  std::vector<Cause> all;
  for (const auto& [whose, lines] : last_lines_)
    if (whose.first == machine)
      std::ranges::move(lines.causes_of_threads(), std::back_inserter(all));
  return all;
}

}  // namespace quorate::sim::program
