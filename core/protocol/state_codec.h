// How does the state machine become bytes, for a snapshot?
//
//   state   := dropped_up_to:8 sessions:8 session* entry*
//   session := client:8 sequence:8 reply:1 count:8 lsn:8
//   entry   := key_len:2 value_len:4 key value
//
// Little-endian; sessions in the order of their clients, entries in that of their keys. So equal
// states are equal bytes: whoever has applied the same log has the same snapshot, and one that was
// begun by one leader can be gone on with by the next.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/buffer.h"
#include "core/base/bytes.h"
#include "core/protocol/kv.h"
#include "core/protocol/sessions.h"

namespace quorate {

void encode_state(const Kv& kv, const Sessions& sessions, Bytes& to);
// Its parts: all that comes before the entries, and one entry.
void encode_sessions(const Sessions& sessions, Bytes& to);
void encode_entry(const Kv::Entry& entry, Bytes& to);

struct EncodedEntry {
  static constexpr std::size_t kFixed = 2 + 4;

  std::string_view key;
  std::string_view value;
  std::size_t size() const { return kFixed + key.size() + value.size(); }
};

// The entry at the front; nothing if the bytes end before it does.
inline std::optional<EncodedEntry> read_entry(ByteSpan from) {
  if (from.size() < EncodedEntry::kFixed) return {};
  const std::size_t key = load_le<std::uint16_t>(from.data());
  const std::size_t value = load_le<std::uint32_t>(from.data() + 2);
  const ByteSpan rest = from.subspan(EncodedEntry::kFixed);
  if (rest.size() < key + value) return {};
  return EncodedEntry{as_text(rest.first(key)), as_text(rest.subspan(key, value))};
}

struct DecodedState {
  Kv kv;
  std::map<ClientId, Sessions::Session> sessions;
  ClientId dropped_up_to;
};

// Decodes a state that comes in pieces, which may be cut anywhere.
class StateDecoder {
 public:
  StateDecoder() = default;
  // Checks all keys, but keeps only this one, which must outlive the decoder.
  explicit StateDecoder(std::string_view only_key) : only_key_(only_key) {}

  void add(ByteSpan piece);
  // The state, as decode_state() of all pieces would return it.
  std::optional<DecodedState> finish() &&;

 private:
  // Each takes what is complete off the front.
  void take_sessions();
  void take_entries();

  DecodedState state_;
  Buffer pending_;
  std::optional<std::uint64_t> sessions_left_;  // nothing: their number has not come yet
  std::optional<std::string> last_key_;
  std::optional<std::string_view> only_key_;
  bool sound_ = true;
};

// Nothing if these bytes are no state, or one in another order. Never reads past them.
std::optional<DecodedState> decode_state(ByteSpan from);

}  // namespace quorate
