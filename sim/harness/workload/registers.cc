#include "sim/harness/workload/registers.h"

#include <algorithm>
#include <charconv>

namespace quorate::sim::workload {

namespace {

constexpr std::size_t kNamedBytes = 16;  // are enough for the name of a value
constexpr std::size_t kMostDigits = 20;

// Writes the letter and the number, and returns their end.
char* write_name(char* at, char letter, std::uint64_t number) {
  *at++ = letter;
  return std::to_chars(at, at + kMostDigits, number).ptr;
}

}  // namespace

void Registers::prepare(const Choice& /*choice*/, const Demand& demand) {
  demand_ = demand;
  writes_drawn_ = 0;
  edge_cases_ = EdgeCases(*demand.spec, demand.values);
  const bool swaps = demand.spec->cas_percent > 0 && demand.spec->operations.empty();
  clients_.resize(demand.clients);
  for (Client& client : clients_) {
    client.short_values = 0;
    client.seen.assign(swaps ? demand.first_key + demand.keys : 0, {});
  }
}

void Registers::ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) {
  request.op = wish == Wish::any    ? draw_kind(choice, request.client, nth)
               : wish == Wish::read ? OperationKind::get
               : wish == Wish::cas  ? OperationKind::cas
               : wish == Wish::del  ? OperationKind::del
                                    : OperationKind::set;
  const std::uint64_t spare = std::min<std::uint64_t>(demand_.keys, WorkloadSpec::kRotatedKeys - 1);
  const std::uint64_t key = key_number(wish == Wish::probe        ? spare
                                       : request.pinned.is_none() ? draw_key(choice, nth, request)
                                                                  : 0);
  char name[1 + kMostDigits];
  if (wish != Wish::probe || request.key.empty())
    request.key = std::string_view(name, write_name(name, 'k', key));
  request.from.clear();
  request.value.clear();
  // A cas may be wished for where none is drawn, and then nothing is remembered.
  if (const auto& seen = clients_[request.client].seen;
      request.op == OperationKind::cas && key < seen.size())
    request.from = seen[key];
  if (request.op == OperationKind::cas && request.from.empty()) request.op = OperationKind::set;
  if (request.has_value()) name_value(nth, request);
  edge_cases_.apply(choice, key, nth, request);
}

// One draw, of which each question takes two decimal digits.
OperationKind Registers::draw_kind(const Choice& choice, std::uint32_t client,
                                   std::uint64_t nth) const {
  const WorkloadSpec& wanted = *demand_.spec;
  if (wanted.reads_percent + wanted.deletes_percent + wanted.cas_percent == 0)
    return OperationKind::set;
  const auto drawn = static_cast<std::int64_t>(
      choice.below(demand_.has_cas ? 1'000'000 : 10'000, Purpose::client_kind, client, nth));
  if (drawn % 100 < wanted.reads_percent) return OperationKind::get;
  if (demand_.has_del && drawn / 100 % 100 < wanted.deletes_percent) return OperationKind::del;
  if (demand_.has_cas && drawn / 10'000 < wanted.cas_percent) return OperationKind::cas;
  return OperationKind::set;
}

// A node that has missed a write looks sound again after the key's next write. So the active keys
// move from the first to the last as the run goes on, and leave values of every age behind.
std::uint64_t Registers::draw_key(const Choice& choice, std::uint64_t nth, const Request& request) {
  const auto below = [&](std::uint64_t bound) {
    return choice.below(bound, Purpose::client_key, request.client, nth);
  };
  const auto active = static_cast<std::uint64_t>(demand_.spec->active_keys);
  if (active == 0 || active >= demand_.keys) return below(demand_.keys);
  const std::uint64_t most_retired = demand_.keys - active;
  const std::uint64_t retired =
      std::min(most_retired, writes_drawn_ * (most_retired + 1) / std::max(demand_.writes, 1U));
  if (request.is_write()) ++writes_drawn_;
  const bool looks_back = !request.is_write() && nth % 2 == 0;
  return looks_back ? below(retired + active) : retired + below(active);
}

void Registers::name_value(std::uint64_t nth, Request& request) {
  const std::size_t size = demand_.value_bytes;
  std::string& to = request.value;
  if (demand_.keeps_values_short && size < kNamedBytes) {
    // A number in base 256 whose digits begin at '0', so that the first ones can be read.
    std::uint64_t number =
        clients_[request.client].short_values++ * demand_.clients + request.client;
    to.resize(size);
    for (std::size_t i = size; i-- > 0; number >>= 8) to[i] = static_cast<char>('0' + number);
    return;
  }
  char name[2 + 2 * kMostDigits];
  char* const end = write_name(write_name(name, 'c', request.client + 1), '.', nth);
  to.assign(std::max(size, static_cast<std::size_t>(end - name)), '.');
  std::copy(name, end, to.begin());
}

// Remembers what the client has seen, for a later cas.
void Registers::succeeded(const Request& request, const Answer& answer) {
  std::vector<std::string>& seen = clients_[request.client].seen;
  if (seen.empty() || request.key.empty() || request.is_final) return;
  std::size_t key = 0;
  std::from_chars(request.key.data() + 1, request.key.data() + request.key.size(), key);
  if (key >= seen.size()) return;
  if (request.op == OperationKind::get) seen[key] = answer.value();
  if (request.op == OperationKind::incr && answer.has_count()) seen[key] = answer.text();
  if (request.is_update()) return;
  if (request.op == OperationKind::set || answer.changed()) seen[key] = request.value;
}

std::vector<Request> Registers::final_reads() const {
  std::vector<Request> reads;
  for (linear::Key key = 0; key < history.keys().size(); ++key)
    if (!history.keys().has(key, kMissingKey))
      reads.push_back({.key = std::string(history.keys().text(key))});
  reads.push_back({.key = kMissingKey});
  return reads;
}

}  // namespace quorate::sim::workload
