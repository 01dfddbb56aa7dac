#include "sim/program/system/system_secrets.h"

#include <fstream>
#include <sstream>

#include "sim/linux/host/host_files.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/system.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

bool is_in_secrets_folder(const std::string& path) {
  return (path + '/').starts_with("/run/secrets/");
}

void add_secret(const std::string& name, const std::string& file, const std::string& value,
                SystemSecrets& to) {
  to.values.add(name, value);
  to.files.insert(file);
}

void add_secret_files(const std::string& name, const std::string& path, SystemSecrets& to) {
  const std::string file = host::resolved(path);
  if (host::is_file(file)) {
    // host::contents_of() would put the file into a pack, even if no program reads it.
    std::ostringstream value;
    value << std::ifstream(host::stored_path(file)).rdbuf();
    add_secret(name, file, value.str(), to);
  } else if (file == path) {  // links to folders may form a circle
    for (const std::string& inner : host::names_in(path))
      add_secret_files(inner, path + '/' + inner, to);
  }
}

}  // namespace

void add_unnamed_secrets(System& system, const std::string& folder, std::string_view text) {
  SystemSecrets& all = system.all_secrets;
  for (const System::Node& node : system.nodes) {
    for (const auto& [path, contents] : node.files)
      if (is_in_secrets_folder(path)) add_secret(without_folder(path), path, contents, all);
    if (!node.container) continue;
    for (const auto& [path, mount] : node.container->mounts)
      if (is_in_secrets_folder(path) && mount.kind == Mount::Kind::host)
        add_secret_files(without_folder(path), mount.source, all);
  }
  for (const std::string& place : {folder, system.project ? system.project->folder : folder})
    for (const auto& [file, name, value] : values_around(place)) {
      add_dotenv_value(name, value, text, all.values);
      all.files.insert(file);
    }
}

}  // namespace quorate::sim::program
