#include "sim/program/system/secrets_reader.h"

#include "sim/linux/host/host_files.h"
#include "sim/program/system/compose_secrets.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

// As with foreman, the file may be missing.
TextsByName read_env_file(const Given& keys, const std::filesystem::path& folder, System& to) {
  const Given key = keys["env_file"];
  if (!key) return {};
  const std::filesystem::path file = host::resolved(folder / *key.value->text());
  if (!host::is_file(file))
    to.warnings.insert("`env_file`: there is no file " + reading::in_quotes(*key.value->text()) +
                       ", so its variables are not set");
  const std::string bytes = host::contents_of(file);
  if (bytes.find('\0') != bytes.npos)
    key.at.complain("this file is not in UTF-8; is it in UTF-16?");
  TextsByName variables = variables_in_dotenv(bytes);
  for (const auto& [name, value] : variables)
    if (name != "PORT" && !keys["env"][name]) to.secrets[name] = {file, value};
  return variables;
}

void read_secrets(const Given& keys, const std::filesystem::path& folder, System& to) {
  const Given all = keys["secrets"];
  if (!all) return;
  for (const auto& [name, path] : *all.value->object()) {
    const std::filesystem::path file = host::resolved(folder / *path.text());
    if (!host::is_file(file))
      all[name].at.complain(
          "there is no file " + reading::in_quotes(*path.text()) +
          "; write the secret's value into it, or run `quorate init` again with another --out");
    std::string value = host::contents_of(file);
    if (value.starts_with("\xEF\xBB\xBF")) value.erase(0, 3);
    if (value.ends_with('\n')) value.pop_back();
    // A value of several lines, such as a key in PEM, keeps its own line ends.
    if (const std::size_t end = value.find_first_of("\r\n");
        end != value.npos && value.find_first_not_of("\r\n", end) == value.npos)
      value.resize(end);
    to.secrets[name] = {file, value};
  }
}

}  // namespace quorate::sim::program
