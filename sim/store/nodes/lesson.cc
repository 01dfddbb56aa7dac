#include "sim/store/nodes/lesson.h"

namespace quorate::sim {

std::string_view lesson_of(FactKind kind) {
  using enum FactKind;
  switch (kind) {
    case started:
      return "A node that starts knows only what its disk has kept. All that was in memory is "
             "gone.";
    case torn_tail_cut:
      return "The crash came in the middle of an append. The incomplete record was never "
             "acknowledged, so it is safe to drop it.";
    case generation_entered:
      return "A generation numbers the time of one leader. Messages carry it, so that those of an "
             "earlier leader can be refused.";
    case peer_connected:
      return "After connecting, nodes tell each other where their logs end, so the leader knows "
             "what to ship.";
    case appended:
      return "The record has a number (LSN) and is in the log, but only in memory. A power cut now "
             "would lose it.";
    case shipped:
      return "The leader sends its records to each follower, and does not wait for one before it "
             "sends to the next.";
    case reshipped:
      return "The leader sends records again. The follower recognises those that it has by their "
             "LSN.";
    case synced:
      return "The disk confirms the sync. From now on these records survive a power cut.";
    case ack_sent:
      return "An ack with status OK promises that all records up to this LSN are on the follower's "
             "disk. So it may leave only after the sync.";
    case ack_counted:
      return "The leader counts each follower once for each record. The client still waits until "
             "there is a quorum.";
    case ack_refused:
      return "If the leader counted this ack, it could report a quorum that does not exist.";
    case crc_failure_heard:
      return "This ack reports damage, and does not count for the quorum. The leader ships the "
             "record again.";
    case record_damaged:
      return "The checksum does not match, so the follower stores nothing and asks for the record "
             "again.";
    case mismatch_heard:
    case ship_mismatched:
      return "A follower takes records only if its log matches the leader's just before them. The "
             "leader goes back until it does.";
    case quorum_reached:
      return "Enough disks hold the record, so it is committed: it survives the loss of any "
             "minority of the nodes.";
    case applied: return "The record changes the node's keys and values, in the order of the LSNs.";
    case write_answered:
      return "The leader may answer OK only after the quorum: the client takes OK to mean that its "
             "write is safe.";
    case wait_timed_out:
      return "The deadline has come before the quorum. The record stays in the log and may still "
             "commit, so the client can't know the outcome.";
    case stale_refused:
      return "The sender is still in an earlier generation. Refusing it keeps a deposed leader "
             "from changing the log.";
    case log_cut:
      return "These records never reached a quorum, and the leader does not have them. The "
             "follower drops them so that the logs match.";
    case stood:
      return "This node has not heard from a leader in time, and asks the others for votes.";
    case vote_given:
      return "A node has one vote in each generation, so at most one candidate gets a majority.";
    case vote_refused:
      return "A node refuses its vote if giving it could depose a working leader, elect two, or "
             "lose a committed record.";
    case elected:
      return "Any two majorities share a node. So the new leader's majority knows every committed "
             "record.";
    case adopted:
      return "Before it serves, the new leader takes the most up-to-date log of its majority.";
    case stepped_down: return "A leader that can't commit any more makes way for another.";
    case mark_learned:
      return "The high-water mark is the last committed LSN. Records after it may still be "
             "dropped, so clients must not see them.";
    case reads_confirmed:
      return "Before it answers a read, the leader checks with a majority that nobody has replaced "
             "it.";
    default: return {};
  }
}

}  // namespace quorate::sim
