#include "core/posix/data_folder.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <sstream>

#include "core/base/fd.h"
#include "core/log/record_format.h"
#include "core/posix/log_file.h"
#include "core/posix/monotonic_clock.h"
#include "core/posix/posix_error.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/facts.h"

namespace quorate {

namespace {

// Up to `most` bytes from the file's beginning; nothing where there is none.
std::string head_of(const std::string& path, std::size_t most) {
  const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd && errno != ENOENT) throw_errno("the file " + path);
  std::string head(most, '\0');
  const ssize_t count = fd ? ::pread(fd.get(), head.data(), most, 0) : 0;
  if (count < 0) throw_errno("reading " + path);
  head.resize(static_cast<std::size_t>(count));
  return head;
}

// Can a record begin so, or one whose bytes have not reached the disk?
bool may_be_record(const std::string& head) {
  if (head.size() < record_format::kPrefix) return true;
  const std::size_t size = claimed_size(as_bytes(head));
  // Programs, too, have a small number where a record has its length.
  const Byte op = head.size() > record_format::kOp ? as_bytes(head)[record_format::kOp] : Byte{};
  return head.find_first_not_of('\0') >= record_format::kPrefix ||
         (size >= record_format::kFixed && size <= record_format::kMaxRecord &&
          op <= static_cast<Byte>(kLastOp));
}

void require_log(const std::string& path) {
  if (may_be_record(head_of(path, record_format::kOp + 1))) return;
  const LogFile log = read_log_file(path);
  WalRecovery found;
  log.recover(found);
  if (!log.begin.is_none() || found.unknown_at || found.torn_bytes.value() < log.bytes.size())
    return;
  throw PosixError("the file " + path + " is no log: there is no record in its " +
                   std::to_string(log.bytes.size()) + " bytes. It is left as it is");
}

// Whole, and lasting; or not at all, also not as it was before.
void write_whole(const std::string& folder, const std::string& name, const std::string& text) {
  const std::string path = folder + "/" + name;
  const std::string draft = path + ".new";
  Fd fd(::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  const bool is_written =
      fd && ::write(fd.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
  if (!is_written || ::fsync(fd.get()) != 0 || std::rename(draft.c_str(), path.c_str()) != 0) {
    ::unlink(draft.c_str());
    ::unlink(path.c_str());
    return;
  }
  fd = Fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd) ::fsync(fd.get());
}

std::string member_text(NodeId id, std::uint64_t cluster) {
  return "node " + std::to_string(id.value()) + " cluster " + std::to_string(cluster) + "\n";
}

// Another than before, and not 0.
std::uint64_t drawn_origin(std::uint64_t before) {
  const auto process = static_cast<std::uint64_t>(::getpid());
  std::uint64_t origin = 0;
  while (origin == 0 || origin == before)
    origin = origin_of((static_cast<std::uint64_t>(moment().us()) ^ (process << 32)) *
                       0x9E3779B97F4A7C15U);
  return origin;
}

}  // namespace

void note_member(const std::string& folder, NodeId id, std::uint64_t cluster) {
  write_whole(folder, "member", member_text(id, cluster));
}

void require_kept_log(const std::string& folder) {
  struct stat status {};
  const auto is_there = [&](const char* name) {
    return ::stat((folder + name).c_str(), &status) == 0 || errno != ENOENT;
  };
  if (!is_there("/member") || is_there("/log")) return;
  throw PosixError(
      "the data folder " + folder +
      " has lost its log, and with it what this member had acknowledged. Put a copy of "
      "another member's `log` there, of the one whose last_lsn is the highest (INFO), "
      "and remove `member`; or remove `member` alone, to begin anew all the same");
}

std::uint64_t claim_folder(const std::string& folder, const NodeConfig& node) {
  require_log(folder + "/log");
  const std::string text = head_of(folder + "/member", 100);
  std::istringstream known(text);
  std::string word;
  std::uint32_t id = 0;
  std::uint64_t cluster = 0;
  known >> word >> id >> word >> cluster;
  const bool is_known = !text.empty();
  if (is_known && text != member_text(NodeId(id), cluster))
    throw PosixError("the file " + folder +
                     "/member can't be read by this release, and is left as it is: start the "
                     "member with the release that wrote it, or remove the file");
  const std::string what = "the data folder " + folder;
  if (is_known && without_origin(cluster) != node.cluster)
    throw PosixError(what + " is of a cluster that has " + difference(cluster, node.cluster) +
                     ": a log stays with the cluster and the rules that it began with. To change "
                     "them all the same, stop every member and remove its file `member`");
  if (is_known && id != node.id.value())
    throw PosixError(what + " is that of " + node_name(NodeId(id), node.profile) + ", not of " +
                     node_name(node.id, node.profile));
  // Whatever origin there was, its log is gone.
  const bool begins = node.is_leader() && head_of(folder + "/log", 1).empty();
  if (is_known && !begins) return cluster;
  cluster = node.cluster | (begins ? drawn_origin(origin_of(cluster)) << kOriginAt : 0);
  note_member(folder, node.id, cluster);
  return cluster;
}

}  // namespace quorate
