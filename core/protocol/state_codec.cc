#include "core/protocol/state_codec.h"

#include <utility>

#include "core/log/record_format.h"

namespace quorate {

namespace {

template <class Unsigned>
void put(Bytes& to, Unsigned number) {
  Byte bytes[sizeof(Unsigned)];
  store_le(bytes, number);
  append_bytes(to, bytes);
}

template <class Unsigned>
Unsigned take_number(Buffer& from) {
  const auto number = load_le<Unsigned>(from.bytes().data());
  from.consume(sizeof(Unsigned));
  return number;
}

}  // namespace

void encode_sessions(const Sessions& sessions, Bytes& to) {
  put(to, sessions.dropped_up_to().value());
  put(to, std::uint64_t{sessions.size()});
  for (const auto& [client, session] : sessions.all()) {
    put(to, client.value());
    put(to, session.sequence);
    put(to, static_cast<Byte>(session.result.kind));
    put(to, session.result.count);
    put(to, session.lsn.value());
  }
}

void encode_entry(const Kv::Entry& entry, Bytes& to) {
  Byte sizes[EncodedEntry::kFixed];
  store_le(sizes, static_cast<std::uint16_t>(entry.key.size()));
  store_le(sizes + 2, static_cast<std::uint32_t>(entry.value.size()));
  append_bytes(to, sizes);
  append_bytes(to, as_bytes(entry.key));
  append_bytes(to, as_bytes(entry.value));
}

void encode_state(const Kv& kv, const Sessions& sessions, Bytes& to) {
  encode_sessions(sessions, to);
  for (const Kv::Entry* entry : kv.in_order()) encode_entry(*entry, to);
}

void StateDecoder::add(ByteSpan piece) {
  if (!sound_) return;
  pending_.append(piece);
  if (sessions_left_ != 0U) take_sessions();
  if (sessions_left_ == 0U) take_entries();
}

void StateDecoder::take_sessions() {
  constexpr std::size_t kHeadBytes = 8 + 8;
  constexpr std::size_t kSessionBytes = 8 + 8 + 1 + 8 + 8;
  if (!sessions_left_) {
    if (pending_.size() < kHeadBytes) return;
    state_.dropped_up_to = ClientId(take_number<std::uint64_t>(pending_));
    sessions_left_ = take_number<std::uint64_t>(pending_);
  }
  for (; *sessions_left_ > 0 && pending_.size() >= kSessionBytes; --*sessions_left_) {
    const ClientId client(take_number<std::uint64_t>(pending_));
    Sessions::Session session;
    session.sequence = take_number<std::uint64_t>(pending_);
    session.result.kind = static_cast<ReplyKind>(take_number<Byte>(pending_));
    session.result.count = take_number<std::uint64_t>(pending_);
    session.lsn = Lsn(take_number<std::uint64_t>(pending_));
    sound_ = sound_ && session.result.kind <= kLastReplyKind &&
             (state_.sessions.empty() || state_.sessions.rbegin()->first < client);
    state_.sessions.emplace_hint(state_.sessions.end(), client, session);
  }
}

void StateDecoder::take_entries() {
  while (const std::optional<EncodedEntry> entry = read_entry(pending_.bytes())) {
    sound_ = sound_ && entry->value.size() <= record_format::kMaxValue &&
             (!last_key_ || *last_key_ < entry->key);
    if (!only_key_ || entry->key == *only_key_) state_.kv.set(entry->key, entry->value);
    last_key_ = entry->key;
    pending_.consume(entry->size());
  }
}

std::optional<DecodedState> StateDecoder::finish() && {
  if (!sound_ || sessions_left_ != 0U || !pending_.empty()) return {};
  return std::move(state_);
}

std::optional<DecodedState> decode_state(ByteSpan from) {
  StateDecoder decoder;
  decoder.add(from);
  return std::move(decoder).finish();
}

}  // namespace quorate
