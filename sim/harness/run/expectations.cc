#include "sim/harness/run/expectations.h"

#include <algorithm>
#include <utility>

#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

constexpr const char* kExpectAnswers = "expect_answers";

bool is_in_range(const Range& range, std::int64_t value) {
  return range.min <= value && value <= range.max;
}

// Returns "WHAT: the scenario expects 3 to 5, but ".
std::string expects_but(const char* what, const Range& range) {
  return std::string(what) + ": the scenario expects " + std::to_string(range.min) +
         (range.min == range.max ? "" : " to " + std::to_string(range.max)) + ", but ";
}

}  // namespace

void Expectations::began(const Request& request) {
  // Only the store has records and probes to expect, and it adds requests only after the workload.
  const bool is_needed = scenario_.expect.last_lsn || !scenario_.expect.reached.empty();
  if (is_needed && request.is_added && !before_added_requests_)
    before_added_requests_ = totals_so_far();
}

void Expectations::ended(const Request& request, const Answer& answer) {
  if (request.is_added) return;
  const Time now = checker_.evidence().now();
  ended_.push_back({request.number, answer.outcome, request.is_write(),
                    answer.outcome == Outcome::lost && !answer.reply, now, now - request.began_at,
                    request.handshake});
}

void Expectations::check(std::uint64_t seed) {
  check_totals();
  check_write_times();
  check_leader();
  const std::optional<std::string>& digest = scenario_.expect.digest;
  if (!digest) return;
  // A mistake changes what happens: that alone is not what should give it away.
  has_skipped_digest_ = seed != scenario_.seed || kind_.without_mistake() != nullptr;
  if (!has_skipped_digest_) check_digest(*digest);
}

void Expectations::add_coverage(Coverage& to) const {
  if (has_skipped_digest_)
    to.not_looked_at.push_back("`expect.digest`: it applies only to seed " +
                               std::to_string(scenario_.seed) + ", without a mistake");
}

Expectations::Totals Expectations::totals_so_far() const {
  Coverage coverage;
  if (!scenario_.expect.reached.empty()) cluster_.add_coverage(coverage);
  return {checker_.last_record(), std::move(coverage.probe_counts)};
}

// Returns the request after which the number of those that count could no longer be as wanted.
template <class Predicate>
const Expectations::Ended* Expectations::culprit_of(const Range& wanted, Predicate counts) const {
  Range possible{0, std::ssize(ended_)};
  for (const Ended& request : ended_)
    if (counts(request) ? ++possible.min > wanted.max : --possible.max < wanted.min)
      return &request;
  return nullptr;
}

// The verdict keeps the first violation.
void Expectations::check_totals() {
  const ExpectSpec& wanted = scenario_.expect;
  const AnswerCounts got = checker_.evidence().answers;
  if (got.total() == 0 && !wanted.ok && (wanted.timeout || wanted.error || wanted.lost))
    return violate(kExpectAnswers,
                   "the scenario expects how requests end, but the workload has made none");
  const auto is_missed = [](const std::optional<Range>& range, std::uint64_t value) {
    return range && !is_in_range(*range, static_cast<std::int64_t>(value));
  };
  const auto compare = [&](const char* what, const std::optional<Range>& range, std::uint64_t value,
                           auto counts) {
    if (is_missed(range, value))
      violate(kExpectAnswers, expects_but(what, *range) + "it was " + std::to_string(value),
              culprit_of(*range, counts));
  };
  const auto ends_as = [](Outcome outcome) {
    return [outcome](const Ended& one) { return one.outcome == outcome; };
  };
  compare("requests answered OK", wanted.ok, got.ok, ends_as(Outcome::ok));
  // Without a fixed leader, a request that runs out of time mostly ends as lost, since its client
  // is the one that gives up. "timeout": 0 by itself must not pass a run that has only those.
  if (scenario_.elects && !wanted.lost && got.ok == 0)
    compare("requests timed out or given up", wanted.timeout,
            got.timeout +
                static_cast<std::uint64_t>(std::ranges::count_if(ended_, &Ended::is_given_up)),
            [](const Ended& one) { return one.outcome == Outcome::timeout || one.is_given_up; });
  else
    compare("requests timed out", wanted.timeout, got.timeout, ends_as(Outcome::timeout));
  compare("requests refused", wanted.error, got.error, ends_as(Outcome::error));
  compare("requests lost", wanted.lost, got.lost, ends_as(Outcome::lost));
  const Totals totals = before_added_requests_ ? *before_added_requests_ : totals_so_far();
  if (is_missed(wanted.last_lsn, totals.last_lsn))
    violate(kExpectAnswers, expects_but("the leader's last LSN", *wanted.last_lsn) + "it was " +
                                std::to_string(totals.last_lsn));
  const std::span<const std::string_view> probes = kind_.traits().counted_probes;
  for (const std::string& probe : wanted.reached) {
    const auto nth = static_cast<std::size_t>(std::ranges::find(probes, probe) - probes.begin());
    if (totals.probe_counts.at(nth) == 0)
      violate("expect_reached", "the scenario expects " + probe + ", which never happened");
  }
}

