#include "sim/cli/init_compose.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>

#include "core/base/config/config.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/linux/host/host_files.h"
#include "sim/program/system/compose.h"
#include "sim/program/system/compose_values.h"
#include "sim/support/json/input_file.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/private_files.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

bool is_compose_file(const std::string& word) {
  const std::string name = sim::ascii_lower(word);
  return name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json");
}

#if QUORATE_RUNS_PROGRAMS

namespace {

namespace fs = std::filesystem;

using sim::program::ComposeProject;

constexpr const char* kSecretsFolder = ".quorate-secrets";

bool is_ignored(const std::string& file) {
  const fs::path path =
      fs::weakly_canonical(fs::absolute(file).parent_path()) / fs::path(file).filename();
  return !sim::ignored_files_among({path}, path.parent_path()).empty();
}

bool is_json(const std::string& file) { return sim::ascii_lower(file).ends_with(".json"); }

// As ComposeProject::public_files. Compose does not say from which file it has a value, and
// `include` and `extends` may name any.
std::optional<std::vector<std::string>> public_files_for(const std::string& file) {
  const auto paths =
      is_json(file) ? std::nullopt
                    : sim::public_files_around(fs::absolute(file).parent_path(), {".yaml", ".yml"});
  if (!paths && !is_ignored(file)) return {};
  std::vector<std::string> texts;
  for (const std::string& path : paths.value_or({}))
    texts.push_back(sim::program::host::contents_of(path));
  return texts;
}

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
  if (is_json(file)) return {parse_json(sim::reading::read_text_file(file), file)};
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
    ComposeProject project{parse_json(result.output, file)};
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

// Only this user can read the folder, and git ignores it. Returns false after a complaint.
bool write_copies(const fs::path& file, const std::string& text) {
  ::mkdir(file.parent_path().c_str(), 0700);  // if that fails, so does the next line
  return write_file("init", file.parent_path() / ".gitignore", "*\n") &&
         write_file("init", file, text);
}

}  // namespace

int init_from_compose(const std::string& compose_file, const std::string& out,
                      const std::set<std::string>& not_secret) {
  using namespace sim::reading;
  using namespace sim::program;
  ComposeProject project = read_compose(compose_file);
  const fs::path folder = fs::absolute(out).lexically_normal().parent_path();
  const fs::path dotenv = fs::path(compose_file).replace_filename(".env");
  project.public_files = public_files_for(compose_file);
  const std::string copies =
      fs::path(kSecretsFolder) / fs::path(out).filename().replace_extension(".env");
  const OutsideValues values =
      take_outside_values(project, {folder, fs::absolute(dotenv), copies}, not_secret);
  for (const std::string& name : not_secret)
    if (!values.written.contains(name))
      complain("warning: --not-secret: no value from your shell or .env has the name " +
               reports::printable(in_quotes(name)));
  JsonObject sources;
  Words followed;
  for (const auto& [name, source] : values.sources) {
    sources.push_back({name, source});
    if (!values.copied.contains(name)) followed.push_back(name);
  }
  const Translation made =
      translate_compose(project.resolved, Place(compose_file), folder, sources);
  if ((!values.copied.empty() && !write_copies(folder / copies, values.copies)) ||
      !write_file("--out", out, json_text(made.system)))
    return kNotWritten;
  sim::unmark_as_result(out);

  std::string text;
  const auto say = [&](const std::string& sentence, std::size_t indent = 0) {
    text += reports::wrapped(reports::printable(sentence), indent, text_columns(STDOUT_FILENO));
  };
  const std::string second = project.written ? override_for(compose_file) : "";
  say("Wrote " + out + ", from " + compose_file + (second.empty() ? "" : " and " + second) + '.');
  if (project.written && has_list_of_files(dotenv))
    say("COMPOSE_FILE is set, but was ignored. To use its files, run `docker compose config "
        "--format json >compose.json`, and name that file.");
  if (!followed.empty())
    say("Each command will look these up again, as Compose does: " + joined(followed) +
        ". After you add a variable, run init again. Reports hide secrets, but a pack has them.");
  if (!values.copied.empty())
    say("These values are in a file that git ignores, or can't be looked up again, so they are "
        "copied to " +
        copies +
        ", which git ignores: " + joined(Words(values.copied.begin(), values.copied.end())) +
        ". To write one into " + out + ", such as a port, give --not-secret NAME.");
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
