// A program's commands and their options as plain data, and the function that runs the program.
//
//   Command& command = program.add("replay", "Run one scenario");
//   auto& request = command.calls<ReplayRequest>(run_replay);
//   command.add("FILE", &request.file, "the scenario").required();
//   command.group("Output");
//   command.add("--page FILE", &request.page, "write the run to this HTML file");
//
// The parser, --help, the man page and the shells' completions all read this data.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/bad_input.h"

namespace quorate::cli {

struct Option {
  // The variable that receives the value; it keeps its default if the option is not given. A bool
  // makes the option a flag. A vector lets it repeat.
  using Target = std::variant<bool*, std::string*, std::vector<std::string>*, int*, std::uint32_t*,
                              std::int64_t*, std::uint64_t*, double*, std::vector<int>*>;
  struct Range {
    double least = 0;
    double most = 0;
  };

  std::string name;  // "--seed", or "FILE" for a positional argument
  Target target;
  std::string help;
  std::string value_name = {};            // shown in the help; default: N, or the name in capitals
  std::string group = {};                 // its heading in the help
  std::optional<Range> range = {};        // inclusive
  std::vector<std::string> choices = {};  // if not empty, the only values that it accepts
  std::vector<std::string> needed = {};   // names of options that must be given with it
  std::vector<std::string> excluded = {};
  bool is_required = false;
  bool is_hidden = false;  // accepted, but in no help and no completion
  bool is_comma_separated = false;

  Option& required() {
    is_required = true;
    return *this;
  }
  Option& hidden() {
    is_hidden = true;
    return *this;
  }
  Option& comma_separated() {
    is_comma_separated = true;
    return *this;
  }
  Option& within(double least, double most) {
    range = Range{least, most};
    return *this;
  }
  Option& one_of(const std::vector<std::string>& words) {
    choices = words;
    return *this;
  }
  Option& needs(const std::string& other) {
    needed.push_back(other);
    return *this;
  }
  // Exclusion is mutual, so it is enough to call this on one of two options.
  template <class... Names>
  Option& excludes(const Names&... others) {
    (excluded.emplace_back(others), ...);
    return *this;
  }

  bool is_positional() const { return !name.starts_with('-'); }
  bool is_flag() const { return std::holds_alternative<bool*>(target); }
  bool repeats() const {
    return std::holds_alternative<std::vector<std::string>*>(target) ||
           std::holds_alternative<std::vector<int>*>(target);
  }
};

// What a command's --help shows. --help-all and the man page have every option.
struct ShortHelp {
  std::vector<std::string> examples = {};  // each has the arguments after the command's name
  std::vector<std::string> options = {};   // the names of the everyday options; empty: all
};

struct Command {
  std::string name;
  std::string help;
  std::string group_name = {};         // its heading in the program's help
  std::string footer = {};             // printed after the options, with its own line breaks
  std::string on_extra_argument = {};  // a sentence that follows the refusal of one
  std::deque<Option> options = {};
  // If set, this receives the words after --, and a required positional argument may be missing
  // before them. Otherwise they are positional arguments.
  std::vector<std::string>* after_dashes = nullptr;
  std::function<int()> action = {};  // returns the exit code; may throw, see run_program()
  std::string open_group = "Options";
  ShortHelp short_help = {};

  // Sets the action to `function(request)`, and returns the request for the options to fill in.
  template <class Request, class Function>
  Request& calls(Function function) {
    const auto request = std::make_shared<Request>();
    action = [request, function] { return function(*request); };
    return *request;
  }

  // Sets the heading of the options that are added next. A heading may be used again.
  void group(const std::string& heading) { open_group = heading; }
  // Adds an option. `option` is its name, or its name and that of its value, as in "--page FILE".
  Option& add(const std::string& option, Option::Target target, const std::string& option_help);
};

struct Program {
  std::string name;  // begins every message
  std::string help;
  std::vector<std::string> examples = {};  // the arguments of a newcomer's first commands
  // Runs if there is no argument or the first is an option, other than --help and --version.
  std::string default_command = {};
  std::deque<Command> commands = {};  // in the order of the help
  std::string open_group = "Commands";

  // Sets the heading of the commands that are added next.
  void group(const std::string& heading) { open_group = heading; }
  Command& add(const std::string& command, const std::string& command_help = {});
};

// A wrong command line that only the action can recognise. The message points to --help.
class UsageError : public BadInput {
 public:
  using BadInput::BadInput;
};

// Parses what main() was given, runs the chosen command and returns the exit code. A wrong command
// line, BadInput, ScenarioError and std::bad_alloc give a message and kBadInput; any other
// exception gives kOurBug. SIGPIPE is ignored while the command runs; if print() has found a closed
// pipe, the process ends by that signal afterwards.
int run_program(const Program& program, int argc, char** argv);

}  // namespace quorate::cli
