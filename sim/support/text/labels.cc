#include "sim/support/text/labels.h"

#include <algorithm>
#include <utility>

#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

constexpr std::size_t kMostLabelled = 4000;  // bytes

bool is_printable(char c) { return c >= ' ' && c <= '~'; }
bool is_among(std::string_view word, const sim::reading::Words& words) {
  return std::ranges::contains(words, word);
}
void add_word(std::string& to, std::string_view word) {
  to.append(to.empty() || word.empty() ? "" : " ").append(word);
}

// Requires that the text begins with its quote. Returns what is between the quotes.
std::string_view take_string(std::string_view& text) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
  const std::string_view inner = text.substr(1, end - 1);
  text.remove_prefix(std::min(end + 1, text.size()));
  return inner;
}

// No parser, since the text may be cut anywhere.
std::string json_label(std::string_view text, const sim::reading::Words& left_out) {
  const sim::reading::Words naming{"level",  "severity", "msg",  "message", "type",
                                   "t",      "kind",     "op",   "cmd",     "command",
                                   "method", "action",   "event"};
  std::string names, rest;
  std::string_view key;
  while (!text.empty()) {
    const bool is_string = text.front() == '"';
    if (!is_string && std::string_view("{}[],: \t\r\n").contains(text.front())) {
      if (text.front() == '{' && !key.empty())
        add_word(rest, std::string(std::exchange(key, {})) + ':');
      text.remove_prefix(1);
      continue;
    }
    const std::string_view word =
        is_string ? take_string(text) : text.substr(0, text.find_first_of("{}[],\" \r\n"));
    if (!is_string) text.remove_prefix(word.size());
    if (is_string &&
        text.substr(std::min(text.find_first_not_of(' '), text.size())).starts_with(':')) {
      key = word;
      continue;
    }
    if (is_string && is_among(key, naming))
      add_word(names, word);
    else if (!is_among(key, left_out))
      add_word(rest, std::string(key) + (key.empty() ? "" : "=") + std::string(word));
    key = {};
  }
  add_word(names, rest);
  return names;
}

// Without the lines that only give a length. Empty: it is something else.
std::string resp_label(std::string_view bytes) {
  const auto is_length = [](std::string_view line) {
    return line.size() > 1 && (line[0] == '*' || line[0] == '$') &&
           line.find_first_not_of("0123456789", 1) == line.npos;
  };
  if (bytes.starts_with("$-1\r\n")) return "nil";
  if (!is_length(bytes.substr(0, bytes.find("\r\n")))) return {};
  std::string label, command;
  bool is_login = false;
  while (!bytes.empty()) {
    const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
    if (is_length(line) && line[0] == '*') {
      if (!label.empty()) label += ';';
      command.clear(), is_login = false;
    } else if (!is_length(line) && !is_login) {
      add_word(label, line);
      if (command.empty()) command = sim::ascii_lower(line);
      is_login = is_among(command, {"auth", "hello", "migrate"}) &&
                 is_among(sim::ascii_lower(line), {"auth", "auth2"});
    }
    bytes.remove_prefix(std::min(line.size() + 2, bytes.size()));
  }
  return label;
}

// Redis also takes a command as a plain line, and so do SMTP and others.
std::string without_inline_logins(std::string text) {
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
    end = std::min(text.find_first_of("\r\n", begin), text.size());
    const std::string line = sim::ascii_lower(std::string_view(text).substr(begin, end - begin));
    constexpr std::string_view kLogin = "auth ";
    const std::size_t at = line.find(kLogin);
    if (at == line.npos || (at > 0 && !line.starts_with("hello "))) continue;
    const std::size_t cut = begin + at + kLogin.size() - 1;
    text.erase(cut, end - cut);
    end = cut;
  }
  return text;
}

std::string body_label(std::string_view bytes, std::size_t size) {
  constexpr std::size_t kLongestFrame = 9;  // of a length before the JSON
  const std::size_t object = bytes.find("{\"");
  if (object <= kLongestFrame) return json_label(bytes.substr(object), {});
  const auto is_binary = [](char c) {
    return static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\r' && c != '\t';
  };
  if (std::ranges::any_of(bytes, is_binary)) return counted(size, "byte");
  const std::size_t end = bytes.find_last_not_of("\r\n");
  return std::string(end == bytes.npos ? bytes : bytes.substr(0, end + 1));
}

}  // namespace

std::string without_colours(std::string_view line) {
  std::string plain;
  for (std::size_t at = 0; (at = line.find("\033[")) != line.npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;", at + 2);
    if (end == line.npos) break;
    const bool is_colour = line[end] == 'm';
    plain += line.substr(0, is_colour ? at : end);
    line.remove_prefix(is_colour ? end + 1 : end);
  }
  return plain.append(line);
}

std::string message_label(std::string_view bytes) {
  constexpr std::string_view kVersion = "HTTP/1.", kHeadEnd = "\r\n\r\n";
  const std::size_t size = bytes.size();
  bytes = bytes.substr(0, kMostLabelled);
  if (std::string words = resp_label(bytes); !words.empty()) return body_label(words, size);
  const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
  const std::size_t version = line.find(kVersion);
  if (version == line.npos || !std::ranges::all_of(line, is_printable))
    return body_label(without_inline_logins(std::string(bytes)), size);
  std::string label(version == 0 ? line.substr(line.find(' ') + 1) : line.substr(0, version - 1));
  const std::size_t head = std::min(bytes.find(kHeadEnd), bytes.size()) + kHeadEnd.size();
  return head < bytes.size() ? label + ": " + body_label(bytes.substr(head), size - head) : label;
}

std::string log_label(std::string_view line) {
  if (!line.starts_with("{\"")) return std::string(line);
  return json_label(line,
                    {"ts", "time", "timestamp", "@timestamp", "$date", "caller", "stacktrace"});
}

bool is_part_of_date(std::string_view word) {
  constexpr std::string_view kNames =
      " Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun ";
  if (word.starts_with('[')) word.remove_prefix(1);
  return word.size() == 3 && kNames.contains(' ' + std::string(word) + ' ');
}

}  // namespace quorate::reports
