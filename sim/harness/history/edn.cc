#include "sim/harness/history/edn.h"

#include <algorithm>
#include <optional>
#include <set>

#include "sim/support/json/json_syntax.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

using namespace sim::reading;

constexpr int kDeepestEdn = 100;

bool is_edn_blank(int c) { return c == ' ' || c == ',' || c == '\n' || c == '\r' || c == '\t'; }
bool is_closing(int c) { return c == ')' || c == ']' || c == '}' || c == Input::kEnd; }
bool ends_token(int c) {
  return is_edn_blank(c) || is_closing(c) || c == '(' || c == '[' || c == '{' || c == '"' ||
         c == ';';
}

// Requires a token that is not empty.
JsonValue atom_of(std::string token) {
  const std::string_view word = token;
  if (word == "nil") return {};
  if (word == "true" || word == "false") return {word == "true"};
  if (token.front() == ':') return {word.substr(1)};
  const char first = token[token.front() == '+' || token.front() == '-' ? 1 : 0];
  if (first < '0' || first > '9') return {std::move(token)};
  if (token.front() == '+' || word == "-0") token.erase(0, 1);
  if (token.back() == 'N') token.pop_back();
  return {JsonNumber{std::move(token)}};
}

class EdnParser {
 public:
  explicit EdnParser(Input& input) : input_(input) {}

  void read_events(const EventSink& sink) {
    skip_blanks();
    const std::size_t first_line = input_.line();
    const int opening = input_.peek() == '[' || input_.peek() == '(' ? take() : 0;
    while (!is_closing(skip_blanks())) {
      event_line_ = input_.line();
      event_bytes_ = 0;
      if (auto event = element(0)) sink(std::move(*event), event_line_);
    }
    if (opening != 0) close(opening, first_line);
    if (skip_blanks() != Input::kEnd) complain("there is more text after the end");
  }

  std::optional<JsonValue> read_value() {
    event_line_ = input_.line();
    if (skip_blanks() == Input::kEnd) return {};
    if (is_closing(input_.peek())) complain("this bracket closes nothing");
    return element(1);
  }

 private:
  [[noreturn]] void complain(const std::string& cause) const {
    throw sim::ScenarioError(input_.name() + ": line " + std::to_string(input_.line()) +
                             ", column " + std::to_string(input_.column()) + ": " + cause);
  }

  char take() {
    if (input_.peek() == Input::kEnd)
      complain("the text ends within the event of line " + std::to_string(event_line_));
    if (++event_bytes_ > kLongestLine)
      complain("the event of line " + std::to_string(event_line_) + " is longer than " +
               std::to_string(kLongestLine) + " bytes, the limit");
    return static_cast<char>(input_.get());
  }

  // Comments too. Returns the byte after them.
  int skip_blanks() {
    for (bool in_comment = false;;) {
      const int c = input_.peek();
      if (c == Input::kEnd || (!in_comment && c != ';' && !is_edn_blank(c))) return c;
      in_comment = input_.get() != '\n' && (in_comment || c == ';');
    }
  }

  void close(int opening, std::size_t line) {
    const char closing = opening == '(' ? ')' : opening == '[' ? ']' : '}';
    if (input_.peek() != closing)
      complain(std::string(input_.peek() == Input::kEnd ? "the text ends here, but " : "") +
               closing + " is missing for the " + static_cast<char>(opening) + " in line " +
               std::to_string(line));
    take();
  }

  // Requires that one begins at the next byte. Nothing if #_ discards it.
  std::optional<JsonValue> element(int depth) {
    if (depth == kDeepestEdn)
      complain("nested too deeply: at most " + std::to_string(kDeepestEdn) + " levels");
    switch (input_.peek()) {
      case '(':
      case '[': return JsonValue{items(depth)};
      case '{': return JsonValue{members(depth)};
      case '"': return unescaped(quoted());
      case '#': take(); return after_hash(depth);
      default: return atom_of(token());
    }
  }

  std::optional<JsonValue> after_hash(int depth) {
    switch (input_.peek()) {
      case '{': items(depth); return JsonValue{JsonObject()};
      case '"': return JsonValue{quoted()};  // a regular expression
      case '#':                              // ##NaN
      case '\'': return JsonValue{token()};  // a var
      case '_':
        take();
        next_value(depth);
        return std::nullopt;
      default: token(); return next_value(depth);
    }
  }

  JsonValue next_value(int depth) {
    while (!is_closing(skip_blanks()))
      if (auto value = element(depth + 1)) return std::move(*value);
    complain("a value is missing after the #");
  }

  JsonList items(int depth) {
    const std::size_t line = input_.line();
    const char opening = take();
    JsonList list;
    list.reserve(16);  // measured: saves 9 % of a check's instructions
    while (!is_closing(skip_blanks()))
      if (auto item = element(depth + 1)) list.push_back(std::move(*item));
    close(opening, line);
    return list;
  }

  JsonObject members(int depth) {
    JsonList list = items(depth);
    if (list.size() % 2 != 0) complain("the map that ends here has a key without a value");
    JsonObject object;
    object.reserve(list.size() / 2);  // measured: saves 3 %
    std::set<std::string_view> keys;
    for (std::size_t i = 0; i < list.size(); i += 2) {
      const JsonNumber* number = depth > 0 ? list[i].number() : nullptr;
      const std::string* key = number != nullptr ? &number->digits : list[i].text();
      if (key == nullptr) continue;
      if (keys.insert(*key).second)
        object.push_back({*key, std::move(list[i + 1])});
      else if (depth == 0)  // deeper down, :a and "a" may well meet
        complain("the map that ends here has the key " + in_quotes(*key) + " twice");
    }
    return object;
  }

  std::string token() {
    if (ends_token(input_.peek())) complain("a tag is missing after the #");
    std::string text(1, take());
    if (text.front() == '\\') text += take();  // a character, which may be a bracket
    while (!ends_token(input_.peek())) text += take();
    const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };  // measured: saves 10 %
    if (std::ranges::all_of(text, is_plain)) return text;
    return readable(std::move(text));
  }

  // A string with its quotes and escapes, and control characters escaped as JSON wants them.
  std::string quoted() {
    std::string text(1, take());
    for (char c = take(); c != '"'; c = take()) {
      if (static_cast<unsigned char>(c) < ' ')
        text += sim::reading::shown({&c, 1}, 1);
      else
        text += c;
      if (c == '\\') text += take();
    }
    return readable(text + '"');
  }

  JsonValue unescaped(const std::string& text) const {
    if (!text.contains('\\')) return {text.substr(1, text.size() - 2)};
    try {
      return parse_json(text, input_.name());
    } catch (const sim::ScenarioError&) {
      complain(R"(the string that ends here has an unknown escape; a backslash is written as \\)");
    }
  }

  std::string readable(std::string text) const {
    if (const auto fault = unreadable_bytes(text, kLongestLine)) complain(fault->cause);
    return text;
  }

  Input& input_;
  std::size_t event_line_ = 1;
  std::size_t event_bytes_ = 0;
};

}  // namespace

bool looks_like_edn(std::string_view start) {
  start.remove_prefix(std::min(start.find_first_not_of(" \t\r\n[{"), start.size()));
  return start.find_first_of(":;(#") == 0 && !start.starts_with("# ");
}

void read_edn(Input& input, const EventSink& sink) { EdnParser(input).read_events(sink); }

std::optional<JsonValue> read_edn_value(Input& input) { return EdnParser(input).read_value(); }

}  // namespace quorate::cli
