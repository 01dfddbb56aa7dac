// A machine whose files are those of an image, and the commands that run on it.
#pragma once

#include <memory>

#include "sim/linux/image/users.h"
#include "sim/linux/interface/system_command.h"

namespace quorate::sim::program {

// A mount, which hides the image's files at one path of a container.
struct Mount {
  enum class Kind : std::uint8_t {
    host,    // a real file or folder. It belongs to the user, and the machine changes its own copy
    image,   // the image's own folder, although it lies within another mount
    memory,  // a tmpfs, which is empty at each start
  };

  Kind kind = Kind::host;
  std::string source = {};  // the real path; if empty, the mount is an empty folder
};

struct Container {
  std::shared_ptr<const ContainerImage> image;
  ImageUser user;                       // every command runs as this user
  std::string folder;                   // the absolute working folder of every command
  std::map<std::string, Mount> mounts;  // by path, so an outer one comes first
  std::vector<std::string> volumes;     // folders that are made where the image lacks them
  std::string here;                     // the real folder that is mounted read-only at kHereFolder
};

// Returns whether `path` is reserved for the machine, so that nothing can be mounted there.
// Requires an absolute path without dots.
bool is_machines_own(const std::string& path);

// As find_command(), but in the container, with its image's variables. The words {entrypoint} and
// {cmd} stand for those of the image.
SystemCommand find_command(const Container& container, const std::vector<std::string>& words,
                           TextsByName variables, const TextsByName& files,
                           const reading::Place& at);

}  // namespace quorate::sim::program
