// A container image: a folder with its files, and what its configuration says.
#pragma once

#include <csignal>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// The limits of an image, for all its layers together.
inline constexpr std::uint64_t kMostImageBytes = std::uint64_t{8} << 30;
inline constexpr std::uint64_t kMostImageFiles = 1'000'000;

struct FileOwner {
  std::uint32_t user = 0, group = 0;
  bool operator==(const FileOwner&) const = default;
};

struct ContainerImage {
  // A file's metadata, which can't always be stored on disk when an ordinary user unpacks an image.
  struct Attributes {
    FileOwner owner;
    std::uint32_t permissions = 0;
  };
  using AttributesByPath = std::map<std::string, Attributes, std::less<>>;

  // Takes the fields below from the JSON of the OCI's "image configuration". Throws BadInput.
  void configure(const reading::JsonValue& configuration);
  // Returns the host's path for the absolute `path` in the image, or "" if there is no such file.
  // Links are resolved within the image.
  std::string real_path(const std::string& path) const;

  std::string name;  // as written in the system file
  std::string root;  // absolute, and without links
  // A file that is not listed here belongs to root, and has the permissions of the real file.
  AttributesByPath attributes;
  std::string unreadable;  // the path of a file that this user can't read; empty: there is none

  std::vector<std::string> entrypoint, cmd, health_check;  // commands, split into words
  std::vector<std::string> environment;                    // NAME=VALUE
  std::vector<std::string> volumes;
  std::string working_folder, user;
  int stop_signal = SIGTERM;
};

// The command of a health check such as ["CMD-SHELL", "pg_isready"]. Empty: there is none.
std::vector<std::string> health_check_of(const reading::JsonValue* test);

}  // namespace quorate::sim::program
