#include "sim/store/real/own_folder.h"

#include <sys/vfs.h>

#include <cstdlib>
#include <filesystem>

#include "core/posix/posix_error.h"

namespace quorate::cli {

namespace fs = std::filesystem;

std::string folder_for_temporary_files() {
  const char* const named = std::getenv("TMPDIR");
  return named == nullptr || *named == '\0' ? "/tmp" : named;
}

OwnFolder::OwnFolder(const std::string& name, const std::string& within) {
  const std::string base = within.empty() ? folder_for_temporary_files() : within;
  path_ = base + "/" + name + "_XXXXXX";
  if (::mkdtemp(path_.data()) == nullptr) throw_errno("a folder for temporary files in " + base);
}

OwnFolder::~OwnFolder() {
  if (keeps_) return;
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

std::string file_system_of(const std::string& folder) {
  struct statfs status {};
  if (::statfs(folder.c_str(), &status) != 0) return "";
  switch (static_cast<unsigned long>(status.f_type)) {  // linux/magic.h
    case 0xEF53: return "ext4";
    case 0x58465342: return "xfs";
    case 0x9123683E: return "btrfs";
    case 0x01021994: return "tmpfs, where a sync costs nothing";
    case 0x794C7630: return "overlayfs";
    case 0x6969: return "nfs";
    case 0x2FC12FC1: return "zfs";
    default: return "";
  }
}

}  // namespace quorate::cli
