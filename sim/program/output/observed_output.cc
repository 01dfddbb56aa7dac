#include "sim/program/output/observed_output.h"

#include <sys/wait.h>

#include <algorithm>
#include <cstring>

#include "sim/linux/interface/addresses.h"
#include "sim/program/output/command_kinds.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestProgramName = 16, kLongestCause = 300;

std::string how_it_ended(const Exit& exit) {
  const int signal = exit.crash.signal != 0 ? exit.crash.signal : WTERMSIG(exit.status);
  return signal == 0
             ? " has exited with code " + std::to_string(WEXITSTATUS(exit.status))
             : " was ended by signal " + std::to_string(signal) + " (" + ::strsignal(signal) + ')';
}

std::string quoted_output(const endings::LastWords& said) {
  return said.quote.empty() ? "" : "; last output: " + reading::shown(said.quote, 200);
}

bool is_users_check(CommandId command) {
  return command.kind == CommandKind::test || command.kind == CommandKind::agree;
}

endings::Cause without_secrets(endings::Cause cause, const Secrets& secrets) {
  for (std::string* const text : {&cause.headline, &cause.source, &cause.message, &cause.test})
    *text = secrets.hidden_in(*text);
  return cause;
}

endings::Signature signature_of_check(const endings::Cause& check) {
  endings::Signature signature = endings::signature_of_line(check.source);
  signature.subtest = check.test;
  signature.message = endings::without_numbers(check.message);
  return signature;
}

// `end`: the words for the end of the process that has printed it.
ObservedOutput::Failure failure_of_check(const endings::Cause& check, const std::string& end,
                                         const Secrets& secrets) {
  endings::Finding finding = finding_of(check);
  finding.signature = signature_of_check(without_secrets(check, secrets));
  const std::string test = check.test.empty() ? "" : check.test + ": ";
  return {reading::shown(test + finding.message, kLongestCause) + " (" + end + ')', finding};
}

ObservedOutput::Failure failure_of_end(endings::LastWords said, const Exit& exit,
                                       const std::string& end, const Secrets& secrets) {
  const int signal = exit.crash.signal;
  const endings::Termination how = termination_of(exit);
  endings::Finding finding = finding_of_end(said, how, exit.crash.frames, exit.crash.memo);
  said.message = secrets.hidden_in(said.message);
  if (said.cause) said.cause = without_secrets(*said.cause, secrets);
  finding.signature = signature_of_end(said, how, finding);
  ObservedOutput::Failure failure{end, finding};
  if (said.is_certain || (signal == 0 && is_users_check(exit.command) && !said.quote.empty())) {
    failure.sentence = reading::shown(said.quote, kLongestCause) + " (" + end + ')';
    return failure;
  }
  if (signal != 0) failure.sentence += endings::in_functions(finding.signature.functions);
  if (signal == SIGPIPE)
    failure.sentence +=
        ": it has written to a closed connection or pipe, and does not ignore SIGPIPE";
  // What a program has said before a wild access is mostly about something else.
  if (!endings::is_wild(signal)) failure.sentence += quoted_output(said);
  return failure;
}

// Requires a failure.
ObservedOutput::Failure first_with_others(std::vector<ObservedOutput::Failure> all) {
  ObservedOutput::Failure first = std::move(all.front());
  for (std::size_t nth = 1; nth < all.size(); ++nth)
    first.also.push_back({all[nth].sentence, {}, all[nth].finding});
  return first;
}

void attribute_to(const std::string& program, const std::string& role,
                  ObservedOutput::Failure& failure) {
  failure.finding.signature.program = reading::shown(program, kLongestProgramName);
  failure.finding.signature.role = role;
}

}  // namespace

std::string with_numbers_masked(const std::string& words) {
  std::string result;
  for (std::size_t at = 0; at < words.size();) {
    const std::size_t end = std::min(words.find_first_not_of("0123456789", at), words.size());
    const bool varies = end > at && !(at >= 2 && words[at - 1] == ':' && words[at - 2] >= 'a');
    result += varies ? "N" : words.substr(at, std::max<std::size_t>(end - at, 1));
    at = std::max(end, at + 1);
  }
  return result;
}

