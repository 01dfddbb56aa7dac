#include "sim/workers/death.h"

#include <cstring>
#include <vector>

namespace quorate::sim {

namespace {

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    if (line.find_first_not_of(" \t\r") != std::string_view::npos) lines.push_back(line);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

bool has(std::string_view line, std::string_view what) {
  return line.find(what) != std::string_view::npos;
}

// "file.cc:12:3: runtime error: ...": with what stands behind the line's number.
bool has_at_place(std::string_view line, std::string_view what) {
  const std::size_t at = line.find(what);
  return at != std::string_view::npos && at > 0 && line[at - 1] >= '0' && line[at - 1] <= '9';
}

bool is_undefined(std::string_view line) { return has_at_place(line, ": runtime error: "); }

bool is_failed_expectation(std::string_view line) {
  return (line.ends_with(": Failure") && has_at_place(line, ": Failure")) ||  // GoogleTest
         (has(line, "ERROR: ") && has(line, "is NOT correct!")) ||            // doctest
         (line.ends_with(": FAILED:") && has_at_place(line, ": FAILED:"));    // Catch2
}

std::string trimmed(std::string_view line) {
  const std::size_t from = std::min(line.find_first_not_of(" \t\r"), line.size());
  return std::string(line.substr(from, line.find_last_not_of(" \t\r") + 1 - from));
}

std::string why(const Death& death) {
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

}  // namespace

std::string words(const Death& death) {
  const std::string where = words(death.place);
  return where.empty() ? why(death) : where + ": " + why(death);
}

std::string last_words(std::string_view output) {
  const std::vector<std::string_view> lines = lines_of(output);
  std::string_view summary, assertion, thrown, what;
  for (const std::string_view line : lines) {
    if (is_undefined(line)) return trimmed(line);
    if (line.starts_with("SUMMARY: ")) summary = line.substr(9);
    if (has(line, "Assertion ")) assertion = line;
    if (line.starts_with("terminate called")) thrown = line;
    if (line.starts_with("  what(): ")) what = line;
  }
  if (!summary.empty()) return trimmed(summary);
  if (std::string failed = complaint(output); !failed.empty()) return failed;
  if (!assertion.empty()) return trimmed(assertion);
  if (!thrown.empty()) return trimmed(thrown) + (what.empty() ? "" : ", " + trimmed(what));
  return lines.empty() ? "" : trimmed(lines.back());
}

std::string complaint(std::string_view output) {
  constexpr std::size_t kMostLines = 4;
  const std::vector<std::string_view> lines = lines_of(output);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (is_undefined(lines[i])) return trimmed(lines[i]);
    if (!is_failed_expectation(lines[i])) continue;
    std::string text = trimmed(lines[i]);
    for (std::size_t more = i + 1; more < std::min(i + kMostLines, lines.size()); ++more)
      text += "; " + trimmed(lines[more]);
    return text;
  }
  return {};
}

}  // namespace quorate::sim
