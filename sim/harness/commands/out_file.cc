#include "sim/harness/commands/out_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "sim/harness/commands/cli.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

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
int write_into(const std::string& path, const std::string& text, int mode = O_TRUNC) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | mode | O_CLOEXEC, 0666);
  return fd < 0 ? errno : write_all(fd, text);
}

bool is_file_of(int descriptor, const std::string& path) {
  struct stat named {
  }, opened{};
  return ::stat(path.c_str(), &named) == 0 && ::fstat(descriptor, &opened) == 0 &&
         S_ISREG(named.st_mode) && named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}

// A stream may lead to a regular file, such as the log of a job. An output is added to that.
bool names_stream(const std::string& path) {
  std::error_code none;
  return takes_standard_output(path) || path.starts_with("/dev/std") ||
         path.starts_with("/dev/fd/") || path.starts_with("/proc/") || fs::is_other(path, none);
}

// Returns errno; 0: the file at that path has this text and no other.
int replace(const std::string& path, const std::string& text) {
  if (is_file_of(STDERR_FILENO, path)) return write_all(::dup(STDERR_FILENO), text);
  if (names_stream(path)) return write_into(path, text, O_APPEND);
  const sim::DeferredInterrupts interrupts;
  struct stat before {};
  const bool is_there = ::stat(path.c_str(), &before) == 0;
  std::error_code none;
  if (is_there ? !S_ISREG(before.st_mode) : fs::is_symlink(path, none))
    return write_into(path, text);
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

std::string reason(int error) { return std::generic_category().message(error); }

bool is_among(const std::string& path, const std::vector<std::string>& others) {
  std::error_code none;
  const fs::path resolved = fs::weakly_canonical(fs::absolute(path, none), none);
  return std::ranges::any_of(others, [&](const std::string& other) {
    if (path == other || fs::equivalent(path, other, none)) return true;
    return !resolved.empty() && resolved == fs::weakly_canonical(fs::absolute(other, none), none);
  });
}

// Returns whether a write to `path` would replace any bytes.
bool has_contents(const std::string& path) {
  std::error_code none;
  return !names_stream(path) && fs::is_regular_file(path, none) && !fs::is_empty(path, none);
}

bool is_of_kind(const OutputKind& kind, const std::string& path) {
  constexpr std::size_t kHeadBytes = 1 << 20;
  std::string head(kHeadBytes, '\0');
  head.resize(static_cast<std::size_t>(
      std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head)).gcount()));
  head = sim::reading::with_plain_lines(head);
  return head == "\n" || sim::LinePattern(kind.beginning).is_in(head);  // `echo >FILE` gives that
}

// Empty if nothing of the user's would be lost.
std::string objection_to_replacing(const OutputKind& kind, const std::string& path) {
  if (!has_contents(path) || is_of_kind(kind, path)) return {};
  return kind.option + (": " + reports::printable(path)) + " is there, and is not " + kind.noun +
         ", so it is left as it is; name another place for the output";
}

}  // namespace

bool takes_standard_output(const std::string& path) {
  return path == "-" || is_file_of(STDOUT_FILENO, path);
}

void check_output(const OutputKind& kind, const std::string& path,
                  const std::vector<std::string>& others) {
  const std::string option = kind.option;
  if (is_among(path, others))
    throw BadInput(option + ": " + path + " is named twice: what it holds would be lost");
  if (takes_standard_output(path)) return;
  if (const int error = can_write(path); error != 0)
    throw BadInput(option + ": can't write " + path + ": " + reason(error));
  if (const std::string objection = objection_to_replacing(kind, path); !objection.empty())
    throw BadInput(objection);
}

OutFile::OutFile(const OutputKind& kind, std::string path, const std::vector<std::string>& others)
    : kind_(kind), path_(std::move(path)) {
  check_output(kind_, path_, others);
}

bool OutFile::is_stream() const { return names_stream(path_); }

bool OutFile::close() { return write_output(kind_, path_, std::exchange(text_, {}).str()); }

bool may_replace(const OutputKind& kind, const std::string& path) {
  const std::string objection = objection_to_replacing(kind, path);
  if (!objection.empty()) complain(objection);
  return objection.empty();
}

bool write_output(const OutputKind& kind, const std::string& path, const std::string& text) {
  if (takes_standard_output(path)) return print(text);
  return may_replace(kind, path) && write_file(kind.option, path, text);
}

bool write_file(const std::string& option, const std::string& path, const std::string& text) {
  const int error = replace(path, text);
  if (error != 0) complain(option + ": " + path + " could not be written whole: " + reason(error));
  return error == 0;
}

void remove_old_output(const OutputKind& kind, const std::string& path,
                       const std::vector<std::string>& inputs) {
  if (!has_contents(path) || !is_of_kind(kind, path) || is_among(path, inputs)) return;
  std::error_code none;
  // A link stays, and so does a file in a folder that can't be changed: these are emptied.
  if (!fs::is_symlink(path, none) && ::unlink(path.c_str()) == 0) return;
  if (const int error = write_into(path, ""); error != 0)
    throw BadInput(kind.option + (": can't replace " + path) + ": " + reason(error));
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
