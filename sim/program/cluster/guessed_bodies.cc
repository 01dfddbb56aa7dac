#include "sim/program/cluster/guessed_bodies.h"

#include <algorithm>

#include "sim/harness/workload/jobs.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

std::string GuessedBodies::shown(const std::string& text) const {
  constexpr std::size_t kLongest = 200;
  return reading::shown(run_.system.all_secrets.values.hidden_in(text), kLongest);
}

void GuessedBodies::note(const Request& request, const Reply& reply) {
  const bool is_ok = reply.kind == Reply::Kind::ok;
  if (request.is_write() && is_ok) unconfirmed_.clear();
  if (!request.is_write() && is_ok && reply.text && !unread_.empty())
    note_read(request, *reply.text);
  if (reply.is_guessed && is_ok) {
    advice_[request.number] = "the answer " + shown(reply.literal) +
                              R"( counts as "no value"; if it is an error, give the client )"
                              "`missing_body`, and that status in `missing`";
  } else if (!reply.ambiguity.empty()) {
    const std::string job(workload::Jobs::submitted_by(request.value));
    if (run_.plan.faults.empty())
      unread_[{request.key, job.empty() ? request.value : job}] = reply.ambiguous_signs;
    if (reply.may_be_ids && seen_ids_.insert(reply.ambiguous_signs).second) {
      unconfirmed_ = shown(reply.literal);
      return;
    }
    if (reports::first_ambiguous_answer(run_.observations) != nullptr) return;
    const std::string answer =
        with_numbers_masked(shown(reply.literal.substr(reply.literal.find(' ') + 1)));
    run_.observations[{.kind = Observation::Kind::ambiguous_answer,
                       .text = "the answer " + answer + " may or may not confirm a write",
                       .reason = run_.system.all_secrets.values.hidden_in(reply.ambiguity)}] = 1;
  } else if (reply.is_guessed && request.is_write()) {
    unconfirmed_ = shown(reply.literal);
  }
}

void GuessedBodies::note_read(const Request& read, const std::string& text) {
  for (const std::string& value :
       run_.system.has_jobs() ? workload::Jobs::listed_in(text) : std::vector{text})
    if (const auto write = unread_.extract({read.key, value}))
      harmless_signs_.append_range(write.mapped());
}

bool GuessedBodies::are_harmless(const std::vector<std::uint64_t>& signs) const {
  return !signs.empty() && std::ranges::all_of(signs, [this](std::uint64_t sign) {
    return std::ranges::contains(harmless_signs_, sign);
  });
}

std::string GuessedBodies::advice_on(const Violated& violated) const {
  for (const std::uint32_t request : violated.requests)
    if (const auto found = advice_.find(request); found != advice_.end()) return found->second;
  if (unconfirmed_.empty() || !violated.is_overdue() || violated.is_loss) return {};
  return "the answer " + unconfirmed_ +
         " counts as an unknown outcome; if it confirms the write, give the client "
         "`confirmed_body`";
}

}  // namespace quorate::sim::program
