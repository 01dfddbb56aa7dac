#include "core/protocol/quorum.h"

namespace quorate {

int acks_needed(QuorumRule rule, int followers) {
  QUORATE_CHECK(followers >= 0, "a count of followers is not negative");
  if (followers == 0) return 0;
  // A majority of F + 1 nodes is (F + 1) / 2 + 1, one of which is the leader.
  return rule == QuorumRule::followers_majority ? followers / 2 + 1 : (followers + 1) / 2;
}

}  // namespace quorate
