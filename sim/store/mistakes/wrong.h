// Helpers for the tables of mistakes (planted bugs). A mistake sets the flag of a Bug, or is a
// subclass of Rules that overrides a decision. This file has the subclasses that tables share.
#pragma once

#include <algorithm>

#include "core/protocol/rules.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::sim {

// The profile in which the mistakes of the replicated log are looked for.
inline constexpr Profile kElected = Profile::replicated_log;

// Returns the single instance of `Wrong`, which has no state and lives as long as the process.
template <class Wrong>
WrongRules wrong(std::string_view rule) {
  static const Wrong rules;
  return {rule, &rules};
}

// Returns the correct Rules, with `kBug` planted.
template <Bug kBug>
WrongRules plant(std::string_view rule) {
  static const Rules rules(kBug);
  return {rule, &rules};
}

template <class Answer, class... Parameters>
Answer answer_of(Answer (Rules::*rule)(Parameters...) const);

// Rules whose function `rule` returns the given expression, so that a mistake is one row of its
// table: QUORATE_WRONG(acks_needed, (QuorumRule, int followers, int), followers / 2).
// NOLINTBEGIN(bugprone-macro-parentheses)
#define QUORATE_WRONG(rule, parameters, ...)                                                   \
  [] {                                                                                         \
    struct Wrong final : Rules {                                                               \
      decltype(answer_of(&Rules::rule)) rule parameters const override { return __VA_ARGS__; } \
    };                                                                                         \
    return wrong<Wrong>(#rule);                                                                \
  }()
// NOLINTEND(bugprone-macro-parentheses)

// Decides on a vote as the correct Rules do, but ignores the reason `kForgotten`.
template <VoteRefusal kForgotten>
struct RefusesNotFor final : Rules {
  std::optional<VoteRefusal> judge_vote(const VoteCase& asked) const override {
    VoteCase believed = asked;
    if (kForgotten == VoteRefusal::voted) believed.voted_for = NodeId();
    if (kForgotten == VoteRefusal::restoring) believed.restoring = false;
    if (kForgotten == VoteRefusal::leader_lives) believed.hears_leader = false;
    if (kForgotten == VoteRefusal::older_log) believed.rule = ElectionRule::adopt;
    return Rules::judge_vote(believed);
  }
};

// ---- wrong rules that are used in both profiles

struct CountsShippedAsHeld final : Rules {
  Lsn counted(const Progress& progress) const override {
    return std::max(progress.match, progress.shipped);
  }
};
struct OkAtDeadline final : Rules {
  ReplyKind answer_at_deadline() const override { return ReplyKind::ok; }
};
struct OkBeforeQuorum final : Rules {
  bool may_answer(Lsn, Lsn) const override { return true; }
};
struct AppliesBeforeQuorum final : Rules {
  Lsn leader_applies(Lsn, Lsn last) const override { return last; }
};
struct AcksUnverified final : Rules {
  Lsn may_ack(Lsn, Lsn durable, Lsn) const override { return durable; }
};
// Starts as if nothing were lost when it finds the loss `kIgnored`: with any log, or only with one
// that is empty or one that is not.
enum class Logs : std::uint8_t { any, empty, with_records };
template <TailLoss kIgnored, Logs kLogs = Logs::any>
struct IgnoresLoss final : Rules {
  Loss assumed_loss(const Loss& found, Lsn last) const override {
    const bool fits = kLogs == Logs::any || last.is_none() == (kLogs == Logs::empty);
    return found.records == kIgnored && fits ? Loss() : found;
  }
  bool asks_followers() const override { return false; }
};

struct SyncCoversLater final : Rules {
  ByteCount durable_after_sync(ByteCount, ByteCount now) const override { return now; }
};

}  // namespace quorate::sim
