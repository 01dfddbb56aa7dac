#include "sim/guest/guest_result.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "sim/check/always_alive.h"
#include "sim/sweep/story.h"

namespace quorate::sim {

namespace {

using nlohmann::json;

json encode(const Coverage& of) {
  json requests = json::object();
  for (const auto& [verb, one] : of.requests) requests[verb] = {one.asked, one.answered};
  return {of.applied,          of.faults,  of.undecided,     of.states,
          std::move(requests), of.reached, of.leader_changes};
}

Coverage decode_coverage(const json& from) {
  Coverage of;
  of.applied = from[0];
  of.faults = from[1];
  of.undecided = from[2];
  of.states = from[3];
  for (const auto& [verb, one] : from[4].items()) of.requests[verb] = {one[0], one[1]};
  of.reached = from[5].get<std::map<std::string, std::uint64_t>>();
  of.leader_changes = from[6];
  return of;
}

json encode(const Trail& trail) {
  json numbers = json::array({trail.cost});
  for (const Sighting& one : trail.sightings) numbers.push_back(one.point << 16 | one.situation);
  return numbers;
}

Trail decode_trail(const json& numbers) {
  Trail trail{{}, numbers[0]};
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const std::uint32_t both = numbers[i];
    trail.sightings.push_back(
        {static_cast<Situation>(both), static_cast<std::uint16_t>(both >> 16)});
  }
  return trail;
}

// Texts of replicas may hold any bytes.
std::string text_of(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace

std::string GuestResult::encoded() const {
  json all = {
      digest,        events,           ended_at_us,      nodes,        answers.ok, answers.timeout,
      answers.error, answers.lost,     encode(coverage), trace,        commands,   took_us,
      struck.kinds,  struck.any_drawn, struck.idle,      encode(trail)};
  if (violated)
    all.push_back({violated->check, violated->clause, violated->sentence, violated->at.us()});
  return text_of(all);
}

GuestResult GuestResult::decoded(std::string_view text) {
  const json all = json::parse(text);
  GuestResult result;
  result.digest = all[0];
  result.events = all[1];
  result.ended_at_us = all[2];
  result.nodes = all[3];
  result.answers = {all[4], all[5], all[6], all[7]};
  result.coverage = decode_coverage(all[8]);
  result.trace = all[9].get<std::vector<std::string>>();
  result.commands = all[10];
  result.took_us = all[11];
  result.struck = {all[12], all[13], all[14].get<std::vector<std::size_t>>()};
  result.trail = decode_trail(all[15]);
  if (all.size() > 16) {
    const json& broken = all[16];
    result.violated =
        Violated{broken[0], broken[1], broken[2], Time(broken[3].get<std::int64_t>())};
  }
  return result;
}

GuestResult result_of(const Played& played) {
  GuestResult result;
  std::string sentence;
  Time at;
  if (played.death) {
    sentence = words(*played.death);
    at = Time(played.death->place.at_us);
    if (played.died_after_others) sentence += kNotAlone;
  } else {
    result = GuestResult::decoded(played.answer);
    sentence = complaint(played.output);
    at = Time(result.ended_at_us);
  }
  if (!sentence.empty() && !result.violated)
    result.violated =
        Violated{AlwaysAlive::kAbout.name, AlwaysAlive::kAbout.clause, std::move(sentence), at};
  return result;
}

}  // namespace quorate::sim
