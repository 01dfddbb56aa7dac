#include "sim/harness/fault/provoked_events.h"

#include <algorithm>
#include <optional>

namespace quorate::sim {

namespace {

Moment first_event_of(const PlannedFault& fault) {
  return fault.after->since.value_or(fault.after->did);
}

bool depends_on_other_fault(const PlannedFault& fault) {
  if (!fault.after || fault.entry) return false;
  const Moment event = first_event_of(fault);
  return event == Moment::recovery || event == Moment::action || event == Moment::fault ||
         ((event == Moment::start || event == Moment::election) && fault.at > Time());
}

// Returns the earliest time at which the fault can cause the event, if it can at all.
std::optional<Time> time_of_event(const PlannedFault& cause, Moment event) {
  using enum FaultKind;
  const FaultKind kind = cause.kind;
  const bool takes_down = row_of(kind).takes_node_down;
  const bool cuts_off = row_of(kind).cuts_node_off;
  const bool restarts = takes_down && (cause.restart_after || kind == power_cut);
  const Time begin = cause.at + cause.wait;
  const bool is_gradual = row_of(kind).is_gradual;
  const Time end = begin + (is_gradual ? microseconds(cause.lasts.us() / 2)
                                       : cause.restart_after.value_or(cause.lasts));
  const auto when = [](bool is_so, Time time) {
    return is_so ? std::optional(time) : std::nullopt;
  };
  switch (event) {
    case Moment::action: return when(kind == action, begin);
    case Moment::fault: return when(kind != action && !takes_down && !cause.node.is_none(), begin);
    case Moment::start: return when(restarts || kind == seesaw, end);
    case Moment::recovery: return when(restarts || cuts_off || kind == seesaw, end);
    default:
      return when(
          is_gradual || cause.action == "transfer" ||
              (means_leader(cause.node) && (takes_down || (cuts_off && cause.peer.is_none()))),
          is_gradual ? end : begin);
  }
}

std::optional<Time> last_chance_of(const PlannedFault& fault,
                                   const std::vector<const PlannedFault*>& causes) {
  std::optional<Time> last;
  for (const PlannedFault* const cause : causes)
    if (cause->kind == FaultKind::power_cut ||
        (candidates_for(cause->node) & candidates_for(fault.after->node)) != 0)
      last = std::max(last, time_of_event(*cause, first_event_of(fault)));
  return last;
}

void meet_event(PlannedFault& fault, std::optional<Time> last_chance, std::uint32_t nodes) {
  if (last_chance)  // a scenario file has this time in whole milliseconds
    fault.at = std::min(fault.at, Time() + milliseconds((last_chance->us() - 1) / 1000));
  else if (fault.after->since)
    fault.after->since.reset();
  else
    fault.after->did = nodes > 1 ? Moment::ship : Moment::reply;
}

}  // namespace

void provoke_events(Plan& plan) {
  std::vector<const PlannedFault*> causes;
  std::vector<PlannedFault*> waiting;
  for (PlannedFault& fault : plan.faults)
    depends_on_other_fault(fault) ? waiting.push_back(&fault) : causes.push_back(&fault);
  std::ranges::stable_sort(waiting, {}, &PlannedFault::at);
  for (auto next = waiting.begin(); next != waiting.end();) {
    const PlannedFault first = **next;
    const std::optional<Time> last_chance = last_chance_of(first, causes);
    // Faults that were drawn together stay together, such as damage and the crash that shows it.
    for (; next != waiting.end() && (*next)->at == first.at &&
           first_event_of(**next) == first_event_of(first);
         ++next) {
      meet_event(**next, last_chance, plan.world.nodes);
      causes.push_back(*next);
    }
  }
}

}  // namespace quorate::sim
