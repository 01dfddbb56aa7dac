#include "sim/program/reproduce/request_steps.h"

#include <array>
#include <utility>

#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using Try = RecordedRun::Try;

// More are not followed by hand anyway.
constexpr std::size_t kMostSingleSteps = 60;

// Long values are padded with dots.
std::string with_counted_dots(std::string text) {
  constexpr std::size_t kLongestShown = 400;
  const std::string many(8, '.');
  for (std::size_t at = 0; (at = text.find(many, at)) != text.npos;) {
    const std::size_t count = std::min(text.find_first_not_of('.', at), text.size()) - at;
    text.replace(at, count, "[+" + reports::grouped(count) + " dots]");
  }
  const std::string size = " (" + reports::counted(text.size(), "byte") + ')';
  return '"' + reading::shown(text, kLongestShown) + '"' +
         (text.size() > kLongestShown ? size : "");
}

// Holds do not count, since a race has them all the time.
bool meets_fault(const RecordedRun& recorded, const Try& one) {
  const auto is_within = [&one](Time at) { return one.began <= at && at <= one.ended; };
  return std::ranges::any_of(recorded.lives,
                             [&](const RecordedRun::Life& life) {
                               return life.ended != Time::never() && is_within(life.ended);
                             }) ||
         std::ranges::any_of(recorded.failed_calls, is_within, &RecordedRun::Call::at);
}

// A request that has waited for a start comes after it.
Time time_of_step(const RecordedRun& recorded, const Try& one) {
  const auto is_awaited = [&one](Time start) {
    return one.end == TryEnd::succeeded && one.began <= start && start < one.answered_at();
  };
  return std::ranges::any_of(recorded.lives, is_awaited, &RecordedRun::Life::began)
             ? one.answered_at()
             : one.began;
}

}  // namespace

std::string words_of(const System& system, const Try& one) {
  const Endpoint& server = system.nodes.front().server;
  const bool has_one_address = server.is_set() && server == system.nodes.back().server;
  const std::string whom = system.nodes.size() > 1 && system.aims_clients() && !has_one_address
                               ? system.name_of(one.asked.node.value()) + ' '
                               : "";
  const bool is_resp = system.speaks_resp();
  return system.name_of(one.client) + " asks " + whom +
         with_counted_dots(is_resp ? text_of(one.asked) : line_of(one.asked)) + ", and gets " +
         (one.answer.empty() ? "no answer" : with_counted_dots(one.answer));
}

std::vector<const Try*> named_tries(const PlainRun& run) {
  std::map<std::uint32_t, const Try*> by_request;
  for (const Try& one : run.recorded.tries) {
    if (!is_in_failure(run, one)) continue;
    const Try*& last = by_request[one.asked.number];
    if (last == nullptr || last->turns.empty() || !one.turns.empty()) last = &one;
  }
  std::vector<const Try*> named;
  named.reserve(by_request.size());
  for (const auto& [number, one] : by_request) named.push_back(one);
  return named;
}

std::vector<const Try*> telling_tries(const PlainRun& run) {
  const RecordedRun& recorded = run.recorded;
  const std::vector<const Try*> named = named_tries(run);
  std::vector<const Try*> kept;
  // A client may alternate between a key in doubt and one that nobody writes.
  std::map<Party, std::array<const Try*, 2>> last_two;
  const auto starts_since = [&recorded](const Try& earlier, const Try& one) {
    return std::ranges::any_of(recorded.lives, [&](const RecordedRun::Life& life) {
      return earlier.began < life.began && life.began <= one.began;
    });
  };
  for (const Try& one : recorded.tries) {
    const bool is_named = std::ranges::contains(named, &one);
    if (one.turns.empty() && !is_named) continue;
    auto& [last, before_last] = last_two[one.client];
    const auto is_same_read = [&](const Try* before) {
      return before != nullptr && !one.asked.is_write() &&
             text_of(one.asked) == text_of(before->asked) && one.asked.node == before->asked.node &&
             one.answer == before->answer && !starts_since(*before, one);
    };
    const bool has_failed_again = last != nullptr && one.end != TryEnd::succeeded &&
                                  last->end != TryEnd::succeeded && !starts_since(*last, one);
    const bool is_repeat = has_failed_again || is_same_read(last) ||
                           (is_same_read(before_last) && !last->asked.is_write());
    if (!is_named && is_repeat && !meets_fault(recorded, one)) continue;
    before_last = std::exchange(last, &one);
    kept.push_back(&one);
  }
  return kept;
}

std::multimap<Time, std::string> request_steps(const PlainRun& run) {
  std::vector<const Try*> tries = telling_tries(run);
  const std::vector<Try>& all = run.recorded.tries;
  std::erase_if(tries, [&](const Try* one) {  // the final reads of other keys
    return one->asked.is_final && run.system.has_registers() &&
           std::ranges::none_of(all, [&](const Try& other) {
             return other.asked.key == one->asked.key && is_in_failure(run, other);
           });
  });
  std::multimap<Time, std::string> steps;
  std::uint64_t others = 0, writes = 0, bytes = 0;
  Time since;
  const auto sum_up = [&] {
    if (others == 0) return;
    steps.emplace(since, "the clients make " + reports::counted(others, "further request") +
                             ", with " + reports::counted(writes, "write") + " of " +
                             reports::counted(bytes, "byte") + " in all");
    others = writes = bytes = 0;
  };
  for (const Try* const one : tries) {
    if (tries.size() <= kMostSingleSteps || is_in_failure(run, *one) ||
        meets_fault(run.recorded, *one)) {
      sum_up();
      steps.emplace(time_of_step(run.recorded, *one), words_of(run.system, *one));
      continue;
    }
    if (others++ == 0) since = one->began;
    writes += one->asked.is_write() ? 1 : 0;
    bytes += one->asked.is_write() ? one->asked.value.size() : 0;
  }
  sum_up();
  return steps;
}

}  // namespace quorate::sim::program
