#include "reports/page/outline.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace quorate::reports {

namespace {

class Outliner {
 public:
  using Steps = std::set<std::uint64_t>;

  Outliner(const Page& page, const RunSteps& steps, const StepsFit& fits)
      : page_(page), steps_(steps), fits_(fits) {}

  std::optional<Steps> outline() {
    Steps all;
    for (std::uint64_t n = steps_.first(); n < steps_.end(); ++n) {
      if (is_landmark(n)) chosen_.insert(steps_.step_of(n));
      if (steps_.event(n).term != 0) take_words_on_election(n);
      if (steps_.is_notable(n)) all.insert(n);
      if (steps_.event(n).type == "answer") last_answer_ = n;
    }
    if (all.size() <= kMostSteps && fits_(all, Room::laptop)) return all;
    if (chosen_.size() > kMostLandmarks || !fits_(chosen_, Room::slide)) return {};
    std::map<Rank, std::vector<Episode>> ranked;
    for (Episode& episode : distinct(find_episodes())) {
      if (episode.winner != Page::kNoLane) take_outcome_of(episode);
      if (auto& same = ranked[rank_of(episode)]; same.size() < kMostEpisodes)
        same.push_back(std::move(episode));
    }
    std::vector<const Episode*> requests;
    for (const auto& [rank, episodes] : ranked) {
      if (rank == Rank::of_nodes) take_in_turns({episodes.rbegin(), episodes.rend()});
      for (const Episode& episode : episodes)
        if (take(episode.main, Room::slide) && episode.answer != 0) requests.push_back(&episode);
    }
    for (const Episode* request : requests) take(request->details, Room::laptop);
    if (chosen_.empty()) return {};
    return chosen_;
  }

 private:
  struct Episode {
    Steps main, details;
    std::uint64_t answer = 0;
    int winner = Page::kNoLane;  // the node that replaces the leader in it
    bool is_plain = false;       // a request that is neither harmed nor the first under a fault
  };
  // The order in which episodes get room.
  enum class Rank : std::uint8_t { request, of_nodes, after_last_answer, plain_request };

  static constexpr std::size_t kMostLandmarks = 20;  // more would leave no room for an episode
  // These only save time: no slide has room for more.
  static constexpr std::size_t kMostSteps = 100;
  static constexpr std::size_t kMostEpisodes = 10;

  bool is_landmark(std::uint64_t number) const {
    const Page::Event& event = steps_.event(number);
    if (number == page_.focus || event.type == "answer") return true;
    return steps_.is_notable(number) &&
           (event.lane == Page::kNoLane || event.type == "up" || event.term != 0 || event.is_harm);
  }

  // A node's own notes stand for the event by which it leads.
  void take_words_on_election(std::uint64_t lead) {
    for (std::uint64_t n = lead; steps_.has(n) && steps_.event(n).step == steps_.event(lead).step;
         --n) {
      const Page::Event& event = steps_.event(n);
      if (event.type == "note" && event.lane == steps_.event(lead).lane && !event.is_detail &&
          event.peer == Page::kNoLane && steps_.is_notable(n))
        chosen_.insert(n);
    }
  }

  // An election ends with the winner's last note, such as that it now serves clients.
  void take_outcome_of(const Episode& election) {
    const auto last = std::find_if(election.main.rbegin(), election.main.rend(), [&](auto step) {
      return steps_.event(step).type == "note" && steps_.event(step).lane == election.winner;
    });
    if (last != election.main.rend()) take({*last}, Room::slide);
  }

  // A main note comes with the message that has caused it.
  void add_step(std::uint64_t step, Episode& episode) const {
    const Page::Event& event = steps_.event(step);
    const bool is_unsent = event.type == "note" && event.peer != Page::kNoLane;
    if (event.is_detail || event.is_routine || event.weight == Page::Weight::observed ||
        is_unsent) {
      episode.details.insert(step);
      return;
    }
    episode.main.insert(step);
    if (event.type != "send" && steps_.has(event.cause) &&
        steps_.event(event.cause).type == "receive" &&
        steps_.is_notable(steps_.step_of(event.cause)))
      episode.main.insert(steps_.step_of(event.cause));
  }