std::string end_of(Party machine, const Exit& exit, Roles roles) {
  return reading::shown(exit.name, kLongestProgramName) + " on " + host_name_of(machine, roles) +
         how_it_ended(exit);
}

ObservedOutput::Failure ObservedOutput::Failure::after(const std::string& words) const {
  Failure longer = *this;
  longer.sentence.insert(0, words);
  for (FurtherFailure& further : longer.also) further.sentence.insert(0, words);
  return longer;
}

void ObservedOutput::hear(Party machine, CommandId command, std::string_view process,
                          std::string_view line) {
  // A server's crash may be followed by a long dump. A check's first failure must not get lost.
  constexpr std::size_t kLongestDump = 2000, kLongestReport = 100'000;  // lines
  Printed& printed = printed_[{machine, command}];
  if (line.find_first_not_of("= \t\r") != line.npos) printed.speaker = process;
  if (printed.lines.size() > (is_users_check(command) ? kLongestReport : kLongestDump))
    printed.lines.pop_front();
  printed.lines.emplace_back(line);
}

bool ObservedOutput::contains(std::string_view text) const {
  return std::ranges::any_of(printed_, [text](const auto& entry) {
    return endings::Output(entry.second.lines).find(0, {text}).has_value();
  });
}

void ObservedOutput::forget(Party machine) {
  std::erase_if(printed_, [&](const auto& entry) { return entry.first.first == machine; });
}

void ObservedOutput::forget_node(Party machine) {
  std::erase_if(printed_, [&](const auto& entry) {
    return entry.first.first == machine && entry.first.second.is_of_node();
  });
}

endings::LastWords ObservedOutput::last_words(Party machine, const Exit& exit) const {
  const auto read = [&](const endings::Lines& lines, endings::Speaker speaker) {
    return endings::last_words(endings::Output(lines), termination_of(exit), speaker);
  };
  const bool is_child = owner_of(exit) == Owner::child;
  if (is_child || !exit.own_words.empty()) {
    endings::LastWords own =
        read(split_lines(reports::without_colours(exit.own_words)), endings::Speaker::server);
    if (is_child || own.is_certain || !own.message.empty()) return own;
  }
  const auto found = printed_.find({machine, exit.command});
  if (found == printed_.end() || (exit.is_child && found->second.speaker != exit.name))
    return read({}, endings::Speaker::server);
  return read(found->second.lines,
              exit.command.is_of_node() ? endings::Speaker::server : endings::Speaker::test);
}

ProcessEnd ObservedOutput::process_end(Party machine, const Exit& exit) const {
  const Owner owner = owner_of(exit);
  // A client may leave its errors to its runtime, as an exit only means an unknown outcome.
  if (owner != Owner::node && owner != Owner::child) return {owner, ending_of(exit, {})};
  endings::LastWords said = last_words(machine, exit);
  const bool is_outlived = said.cause && !said.is_certain &&
                           (said.cause->is_logged() || !fits(*said.cause, termination_of(exit)));
  return {owner, ending_of(exit, is_outlived ? std::nullopt : said.cause), std::move(said.cause)};
}

std::string ObservedOutput::words_of(Party machine, const Exit& exit) const {
  return end_of(machine, exit, roles_) + quoted_output(last_words(machine, exit));
}

std::string ObservedOutput::summary_of(Party machine, const Exit& exit) const {
  return reading::shown(exit.name, kLongestProgramName) + how_it_ended(exit) +
         with_numbers_masked(secrets_.hidden_in(quoted_output(last_words(machine, exit))));
}

std::string ObservedOutput::message_of(Party machine, const Exit& exit) const {
  const std::string quote = secrets_.hidden_in(quote_of(machine, exit));
  return quote.empty() ? summary_of(machine, exit)
                       : with_numbers_masked(reading::shown(quote, kLongestCause));
}

