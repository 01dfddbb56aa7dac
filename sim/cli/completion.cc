#include "sim/cli/completion.h"

#include <vector>

#include "sim/cli/arguments.h"
#include "sim/search/strategy/strategies.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::cli {

namespace {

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
Values values_of(const Argument& argument) {
  const std::string& name = argument.names.back();
  if (name == "--mistake" || name == "--only") {
    std::vector<std::string> mistakes;
    for (const sim::Mistake& mistake : sim::mistakes()) mistakes.emplace_back(mistake.name);
    return {Completes::words, spaced(mistakes)};
  }
  if (name == "--strategy") return {Completes::words, spaced(sim::strategy_names())};
  if (!argument.choices.empty()) return {Completes::words, spaced(argument.choices)};
  const bool is_scenario = argument.about.find("scenario") != std::string::npos;
  if (name == "--scenario" || (name == "FILE" && is_scenario)) return {Completes::scenarios, {}};
  const bool is_free = argument.value == "N" || name == "WORD" || name == "--seed" ||
                       name == "--seeds" || name == "--for" || name == "--id" ||
                       name == "--first-seed" || name == "--commit" || name == "--shard" ||
                       name == "--need-probe";
  return {is_free ? Completes::nothing : Completes::files, {}};
}

// As one word of a shell.
std::string shell_word(const std::string& text) {
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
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

std::string bash_branch(const CLI::App& command) {
  std::string options, after_options;
  Values positional;
  for (const Argument& argument : arguments_of(command)) {
    if (argument.is_positional) {
      positional = values_of(argument);
      continue;
    }
    options += (options.empty() ? "" : " ") + spaced(argument.names);
    if (!argument.value.empty())
      after_options += "    *," + command.get_name() + "," + argument.names.back() + ") " +
                       bash_reply(values_of(argument)) + " ;;\n";
  }
  return after_options + "    *," + command.get_name() + ",*) if [[ $word == -* ]]; then " +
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

std::string zsh_branch(const CLI::App& command) {
  std::string text = "    " + command.get_name() + ")\n      _arguments -S";
  for (const Argument& argument : arguments_of(command)) {
    const std::string action = zsh_action(values_of(argument));
    if (argument.is_positional) {
      const std::string place = argument.repeats ? "*:" : ":";
      text += " \\\n        " + shell_word(place + argument.names.front() + ":" + action);
      continue;
    }
    for (const std::string& name : argument.names) {
      std::string option = name + "[" + zsh_text(argument.about) + "]";
      if (!argument.value.empty()) option += ":" + argument.value + ":" + action;
      text += " \\\n        " + shell_word(option);
    }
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

std::string bash_completion(const CLI::App& app) {
  std::string first, branches;
  for (const CLI::App* command : commands_of(app)) {
    first += command->get_name() + " ";
    branches += bash_branch(*command);
  }
  for (const Argument& argument : arguments_of(app)) first += spaced(argument.names) + " ";
  return "# Completes the command lines of quorate in bash; printed by `quorate manual bash`.\n"
         "_quorate_folder=" +
         shell_word(QUORATE_DATA_FOLDER "/scenarios") + kBashFunctions + "    1,*) " +
         bash_reply({Completes::words, first}) + " ;;\n" + branches +
         "  esac\n"
         "}\n"
         "complete -o filenames -F _quorate quorate\n";
}

std::string zsh_completion(const CLI::App& app) {
  std::string commands, branches;
  for (const CLI::App* command : commands_of(app)) {
    const std::string entry = command->get_name() + ":" + zsh_text(command->get_description());
    commands += "    " + shell_word(entry) + "\n";
    branches += zsh_branch(*command);
  }
  return "#compdef quorate\n"
         "# Completes the command lines of quorate in zsh; printed by `quorate manual zsh`.\n"
         "_quorate_folder=" +
         shell_word(QUORATE_DATA_FOLDER "/scenarios") + kZshFunctions + commands +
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
