#include "sim/program/system/secrets_reader.h"

#include "sim/linux/host/host_files.h"
#include "sim/program/system/dotenv.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// Returns nothing if the file is missing.
std::optional<Dotenv> read_dotenv(const std::filesystem::path& file) {
  if (!host::is_file(file)) return {};
  return parse_dotenv(reading::text_from_bytes(host::contents_of(file), file));
}

// `value` is what the programs get.
void warn_of_reference(const std::string& file, const DotenvVariable& variable,
                       const std::string& value, System& to) {
  if (const std::string reference = first_reference_in(value);
      !reference.empty() && variable.quote != '\'')
    to.warnings.insert(file + ", line " + std::to_string(variable.line) + ": " + reference +
                       " is not expanded; write its value there, or put the whole value in single "
                       "quotes if it is meant literally");
}

// As with Compose, a variable that is missing is empty.
Secret read_variable(const std::filesystem::path& folder, const std::string& path,
                     const std::string& name, System& to) {
  const std::filesystem::path file = host::resolved(folder / path);
  const std::optional<Dotenv> dotenv = read_dotenv(file);
  if (!dotenv || !dotenv->contains(name)) {
    to.missing_variables.insert(dotenv
                                    ? "`secrets`: " + reading::in_quotes(path) + " does not set " +
                                          reading::in_quotes(name) + ", so it is empty"
                                    : "`secrets`: there is no file " + reading::in_quotes(path) +
                                          ", so its variables are empty");
    return {file, "", /*is_ordinary=*/true};
  }
  const DotenvVariable& variable = dotenv->at(name);
  warn_of_reference(path, variable, variable.expanded, to);
  return {file, variable.expanded, !is_secret(name, variable.expanded)};
}

Secret read_whole_file(const std::filesystem::path& folder, const std::string& path,
                       const Given& key) {
  const std::filesystem::path file = host::resolved(folder / path);
  if (!host::is_file(file))
    key.at.complain(
        "there is no file " + reading::in_quotes(path) +
        "; write the secret's value into it, or run `quorate init` again with another --out");
  const std::string bytes = host::contents_of(file);
  reading::text_from_bytes(bytes, file);  // refuses another encoding
  std::string value(reading::without_byte_order_mark(bytes));
  if (value.ends_with('\n')) value.pop_back();
  // A value of several lines, such as a key in PEM, keeps its own line ends.
  if (const std::size_t end = value.find_first_of("\r\n");
      end != value.npos && value.find_first_not_of("\r\n", end) == value.npos)
    value.resize(end);
  return {file, value};
}

}  // namespace

// As with foreman, the file may be missing.
TextsByName read_env_file(const Given& keys, const std::filesystem::path& folder, System& to) {
  const Given key = keys["env_file"];
  if (!key) return {};
  const std::string& path = *key.value->text();
  const std::filesystem::path file = host::resolved(folder / path);
  const std::optional<Dotenv> dotenv = read_dotenv(file);
  if (!dotenv) {
    to.missing_variables.insert("`env_file`: there is no file " + reading::in_quotes(path) +
                                ", so its variables are not set");
    return {};
  }
  TextsByName variables = environment_from(*dotenv);
  for (const auto& [name, value] : variables) {
    if (name == "PORT" || keys["env"][name]) continue;
    to.secrets[name] = {file, value, !is_secret(name, value)};
    warn_of_reference(path, dotenv->at(name), value, to);
  }
  return variables;
}

void read_secrets(const Given& keys, const std::filesystem::path& folder, System& to) {
  const Given all = keys["secrets"];
  if (!all) return;
  for (const auto& [name, source] : *all.value->object()) {
    const std::string& path = *source.text();
    const std::size_t mark = path.rfind('#');
    const bool is_variable =
        mark != path.npos && path.find('/', mark) == path.npos && !host::is_file(folder / path);
    to.secrets[name] = is_variable
                           ? read_variable(folder, path.substr(0, mark), path.substr(mark + 1), to)
                           : read_whole_file(folder, path, all[name]);
  }
}

}  // namespace quorate::sim::program
