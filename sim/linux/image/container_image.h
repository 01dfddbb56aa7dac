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
  // What a folder that anybody has unpacked can't hold itself.
  struct Attributes {
    FileOwner owner;
    std::uint32_t permissions = 0;
  };
  using AttributesByPath = std::map<std::string, Attributes, std::less<>>;

  // Takes the fields below from the JSON of the OCI's "image configuration". Throws BadInput.
  void configure(const reading::JsonValue& configuration);
  // Where the host has the file at that absolute path of the image, whose links lead only within
  // the image. Empty: there is none.
  std::string real_path(const std::string& path) const;

  std::string name;  // as the system file has it
  std::string root;  // absolute, and without links
  // Any other file belongs to root, and has the permissions of the real one.
  AttributesByPath attributes;
  std::string unreadable;  // the path of a file that this user can't read; empty: there is none

  std::vector<std::string> entrypoint, cmd, health_check;  // words
  std::vector<std::string> environment;                    // NAME=VALUE
  std::vector<std::string> volumes;
  std::string working_folder, user;
  int stop_signal = SIGTERM;
};

// The command of a health check such as ["CMD-SHELL", "pg_isready"]. Empty: there is none.
std::vector<std::string> health_check_of(const reading::JsonValue* test);

}  // namespace quorate::sim::program
