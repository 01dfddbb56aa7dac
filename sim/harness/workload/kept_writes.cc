#include "sim/harness/workload/kept_writes.h"

#include "reports/text/abbreviation.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::workload {

namespace {

// If only a leader takes writes, there are none.
constexpr Promise kConflicts{"replicas_agree (conflicts)", "final read",
                             "no two nodes have confirmed writes of one key", /*is_needed=*/false};

std::string difference(std::string_view read, std::string_view written, std::string_view key) {
  const std::string_view both[] = {read, written};
  const auto words = [&](std::string_view one) {
    return reading::in_quotes(reports::abbreviated(one, both, 40)) +
           reports::telling_size(one, both);
  };
  return words(read) + " for " + reading::in_quotes(key) + ", in place of " + words(written);
}

}  // namespace

void KeptWrites::prepare(const Choice& choice, const Demand& demand) {
  Registers::prepare(choice, demand);
  shared_keys_ = is_linearizable_ ? demand.keys : 0;
  keys_.clear();
  damage_ = {};
  is_reading_finally_ = false;
}

void KeptWrites::ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) {
  if (wish == Wish::any && draw_delete(choice, nth, request)) return;
  if (wish == Wish::probe && !request.key.empty()) {
    Registers::ask(choice, nth, wish, request);
    if (const auto own = keys_.find(request.key); own != keys_.end())
      request.value = own->second.writes.front().value;  // such a key has only one value
    return;
  }
  Registers::ask(choice, nth, is_linearizable_ ? wish : Wish::write, request);
  const bool is_shared = is_linearizable_ && wish != Wish::probe &&
                         (request.op != OperationKind::set || !request.pinned.is_none() ||
                          choice.percent(50, Purpose::own_key, request.client, nth));
  if (is_shared) return;
  const bool conflicts = wish == Wish::any && draw_conflict(choice, nth, request);
  request.key = own_key(keys_.size() - (conflicts ? 1 : 0));
  keys_[request.key].writes.push_back({request.value, request.client});
}

std::string KeptWrites::own_key(std::uint64_t nth) const {
  return 'k' + std::to_string(key_number(shared_keys_ + nth));
}

bool KeptWrites::draw_delete(const Choice& choice, std::uint64_t nth, Request& request) {
  if (!has_conflicts_ || !demand().has_del || keys_.empty() ||
      !choice.percent(demand().spec->deletes_percent, Purpose::client_kind, request.client, nth))
    return false;
  const std::string key =
      own_key(choice.below(keys_.size(), Purpose::own_key, request.client, nth));
  if (!keys_.at(key).must_have_value()) return false;
  keys_.at(key).is_deleted = true;
  Registers::ask(choice, nth, Wish::del, request);
  request.key = key;
  return true;
}

// Each client has drawn its own node. A write that is confirmed may still be on its way to the
// other replicas, but one that is open is more likely to be.
bool KeptWrites::draw_conflict(const Choice& choice, std::uint64_t nth,
                               const Request& request) const {
  constexpr std::int64_t kPercentIfOpen = 50, kPercentIfConfirmed = 25;
  if (!has_conflicts_ || keys_.empty()) return false;
  const Key& newest = keys_.at(own_key(keys_.size() - 1));
  return !std::ranges::contains(newest.writes, request.client, &Write::client) &&
         choice.percent(newest.confirmed_at == Time::never() ? kPercentIfOpen : kPercentIfConfirmed,
                        Purpose::own_key, request.client, nth);
}

// A node may lag, so for the checker of registers no request for an own key has happened.
void KeptWrites::ended(const Request& request, const Answer& answer, Time at) {
  const auto own = keys_.find(request.key);
  Registers::ended(request, own == keys_.end() ? answer : Answer{Outcome::error}, at);
  // The run goes on, so what the final reads have found may still be lost.
  if (std::exchange(is_reading_finally_, request.is_final) && !request.is_final)
    for (auto& [name, key] : keys_) key.reads = {};
  if (own == keys_.end() || request.op == OperationKind::del) return;
  Key& key = own->second;
  if (request.is_probe && key.confirmed_at != Time::never()) return;
  if (request.is_write()) {
    Write& write = *std::ranges::find(key.writes, request.client, &Write::client);
    write.number = request.number;
    if (answer.outcome != Outcome::ok) return;
    if (key.confirmed_at == Time::never()) std::swap(write, key.writes.front());
    key.confirmed_at = std::min(key.confirmed_at, at);
    if (!answer.by.is_none()) key.confirmed_by |= bit(answer.by);
    return;
  }
  if (answer.outcome != Outcome::ok) return;
  if (!answer.value().empty() && !key.was_written(answer.value())) {
    const Write& write = key.writes.front();
    damage_ = {.check = "always_keeps_writes",
               .sentence = "a read returns a value that nobody wrote: " +
                           difference(answer.value(), write.value, request.key),
               .operations = {write.number, request.number},
               .at = at,
               .missed_value = write.value};
    history.add_write_to_other_key(request.number, answer.value(), damage_);
  } else if (key.must_have_value()) {
    key.reads = {request.number, at, key.reads.have_found || key.was_written(answer.value())};
  }
}

bool KeptWrites::is_outdated(const Request& read, const Answer& answer) const {
  const auto own = keys_.find(read.key);
  if (own == keys_.end()) return Registers::is_outdated(read, answer);
  return own->second.must_have_value() && !own->second.was_written(answer.value());
}

Sequel KeptWrites::sequel(Request& read, const Answer& answer) const {
  return keys_.contains(read.key) && is_outdated(read, answer) ? Sequel::again : Sequel::none;
}

std::vector<Promise> KeptWrites::promises() const {
  if (has_conflicts_) return {kKeptWrites, kConflicts};
  if (!is_linearizable_) return {kKeptWrites};
  return {Registers::promises().front(), kKeptWrites};
}

bool KeptWrites::tests(const Promise& promise, const Request& request, const Answer& answer) const {
  const auto own = keys_.find(request.key);
  const bool reads_own = own != keys_.end() && !request.is_write();
  if (promise.name == kKeptWrites.name) return reads_own && own->second.must_have_value();
  if (promise.name == kConflicts.name) return reads_own && count_of(own->second.confirmed_by) > 1;
  return own == keys_.end() && Registers::tests(promise, request, answer);
}

Finding KeptWrites::finding(bool is_whole) const {
  if (damage_.is_violation()) return damage_;
  for (const auto& [name, key] : keys_)
    if (is_whole && key.reads.last != 0 && !key.reads.have_found)
      return {.check = "always_keeps_writes",
              .sentence = "the write of " + reading::in_quotes(name) + " was confirmed at " +
                          reports::virtual_time(key.confirmed_at.us()) + ", and is lost",
              .operations = {key.writes.front().number, key.reads.last},
              .at = key.reads.at,
              .missed_value = key.writes.front().value,
              .is_loss = true};
  return is_linearizable_ ? Registers::finding(is_whole) : Finding();
}

}  // namespace quorate::sim::workload
