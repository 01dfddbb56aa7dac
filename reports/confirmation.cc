#include "reports/confirmation.h"

#include <algorithm>
#include <sstream>

#include "reports/json_parts.h"
#include "reports/utf8.h"

namespace quorate::reports {

namespace {

std::string tries_text(std::uint32_t count) {
  return std::to_string(count) + (count == 1 ? " try" : " tries");
}

std::vector<std::string> remarks_on(const Confirmation& real) {
  std::vector<std::string> remarks;
  if (real.fails_without_faults)
    remarks.emplace_back(*real.fails_without_faults
                             ? "It also fails without any fault."
                             : "It did not fail in a run without the faults.");
  if (real.has_failure && real.failed_otherwise > 0)
    remarks.push_back(tries_text(real.failed_otherwise) + " failed in another way" +
                      (real.confirmed == 0 ? ": " + real.seen : "."));
  if (real.undecided > 0 && real.undecided < real.tries)
    remarks.push_back(tries_text(real.undecided) + " had no verdict: " + real.reason);
  if (!real.has_failure && !real.missed.empty())
    remarks.push_back("An anchor was not reached: " + real.missed);
  for (const std::string& fault : real.left_out)
    remarks.push_back("Left out, as it has no real form: " + fault);
  return remarks;
}

std::string lines_text(const std::vector<std::string>& lines, const std::string& indent = {},
                       bool is_numbered = false) {
  std::string text;
  for (std::size_t nth = 0; nth < lines.size(); ++nth)
    text +=
        indent + (is_numbered ? std::to_string(nth + 1) + ". " : "") + printable(lines[nth]) + '\n';
  return text;
}

// Indented, so that nothing in it can end it.
std::string code_block(const std::string& text) {
  std::string block = "\n";
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) block += "    " + printable(line) + '\n';
  return block;
}

// Or else its end.
std::vector<std::string> around_last_fault(const std::vector<std::string>& trace) {
  constexpr std::ptrdiff_t kEachSide = 15;
  const auto last = std::find_if(trace.rbegin(), trace.rend(), [](const std::string& line) {
    return line.find(" ms  FAULT: ") != line.npos;
  });
  const auto middle = last == trace.rend() ? trace.end() : last.base();
  return {middle - std::min(kEachSide, middle - trace.begin()),
          middle + std::min(kEachSide, trace.end() - middle)};
}

}  // namespace

std::string verdict_of(const Confirmation& real) {
  if (real.undecided == real.tries) return "undecided";
  if (!real.has_failure) return real.failed_otherwise > 0 ? "violated" : "passed";
  if (real.confirmed > 0) return "confirmed";
  return real.missed.empty() ? "not confirmed" : "anchor not reached";
}

std::string headline_of(const Confirmation& real) {
  const std::uint32_t failed = real.has_failure ? real.confirmed : real.failed_otherwise;
  std::string text = verdict_of(real);
  if (real.undecided == real.tries) return text + " with real processes: " + printable(real.reason);
  if (failed == 0)
    return text + " with real processes in " + tries_text(real.tries - real.undecided) +
           (real.missed.empty() || !real.has_failure ? "" : ": " + printable(real.missed));
  return (real.has_failure ? "CONFIRMED" : "VIOLATED") +
         (" with real processes in " + std::to_string(failed)) + " of " + tries_text(real.tries) +
         ": " + printable(real.seen);
}

std::string confirmation_text(const Confirmation& real, bool with_trace) {
  return (with_trace ? lines_text(real.trace) + '\n' : "") + headline_of(real) + '\n' +
         lines_text(real.steps, "  ", true) + lines_text(remarks_on(real));
}

std::string maintainers_report(const ReplayResult& run, const Setting& setting) {
  const Confirmation& real = *run.real;
  std::string text = "# A test with real processes: " + verdict_of(real) + "\n\n## Expected\n";
  if (run.violations.empty()) {
    text += "\nThe system keeps its promises, as it did in a simulation of these steps.\n";
  } else {
    const Violation& first = run.violations.front();
    text += code_block(first.check + ": " + setting.expected) + "\n## Seen in a simulation\n" +
            code_block(first.sentence);
  }
  text +=
      "\n## Seen with real processes\n" +
      code_block(headline_of(real) + '\n' + lines_text(remarks_on(real))) +
      "\n## Steps\n\nEach machine starts with an empty `/data` as its working folder. Time 0 is "
      "the start of the\nclients. `strace -f -e inject=` or a debugger can hold or kill a "
      "program at a call.\n" +
      code_block(lines_text(real.steps, "", true)) + "\n## From the trace of the real run\n" +
      code_block(lines_text(around_last_fault(real.trace))) + "\n## Versions\n" +
      code_block(lines_text(setting.versions)) + "\n## Configuration\n";
  for (const auto& [title, file] : setting.files)
    text += code_block("==> " + title + " <==\n" + file);
  if (!real.logs.empty()) text += "\n## The last lines of the real logs\n";
  for (const auto& [machine, lines] : real.logs)
    text += code_block("==> " + machine + " <==\n" + lines_text(lines));
  return text;
}

void map_confirmation(const sim::JsonMapping& parent, std::optional<Confirmation>& given) {
  if (!parent.has("real", given.has_value())) return;
  Confirmation& real = given ? *given : given.emplace();
  const sim::JsonMapping json = parent["real"];
  json["tries"].count(real.tries);
  json["confirmed"].count(real.confirmed);
  json.derived("verdict", verdict_of(real));
  json["failed_otherwise"].count(real.failed_otherwise);
  json["undecided"].count(real.undecided);
  json["reason"].text_or_null(real.reason);
  json["missed"].text_or_null(real.missed);
  if (std::optional<bool>& fails = real.fails_without_faults;
      json.has("fails_without_faults", fails.has_value()))
    json["fails_without_faults"].flag(fails ? *fails : fails.emplace());
  json["left_out"].texts(real.left_out);
  json["seen"].text_or_null(real.seen);
  json["steps"].texts(real.steps);
}

}  // namespace quorate::reports
