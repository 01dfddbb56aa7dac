#include "sim/harness/workload/kept_writes.h"

#include "reports/text/abbreviation.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::workload {

namespace {

std::string difference(std::string_view read, std::string_view written, std::string_view key) {
  const std::string_view both[] = {read, written};
  const auto words = [&](std::string_view one) {
    return reading::in_quotes(reports::abbreviated(one, both, 40));
  };
  return words(read) + " for " + reading::in_quotes(key) + ", in place of " + words(written);
}

}  // namespace

void KeptWrites::prepare(const Choice& choice, const Demand& demand) {
  Registers::prepare(choice, demand);
  shared_keys_ = is_linearizable_ ? demand.keys : 0;
  writes_.clear();
  damage_ = {};
  is_reading_finally_ = false;
}

void KeptWrites::ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) {
  if (wish == Wish::any && draw_delete(choice, nth, request)) return;
  Registers::ask(choice, nth, is_linearizable_ ? wish : Wish::write, request);
  const bool is_shared = is_linearizable_ && wish != Wish::probe &&
                         (request.op != OperationKind::set || !request.pinned.is_none() ||
                          choice.percent(50, Purpose::own_key, request.client, nth));
  if (is_shared) return;
  request.key = 'k' + std::to_string(key_number(shared_keys_ + writes_.size()));
  writes_[request.key] = {request.value};
}

bool KeptWrites::draw_delete(const Choice& choice, std::uint64_t nth, Request& request) {
  if (is_linearizable_ || !demand().compares_replicas || !demand().has_del || writes_.empty() ||
      !choice.percent(demand().spec->deletes_percent, Purpose::client_kind, request.client, nth))
    return false;
  const std::uint64_t drawn = choice.below(writes_.size(), Purpose::own_key, request.client, nth);
  const std::string key = 'k' + std::to_string(key_number(drawn));
  if (std::exchange(writes_.at(key).confirmed_at, Time::never()) == Time::never()) return false;
  Registers::ask(choice, nth, Wish::del, request);
  request.key = key;
  return true;
}

// A node may lag, so for the checker of registers no request for an own key has happened.
void KeptWrites::ended(const Request& request, const Answer& answer, Time at) {
  const auto own = writes_.find(request.key);
  Registers::ended(request, own == writes_.end() ? answer : Answer{Outcome::error}, at);
  // The run goes on, so what the final reads have found may still be lost.
  if (std::exchange(is_reading_finally_, request.is_final) && !request.is_final)
    for (auto& [key, earlier] : writes_)
      earlier = {earlier.value, earlier.confirmed_at, earlier.number};
  if (own == writes_.end() || request.op == OperationKind::del) return;
  Write& write = own->second;
  if (request.is_write()) write.number = request.number;
  if (answer.outcome != Outcome::ok) return;
  if (request.is_write()) {
    write.confirmed_at = at;
  } else if (!answer.value().empty() && answer.value() != write.value) {
    damage_ = {.check = "always_keeps_writes",
               .sentence = "a read returns a value that nobody wrote: " +
                           difference(answer.value(), write.value, request.key),
               .operations = {write.number, request.number},
               .at = at,
               .missed_value = write.value};
  } else if (write.confirmed_at != Time::never()) {
    write.is_found = write.is_found || answer.value() == write.value;
    write.last_read = request.number;
    write.read_at = at;
  }
}

Sequel KeptWrites::sequel(Request& read, const Answer& answer) const {
  const auto own = writes_.find(read.key);
  const bool is_missed = own != writes_.end() && own->second.confirmed_at != Time::never() &&
                         answer.value() != own->second.value;
  return is_missed ? Sequel::again : Sequel::none;
}

std::vector<Promise> KeptWrites::promises() const {
  if (!is_linearizable_) return {kKeptWrites};
  return {Registers::promises().front(), kKeptWrites};
}

bool KeptWrites::tests(const Promise& promise, const Request& request, const Answer& answer) const {
  const auto own = writes_.find(request.key);
  if (promise.name == kKeptWrites.name)
    return own != writes_.end() && !request.is_write() && own->second.confirmed_at != Time::never();
  return own == writes_.end() && Registers::tests(promise, request, answer);
}

Finding KeptWrites::finding(bool is_whole) const {
  if (damage_.is_violation()) return damage_;
  for (const auto& [key, write] : writes_)
    if (is_whole && write.last_read != 0 && !write.is_found)
      return {.check = "always_keeps_writes",
              .sentence = "the write of " + reading::in_quotes(key) + " was confirmed at " +
                          reports::virtual_time(write.confirmed_at.us()) + ", and is lost",
              .operations = {write.number, write.last_read},
              .at = write.read_at,
              .missed_value = write.value,
              .is_loss = true};
  return is_linearizable_ ? Registers::finding(is_whole) : Finding();
}

}  // namespace quorate::sim::workload
