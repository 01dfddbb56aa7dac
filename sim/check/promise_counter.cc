#include "sim/check/promise_counter.h"

#include <algorithm>

namespace quorate::sim {

namespace {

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

void PromiseCounter::on(const event::RequestEnded& ended) {
  const auto& [request, answer] = ended;
  if (answer.outcome != Outcome::ok) return;
  if (request.is_write()) writes_.push_back(request.began_at);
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
  constexpr const char* kUndecided = "histories had too many possible orders, or no final reads";
  for (const auto& [promise, times] : by_promise_) {
    reports::PromiseEvidence& one = to[std::string(promise.name)];
    one = {promise.unit, times.size(), count_since(times, evidence_.faults_from), promise.why_none};
    if (!is_decided && one.judged > 0) one = {promise.unit, 0, 0, kUndecided};
  }

  const auto add_after = [&](const char* name, const char* unit, const std::vector<Time>& times,
                             Time from, const std::string& fault) {
    const std::uint64_t count = count_since(times, from);
    const bool has_struck = from != Time::never();
    to[name] = {unit, count, count,
                (has_struck ? "no answer was checked after " : "no run had ") + fault, has_struck};
  };
  const std::vector<Time> none, &checked = is_decided ? of_any_promise_ : none;
  constexpr const char* kLoss = "the permanent loss of a node";
  if (named_.contains("survives_damage"))
    add_after("survives_damage", "answer", checked, evidence_.damaged_from, "damage to a disk");
  if (named_.contains("survives_minority"))
    add_after("survives_minority", "answer", checked, evidence_.lost_from, kLoss);
  if (named_.contains("serves_without_minority"))
    add_after("serves_without_minority", "write", writes_, evidence_.lost_from, kLoss);

  if (evidence_.faults_from == Time::never()) return;
  const Time deadline = evidence_.must_succeed_from;
  const std::uint64_t served =
      deadline == Time::never()
          ? 0
          : count_since(writes_, Time(deadline.us() - evidence_.recover_within.us()));
  to["eventually_serves"] = {"write", served, served,
                             "no write had to succeed after the last fault", /*is_needed=*/false};
}

}  // namespace quorate::sim
