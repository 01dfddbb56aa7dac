// The numbers of the replicated log, each a type of its own. The first LSN and generation are 1.
#pragma once

#include <quorate/units.h>

#include <cstdint>

namespace quorate {

// The log sequence number of a record: 1, 2, 3, ... without holes.
using Lsn = Id<struct LsnTag, std::uint64_t>;
// The generation clock (the book's name; Raft says term): it grows with each leadership.
using Generation = Id<struct GenerationTag, std::uint64_t>;
// Who wrote: the connection by which a client's request came, or the client of a session. Zero:
// nobody in particular.
using ClientId = Id<struct ClientIdTag, std::uint64_t>;

}  // namespace quorate
