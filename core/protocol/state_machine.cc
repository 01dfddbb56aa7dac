#include "core/protocol/state_machine.h"

#include <string>
#include <utility>

#include "core/wire/resp.h"

namespace quorate {

[[gnu::flatten]] Applied StateMachine::apply(const RecordView& record, bool asks_sessions) {
  const Once write{record.client, record.sequence};
  if (rules_ == nullptr || write.is_none() || !asks_sessions) return {take_effect(record), {}};
  Sessions::Session* const session = sessions_.find(write.client);
  const OnceVerdict verdict = rules_->planted(Bug::judges_at_append)
                                  ? OnceVerdict::applies
                                  : sessions_.judge(*rules_, write, session);
  switch (verdict) {
    case OnceVerdict::applies: {
      const WriteResult result = take_effect(record);
      sessions_.remember(write.client, session, {write.sequence, result, record.lsn});
      return {result, verdict};
    }
    case OnceVerdict::repeats: return {session->result, verdict};
    case OnceVerdict::older: return {{ReplyKind::old_sequence, 0}, verdict};
    case OnceVerdict::unknown: break;
  }
  return {{ReplyKind::no_session, sessions_.dropped_up_to().value()}, verdict};
}

WriteResult StateMachine::take_effect(const RecordView& record) {
  if (record.op == Op::incr) return increment(record.key, record.value);
  if (record.op == Op::append) return append(record.key, record.value);
  const int count = kv_.apply(record);
  const bool counts = record.op == Op::del || record.op == Op::cas;
  return {counts ? ReplyKind::count : ReplyKind::ok, static_cast<std::uint64_t>(count)};
}

WriteResult StateMachine::increment(std::string_view key, std::string_view amount) {
  const std::string* const held = kv_.find(key);
  const std::optional<std::int64_t> before = held == nullptr ? 0 : parse_integer(*held);
  const std::optional<std::int64_t> by = parse_integer(amount);
  if (!before || !by) return {ReplyKind::not_an_integer, 0};
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, *by, &sum) &&
      (rules_ == nullptr || !rules_->planted(Bug::increment_wraps)))
    return {ReplyKind::overflow, 0};
  kv_.set(key, std::to_string(sum));
  return {ReplyKind::count, static_cast<std::uint64_t>(sum)};
}

WriteResult StateMachine::append(std::string_view key, std::string_view suffix) {
  const std::string* const held = kv_.find(key);
  const std::size_t length = (held == nullptr ? 0 : held->size()) + suffix.size();
  if (length > record_format::kMaxValue) return {ReplyKind::too_long, 0};
  kv_.append(key, suffix);
  return {ReplyKind::count, length};
}

const Sessions& StateMachine::saved_sessions() const {
  static const Sessions none;
  return rules_ != nullptr && rules_->planted(Bug::snapshot_forgets_sessions) ? none : sessions_;
}

void StateMachine::encode(Bytes& to) const { encode_state(kv_, saved_sessions(), to); }

bool StateMachine::restore(ByteSpan state) {
  std::optional<DecodedState> decoded = decode_state(state);
  return decoded && restore(*decoded);
}

bool StateMachine::restore(DecodedState& state) {
  if (state.sessions.size() > sessions_.most()) return false;
  std::swap(kv_, state.kv);
  sessions_.restore(std::move(state.sessions), state.dropped_up_to);
  return true;
}

}  // namespace quorate
