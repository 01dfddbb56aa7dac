#include "sim/harness/client/script.h"

#include <utility>

#include "sim/harness/client/write_gate.h"
#include "sim/harness/spec/topology.h"

namespace quorate::sim {

using workload::Wish;

void Script::begin(const ClientsSettings& settings, std::uint32_t client) {
  *this = {};
  settings_ = &settings;
  client_ = client;
  const std::int64_t reads_percent = settings.spec->reads_percent;
  const bool is_reader = settings.manners.has_readers && reads_percent > 0 && client % 3 == 2;
  only_reads_ = settings.workload->reads_on_demand() && (reads_percent >= 100 || is_reader);
  counts_reads_ = !settings.workload->reads_on_demand() || reads_percent >= 100;
  skip_to_own(settings.spec->operations);
  share_ = left_ = (settings.writes + settings.clients - 1 - client) / settings.clients;
}

void Script::skip_to_own(std::span<const Operation> rest) {
  while (!rest.empty() && rest.front().client != client_ + 1) rest = rest.subspan(1);
  listed_ = rest;
}

bool Script::is_over(bool others_write) const {
  if (final_ != nullptr || held_write_) return false;
  if (!settings_->spec->operations.empty()) return listed_.empty();
  return watches() ? !others_write : left_ == 0 && !must_read_;
}

void Script::add_write(Wish wish) {
  ++left_;
  next_wish_ = counts_reads_ && wish == Wish::any ? Wish::write : wish;
}

void Script::take(const Choice& choice, Request& request) {
  if (final_ != nullptr) [[unlikely]] {
    const std::uint32_t place = request.place;
    request = *std::exchange(final_, nullptr);
    request.place = place;
    return;
  }
  if (held_write_) [[unlikely]] {
    const std::uint32_t place = request.place;
    request = *std::exchange(held_write_, std::nullopt);
    request.place = place;
    return pass_gate(request);
  }
  request.expects_absent = request.is_final = request.is_probe = false;
  request.listed = listed();
  if (const Operation* next = request.listed) {
    request.op = next->op;
    request.key = next->key;
    request.value = next->op == OperationKind::incr ? std::to_string(next->by) : next->value;
    request.from = next->from;
    request.pinned = kWithElections.node_named(next->node);
    return skip_to_own(listed_.subspan(1));
  }
  request.pinned = std::exchange(next_node_, NodeId());
  const Wish wish = std::exchange(must_read_, false) || only_reads_
                        ? Wish::read
                        : std::exchange(next_wish_, Wish::any);
  request.is_probe = wish == Wish::probe;
  if (request.is_probe) request.key = std::exchange(probed_key_, {});
  settings_->workload->ask(choice, drawn_++, wish, request);
  if (request.is_write() || counts_reads_) --left_;
  if (settings_->period > Duration() && left_ > 0 && left_ < share_)
    due_at_ = Time(settings_->period.us() * ((share_ - left_) / settings_->burst));
  if (settings_->gate != nullptr && request.is_write()) pass_gate(request);
}

void Script::pass_gate(Request& request) {
  const std::string_view key = settings_->gate->key_to_read_before(request);
  if (key.empty()) return;
  held_write_ = request;
  request = {.key = std::string(key), .client = request.client, .place = request.place};
}

void Script::take_for_node(const Choice& choice, Request& request, NodeId node, Wish wish) {
  request.expects_absent = request.is_final = request.is_probe = false;
  request.listed = nullptr;
  request.pinned = node;
  settings_->workload->ask(choice, drawn_++, wish, request);
  if (settings_->gate != nullptr && request.is_write() &&
      !settings_->gate->key_to_read_before(request).empty())
    settings_->workload->ask(choice, drawn_++, Wish::read, request);
}

}  // namespace quorate::sim
