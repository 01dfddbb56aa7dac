#include "sim/store/real/for_real.h"

#include <algorithm>
#include <cstdlib>

#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/world/node_names.h"
#include "sim/store/nodes/store_settings.h"

namespace quorate::sim {

namespace {

// The speeds of machines on which a scenario must come out alike, in microseconds.
struct Speed {
  Range message;
  Range sync;
  const char* words;
};
constexpr Speed kSpeeds[] = {
    {{20, 100}, {20, 200}, "messages take 20 to 100 us and syncs 20 to 200 us"},
    {{100, 1000}, {200, 3000}, "messages take 0.1 to 1 ms and syncs 0.2 to 3 ms"}};
constexpr std::int64_t kSchedules = 6;  // of each

// Did the leader get the requests in the same order? A real world is made to get them in that of
// the course.
bool same_order(const Course& a, const Course& b) {
  return std::equal(a.requests.begin(), a.requests.end(), b.requests.begin(), b.requests.end(),
                    [](const CourseRequest& x, const CourseRequest& y) {
                      return x.client == y.client && x.number == y.number;
                    });
}

std::string rests_on_speed(const Scenario& scenario, std::uint64_t seed, const Course& course) {
  Scenario other = scenario;
  drop_expectations(other);
  for (const Speed& speed : kSpeeds) {
    for (std::int64_t n = 0; n < kSchedules; ++n) {
      // The same seed, so that all that it draws but the times stays: other spans draw other times.
      other.network.delay = {{speed.message.min, speed.message.max + n}, Distribution::uniform};
      other.disk.sync = {{speed.sync.min, speed.sync.max + n}, Distribution::uniform};
      const Course played = course_of(other, seed);
      if (played.violated || !same_order(course, played)) continue;
      if (const auto part = first_difference(course.decided, played.decided))
        return "its result depends on timing that a real machine can't reproduce: when " +
               std::string(speed.words) + ", the simulator gets another one (" + part->about +
               ": " + part->simulated + "; then: " + part->real + ")";
    }
  }
  return {};
}

std::string of_crash(const PlannedFault& fault, const Course& course) {
  for (const UnsyncedEnd& end : course.unsynced_ends)
    if ((end.node == fault.node || fault.node == kWhoLeads) && end.at == fault.at &&
        (end.lost > 0 || fault.torn))
      return "the power failure loses or corrupts some of " + std::to_string(end.unsynced) +
             " unsynced bytes, but after the kill of a process they are still in the page cache";
  return {};
}

bool is_after_one_record(const PlannedFault& fault) {
  return fault.after && !fault.after->node.is_none() && !fault.after->lsn.is_none();
}

std::string when_of(const PlannedFault& fault, Profile profile) {
  if (!fault.after) return "at " + std::to_string(fault.at.us() / 1000) + " ms";
  if (!is_after_one_record(fault))
    return "after a node's " + std::string(to_text(fault.after->did));
  return "after " + node_name(fault.after->node, profile) +
         "'s LSN=" + std::to_string(fault.after->lsn.value());
}

enum class Edge : std::uint8_t { beginning, end };

// Moves that edge of each fault that lasts long enough, and keeps its other edge.
Scenario with_moved_faults(Scenario scenario, Edge edge, std::int64_t shift_ms) {
  drop_expectations(scenario);
  const std::int64_t distance = std::abs(shift_ms);
  for (FaultEntry& fault : scenario.faults) {
    std::int64_t& lasts = fault.restart_after_ms ? *fault.restart_after_ms : fault.for_ms;
    if (lasts <= distance) continue;
    if (edge == Edge::end) {
      lasts += shift_ms;
    } else if (!fault.after && fault.at_ms > distance) {
      fault.at_ms += shift_ms;
      lasts -= shift_ms;
    }
  }
  return scenario;
}

}  // namespace

bool is_made_on_the_wire(const PlannedFault& fault) {
  return fault.kind == FaultKind::corrupt && fault.after && fault.node == NodeConfig::leader() &&
         fault.after->node == NodeConfig::leader() && fault.after->did == Moment::append &&
         !fault.after->lsn.is_none() && fault.at == Time() && fault.wait == Duration() &&
         fault.part < CorruptPart::ack && fault.count == 1 && fault.lsn.is_none() &&
         !fault.peer.is_none();
}

std::string why_not_for_real(const PlannedFault& fault, const Course& course) {
  if (const std::string_view why = row_of(fault.kind).not_real; !why.empty())
    return std::string(why);
  const bool elects = course.node.elects();
  if (!elects && is_made_on_the_wire(fault)) return {};
  if (fault.kind == FaultKind::corrupt && fault.peer.is_none() && course.node.members > 2 &&
      (elects || fault.node == NodeConfig::leader()))
    return "which connection it hits first is left to chance";
  if (fault.group > 1 || fault.among_last > 0 || fault.part > CorruptPart::ack)
    return "only the simulator picks its target: a group, a recent record or such a frame";
  if (fault.how != Damage::bit) return "only the simulator makes that kind of corruption";
  if (fault.after && !is_after_one_record(fault))
    return "it must be injected right after an event that can't be seen from outside in time";
  if (fault.after)
    return "it must be injected at the exact moment at which " +
           node_name(fault.after->node, course.node.profile) +
           " handles LSN=" + std::to_string(fault.after->lsn.value()) +
           ", which can't be hit from outside";
  if (fault.at_next_append)
    return "it must be injected in the middle of an append, which can't be hit from outside";
  if (fault.of_next_leader)
    return "it must be injected right after the next election, which can't be seen from outside in "
           "time";
  return fault.kind == FaultKind::crash ? of_crash(fault, course) : std::string();
}

std::string made_by(const PlannedFault& fault) {
  return std::string(row_of(fault.kind).real_by) +
         (is_made_on_the_wire(fault) ? ", in the message with the record" : "");
}

std::string told_of(const PlannedFault& fault, Profile profile) {
  return when_of(fault, profile) + ": " +
         describe(fault, profile == Profile::ack_quorum ? kWithFixedLeader : kWithElections);
}

std::vector<std::string> why_not_for_real(const Scenario& scenario, std::uint64_t seed,
                                          const Course& course) {
  std::vector<std::string> reasons;
  const auto chance = [](const RandomFault& fault) { return fault.chance_percent > 0; };
  const auto& random = scenario.random_faults.faults;
  if (std::any_of(random.begin(), random.end(), chance))
    reasons.push_back(
        "its random faults are timed to the microsecond of a simulated run and can't be "
        "reproduced");
  if (!scenario.variations.empty())
    reasons.push_back("it has `variations`, which only the simulator draws");
  if (scenario.workload.pipeline.max > 1)
    reasons.push_back(
        "its clients pipeline several requests on one connection, real ones send one at a time");
  if (store_keys(scenario).ship_bytes != StoreKeys().ship_bytes)
    reasons.push_back("it sets `ship_bytes`, which a real node does not support");
  if (store_keys(scenario).max_sessions != StoreKeys().max_sessions)
    reasons.push_back("it sets `max_sessions`, which a real node does not support");
  if (store_keys(scenario).max_waits != StoreKeys().max_waits)
    reasons.push_back("it sets `max_waits`, which a real node does not support");
  if (store_keys(scenario).first_lsn != StoreKeys().first_lsn)
    reasons.push_back("it sets `first_lsn`, which a real node does not support");
  if (scenario.workload.half_close_percent > 0)
    reasons.push_back("its clients shut their sending side, real ones keep it open");
  if (scenario.workload.hang_up_percent > 0)
    reasons.push_back("its clients hang up before their answers, real ones wait");
  if (scenario.workload.visit_every_ms > 0)
    reasons.push_back("it sets `visit_every_ms`, and only the simulator has strangers");
  const bool elects = scenario.elects;
  std::int64_t least =
      std::min(scenario.cluster.write_timeout_ms, store_keys(scenario).peer_silence_ms.min);
  if (elects) least = std::min(least, store_keys(scenario).election_timeout_ms.min);
  if (least < kLeastDeadlineMs)
    reasons.push_back("a deadline of " + std::to_string(least) +
                      " ms is shorter than a real machine's own pauses (it takes at least " +
                      std::to_string(kLeastDeadlineMs) + " ms)");
  // Writes have the order of their LSNs, which the real world is made to follow; a read has none.
  if (course.reads_race)
    reasons.push_back(
        "a client reads a key while another client writes it, so the result is left to chance");
  if (!reasons.empty() || elects) return reasons;
  const auto can = [&course](const PlannedFault& f) { return why_not_for_real(f, course).empty(); };
  if (!std::all_of(course.faults.begin(), course.faults.end(), can)) return reasons;
  const std::string speed = rests_on_speed(scenario, seed, course);
  if (!speed.empty()) reasons.push_back(speed);
  return reasons;
}

std::string race_with_faults(const Scenario& scenario, std::uint64_t seed,
                             const reports::Parting& parting) {
  constexpr std::int64_t kStepMs = 5;
  for (const Edge edge : {Edge::end, Edge::beginning})
    for (std::int64_t ms = kStepMs; ms <= kLeastDeadlineMs; ms += kStepMs)
      for (const std::int64_t shift : {-ms, ms}) {
        const Course played = course_of(with_moved_faults(scenario, edge, shift), seed);
        if (!played.violated && words_about(played.decided, parting.about) == parting.real)
          return "its result depends on timing that a real machine can't reproduce: when the "
                 "faults " +
                 std::string(edge == Edge::end ? "end " : "begin ") + std::to_string(ms) +
                 (shift < 0 ? " ms earlier" : " ms later") +
                 ", the simulator gets the real result, too";
      }
  return {};
}

std::string race_after_pause(const Course& course, const reports::Parting& parting) {
  const auto record = std::ranges::find(course.decided, parting.about, &Decided::about);
  if (record == course.decided.end() || record->kind != DecidedKind::record) return {};
  const auto resumes_then = [&](const PlannedFault& fault) {
    return fault.kind == FaultKind::pause && fault.node == NodeConfig::leader() &&
           fault.at + fault.lasts == record->at;
  };
  const auto is_rival = [&](const Decided& other) {
    return other.at == record->at && other.words == parting.real;
  };
  if (std::ranges::none_of(course.faults, resumes_then) ||
      std::ranges::none_of(course.decided, is_rival))
    return {};
  return "several writes wait for the paused leader, which may read their connections in any order";
}

}  // namespace quorate::sim