// A tool such as curl prints the server's answer, and then its own complaint.
std::string ObservedOutput::answer_of(Party machine, const Exit& exit) const {
  constexpr std::size_t kLines = 3, kLongestLine = 150;
  std::vector<std::string> last;
  if (const auto found = printed_.find({machine, exit.command}); found != printed_.end())
    for (auto line = found->second.lines.rbegin();
         line != found->second.lines.rend() && last.size() < kLines; ++line)
      if (const std::string text(trimmed(*line)); !text.empty())
        last.insert(last.begin(), reading::shown(secrets_.hidden_in(text), kLongestLine));
  return last.empty() ? summary_of(machine, exit) : join(last, "; ");
}

bool ObservedOutput::has_printed(Party machine, CommandId command,
                                 const LinePattern& pattern) const {
  const auto found = printed_.find({machine, command});
  return found != printed_.end() &&
         std::ranges::any_of(found->second.lines,
                             [&pattern](const std::string& line) { return pattern.is_in(line); });
}

std::string ObservedOutput::role_name(Party machine, CommandId command) const {
  std::string role = is_client(machine) ? "client"
                     : roles_.empty()   ? "node"
                                        : role_of(roles_, NodeId(machine)).name;
  if (command.kind == CommandKind::test) role = command == kFinally ? "finally" : "test";
  if (command.kind == CommandKind::agree) role = "agree on " + role;
  if (command.kind == CommandKind::step) role = "ready on " + role;
  if (command.kind == CommandKind::action) role = "operator on " + role;
  // Scripts share the name of their interpreter. The first has no number, as a list may grow.
  if ((command.is_of_node() || command.kind == CommandKind::test) && command.number > 0)
    role += ", command " + std::to_string(command.number + 1);
  return role;
}

ObservedOutput::Failure ObservedOutput::failure_of(Party machine, const Exit& exit,
                                                   const std::string& whose) const {
  const endings::LastWords said = last_words(machine, exit);
  const std::string end = whose + end_of(machine, exit, roles_);
  const bool has_checks = is_users_check(exit.command);
  std::vector<Failure> all;
  if (!has_checks || !said.are_checks_all) all.push_back(failure_of_end(said, exit, end, secrets_));
  if (has_checks)
    for (const endings::Cause& check : said.failed_checks)
      all.push_back(failure_of_check(check, end, secrets_));
  if (has_checks && !said.later_error.empty())
    all.push_back(failure_of_check({.headline = said.later_error, .message = said.later_error}, end,
                                   secrets_));
  if (has_checks)
    for (const std::string& error : said.earlier_errors)
      all.push_back(termination_of(exit).signal == 0
                        ? failure_of_end({.message = error, .quote = error}, exit, end, secrets_)
                        : failure_of_check({.headline = error, .message = error}, end, secrets_));
  for (Failure& one : all) attribute_to(exit.name, role_name(machine, exit.command), one);
  return first_with_others(std::move(all));
}

ObservedOutput::Failure ObservedOutput::hang_of(Party machine, CommandId command,
                                                const std::string& sentence) const {
  const auto found = printed_.find({machine, command});
  const Printed printed = found == printed_.end() ? Printed() : found->second;
  const endings::Output output(printed.lines);
  const endings::LastWords said = endings::last_words(output, {}, endings::Speaker::test);
  const std::string role = role_name(machine, command);
  std::vector<Failure> all{{sentence + quoted_output(said),
                            {.signature = {.role = role,
                                           .kind = endings::kCommandHangs,
                                           .message = endings::without_numbers(sentence)}}}};
  for (const endings::Cause& check : said.failed_checks)
    attribute_to(printed.speaker, role,
                 all.emplace_back(failure_of_check(check, sentence, secrets_)));
  return first_with_others(std::move(all));
}

endings::Causes ObservedOutput::causes_of_threads(Party machine) const {
  endings::Causes all;
  for (const auto& [whose, printed] : printed_)
    if (whose.first == machine)
      for (endings::Cause& cause : endings::causes_in(endings::Output(printed.lines)))
        if (cause.is_of_thread) all.push_back(std::move(cause));
  return all;
}

}  // namespace quorate::sim::program
