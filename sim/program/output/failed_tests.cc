#include "sim/program/output/failed_tests.h"

#include <algorithm>

namespace quorate::sim::program {

namespace {

// What stands between the two marks, or after the first if the second is missing.
std::string between(std::string_view line, std::string_view open, std::string_view close = "\n") {
  const std::size_t begin = line.find(open);
  if (begin == line.npos) return {};
  line.remove_prefix(begin + open.size());
  return std::string(line.substr(0, line.find(close)));
}

class TestReader {
 public:
  explicit TestReader(const std::deque<std::string>& lines) : lines_(lines) {
    for (; at_ < lines.size(); ++at_) read(line(at_));
  }

  std::map<std::string, std::string> failed;

 private:
  // Without its indentation.
  std::string_view line(std::size_t nth) const {
    const std::string_view whole = nth < lines_.size() ? lines_[nth] : std::string_view();
    return whole.substr(std::min(whole.find_first_not_of(" \t"), whole.size()));
  }
  bool is_indented(std::size_t nth) const {
    return nth < lines_.size() && line(nth) != lines_[nth];
  }

  void read(std::string_view text) {
    const std::string next(line(at_ + 1));
    if (text.starts_with("=== ") || text.starts_with("[ RUN ")) {
      message_.clear();
    } else if (text.starts_with("--- FAIL: ")) {  // Go logs after this line, or with -v before it
      while (is_indented(at_ + 1) && !line(at_ + 1).starts_with("--- ")) read_go_log(++at_);
      failed.emplace(between(text, ": ", " ("), message_);
    } else if ((text.starts_with("FAIL: ") || text.starts_with("ERROR: ")) &&
               (next.starts_with("-----") || line(at_ + 2).starts_with("-----"))) {  // unittest
      while (at_ < lines_.size() && !(is_indented(at_ - 1) && !is_indented(at_))) ++at_;
      failed.emplace(between(text, ": ", " ("), line(at_));
    } else if (text.starts_with("FAILED ") && text.find("::") != text.npos) {  // pytest
      failed.emplace(between(text, "::", " - "), between(text, " - "));
    } else if (text.starts_with("---- ") && text.ends_with(" stdout ----")) {  // Rust
      while (at_ < lines_.size() && !line(at_).starts_with("thread '")) ++at_;
      failed.emplace(between(text, " ", " "), line(at_).ends_with(':')
                                                  ? std::string(line(at_ + 1))
                                                  : between(line(at_), "panicked at "));
    } else if (text.ends_with(": Failure")) {  // GoogleTest
      message_ =
          next + (next.ends_with(':') || next == "Failed" ? ' ' + std::string(line(at_ + 2)) : "");
    } else if (text.starts_with("[  FAILED  ] ") && text.ends_with(" ms)")) {
      failed.emplace(between(text, "] ", " ("), message_);
    } else if (text.starts_with(std::to_string(failed.size() + 1) + ") ") && text.ends_with(')') &&
               line(at_ + 2).starts_with("at ")) {  // JUnit
      failed.emplace(between(text, ") ", "("), next);
    } else if (text.starts_with("not ok ") && text.find("# TODO") == text.npos) {  // TAP
      failed.emplace(between(text, "not ok "), next.starts_with("# ") ? next.substr(2) : "");
    } else if (is_indented(at_)) {
      read_go_log(at_);
    }
  }

  // "a_test.go:7: text". testify leaves that text empty, and has its own lines.
  void read_go_log(std::size_t nth) {
    const std::string_view text = line(nth);
    if (text.find(".go:") < text.find(' ') || text.starts_with("Error: ") ||
        text.starts_with("Messages: ")) {
      message_ = between(text, ": ");
      message_.erase(0, message_.find_first_not_of(" \t"));
    }
  }

  const std::deque<std::string>& lines_;
  std::size_t at_ = 0;
  std::string message_;  // the last one of the test that runs
};

}  // namespace

std::map<std::string, std::string> failed_tests_in(const std::deque<std::string>& lines) {
  return TestReader(lines).failed;
}

}  // namespace quorate::sim::program
