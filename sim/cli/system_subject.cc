#include "sim/cli/system_subject.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <set>

#include "reports/model/sweep_result.h"
#include "sim/cli/file_type.h"
#include "sim/cli/packing.h"
#include "sim/harness/commands/cli.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/image/open_image.h"
#include "sim/program/reproduce/pack.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/hidden_arguments.h"
#include "sim/program/system/role_files.h"
#include "sim/suite/invocation.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

// The order of the roles counts, as it decides their addresses.
void sort_keys(sim::reading::JsonValue& value, bool are_roles = false) {
  auto* const object = std::get_if<sim::reading::JsonObject>(&value.held);
  if (object == nullptr) return;
  std::erase_if(*object,
                [](const auto& one) { return one.key == "about" || one.key == "$schema"; });
  if (!are_roles) std::ranges::sort(*object, {}, &sim::reading::JsonMember::key);
  for (sim::reading::JsonMember& member : *object) sort_keys(member.value, member.key == "roles");
}

// Layout does not count, nor the folder of a file that spells it out.
std::string fingerprint_of_system(sim::reading::JsonValue keys,
                                  const std::filesystem::path& folder) {
  sort_keys(keys);
  std::string text = json_line(keys);
  const std::string here =
      (std::filesystem::absolute(folder) / "").lexically_normal().parent_path();
  for (std::size_t at = 0; here != "/" && (at = text.find(here, at)) != text.npos; ++at)
    if (std::strchr("\"' =:", text[at - 1]) != nullptr) text.replace(at, here.size(), "{here}");
  return reports::hex16(reports::fingerprint_of(text));
}

sim::reading::JsonValue read_system_file(const std::string& file) {
  using namespace sim::reading;
  const std::string bytes = read_text_file(file);
  try {
    return parse_json(bytes, file);
  } catch (const sim::ScenarioError&) {
    if (!looks_like_yaml(file, bytes)) throw;
    throw BadInput(
        file + ": this looks like YAML, but a system file is JSON. For a compose file, " +
        "this writes one:\n  " + shown_command(reports::ShellCommand{{"quorate", "init", file}}));
  }
}

// A system before it is read: all that a pack needs of it.
struct SystemSource {
  std::string name, folder;
  std::string keys;  // JSON, with those of the roles' files
  std::vector<std::string> without;
};

void map_system_source(const sim::JsonMapping& json, SystemSource& source) {
  json["name"].text(source.name);
  json["folder"].text(source.folder);
  json["without"].texts(source.without);
  json["system"].nested_json(source.keys, source.name);
}

std::string folder_of(const SystemArguments& given) {
  return given.file.empty() ? std::filesystem::current_path()
                            : std::filesystem::absolute(given.file).parent_path();
}

std::vector<std::string> faults_left_out(const SystemFile& subject) {
  std::vector<std::string> faults = subject.programs.without;
  if (subject.system.no_patch) faults.emplace_back("preemption");
  return faults;
}

SystemSource source_of(const SystemFile& subject) {
  using namespace sim::reading;
  const SystemArguments& given = subject.system;
  SystemSource source{given.file, folder_of(given), {}, {}};
  if (sim::is_pack(given.file)) {
    const JsonValue facts = sim::program::open_pack(given.file);
    map_system_source(sim::JsonMapping(facts, Place(given.file)), source);
  } else if (!given.file.empty()) {
    source.keys = json_line(sim::program::with_role_files(read_system_file(given.file),
                                                          Place(given.file), source.folder));
  } else {
    JsonObject keys{{"client", given.client}, {"run", given.run}};
    if (given.nodes != 0) keys.push_back({"nodes", given.nodes});
    source.name = "the command line";
    source.keys = json_line(keys);
  }
  std::ranges::copy(faults_left_out(subject), std::back_inserter(source.without));
  return source;
}

std::vector<std::string> arguments_of(const SystemFile& subject) {
  const SystemArguments& given = subject.system;
  std::vector<std::string> words;
  const auto repeat = [&words](const std::string& option, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {option, value});
  };
  repeat("--system", given.file);
  repeat("--client", given.client);
  repeat("--run", given.run);
  if (given.nodes != 0) repeat("--nodes", std::to_string(given.nodes));
  for (const std::string& fault : faults_left_out(subject)) repeat("--without", fault);
  return words;
}

