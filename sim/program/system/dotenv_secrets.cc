#include "sim/program/system/dotenv_secrets.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/project.h"
#include "sim/program/system/dotenv.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// ---- the rule

bool is_small_letter(char one) { return one >= 'a' && one <= 'z'; }
bool is_capital(char one) { return one >= 'A' && one <= 'Z'; }
bool is_ascii_letter(char one) { return is_small_letter(one) || is_capital(one); }
bool is_decimal_digit(char one) { return one >= '0' && one <= '9'; }

// Returns "api" and "key" for API_KEY_2.
std::vector<std::string> words_of_name(std::string_view name) {
  std::vector<std::string> words;
  while (!name.empty()) {
    const std::size_t length = std::ranges::find_if_not(name, is_ascii_letter) - name.begin();
    if (length > 0) words.push_back(ascii_lower(name.substr(0, length)));
    name.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return words;
}

bool is_word_for_secret(std::string_view word) {
  constexpr std::string_view kWords[] = {"auth", "cookie", "creds", "pin", "salt"};
  constexpr std::string_view kEndings[] = {"credential", "credentials", "key",      "pass",
                                           "passphrase", "passwd",      "password", "pw",
                                           "pwd",        "secret",      "token"};
  if (word.ends_with("bypass")) return false;
  return std::ranges::count(kWords, word) > 0 ||
         std::ranges::any_of(kEndings, [word](auto ending) { return word.ends_with(ending); });
}

// The last word before any variant says what a value is: API_KEY, API_KEY_PROD and API_KEY_V2 are
// keys, but KEY_PREFIX is a prefix.
bool names_secret(std::string_view name) {
  constexpr std::string_view kVariants[] = {
      "dev",        "development", "local", "new", "old",     "primary", "prod",
      "production", "replica",     "ro",    "rw",  "staging", "test",    "v"};
  std::vector<std::string> words = words_of_name(name);
  while (!words.empty() && std::ranges::count(kVariants, words.back()) > 0) words.pop_back();
  return !words.empty() && is_word_for_secret(words.back());
}

// As in DB_PASSWORD_BILLING=hunter and API_KEYS=alpha1, but not in SECRET_FILE=secret.txt,
// PASSWORD_MAX_AGE=86400 or AUTH_DB=users.
bool suggests_secret(std::string_view name, std::string_view value) {
  const auto is_mention = [](std::string_view word) {
    return is_word_for_secret(word) ||
           (word.ends_with('s') && is_word_for_secret(word.substr(0, word.size() - 1)));
  };
  if (value.find_first_of("./") != value.npos || std::ranges::none_of(value, is_ascii_letter))
    return false;
  return contains_any(ascii_lower(name), {"passw", "secret"}) ||
         (std::ranges::any_of(words_of_name(name), is_mention) && is_ascii_letter(value.front()) &&
          is_decimal_digit(value.back()));
}

// A word, a number, or one of each, as in "node1" and "512MB". Random text changes between letters
// and digits more often, or is longer.
bool is_word_or_number(std::string_view token) {
  constexpr std::ptrdiff_t kMostLetters = 14, kMostDigits = 10;
  const std::ptrdiff_t letters = std::ranges::count_if(token, is_ascii_letter);
  return letters <= kMostLetters && std::ssize(token) - letters <= kMostDigits &&
         (std::ranges::is_partitioned(token, is_ascii_letter) ||
          std::ranges::is_partitioned(token, is_decimal_digit));
}

// A text in Base64 may begin with a slash, too.
bool is_path(std::string_view value) {
  if (value.find_first_of(" \n@=+") != value.npos) return false;
  if (starts_with_any(value, {"./", "../", "~/"})) return true;
  const std::size_t second = value.find('/', 1);
  return value.starts_with('/') && second != value.npos &&
         std::ranges::all_of(value.substr(1, second - 1), is_ascii_letter) &&
         is_word_or_number(value.substr(1, second - 1));
}

bool looks_like_setting(std::string_view value) {
  constexpr std::string_view kSeparators = "./:-_,=?&[]";
  // People mix both cases with digits in passwords. A size such as 512Mi begins with its digits.
  if (std::ranges::any_of(value, is_capital) && std::ranges::any_of(value, is_small_letter) &&
      std::ranges::any_of(value, is_decimal_digit) && !is_decimal_digit(value.front()))
    return false;
  while (!value.empty()) {
    const std::string_view token = value.substr(0, value.find_first_of(kSeparators));
    const std::string_view rest = value.substr(token.size());
    const bool is_login = rest.size() > 1 && rest[0] == ':' && is_ascii_letter(rest[1]);
    const auto is_in_token = [](char one) { return is_ascii_letter(one) || is_decimal_digit(one); };
    if (!std::ranges::all_of(token, is_in_token) || !is_word_or_number(token) || is_login ||
        (rest.starts_with('=') && names_secret(token)))
      return false;
    value = rest.substr(rest.empty() ? 0 : 1);
  }
  return true;
}

// ---- the files

using NamedValues = std::set<std::pair<std::string, std::string>>;

bool is_dotenv_file(const std::string& name) {
  return name == ".env" || (name.starts_with(".env.") &&
                            !contains_any(name, {".example", ".sample", ".template", ".dist"}));
}

// Libraries differ in where a value without quotes ends, and in what they expand.
std::set<std::string> readings_of(const DotenvVariable& variable) {
  const std::string& value = variable.value;
  std::set<std::string> all{value, variable.expanded};
  if (variable.quote == 0)
    all.insert(value.starts_with('`') ? between(value, "`", "`")
                                      : std::string(trimmed(value.substr(0, value.find('#')))));
  return all;
}

void add_secrets_of_file(const fs::path& file, NamedValues& to) {
  constexpr std::size_t kMostBytes = 1 << 20;
  std::string bytes(kMostBytes, '\0');
  bytes.resize(std::ifstream(file, std::ios::binary).read(bytes.data(), kMostBytes).gcount());
  for (const auto& [name, variable] : parse_dotenv(reading::with_plain_lines(bytes)))
    for (const std::string& value : readings_of(variable))
      if (is_secret(name, value) || is_well_known(value)) to.emplace(name, value);
}

void add_secrets_within(const fs::path& folder, int levels, NamedValues& to) {
  std::error_code error, none;
  fs::recursive_directory_iterator entry(host::stored_path(folder),
                                         fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (entry.depth() == levels || name.starts_with('.') || name == "node_modules")
      entry.disable_recursion_pending();
    if (is_dotenv_file(name) && entry->is_regular_file(none))
      add_secrets_of_file(entry->path(), to);
  }
}

NamedValues secrets_around(const fs::path& folder) {
  constexpr int kLevels = 2;  // as in services/api/.env
  const std::string home = host::home_folder();
  const fs::path top = project_of(folder, /*below=*/home);
  NamedValues all;
  for (fs::path above = folder; above != top; above = above.parent_path())
    add_secrets_within(above, 0, all);
  const bool has_other_projects = top == home || top == "/tmp" || top == "/";
  add_secrets_within(top, has_other_projects ? 0 : kLevels, all);
  return all;
}

}  // namespace

bool is_secret(std::string_view name, std::string_view value) {
  if (value.empty() || is_well_known(value) || is_path(value)) return false;
  return names_secret(name) || suggests_secret(name, value) || !looks_like_setting(value);
}

void add_dotenv_secrets(const std::string& folder, Secrets& to, std::string_view published) {
  static std::map<std::string, NamedValues> by_folder;
  const auto [entry, is_new] = by_folder.try_emplace(host::stored_path(folder));
  if (is_new) entry->second = secrets_around(folder);
  for (const auto& [name, value] : entry->second)
    if (is_well_known(value))
      to.add_ordinary(name, value);
    else if (published.find(value) == published.npos)
      to.add_found(name, value);
}

}  // namespace quorate::sim::program
