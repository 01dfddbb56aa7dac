#include "core/posix/data_folder.h"

#include <unistd.h>

#include "core/log/log_walk.h"
#include "core/log/record_format.h"
#include "core/posix/log_file.h"
#include "core/posix/posix_error.h"
#include "core/posix/small_file.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/facts.h"

namespace quorate {

namespace {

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
  if (!log.begin.is_none() || is_unknown_record(log.bytes) || has_record({log.begin, log.bytes}))
    return;
  throw PosixError("the file " + path + " is not a log: there is no record in its " +
                   std::to_string(log.bytes.size()) + " bytes. It is left as it is");
}

bool is_claimed(const std::string& folder) { return is_there(folder + "/member"); }

Claim read_claim(const std::string& folder) {
  const std::string path = folder + "/member";
  const MemberFile file = read_member_file(folder);
  if (file.state == MemberFile::State::intact) return file.claim;
  if (file.state == MemberFile::State::newer)
    throw PosixError("the file " + path +
                     " can't be read by this release, and is left as it is: start the member "
                     "with the release that wrote it, or remove the file");
  // Without both files, nothing would show that the log may be damaged as well.
  if (!is_there(folder + "/durable"))
    throw PosixError("the file " + path +
                     " is corrupted, and `durable` is gone, so the log can't be trusted. Move the "
                     "folder's files away, and start the member with --rejoin");
  throw PosixError("the file " + path +
                   " is corrupted. It only says whose folder this is: if the folder is this "
                   "member's, remove the file and start the member again");
}

const char* advice_for(const NodeConfig& claimed, const NodeConfig& wanted) {
  if (claimed.profile != wanted.profile || claimed.cluster != wanted.cluster)
    return "If the folder is a leftover, move it away";
  return "To change the rules on purpose, see \"Changing the rules\" in the manual's "
         "store/cluster.md";
}

void require_own(const std::string& folder, const Claim& claim, const NodeConfig& node) {
  const std::string what = "the data folder " + folder;
  const std::string unless = claim.has_crc ? "" : " (or its file `member` is corrupted)";
  if (claim.cluster == kServedCluster)
    throw PosixError(what + " belongs to a program that calls serve()" + unless +
                     ": check `data` in the cluster file");
  if (without_origin(claim.cluster) != node.cluster)
    throw PosixError(what + " belongs to a cluster that has " +
                     difference(claim.cluster, node.cluster) + unless +
                     ": a log stays with the cluster and the rules that it began with. Check the "
                     "cluster file, and this member's `data` in it. " +
                     advice_for(rules_of(claim.cluster), rules_of(node.cluster)));
  if (claim.id != node.id)
    throw PosixError(what + " belongs to " + node_name(claim.id, node.profile) + ", not to " +
                     node_name(node.id, node.profile) + unless +
                     ": check --id, and `data` in the cluster file");
}

}  // namespace

void note_member(const std::string& folder, NodeId id, std::uint64_t cluster) {
  if (!write_member_file(folder, id, cluster)) ::unlink((folder + "/member").c_str());
}

void require_kept_log(const std::string& folder) {
  if (!is_claimed(folder) || is_there(folder + "/log")) return;
  throw PosixError("the data folder " + folder +
                   " has lost its log, and with it what this member had acknowledged. Start the "
                   "member with --rejoin, so that it recovers the log from the others");
}

std::optional<Claim> find_claim(const std::string& folder, const NodeConfig& node) {
  if (!is_claimed(folder)) {
    require_log(folder + "/log");
    return {};
  }
  const Claim claim = read_claim(folder);
  require_own(folder, claim, node);
  return claim;
}

void claim_folder(const std::string& folder, const std::optional<Claim>& found,
                  const NodeConfig& node) {
  if (!found || found->cluster != node.cluster)
    note_member(folder, node.id, node.cluster);
  else if (!found->has_crc)
    write_member_file(folder, node.id, node.cluster);
}

}  // namespace quorate
