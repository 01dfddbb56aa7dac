#include "sim/program/system/compose_values.h"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <sstream>
#include <utility>

#include "sim/linux/host/host_files.h"
#include "sim/program/system/compose_services.h"
#include "sim/program/system/dotenv.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

using KeyPath = std::vector<std::string>;

// Calls `visit` for each string or list that may have a value from outside, with its keys.
void visit_values(JsonValue& value, const KeyPath& path,
                  const std::function<void(JsonValue&, const KeyPath&)>& visit) {
  if (auto* const object = std::get_if<JsonObject>(&value.held)) {
    for (JsonMember& member : *object) {
      KeyPath longer = path;
      longer.push_back(member.key);
      visit_values(member.value, longer, visit);
    }
  } else if (path.size() >= 3 && !(value.text() == nullptr && texts_in(&value).empty())) {
    const std::string& key = path[2];
    if (path[0] == "services" ? key == "environment" || key == "command" || key == "entrypoint" ||
                                    (key == "healthcheck" && path.back() == "test")
                              : path[0] == "configs" && key == "content")
      visit(value, path);
  }
}

struct WrittenWord {
  std::string text;        // with its variables, and $$ for $
  bool is_spread = false;  // it is one variable outside of quotes, and so gives any number of words
};

// Splits a command that is one string as Compose does, but before its variables are expanded.
std::vector<WrittenWord> split_written(std::string_view line) {
  std::vector<WrittenWord> words;
  bool is_in_word = false, is_escaped = false;
  char quote = 0;
  const auto add = [&](std::string_view text, bool is_variable) {
    if (!is_in_word) words.emplace_back();
    words.back().is_spread = is_variable && !std::exchange(is_in_word, true);
    words.back().text += text;
    is_in_word = true;
  };
  for (const auto& [written, name] : parts_of_interpolation(line)) {
    if (!name.empty()) add(written, true);
    for (const char one : name.empty() ? written : "") {
      const bool is_plain = std::exchange(is_escaped, !is_escaped && one == '\\' && quote != '\'');
      const bool is_quote = !is_plain && (quote == 0 ? one == '"' || one == '\'' : one == quote);
      if (is_quote) quote = quote == 0 ? one : '\0';
      if (!is_plain && !is_quote && quote == 0 && (one == ' ' || one == '\t' || one == '\n'))
        is_in_word = false;
      else
        add({&one, is_quote || is_escaped ? 0U : 1U}, false);
    }
  }
  return words;
}

// Returns the words at `path` in the output of --no-interpolate, or none if it has no such key.
std::vector<WrittenWord> written_at(const JsonValue& project, const KeyPath& path) {
  const JsonValue* value = &project;
  for (const std::string& key : path) {
    for (const std::string& variable : texts_in(value))
      if (variable == key || variable.starts_with(key + '='))
        return {{variable == key ? "${" + key + '}' : variable.substr(key.size() + 1)}};
    value = member_of(value, key);
  }
  if (value == nullptr) return {};
  if (value->is_null()) return {{"${" + path.back() + '}'}};
  if (value->number() != nullptr) return {{value->number()->digits}};
  if (value->flag() != nullptr) return {{*value->flag() ? "true" : "false"}};
  std::vector<WrittenWord> words;
  for (const std::string& text : texts_in(value)) words.push_back({text});
  if (value->text() == nullptr) return words;
  if (path[2] == "command" || path[2] == "entrypoint") return split_written(*value->text());
  if (path[2] == "healthcheck") words.push_back({"CMD-SHELL"});
  words.push_back({*value->text()});
  return words;
}

bool has_variable(const WrittenWord& word) {
  return std::ranges::any_of(parts_of_interpolation(word.text),
                             [](const InterpolationPart& part) { return !part.name.empty(); });
}

Dotenv dotenv_of_compose(const std::string& file, const VariableLookup& outside) {
  return parse_dotenv(with_plain_lines(host::contents_of(file)), DotenvDialect::compose, outside);
}

// Returns the words and signs of `text`, each between blanks. It omits what YAML and Compose change
// when they read a value: quotes, escapes, line breaks, indentation, and the case of `True`.
std::string tokens_of(std::string_view text) {
  std::string tokens = " ";
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char one = text[at];
    if (is_in_variable_name(one)) {
      tokens += one;
      continue;
    }
    if (!tokens.ends_with(' ')) tokens += ' ';
    if (!std::string_view(" \t\r\n\"'\\").contains(one)) tokens += {one, ' '};
    if (one == '\\' && starts_with_any(text.substr(at + 1), {"n", "r", "t"})) ++at;
  }
  return ascii_lower(tokens.ends_with(' ') ? tokens : tokens + ' ');
}

