#include "core/protocol/facts.h"

#include "core/protocol/cluster_number.h"
#include "core/protocol/effects.h"
#include "core/protocol/founding.h"
#include "core/protocol/links.h"
#include "core/protocol/rules.h"
#include "core/wire/message.h"

namespace quorate {

namespace {

std::string records_text(Lsn first, std::uint64_t last) {
  if (first.value() == last) return "record " + lsn_text(first);
  return "records LSN=" + std::to_string(first.value()) + ".." + std::to_string(last);
}

std::string acks_text(std::uint64_t acks) {
  return std::to_string(acks) + (acks == 1 ? " ack" : " acks");
}

// "is empty", or where it ends.
std::string end_text(Lsn last, std::uint64_t generation) {
  if (last.is_none()) return "is empty";
  return "ends at " + lsn_text(last) + " of generation " + std::to_string(generation);
}

std::string shipped_text(const Fact& fact, Profile profile) {
  if (fact.a < fact.lsn.value())
    return "asks " + node_name(fact.peer, profile) + " whether their logs match up to " +
           lsn_text(fact.lsn.prev());
  return "shipped " + records_text(fact.lsn, fact.a) + " to " + node_name(fact.peer, profile) +
         ", waiting for " +
         (profile == Profile::ack_quorum ? "quorum (Q=" + std::to_string(fact.b) + ")"
                                         : acks_text(fact.b));
}

// Each follower acknowledges LSN=0 when it connects: that counts for no record.
std::string counted_text(const Fact& fact, Profile profile) {
  const std::string text =
      "counted ack " + lsn_text(fact.lsn) + " from " + node_name(fact.peer, profile);
  return fact.lsn.is_none() ? text : text + ", " + acks_text(fact.b) + " so far";
}

std::string ack_text(const Fact& fact) {
  switch (static_cast<AckStatus>(fact.a)) {
    case AckStatus::success: return "ack " + lsn_text(fact.lsn) + " status=OK";
    case AckStatus::crc_failure:
      return "ack " + lsn_text(fact.lsn) + " status=CRC_FAILURE: it arrived corrupted";
    case AckStatus::mismatch:
      return "ack " + lsn_text(fact.lsn) + " status=MISMATCH: asks for the records after it";
    case AckStatus::no_space:
      return "ack " + lsn_text(fact.lsn) + " status=NO_SPACE: the disk is full";
  }
  return "ack " + lsn_text(fact.lsn) + " status=?";
}

std::string refusal_text(const Fact& fact, Profile profile) {
  const std::string what =
      "ignored ack " + lsn_text(fact.lsn) + " from " + node_name(fact.peer, profile);
  switch (static_cast<AckRefusal>(fact.a)) {
    case AckRefusal::duplicate: return what + ": a duplicate";
    case AckRefusal::stale_generation: return what + ": it is from an earlier generation";
    case AckRefusal::foreign: return what + ": another node sent it";
    case AckRefusal::never_shipped: return what + ": that record was never shipped to it";
  }
  return what;
}

std::string refusal_text(VoteRefusal refusal) {
  switch (refusal) {
    case VoteRefusal::older_log: return "the candidate's log is less up to date";
    case VoteRefusal::voted: return "it has already voted for another node";
    case VoteRefusal::leader_lives: return "it has just heard from a leader";
    case VoteRefusal::restoring: return "it is not yet sure that its own log is complete";
    case VoteRefusal::slow_sync: return "its slow disk is still storing its generation or vote";
  }
  return "?";
}

std::string step_down_text(StepDown why) {
  switch (why) {
    case StepDown::newer_generation: return "there is a newer generation";
    case StepDown::no_majority: return "no majority answered in time";
    case StepDown::no_log: return "the most up-to-date log among its voters did not arrive in time";
    case StepDown::handed_over: return "its disk is full, and a majority has room";
    case StepDown::failed_founding: return "another leader has founded the cluster";
    case StepDown::disk_full: return "its disk has no room for its first entry";
  }
  return "?";
}

std::string no_effect_text(OnceVerdict verdict) {
  switch (verdict) {
    case OnceVerdict::applies: break;
    case OnceVerdict::repeats: return "a retry of a request that has already taken effect";
    case OnceVerdict::older: return "its session has already completed a later request";
    case OnceVerdict::unknown: return "its session was dropped";
  }
  return "?";
}

std::string of_needed_text(const Fact& fact) {
  return "(" + std::to_string(fact.a) + "/" + std::to_string(fact.b) + " acks)";
}

std::string quorum_text(const Fact& fact, Profile profile) {
  if (profile == Profile::ack_quorum)
    return "quorum reached for " + lsn_text(fact.lsn) + " " + of_needed_text(fact);
  // With more acks than are needed it may lack the record itself.
  return "quorum reached (" + std::string(fact.a == fact.b ? "the leader and " : "") +
         acks_text(fact.a) + "): the high-water mark is " + lsn_text(fact.lsn);
}

std::string foreign_text(const Fact& fact) {
  const std::string other = difference(fact.a, fact.b);
  if (!other.empty()) return "its cluster file has " + other;
  return "its data and this member's are from different clusters. Check `peers` in the cluster "
         "files. If they are right, stop the member that has the wrong folder, move that folder "
         "away, and start the member with --rejoin";
}

std::string doubt_text(TailLoss loss, bool is_behind, Lsn last) {
  if (is_behind) return "is still catching up: another member had more records";
  const std::string log = last.is_none() ? "its log" : "its log after " + lsn_text(last);
  if (loss == TailLoss::certain) return "has lost " + log + ": recovers it from the other members";
  if (last.is_none()) return "has no records: asks the other members whether they have any";
  return "asks the other members whether it has lost records after " + lsn_text(last);
}

std::string lasting_doubt_text(std::uint64_t awaited, Wait wait, Profile profile) {
  if (wait == Wait::rescue)
    return "can't recover its log: all members are there, but too few have whole logs";
  std::string names;
  for (std::uint32_t n = 1; n <= kMaxMembers; ++n)
    if ((awaited & Links::bit(NodeId(n))) != 0)
      names += (names.empty() ? "" : " and ") + node_name(NodeId(n), profile);
  if (wait == Wait::catch_up) return "is catching up: waits for " + names;
  if (wait == Wait::first_start && !names.empty())
    return "waits for " + names + ": " +
           (profile == Profile::replicated_log ? "a new cluster needs all its members"
                                               : "a first start needs more followers");
  return "has not recovered its log yet: waits for " +
         (names.empty() ? "enough members with intact logs" : names);
}

std::string doubt_end_text(DoubtEnd why, TailLoss loss) {
  switch (why) {
    case DoubtEnd::caught_up:
      return loss == TailLoss::certain ? "has recovered the lost end of its log"
                                       : "is up to date with the members that it has reached";
    case DoubtEnd::new_cluster: return "no member has records: the cluster is new";
  }
  return "?";
}

std::string unknown_text(const Fact& fact, const std::string& peer) {
  const auto own = [](const std::string& what) {
    return what +
           " is intact, but this release can't read it: start the member with the newer release "
           "that wrote it";
  };
  const auto sent = [&peer](const char* what) {
    return peer + " sends a " + what +
           " that this release can't read: upgrade this member to that peer's release";
  };
  switch (static_cast<Unknown>(fact.a)) {
    case Unknown::own_record: return own("the record at byte " + std::to_string(fact.b));
    case Unknown::own_snapshot: return own("the snapshot up to " + lsn_text(fact.lsn));
    case Unknown::record: return sent("record");
    case Unknown::snapshot: return sent("snapshot");
    case Unknown::message: return sent("message");
  }
  return "?";
}

std::string misplaced_text(const Fact& fact, Profile profile) {
  const NodeId dialed(static_cast<std::uint32_t>(fact.a));
  const std::string peer = node_name(fact.peer, profile);
  if (!dialed.is_none() && fact.peer.value() == fact.b)
    return "the member at the address of " + node_name(dialed, profile) + " is " + peer +
           ", or is already connected to another " + peer +
           ": check --id, and `peers` in the cluster files";
  if (!dialed.is_none())
    return peer + " answers at the address of " + node_name(dialed, profile) +
           ": check `peers` in the cluster files";
  if (fact.peer.value() == fact.b)
    return "rejected a second process that runs as " + peer + ": check its --id";
  return "rejected " + peer + ", which mistakes this node for " +
         node_name(NodeConfig::leader(), profile) + ": check `peers` in its cluster file";
}

}  // namespace

std::string lsn_text(Lsn lsn) { return "LSN=" + std::to_string(lsn.value()); }

std::string node_name(NodeId id, Profile profile) {
  if (id.is_none()) return "somebody";
  const std::string number = std::to_string(id.value() - (profile == Profile::ack_quorum ? 1 : 0));
  if (profile == Profile::replicated_log) return "node-" + number;
  return id.value() == 1 ? "leader" : "follower-" + number;
}

std::string narrate(const Fact& fact, Profile profile) {
  const std::string peer = node_name(fact.peer, profile);
  const std::string lsn = lsn_text(fact.lsn);
  const std::string a = std::to_string(fact.a);
  const std::string b = std::to_string(fact.b);
  const std::string generation = "generation " + a;
  const std::string snapshot = "snapshot up to " + lsn;
  switch (fact.kind) {
    // ---- the connections and the messages on them
    case FactKind::peer_connected:
      return peer + " is connected, its log " + end_text(fact.lsn, fact.a);
    case FactKind::peer_gone: return "the connection to " + peer + " is closed";
    case FactKind::foreign_cluster: return "rejected " + peer + ": " + foreign_text(fact);
    case FactKind::leader_stalled:
      return "stops following " + peer + ": nothing was committed after " + lsn +
             ", and another node asks for votes";
    case FactKind::unknown_format: return unknown_text(fact, peer);
    case FactKind::misplaced: return misplaced_text(fact, profile);
    case FactKind::place_taken:
      return "rejected a second " + peer +
             " that lacks this cluster's data. Unless that member has just restarted or "
             "reconnected, check its --id, and `peers` in its cluster file";
    case FactKind::other_addresses:
      return "rejected " + peer +
             ", whose cluster file has different addresses for half of the members or more: it "
             "seems to be from another cluster. Check `peers` in both files. If the cluster has "
             "moved, restart each member with the new file";
    case FactKind::commit_disputed:
      return "rejected " + peer + ", whose log lacks the committed record " + lsn +
             ": stop this member, and save its folder";
    case FactKind::identity_settled:
      return "belongs to the cluster " + identity_text(ClusterIdentity(fact.a));
    case FactKind::peer_silent:
      return "has heard nothing from " + peer + " for " + std::to_string(fact.a / 1000) +
             " ms: closes the connection";
    case FactKind::shipped: return shipped_text(fact, profile);
    case FactKind::reshipped:
      return "shipped " + records_text(fact.lsn, fact.a) + " to " + peer + " again";
    case FactKind::ack_sent: return ack_text(fact);
    case FactKind::ack_counted: return counted_text(fact, profile);
    case FactKind::ack_refused: return refusal_text(fact, profile);
    case FactKind::crc_failure_heard: return "hears that " + lsn + " arrived corrupted at " + peer;
    case FactKind::mismatch_heard:
      return "hears that " + peer + " asks for the records after " + lsn;
    case FactKind::no_space_heard:
      return "hears that the disk of " + peer + " is full: it has no room for " + lsn;
    case FactKind::record_damaged: return lsn + " arrived corrupted: its CRC is wrong";
    case FactKind::ship_mismatched: return "its log does not match the leader's at " + lsn;
    case FactKind::ship_repeated: return lsn + " arrived again: already in the log";
    case FactKind::stale_refused:
      return "refused a message from " + peer + ": it is from generation " + a +
             ", and the current one is " + b;
    case FactKind::frame_damaged:
      return "a frame from " + peer + " has a corrupted header: closes the connection";
    // ---- this node's disk, log and state
    case FactKind::started:
      return "starts with " + (fact.lsn.is_none() ? "an empty log" : "a log up to " + lsn) +
             (fact.a == 0 ? "" : ", generation " + a);
    case FactKind::torn_tail_cut: return "truncated a torn tail of " + a + " bytes after " + lsn;
    case FactKind::damage_found:
      return "CORRUPTION: synced records are broken or gone from byte " + a + " on, so " +
             (fact.lsn.is_none() ? "the whole log is lost" : "the log ends at " + lsn);
    case FactKind::covered_break:
      return "its log is corrupted at byte " + a + ", in records that the " + snapshot +
             " covers: that loses nothing, but check the disk";
    case FactKind::generation_entered: return "enters generation " + a;
    case FactKind::serving:
      return "serves clients" +
             (fact.lsn.is_none() ? std::string() : ": a quorum holds its log up to " + lsn);
    case FactKind::appended: return "appended " + lsn;
    case FactKind::synced: return "durable up to " + lsn;
    case FactKind::applied: return "applied " + lsn;
    case FactKind::log_cut: return "truncated its log after " + lsn + ", it ended at LSN=" + a;
    case FactKind::state_rebuilt: return "rebuilt its state up to " + lsn;
    case FactKind::disk_refused: return "the disk is full: could not write " + lsn;
    case FactKind::sync_failed:
      return "a sync FAILED: the data on disk can no longer be trusted, stops";
    case FactKind::doubt_begun:
      return doubt_text(static_cast<TailLoss>(fact.a), fact.b == 1, fact.lsn);
    case FactKind::fell_behind: return "is catching up: " + peer + " has records up to " + lsn;
    case FactKind::doubt_lasts:
      return lasting_doubt_text(fact.a, static_cast<Wait>(fact.b), profile);
    case FactKind::doubt_ended:
      return doubt_end_text(static_cast<DoubtEnd>(fact.a), static_cast<TailLoss>(fact.b));
    // ---- the election and the leader
    case FactKind::stood:
      return fact.b == 1 ? "hears from no leader: asks for pre-votes for " + generation
                         : "starts an election in " + generation;
    case FactKind::vote_given:
      return (fact.b == 1 ? "would vote for " : "votes for ") + peer + " in " + generation;
    case FactKind::vote_refused:
      return "does not vote for " + peer + " in " + generation + ": " +
             refusal_text(static_cast<VoteRefusal>(fact.b));
    case FactKind::vote_counted:
      return "counted the vote or pre-vote of " + peer + " in " + generation + ", " + b + " so far";
    case FactKind::elected:
      return "is elected leader of " + generation + ", its log " +
             (fact.lsn.is_none() ? "is empty" : "ends at " + lsn);
    case FactKind::adoption_begun:
      return "copies the log of " + peer + ", the most up-to-date among its voters: up to " + lsn +
             " of " + generation;
    case FactKind::adopted: return "has copied the log of " + peer + " up to " + lsn;
    case FactKind::leader_found: return "follows " + peer + " in " + generation;
    case FactKind::stepped_down:
      return "steps down in " + generation + ": " + step_down_text(static_cast<StepDown>(fact.b));
    case FactKind::mark_learned: return "learns that the high-water mark is " + lsn;
    case FactKind::reads_confirmed:
      return "is still the leader: answers " + b + (fact.b == 1 ? " read" : " reads") + " as of " +
             lsn;
    // ---- the clients' sessions, and their requests on the way to the leader
    case FactKind::had_no_effect:
      return "applied " + lsn +
             " without effect: " + no_effect_text(static_cast<OnceVerdict>(fact.a));
    case FactKind::answered_again:
      return "a retry of the write of " + lsn + ": gave the same answer";
    case FactKind::forwarded: return "forwards a client's request to " + peer;
    case FactKind::forward_ended:
      return "the request that it forwarded to " + peer +
             " has ended: " + std::string(to_text(static_cast<ReplyKind>(fact.a)));
    // ---- snapshots
    case FactKind::snapshot_taken:
      return "took a " + snapshot + ", " + a + " bytes: the log up to LSN=" + b +
             " is not needed any more";
    case FactKind::log_dropped:
      return "dropped its log up to " + lsn + ", " + a + " bytes of the file";
    case FactKind::snapshot_offered:
      return "has dropped records that " + peer + " needs: offers it the " + snapshot + ", " + a +
             " bytes";
    case FactKind::snapshot_wanted:
    case FactKind::snapshot_resumed:
      return std::string(fact.kind == FactKind::snapshot_wanted ? "requests" : "resumes") +
             " the " + snapshot + " from " + peer + ", has " + a + " of " + b + " bytes";
    case FactKind::snapshot_given:
      return "sends " + peer + " the bytes " + a + ".." + b + " of the " + snapshot;
    case FactKind::snapshot_installed:
      return "installed the " + snapshot + " from " + peer + ", " + a +
             " bytes: its log had ended at LSN=" + b;
    case FactKind::snapshot_put_off:
      return "the disk has no room for the " + snapshot + ", " + a + " bytes: tries again in " +
             std::to_string(fact.b / 1000) + " ms at the earliest";
    // ---- clients' writes
    case FactKind::quorum_reached: return quorum_text(fact, profile);
    case FactKind::write_answered: return "answered the write of " + lsn;
    case FactKind::wait_timed_out:
      return "no quorum for " + lsn + " in time " + of_needed_text(fact) +
             ": outcome unknown, the record stays in the log";
    case FactKind::request_refused:
      return "refused a request: " + std::string(to_text(static_cast<ReplyKind>(fact.a)));
    case FactKind::answer_kept:
      return "delays the answer to request " + a +
             " of a connection until those before it are answered";
    case FactKind::kind_count: break;
  }
  return "?";
}

}  // namespace quorate
