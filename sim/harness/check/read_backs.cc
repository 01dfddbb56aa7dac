#include "sim/harness/check/read_backs.h"

#include <algorithm>

#include "sim/harness/check/final_reads.h"
#include "sim/harness/workload/registers.h"

namespace quorate::sim {

namespace {

constexpr std::string_view kControlKey = workload::Registers::kMissingKey;
// A client that chooses its nodes itself may never reach some of them.
constexpr std::uint32_t kMostLateTriesPerNode = 20;

}  // namespace

// Requires that the cluster must recover, as does deadline_of().
Time ReadBacks::faults_over_at() const {
  return Time(evidence().must_succeed_from.us() - evidence().recover_within.us());
}

Time ReadBacks::deadline_of(const Key& key) const {
  if (key.failures.since == Time::never()) return Time::never();
  return std::max(key.failures.since, faults_over_at()) + evidence().recover_within;
}

NodeSet ReadBacks::nodes_up() const {
  NodeSet up = 0;
  for (const NodeId node : EachOf{world().nodes()})
    if (world().is_up(node)) up |= bit(node);
  return up;
}

bool ReadBacks::is_in_doubt(const Key& key) const {
  if (evidence().must_succeed_from == Time::never() || may_lack_reads_) return false;
  if (now() < faults_over_at()) return key.failures.cast_doubt && nodes_up() == world().nodes();
  return key.failures.cast_doubt ||
         (settings_.reads_every_key && evidence().faults_from != Time::never() &&
          key.served_at < faults_over_at());
}

bool ReadBacks::is_stranded(std::string_view key) const {
  return now() < stranded().until && stranded_read_at_ <= stranded().from && !key.empty() &&
         key == stranded().key;
}

std::string_view ReadBacks::next_read(std::string_view name, const Key& key) const {
  if (!is_in_doubt(key)) return {};
  return key.failures.need_control ? kControlKey : name;
}

std::string_view ReadBacks::key_to_read_before(const Request& write) const {
  if (is_stranded(write.key)) return stranded().key;
  const auto found = keys_.find(write.key);
  if (found == keys_.end()) return {};
  if (!settings_.always_holds_writes && !found->second.failures.holds_writes) return {};
  return next_read(found->first, found->second);
}

// While the cluster serves other keys, the pauses grow, so that a long wait stays cheap.
Duration ReadBacks::pause_after(const Request& read) const {
  constexpr std::int64_t kPartsOfWait = 2, kReadsOfStranded = 32;
  if (is_stranded(read.key))
    return microseconds((stranded().until - stranded().from).us() / kReadsOfStranded);
  const auto found = keys_.find(read.key);
  if (found == keys_.end() || !is_in_doubt(found->second)) return {};
  const Time since = found->second.failures.since, deadline = deadline_of(found->second);
  if (read_at_ < since) return {};
  if (now() >= deadline) return microseconds(1);
  return std::min(microseconds((now() - since).us() / kPartsOfWait), deadline - now());
}

void ReadBacks::on(const event::Settling& settling) {
  if (!settling.may_write) return;
  for (const auto& [name, key] : keys_) {
    const std::string_view due = next_read(name, key);
    if (due.empty()) continue;
    next_ = {{.key = std::string(due)}, now()};
    settling.next = event::Settling::Next::final_read;
    settling.final_read = &next_;
    return;
  }
}

ReadBacks::Key* ReadBacks::key_read_by(const Request& request) {
  if (request.is_write() || !request.pinned.is_none()) return nullptr;
  const auto found = keys_.find(request.key);
  return found == keys_.end() ? nullptr : &found->second;
}

void ReadBacks::on(const event::RequestSent& sent) {
  const Request& request = sent.request;
  if (request.op == OperationKind::del && request.tries == 1) {
    ++deletes_[request.key].undecided;
    keys_.erase(request.key);
  }
  const Key* const key = key_read_by(request);
  if (key == nullptr || !is_in_doubt(*key) || now() < deadline_of(*key)) return;
  ++open_tries_[request.number].count;
  if (settings_.aims_clients) reached(request, request.node);
}

void ReadBacks::reached(const Request& request, NodeId node) {
  if (const auto late = open_tries_.find(request.number); late != open_tries_.end())
    late->second.nodes |= bit(node);
}

void ReadBacks::try_failed(const Request& read, const ReadError& error) {
  Key* const key = key_read_by(read);
  if (key == nullptr) return;
  key->failures.error.update(error);
  if (!error.is_refusal) key->failures.holds_writes = true;
  if (!error.is_refusal && key->written_at < evidence().endangered_at &&
      nodes_up() == world().nodes())
    key->failures.cast_doubt = true;
}

void ReadBacks::doubt(const Request& write) { remember(write).failures.cast_doubt = true; }

ReadBacks::Key& ReadBacks::remember(const Request& write) {
  Key& key = keys_[write.key];
  key.write = write.number;
  key.value = write.value;
  key.written_at = write.began_at;
  return key;
}

void ReadBacks::on(const event::RequestEnded& ended) {
  const Request& request = ended.request;
  const Outcome outcome = ended.answer.outcome;
  if (request.op == OperationKind::del && request.tries > 0 &&
      (outcome == Outcome::ok || outcome == Outcome::error)) {
    Deletes& deletes = deletes_[request.key];
    deletes = {deletes.undecided - 1, now()};
  }
  if (outcome == Outcome::ok)
    succeeded(request, ended.answer);
  else if (Key* const key = key_read_by(request))
    failed(request, *key);
  open_tries_.erase(request.number);
  if (request.key != kControlKey) return;
  may_lack_reads_ = read_at_ < Time();
  for (auto& [name, key] : keys_) {
    key.failures.need_control = false;
    if (outcome != Outcome::ok) key.failures.holds_writes = false;
  }
}

bool ReadBacks::leaves_value(const Request& write, const Answer& answer) const {
  if (write.op == OperationKind::del || (write.op == OperationKind::cas && !answer.changed()))
    return false;
  const auto found = deletes_.find(write.key);
  return found == deletes_.end() ||
         (found->second.undecided == 0 && found->second.ended_at <= write.began_at);
}

void ReadBacks::succeeded(const Request& request, const Answer& answer) {
  if (!request.is_write()) {
    read_at_ = std::max(read_at_, request.began_at);
    may_lack_reads_ = false;
    if (is_stranded(request.key) &&
        !contains(stranded().holders, answer.by.is_none() ? request.node : answer.by))
      stranded_read_at_ = request.began_at;
  } else if (leaves_value(request, answer) && evidence().workload->may_overwrite(request.key)) {
    remember(request);
  } else {
    return;
  }
  if (const auto found = keys_.find(request.key); found != keys_.end()) {
    found->second.served_at = std::max(found->second.served_at, request.began_at);
    found->second.failures = {};
  }
}

void ReadBacks::failed(const Request& read, Key& key) {
  if (evidence().must_succeed_from == Time::never() || read.is_excused) return;
  Failures& failures = key.failures;
  if (read.began_at >= std::max(faults_over_at(), key.served_at)) failures.cast_doubt = true;
  if (!is_in_doubt(key)) return;
  failures.since = std::min(failures.since, std::max(read.began_at, key.served_at));
  failures.need_control = true;
  const LateTries tries = open_tries_[read.number];
  if (now() < deadline_of(key)) failures.late = {};  // a further fault may have moved it
  failures.late.nodes |= tries.nodes;
  failures.late.count += tries.count;
  const NodeSet asked = nodes_up() & asked_nodes(world().roles());
  const bool has_tried_all = (asked & ~failures.late.nodes) == 0 ||
                             failures.late.count > kMostLateTriesPerNode * count_of(asked);
  if (has_tried_all && read_at_ >= deadline_of(key)) report(read, key);
}

void ReadBacks::report(const Request& read, const Key& key) {
  const ReadError& error = key.failures.error;
  verdict().violate(
      {.check = FinalReads::kInTime.name,
       .clause = FinalReads::kInTime.clause,
       .sentence =
           format("{}: {} for {} ms {}, although its write was confirmed and "
                  "other keys can be read",
                  kUnreadable, error.text.empty() ? shown(text_of(read)) + " fails" : error.words(),
                  evidence().recover_within.us() / 1000, kAfterFaults),
       .at = now(),
       .requests = {key.write, read.number},
       .anomaly = kUnreadable,
       .missed_value = key.value,
       .is_loss = !key.value.empty() && !error.text.empty() && !error.is_refusal});
  keys_.erase(read.key);  // the run may be asked to go on
}

}  // namespace quorate::sim