// Returns what Compose makes of a number or a date without quotes, such as 3.10, 0755 or
// 2024-01-02. Empty for any other word.
std::string as_rewritten(std::string word) {
  static const LinePattern whole(R"(^[-+]?(0x[\da-fA-F]+|\d+)$)"), decimal(R"(^[-+]?\d+\.\d*$)"),
      date(R"(^\d{4}-\d\d-\d\d$)");
  if (date.is_in(word)) return word + " 00:00:00 +0000 UTC";
  std::erase(word, '_');
  if (whole.is_in(word)) return std::to_string(std::strtoll(word.c_str(), nullptr, 0));
  if (!decimal.is_in(word)) return {};
  word.erase(word.find_last_not_of('0') + 1);
  if (word.ends_with('.')) word.pop_back();
  return word;
}

class ValueTaker {
 public:
  ValueTaker(const ComposeProject& project, const ComposePlaces& places,
             const std::set<std::string>& not_secret)
      : project_(project),
        places_(places),
        not_secret_(not_secret),
        dotenv_(dotenv_of_compose(places.dotenv, host::variable)),
        lookup_(lookup_with(host::variable, dotenv_)) {
    if (!project.public_files) return;
    for (const std::string& text : *project.public_files) {
      public_tokens_ += tokens_of(text);
      std::istringstream words(text);
      for (std::string word; words >> word;)
        if (const std::string other = as_rewritten(word); !other.empty())
          public_tokens_ += tokens_of(other);
    }
  }

  // Returns the words that replace those of `path`.
  std::vector<std::string> take(const std::vector<std::string>& given, const KeyPath& path) {
    name_ = path[2] == "environment" ? path.back() : path[1] + '_' + path[2];
    std::vector<WrittenWord> written =
        project_.written ? written_at(*project_.written, path) : guessed(given, path);
    if (written.empty() && path[2] == "environment" && project_.written)
      if (const std::string source = source_in_env_files(path, given.front()); !source.empty())
        return {placeholder(name_, source, with_single_dollars(given.front()))};
    const bool is_expanded_alike = expanded(written) == given;
    const std::vector<WrittenWord> traced = written;
    if (!is_expanded_alike) {
      if (!written.empty() && std::ranges::none_of(written, has_variable) &&
          std::ranges::all_of(given, std::bind_front(&ValueTaker::is_in_public_file, this)))
        return given;
      written.clear();
      for (const std::string& word : given) written.push_back({word});
    }
    std::vector<std::string> words;
    for (const WrittenWord& word : written) {
      const std::vector<InterpolationPart> parts = parts_of_interpolation(word.text);
      const bool is_public = (std::ranges::contains(traced, word.text, &WrittenWord::text) &&
                              is_in_public_file(word.text)) ||
                             (path[2] == "healthcheck" && words.empty()) || is_option(word.text) ||
                             std::ranges::all_of(parts, is_bare_variable);
      const std::string text = is_public ? with_placeholders(parts) : copy(word.text);
      if (word.is_spread && text.starts_with("{secret:"))
        words.push_back(text.substr(0, text.size() - 1) + std::string(kSpreadMark) + '}');
      else if (word.is_spread)
        std::ranges::copy(expanded({word}), std::back_inserter(words));
      else
        words.push_back(text);
    }
    return words;
  }

  OutsideValues made;

 private:
  bool is_in_public_file(const std::string& text) const {
    return !project_.public_files || public_tokens_.contains(tokens_of(text));
  }
  static bool is_option(const std::string& word) {
    return word.starts_with("--") &&
           word.find_first_not_of("-abcdefghijklmnopqrstuvwxyz") == word.npos;
  }
  static bool is_bare_variable(const InterpolationPart& part) {
    return part.written == '$' + part.name || part.written == "${" + part.name + '}';
  }

  std::string from_folder(const std::filesystem::path& file) const {
    return std::filesystem::weakly_canonical(file.parent_path())
        .append(file.filename().string())
        .lexically_proximate(std::filesystem::weakly_canonical(places_.folder));
  }

  std::vector<std::string> expanded(const std::vector<WrittenWord>& written) const {
    std::vector<std::string> words;
    for (const WrittenWord& word : written) {
      const std::string value = with_double_dollars(interpolated(word.text, lookup_).value);
      for (const WrittenWord& one :
           word.is_spread ? split_written(value) : std::vector<WrittenWord>{{value}})
        words.push_back(one.text);
    }
    return words;
  }

  // Stands in for --no-interpolate. A variable that the shell has, too, gets no words.
  std::vector<WrittenWord> guessed(const std::vector<std::string>& given,
                                   const KeyPath& path) const {
    constexpr std::size_t kShortestPart =
        6;  // a shorter value is often in another string by chance
    if (path[2] == "environment" && lookup_(path.back()) == with_single_dollars(given.front())) {
      if (dotenv_.find(path.back()) == nullptr) return {};
      return {{"${" + path.back() + '}'}};
    }
    std::vector<WrittenWord> words;
    for (std::string text : given) {
      for (const auto& [name, plain] : dotenv_.environment())
        if (const std::string value = with_double_dollars(plain);
            value.size() >= kShortestPart || (text == value && is_hidden_value(name, plain)))
          for (std::size_t at = 0; (at = text.find(value, at)) != text.npos; at += name.size() + 3)
            text.replace(at, value.size(), "${" + name + '}');
      words.push_back({text});
    }
    return words;
  }

