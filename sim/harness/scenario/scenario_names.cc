#include "sim/harness/scenario/scenario_names.h"

#include <initializer_list>

namespace quorate::sim {

namespace {

template <class Enum>
std::string_view word_of(Enum value, std::initializer_list<std::string_view> words) {
  const auto index = static_cast<std::size_t>(value);
  return index < words.size() ? words.begin()[index] : "?";
}

}  // namespace

std::string_view to_text(FaultKind kind) {
  return static_cast<int>(kind) < kFaultKinds ? row_of(kind).word : "?";
}
std::string_view to_text(Distribution distribution) {
  return word_of(distribution, {"uniform", "long_tail"});
}
std::string_view to_text(Direction direction) {
  return word_of(direction, {"both", "to_peer", "from_peer"});
}
std::string_view to_text(CorruptPart part) {
  return word_of(part, {"record", "head", "ack", "forward", "repair"});
}
std::string_view to_text(InjectedAck ack) {
  return word_of(ack, {"duplicate", "stale", "foreign", "beyond"});
}
std::string_view to_text(Damage how) {
  return word_of(how, {"bit", "zeros", "tail", "last_record"});
}
std::string_view to_text(SubjectIs subject) {
  return word_of(subject, {"any", "self", "other", "away", "learner"});
}
std::string_view to_text(Procedure procedure) {
  return word_of(procedure,
                 {"absent_subject", "interruption", "catch_up", "long_learner", "replacement"});
}
std::string_view to_text(Sites sites) { return word_of(sites, {"many", "few", "one"}); }
std::string_view to_text(Episode episode) {
  return word_of(episode, {"none", "catch_up", "failover", "new_member", "bare_quorum", "rival"});
}
std::string_view to_text(CallError error) { return word_of(error, {"EIO", "ENOSPC"}); }
std::string_view to_text(ExpectedOutcome outcome) {
  return word_of(outcome, {"ok", "not_found", "timeout", "error", "lost"});
}
std::string_view to_text(Moment moment) {
  return word_of(moment,
                 {"append",         "sync",     "ship",       "ack",      "reply",     "commit",
                  "vote",           "election", "truncation", "snapshot", "transfer",  "install",
                  "start",          "repair",   "action",     "probe",    "candidacy", "syncing",
                  "fault",          "recovery", "error",      "subject",  "sending",   "receiving",
                  "receiving_bulk", "site"});
}

}  // namespace quorate::sim
