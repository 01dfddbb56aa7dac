#include "sim/harness/explain/story_faults.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

namespace quorate::sim {

namespace {

// Half of a screen. Most partly shrunk runs have no more faults than this.
constexpr std::size_t kMostFaultRows = 8, kMostHarmRows = 8;
constexpr std::size_t kMostRemembered = 2'000;

std::int64_t distance_us(Time at, const StoryFaults::Headline& headline) {
  std::int64_t least = INT64_MAX;
  for (const Time time : headline.times) least = std::min(least, std::abs((at - time).us()));
  return least;
}

bool touches_value(Time at, NodeSet nodes, const StoryFaults::Headline& headline) {
  return std::ranges::any_of(headline.trail, [=](const reports::Clue& step) {
    return step.at_us == at.us() && step.node != 0 && contains(nodes, NodeId(step.node));
  });
}

}  // namespace

bool StoryFaults::add(const RunEvent& event, bool is_caused_by_fault) {
  using enum RunEvent::Type;
  if (event.type == fault || event.is_intervention()) {
    add_fault(event);
    return true;
  }
  if (!event.is_of_node()) return false;
  if (event.type == up) downed_by_.erase(event.party);
  if (Fault* const cause = event.type == down ? fault_at(event) : nullptr) {
    cause->is_lasting = true;
    downed_by_[event.party] = cause->event.number;
  }
  const bool is_harm = (event.type == receive && event.is_damaged) ||
                       (event.type == store && is_caused_by_fault) ||
                       (event.salience == RunEvent::Salience::high &&
                        (is_caused_by_fault || contains(ever_hit_, NodeId(event.party))));
  return is_harm && add_harm(event, is_caused_by_fault);
}

void StoryFaults::add_fault(const RunEvent& event) {
  if (faults_.size() == kMostRemembered) faults_.pop_front();
  faults_.push_back({event, event.at + event.lasts, event.changes_members});
  ever_hit_ |= event.affected;
  if (event.is_intervention())
    faults_.back().event.fault = interventions_++;
  else
    injected_.insert(event.fault);
}

// A full disk refuses one write after the other, which is worth one row.
bool StoryFaults::add_harm(const RunEvent& event, bool is_caused_by_fault) {
  Fault* const cause = fault_at(event);
  const bool is_repeated = std::exchange(last_harm_[event.party], event.words()) == event.words();
  if (is_repeated && !is_caused_by_fault) return true;
  Harm harm{event};
  if (cause != nullptr) {
    cause->is_lasting = true;
    harm.fault = cause->event.number;
  }
  for (auto old = harms_.rbegin(); old != harms_.rend() && old->event.at == event.at; ++old)
    harm.nth += old->event.party == event.party ? 1 : 0;
  if (harms_.size() == kMostRemembered) harms_.pop_front();
  harms_.push_back(std::move(harm));
  return true;
}

StoryFaults::Fault* StoryFaults::fault_at(const RunEvent& event) {
  for (auto one = faults_.rbegin(); one != faults_.rend() && one->event.at == event.at; ++one)
    if (contains(one->event.affected, NodeId(event.party))) return &*one;
  return nullptr;
}

EventRows StoryFaults::chosen_faults(const Headline& headline) const {
  const auto order_of = [&](const Fault& fault) {
    const RunEvent& event = fault.event;
    const auto keeps_down = [&event](const auto& node) { return node.second == event.number; };
    const auto covers = [&fault](Time at) { return fault.event.at <= at && at <= fault.until; };
    const bool is_in_force = covers(headline.at) || std::ranges::any_of(headline.times, covers) ||
                             std::ranges::any_of(downed_by_, keeps_down);
    const bool is_named = headline.nodes == 0 || (headline.nodes & event.affected) != 0;
    const int marks = (is_named ? 1 : 0) + (is_in_force ? 1 : 0) + (fault.is_lasting ? 1 : 0);
    return std::tuple(!touches_value(event.at, event.affected, headline), -marks,
                      distance_us(event.at, headline), event.number);
  };
  std::map<decltype(order_of(faults_.front())), const RunEvent*> ordered;
  for (const Fault& fault : faults_) ordered[order_of(fault)] = &fault.event;

  EventRows rows, alike, further_events;
  std::size_t most_rows = kMostFaultRows;
  std::set<std::uint32_t> indexes;
  std::set<std::pair<Party, std::string>> texts;
  for (const auto& [order, event] : ordered) {
    EventRow row{*event};
    // Interventions are numbered after the faults of the plan.
    if (event->is_intervention() && !injected_.empty()) row.event.fault += *injected_.rbegin() + 1;
    const bool is_further = !indexes.insert(row.event.fault).second;
    const bool is_alike = !texts.emplace(event->party, event->text).second;
    // A removal and the shutdown that follows it are one fault, but each needs its row.
    const bool is_shutdown_pair = is_further && event->changes_members && !is_alike;
    if (is_shutdown_pair && rows.size() < most_rows) ++most_rows;
    EventRows& list = is_further && !is_shutdown_pair ? further_events : is_alike ? alike : rows;
    list.push_back(std::move(row));
  }
  for (const EventRows* const rest : {&alike, &further_events})
    rows.insert(rows.end(), rest->begin(), rest->end());
  rows.resize(std::min(rows.size(), most_rows));
  return rows;
}

// Each fault gets its first loss before any gets its second.
EventRows StoryFaults::rows(const Headline& headline) const {
  EventRows rows = chosen_faults(headline);
  std::set<std::uint64_t> shown{0};
  for (const EventRow& row : rows) shown.insert(row.event.number);
  std::vector<const Harm*> harms;
  for (const Harm& harm : harms_)
    if (shown.contains(harm.fault)) harms.push_back(&harm);
  std::ranges::stable_sort(harms, {}, [&headline](const Harm* harm) {
    const RunEvent& event = harm->event;
    const bool is_of_value =
        std::ranges::contains(headline.trail, event.number, &reports::Clue::event);
    const bool is_named = headline.nodes == 0 || contains(headline.nodes, NodeId(event.party));
    return std::tuple(!is_of_value, harm->fault == 0 ? 1 : 2 * harm->nth, !is_named,
                      distance_us(event.at, headline));
  });
  harms.resize(std::min(harms.size(), kMostHarmRows));
  for (const Harm* const harm : harms) rows.push_back({harm->event});
  return rows;
}

}  // namespace quorate::sim
