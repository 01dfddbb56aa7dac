// Holds one instance of each check type in a std::tuple. Each run gets a new list.
//
// Checks hear each event in the order of the list, and the first violation is the verdict. The list
// is walked at compile time: an event costs only the checks that look at it, and these are inlined
// into one function.
#pragma once

#include <tuple>

#include "sim/harness/check/check.h"

namespace quorate::sim {

template <class Listener, class Event>
concept Hears = requires(Listener listener, Event event) {
  listener.on(event);
};

template <class>
struct CheckList;

template <class... All>
struct CheckList<std::tuple<All...>> : All... {
  static constexpr About kAbouts[] = {{All::kAbout.name, All::kAbout.clause, All::kAbout.leader,
                                       All::kAbout.sentence, All::kTier}...};
  template <class Event>
  static constexpr bool kIsHeard = (Hears<All, Event> || ...);

  CheckList(const Evidence& evidence, Verdict& verdict) {
    (All::attach(All::kAbout, evidence, verdict), ...);
  }

  // `Leader`: kFixedLeader or kElectedLeader, whichever this run has.
  template <Features Leader, class Event>
  [[gnu::always_inline]] void tell(const Event& event) {
    (tell_one<Leader, All>(event), ...);
  }

 private:
  template <Features Leader, class One, class Event>
  [[gnu::always_inline]] void tell_one(const Event& event) {
    if constexpr (Hears<One, Event> && has_all(Leader, One::kAbout.leader)) One::on(event);
  }
};

}  // namespace quorate::sim
