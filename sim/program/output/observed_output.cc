#include "sim/program/output/observed_output.h"

#include <sys/wait.h>

#include <cstring>

#include "sim/json/wording.h"
#include "sim/program/output/failed_tests.h"
#include "sim/program/system/addresses.h"

namespace quorate::sim::program {

namespace {

std::string how_it_ended(const Exit& exit) {
  const int signal = exit.crash.signal != 0 ? exit.crash.signal : WTERMSIG(exit.status);
  return signal == 0
             ? " has exited with code " + std::to_string(WEXITSTATUS(exit.status))
             : " was ended by signal " + std::to_string(signal) + " (" + ::strsignal(signal) + ')';
}

std::string what_it_said(const LastWords* last) {
  return last == nullptr ? "" : "; it has said: " + reading::shown(last->text(), 200);
}

}  // namespace

std::string end_of(Party machine, const Exit& exit, Roles roles) {
  return reading::shown(exit.name, 16) + " on " + host_name_of(machine, roles) + how_it_ended(exit);
}

void ObservedOutput::hear(Party machine, CommandId command, std::string_view process,
                          std::string_view line) {
  if (line.find_first_not_of("= \t\r") != line.npos)
    last_lines_[{machine, command}].hear(process, line);
}

void ObservedOutput::forget(Party machine) {
  std::erase_if(last_lines_, [&](const auto& entry) { return entry.first.first == machine; });
}

std::optional<std::string> ObservedOutput::take(Party machine, CommandId command) {
  const auto last = last_lines_.extract({machine, command});
  return last ? std::optional(last.mapped().text()) : std::nullopt;
}

const LastWords* ObservedOutput::last_words(Party machine, const Exit& exit) const {
  const auto found = last_lines_.find({machine, exit.command});
  if (found == last_lines_.end()) return nullptr;
  return !exit.is_child || found->second.speaker() == exit.name ? &found->second : nullptr;
}

std::optional<Cause> ObservedOutput::cause_of(Party machine, const Exit& exit) const {
  const LastWords* const last = last_words(machine, exit);
  return last == nullptr ? std::nullopt : last->cause();
}

ProcessEnd ObservedOutput::process_end(Party machine, const Exit& exit) const {
  const Owner owner = owner_of(exit);
  // A client may leave its errors to its runtime, as an exit only means an unknown outcome.
  const bool is_under_test = owner == Owner::node || owner == Owner::child;
  std::optional<Cause> cause = cause_of(machine, exit);
  return {owner, ending_of(exit, is_under_test ? cause : std::nullopt), std::move(cause)};
}

std::string ObservedOutput::words_of(Party machine, const Exit& exit) const {
  return end_of(machine, exit, roles_) + what_it_said(last_words(machine, exit));
}

// The line in "client.c:12" stays.
std::string ObservedOutput::summary_of(Party machine, const Exit& exit) const {
  const std::string words = what_it_said(last_words(machine, exit));
  std::string result = reading::shown(exit.name, 16) + how_it_ended(exit);
  for (std::size_t at = 0; at < words.size();) {
    const std::size_t end = std::min(words.find_first_not_of("0123456789", at), words.size());
    const bool varies = end > at && !(words[at - 1] == ':' && words[at - 2] >= 'a');
    result += varies ? "N" : words.substr(at, std::max<std::size_t>(end - at, 1));
    at = std::max(end, at + 1);
  }
  return result;
}

ObservedOutput::Failure ObservedOutput::crash_of(Party machine, const Exit& exit) const {
  const LastWords* const last = last_words(machine, exit);
  const std::optional<Cause> cause = cause_of(machine, exit);
  const int signal = exit.crash.signal;
  // What a program has said before a wild access is mostly about something else.
  if (cause && (!is_wild(signal) || cause->is_accident)) {
    const std::vector<CodeAddress>& stack =
        cause->frames.empty() ? exit.crash.frames : cause->frames;
    return {reading::shown(cause->headline, 300) + " (" + end_of(machine, exit, roles_) + ')',
            crash_group(cause->headline, stack, 1), stack};
  }
  if (signal == 0) {
    const std::string name = reading::shown(exit.name, 16) + " ends";
    const bool is_silent = last == nullptr;
    return {words_of(machine, exit),
            is_silent ? "" : crash_group(name + ": " + last->text(), {}, 0),
            {}};
  }
  const std::string group = crash_group(::strsignal(signal), exit.crash.frames, 2);
  std::string sentence =
      end_of(machine, exit, roles_) + group.substr(std::strlen(::strsignal(signal)));
  if (signal == SIGPIPE)
    sentence += ": it has written to a closed connection or pipe, and does not ignore SIGPIPE";
  if (!is_wild(signal)) sentence += what_it_said(last);
  return {sentence, group, exit.crash.frames};
}

// The group names every test that has failed, so that a known one hides no other.
ObservedOutput::Failure ObservedOutput::failed_check(Party machine, const Exit& exit,
                                                     const std::string& whose) const {
  const LastWords* const last = last_words(machine, exit);
  const std::string end = whose + end_of(machine, exit, roles_);
  if (last == nullptr) return {end, summary_of(machine, exit)};
  std::string words, group;
  for (auto [name, message] : failed_tests_in(last->lines())) {
    if (message.empty()) message = last->cause().value_or(Cause{"no message"}).headline;
    words += (words.empty() ? "" : "; ") + name + ": " + message;
    group += (group.empty() ? "" : "; ") + name + ": " + without_numbers(message);
  }
  if (words.empty()) group = without_numbers(words = last->text());
  return {reading::shown(words, 300) + " (" + end + ')', group};
}

std::vector<Cause> ObservedOutput::causes_of_threads(Party machine) const {
  std::vector<Cause> all;
  for (const auto& [whose, lines] : last_lines_)
    if (whose.first == machine)
      std::ranges::move(lines.causes_of_threads(), std::back_inserter(all));
  return all;
}

}  // namespace quorate::sim::program
