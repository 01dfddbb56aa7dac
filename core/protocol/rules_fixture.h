// The rules of tests that begin with a leader in office. For tests only.
#pragma once

#include "core/protocol/rules.h"

namespace quorate {

// The sound rules, except that a fixed leader without a loss begins its generation at once. A test
// then need not play the followers' part of the start, as cluster_fixture.h does.
struct UnaskingRules final : Rules {
  bool asks_followers() const override { return false; }
};

inline const Rules& unasking_rules() {
  static const UnaskingRules rules;
  return rules;
}

}  // namespace quorate
