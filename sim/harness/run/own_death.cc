#include "sim/harness/run/own_death.h"

#include <csignal>
#include <stdexcept>
#include <string>
#include <utility>

#include "core/base/bad_input.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/run/users_frames.h"
#include "sim/support/endings/groups.h"

namespace quorate::sim {

RunResult result_of_own_death(const Death& death, const RunOrder& run) {
  const CallSite& place = death.place;
  const std::string in_run = ", in " + run.scenario.file + ", seed " + std::to_string(run.seed);
  const bool lacks_memory = death.last_words.contains("std::bad_alloc");
  if (lacks_memory && !place.is_in_brief_call())
    throw BadInput("there is not enough memory for this run" + in_run);
  endings::Finding finding{.frames = frames_of_turn(death.stack)};
  const bool is_killed = death.cause == Death::Cause::signal && death.code == SIGKILL;
  if (place.node == 0 || (is_killed && !place.is_in_brief_call()))
    throw std::runtime_error(words(death) + endings::in_functions(own_functions(finding.frames)) +
                             in_run);

  // A loop may use up the time or the memory, and is stopped anywhere in its body.
  const bool loops = death.is_timeout() || lacks_memory;
  finding.signature = loops ? endings::Signature{.kind = "an endless loop"}
                            : signature_of_stack("a crash", finding.frames);
  if (!finding.frames.empty()) finding.source = finding.frames.front().source;
  const About& alive = AlwaysAlive::kAbout;
  RunResult result;
  result.ended_at = Time(place.at_us);
  Violated violated{.check = alive.name,
                    .clause = alive.clause,
                    .sentence = name_of(place.node, run.scenario) +
                                (loops ? " is in an endless loop" : " has crashed") + " at " +
                                ms_text(place.at_us) + ": " +
                                (lacks_memory ? "it has used up the memory" : cause_words(death)),
                    .at = result.ended_at,
                    .finding = std::move(finding),
                    .nodes = bit(NodeId(place.node))};
  const int signal = !loops && death.cause == Death::Cause::signal ? death.code : 0;
  result.outcome = RunResult::Failed{std::move(violated), {}, signal};
  return result;
}

}  // namespace quorate::sim
