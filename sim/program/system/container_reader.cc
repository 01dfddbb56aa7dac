#include "sim/program/system/container_reader.h"

#include "core/base/bad_input.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/image/open_image.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

// Absolute, and without dots or a final slash.
std::string path_in_container(const std::string& given) {
  const fs::path path = (fs::path("/") / given).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

std::string checked_place(const std::string& given, const Place& at) {
  const std::string path = path_in_container(given);
  if (!given.starts_with('/')) at.complain(in_quotes(given) + " must be an absolute path");
  if (is_machines_own(path)) at.complain(in_quotes(given) + " is the machine's own");
  return path;
}

Mount read_mount(const std::string& place, const Given& given, const Container& container) {
  const std::string& source = *given.value->text();
  if (source == "{image}") {
    const std::string own = container.image->real_path(place);
    return {Mount::Kind::image, host::is_folder(own) ? own : ""};
  }
  const fs::path real = host::resolved(fs::path(container.here) / source);
  if (!host::exists(real))
    given.at.complain("there is no file or folder " + in_quotes(source) + " in " + container.here);
  return {Mount::Kind::host, real};
}

}  // namespace

std::optional<Container> read_container(const std::function<Given(const char*)>& key,
                                        const fs::path& folder, std::set<std::string>& warnings) {
  const Given image = key("image"), user = key("user"), workdir = key("workdir");
  if (!image) {
    for (const char* const other : {"user", "workdir", "mounts", "volumes", "tmpfs"})
      if (key(other)) key(other).at.complain(R"(this needs "image")");
    return {};
  }
  const std::string& name = *image.value->text();
  Container container;
  try {
    container.image = open_image(name, folder);
  } catch (const std::runtime_error& problem) {
    image.at.complain(shown(name, 200) + ": " + problem.what());
  }
  try {
    container.user = user_of(*container.image, user ? *user.value->text() : container.image->user);
  } catch (const BadInput& problem) {
    user.or_else(image).at.complain(problem.what());
  }
  container.folder =
      path_in_container(workdir ? *workdir.value->text() : container.image->working_folder);
  container.here = folder;
  if (const Given mounts = key("mounts"))
    for (const auto& [path, source] : *mounts.value->object()) {
      const std::string place = checked_place(path, mounts[path].at);
      container.mounts[place] = read_mount(place, mounts[path], container);
    }
  for (const std::string& path : key("tmpfs").texts())
    container.mounts[checked_place(path, key("tmpfs").at)] = {Mount::Kind::memory};
  for (const std::string& volume : container.image->volumes)
    container.volumes.push_back(path_in_container(volume));
  for (const std::string& volume : key("volumes").texts())
    container.volumes.push_back(checked_place(volume, key("volumes").at));
  container.volumes.push_back(container.folder);
  if (!container.image->unreadable.empty())
    warnings.insert("you can't read " + shown(container.image->unreadable, 200) + " in " +
                    shown(name, 200) +
                    ", and perhaps other files there, so its programs can't either");
  return container;
}

}  // namespace quorate::sim::program
