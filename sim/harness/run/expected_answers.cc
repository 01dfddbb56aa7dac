#include "sim/harness/run/expected_answers.h"

#include "sim/harness/scenario/scenario_names.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

// The most exact expectation that the answer meets.
ExpectedAnswer as_expectation(const Request& request, const Answer& answer) {
  switch (answer.outcome) {
    case Outcome::timeout: return {ExpectedOutcome::timeout};
    case Outcome::error: return {ExpectedOutcome::error};
    case Outcome::lost: return {ExpectedOutcome::lost};
    case Outcome::ok: break;
  }
  if (answer.reply->kind == RespKind::error) return {ExpectedOutcome::error};
  if (answer.has_value()) return {ExpectedOutcome::ok, std::string(answer.value())};
  if (answer.has_count()) return {ExpectedOutcome::ok, {}, answer.reply->integer};
  return {request.is_write() ? ExpectedOutcome::ok : ExpectedOutcome::not_found};
}

bool meets(const ExpectedAnswer& got, const ExpectedAnswer& wanted) {
  if (wanted.value) return got.value == wanted.value;
  if (wanted.number) return got.number == wanted.number;
  return !wanted.outcome || got.outcome == wanted.outcome ||
         (wanted.outcome == ExpectedOutcome::ok && got.outcome == ExpectedOutcome::not_found);
}

std::string answer_words(const ExpectedAnswer& answer) {
  if (answer.value) return reading::in_quotes(*answer.value);
  return answer.number ? std::to_string(*answer.number) : std::string(to_text(*answer.outcome));
}

}  // namespace

void ExpectedAnswers::ended(const Request& request, const Answer& answer) {
  if (request.listed == nullptr || mismatch_) return;
  const ExpectedAnswer got = as_expectation(request, answer);
  if (meets(got, request.listed->expected)) return;
  const std::string sentence =
      "/workload/operations/" + std::to_string(request.listed - operations_.data()) + ", " +
      std::string(verb_of(request)) + ' ' + reading::in_quotes(request.key) +
      ": the scenario expects " + answer_words(request.listed->expected) + ", but the answer was " +
      answer_words(got);
  mismatch_ = {"expect_answers", "", sentence, world_.now()};
  mismatch_->requests = {request.number};
}

void ExpectedAnswers::report(Verdict& verdict) const {
  if (mismatch_) verdict.violate(*mismatch_);
}

}  // namespace quorate::sim
