// Counts of things that happened in runs, which are not violations but must appear in a report.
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
    known_limit,   // text: "what: how it differs", for a partly simulated call or a missing file
    remark,        // text: a sentence
    // These are counted each time.
    client_failure,  // text: the last output of a client that exited with an error
    assertion,       // text: the message of an assertion that must be met; a count of 0 declares it
    failover,        // with took_ms and stated_ms
    excused_end,     // text: why the exit of a process is not a violation
    site,            // text: a call site's name; counted for each run that injects `fault` there
    // The count of this kind does not matter.
    caveat,  // a warning, as raised by warn()
    // Counted for each run in which the pattern has matched a line. A run that should have had such
    // a line declares the pattern with a count of 0.
    log_pattern,  // text: a key of `log_lines`, and its pattern
    // The line that is most like an unmatched pattern. Its count says how near it is.
    nearest_line,  // text: as for log_pattern; last_words: the line
    // Counted for each run that began with data.
    first_data,  // text: how much
    // Counted for each passed run in which a check was not required; see waivers.h.
    waiver,  // text: what was not checked; with `reason`
    // Counted for each run in which a client has sent to the node. A count of 0 only declares it.
    asked_node,  // text: the name of a node of the role that clients ask
    // Counted for each run in which a file has had such a path. A count of 0 only declares it.
    log_path,  // text: the key `log_lines.files`, and one of its paths
    // Counted for each run in which the action has succeeded, or has got a declared refusal.
    action,  // text: its name, and its role if the system has roles
    // The first answer of a run that may mean either success or failure.
    ambiguous_answer,  // text: a sentence that quotes it; reason: how to settle its meaning
    // The longest value that was confirmed. A sweep keeps only the longest of its runs.
    longest_value,  // text: its length, as in "1,000 bytes"
  };

  Kind kind = Kind::remark;
  std::string text = {};
  // For an excused end: its summary, without what varies from run to run.
  std::string last_words = {};
  std::uint32_t took_ms = 0;         // for a failover: its duration, rounded
  std::uint32_t stated_ms = 0;       // the system's failover_ms
  std::string fault = {};            // for a site: the kind of fault that aims at it
  bool is_unprovoked_abort = false;  // for an excused end: an abort that only `restarts` excuses
  WarningName warning = {};          // the name of a caveat
  std::string abort_message = {};    // empty unless an excused end was an abort or another crash
  bool is_minor = false;             // a sweep shows it only with --details
  // For a waiver: a clause that says why. For the caveat failing_action: the text of its action.
  // For unset_placeholder and ignored_failure: the advice.
  std::string reason = {};

  friend auto operator<=>(const Observation&, const Observation&) = default;
};

using Observations = std::map<Observation, std::uint64_t>;

std::string_view to_text(Observation::Kind kind);
std::optional<Observation::Kind> observation_kind(std::string_view word);

std::vector<std::string> texts_of(const Observations& all, Observation::Kind kind,
                                  bool with_minor = true);

// Keeps one nearest_line for each pattern that has not matched, and none for the others.
void keep_nearest_lines(Observations& all);
// Removes each Kind::longest_value but the greatest.
void keep_longest_value(Observations& all);
// Returns a sentence on a log_pattern that has not matched, with its nearest line if there is one.
std::string unmatched_text(const Observations& all, const std::string& pattern);

// Returns null if there is no Kind::ambiguous_answer.
const Observation* first_ambiguous_answer(const Observations& all);

// Returns the name that the observation has as a probe, in JSON and for --need-probe. Returns an
// empty string for the kinds that are not probes.
std::string probe_name(const Observation& observation);
// The inverse of probe_name(), for reading stored results that have only probes.
std::optional<Observation> observation_named(std::string_view probe);

// Returns how many of its sites each kind of fault has hit: "crash 20 of 31, stall 40 of 77".
// Returns an empty string if no fault aims at a site.
std::string hit_sites_text(const Observations& all);
// Returns a line such as "crash: NAME" for each site that a kind of fault has never hit, sorted.
std::vector<std::string> missed_sites(const Observations& all);

// Returns "node-2, node-3" if clients have asked another node of that role, but never these.
// Returns an empty string if they have asked all, or none, as when they go through a proxy.
std::string unasked_nodes(const Observations& all);

// Returns "3 times after an error of its disk: MESSAGE" for each kind of excused abort. The rarest
// come first, since the frequent ones tend to be a program's usual answer to the fault.
std::vector<std::string> excused_aborts(const Observations& all);

// Returns paragraphs on the ends of clients and nodes, the most frequent first, or an empty string.
std::string ends_text(const Observations& all);

}  // namespace quorate::reports
