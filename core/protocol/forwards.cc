#include "core/protocol/forwards.h"

#include <algorithm>

#include "core/base/check.h"

namespace quorate {

void encode_request(const ClientRequest& request, Bytes& to) {
  RecordView record{
      {},          {},           request.once.client, request.once.sequence, op_of(request.kind),
      request.key, request.value};
  Bytes cas;
  if (request.kind == OperationKind::cas) {
    encode_cas({request.from, request.value}, cas);
    record.value = as_text(cas);
  }
  encode_record(record, to);
}

std::optional<ClientRequest> request_of(const RecordView& record, bool is_read) {
  const std::optional<OperationKind> write = operation_of(record.op);
  if (!write) return {};
  ClientRequest request;
  request.kind = is_read && *write == OperationKind::set ? OperationKind::get : *write;
  request.key = record.key;
  request.value = record.value;
  request.once = {record.client, record.sequence};
  if (request.kind != OperationKind::cas) return request;
  const auto cas = read_cas(record.value);
  if (!cas) return {};
  request.from = cas->from;
  request.value = cas->to;
  return request;
}

void Forwards::forward(NodeState& node, Time now, NodeId leader, const ClientRequest& event,
                       Effects& out) {
  const std::size_t begin = out.payloads.size();
  encode_request(event, out.payloads);
  const std::size_t size = out.payloads.size() - begin;
  QUORATE_CHECK(bytes_ == 0 || !under_way_.empty(), "a request that ends gives its bytes back");
  const bool fits = under_way_.empty() || bytes_ + size <= kMaxBytes;
  if (under_way_.size() >= node.config.max_waits || !fits) {
    out.payloads.resize(begin);
    return out.refuse(event.client, event.sequence, {ReplyKind::busy});
  }
  const bool is_read = event.kind == OperationKind::get;
  const Time began = node.began(now, event);
  order_.listed(began, under_way_.size());
  under_way_.push_back(
      {++tickets_, event.client, event.sequence, began, now, leader, is_read, size});
  bytes_ += size;
  node.send_payload(leader, Forward{tickets_, is_read}, now, out, begin);
  out.note(FactKind::forwarded, leader, Lsn(), tickets_, event.client.value());
}

void Forwards::answered(const NodeState& node, NodeId leader, const Forwarded& answer,
                        ByteSpan records, Effects& out) {
  const auto at = std::lower_bound(
      under_way_.begin(), under_way_.end(), answer.ticket,
      [](const UnderWay& request, std::uint64_t ticket) { return request.ticket < ticket; });
  if (at == under_way_.end() || at->leader != leader) return;
  if (!node.rules->answers_ticket(answer.ticket, at->ticket)) return;
  const UnderWay request = *at;
  under_way_.erase(at);
  if (!request.is_read) {
    proven_ = kNever;  // a read behind that write has to see it: the next answer to one knows of it
  } else if (answer.reply == ReplyKind::value || answer.reply == ReplyKind::nil) {
    proven_ = request.sent;
    shown_ = std::max(shown_, Lsn(answer.number));
  }
  if (answer.reply != ReplyKind::value)
    return end(request, {node.rules->relayed(answer.reply), answer.number}, out);
  const RecordScan scan = scan_record(records, node.rules->checks_record());
  if (scan.status != RecordStatus::whole || !request.is_read) {
    if (!request.is_read) return lose(request, out);  // no sound leader says this
    return end(request, {ReplyKind::damaged, 0}, out);
  }
  if (scan.record.value.empty() && node.planted(Bug::relays_empty_value_as_missing))
    return end(request, {ReplyKind::nil, 0}, out);
  end(request, {ReplyKind::value, 0}, out);
  out.replies.back().value_at = out.values.size();
  out.replies.back().value_size = scan.record.value.size();
  append_bytes(out.values, as_bytes(scan.record.value));
}

bool Forwards::may_read_here(const NodeState& node, Time now, Duration waited) {
  if (!node.rules->follower_may_read(now < proven_ + waited, node.log.applied() >= shown_))
    return false;
  shown_ = node.log.applied();
  return true;
}

void Forwards::gone(NodeId leader, Effects& out) {
  std::erase_if(under_way_, [this, leader, &out](const UnderWay& request) {
    if (request.leader != leader) return false;
    lose(request, out);
    return true;
  });
}

void Forwards::give_up(Effects& out) {
  for (const UnderWay& request : under_way_) lose(request, out);
  under_way_.clear();
}

void Forwards::expire(const NodeState& node, Time now, Effects& out) {
  while (now >= deadline(node)) {
    const std::size_t first = order_.first(std::span<const UnderWay>(under_way_));
    end(under_way_[first], {node.rules->answer_at_deadline(), 0}, out);
    under_way_.erase(under_way_.begin() + static_cast<std::ptrdiff_t>(first));
  }
}

Time Forwards::first_deadline(const NodeState& node) const {
  const UnderWay& first = under_way_[order_.first(std::span<const UnderWay>(under_way_))];
  return node.deadline_of(first.began);
}

void Forwards::lose(const UnderWay& request, Effects& out) {
  end(request, {request.is_read ? ReplyKind::not_leader : ReplyKind::deposed, 0}, out);
}

void Forwards::end(const UnderWay& request, const WriteResult& with, Effects& out) {
  bytes_ -= request.bytes;
  out.note(FactKind::forward_ended, request.leader, Lsn(), static_cast<std::uint64_t>(with.kind),
           request.client.value());
  out.reply({request.client, request.sequence, with.kind, with.count, 0, 0, request.is_read});
}

}  // namespace quorate