  // Of several files with that variable, the last counts, but an optional one may come or go.
  // Returns "" unless they give the `given` value.
  std::string source_in_env_files(const KeyPath& path, const std::string& given) const {
    const JsonValue* const service = member_of(member_of(&*project_.written, "services"), path[1]);
    std::string files;
    bool is_given = false;
    for (const JsonValue& entry : elements_of(member_of(service, "env_file"))) {
      const std::string written =
          entry.text() != nullptr ? *entry.text() : text_member(&entry, "path");
      const std::filesystem::path file =
          places_.dotenv.parent_path() / interpolated(written, lookup_).value;
      const Dotenv dotenv = dotenv_of_compose(file, lookup_);
      const DotenvVariable* const variable = dotenv.find(path.back());
      if (variable != nullptr)
        is_given = with_double_dollars(variable->value) == given && dotenv.unreadable.empty();
      if (const JsonValue* const required = member_of(&entry, "required");
          required != nullptr && required->flag() != nullptr && !*required->flag())
        files += ',' + from_folder(file) + '?';
      else if (variable != nullptr)
        files = ',' + from_folder(file);
    }
    return is_given ? from_folder(places_.dotenv) + files + '#' + path.back() : "";
  }

  // Returns a name that is free, or that `meaning` has already.
  std::string name_for(std::string wanted, const std::string& meaning) {
    std::ranges::replace_if(wanted, std::not_fn(is_in_variable_name), '_');
    std::string name = wanted;
    for (int nth = 2; name.empty() || meanings_.emplace(name, meaning).first->second != meaning;
         ++nth)
      name = wanted + '_' + std::to_string(nth);
    return name;
  }

  // If `source` is empty, the secret goes into the file of copied values, as `expression`.
  std::string placeholder(const std::string& wanted, const std::string& source,
                          const std::string& value, const std::string& expression = {}) {
    const std::string name = name_for(wanted, source + '#' + expression);
    if (not_secret_.contains(wanted) || not_secret_.contains(name)) {
      made.written.insert({wanted, name});
      return with_double_dollars(value);
    }
    made.sources[name] =
        source.empty() ? from_folder(places_.dotenv) + ',' + places_.copies + '#' + name : source;
    if (source.empty() && made.copied.insert(name).second) {
      std::string quoted = with_backslashes(expression, "\\\"");
      for (std::size_t at = 0; (at = quoted.find('\r', at)) != quoted.npos;)
        quoted.replace(at, 1, "\\r");
      made.copies += name + "=\"" + quoted + "\"\n";
    }
    return "{secret:" + name + '}';
  }

  // A program may print the value of --token=VALUE alone.
  std::string copy(const std::string& word) {
    const std::size_t start = is_option(word.substr(0, word.find('='))) ? word.find('=') + 1 : 0;
    const std::string expression = word.substr(start);
    return word.substr(0, start) +
           placeholder(name_, "", interpolated(expression, lookup_).value, expression);
  }

  // A variable that is unset now is optional, and so gets an empty default.
  std::string with_placeholders(const std::vector<InterpolationPart>& parts) {
    std::string text;
    for (const InterpolationPart& part : parts) {
      const std::string value = interpolated(part.written, lookup_).value;
      const std::string expression = !is_bare_variable(part)
                                         ? part.written
                                         : "${" + part.name + (lookup_(part.name) ? "}" : "-}");
      text += part.name.empty()
                  ? with_double_dollars(value)
                  : placeholder(part.name, from_folder(places_.dotenv) + '#' + expression, value);
    }
    return text;
  }

  const ComposeProject& project_;
  const ComposePlaces& places_;
  const std::set<std::string>& not_secret_;
  const Dotenv dotenv_;
  const VariableLookup lookup_;
  std::string public_tokens_;
  TextsByName meanings_;  // by the name of a secret
  std::string name_;      // for a copy of the present value
};

}  // namespace

OutsideValues take_outside_values(ComposeProject& project, const ComposePlaces& places,
                                  const std::set<std::string>& not_secret) {
  ValueTaker taker(project, places, not_secret);
  visit_values(project.resolved, {}, [&taker](JsonValue& value, const KeyPath& path) {
    if (value.text() == nullptr)
      value = taker.take(texts_in(&value), path);
    else if (path[2] == "environment" || path[2] == "content")  // any other string is refused later
      value = taker.take({*value.text()}, path).front();
  });
  return taker.made;
}

}  // namespace quorate::sim::program
