#include "sim/support/system/installation.h"

#include <filesystem>
#include <optional>

#include "core/base/config/config.h"

namespace quorate::sim {

namespace {

std::filesystem::path folder_of_program() {
  std::error_code none;
  return std::filesystem::read_symlink("/proc/self/exe", none).parent_path();
}

// Returns the folder `share` of the prefix in which this program is installed.
std::optional<std::filesystem::path> share_beside_program() {
  const std::filesystem::path share = folder_of_program().parent_path() / "share";
  std::error_code none;
  if (!std::filesystem::is_directory(share / "quorate/scenarios", none)) return std::nullopt;
  return share;
}

}  // namespace

std::string scenario_folder(bool only_installed) {
  if (const auto share = share_beside_program()) return *share / "quorate/scenarios";
  std::error_code none;
  const std::filesystem::path sources =
      std::filesystem::read_symlink(folder_of_program() / "quorate-scenarios", none);
  if (!only_installed && std::filesystem::is_directory(sources, none)) return sources;
  return QUORATE_DATA_FOLDER "/scenarios";
}

std::string manual_folder() {
  if (const auto share = share_beside_program()) return *share / "doc/quorate";
  return QUORATE_PAGES_FOLDER;
}

}  // namespace quorate::sim
