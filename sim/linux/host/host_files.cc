#include "sim/linux/host/host_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <fstream>
#include <memory>
#include <sstream>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/host/shared_memo.h"
#include "sim/support/system/links.h"

namespace quorate::sim::program::host {

namespace {

namespace fs = std::filesystem;

// A note is one of these, followed by a path.
constexpr char kSeen = 's', kRead = 'r', kMissed = 'm';

struct View {
  std::unique_ptr<SharedMemo> notes;  // null: none are taken
  std::string hidden;
  std::vector<std::string> shown;
  std::optional<SeenFiles> packed;
  std::string root;                                   // of the pack's contents
  std::map<std::string, std::string> variables = {};  // those that were asked for
};

View& view() {
  static View own;
  return own;
}

void note(char what, const std::string& path) {
  if (view().notes) view().notes->get(what + path, [] { return std::string(); });
}

bool is_within(const std::string& path, const std::string& folder) {
  return (path + '/').starts_with(folder + '/');
}

bool is_hidden(const std::string& path) {
  const View& own = view();
  return !own.hidden.empty() && path.starts_with(own.hidden + '/') &&
         std::ranges::none_of(own.shown, [&](const std::string& shown) {
           return is_within(path, shown) || is_within(shown, path);
         });
}

std::optional<Status> real_status_of(const std::string& path) {
  struct stat real {};
  if (::lstat(path.empty() ? "/" : path.c_str(), &real) != 0 ||
      !(S_ISREG(real.st_mode) || S_ISDIR(real.st_mode) || S_ISLNK(real.st_mode)))
    return {};
  std::error_code unreadable;
  return Status{real.st_mode, real.st_ino, static_cast<std::uint64_t>(real.st_size), real.st_mtim,
                S_ISLNK(real.st_mode) ? fs::read_symlink(path, unreadable).string() : ""};
}

// Leaves no note of a file that is there.
std::optional<Status> peek_at(const std::string& path) {
  if (const std::optional<SeenFiles>& packed = view().packed) {
    const auto found = packed->files.find(path);
    return found == packed->files.end() ? std::nullopt : std::optional(found->second.status);
  }
  std::optional<Status> status = real_status_of(path);
  if (!status || !is_hidden(path)) return status;
  note(kMissed, path);
  return {};
}

// Where a path leads, as far as its files exist.
struct Walk {
  std::string reached;
  std::uint32_t mode = S_IFDIR;
  std::deque<fs::path> rest = {};
  std::vector<std::string> passed = {};

