#include "sim/program/suite/failed_assertion.h"

#include <fstream>

#include "reports/source_line.h"
#include "sim/program/output/last_words.h"

namespace quorate::sim::program {

namespace {

// What follows the mark, without leading blanks.
std::string after(const std::string& text, std::string_view mark = "") {
  const std::size_t at = text.find(mark);
  return at == text.npos
             ? ""
             : text.substr(std::min(text.find_first_not_of(" \t", at + mark.size()), text.size()));
}

// Go prints t.Log() just like t.Fatal(), so the source has to tell them apart.
enum class Certainty : std::uint8_t { log, perhaps, sure };
Certainty certainty_of_go(const std::string& folder, const reports::SourceLine& source,
                          const std::string& message) {
  std::ifstream file(folder + '/' + source.file);
  std::string code;
  for (std::uint32_t nth = 0; nth < source.line && std::getline(file, code);) ++nth;
  if (has_any(code, {".Log(", ".Logf("}) || has_any(message, {"[DEBUG]", "[INFO]", "[WARN]"}))
    return Certainty::log;
  return has_any(code, {".Fatal", "t.Error", "assert.", "require."}) ? Certainty::sure
                                                                     : Certainty::perhaps;
}

}  // namespace

std::optional<FailedAssertion> failed_assertion_in(const Lines& lines, const std::string& folder) {
  const auto line = [&lines](std::size_t nth) {
    return nth < lines.size() ? after(lines[nth]) : "";
  };
  std::optional<FailedAssertion> best;
  std::map<std::string, Certainty> of_go;  // by place
  std::string raised;                      // pytest shows that before its place
  for (std::size_t nth = 0; nth < lines.size(); ++nth) {
    const std::string text = line(nth), next = line(nth + 1);
    if (text.starts_with("E  ") && !line(nth - 1).starts_with("E ")) raised = after(text, "E");
    if (text.starts_with("panic: ") || text.starts_with("fatal error: ")) return {};
    const std::optional<reports::SourceLine> source = reports::source_line_in(text);
    if (!source) continue;
    const std::string place =
        source->file.substr(source->file.rfind('/') + 1) + ':' + std::to_string(source->line);
    std::string message = after(text, place + ':');
    if (text.starts_with("thread '") && has_any(text, {" panicked at "}))
      return {{place, text.ends_with(':') ? next : after(text, " panicked at "), nth}};
    if (message == "Failure") {
      message = next;
      for (std::size_t more = nth + 2;
           more < nth + 6 && !line(more).empty() && !line(more).starts_with('[') &&
           !line(more).ends_with(": Failure");
           ++more)
        message += ' ' + line(more);
      return {{place, message, nth}};
    }
    if (source->file.ends_with(".go") && lines[nth].starts_with("    ")) {
      for (std::size_t more = nth + 1; message.empty() && more < nth + 12; ++more)  // testify
        message = after(line(more), "Error: ");
      const auto [known, is_new] = of_go.try_emplace(place);
      if (is_new) known->second = certainty_of_go(folder, *source, message);
      if (known->second == Certainty::sure) return {{place, message, nth}};
      if (!best || known->second >= of_go[best->place]) best = {place, message, nth};
    } else if (message.starts_with("ERROR: ") || message.starts_with("FATAL ERROR: ")) {
      return {{place, after(message, "ERROR: "), nth}};
    } else if (has_any(message, {"Assertion `"})) {
      return {{place, message.substr(message.find("Assertion `")), nth}};
    } else if (source->file.ends_with(".py") && !raised.empty()) {
      best = {place, std::exchange(raised, {}), nth};
    }
  }
  return best;
}

}  // namespace quorate::sim::program
