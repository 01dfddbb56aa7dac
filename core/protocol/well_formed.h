// What a node requires of a peer's message before it acts on it.
//
// A CRC only shows that the peer has sent these bytes. A node hangs up on a peer whose message no
// correct member could have sent, so that it never trips an assertion (QUORATE_INVARIANT).
#pragma once

#include <cstdint>
#include <variant>

#include "core/log/wal.h"
#include "core/wire/message.h"

namespace quorate {

// No cluster reaches such a generation or LSN, and counting on from a lower one never wraps.
inline constexpr std::uint64_t kUnreachable = std::uint64_t{1} << Vote::kBallotAt;

inline bool is_well_formed(Generation generation) { return generation.value() < kUnreachable; }

inline bool is_well_formed(const Message& message, bool elects) {
  if (!is_well_formed(message.generation)) return false;
  if (const auto* const chunk = std::get_if<Chunk>(&message.body))
    return elects && chunk->id.generation <= message.generation &&
           chunk->id.lsn.value() < kUnreachable;
  if (const auto* const request = std::get_if<VoteRequest>(&message.body))
    return request->is_pre || request->proposed == message.generation;
  return elects || !std::holds_alternative<Confirm>(message.body);
}

// Returns whether `record` can be the next one of the log. `newest` is the newest generation that
// its sender can have a record of.
inline bool continues(const Wal& wal, const RecordView& record, Generation newest) {
  return is_data(record.op) && record.lsn == wal.last_lsn().next() &&
         wal.last_generation() <= record.generation && record.generation <= newest;
}

}  // namespace quorate
