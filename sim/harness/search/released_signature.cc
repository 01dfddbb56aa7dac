#include "sim/harness/search/released_signature.h"

#include <string_view>
#include <utility>

#include "sim/support/endings/groups.h"

namespace quorate::sim {

namespace {

void reword(std::string& sentence, std::string_view now, std::string_view then) {
  if (const std::size_t at = sentence.find(now); at != sentence.npos)
    sentence.replace(at, now.size(), then);
}

// Only outages and commands that did not end were told apart by their stuck threads.
bool had_waits(const Violated& failure) {
  return !failure.is_overdue() || failure.check == "eventually_serves" ||
         failure.check == "eventually_every_node_serves" ||
         failure.check == "always_answers_in_time" ||
         failure.sentence.find("` does not end") != std::string::npos;
}

}  // namespace

Violated with_handlers(Violated failure) {
  endings::Finding& finding = failure.finding;
  if (finding.frames_with_handlers.empty()) return failure;
  finding.frames = std::exchange(finding.frames_with_handlers, {});
  if (finding.signature.functions.empty()) return failure;
  const Signature whole = endings::signature_of_stack({}, finding.frames);
  finding.signature.file = whole.file;
  finding.signature.functions = whole.functions;
  return failure;
}

Violated as_released(Violated failure) {
  failure = with_handlers(std::move(failure));
  Signature& signature = failure.finding.signature;
  if (!had_waits(failure)) {
    signature.waiting.clear();
    signature.waits_for_lock = false;
  }
  if (failure.anomaly == "a stale read" && failure.finding.former_signature) {
    reword(failure.sentence, failure.anomaly, "a lost write");
    failure.anomaly = "a lost write";
  }
  if (failure.check == "always_answers_in_time") failure.anomaly.clear();
  if (signature.kind == "the nodes disagree" && signature.role.empty()) signature.kind.clear();
  if (failure.check == "always_one_leader" && failure.anomaly.empty()) {
    reword(failure.sentence, "leads term", "leads generation");
    reword(failure.sentence, "of that term", "of that generation");
  }
  return failure;
}

Signature released_signature_of(const Violated& failure, const Scenario& scenario) {
  const Violated then = as_released(failure);
  Signature signature = signature_of(then, scenario);
  if (!signature.is_named()) signature.message = sentence_pattern(then.sentence, scenario);
  return signature;
}

}  // namespace quorate::sim