  std::vector<Episode> find_episodes() const {
    std::vector<Episode> episodes;
    std::vector<std::size_t> of_event;
    std::map<std::tuple<std::uint64_t, std::uint64_t, int>, std::size_t> roots;
    std::int64_t fault_until_us = -1;  // of the faults since the last request
    int leader = Page::kNoLane;
    for (std::uint64_t n = steps_.first(); n < steps_.end(); ++n) {
      const Page::Event& event = steps_.event(n);
      if (event.request == 0 && steps_.has(event.cause)) {
        of_event.push_back(of_event[event.cause - steps_.first()]);
      } else {
        const auto [root, is_new] = roots.try_emplace(
            {event.request, event.request == 0 ? event.step : 0, event.lane}, episodes.size());
        if (is_new) episodes.emplace_back();
        if (is_new && event.request != 0)
          episodes.back().is_plain = event.at_us > std::exchange(fault_until_us, -1);
        of_event.push_back(root->second);
      }
      Episode& episode = episodes[of_event.back()];
      if (event.type == "fault")
        fault_until_us = std::max(fault_until_us,
                                  event.lasts_us == 0 ? INT64_MAX : event.at_us + event.lasts_us);
      if (event.term != 0 && std::exchange(leader, event.lane) != event.lane)
        episode.winner = event.lane;
      if (event.type == "loss" || event.is_damaged) episode.is_plain = false;
      if (event.type == "answer") {
        episode.answer = n;
        episode.is_plain = episode.is_plain && event.outcome == "ok";
        if (event.outcome != "ok") episode.main.erase(steps_.link_of(n));  // it says the same
      } else if (steps_.is_notable(n) && !is_landmark(n)) {
        add_step(n, episode);
      }
    }
    return episodes;
  }

  // Returns a text that is the same for steps that differ only in their numbers and records.
  std::string shape_of(std::uint64_t step) const {
    const Page::Event& event = steps_.event(step);
    if (std::max(event.lane, event.peer) >= static_cast<int>(page_.nodes)) return {};
    std::string shape = event.label.substr(0, event.label.find(" ["));
    std::erase_if(shape, [](char c) { return c >= '0' && c <= '9'; });
    const std::uint64_t end = event.type == "send" ? steps_.link_of(step) : 0;
    return shape + (end != 0 && steps_.event(end).type == "loss" ? " lost " : " ") +
           std::to_string(event.lane) + ' ' + std::to_string(event.peer);
  }

  // Drops the episodes that repeat an earlier one, and those that their answer tells in full.
  std::vector<Episode> distinct(std::vector<Episode> episodes) const {
    std::set<std::set<std::string>> seen{{}};
    std::erase_if(episodes, [&](const Episode& episode) {
      std::set<std::string> shapes;
      for (const std::uint64_t step : episode.main) shapes.insert(shape_of(step));
      shapes.erase("");
      return !seen.insert(std::move(shapes)).second;
    });
    return episodes;
  }

  // REQUIRES: the episode has a main step.
  Rank rank_of(const Episode& episode) const {
    if (episode.answer != 0) return episode.is_plain ? Rank::plain_request : Rank::request;
    return *episode.main.begin() < last_answer_ ? Rank::of_nodes : Rank::after_last_answer;
  }

  // Takes two steps of each in turn, such as a question and its answer. So a short episode is
  // whole, and a long one has its beginning.
  void take_in_turns(std::vector<Episode> episodes) {
    while (!episodes.empty()) {
      for (Episode& episode : episodes) {
        Steps two;
        while (two.size() < 2 && !episode.main.empty())
          two.insert(episode.main.extract(episode.main.begin()));
        if (!take(two, Room::slide)) episode.main.clear();
      }
      std::erase_if(episodes, [](const Episode& episode) { return episode.main.empty(); });
    }
  }

  // Takes all or none.
  bool take(const Steps& steps, Room room) {
    Steps more = chosen_;
    more.insert(steps.begin(), steps.end());
    if (more.size() > kMostSteps || !fits_(more, room)) return false;
    chosen_ = std::move(more);
    return true;
  }

  const Page& page_;
  const RunSteps& steps_;
  const StepsFit& fits_;
  Steps chosen_;
  std::uint64_t last_answer_ = 0;
};

}  // namespace

std::optional<std::set<std::uint64_t>> steps_of_outline(const Page& page, const RunSteps& steps,
                                                        const StepsFit& fits) {
  return Outliner(page, steps, fits).outline();
}

}  // namespace quorate::reports
