// The bugs that the simulator can plant in the core, to test its own checks.
//
// A real node has none: read `planted(Bug::...)` as `false`. Each bug has the name of its mistake
// in sim/store/mistakes, which says what it does and which real system has had it. The comments
// here give the rule that it breaks.
#pragma once

#include <cstdint>

namespace quorate {

enum class Bug : std::uint8_t {
  none,

  // ---- writes and acks
  ignores_crc_failure,        // A damaged record is shipped again, with all after it.
  forgets_after_timeout,      // The record stays: a follower may have it, and its LSN is taken.
  skips_repeated_value,       // The earlier record of that value may never be committed.
  increment_wraps,            // A sum that does not fit 64 bits is refused.
  commit_waits_for_own_disk,  // With elections, one hung disk must not stop a majority.

  // ---- clients' connections
  answers_when_ready,             // A client takes the n-th answer for its n-th request.
  reads_ahead_of_writes,          // A read sees its connection's earlier writes, and no later one.
  times_out_those_behind,         // Each request has its own deadline.
  drops_requests_behind,          // Several requests may arrive in one piece.
  drops_what_comes_with_the_end,  // Requests may arrive together with the end of the stream.
  closes_at_half_close,           // A client that has shut its sending side still reads.
  answers_the_next_client,        // A socket's number is reused.

  // ---- peers' connections
  trusts_any_cluster,           // A peer of another cluster is turned away.
  trusts_foreign_log,           // Log matching holds only within one cluster (identity_guard.h).
  frame_limit_is_value_limit,   // A frame also has a header and a key.
  reads_on_after_damaged_head,  // The position in the stream is lost, so the connection ends.
  drops_unsent_bytes,           // A socket may take only a part of a write.

  // ---- the follower's log
  keeps_conflicting,      // A record that differs from the leader's is cut, with all after it.
  keeps_older_tail,       // An older generation's records after the leader's start are cut.
  keeps_state_after_cut,  // The state must not show records that were cut.
  cuts_to_its_mark_at_mismatch,  // More may be committed than the follower knows.
  cuts_at_repeated_record,       // Later records may have been acknowledged.
  applies_repeated,              // A record takes effect once.

  // ---- start and recovery
  keeps_generation,                     // A lost record must not pass for the next at its LSN.
  speaks_before_generation_is_durable,  // A crash would let the leader use the generation again.
  serves_at_once,                       // The log must first be on a quorum again.
  writes_while_overtaking,              // A quorum must know of each generation that has records.
  serves_without_noop,                  // An absent follower's record could win the next restore.
  takes_damage_for_the_end,             // A break before the mark is a loss, whatever follows it.
  takes_lost_page_for_damage,           // Unsynced pages reach the disk in any order, on all nodes.
  mark_lags_behind,                     // An ack would rest on bytes that look like a torn tail.
  mark_omits_vote,                      // A break in the log would take the node's vote.
  mark_omits_snapshot,                  // A break in records that it covers would take the log.
  hides_covered_break,                  // The operator must learn of a failing disk.
  trusts_promised_generation,           // The mark's generation says nothing about the log.
  first_start_times_out,                // The absent member may have the only copy of the data.
  backs_leader_with_lost_tail,          // The node may have forgotten its vote for a successor.
  ready_while_empty,                    // An operator would go on to replace the next disk.
  fragment_passes_for_whole,            // A leader with a new disk would adopt that fragment.
  copies_before_its_mark,               // A kill would leave a fragment that nothing marks as one.
  cuts_to_its_mark_at_start,            // Later records may be committed; the next leader decides.
  trusts_page_cache,                    // After a kill, the log's tail may be in memory only.
  keeps_torn_tail,                      // A torn tail is cut before anything is appended.

  // ---- disk errors, each of which must stop the node
  takes_unreadable_for_empty,  // An unreadable log is not an absent one.
  ignores_failed_write,        // The log would have a hole.
  retries_failed_sync,         // The second sync would succeed, and mean nothing.

  // ---- full disks
  forgets_refused_generation,  // A node in doubt may have voted in the generation of a hello.
  removes_only_copy,           // No other member may have the records behind a break.
  announces_refused_record,    // A follower in doubt would wait for that record.

  // ---- elections
  counts_vote_twice,              // A voter is asked again after a reconnect.
  votes_before_durable,           // After a crash, the node could vote again.
  believes_older_generation,      // Messages of an older generation are refused.
  stands_unasked,                 // Without a pre-vote, an isolated node deposes leaders for ever.
  adopts_nothing,                 // Under `adopt`, only the best log saves what was committed.
  leads_alone,                    // A leader that hears no majority steps down.
  leaves_them_waiting,            // A leader that steps down answers its waiting clients.
  cuts_to_its_mark_at_step_down,  // Acks may be on their way, and this copy is one of a majority.
  full_leader_stays,              // A leader with a full disk makes way for a majority with room.
  follows_stalled_leader,         // A leader that can't commit is abandoned (stall_watch.h).
  ignores_slow_sync,              // Each election would be given up before its votes are durable.
  remembers_slow_sync,            // Once the disk is fast again, the usual timeouts apply.
  drops_late_votes,               // The voters' disks may be slower than the candidate's.
  ships_late_after_reconnect,     // A follower that connects is shipped to at once.

  // ---- reads and forwarded requests
  reads_unconfirmed,              // Another node may lead by now (Raft thesis 6.4).
  confirms_late_after_reconnect,  // A follower that connects is asked about waiting reads at once.
  reads_wait_for_later_writes,    // Under load, some write is always under way.
  relays_empty_value_as_missing,  // A key with an empty value exists.
  answers_an_earlier_life,        // A peer that has restarted uses the same tickets again.

  // ---- sessions
  judges_at_append,             // The first try may be in the log, and not applied yet.
  leader_alone_keeps_sessions,  // One of the followers leads next.
  answers_uncommitted_repeat,   // The record of the first try may still be lost.

  // ---- snapshots
  snapshot_forgets_sessions,             // A retry would take effect again after an install.
  drops_log_before_snapshot_is_durable,  // Until then, the log is the only durable copy.
  ships_what_is_left,                    // Without the snapshot, the follower never catches up.
  acks_snapshot_before_sync,             // Like a record, a snapshot counts only when durable.

  count,  // not a bug: the number of enumerators before this one
};

}  // namespace quorate
