#include "sim/program/recorded/call_class.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cctype>

namespace quorate::sim::program {

namespace {

constexpr long kWritingCalls[] = {SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_pwritev2};
constexpr long kOtherDescriptorCalls[] = {SYS_fsync,     SYS_fdatasync, SYS_ftruncate,
                                          SYS_fallocate, SYS_sendto,    SYS_sendmsg};

struct PathCall {
  long number;
  std::size_t path;    // its place among the arguments
  bool opens = false;  // the flags follow the path
};
constexpr PathCall kPathCalls[] = {{SYS_open, 0, true}, {SYS_openat, 1, true}, {SYS_creat, 0},
                                   {SYS_mkdir, 0},      {SYS_mkdirat, 1},      {SYS_rename, 0},
                                   {SYS_renameat, 1},   {SYS_renameat2, 1},    {SYS_unlink, 0},
                                   {SYS_unlinkat, 1},   {SYS_rmdir, 0},        {SYS_truncate, 0},
                                   {SYS_link, 0},       {SYS_linkat, 1}};

}  // namespace

bool CallClass::is_sync() const {
  return is_on_file() && (number == SYS_fsync || number == SYS_fdatasync);
}

bool CallClass::is_write() const {
  return is_on_file() && std::ranges::contains(kWritingCalls, number);
}

std::set<long> calls_with_objects() {
  std::set<long> all(std::begin(kWritingCalls), std::end(kWritingCalls));
  all.insert(std::begin(kOtherDescriptorCalls), std::end(kOtherDescriptorCalls));
  for (const PathCall& call : kPathCalls) all.insert(call.number);
  return all;
}

std::string file_of_call(long number, const Caller& caller) {
  const auto* const call = std::ranges::find(kPathCalls, number, &PathCall::number);
  if (call != std::end(kPathCalls)) {
    const std::string path = caller.text_at(caller.argument(call->path));
    const bool walks = number == SYS_unlinkat && !path.starts_with('/');  // as `rm -r` does
    const std::string folder = walks ? caller.path_of(static_cast<int>(caller.argument(0))) : "";
    return folder.empty() ? path : folder + '/' + path;
  }
  static const std::set<long> kKnown = calls_with_objects();
  return kKnown.contains(number) ? caller.path_of(static_cast<int>(caller.argument(0))) : "";
}

CallClass classify(long number, const Caller& caller) {
  using enum CallClass::Object;
  static const std::set<long> kKnown = calls_with_objects();
  if (!kKnown.contains(number)) return {number};
  std::string path;
  const auto* const call = std::ranges::find(kPathCalls, number, &PathCall::number);
  if (call == std::end(kPathCalls)) {
    const auto descriptor = static_cast<int>(caller.argument(0));
    path = caller.path_of(descriptor);
    if (const Party peer = path.empty() ? caller.peer_of(descriptor) : 0)
      return {number, is_client(peer) ? client : node};
  } else if (!call->opens || (caller.argument(call->path + 1) & (O_CREAT | O_TRUNC)) != 0) {
    path = caller.text_at(caller.argument(call->path));
  }
  if (path.empty() || path.starts_with("/dev/") || path.starts_with("/proc/")) return {number};
  return {number, file, path_pattern(path)};
}

std::string path_pattern(std::string_view path) {
  if (const std::string_view data = "/data/"; path.starts_with(data))
    path.remove_prefix(data.size());
  std::string pattern;
  while (!path.empty()) {
    const auto word = path.substr(0, std::max<std::size_t>(path.find_first_of("/.-_"), 1));
    const auto has = [word](int (*is_of_kind)(int)) {
      return std::ranges::any_of(word, [&](unsigned char one) { return is_of_kind(one) != 0; });
    };
    const bool is_hex =
        pattern.ends_with('.') && word != "db" && word.find_first_not_of("abcdef") == word.npos;
    pattern += has(::isdigit) || is_hex || (has(::isupper) && has(::islower)) ? "*" : word;
    path.remove_prefix(word.size());
  }
  return pattern;
}

}  // namespace quorate::sim::program
