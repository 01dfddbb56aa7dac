#include "sim/harness/run/expectations.h"

#include <algorithm>
#include <utility>

#include "reports/model/warning.h"
#include "sim/support/text/wording.h"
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
  if (!request.is_added && answer.outcome == Outcome::lost && !answer.reply) ++given_up_;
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
  if (!corrections_.empty())
    warn(to.observations, reports::WarningName::counts_added_requests,
         scenario_.file + ": `expect` fits only if the requests that checks have added count; " +
             corrections_);
  if (has_skipped_digest_)
    to.not_looked_at.push_back("`expect.digest`: it applies only to seed " +
                               std::to_string(scenario_.seed) + ", without a mistake");
}

Expectations::Totals Expectations::totals_so_far() const {
  const AnswerCounts &own = checker_.evidence().answers, &added = checker_.evidence().added_answers;
  Coverage coverage;
  if (!scenario_.expect.reached.empty()) cluster_.add_coverage(coverage);
  return {{own.ok + added.ok, own.timeout + added.timeout, own.error + added.error,
           own.lost + added.lost},
          checker_.last_record(),
          std::move(coverage.probe_counts)};
}

std::vector<Expectations::Miss> Expectations::misses_of(const Totals& totals) const {
  std::vector<Miss> misses;
  const auto compare = [&misses](const char* key, const char* what,
                                 const std::optional<Range>& range, std::uint64_t value) {
    if (!range || is_in_range(*range, static_cast<std::int64_t>(value))) return;
    misses.push_back({kExpectAnswers, expects_but(what, *range) + "it was " + std::to_string(value),
                      "write " + reading::in_quotes(key) + ": " + std::to_string(value)});
  };
  const ExpectSpec& wanted = scenario_.expect;
  const AnswerCounts& got = totals.answers;
  compare("ok", "requests answered OK", wanted.ok, got.ok);
  // Without a fixed leader, a request that runs out of time mostly ends as lost, since its client
  // is the one that gives up. "timeout": 0 by itself must not pass a run that has only those.
  if (scenario_.elects && !wanted.lost && got.ok == 0)
    compare("timeout", "requests timed out or given up", wanted.timeout, got.timeout + given_up_);
  else
    compare("timeout", "requests timed out", wanted.timeout, got.timeout);
  compare("error", "requests refused", wanted.error, got.error);
  compare("lost", "requests lost", wanted.lost, got.lost);
  compare("last_lsn", "the leader's last LSN", wanted.last_lsn, totals.last_lsn);
  const std::span<const std::string_view> probes = kind_.traits().counted_probes;
  for (const std::string& probe : wanted.reached) {
    const auto nth = static_cast<std::size_t>(std::ranges::find(probes, probe) - probes.begin());
    if (totals.probe_counts.at(nth) == 0)
      misses.push_back({"expect_reached",
                        "the scenario expects " + probe + ", which never happened",
                        "leave out " + probe});
  }
  return misses;
}

void Expectations::check_totals() {
  const ExpectSpec& wanted = scenario_.expect;
  const Totals with_added = totals_so_far();
  Totals own = before_added_requests_.value_or(with_added);
  own.answers = checker_.evidence().answers;
  if (own.answers.total() == 0 && !wanted.ok && (wanted.timeout || wanted.error || wanted.lost))
    return violate(kExpectAnswers,
                   "the scenario expects how requests end, but the workload has made none");
  const std::vector<Miss> misses = misses_of(own);
  if (misses.empty()) return;
  // Up to 0.6.0 the added requests counted, and files that rely on that keep passing.
  if (!misses_of(with_added).empty()) return violate(misses[0].check, misses[0].sentence);
  for (const Miss& miss : misses)
    corrections_ += (corrections_.empty() ? "" : ", and ") + miss.correction;
}

void Expectations::check_write_times() {
  const std::optional<Range>& range = scenario_.expect.write_ms;
  if (!range) return;
  const Evidence& evidence = checker_.evidence();
  if (!evidence.has_workload_written())
    return violate(kExpectAnswers,
                   expects_but("milliseconds of a write", *range) + "no write succeeded");
  for (const auto& [what, us] :
       {std::pair{"milliseconds of the fastest write", evidence.least_write_us},
        {"milliseconds of the slowest write", evidence.most_write_us}})
    if (!is_in_range(*range, us / 1000))
      violate(kExpectAnswers, expects_but(what, *range) + "it was " + std::to_string(us / 1000));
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
  if (digest != wanted && reports::hex16(world.schedule_digest()) != wanted)
    violate("expect_digest", "the digest is " + digest + ", the scenario expects " + wanted);
}

void Expectations::violate(const char* name, std::string sentence) {
  checker_.verdict().violate(name, "", std::move(sentence), checker_.evidence().now());
}

}  // namespace quorate::sim
