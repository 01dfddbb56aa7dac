// A drill: a run in which the system is broken on purpose, to see whether its checks notice.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::reports {

struct Drill {
  enum class Kind : std::uint8_t { cut_off, data_loss };
  enum class Outcome : std::uint8_t {
    noticed,
    unnoticed,
    no_data,   // skipped, since the machines wrote nothing but scratch files
    not_made,  // no run of the drill reached a verdict
  };

  Kind kind = Kind::cut_off;
  std::string role;        // empty: the whole system
  bool is_needed = false;  // a sweep is undecided unless this drill is noticed
  std::string promise;     // the promise whose check must notice the drill; empty: any check may
  Outcome outcome = Outcome::not_made;
  // The check, or the key of the system file, that noticed the drill. If none did, a clause that
  // says what happened instead.
  std::string detail = {};
  std::uint64_t runs = 0;
  std::string repro = {};         // the command that replays the run which `detail` is about
  bool is_known_failure = false;  // noticed, but only as a failure that is marked as known

  bool is_missed() const { return outcome == Outcome::unnoticed || outcome == Outcome::not_made; }
};

// Returns the kind's name in scenarios, system files and JSON.
constexpr std::string_view to_text(Drill::Kind kind) {
  return kind == Drill::Kind::cut_off ? "cut_off" : "data_loss";
}

// Returns "db loses its data".
std::string event_of(const Drill& drill);
// Returns "noticed by `finally`", or "NOT NOTICED; `test` still exits with 0".
std::string outcome_of(const Drill& drill);
// Returns "no check would notice if db lost its data". Requires drill.is_missed().
std::string missed_drill_text(const Drill& drill);

}  // namespace quorate::reports
