#include "sim/cli/init_compose.h"

#include <unistd.h>

#include <sstream>

#include "core/base/config/config.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/program/system/compose.h"
#include "sim/support/json/json_text.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

bool is_compose_file(const std::string& word) {
  return word.ends_with(".yaml") || word.ends_with(".yml") || word.ends_with(".json");
}

#if QUORATE_RUNS_PROGRAMS

namespace {

// Only compose knows all of its format: short forms, `extends`, profiles and variables.
std::string compose_as_json(const std::string& file) {
  using Command = std::vector<std::string>;
  std::string bytes = sim::reading::bytes_of_json_file(file);
  if (file.ends_with(".json")) return bytes;
  for (Command words : {Command{"docker", "compose"}, Command{"docker-compose"}}) {
    Command probe = words;
    probe.emplace_back("version");
    if (!sim::run_tool(probe).has_succeeded) continue;
    words.insert(words.end(), {"--file", file, "config", "--format", "json"});
    const auto result = sim::run_tool(words);
    if (!result.has_succeeded)
      throw BadInput(file + ": `" + words.front() +
                     "` (version 2 or later) refuses it: " + result.complaint());
    // Such as that a variable is not set.
    std::istringstream warnings(result.errors);
    for (std::string line; std::getline(warnings, line);) complain(reports::printable(line));
    return result.output;
  }
  throw BadInput(
      file +
      ": reading it takes `docker compose` or `docker-compose`, but no engine; conda-forge "
      "has the latter. Or run `docker compose config --format json >compose.json` elsewhere, "
      "and name that file");
}

}  // namespace

int init_from_compose(const std::string& compose_file, const std::string& out) {
  namespace fs = std::filesystem;
  using namespace sim::reading;
  const sim::program::Translation made = sim::program::translate_compose(
      parse_json(compose_as_json(compose_file), compose_file), Place(compose_file),
      fs::absolute(out).lexically_normal().parent_path());
  if (!write_file("--out", out, json_text(made.system))) return kNotWritten;

  std::string text;
  const auto say = [&](const std::string& sentence, std::size_t indent = 0) {
    text += reports::wrapped(reports::printable(sentence), indent, text_columns(STDOUT_FILENO));
  };
  say("Wrote " + out +
      ". It has the values of the services' variables, also those from .env, so "
      "look at it before you commit it.");
  if (!made.left_out.empty()) text += "\nNot carried over:\n";
  for (const std::string& line : made.left_out) say(line, 2);
  for (const std::string& note : made.notes) text += '\n', say(note);
  text += '\n';
  say("A compose file does not say what is right. Add a test that runs during the faults and notes "
      "what was accepted, and a check that looks for it afterwards:");
  text += R"(  "test": "./orders {node} {id} {shared}", "finally": "./audit {node} {shared}")"
          "\n";
  say(R"(For a queue, a "client" and "workload": "jobs" do that. If recovery takes more )"
      R"(than 30 s, set "recover_within_ms". Then:)");
  const reports::ShellCommand next{{"quorate", "sweep", out}};
  return exit_code(kFine, print(text + "  " + shown_command(next) + '\n'));
}

#endif

}  // namespace quorate::cli
