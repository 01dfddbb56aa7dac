#include "core/env/roster.h"

#include "core/log/record_codec.h"
#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

// The frame's `number` is 1 if the sender's log shows its cluster. The value of its one record has
// two addresses for each member, and an address is port:2 host:1 host_hash:2.
constexpr std::size_t kAddressBytes = 5;
constexpr std::size_t kEntryBytes = 2 * kAddressBytes;

void store_address(Byte* at, const RosterAddress& address) {
  store_le(at, address.port);
  at[2] = static_cast<Byte>(address.host);
  store_le(at + 3, address.host_hash);
}

RosterAddress load_address(const Byte* at) {
  return {load_le<std::uint16_t>(at), static_cast<RosterAddress::Host>(at[2]),
          load_le<std::uint16_t>(at + 3)};
}

bool log_shows_cluster(const Hello& hello) {
  return !hello.last_lsn.is_none() && origin_of(hello.cluster) != 0;
}

}  // namespace

bool RosterAddress::may_be(const RosterAddress& other) const {
  return port != 0 && port == other.port && (host != other.host || host_hash == other.host_hash);
}

void encode_roster(const Roster& roster, const Message& hello, Bytes& to) {
  Bytes entries(roster.size() * kEntryBytes);
  for (std::size_t n = 0; n < roster.size(); ++n) {
    store_address(&entries[n * kEntryBytes], roster[n].peers);
    store_address(&entries[n * kEntryBytes + kAddressBytes], roster[n].clients);
  }
  Bytes record;
  encode_record({{}, {}, {}, 0, Op::set, {}, as_text(entries)}, record);
  const std::uint64_t number = log_shows_cluster(std::get<Hello>(hello.body)) ? 1 : 0;
  encode_frame({hello.from, hello.generation, Forwarded{0, ReplyKind::ok, number}}, record, to);
}

RosterVerdict compare_roster(const FrameScan& frame, const Roster& own, const Hello& own_hello) {
  const bool peer_shows_cluster = std::get<Forwarded>(frame.message.body).number == 1;
  if (own.empty() || (peer_shows_cluster && log_shows_cluster(own_hello)))
    return RosterVerdict::fits;
  const RecordScan scan = scan_record(frame.records);
  if (scan.status != RecordStatus::whole || scan.record.value.size() != own.size() * kEntryBytes)
    return RosterVerdict::corrupted;
  const Byte* theirs = as_bytes(scan.record.value).data();
  std::size_t agreed = 0;
  for (const RosterEntry& entry : own) {
    if (entry.peers.may_be(load_address(theirs)) ||
        entry.clients.may_be(load_address(theirs + kAddressBytes)))
      ++agreed;
    theirs += kEntryBytes;
  }
  return 2 * agreed > own.size() ? RosterVerdict::fits : RosterVerdict::differs;
}

}  // namespace quorate
