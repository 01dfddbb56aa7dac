#include "sim/program/system/dotenv_secrets.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/project.h"
#include "sim/program/system/dotenv.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

bool is_dotenv_file(const std::string& name) {
  static const LinePattern dotenv(R"(^\.env(rc)?($|\.)|\.env$)"),
      sample(R"((^|[-._])(example|sample|template|dist)s?($|[-._]))");
  return dotenv.is_in(name) && !sample.is_in(name);
}

// A shell ends a value at a blank, and may set further variables in the same line. In a line that
// sets no variable, any long word may be a value.
void add_values_of_words(const FoundValue& whole, std::vector<FoundValue>& to) {
  static const LinePattern setting(R"(^(?:(\w+)=)?["'`]?(.*?)["'`;]*$)");
  std::istringstream words(whole.value);
  for (std::string word; words >> word && !word.starts_with('#');)
    if (const auto groups = setting.groups_in(word); groups[1] || word.size() >= kLongValueBytes)
      to.push_back(
          {whole.file, std::string(groups[1].value_or(whole.name)), std::string(*groups[2])});
}

// Libraries differ in where a value ends, and in what they expand.
void add_values_of_file(const fs::path& file, std::vector<FoundValue>& to) {
  constexpr std::size_t kMostBytes = 1 << 20;
  std::string bytes(kMostBytes, '\0');
  bytes.resize(std::ifstream(file, std::ios::binary).read(bytes.data(), kMostBytes).gcount());
  std::erase(bytes, '\0');  // leaves the ASCII of UTF-16
  const std::string text = reading::with_plain_lines(bytes);
  const std::deque<std::string> lines = split_lines(text);
  const auto unset = [](const std::string&) { return std::optional<std::string>(); };
  const Dotenv expanded = parse_dotenv(text, DotenvDialect::compose, unset),
               plain = parse_dotenv(text, DotenvDialect::foreman, unset);
  // The last line of a name comes first, since it gives the present value.
  for (const auto& [name, value, line, quote, lacks] :
       std::vector(plain.variables.rbegin(), plain.variables.rend())) {
    to.push_back({file, name, value});
    if (quote == 0)
      to.push_back({file, name, std::string(trimmed(value.substr(0, value.find('#'))))});
    if (value.starts_with('`')) to.push_back({file, name, between(value, "`", "`")});
    if (const std::string rest = between(lines[line - 1], "="); contains_any(rest, {"=", ";"}))
      add_values_of_words({file, name, rest}, to);
  }
  for (const DotenvVariable& one : expanded.variables) to.push_back({file, one.name, one.value});
  for (const auto& [number, line] : plain.unreadable)
    add_values_of_words({file, "line_" + std::to_string(number), line}, to);
}

void add_values_within(const fs::path& folder, int levels, std::vector<FoundValue>& to) {
  std::error_code error, none;
  std::set<fs::path> files;  // sorted, since the first name of a value is its placeholder
  fs::recursive_directory_iterator entry(host::stored_path(folder),
                                         fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (entry.depth() == levels || name.starts_with('.') || name == "node_modules")
      entry.disable_recursion_pending();
    if (is_dotenv_file(name) && entry->is_regular_file(none)) files.insert(entry->path());
  }
  for (const fs::path& file : files) add_values_of_file(file, to);
}

LinePattern word_for_password_and(const std::string& rest) {
  return LinePattern(
      "(?i)((?<![a-z])(auth|cookie|creds|pin|salt)|credentials?|key|pass(phrase|wd|word)?|pwd?|"
      "secret|token)" +
      rest);
}

// API_KEY_PROD does, but not MAX_KEYS or TOKEN_TTL.
bool names_password(const std::string& name) {
  static const LinePattern ends_in_word = word_for_password_and(
      "([^a-z]+(dev(elopment)?|local|new|old|primary|prod(uction)?|replica|ro|rw|staging|test|v))*"
      "[^a-z]*$");
  return ends_in_word.is_in(name);
}

}  // namespace

bool has_password(const std::string& name, const std::string& value) {
  static const LinePattern url("://[^/:]*:[^/]+@");
  return url.is_in(value) ||
         (names_password(name) && value.size() >= kLongValueBytes && !is_well_known(value));
}

bool is_hidden_value(const std::string& name, const std::string& value) {
  static const LinePattern has_word = word_for_password_and("s?(?![a-z])|passw|secret");
  static const LinePattern number(R"(^[\d.:]+$)");
  // Settings such as "node1", "512Mi", "db:5432" and "./data" have none of these forms.
  static const LinePattern random(R"([^-\w./:,?&[\]~]|:[A-Za-z]|[A-Za-z]\d+[A-Za-z]|\d[A-Za-z]+\d|)"
                                  R"(^(?=.*[A-Z])(?=.*[a-z])\D.*\d)");
  if (value.size() >= kLongValueBytes) return value != "localhost" && value != "127.0.0.1";
  return !value.empty() && !is_well_known(value) &&
         (names_password(name) || (has_word.is_in(name) && !number.is_in(value)) ||
          random.is_in(value));
}

void add_dotenv_value(const std::string& name, const std::string& value, std::string_view published,
                      Secrets& to) {
  if (is_hidden_value(name, value) && !published.contains(value))
    to.add_found(name, value);
  else
    to.add_ordinary(name, value);
}

const std::vector<FoundValue>& values_around(const std::string& folder) {
  constexpr int kLevels = 2;  // as in services/api/.env
  static std::map<std::string, std::vector<FoundValue>> by_folder;
  const auto [entry, is_new] = by_folder.try_emplace(host::stored_path(folder));
  if (!is_new) return entry->second;
  const std::string home = host::home_folder();
  const fs::path top = project_of(folder, /*below=*/home);
  for (fs::path above = folder; above != top; above = above.parent_path())
    add_values_within(above, 0, entry->second);
  const bool has_other_projects = top == home || top == "/tmp" || top == "/";
  add_values_within(top, has_other_projects ? 0 : kLevels, entry->second);
  return entry->second;
}

}  // namespace quorate::sim::program