  void take_notes() const {
    for (const std::string& path : passed) note(kSeen, path);
  }
};

Walk walk_along(const fs::path& path) {
  Walk walk;
  const auto find_entry = [&walk](const std::string& folder,
                                  const std::string& name) -> std::optional<PathEntry> {
    const std::string next = folder + '/' + name;
    const std::optional<Status> status = peek_at(next);
    if (!status) return {};
    walk.passed.push_back(next);
    if (!S_ISLNK(status->mode)) walk.mode = status->mode;
    return PathEntry{status->mode, status->target};
  };
  ResolvedPath end = follow_links(fs::absolute(path.empty() ? "." : path), find_entry);
  walk.reached = std::move(end.reached);
  walk.rest = std::move(end.rest);
  return walk;
}

// 0 if it is missing. Then no note tells where it was looked for, such as in each folder of PATH.
std::uint32_t mode_at(const fs::path& path) {
  const Walk walk = walk_along(path);
  if (path.empty() || !walk.rest.empty()) return 0;
  walk.take_notes();
  return walk.mode;
}

}  // namespace

std::optional<Status> status_of(const std::string& path) {
  std::optional<Status> status = peek_at(path);
  if (status) note(kSeen, path);
  return status;
}

bool allows(const std::string& path, int wanted) {
  if (const std::optional<SeenFiles>& packed = view().packed) {
    const auto found = packed->files.find(path);
    return wanted != R_OK || found == packed->files.end() ||
           found->second.contents != SeenFiles::Contents::unreadable;
  }
  if (::access(path.empty() ? "/" : path.c_str(), wanted) == 0) return true;
  if (wanted == R_OK) note(kRead, path);
  return false;
}

std::vector<std::string> names_in(const std::string& folder) {
  std::vector<std::string> names;
  const std::string prefix = folder + '/';
  if (const std::optional<SeenFiles>& packed = view().packed) {
    for (auto file = packed->files.lower_bound(prefix);
         file != packed->files.end() && file->first.starts_with(prefix); ++file)
      if (file->first.find('/', prefix.size()) == prefix.npos)
        names.push_back(file->first.substr(prefix.size()));
    return names;
  }
  std::error_code unreadable;
  for (const fs::directory_entry& entry : fs::directory_iterator(prefix, unreadable))
    if (std::string name = entry.path().filename(); !is_hidden(prefix + name))
      names.push_back(std::move(name));
  std::ranges::sort(names);
  return names;
}

std::string stored_path(const std::string& path) { return view().root + path; }

std::string original_path(const std::string& stored) {
  const std::string& root = view().root;
  return !root.empty() && is_within(stored, root) ? stored.substr(root.size()) : stored;
}

std::string path_to_read(const std::string& path) {
  note(kRead, path);
  if (const std::optional<SeenFiles>& packed = view().packed)
    if (const auto found = packed->files.find(path);
        found != packed->files.end() && found->second.contents == SeenFiles::Contents::unread)
      throw CannotRun("the pack lacks the contents of " + path + ", which its run did not read");
  return stored_path(path);
}

fs::path resolved(const fs::path& path) {
  const Walk walk = walk_along(path);
  walk.take_notes();
  fs::path whole = walk.reached.empty() ? "/" : walk.reached;
  for (const fs::path& name : walk.rest) whole /= name;
  return whole.lexically_normal();
}

bool exists(const fs::path& path) { return mode_at(path) != 0; }
bool is_file(const fs::path& path) { return S_ISREG(mode_at(path)); }
bool is_folder(const fs::path& path) { return S_ISDIR(mode_at(path)); }

bool is_executable(const fs::path& path) {
  const std::uint32_t mode = mode_at(path);
  return S_ISREG(mode) && (mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
}

std::string contents_of(const fs::path& path, std::size_t most_bytes) {
  if (!is_file(path)) return {};
  const std::string file = resolved(path);
  std::string bytes(std::min<std::uint64_t>(peek_at(file).value_or(Status()).size, most_bytes), 0);
  std::ifstream in(path_to_read(file), std::ios::binary);
  bytes.resize(in.read(bytes.data(), std::ssize(bytes)).gcount());
  return bytes;
}

std::string search_path() {
  const char* const variable = std::getenv("PATH");
  return view().packed ? view().packed->search_path : variable == nullptr ? "" : variable;
}

std::optional<std::string> variable(const std::string& name) {
  if (view().packed) {
    const auto found = view().packed->variables.find(name);
    if (found == view().packed->variables.end()) return {};
    return found->second;
  }
  const char* const value = std::getenv(name.c_str());
  if (value == nullptr) return {};
  return view().variables[name] = value;
}

std::string home_folder() {
  if (view().packed) return view().packed->home_folder;
  const char* const variable = std::getenv("HOME");
  return variable != nullptr && *variable == '/' ? variable : "";
}

void take_notes(const std::string& hidden, const std::vector<std::string>& shown) {
  view() = {std::make_unique<SharedMemo>(), hidden, shown, {}, {}};
}

SeenFiles seen_files() {
  SeenFiles seen;
  seen.variables = view().variables;
  const auto add = [&seen](std::string path) {
    for (; !seen.files.contains(path); path.erase(path.empty() ? 0 : path.rfind('/'))) {
      const std::optional<Status> status = real_status_of(path);
      if (status) seen.files[path] = {*status};  // it may have gone since
      if (path.empty()) break;
    }
  };
  for (const std::string_view key : view().notes->keys()) {
    if (key.front() == kMissed) continue;
    const std::string path(key.substr(1));
    add(path);
    if (key.front() == kRead && seen.files.contains(path))
      seen.files[path].contents = ::access(path.c_str(), R_OK) == 0
                                      ? SeenFiles::Contents::read
                                      : SeenFiles::Contents::unreadable;
  }
  std::istringstream folders(search_path());
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const Walk walk = walk_along(folder);
        folder.starts_with('/') && walk.rest.empty() && seen.files.contains(walk.reached))
      seen.search_path += (seen.search_path.empty() ? "" : ":") + folder;
  if (seen.files.contains(walk_along(home_folder()).reached)) seen.home_folder = home_folder();
  return seen;
}

std::set<std::string> missed_files() {
  std::set<std::string> missed;
  for (const std::string_view key : view().notes->keys())
    if (key.front() == kMissed) missed.emplace(key.substr(1));
  return missed;
}

bool is_for_pack() { return view().notes || view().packed; }

bool is_from_pack() { return view().packed.has_value(); }

void replace_by(SeenFiles seen, const std::string& root) {
  view() = {{}, {}, {}, std::move(seen), root};
}

}  // namespace quorate::sim::program::host
