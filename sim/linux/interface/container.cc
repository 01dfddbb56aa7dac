#include "sim/linux/interface/container.h"

#include <algorithm>
#include <sstream>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

// Without the image's links to the folders that lead to it.
std::string without_links(const ContainerImage& image, const fs::path& path) {
  if (!path.has_relative_path()) return path;
  const std::string folder = image.real_path(path.parent_path());
  return fs::path(folder.empty() ? without_links(image, path.parent_path())
                                 : folder.substr(image.root.size())) /
         path.filename();
}

// Empty if the container has no such file.
std::string real_path_in(const Container& container, const std::string& asked) {
  const std::string path = without_links(*container.image, asked);
  TextsByName mounts{{std::string(kHereFolder), container.here}};
  for (const auto& [target, mount] : container.mounts)
    if (!mount.source.empty()) mounts[without_links(*container.image, target)] = mount.source;
  for (auto mount = mounts.rbegin(); mount != mounts.rend(); ++mount)  // inner ones first
    if ((path + '/').starts_with(mount->first + '/'))
      return mount->second + path.substr(mount->first.size());
  return container.image->real_path(path);
}

bool is_program_in(const Container& container, const TextsByName& files, const std::string& path) {
  return files.contains(path) || host::is_executable(real_path_in(container, path));
}

std::string why_not_in(const Container& container, const std::string& name,
                       const std::string& path) {
  const std::string problem = "the image " + in_quotes(container.image->name) +
                              " has no executable file " + in_quotes(name);
  if (name.starts_with(kHereFolder))
    return "there is no executable file " + shown(real_path_in(container, name), 200);
  if (name.starts_with('/')) return problem;
  const std::string where = name.contains('/') ? " in " + shown(container.folder, 200)
                                               : " on its PATH, " + shown(path, 200);
  return problem + where +
         (host::is_file(fs::path(container.here) / name)
              ? "; the one beside the system file is {here}/" +
                    shown(fs::path(name).lexically_normal().string(), 200)
              : "");
}

}  // namespace

bool is_machines_own(const std::string& path) {
  const std::string top = path.substr(0, path.find('/', 1));
  return std::ranges::contains(Words{"/", "/dev", "/proc", "/sys", kHereFolder}, top);
}

SystemCommand find_command(const Container& container, const std::vector<std::string>& words,
                           TextsByName variables, const TextsByName& files, const Place& at) {
  const ContainerImage& image = *container.image;
  SystemCommand command;
  for (const std::string& word : without_assignments(words, variables)) {
    const std::vector<std::string>& meant = word == "{entrypoint}" ? image.entrypoint
                                            : word == "{cmd}"      ? image.cmd
                                                                   : std::vector{word};
    command.words.insert(command.words.end(), meant.begin(), meant.end());
  }
  if (command.words.empty())
    at.complain("the image " + in_quotes(image.name) +
                R"( has no command, so "run" must name one)");
  for (const std::string& variable : image.environment)
    if (const std::size_t sign = variable.find('='); sign != variable.npos)
      variables.emplace(variable.substr(0, sign), variable.substr(sign + 1));
  variables.emplace("HOME", container.user.home);
  add_usual_variables(variables);
  command.environment = environment_of(variables);
  const std::string& name = command.words.front();
  std::istringstream folders(name.contains('/') ? "." : variables.at("PATH"));
  for (std::string folder; std::getline(folders, folder, ':');) {
    command.path = (fs::path(container.folder) / folder / name).lexically_normal();
    if (!is_program_in(container, files, command.path)) continue;
    if (!files.contains(command.path)) check_script(real_path_in(container, command.path), at);
    return command;
  }
  at.complain(why_not_in(container, name, variables.at("PATH")));
}

}  // namespace quorate::sim::program
