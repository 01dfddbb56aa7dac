// Reports answers of the wrong type, so that they are not mistaken for an anomaly in the history.
#pragma once

#include "sim/harness/check/check.h"

namespace quorate::sim {

class AlwaysUnderstood : public Check {
 public:
  static constexpr About kAbout{
      "always_understood", "", kAnyLeader,
      "a replica knows every request of the workload, and answers each once"};

  void on(const event::StrayAnswer& stray) const { violate("{}: {}", stray.node, stray.fault); }

  void on(const event::RequestEnded& ended) const {
    if (!ended.answer.reply || is_worth_retrying(*ended.answer.reply)) return;
    const std::string_view why = objection(ended.request, *ended.answer.reply);
    if (!why.empty())
      violate("{} does not understand {}: {}", ended.request.node, shown(text_of(ended.request)),
              why);
    if (ended.answer.outcome != Outcome::ok) return;
    if (const std::string expected = evidence().workload->misfit(ended.request, ended.answer);
        !expected.empty())
      violate("{} answers {} with \"{}\"; expected {}", ended.request.node,
              shown(text_of(ended.request)), shown(ended.answer.line()), expected);
  }

 private:
  static std::string_view objection(const Request& request, const RespReply& reply) {
    if (outcome_of(reply) == Outcome::error) return reply.text;
    if (fits(reply, request)) return {};
    switch (request.op) {
      case OperationKind::get: return "a GET is answered by answer_value()";
      case OperationKind::set: return "a SET is answered by answer_ok()";
      case OperationKind::cas: return "a CAS is answered by answer_count()";
      case OperationKind::incr:
      case OperationKind::append:      // the clients of these nodes send neither
      case OperationKind::del: break;  // some nodes can't tell whether the key existed
    }
    return reply.kind == RespKind::simple ? "" : "a DEL is answered by answer_count()";
  }
};

}  // namespace quorate::sim
