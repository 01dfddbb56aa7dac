#include "sim/program/cluster/guessed_bodies.h"

#include "sim/support/text/wording.h"

namespace quorate::sim::program {

std::string GuessedBodies::shown(const std::string& text) const {
  constexpr std::size_t kLongest = 200;
  return reading::shown(run_.system.all_secrets.values.hidden_in(text), kLongest);
}

void GuessedBodies::note(const Request& request, const Reply& reply) {
  const bool is_ok = reply.kind == Reply::Kind::ok;
  if (request.is_write() && is_ok) unconfirmed_.clear();
  if (reply.is_guessed && is_ok) {
    advice_[request.number] =
        "the answer " + shown(reply.literal) +
        (request.is_write()
             ? " counts as a confirmed write; if it is not one, give the client `confirmed_body`"
             : R"( counts as "no value"; if it is an error, give the client `missing_body`, )"
               "and that status in `missing`");
  } else if (!reply.ambiguity.empty()) {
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

std::string GuessedBodies::advice_on(const Violated& violated) const {
  for (const std::uint32_t request : violated.requests)
    if (const auto found = advice_.find(request); found != advice_.end()) return found->second;
  if (unconfirmed_.empty() || !violated.is_overdue() || violated.is_loss) return {};
  return "the answer " + unconfirmed_ +
         " counts as an unknown outcome; if it confirms the write, give the client "
         "`confirmed_body`";
}

}  // namespace quorate::sim::program
