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
}

void SecretValues::refer_to(const sim::program::Dotenv& dotenv, const std::filesystem::path& file) {
  for (const auto& [name, variable] : dotenv) {
    const auto found = secret.find(name);
    if (found == secret.end() || found->second != variable.expanded) continue;
    followed[name] = file.lexically_normal().string() + '#' + name;
    secret.erase(found);
  }
}

sim::reading::JsonObject SecretValues::sources() const {
  std::map<std::string, std::string> all = followed;
  for (const auto& [name, value] : secret) all[name] = kSecretsFolder + ('/' + name);
  sim::reading::JsonObject sources;
  for (const auto& [name, source] : all) sources.push_back({name, source});
  return sources;
}

std::vector<std::string> SecretValues::notices() const {
  const auto names_of = [](const std::map<std::string, std::string>& all) {
    sim::reading::Words names;
    for (const auto& [name, value] : all) names.push_back(name);
    return sim::reading::joined(names);
  };
  std::vector<std::string> all;
  if (!followed.empty())
    all.push_back("Each command will read these from .env again: " + names_of(followed) +
                  ". After you add a variable, run init again. Reports hide the secrets of .env, "
                  "but a pack has the whole file.");
  if (!secret.empty())
    all.push_back("These values came from your shell or another file, so they are copied to " +
                  std::string(kSecretsFolder) + ", which git ignores: " + names_of(secret) +
                  ". Reports will hide them, but a pack has them. To declare that one is not a "
                  "secret, such as a port, give --not-secret NAME.");
  return all;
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