void Expectations::check_write_times() {
  const std::optional<Range>& range = scenario_.expect.write_ms;
  if (!range) return;
  std::vector<Ended> writes = ended_;
  std::erase_if(writes,
                [](const Ended& one) { return !one.is_write || one.outcome != Outcome::ok; });
  if (writes.empty())
    return violate(kExpectAnswers,
                   expects_but("milliseconds of a write", *range) + "no write succeeded");
  const auto report = [&](const char* what, const Ended& write) {
    violate(kExpectAnswers,
            expects_but(what, *range) + "it was " + std::to_string(write.took.us() / 1000), &write);
  };
  // A scenario does not say whether its client has connected in advance, so either will do.
  const auto connected = [](const Ended& write) {
    return Duration(write.took.us() - write.handshake.us());
  };
  if (const Ended fastest = std::ranges::min(writes, {}, &Ended::took);
      fastest.took.us() / 1000 < range->min || connected(fastest).us() / 1000 > range->max)
    report("milliseconds of the fastest write", fastest);
  if (const Ended slowest = std::ranges::max(writes, {}, connected);
      connected(slowest).us() / 1000 > range->max)
    report("milliseconds of the slowest write", slowest);
}

// Each role has its own leader.
void Expectations::check_leader() {
  if (scenario_.expect.leader.empty()) return;
  const World& world = *checker_.evidence().world;
  const Topology topology = topology_of(scenario_);
  std::string wanted, found = "no node says that it leads";
  for (const std::string& name : scenario_.expect.leader) {
    wanted += (wanted.empty() ? "" : " or ") + name;
    const NodeSet named = candidates_for(topology.node_named(name));
    const NodeId leader = world.who_leads(world.peers_of(first_of(named)));
    if (leader.is_none() || !cluster_.names_leader(leader)) continue;
    if (contains(named, leader)) return;
    found = "it was " + topology.name_of(leader);
  }
  violate("expect_leader",
          "the leader at the end: the scenario expects " + wanted + ", but " + found);
}

void Expectations::check_digest(const std::string& wanted) {
  const World& world = *checker_.evidence().world;
  const std::string digest = reports::hex16(world.digest());
  if (digest != wanted)
    violate("expect_digest", "the digest is " + digest + ", the scenario expects " + wanted +
                                 "; another release of quorate may give a seed another run");
}

// The story of the failure ends with its culprit.
void Expectations::violate(const char* name, std::string sentence, const Ended* culprit) {
  Violated violated{name, "", std::move(sentence),
                    culprit != nullptr ? culprit->at : checker_.evidence().now()};
  if (culprit != nullptr) violated.requests = {culprit->number};
  checker_.verdict().violate(std::move(violated));
}

}  // namespace quorate::sim
