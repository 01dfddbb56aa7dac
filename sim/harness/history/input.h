// The bytes of a history file, one by one, with their line and column.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/support/json/json_value.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/json/text_file.h"

namespace quorate::cli {

// The maximum size in bytes of a line or, in EDN, of an event.
inline constexpr std::size_t kLongestLine = std::size_t{8} << 20;

// Receives each event that a reader parses, with its line number.
using EventSink = std::function<void(sim::reading::JsonValue event, std::size_t line)>;

// The first line that is not blank, without blanks at its ends. Empty if there is none.
inline std::string_view first_line_of(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  text = text.substr(0, text.find_first_of("\r\n"));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

class Input {
 public:
  static constexpr int kEnd = -1;

  using Read = std::function<std::string(std::size_t most)>;  // as InputFile::read

  // Skips a byte order mark.
  Input(Read read, std::string name) : read_(std::move(read)), name_(std::move(name)) {
    const std::string_view start = ahead();
    at_ = start.size() - sim::reading::without_byte_order_mark(start).size();
  }
  // Reads only `text`, which is line number `line` of the file `name`.
  Input(std::string text, std::string name, std::size_t line)
      : read_([](std::size_t) { return std::string(); }),
        name_(std::move(name)),
        block_(std::move(text)),
        line_(line) {}

  // Returns the next bytes without consuming them: up to 64 KiB at the start, none at the end.
  std::string_view ahead() {
    if (at_ == block_.size()) refill();
    return std::string_view(block_).substr(at_);
  }
  int peek() {
    if (at_ == block_.size()) refill();
    return block_.empty() ? kEnd : static_cast<unsigned char>(block_[at_]);
  }
  // Consumes and returns the next byte, or kEnd. LF, CRLF and CR are each returned as one '\n'.
  int get() {
    const int c = peek();
    if (c == kEnd) return c;
    ++at_;
    if ((c & 0xC0) != 0x80) ++column_;
    if (c != '\n' && c != '\r') return c;
    if (c == '\r' && peek() == '\n') ++at_;
    ++line_;
    column_ = 1;
    return '\n';
  }

  // Consumes and returns the next line, without its line feed. Throws ScenarioError if the line is
  // longer than kLongestLine.
  std::string take_line() {
    std::string line;
    for (int c = get(); c != kEnd && c != '\n'; c = get()) {
      if (line.size() == kLongestLine)
        complain(line_, "it is longer than " + std::to_string(kLongestLine) + " bytes, the limit");
      line += static_cast<char>(c);
    }
    return line;
  }
  // All bytes that are left, unchanged.
  std::string rest() {
    std::string bytes;
    for (; peek() != kEnd; at_ = block_.size()) bytes += ahead();
    return bytes;
  }

  [[noreturn]] void complain(std::size_t line, const std::string& cause) const {
    throw sim::ScenarioError(name_ + ": line " + std::to_string(line) + ": " + cause);
  }

  const std::string& name() const { return name_; }
  // The position of the next byte, counted from 1.
  std::size_t line() const { return line_; }
  std::size_t column() const { return column_; }

 private:
  void refill() {
    block_ = read_(std::size_t{1} << 16);
    at_ = 0;
  }

  Read read_;
  std::string name_;
  std::string block_;
  std::size_t at_ = 0;  // in block_
  std::size_t line_ = 1;
  std::size_t column_ = 1;
};

}  // namespace quorate::cli
