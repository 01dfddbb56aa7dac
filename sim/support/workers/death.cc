#include "sim/support/workers/death.h"

#include <algorithm>
#include <cstring>

#include "sim/support/endings/groups.h"
#include "sim/support/endings/last_words.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"
#include "sim/support/workers/own_stack.h"

namespace quorate::sim {

namespace {

// No exit code of a worker in the middle of a run means success.
endings::Termination termination_of(const Death& death) {
  return death.cause == Death::Cause::exit
             ? endings::Termination{.exit_code = std::max(death.code, 1)}
             : endings::Termination{.signal = death.code};
}

endings::LastWords last_words_in(std::string_view output, const Death& death) {
  const endings::Lines lines = split_lines(reports::without_colours(output));
  return endings::last_words(endings::Output(lines), termination_of(death), endings::Speaker::test);
}

endings::Finding finding_of_wait(const Death& death) {
  endings::Finding finding{.frames = without_simulator(endings::symbolize(death.stack))};
  const endings::Frames users = users_frames(finding.frames);
  if (users.empty()) return {};
  finding.source = users.front().source;
  finding.signature = signature_of_stack("a wait in the real world", finding.frames);
  return finding;
}

}  // namespace

std::string cause_words(const Death& death) {
  const std::string& said = death.last_words;
  switch (death.cause) {
    case Death::Cause::signal: {
      const std::string signal =
          "killed by signal " + std::to_string(death.code) + " (" + ::strsignal(death.code) + ")";
      return said.empty() ? signal : said + " [" + signal + "]";
    }
    case Death::Cause::exit: {
      const std::string exit = "ended its process with exit code " + std::to_string(death.code);
      return said.empty() ? exit : said + " [" + exit + "]";
    }
    case Death::Cause::endless:
    case Death::Cause::slow:
      return "no end after " + std::to_string(death.after_ms) + " ms of CPU time";
    case Death::Cause::asleep:
      return "waits in a system call, for " + std::to_string(death.after_ms) +
             " ms so far: nothing in the real world will wake it";
    case Death::Cause::refused: break;
  }
  return death.place.refused;
}

std::string words(const Death& death) {
  const std::string where = words(death.place);
  return where.empty() ? cause_words(death) : where + ": " + cause_words(death);
}

std::string last_words(const Death& death, std::string_view output) {
  const endings::LastWords said = last_words_in(output, death);
  return said.is_certain ? said.quote : said.message;
}

endings::Finding finding_of(const Death& death, std::string_view output) {
  if (death.cause == Death::Cause::asleep) return finding_of_wait(death);
  if (death.cause != Death::Cause::signal && death.cause != Death::Cause::exit) return {};
  const endings::LastWords said = last_words_in(output, death);
  endings::Finding finding = finding_of_end(said, termination_of(death), death.stack);
  finding.frames = without_simulator(finding.frames);
  finding.signature = signature_of_end(said, termination_of(death), finding);
  return finding;
}

endings::Causes complaints(std::string_view output) {
  if (output.empty()) return {};
  const endings::Lines lines = split_lines(reports::without_colours(output));
  endings::Causes checks = endings::failed_checks_in(endings::Output(lines));
  std::erase_if(checks, [](const endings::Cause& check) { return check.source.empty(); });
  return checks;
}

}  // namespace quorate::sim
