#include "sim/cli/secret_values.h"

#include <sys/stat.h>

#include <set>

#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/linux/host/host_files.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

constexpr const char* kSecretsFolder = ".quorate-secrets";

SecretValues::SecretValues(std::map<std::string, std::string> all,
                           const std::vector<std::string>& not_secret)
    : secret(std::move(all)) {
  for (const std::string& name : std::set(not_secret.begin(), not_secret.end()))
    if (!open.insert(secret.extract(name)).inserted)
      complain("warning: --not-secret: no value from your shell or .env has the name " +
               reports::printable(sim::reading::in_quotes(name)));
  sim::reading::Words names;
  for (const auto& [name, value] : secret) {
    files.push_back({name, kSecretsFolder + ('/' + name)});
    names.push_back(name);
  }
  if (names.empty()) return;
  notice = "These values came from your shell or a file such as .env, so they are in " +
           std::string(kSecretsFolder) + ", which git ignores: " + sim::reading::joined(names) +
           ". Reports will hide them, but a pack has them. To declare that one is not a secret, "
           "such as a port, give "
           "--not-secret NAME.";
}

// Only this user can read the folder, and git ignores it.
bool SecretValues::write_into(const std::filesystem::path& folder_of_system) const {
  if (secret.empty()) return true;
  const std::filesystem::path folder = folder_of_system / kSecretsFolder;
  ::mkdir(folder.c_str(), 0700);  // if that fails, so does the next line
  if (!write_file("init", folder / ".gitignore", "*\n")) return false;
  for (const auto& [name, value] : secret) {
    const std::string file = folder / name, old = sim::program::host::contents_of(file);
    if (!old.empty() && old != value + '\n')
      complain("warning: the secret " + name + " gets a new value");
    if (!write_file("init", file, value + '\n')) return false;
  }
  return true;
}

}  // namespace quorate::cli
