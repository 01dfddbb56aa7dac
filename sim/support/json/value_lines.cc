#include "sim/support/json/value_lines.h"

#include <algorithm>

#include "sim/support/json/place.h"
#include "sim/support/json/text_file.h"

namespace quorate::sim::reading {

namespace {

// Walks the tree and its text side by side: each key and each value begins with one token.
class LineFinder {
 public:
  explicit LineFinder(std::string_view text) : rest_(without_byte_order_mark(text)) {}

  void visit(const JsonValue& value, const Place& at) {
    lines[at.pointer()] = next_token();
    if (const JsonList* list = value.list())
      for (std::size_t i = 0; i < list->size(); ++i) visit((*list)[i], at.item(i));
    if (const JsonObject* object = value.object())
      for (const JsonMember& member : *object) {
        const std::size_t line = next_token();
        visit(member.value, at.key(member.key));
        lines[at.key(member.key).pointer()] = line;
      }
  }

  std::map<std::string, std::size_t> lines;

 private:
  // Skips the token, and returns its line.
  std::size_t next_token() {
    constexpr std::string_view kBetween = " \t\r\n,:]}";
    for (; kBetween.contains(rest_.front()); rest_.remove_prefix(1))
      if (rest_.front() == '\n') ++line_;
    std::size_t size = 1;
    if (rest_.front() == '"') {
      while (rest_[size] != '"') size += rest_[size] == '\\' ? 2U : 1U;
      ++size;
    } else if (rest_.front() != '[' && rest_.front() != '{') {
      size = std::min(rest_.find_first_of(kBetween), rest_.size());
    }
    rest_.remove_prefix(size);
    return line_;
  }

  std::string_view rest_;
  std::size_t line_ = 1;
};

}  // namespace

std::map<std::string, std::size_t> value_lines(std::string_view text, const JsonValue& whole) {
  LineFinder finder(text);
  finder.visit(whole, Place(""));
  return std::move(finder.lines);
}

}  // namespace quorate::sim::reading
