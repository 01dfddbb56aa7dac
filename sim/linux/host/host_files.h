// The host's files, as seen by programs and by the code that prepares their runs.
//
// Usually these are the real files. A *pack* is an archive of a failure with the files that its run
// read. While a pack is made, each access is recorded; while one is replayed, its files replace the
// real ones. Unless a function says otherwise, paths are those of the host that made the pack, and
// relative paths start at the working folder.
#pragma once

#include <cstdint>
#include <ctime>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace quorate::sim::program::host {

// The status of a regular file, a folder or a symbolic link. Other kinds of file are invisible.
struct Status {
  std::uint32_t mode = 0;
  std::uint64_t inode = 0, size = 0;
  timespec modified = {};
  std::string target = {};  // set for a symbolic link
};

// ---- for absolute paths with no links among their folders; the root is ""

std::optional<Status> status_of(const std::string& path);
std::vector<std::string> names_in(const std::string& folder);  // sorted
// Returns whether the caller has the permission `wanted`: R_OK or X_OK. A pack knows only the
// first.
bool allows(const std::string& path, int wanted);
// Convert between a path of the original host and the path at which this process finds the file.
std::string stored_path(const std::string& path);
std::string original_path(const std::string& stored);
// Returns stored_path(), and records a read. Throws CannotRun if a pack lacks the file's contents.
std::string path_to_read(const std::string& path);

// ---- for any path; links are followed

// Like std::filesystem::weakly_canonical(), but always absolute.
std::filesystem::path resolved(const std::filesystem::path& path);
bool exists(const std::filesystem::path& path);
bool is_file(const std::filesystem::path& path);
bool is_folder(const std::filesystem::path& path);
bool is_executable(const std::filesystem::path& path);  // a regular file with any execute bit
// Returns up to `most_bytes` of the file, or "" unless `path` is a readable regular file.
std::string contents_of(const std::filesystem::path& path, std::size_t most_bytes = SIZE_MAX);

// The caller's PATH.
std::string search_path();
// The caller's HOME; empty unless that is an absolute path.
std::string home_folder();
// One of the caller's variables, unless it is unset. A pack has those that were asked for.
std::optional<std::string> variable(const std::string& name);

// ---- packs

// The files that have been looked at, and the folders above them.
struct SeenFiles {
  enum class Contents : std::uint8_t { unread, read, unreadable };
  struct File {
    Status status;
    Contents contents = Contents::unread;
  };

  std::map<std::string, File> files;                  // by path
  std::string search_path;                            // the folders of PATH that are among `files`
  std::string home_folder = {};                       // empty unless it is among `files`
  std::map<std::string, std::string> variables = {};  // those that variable() has returned
};

// From now on, this process and its forks record the files that they access. Within the folder
// `hidden` they see only the paths in `shown`, and the folders above those.
void take_notes(const std::string& hidden = {}, const std::vector<std::string>& shown = {});
// These two require an earlier take_notes().
SeenFiles seen_files();
std::set<std::string> missed_files();  // the hidden files that were looked up

// Replaces the host's files by `seen`. The folder `root` has the contents of those that were read.
void replace_by(SeenFiles seen, const std::string& root);

// Whether take_notes() or replace_by() has been called.
bool is_for_pack();
// Whether replace_by() has been called.
bool is_from_pack();

}  // namespace quorate::sim::program::host
