#include "sim/program/system/hidden_arguments.h"

#include <algorithm>
#include <filesystem>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/system_command.h"
#include "sim/program/system/interpolation.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

bool is_in_path(const std::string& argument, std::size_t at, const std::string& value) {
  constexpr const char* kBetweenWords = " \t\n=\"'";
  const std::size_t begin = argument.find_last_of(kBetweenWords, at) + 1,
                    end = argument.find_first_of(kBetweenWords, at + value.size());
  const std::string word = argument.substr(begin, end - begin);
  std::error_code none;
  if (word == value && !contains_any(word, {"/", "."})) return false;       // a password, by chance
  return std::filesystem::exists(word.substr(0, word.find("::")), none) ||  // as in pytest
         (value.starts_with('/') && std::filesystem::exists(value, none)) ||
         !program_on(host::search_path(), word).empty();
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

reports::ShellVariables variables_in(const std::vector<std::string>& arguments,
                                     const Secrets& secrets) {
  reports::ShellVariables all;
  for (const std::string& argument : arguments) {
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
