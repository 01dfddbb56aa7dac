#include "reports/model/confirmation.h"

#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

std::string tries_text(std::uint32_t count) {
  return std::to_string(count) + (count == 1 ? " try" : " tries");
}

std::vector<std::string> remarks_on(const Confirmation& real) {
  std::vector<std::string> remarks;
  for (const std::string& clause : real.by_kernel) remarks.push_back("The kernel " + clause + '.');
  for (const std::string& clause : real.injected) remarks.push_back("quorate " + clause + '.');
  for (const std::string& fallback : real.fallbacks)
    remarks.push_back("A fault fell back to a nearby call: " + fallback + '.');
  if (real.tries_without_faults > 0)
    remarks.push_back("Without the faults it failed in " +
                      std::to_string(real.confirmed_without_faults) + " of " +
                      tries_text(real.tries_without_faults) + '.');
  else if (real.fails_without_faults)  // it has none, or their tries were not counted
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
    remarks.push_back("Skipped, as it has no real form: " + fault);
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
         steps_text(real, "  ") + lines_text(remarks_on(real));
}

std::string evidence_text(const Confirmation& real) {
  return headline_of(real) + '\n' + lines_text(remarks_on(real));
}

std::string steps_text(const Confirmation& real, const std::string& indent) {
  return lines_text(real.steps, indent, /*is_numbered=*/true);
}

}  // namespace quorate::reports
