#include "sim/client/script.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/spec/topology.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kNamedBytes = 16;  // are enough for the name of a value
constexpr std::size_t kMostDigits = 20;

// Writes the letter and the number, and returns their end.
char* write_name(char* at, char letter, std::uint64_t number) {
  *at++ = letter;
  return std::to_chars(at, at + kMostDigits, number).ptr;
}

}  // namespace

void Script::begin(const ClientsSettings& settings, std::uint32_t client) {
  const WorkloadSpec& workload = *settings.workload;
  settings_ = &settings;
  edge_cases_ = EdgeCases(workload, settings.manners.values);
  client_ = client;
  only_reads_ = workload.reads_percent >= 100 ||
                (settings.manners.has_readers && workload.reads_percent > 0 && client % 3 == 2);
  if (settings.make_request) only_reads_ = false;  // nobody knows which of those are reads
  skip_to_own(workload.operations);
  left_ = (settings.writes + settings.clients - 1 - client) / settings.clients;
  drawn_ = short_values_ = 0;
  must_read_ = false;
  const bool swaps =
      workload.cas_percent > 0 && workload.operations.empty() && !settings.make_request;
  seen_.assign(swaps ? settings.keys : 0, {});
}

void Script::skip_to_own(std::span<const Operation> rest) {
  while (!rest.empty() && rest.front().client != client_ + 1) rest = rest.subspan(1);
  listed_ = rest;
}

bool Script::is_over(bool others_write) const {
  if (!settings_->workload->operations.empty()) return listed_.empty();
  return watches() ? !others_write : left_ == 0 && !must_read_;
}

void Script::take(const Choice& choice, Request& request) {
  request.expects_absent = false;
  if (const Operation* next = listed()) {
    request.op = next->op;
    request.key = next->key;
    request.value = next->op == OperationKind::incr ? std::to_string(next->by) : next->value;
    request.from = next->from;
    request.pinned = kWithElections.node_named(next->node);
    return skip_to_own(listed_.subspan(1));
  }
  const std::uint64_t nth = drawn_++;
  request.pinned = NodeId();
  request.op = settings_->make_request ? OperationKind::set : draw_kind(choice, nth);
  if (std::exchange(must_read_, false)) request.op = OperationKind::get;
  if (request.is_write() || settings_->workload->reads_percent >= 100) --left_;
  if (settings_->make_request) return settings_->make_request(request, nth);
  fill_in(choice, choice.below(settings_->keys, Purpose::client_key, client_, nth), nth, request);
}

void Script::take_for_node(const Choice& choice, Request& request, NodeId node, bool is_read) {
  request.expects_absent = false;
  request.pinned = node;
  request.op = is_read && !settings_->make_request ? OperationKind::get : OperationKind::set;
  if (settings_->make_request) return settings_->make_request(request, drawn_++);
  fill_in(choice, 0, drawn_++, request);
}

// The key and the values of a request whose operation is known.
void Script::fill_in(const Choice& choice, std::uint64_t key, std::uint64_t nth, Request& request) {
  char name[1 + kMostDigits];
  request.key = std::string_view(name, write_name(name, 'k', key));
  request.from.clear();
  request.value.clear();
  if (request.op == OperationKind::cas) request.from = seen_[key];
  if (request.op == OperationKind::cas && request.from.empty()) request.op = OperationKind::set;
  if (request.has_value()) name_value(nth, request.value);
  edge_cases_.apply(choice, key, nth, request);
}

// One draw, of which each question takes two decimal digits.
OperationKind Script::draw_kind(const Choice& choice, std::uint64_t nth) const {
  const WorkloadSpec& wanted = *settings_->workload;
  const Manners& manners = settings_->manners;
  if (only_reads_) return OperationKind::get;
  if (wanted.reads_percent + wanted.deletes_percent + wanted.cas_percent == 0)
    return OperationKind::set;
  const auto drawn = static_cast<std::int64_t>(
      choice.below(manners.has_cas ? 1'000'000 : 10'000, Purpose::client_kind, client_, nth));
  if (drawn % 100 < wanted.reads_percent) return OperationKind::get;
  if (manners.has_del && drawn / 100 % 100 < wanted.deletes_percent) return OperationKind::del;
  if (manners.has_cas && drawn / 10'000 < wanted.cas_percent) return OperationKind::cas;
  return OperationKind::set;
}

void Script::name_value(std::uint64_t nth, std::string& to) {
  const std::size_t size = settings_->value_bytes;
  if (settings_->manners.keeps_values_short && size < kNamedBytes) {
    // A number in base 256 whose digits begin at '0', so that the first ones can be read.
    std::uint64_t number = short_values_++ * settings_->clients + client_;
    to.resize(size);
    for (std::size_t i = size; i-- > 0; number >>= 8) to[i] = static_cast<char>('0' + number);
    return;
  }
  char name[2 + 2 * kMostDigits];
  char* const end = write_name(write_name(name, 'c', client_ + 1), '.', nth);
  to.assign(std::max(size, static_cast<std::size_t>(end - name)), '.');
  std::copy(name, end, to.begin());
}

void Script::learn(const Request& request, const Answer& answer) {
  if (seen_.empty() || request.key.empty()) return;
  std::size_t key = 0;
  std::from_chars(request.key.data() + 1, request.key.data() + request.key.size(), key);
  if (request.op == OperationKind::get) seen_[key] = answer.value();
  if (request.op == OperationKind::incr && answer.has_count()) seen_[key] = answer.text();
  if (request.is_update()) return;
  if (request.op == OperationKind::set || answer.changed()) seen_[key] = request.value;
}

}  // namespace quorate::sim