// Unlike a system file, --run and --client publish nothing: the shell may have put secrets there.
reports::ShellVariables hide_typed_secrets(const SystemArguments& given, const std::string& folder,
                                           sim::program::System& system) {
  using namespace sim::program;
  sim::Secrets known, typed;
  for (const FoundValue& found : values_around(host::resolved(folder)))
    add_dotenv_value(found.name, found.value, {}, known);
  for (const auto& [name, value] : Invocation::here({"quorate"}).variables)
    known.add_variable(name, value);
  add_typed_passwords({given.run, given.client}, known);
  for (const std::string& argument : {given.run, given.client})
    for (const auto& [text, name] : parts_of_argument(argument, known))
      if (!name.empty() && is_hidden_value(name, text)) typed.add_found(name, text);
  const auto with_typed = [typed](System one) {
    for (const auto& [value, name] : typed.names_by_value())
      one.all_secrets.values.add_found(name, value);
    return one;
  };
  system = with_typed(std::move(system));
  system.read_again = [with_typed, read = system.read_again](const auto&... arguments) {
    return with_typed(read(arguments...));
  };
  return variables_in({given.run, given.client}, typed);
}

std::unique_ptr<sim::program::ProgramKind> load_source(const SystemFile& subject,
                                                       const SystemSource& source) {
  using namespace sim::reading;
  subject.programs.check_files();
  for (const char* const stream : {"/dev/stdout", "/dev/stderr"})  // as with `>result.json`
    if (std::error_code none; std::filesystem::file_size(stream, none) == 0)
      sim::mark_as_result(stream);
  // gdb sees one process, and can't unwind a patched call.
  const bool is_debugged = subject.programs.is_debugged;
  sim::program::ProgramOptions options{.arguments = {arguments_of(subject)},
                                       .file = subject.system.file,
                                       .traces_calls = subject.system.calls,
                                       .patches_calls = !subject.system.no_patch && !is_debugged,
                                       .shares_process = !subject.system.isolate || is_debugged};
  options.warn = [](const std::string& sentence) { complain("warning: " + sentence); };
  const JsonValue keys = parse_json(source.keys, source.name);
  sim::program::System system = sim::program::read_system(keys, source.name, source.folder);
  if (subject.system.file.empty())
    options.arguments.variables = hide_typed_secrets(subject.system, source.folder, system);
  if (!options.arguments.variables.names.empty())
    complain(sim::program::notice_of(options.arguments.variables));
  options.id.fingerprint = fingerprint_of_system(keys, source.folder);
  leave_out(source.without, Place("the command line").key("without"), system);
  const std::set<std::string_view> without(source.without.begin(), source.without.end());
  options.id.without = joined(Words(without.begin(), without.end()));
  auto kind = std::make_unique<sim::program::ProgramKind>("quorate");
  kind->add_known_assertions(subject.programs.known_assertions);
  kind->load(std::move(system), options);
  if (!subject.programs.files.empty()) warn_of_secrets(*kind, "--files");
  return kind;
}

// Adds the keys of each object that is the value of `key`, anywhere in a system file.
void collect_names(const sim::reading::JsonValue& value, std::string_view key,
                   std::set<std::string>& to) {
  if (value.object() == nullptr) return;
  for (const auto& [name, inner] : *value.object()) {
    if (name == key && inner.object() != nullptr)
      for (const sim::reading::JsonMember& member : *inner.object()) to.insert(member.key);
    collect_names(inner, key, to);
  }
}

// Names the values that a pack has besides the files of the host. The system must be loaded.
std::string packed_values(const SystemSource& source) {
  using namespace sim::reading;
  std::map<std::string, std::set<std::string>> names;
  for (const std::string key : {"env", "files", "headers", "secrets"})
    collect_names(parse_json(source.keys, source.name), key, names["its `" + key + '`']);
  for (const auto& [path, image] : sim::program::opened_images())
    if (image)
      for (const std::string& variable : image->environment)
        names["the images' variables"].insert(variable.substr(0, variable.find('=')));
  std::string text = "The pack has the whole system of " + source.name + '.';
  for (const auto& [what, all] : names)
    if (!all.empty())
      text += " It has the values of " + what + ": " + joined(Words(all.begin(), all.end())) + '.';
  return reports::printable(text);
}

}  // namespace

std::unique_ptr<sim::program::ProgramKind> load_system(const SystemFile& subject) {
  return load_source(subject, source_of(subject));
}

int pack_system(const SystemFile& subject, const RunArguments& run, const PackArguments& pack) {
  const SystemSource source = source_of(subject);
  return make_pack(pack, source.folder, run, [&] {
    return PackSubject{load_source(subject, source), sim::mapped_json(source, map_system_source),
                       packed_values(source)};
  });
}

}  // namespace quorate::cli
