// What runs have met that is no violation, but that a report must mention. Each is counted.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::reports {

enum class WarningName : std::uint8_t;  // see warning.h

struct Observation {
  enum class Kind : std::uint8_t {
    // A run counts each of these at most once.
    missing_call,  // text: a system call that the simulator lacks
    known_limit,   // text: "what: how it differs", of a partial call or an absent file
    remark,        // text: a sentence
    // These are counted each time.
    client_failure,  // text: the last words of a client that has ended with an error
    assertion,       // text: the message of one that must be met; with a count of 0 it is declared
    failover,        // with took_ms and stated_ms
    excused_end,     // text: why the end of a process is no violation
    site,            // text: its name; counted for each run in which `fault` has struck there
    // Its count does not matter.
    caveat,  // a warning, as raised by warn()
    // Counted for each run in which it has matched a line; with a count of 0 it is only declared.
    log_pattern,  // text: a key of `log_lines`, and its pattern
  };

  Kind kind = Kind::remark;
  std::string text = {};
  std::string last_words = {};       // of an excused end, without what varies from run to run
  std::uint32_t took_ms = 0;         // of a failover, rounded
  std::uint32_t stated_ms = 0;       // the system's failover_ms
  std::string fault = {};            // of a site: the kind that aims at it
  bool is_unprovoked_abort = false;  // of an end: an abort that only `restarts` excuses
  WarningName warning = {};          // the name of a caveat
  std::string abort_message = {};    // empty unless an excused end was an abort or another crash

  friend auto operator<=>(const Observation&, const Observation&) = default;
};

using Observations = std::map<Observation, std::uint64_t>;

std::string_view to_text(Observation::Kind kind);
std::optional<Observation::Kind> observation_kind(std::string_view word);

std::vector<std::string> texts_of(const Observations& all, Observation::Kind kind);

// Up to 0.3.0 observations were probes, and JSON and --need-probe still have those names. Empty for
// a newer kind.
std::string probe_name(const Observation& observation);
// For the results of those releases.
std::optional<Observation> observation_named(std::string_view probe);

// "crash 20 of 31, stall 40 of 77": the sites that each fault has struck. Empty if none aims at
// any.
std::string hit_sites_text(const Observations& all);
// "crash: NAME"
std::vector<std::string> missed_sites(const Observations& all);

// Returns "3 times after an error of its disk: MESSAGE" for each kind of excused abort. The rarest
// come first, since the frequent ones tend to be a program's usual answer to the fault.
std::vector<std::string> excused_aborts(const Observations& all);

// Paragraphs on the ends of clients and of nodes, the most frequent first. Empty if there are none.
std::string ends_text(const Observations& all);

}  // namespace quorate::reports
