#include "core/posix/discarded_bytes.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "core/base/fd.h"
#include "core/posix/posix_error.h"
#include "core/posix/small_file.h"

namespace quorate {

namespace {

constexpr const char* kSpareList = "discarded.spare";  // a name on each line

std::string spare_names(const std::string& folder) {
  std::ifstream list(folder + "/" + kSpareList);
  std::string names;
  for (std::string name; std::getline(list, name);) names += name + '\n';
  return names;
}

std::string line_for(const std::string& path) { return path.substr(path.rfind('/') + 1) + '\n'; }

// Returns whether `to` has the whole range durably. Otherwise errno says why not.
bool copy_range(int from, ByteCount begin, ByteCount end, int to) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 20;
  std::string piece(kPieceBytes, '\0');
  for (std::uint64_t at = begin.value(); at < end.value();) {
    const std::size_t wanted = std::min<std::uint64_t>(kPieceBytes, end.value() - at);
    const ssize_t got = ::pread(from, piece.data(), wanted, static_cast<off_t>(at));
    const ssize_t put = got > 0 ? ::write(to, piece.data(), static_cast<std::size_t>(got)) : got;
    if (put <= 0) return false;
    at += static_cast<std::uint64_t>(put);
  }
  return ::fsync(to) == 0;
}

}  // namespace

std::string save_discarded(const std::string& folder, int log_fd, ByteCount begin, ByteCount end,
                           bool is_spare) {
  if (!is_spare) keep_all_discarded(folder);  // The list may still have the new copy's name.
  const std::string first = folder + "/discarded-" + std::to_string(begin.value());
  std::string path = first;
  for (int nth = 2; is_there(path); ++nth) path = first + "." + std::to_string(nth);
  const std::string draft = folder + "/discarded.new";
  const std::string what =
      "the " + std::to_string((end - begin).value()) + " bytes that are truncated from the log ";
  const Fd file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file || !copy_range(log_fd, begin, end, file.get()) ||
      std::rename(draft.c_str(), path.c_str()) != 0) {
    const int error = errno;
    ::unlink(draft.c_str());
    return what + "could not be saved: " + errno_text(error);
  }
  if (is_spare) write_whole(folder, kSpareList, spare_names(folder) + line_for(path));
  const Fd directory(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (directory) ::fsync(directory.get());
  return what + "are saved in " + path + ". Remove that file once the cluster has recovered";
}

std::vector<std::string> list_discarded(const std::string& folder) {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator file(folder, error), end; file != end;
       file.increment(error))
    if (file->path().filename().string().starts_with("discarded-")) paths.push_back(file->path());
  std::ranges::sort(paths);
  return paths;
}

std::vector<std::string> remove_spare_discarded(const std::string& folder) {
  const std::string spare = spare_names(folder);
  std::vector<std::string> removed;
  if (spare.empty()) return removed;
  for (const std::string& path : list_discarded(folder))
    if (spare.contains(line_for(path)) && ::unlink(path.c_str()) == 0) removed.push_back(path);
  keep_all_discarded(folder);
  return removed;
}

void keep_all_discarded(const std::string& folder) {
  ::unlink((folder + "/" + kSpareList).c_str());
}

}  // namespace quorate
