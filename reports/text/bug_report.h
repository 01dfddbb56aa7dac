// A failure of programs as a report for their maintainers, who have never heard of quorate.
#pragma once

#include "reports/model/result.h"

namespace quorate::reports {

// Begins the second line of each script.
inline constexpr const char* kScriptMark = "# Found by quorate";

// A bash script that repeats the failure.
struct Script {
  std::string text = {};      // empty: there is none,
  std::string why_none = {};  // for this reason
  std::string file = {};      // beside the report; if empty, the report has the script
  bool needs_root = false;
  bool has_control = false;  // it has faults, and has passed `tries` times without them
  std::string packages = {};
  std::uint32_t tries = 0, shown = 0;
  std::int64_t seconds = 0;  // of its first try
  // How long it waits for a recovery, by default and in its tries. 0: it does not wait for one.
  std::int64_t wait_s = 0, tried_wait_s = 0;
  std::uint64_t others = 0;  // scripts that were tried before it, in vain
};

struct BugReport {
  std::string subject = {};                 // the name of the main program
  std::optional<Violation> violation = {};  // of the simulated run that the steps follow
  std::string promise = {};                 // that it breaks
  std::vector<std::string> requests = {};   // that contradict each other
  std::vector<std::string> removed_files = {};
  std::map<std::string, std::vector<std::string>> simulated_logs = {};  // excerpts, by machine
  bool has_alarm = false;  // one of those has an error or a warning that is new
  Confirmation real = {};
  Script script = {};
  std::map<std::string, std::string> files = {};                   // by title
  std::map<std::string, std::vector<std::string>> variables = {};  // NAME=VALUE, by machine
  std::vector<std::string> files_left_out = {};
  std::vector<std::string> versions = {};
};

// In Markdown. Whatever comes from programs or their files is put into code blocks.
std::string bug_report_text(const BugReport& report);

// How often it has shown the failure, or why there is none. One printable line, without its end.
std::string script_sentences(const Script& script);

}  // namespace quorate::reports
