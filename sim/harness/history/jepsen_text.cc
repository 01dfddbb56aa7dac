#include "sim/harness/history/jepsen_text.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/harness/history/edn.h"

namespace quorate::cli {

namespace {

using sim::reading::JsonObject;

// Removes the first word from `text`. Empty if there is none.
std::string_view take_word(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  const std::string_view word = text.substr(0, text.find_first_of(" \t"));
  text.remove_prefix(word.size());
  return word;
}

// Removes the first word from `text`, and says whether that names a process.
bool take_process(std::string_view& text) {
  const std::string_view word = take_word(text);
  return word == ":nemesis" || (!word.empty() && word.find_first_not_of("0123456789") == word.npos);
}

// A process and a keyword are a misspelt event, not a part of an error.
bool is_meant_as_event(std::string_view line) {
  const bool has_process = take_process(line);
  return line.starts_with("\t:") || (has_process && take_word(line).starts_with(':'));
}

bool begins_with_event(std::string_view text) {
  const bool has_process = take_process(text);
  const std::string_view type = take_word(text);
  return has_process && (type == ":invoke" || type == ":ok" || type == ":fail" || type == ":info");
}

// The rest of the line from the event's process on, if it has an event.
std::optional<std::string_view> event_in(std::string_view line) {
  if (begins_with_event(line)) return line;
  for (std::string_view word; !(word = take_word(line)).empty();) {
    if (word.ends_with(':')) word.remove_suffix(1);
    if (word != "jepsen.util" && word != "jepsen.print") continue;
    if (line.starts_with(" - ")) line.remove_prefix(2);
    if (begins_with_event(line)) return line;
  }
  return {};
}

// Leaves `columns` at the error, if there is one. What decides nothing is not parsed: Jepsen prints
// any Java object there.
JsonObject event_of(Input& columns) {
  JsonObject event;
  for (const char* field : {"process", "type", "f", "value"}) {
    auto value = read_edn_value(columns);
    if (!value) break;
    const std::string* const word = value->text();
    const bool is_last = word != nullptr && event.size() < 2 && *word != "invoke" && *word != "ok";
    event.push_back({field, std::move(*value)});
    if (is_last) break;
  }
  return event;
}

// A log may begin with many lines that have a level and a logger, but no event.
bool looks_like_log(std::string_view start) {
  const std::string_view line = first_line_of(start);
  if (event_in(line)) return !begins_with_event(line);
  return start.contains("INFO") && start.contains(" jepsen.");
}

}  // namespace

bool looks_like_jepsen_text(std::string_view start) {
  const std::string_view line = first_line_of(start);
  if (event_in(line)) return true;
  const bool begins_list =
      line.starts_with('[') && first_line_of(line.substr(1)).find_first_not_of("{#;") != 0;
  if (begins_list || line.starts_with('{') || looks_like_edn(line)) return false;
  // Also if its first line is wrong, so that the error speaks of the right format.
  std::string_view rest = line;
  return looks_like_log(start) || (take_process(rest) && !rest.empty()) ||
         (start.contains(":invoke") && !start.contains(":type"));
}

std::uint64_t read_jepsen_text(Input& input, const EventSink& sink) {
  const bool is_log = looks_like_log(input.ahead());
  std::uint64_t skipped = 0;
  bool is_within_error = false;
  while (input.peek() != Input::kEnd) {
    const std::size_t number = input.line();
    const std::string line = input.take_line();
    if (const auto event = event_in(line)) {
      Input columns(line, input.name(), number);
      for (std::size_t prefix = line.size() - event->size(); prefix > 0; --prefix) columns.get();
      sink(event_of(columns), number);
      is_within_error = columns.rest().find_first_not_of(" \t") != std::string::npos;
    } else if (!first_line_of(line).empty()) {
      if (!is_log && (!is_within_error || is_meant_as_event(line)))
        input.complain(number,
                       "an event is a process, then :invoke, :ok, :fail or :info, an operation and "
                       "a value");
      ++skipped;
    }
  }
  return skipped;
}

}  // namespace quorate::cli
