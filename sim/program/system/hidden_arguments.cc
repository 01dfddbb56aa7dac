#include "sim/program/system/hidden_arguments.h"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/system_command.h"
#include "sim/program/system/interpolation.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Whether `word` can be the module of `python -m`, which may be installed anywhere.
bool is_module_name(const std::string& word) {
  return word.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.") == word.npos;
}

// As in `uvicorn inventory.main:app`.
bool is_in_own_module(const std::string& word, const std::string& value) {
  std::string path = word.substr(0, word.find(':'));
  if (!path.contains(value)) return false;
  std::ranges::replace(path, '.', '/');
  std::error_code none;
  return std::filesystem::exists(path, none) || std::filesystem::exists(path + ".py", none);
}

bool is_in_path(const std::string& argument, std::size_t at, const std::string& value) {
  constexpr const char* kBetweenWords = " \t\n=\"'";
  const std::size_t begin = argument.find_last_of(kBetweenWords, at) + 1,
                    end = argument.find_first_of(kBetweenWords, at + value.size());
  const std::string word = argument.substr(begin, end - begin);
  std::error_code none;
  if (argument.substr(0, begin).ends_with(" -m ") && is_module_name(word)) return true;
  return std::filesystem::exists(word.substr(0, word.find("::")), none) ||  // as in pytest
         (value.starts_with('/') && std::filesystem::exists(value, none)) ||
         is_in_own_module(word, value) || !program_on(host::search_path(), word).empty();
}

}  // namespace

std::vector<ArgumentPart> parts_of_argument(const std::string& argument, const Secrets& secrets) {
  std::vector<ArgumentPart> parts(1);
  for (std::size_t at = 0; at < argument.size();) {
    ArgumentPart longest;
    for (const auto& [value, name] : secrets.names_by_value())
      if (value.size() >= kShortestSecret && argument.compare(at, value.size(), value) == 0 &&
          !is_in_path(argument, at, value))
        longest = {value, name};
    if (longest.text.empty())
      parts.back().text += argument[at];
    else
      parts.insert(parts.end(), {longest, {}});
    at += std::max<std::size_t>(longest.text.size(), 1);
  }
  return parts;
}

void add_typed_passwords(const std::vector<std::string>& arguments, Secrets& to) {
  int count = 0;
  std::istringstream words(join(arguments, " "));
  for (std::string word; words >> word;) {
    if (!contains_any(word, {"://"})) continue;
    Secrets url;
    url.add_found("URL", word);
    for (const auto& [value, name] : url.names_by_value())
      if (name != "URL" && !starts_with_any(value, {"$", "{"}) &&
          !to.names_by_value().contains(value))
        to.add_found(++count == 1 ? "URL_PASSWORD" : "URL_PASSWORD_" + std::to_string(count),
                     value);
  }
}

reports::ShellVariables variables_in(const std::vector<std::string>& arguments,
                                     const Secrets& secrets) {
  reports::ShellVariables all;
  for (std::string_view previous; const std::string& argument : arguments) {
    if (std::exchange(previous, argument) == "-m" && is_module_name(argument)) continue;
    std::vector<ArgumentPart> parts = parts_of_argument(argument, secrets);
    if (parts.size() == 1 || all.printed.contains(argument)) continue;
    for (auto& [text, name] : parts) {
      std::ranges::replace_if(name, std::not_fn(is_in_variable_name), '_');
      if (!name.empty())
        all.printed[argument] += "\"$" + *all.names.insert(name).first + '"';
      else if (!text.empty())
        all.printed[argument] += reports::printable_shell_word(text);
    }
  }
  return all;
}

std::string notice_of(const reports::ShellVariables& variables) {
  return "the arguments have secrets, so the printed commands need these variables in your "
         "shell: " +
         join({variables.names.begin(), variables.names.end()}, ", ");
}

}  // namespace quorate::sim::program
