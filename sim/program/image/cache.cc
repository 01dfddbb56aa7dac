#include "sim/program/image/cache.h"

#include <cstdlib>
#include <cstring>

#include "core/base/bad_input.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

[[noreturn]] void complain_of_cache(const fs::path& folder, const std::string& cause) {
  throw BadInput("can't make its cache " + folder.string() + ": " + cause +
                 "; QUORATE_CACHE names another folder");
}

fs::path make_scratch_folder() {
  std::string path = make_cache("scratch") / "XXXXXX";
  if (::mkdtemp(path.data()) == nullptr) complain_of_cache(path, std::strerror(errno));
  return path;
}

}  // namespace

fs::path cache_folder() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return fs::path(value == nullptr ? "" : value);
  };
  return !variable("QUORATE_CACHE").empty()    ? variable("QUORATE_CACHE")
         : !variable("XDG_CACHE_HOME").empty() ? variable("XDG_CACHE_HOME") / "quorate"
                                               : variable("HOME") / ".cache/quorate";
}

fs::path make_cache(const char* part) {
  const fs::path folder = cache_folder() / part;
  std::error_code error;
  // Images may have secrets.
  if (fs::create_directories(folder, error)) fs::permissions(folder, fs::perms::owner_all, error);
  if (error) complain_of_cache(folder, error.message());
  return fs::canonical(folder);
}

ScratchFolder::ScratchFolder() : path(make_scratch_folder()) {}

ScratchFolder::~ScratchFolder() {
  std::error_code none;
  fs::remove_all(path, none);
}

}  // namespace quorate::sim::program
