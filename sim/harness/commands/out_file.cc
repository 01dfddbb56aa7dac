#include "sim/harness/commands/out_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "sim/harness/commands/cli.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;

// Closes it, too. Returns errno; 0: it took all of the text.
int write_all(int fd, const std::string& text, bool syncs = false) {
  std::size_t written = 0;
  int error = 0;
  while (written < text.size() && error == 0) {
    const ssize_t count = ::write(fd, text.data() + written, text.size() - written);
    if (count >= 0)
      written += static_cast<std::size_t>(count);
    else if (errno != EINTR)
      error = errno;
  }
  if (syncs && error == 0 && ::fdatasync(fd) != 0 && errno != EINVAL) error = errno;
  if (::close(fd) != 0 && error == 0) error = errno;
  return error;
}

// In place: a device, a pipe, or a file in a folder that takes no new ones.
int write_into(const std::string& path, const std::string& text) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
  return fd < 0 ? errno : write_all(fd, text);
}

// Returns errno; 0: the file at that path has this text and no other.
int replace(const std::string& path, const std::string& text) {
  struct stat before {};
  const bool is_there = ::stat(path.c_str(), &before) == 0;
  if (is_there && !S_ISREG(before.st_mode)) return write_into(path, text);
  std::error_code none;
  const std::string target = is_there ? fs::canonical(path, none).string() : path;
  const std::string beside = target + "." + std::to_string(::getpid()) + ".partial";
  ::unlink(beside.c_str());  // left by a killed process: containers use the same ids again
  const int fd = ::open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
  if (fd < 0) return write_into(path, text);
  if (!is_there || sim::is_marked_as_result(target)) sim::mark_as_result(beside);
  // Whoever could read it before still can.
  const bool keeps_owner = !is_there || ::fchown(fd, before.st_uid, before.st_gid) == 0;
  if (is_there && keeps_owner) ::fchmod(fd, before.st_mode & 07777);
  int error = write_all(fd, text, /*syncs=*/true);
  if (error == 0 && std::rename(beside.c_str(), target.c_str()) != 0) error = errno;
  if (error != 0) ::unlink(beside.c_str());
  return error;
}

// Returns errno; 0: it seems so.
int can_write(const std::string& path) {
  std::error_code none;
  if (fs::is_directory(path, none)) return EISDIR;
  if (fs::exists(path, none)) return ::access(path.c_str(), W_OK) == 0 ? 0 : errno;
  const fs::path folder = fs::path(path).parent_path();
  return ::access(folder.empty() ? "." : folder.c_str(), W_OK | X_OK) == 0 ? 0 : errno;
}

bool names_stream(const std::string& path) {
  std::error_code none;
  return path == "-" || path.starts_with("/dev/std") || path.starts_with("/dev/fd/") ||
         path.starts_with("/proc/") || fs::is_other(path, none);
}

std::string reason(int error) { return std::generic_category().message(error); }

}  // namespace

OutFile::OutFile(const std::string& option, const std::string& path,
                 const std::vector<std::string>& others)
    : option_(option), path_(path) {
  for (const std::string& other : others) {
    std::error_code none_there;
    if (path == other || fs::equivalent(path, other, none_there))
      throw BadInput(option + ": " + path + " is named twice: what it holds would be lost");
  }
  if (is_standard_output()) return;
  if (const int error = can_write(path); error != 0)
    throw BadInput(option + ": can't write " + path + ": " + reason(error));
}

bool OutFile::is_stream() const { return names_stream(path_); }

bool OutFile::close() {
  const std::string text = std::exchange(text_, {}).str();
  return is_standard_output() ? print(text) : write_file(option_, path_, text);
}

bool write_file(const std::string& option, const std::string& path, const std::string& text) {
  const int error = replace(path, text);
  if (error != 0) complain(option + ": " + path + " could not be written whole: " + reason(error));
  return error == 0;
}

void remove_old_file(const std::string& option, const std::string& path, std::string_view mark) {
  constexpr std::size_t kHeadBytes = 200;
  std::error_code none;
  if (names_stream(path) || !fs::is_regular_file(path, none)) return;
  std::string head(kHeadBytes, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  if (head.find(mark) == head.npos) return;
  // A link stays, and so does a file in a folder that can't be changed: these are emptied.
  if (!fs::is_symlink(path, none) && ::unlink(path.c_str()) == 0) return;
  if (const int error = write_into(path, ""); error != 0)
    throw BadInput(option + ": can't replace " + path + ": " + reason(error));
}

void check_is_svg(const std::string& path) {
  const std::size_t dot = std::min(path.find_last_of("./"), path.size());
  for (const std::string_view other :
       {".png", ".jpg", ".jpeg", ".gif", ".webp", ".bmp", ".tiff", ".pdf", ".ps"})
    if (path.size() - dot == other.size() && sim::contains_ignoring_case(path.substr(dot), other))
      throw BadInput("--picture: " + path +
                     ": a picture is written as SVG, which browsers show; "
                     "name it " +
                     path.substr(0, dot) + ".svg");
}

void make_folder(const std::string& option, const std::string& path) {
  std::error_code error, none;
  sim::create_result_folder(path, error);
  if (!fs::is_directory(path, none))
    throw BadInput(option + ": can't make the folder " + path + ": " + error.message());
  if (::access(path.c_str(), W_OK | X_OK) != 0)
    throw BadInput(option + ": can't write into the folder " + path);
}

}  // namespace quorate::cli
