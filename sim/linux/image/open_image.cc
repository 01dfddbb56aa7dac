#include "sim/linux/image/open_image.h"

#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

#include "core/base/bad_input.h"
#include "sim/linux/image/unpack.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// What the user has unpacked as an ordinary user was root's in the image.
ContainerImage image_in_root_folder(const fs::path& folder) {
  ContainerImage image;
  image.root = fs::canonical(folder);
  if (image.root == "/") throw BadInput("the host's own files need no `image`");
  std::uint64_t count = 0;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(
           image.root, fs::directory_options::skip_permission_denied)) {
    if (++count > kMostImageFiles)
      throw BadInput("it has more than " + reports::grouped(kMostImageFiles) + " files");
    struct stat status {};
    if (::lstat(entry.path().c_str(), &status) != 0) continue;
    const std::string path = entry.path().string().substr(image.root.size());
    const FileOwner owner{status.st_uid == ::geteuid() ? 0 : status.st_uid,
                          status.st_gid == ::getegid() ? 0 : status.st_gid};
    if (owner != FileOwner()) image.attributes[path] = {owner, status.st_mode & 07777};
    if (!S_ISLNK(status.st_mode) && (status.st_mode & S_IROTH) == 0 &&
        ::access(entry.path().c_str(), R_OK) != 0)
      image.unreadable = std::max(image.unreadable, path);
  }
  return image;
}

ContainerImage image_of_engine(const std::string& name) {
  std::string refusals;
  for (const std::string engine : {"docker", "podman"}) {
    const ToolResult found = run_tool({engine, "image", "inspect", "--format", "{{.Id}}", name});
    if (found.start_error != 0) continue;
    if (!found.has_succeeded) {
      refusals += "; " + engine + " says: " + found.complaint();
      continue;
    }
    // By a name without a tag, the engine would save all tags.
    const std::string id = found.output.substr(0, found.output.find('\n'));
    return unpack_saved(found.output, [&](const fs::path& archive) {
      const ToolResult saved = run_tool({engine, "save", "-o", archive, id});
      if (!saved.has_succeeded) throw BadInput("`" + engine + " save` fails: " + saved.complaint());
    });
  }
  throw BadInput(
      "no local docker or podman has it. quorate never pulls: pull or build it, "
      "or name an archive of `docker save` or `skopeo copy`" +
      refusals);
}

std::string beginning_of(const fs::path& file) {
  std::string bytes(512, '\0');
  if (std::error_code none; fs::is_regular_file(file, none))
    std::ifstream(file).read(bytes.data(), std::ssize(bytes));
  return bytes;
}

// Returns whether the file is a tar archive or compressed, or the folder is an unpacked archive.
// The manifest.json of a web application is an object, and Docker's is a list.
bool looks_packed(const fs::path& path) {
  constexpr std::size_t kMagicOfTarAt = 257;
  const std::string bytes = beginning_of(path);
  std::error_code none;
  return starts_with_any(bytes, {"\x1f\x8b", "\x28\xb5\x2f\xfd", "\xfd\x37zXZ"}) ||
         bytes.substr(kMagicOfTarAt).starts_with("ustar") ||
         fs::exists(path / "oci-layout", none) ||
         beginning_of(path / "manifest.json").starts_with('[');
}

// A file or folder with an image's name, such as `redis`, is more often its source or its program.
// So that is taken only if it looks like an image, or if the name can only be a path.
ContainerImage image_called(const std::string& name, const fs::path& folder) {
  std::error_code none;
  const std::size_t colon = fs::exists(folder / name, none) ? name.npos : name.find(':');
  const std::string file = name.substr(0, colon),
                    tag = colon == name.npos ? "" : name.substr(colon + 1);
  const fs::path path = folder / file;
  const bool is_path =
      starts_with_any(name, {".", "/", "-"}) || contains_ignoring_case(name, ".tar");
  if (looks_packed(path) || ((is_path || path.has_extension()) && fs::is_regular_file(path, none)))
    return unpack(path, tag);
  const bool has_programs =
      fs::exists(path / "usr", none) || fs::exists(fs::symlink_status(path / "bin/sh", none));
  if (fs::is_directory(folder / name, none) && (is_path || has_programs))
    return image_in_root_folder(path);
  if (is_path || name.empty()) throw BadInput("there is no such file in " + folder.string());
  try {
    return image_of_engine(name);
  } catch (const BadInput& error) {
    if (!fs::exists(path, none)) throw;
    const std::string kind = fs::is_directory(path, none) ? "folder" : "file";
    throw BadInput(error.what() +
                   ("; if you mean the " + kind + ", write ./" + reading::shown(file, 99)));
  }
}

}  // namespace

std::map<std::string, std::shared_ptr<const ContainerImage>>& opened_images() {
  static std::map<std::string, std::shared_ptr<const ContainerImage>> opened;
  return opened;
}

std::shared_ptr<const ContainerImage> open_image(const std::string& name, const fs::path& folder) {
  std::shared_ptr<const ContainerImage>& known = opened_images()[folder / name];
  if (known) return known;
  try {
    ContainerImage image = image_called(name, folder);
    image.name = name;
    return known = std::make_shared<const ContainerImage>(std::move(image));
  } catch (const fs::filesystem_error& error) {
    throw BadInput(reading::shown(error.path1().string(), 300) + ": " + error.code().message());
  }
}

}  // namespace quorate::sim::program
