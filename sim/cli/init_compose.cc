#include "sim/cli/init_compose.h"

#include <unistd.h>

#include <cstdlib>
#include <sstream>

#include "core/base/config/config.h"
#include "sim/cli/secret_values.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/linux/host/host_files.h"
#include "sim/program/system/compose.h"
#include "sim/program/system/compose_secrets.h"
#include "sim/support/json/input_file.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

bool is_compose_file(const std::string& word) {
  const std::string name = sim::ascii_lower(word);
  return name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json");
}

#if QUORATE_RUNS_PROGRAMS

namespace {

namespace fs = std::filesystem;

struct ComposeProject {
  sim::reading::JsonValue resolved;
  std::optional<sim::reading::JsonValue> written = {};  // without the values of variables
  std::string override_file = {};
};

// Returns the file that `docker compose up` would merge with this one, or an empty string.
std::string override_for(const fs::path& file) {
  if (file.stem() != "compose" && file.stem() != "docker-compose") return {};
  for (const char* const name : {"compose.override.yml", "compose.override.yaml",
                                 "docker-compose.override.yml", "docker-compose.override.yaml"})
    if (std::error_code none; fs::exists(file.parent_path() / name, none))
      return file.parent_path() / name;
  return {};
}

// Returns whether `docker compose up` would read the files of the variable COMPOSE_FILE.
bool has_list_of_files(const fs::path& dotenv) {
  static const sim::LinePattern setting(R"((?m)^[^#\n]*\bCOMPOSE_FILE\h*=)");
  return std::getenv("COMPOSE_FILE") != nullptr ||
         setting.is_in(sim::program::host::contents_of(dotenv));
}

// Compose omits the services whose profiles are not chosen. `config` is its command, without
// options.
void refuse_unchosen_profiles(const std::string& file, std::vector<std::string> config) {
  config.emplace_back("--profiles");
  const auto listed = sim::run_tool(config);
  const std::deque<std::string> lines = sim::split_lines(listed.output);
  if (!listed.has_succeeded || lines.empty()) return;
  throw BadInput(
      file + ": each service has a profile, and none is chosen; set COMPOSE_PROFILES to " +
      "one or more of: " + reports::printable(sim::join({lines.begin(), lines.end()}, ",")));
}

// Only compose knows all of its format: short forms, `extends`, profiles and variables.
ComposeProject read_compose(const std::string& file) {
  using Command = std::vector<std::string>;
  using sim::reading::parse_json;
  if (sim::ascii_lower(file).ends_with(".json"))
    return {parse_json(sim::reading::read_text_file(file), file)};
  sim::reading::InputFile(file).read(1);  // says why, if it can't be read
  const std::string second = override_for(file);
  for (Command words : {Command{"docker", "compose"}, Command{"docker-compose"}}) {
    Command probe = words;
    probe.emplace_back("version");
    if (!sim::run_tool(probe).has_succeeded) continue;
    words.insert(words.end(), {"--file", file});
    if (!second.empty()) words.insert(words.end(), {"--file", second});
    words.emplace_back("config");
    const Command config = words;
    words.insert(words.end(), {"--format", "json"});
    const auto result = sim::run_tool(words);
    if (!result.has_succeeded)
      throw BadInput(file + ": `" + words.front() +
                     "` (version 2 or later) refuses it: " + result.complaint());
    // Such as that a variable is not set.
    std::istringstream warnings(result.errors);
    for (std::string line; std::getline(warnings, line);) complain(reports::printable(line));
    ComposeProject project{.resolved = parse_json(result.output, file), .override_file = second};
    if (sim::reading::members_of(sim::reading::member_of(&project.resolved, "services")).empty())
      refuse_unchosen_profiles(file, config);
    words.emplace_back("--no-interpolate");
    if (const auto raw = sim::run_tool(words); raw.has_succeeded)
      project.written = parse_json(raw.output, file);
    return project;
  }
  throw BadInput(
      file +
      ": reading it takes `docker compose` or `docker-compose`, but no engine; conda-forge "
      "has the latter. Or run `docker compose config --format json >compose.json` elsewhere, "
      "and name that file");
}

}  // namespace

int init_from_compose(const std::string& compose_file, const std::string& out,
                      const std::vector<std::string>& not_secret) {
  using namespace sim::reading;
  using namespace sim::program;
  ComposeProject project = read_compose(compose_file);
  const fs::path folder = fs::absolute(out).lexically_normal().parent_path();
  const fs::path dotenv = fs::path(compose_file).replace_filename(".env");
  const Dotenv variables = parse_dotenv(with_plain_lines(host::contents_of(dotenv)));
  SecretValues values(
      take_secrets(project.resolved,
                   project.written ? *project.written : guess_written(project.resolved, variables)),
      not_secret);
  values.refer_to(variables, fs::relative(fs::absolute(dotenv).parent_path(), folder) / ".env");
  for (const auto& [name, value] : values.open) put_back_value(project.resolved, name, value);
  const Translation made =
      translate_compose(project.resolved, Place(compose_file), folder, values.sources());
  if (!values.write_into(folder) || !write_file("--out", out, json_text(made.system)))
    return kNotWritten;
  sim::unmark_as_result(out);

  std::string text;
  const auto say = [&](const std::string& sentence, std::size_t indent = 0) {
    text += reports::wrapped(reports::printable(sentence), indent, text_columns(STDOUT_FILENO));
  };
  say("Wrote " + out + ", from " + compose_file +
      (project.override_file.empty() ? "" : " and " + project.override_file) + '.');
  if (project.written && has_list_of_files(dotenv))
    say("COMPOSE_FILE is set, but was ignored. To use its files, run `docker compose config "
        "--format json >compose.json`, and name that file.");
  for (const std::string& notice : values.notices()) say(notice);
  if (!project.written)
    say("Compose has not said where each value came from, so look for secrets in " + out +
        " before you commit it.");
  text += "\nGuessed:\n";
  for (const std::string& line : made.guesses) say(line, 2);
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
