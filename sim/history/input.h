// The bytes of a history file, one by one, with their line and column.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace quorate::cli {

inline constexpr std::size_t kLongestLine = std::size_t{8} << 20;  // bytes; in EDN, of an event

class Input {
 public:
  static constexpr int kEnd = -1;

  using Read = std::function<std::string(std::size_t most)>;  // as InputFile::read

  // Skips a byte order mark.
  Input(Read read, std::string name) : read_(std::move(read)), name_(std::move(name)) {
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
