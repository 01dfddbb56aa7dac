#include "sim/cli/completion.h"

#include <algorithm>
#include <vector>

#include "sim/harness/commands/help_text.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/support/system/installation.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

using reports::shell_word;

enum class Completes { nothing, words, files, scenarios };

struct Values {
  Completes what = Completes::nothing;
  std::string words;  // with a space between them
};

std::string spaced(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

// What may stand after the name of an option, or in the place of a positional argument.
Values values_of(const Option& option) {
  const std::string& name = option.name;
  if (name == "--mistake" || name == "--only") {
    std::vector<std::string> mistakes;
    for (const sim::Mistake& mistake : sim::mistakes()) mistakes.emplace_back(mistake.name);
    return {Completes::words, spaced(mistakes)};
  }
  if (!option.choices.empty()) return {Completes::words, spaced(option.choices)};
  const bool is_scenario = option.help.contains("scenario");
  if (name == "--scenario" || (name == "FILE" && is_scenario)) return {Completes::scenarios, {}};
  const std::string& value = option.is_positional() ? name : option.value_name;
  constexpr std::string_view kPaths[] = {"FILE", "FOLDER", "RESULTS", "COMMAND", "CLIENT", "TEST"};
  return {std::ranges::contains(kPaths, value) ? Completes::files : Completes::nothing, {}};
}

// ---- bash

// What a branch of the `case` does.
std::string bash_reply(const Values& values) {
  switch (values.what) {
    case Completes::words: return "_quorate_words " + shell_word(values.words);
    case Completes::files: return "_quorate_files";
    case Completes::scenarios: return "_quorate_scenarios";
    case Completes::nothing: break;
  }
  return ":";
}

std::string bash_branch(const Command& command) {
  std::string options = "-h --help --help-all", after_options;
  Values positional;
  for (const Option& option : shown_options(command)) {
    if (option.is_positional()) {
      positional = values_of(option);
      continue;
    }
    options += " " + option.name;
    if (!option.value_name.empty())
      after_options += "    *," + command.name + "," + option.name + ") " +
                       bash_reply(values_of(option)) + " ;;\n";
  }
  return after_options + "    *," + command.name + ",*) if [[ $word == -* ]]; then " +
         bash_reply({Completes::words, options}) + "; else " + bash_reply(positional) + "; fi ;;\n";
}

constexpr const char* kBashFunctions = R"sh(
_quorate_words() { COMPREPLY=($(compgen -W "$1" -- "$word")); }
_quorate_files() { mapfile -t COMPREPLY < <(compgen -f -- "$word"); }
_quorate_scenarios() {
  local file names=()
  for file in "$_quorate_folder"/*.json; do
    [[ -e $file ]] && file=${file##*/} && names+=("${file%.json}")
  done
  mapfile -t COMPREPLY < <(compgen -W "${names[*]}" -- "$word"; compgen -f -- "$word")
}
_quorate() {
  local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}
  COMPREPLY=()
  case $COMP_CWORD,${COMP_WORDS[1]},$before in
)sh";

// ---- zsh

// In a specification of _arguments these characters end a part.
std::string zsh_text(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    if (c == ':' || c == '[' || c == ']' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string zsh_action(const Values& values) {
  switch (values.what) {
    case Completes::words: return "(" + values.words + ")";
    case Completes::files: return "_files";
    case Completes::scenarios: return "_quorate_scenarios";
    case Completes::nothing: break;
  }
  return " ";
}

std::string zsh_branch(const Command& command) {
  std::string text = "    " + command.name + ")\n      _arguments -S";
  for (const std::string help : {"-h", "--help"})
    text += " \\\n        " + shell_word(help + "[" + kHelpOptionHelp + "]");
  text += " \\\n        " + shell_word(std::string("--help-all[") + kHelpAllOptionHelp + "]");
  for (const Option& option : shown_options(command)) {
    const std::string action = zsh_action(values_of(option));
    if (option.is_positional()) {
      const std::string place = option.repeats() ? "*:" : ":";
      text += " \\\n        " + shell_word(place + option.name + ":" + action);
      continue;
    }
    std::string entry = option.name + "[" + zsh_text(option.help) + "]";
    if (!option.value_name.empty()) entry += ":" + option.value_name + ":" + action;
    text += " \\\n        " + shell_word(entry);
  }
  return text + " ;;\n";
}

constexpr const char* kZshFunctions = R"sh(
_quorate_scenarios() {
  local -a names=($_quorate_folder/*.json(N:t:r))
  _alternative 'files:file:_files' "scenarios:scenario:($names)"
}
_quorate() {
  local -a commands=(
)sh";

}  // namespace

std::string bash_completion(const Program& program) {
  std::string first, branches;
  for (const Command& command : program.commands) {
    first += command.name + " ";
    branches += bash_branch(command);
  }
  first += "-h --help --help-all --version ";
  return "# Completes the command lines of quorate in bash; printed by `quorate manual bash`.\n"
         "_quorate_folder=" +
         shell_word(sim::scenario_folder(/*only_installed=*/true)) + kBashFunctions + "    1,*) " +
         bash_reply({Completes::words, first}) + " ;;\n" + branches +
         "  esac\n"
         "}\n"
         "complete -o filenames -F _quorate quorate\n";
}

std::string zsh_completion(const Program& program) {
  std::string commands, branches;
  for (const Command& command : program.commands) {
    const std::string entry = command.name + ":" + zsh_text(command.help);
    commands += "    " + shell_word(entry) + "\n";
    branches += zsh_branch(command);
  }
  return "#compdef quorate\n"
         "# Completes the command lines of quorate in zsh; printed by `quorate manual zsh`.\n"
         "_quorate_folder=" +
         shell_word(sim::scenario_folder(/*only_installed=*/true)) + kZshFunctions + commands +
         "  )\n"
         "  if ((CURRENT == 2)); then\n"
         "    _describe command commands\n"
         "    return\n"
         "  fi\n"
         "  shift words\n"
         "  ((CURRENT--))\n"
         "  case $words[1] in\n" +
         branches +
         "  esac\n"
         "}\n"
         "_quorate \"$@\"\n";
}

}  // namespace quorate::cli
