#include "sim/program/reproduce/find_script.h"

#include "sim/harness/world/cannot_run.h"
#include "sim/program/real/disk.h"
#include "sim/program/real/sandbox.h"
#include "sim/program/reproduce/script_frame.h"
#include "sim/support/endings/output.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr Duration kLongestScript = milliseconds(60'000);
constexpr std::int64_t kLongestTriedWaitS = 31;  // a script's usual wait, which fits into that
constexpr Duration kTimeForScripts = milliseconds(120'000);  // no further one is tried after that
constexpr unsigned kUsualScriptTries = 3;
constexpr std::size_t kMostScriptSteps = 2000;

// The plainest first.
std::vector<ScriptWay> script_ways() {
  std::vector<ScriptWay> all;
  for (const bool inverts_write_back : {false, true})
    for (const bool names_files : {true, false})
      for (const bool asks_all : {false, true})
        for (const bool holds_last_call : {false, true})
          for (const bool counts_from_start : {false, true})
            for (const bool holds_later : {false, true})
              all.push_back({holds_last_call, asks_all, counts_from_start, names_files,
                             inverts_write_back, holds_later});
  return all;
}

struct ScriptEnd {
  enum class Kind : std::uint8_t { passes, shows, goes_wrong };

  Kind kind = Kind::goes_wrong;
  std::string last_line;
};

// The sandbox only ends the script's processes in time. It has its own namespaces.
ScriptEnd run_script(const reports::Script& script, bool is_control,
                     const ConfirmOptions& options) {
  const auto job = [&] {
    const std::string file = std::string(real::kWorkFolder) + "/script";
    real::put_text(file, script.text);
    const std::string wait = "WAIT=" + std::to_string(script.tried_wait_s);
    return real::run_system_tool(
        {"env", "-i", "PATH=/usr/bin:/bin", wait, "bash", "-c",
         R"(bash "$@" </dev/null 2>&1 | tail -n 1; echo "${PIPESTATUS[0]}")", "bash", file,
         is_control ? "control" : ""},
        "bash");
  };
  const endings::Lines lines =
      split_lines(real::run_in_sandbox(job, kLongestScript, options.interrupted)
                      .value_or("it has not ended in time\n"));
  const std::string last = lines.empty() ? "" : lines.front();
  return {lines.size() != 2 || !last.ends_with(" happened.") ? ScriptEnd::Kind::goes_wrong
          : lines.back() == "1"                              ? ScriptEnd::Kind::shows
                                                             : ScriptEnd::Kind::passes,
          last};
}

// It has shown the failure once. Returns whether it passes each time without its faults.
bool count_tries(reports::Script& script, const ConfirmOptions& options) {
  const unsigned tries = options.tries > 0 ? options.tries : kUsualScriptTries;
  for (unsigned nth = 0; script.has_control && nth < tries; ++nth) {
    options.doing("the script without its faults, try " + std::to_string(nth + 1));
    if (run_script(script, true, options).kind != ScriptEnd::Kind::passes) return false;
  }
  script.shown = 1;
  for (script.tries = 1; script.tries < tries && !options.is_interrupted(); ++script.tries) {
    options.doing("the script, try " + std::to_string(script.tries + 1));
    script.shown += run_script(script, false, options).kind == ScriptEnd::Kind::shows ? 1 : 0;
  }
  return true;
}

}  // namespace

reports::Script find_script(const PlainRun& run, const ConfirmOptions& options) try {
  std::string why_none = obstacle_to_script(run);
  if (!why_none.empty()) return {.why_none = why_none};
  std::set<std::string> tried;
  const Time begin = real::real_now();
  for (const ScriptWay& way : script_ways()) {
    if (options.is_interrupted() || real::real_now() > begin + kTimeForScripts) break;
    const ScriptSteps steps = script_steps(run, way);
    reports::Script script = framed(run, steps);
    script.tried_wait_s = std::min(script.wait_s, kLongestTriedWaitS);
    if (script.needs_root && !real::Disk::can_be_ext4())
      return {.why_none = "its power loss needs root"};
    if (steps.lines.size() > kMostScriptSteps || !tried.insert(script.text).second) continue;
    options.doing("script " + std::to_string(tried.size()));
    const Time start = real::real_now();
    const ScriptEnd end = run_script(script, false, options);
    script.seconds = ((real::real_now() - start).us() + 999'999) / 1'000'000;
    script.others = tried.size() - 1;
    if (end.kind == ScriptEnd::Kind::shows && count_tries(script, options)) return script;
    if (end.kind == ScriptEnd::Kind::shows)
      why_none = "one has shown it, but does not pass without its faults";
    else if (end.kind == ScriptEnd::Kind::goes_wrong && why_none.empty())
      why_none = "one has ended with \"" + reading::shown(end.last_line, 200) + '"';
  }
  return {.why_none = "none has worked, of " + reports::counted(tried.size(), "script") +
                      (why_none.empty() ? "" : "; " + why_none)};
} catch (const CannotRun& why) {
  return {.why_none = why.what()};
}

}  // namespace quorate::sim::program
