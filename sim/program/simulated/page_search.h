// Searches one file again and again, but each time only the pages that have changed.
//
// Contents copies a shared page before it changes it. So this object shares the pages that had no
// match, and a page is unchanged as long as the file still has the same one.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "sim/linux/kernel/contents.h"

namespace quorate::sim::program {

class PageSearch {
 public:
  struct Outcome {
    bool has_match = false;                   // if false, the same bytes never get one
    std::optional<std::uint64_t> found = {};  // ends the search; a match need not count as found
  };

  // Calls `search` with the offset of each page that may have a match, in order, and returns the
  // first that it has found. `search` may look at that page and at the next one.
  std::optional<std::uint64_t> find(const Contents& contents,
                                    const std::function<Outcome(std::uint64_t)>& search);

 private:
  struct Searched {
    std::uint64_t start = 0;
    std::shared_ptr<Contents::Page> page, next;  // `next` is null for a hole
  };

  std::vector<Searched> without_match_;  // by offset
};

}  // namespace quorate::sim::program
