#include "sim/harness/history/json_events.h"

#include "sim/support/json/json_text.h"

namespace quorate::cli {

namespace {

using sim::reading::parse_json_line;

void read_json_lines(Input& input, const EventSink& sink) {
  while (input.peek() != Input::kEnd) {
    const std::size_t number = input.line();
    const std::string line = input.take_line();
    if (line.find_first_not_of(" \t") != line.npos)
      sink(parse_json_line(line, input.name(), number), number);
  }
}

// Returns the byte after them.
int skip_separators(Input& input) {
  while (std::string_view(" \t\r\n,").contains(static_cast<char>(input.peek()))) input.get();
  return input.peek();
}

// Up to the bracket that closes the first one. What is malformed is left to the parser.
std::string take_bracketed(Input& input) {
  std::string text;
  int depth = 0;
  bool is_in_string = false, is_escaped = false;
  do {
    const int c = input.get();
    if (c == Input::kEnd || text.size() > kLongestLine) break;
    text += static_cast<char>(c);
    if (c == '"' && !is_escaped) is_in_string = !is_in_string;
    is_escaped = c == '\\' && !is_escaped;
    if (!is_in_string) depth += (c == '{' || c == '[' ? 1 : 0) - (c == '}' || c == ']' ? 1 : 0);
  } while (depth > 0);
  return text;
}

sim::reading::JsonValue take_object(Input& input) {
  const std::size_t line = input.line(), indent = input.column() - 1;
  if (input.peek() != '{') input.complain(line, R"(an event is an object, {"process": 0, ...})");
  const std::string text = take_bracketed(input);
  try {
    return parse_json_line(text, input.name(), line);
  } catch (const sim::ScenarioError&) {
    if (indent + text.size() > sim::reading::kLargestText) throw;
    return parse_json_line(std::string(indent, ' ') + text, input.name(), line);  // for the column
  }
}

void read_json_objects(Input& input, const EventSink& sink) {
  const bool is_list = skip_separators(input) == '[';
  if (is_list) input.get();
  while (skip_separators(input) != Input::kEnd && !(is_list && input.peek() == ']')) {
    const std::size_t line = input.line();
    sink(take_object(input), line);
  }
  if (is_list && input.get() != ']')
    input.complain(input.line(), "the text ends here, but ] is missing");
  if (skip_separators(input) != Input::kEnd)
    input.complain(input.line(), "there is more text after the end");
}

}  // namespace

void read_json_events(Input& input, const EventSink& sink) {
  const std::string_view line = first_line_of(input.ahead());
  const bool is_list =
      line.starts_with('[') && first_line_of(line.substr(1)).find_first_not_of("{]") != 0;
  const bool spans_lines = line.starts_with('{') && line.find_last_of("{[,") == line.size() - 1;
  (is_list || spans_lines ? read_json_objects : read_json_lines)(input, sink);
}

}  // namespace quorate::cli
