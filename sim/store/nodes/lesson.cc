#include "sim/store/nodes/lesson.h"

#include <algorithm>
#include <utility>

namespace quorate::sim {

namespace {

using Lesson = std::pair<FactKind, std::string_view>;

constexpr Lesson kLessons[] = {
    {FactKind::started,
     "A node that starts knows only what its disk has kept. All that was in memory is "
     "gone."},
    {FactKind::torn_tail_cut,
     "The crash came in the middle of an append. The incomplete record was never "
     "acknowledged, so it is safe to drop it."},
    {FactKind::generation_entered,
     "A generation numbers the time of one leader. Messages carry it, so that those of an "
     "earlier leader can be refused."},
    {FactKind::peer_connected,
     "After connecting, nodes tell each other where their logs end, so the leader knows "
     "what to ship."},
    {FactKind::appended,
     "The record has a number (LSN) and is in the log, but only in memory. A power cut now "
     "would lose it."},
    {FactKind::shipped,
     "The leader sends its records to each follower, and does not wait for one before it "
     "sends to the next."},
    {FactKind::reshipped,
     "The leader sends records again. The follower recognises those that it has by their "
     "LSN."},
    {FactKind::synced,
     "The disk confirms the sync. From now on these records survive a power cut."},
    {FactKind::ack_sent,
     "An ack with status OK promises that all records up to this LSN are on the follower's "
     "disk. So it may leave only after the sync."},
    {FactKind::ack_counted,
     "The leader counts each follower once for each record. The client still waits until "
     "there is a quorum."},
    {FactKind::ack_refused,
     "If the leader counted this ack, it could report a quorum that does not exist."},
    {FactKind::crc_failure_heard,
     "This ack reports corruption, and does not count for the quorum. The leader ships the record "
     "again."},
    {FactKind::record_damaged,
     "The checksum does not match, so the follower stores nothing and asks for the record "
     "again."},
    {FactKind::ship_mismatched,
     "A follower takes records only if its log matches the leader's just before them. The "
     "leader goes back until it does."},
    {FactKind::quorum_reached,
     "Enough disks hold the record, so it is committed: it survives the loss of any "
     "minority of the nodes."},
    {FactKind::applied, "The record changes the node's keys and values, in the order of the LSNs."},
    {FactKind::write_answered,
     "The leader may answer OK only after the quorum: the client takes OK to mean that its "
     "write is safe."},
    {FactKind::wait_timed_out,
     "The deadline has come before the quorum. The record stays in the log and may still "
     "commit, so the client can't know the outcome."},
    {FactKind::stale_refused,
     "The sender is still in an earlier generation. Refusing it keeps a deposed leader "
     "from changing the log."},
    {FactKind::log_cut,
     "These records never reached a quorum, and the leader does not have them. The "
     "follower drops them so that the logs match."},
    {FactKind::stood,
     "This node has not heard from a leader in time, and asks the others for votes."},
    {FactKind::vote_given,
     "A node has one vote in each generation, so at most one candidate gets a majority."},
    {FactKind::vote_refused,
     "A node refuses its vote if giving it could depose a working leader, elect two, or "
     "lose a committed record."},
    {FactKind::elected,
     "Any two majorities share a node. So the new leader's majority knows every committed "
     "record."},
    {FactKind::adopted,
     "Before it serves, the new leader takes the most up-to-date log of its majority."},
    {FactKind::stepped_down, "A leader that can't commit any more makes way for another."},
    {FactKind::mark_learned,
     "The high-water mark is the last committed LSN. Records after it may still be "
     "dropped, so clients must not see them."},
    {FactKind::reads_confirmed,
     "Before it answers a read, the leader checks with a majority that nobody has replaced "
     "it."},
};

}  // namespace

std::string lesson_of(FactKind kind, std::string_view mistake) {
  const auto* const found = std::ranges::find(kLessons, kind, &Lesson::first);
  if (found == std::end(kLessons)) return {};
  std::string lesson(found->second);
  if (mistake.empty()) return lesson;
  return "In a correct store: " + lesson + " This run has a mistake: a node " +
         std::string(mistake) + '.';
}

}  // namespace quorate::sim
