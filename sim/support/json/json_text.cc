#include "sim/support/json/json_text.h"

// A user's program may contain nlohmann/json with other settings, so this copy is renamed.
#define nlohmann quorate_nlohmann
#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "sim/support/json/json_syntax.h"
#include "sim/support/json/place.h"

namespace quorate::sim::reading {

namespace {

// Builds the tree of one text from the events of nlohmann's SAX parser.
class Builder {
 public:
  // `line` is 0 if the text is a whole file.
  Builder(std::string_view text, const std::string& name, std::size_t line,
          ErrorList* errors = nullptr)
      // Each line may have a mark, since several files may have been concatenated.
      : text_(without_byte_order_mark(text)), name_(name), line_(line), errors_(errors) {}

  JsonValue parse(std::size_t largest) {
    if (const auto fault = unreadable_bytes(text_, largest)) complain(*fault);
    nlohmann::json::sax_parse(text_.begin(), text_.end(), this);  // throws, or has read all of it
    return std::move(whole_);
  }

  bool null() { return add({}); }
  bool boolean(bool flag) { return add(flag); }
  bool number_integer(std::int64_t number) { return add(number); }
  bool number_unsigned(std::uint64_t number) { return add(number); }
  bool number_float(double, const std::string& digits) { return add(JsonNumber{digits}); }
  bool string(std::string& text) { return add(std::move(text)); }
  bool binary(nlohmann::json::binary_t&) { return false; }  // JSON texts have none
  bool start_object(std::size_t) { return open(JsonObject()); }
  bool end_object() { return close(); }
  bool start_array(std::size_t) { return open(JsonList()); }
  bool end_array() { return close(); }

  bool key(std::string& key) {
    Open& inner = open_.back();
    std::get<JsonObject>(inner.value->held).push_back({key, {}});
    awaits_value_ = true;
    if (!inner.keys.insert(key).second) place_of_last().report("this key is given twice");
    return true;
  }

  bool parse_error(std::size_t consumed, const std::string& token, const std::exception& error) {
    const char* closing = open_.empty() ? "" : open_.back().value->list() != nullptr ? "]" : "}";
    complain(explain_syntax(text_, {consumed, token, error.what(), closing, awaits_value_}));
  }

 private:
  // A list or object whose end has not been seen yet. It is the last value in the one around it.
  struct Open {
    JsonValue* value;
    std::set<std::string> keys;
  };

  [[noreturn]] void complain(const TextFault& fault) const {
    refuse_text(text_, name_, fault, std::max<std::size_t>(line_, 1));
  }

  Place place_of_last() const {
    Place place(line_ == 0 ? name_ : name_ + ": line " + std::to_string(line_), errors_);
    for (const Open& outer : open_) {
      const JsonList* list = outer.value->list();
      place = list != nullptr ? place.item(list->size() - 1)
                              : place.key(outer.value->object()->back().key);
    }
    return place;
  }

  // Where the next value goes.
  JsonValue& next() {
    awaits_value_ = false;
    if (open_.empty()) return whole_;
    auto& held = open_.back().value->held;
    if (auto* list = std::get_if<JsonList>(&held)) return list->emplace_back();
    return std::get<JsonObject>(held).back().value;
  }

  bool add(JsonValue value) {
    next() = std::move(value);
    return true;
  }

  bool open(JsonValue empty) {
    JsonValue& value = next() = std::move(empty);
    if (open_.size() == kDeepestNesting)
      place_of_last().complain("nested too deeply: at most " + std::to_string(kDeepestNesting) +
                               " lists and objects inside one another");
    open_.push_back({&value, {}});
    return true;
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  std::string_view text_;
  const std::string& name_;
  std::size_t line_;
  ErrorList* errors_;
  std::vector<Open> open_;  // outermost first
  JsonValue whole_;
  bool awaits_value_ = true;
};

std::string string_literal(const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::all_of(text.begin(), text.end(), is_plain)) return '"' + text + '"';
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// `key` is what precedes the value on its line, after `indent` blanks.
std::string laid_out(const JsonValue& value, JsonLayout layout, std::size_t indent,
                     const std::string& key) {
  constexpr std::size_t kColumns = 100;
  if (const std::string* text = value.text()) return key + string_literal(*text);
  if (const JsonNumber* number = value.number()) return key + number->digits;
  if (const bool* flag = value.flag()) return key + (*flag ? "true" : "false");
  if (value.is_null()) return key + "null";
  if (layout == JsonLayout::filled) {
    std::string line = key + json_line(value);
    if (indent + line.size() < kColumns) return line;
  }
  const bool has_lines = layout == JsonLayout::filled || layout == JsonLayout::expanded;
  const std::string blank = layout == JsonLayout::compact ? "" : " ";
  const std::string margin = has_lines ? '\n' + std::string(indent + 2, ' ') : "";
  std::string parts;
  const auto add = [&](const JsonValue& part, const std::string& its_key) {
    parts += parts.empty() ? margin : ',' + (has_lines ? margin : blank);
    parts += laid_out(part, layout, indent + 2, its_key);
  };
  const JsonList* list = value.list();
  if (list != nullptr)
    for (const JsonValue& item : *list) add(item, "");
  else
    for (const JsonMember& member : *value.object())
      add(member.value, string_literal(member.key) + ':' + blank);
  if (has_lines && !parts.empty()) parts += '\n' + std::string(indent, ' ');
  return key + (list != nullptr ? '[' + parts + ']' : '{' + parts + '}');
}

}  // namespace

// Here, because nlohmann finds the digits.
JsonValue::JsonValue(double number) {
  if (std::isfinite(number)) held = JsonNumber{nlohmann::json(number).dump()};
}

std::string json_in(JsonLayout layout, const JsonValue& value) {
  return laid_out(value, layout, 0, "");
}

JsonValue parse_json(std::string_view text, const std::string& name, std::size_t largest) {
  return Builder(text, name, 0).parse(largest);
}

JsonValue parse_json(std::string_view text, const std::string& name, ErrorList& errors) {
  return Builder(text, name, 0, &errors).parse(kLargestText);
}

JsonValue parse_json_line(std::string_view text, const std::string& name, std::size_t line) {
  return Builder(text, name, line).parse(kLargestText);
}

}  // namespace quorate::sim::reading
