// The bytes of a history file, one by one, with their line and column.
#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <string_view>
#include <utility>

#include "sim/json/scenario_error.h"

namespace quorate::cli {

inline constexpr std::size_t kLongestLine = std::size_t{8} << 20;  // bytes; in EDN, of an event

class Input {
 public:
  static constexpr int kEnd = -1;

  // Skips a byte order mark. Every call throws ScenarioError if the stream can't be read.
  Input(std::istream& in, std::string name) : in_(in), name_(std::move(name)) {
    if (ahead().starts_with("\xEF\xBB\xBF")) at_ = 3;
  }

  // Some of the next bytes: up to 64 KiB at the start, none at the end.
  std::string_view ahead() {
    if (at_ == block_.size()) refill();
    return std::string_view(block_).substr(at_);
  }
  int peek() {
    if (at_ == block_.size()) refill();
    return block_.empty() ? kEnd : static_cast<unsigned char>(block_[at_]);
  }
  // LF, CRLF and CR each come as one '\n'.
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

  const std::string& name() const { return name_; }
  // Of the next byte, from 1.
  std::size_t line() const { return line_; }
  std::size_t column() const { return column_; }

 private:
  void refill() {
    block_.resize(std::size_t{1} << 16);
    in_.read(block_.data(), static_cast<std::streamsize>(block_.size()));
    if (in_.bad()) throw sim::ScenarioError(name_ + ": can't be read to its end");
    block_.resize(static_cast<std::size_t>(in_.gcount()));
    at_ = 0;
  }

  std::istream& in_;
  std::string name_;
  std::string block_;
  std::size_t at_ = 0;  // in block_
  std::size_t line_ = 1;
  std::size_t column_ = 1;
};

}  // namespace quorate::cli
