// The search of a fixed leader without records for the origin of its cluster (cluster_number.h).
//
// A follower that has records is bound to their origin, and ends the search. But the leader need
// not hear from such a follower: a write that was never confirmed may be on one follower alone. So
// each empty follower also reports the origin of the last generation that it has joined, as a
// *hint*. No record is written before a quorum has joined its generation, and a leader that has
// lost its log hears from a member of every quorum (restore.h). One of its hints is therefore the
// right one.
//
// The leader takes the newest of the hints. A log whose records have no origin gains one with its
// next write.
#pragma once

#include <cstdint>

#include "core/base/ids.h"

namespace quorate {

class OriginSearch {
 public:
  bool is_open() const { return is_open_; }
  void open() { is_open_ = true; }
  void close() { is_open_ = false; }

  // Takes the cluster number of an empty follower, which must have an origin. Returns the number
  // from the newest generation so far.
  std::uint64_t take_hint(std::uint64_t cluster, Generation generation) {
    have_differed_ |= best_ != 0 && best_ != cluster;
    if (best_ == 0 || generation > newest_) {
      best_ = cluster;
      newest_ = generation;
    }
    return best_;
  }
  // Whether only a follower with records could tell which hint is right. Hints differ if the leader
  // has lost its log once before, and had not told a quorum of its origin then.
  bool is_undecided() const { return is_open_ && have_differed_; }

 private:
  bool is_open_ = false;
  bool have_differed_ = false;
  std::uint64_t best_ = 0;  // 0: there has been no hint
  Generation newest_;
};

}  // namespace quorate
