#include "sim/harness/run/repeats.h"

#include <algorithm>
#include <string>
#include <tuple>

#include "sim/harness/check/always_repeats.h"
#include "sim/harness/run/second_run.h"
#include "sim/harness/run/trace.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kExcerpt = 40;  // bytes
constexpr int kOtherLayout = 9;

struct Parting {
  std::string words;
  Time at;
};

auto without_bytes(const RunEvent& event) {
  return std::tuple(event.at, event.type, event.party, event.peer);
}

// "the message from node-1 to node-2 at 5.000 ms"
std::string words_for(const RunEvent& event, const Scenario& scenario) {
  const std::string party = name_of(event.party, scenario);
  return (event.type == RunEvent::Type::store
              ? "the record that " + party + " stores"
              : "the message from " + party + " to " + name_of(event.peer, scenario)) +
         " at " + ms_text(event.at.us());
}

// It shows only bytes that both have, so that the same cause gives the same words.
Parting differing_byte(const RunEvent& one, const RunEvent& other, const Scenario& scenario) {
  const std::string_view bytes = one.bytes;
  const auto at =
      static_cast<std::size_t>(std::ranges::mismatch(bytes, other.bytes).in1 - bytes.begin());
  return {"byte " + std::to_string(at) + " of " + words_for(one, scenario) +
              (at == 0 ? ""
                       : ", which begins " +
                             quoted_bytes(bytes.substr(0, std::min(at, kExcerpt)), false) + ",") +
              " is not the same. It may be uninitialised memory, the padding of a struct, an "
              "address, or data from a real file",
          one.at};
}

Parting parting_of(const RunResult& one, const RunResult& other, const Scenario& scenario) {
  const auto is_same = [](const RunEvent& left, const RunEvent& right) {
    return without_bytes(left) == without_bytes(right) && left.bytes == right.bytes;
  };
  const auto [left, right] = std::ranges::mismatch(one.events, other.events, is_same);
  const bool has_left = left != one.events.end();
  const bool has_right = right != other.events.end();
  if (has_left && has_right && without_bytes(*left) == without_bytes(*right))
    return differing_byte(*left, *right, scenario);
  if (!has_left && !has_right) return {};
  const RunEvent& first = !has_right || (has_left && left->at <= right->at) ? *left : *right;
  return {
      "only one of them has " + words_for(first, scenario) + ", " +
          quoted_bytes(std::string_view(first.bytes).substr(0, kExcerpt),
                       first.bytes.size() <= kExcerpt) +
          ". A decision may depend on an address, on memory that nobody has set, on the process "
          "or a file, or on something drawn before the run",
      first.at};
}

// The first run was not recorded, so two more are.
Parting find_parting(const NodeKind& kind, const Scenario& scenario, SecondRun run,
                     const RunResult& first, const RunResult& second) {
  if (second.violated() && second.happenings == 0)  // it has died, and left no events
    return {"only one of them ends with " + second.violated()->sentence, second.violated()->at};
  run.records_bytes = true;
  const RunResult one =
      make_second_run(kind, scenario, {run.seed, kOtherLayout, false, run.goes_on, true});
  run.avoids_worker = one.worker;
  for (run.layout = 1; run.layout < kOtherLayout && !one.is_given_up(); ++run.layout) {
    const RunResult other = make_second_run(kind, scenario, run);
    if (other.is_given_up()) break;
    if (Parting parting = parting_of(one, other, scenario); !parting.words.empty()) return parting;
  }
  return {
      "further runs do not show where. It may depend on a file, or on memory that nobody has set",
      first.ended_at};
}

}  // namespace

std::optional<Violated> check_repeats(const NodeKind& kind, const Scenario& scenario,
                                      std::uint64_t seed, RunResult& first,
                                      const RepeatOptions& options) {
  if (first.is_given_up()) return {};
  for (int layout = 1; layout <= options.times; ++layout) {
    const SecondRun run{seed,
                        layout,
                        options.is_thorough,
                        options.goes_on,
                        false,
                        options.is_thorough ? first.worker : 0};
    const RunResult second = make_second_run(kind, scenario, run);
    const About& about = AlwaysRepeats::kAbout;
    if (second.is_given_up()) {
      first.open_check = {about.name, second.aborted() ? second.cannot_run() : reports::kAtLimit};
      return {};
    }
    if (second.digest == first.digest) continue;
    kind.repeat_sample().has_failed = true;
    const Parting parting = find_parting(kind, scenario, run, first, second);
    const std::string more(kind.traits().why_runs_may_differ);
    return Violated{
        about.name, about.clause,
        "two runs of this seed differ: " + parting.words + (more.empty() ? "" : ". ") + more,
        parting.at};
  }
  return {};
}

}  // namespace quorate::sim
