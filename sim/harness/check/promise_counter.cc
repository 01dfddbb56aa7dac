#include "sim/harness/check/promise_counter.h"

#include <algorithm>

namespace quorate::sim {

namespace {

constexpr const char* kTooManyOrders = "histories had too many possible orders, or no final reads";

std::uint64_t count_since(const std::vector<Time>& times, Time from) {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(times, [=](Time at) { return at >= from; }));
}

}  // namespace

PromiseCounter::PromiseCounter(const Evidence& evidence, workload::Promises named)
    : evidence_(evidence), named_(std::move(named)) {
  for (const workload::Promise& promise : evidence.workload->promises())
    by_promise_.push_back({promise, {}});
}

void PromiseCounter::tell_apart(const std::vector<WriteKind>& others) {
  kinds_.push_back({OperationKind::get, "read"});
  for (const WriteKind& other : others) kinds_.push_back({other.op, other.noun});
}

void PromiseCounter::on(const event::RequestEnded& ended) {
  const auto& [request, answer] = ended;
  const auto kind = std::ranges::find(kinds_, request.op, &Kind::op);
  if (kind != kinds_.end()) kind->was_asked = true;
  if (answer.outcome != Outcome::ok) return;
  if (kind != kinds_.end())
    kind->successes.push_back(request.began_at);
  else if (request.is_write())
    writes_.push_back(request.began_at);
  bool tests_any = false;
  for (auto& [promise, times] : by_promise_) {
    if (promise.name == workload::kKeptWrites.name && writes_.empty()) continue;
    if (!evidence_.workload->tests(promise, request, answer)) continue;
    times.push_back(request.began_at);
    tests_any = true;
  }
  if (tests_any) of_any_promise_.push_back(request.began_at);
}

void PromiseCounter::add_to(reports::EvidenceByPromise& to, bool is_decided) const {
  for (const auto& [promise, times] : by_promise_) {
    reports::PromiseEvidence& one = to[std::string(promise.name)];
    one = {promise.unit, times.size(), count_since(times, evidence_.faults_from), promise.why_none,
           promise.is_needed};
    if (!is_decided && one.judged > 0) one = {promise.unit, 0, 0, kTooManyOrders};
  }

  const auto add_after = [&](const char* name, const char* unit, const std::vector<Time>& times,
                             Time from, const std::string& fault) {
    const std::uint64_t count = count_since(times, from);
    const bool had_fault = from != Time::never();
    to[name] = {unit, count, count,
                (had_fault ? "no answer was checked after " : "no run had ") + fault, had_fault};
  };
  const std::vector<Time> none, &checked = is_decided ? of_any_promise_ : none;
  constexpr const char* kLoss = "the permanent loss of a node";
  if (named_.contains("survives_damage"))
    add_after("survives_damage", "answer", checked, evidence_.damaged_from, "disk corruption");
  if (named_.contains("survives_minority"))
    add_after("survives_minority", "answer", checked, evidence_.lost_from, kLoss);
  if (named_.contains("serves_without_minority"))
    add_after("serves_without_minority", "write", writes_, evidence_.lost_from, kLoss);

  add_service(to, "eventually_serves", "write", "write", writes_);
  add_kinds(to, is_decided);
}

void PromiseCounter::add_service(reports::EvidenceByPromise& to, const std::string& name,
                                 const char* unit, const std::string& noun,
                                 const std::vector<Time>& successes) const {
  if (evidence_.faults_from == Time::never()) return;
  const Time deadline = evidence_.must_succeed_from;
  const std::uint64_t served =
      deadline == Time::never()
          ? 0
          : count_since(successes, Time(deadline.us() - evidence_.recover_within.us()));
  to[name] = {unit, served, served, "no " + noun + " had to succeed after the last fault",
              /*is_needed=*/false};
}

void PromiseCounter::add_kinds(reports::EvidenceByPromise& to, bool is_decided) const {
  for (const Kind& kind : kinds_) {
    const std::string noun = kind.noun, suffix = " (" + noun + ')';
    add_service(to, "eventually_serves" + suffix, "answer", noun, kind.successes);
    if (kinds_.size() == 1) continue;  // the promise's own line counts only reads
    reports::PromiseEvidence& one = to[std::string(by_promise_.front().first.name) + suffix];
    one = {"answer", kind.successes.size(), count_since(kind.successes, evidence_.faults_from),
           "no " + noun + (kind.was_asked ? " has succeeded" : " was asked"), kind.was_asked};
    if (!is_decided && one.judged > 0) one = {"answer", 0, 0, kTooManyOrders};
  }
}

}  // namespace quorate::sim
