#include "sim/program/simulated/page_search.h"

#include <utility>

namespace quorate::sim::program {

std::optional<std::uint64_t> PageSearch::find(const Contents& contents,
                                              const std::function<Outcome(std::uint64_t)>& search) {
  const std::shared_ptr<Contents::Page> hole;
  const auto& pages = contents.pages();
  std::vector<Searched> earlier = std::exchange(without_match_, {});
  without_match_.reserve(earlier.size());
  auto old = earlier.begin();
  for (auto following = pages.begin(); following != pages.end();) {
    const auto& [start, page] = *following++;
    const auto& next =
        following != pages.end() && following->first == start + kPage ? following->second : hole;
    while (old != earlier.end() && old->start < start) ++old;
    // Near the end of the file, its size decides which bytes there are.
    const bool is_inner = start + 2 * kPage <= contents.size();
    if (is_inner && old != earlier.end() && old->start == start && old->page == page &&
        old->next == next) {
      without_match_.push_back(std::move(*old++));
      continue;
    }
    const Outcome outcome = search(start);
    if (outcome.found) {
      without_match_.insert(without_match_.end(), std::make_move_iterator(old),
                            std::make_move_iterator(earlier.end()));
      return outcome.found;
    }
    if (is_inner && !outcome.has_match) without_match_.push_back({start, page, next});
  }
  return {};
}

}  // namespace quorate::sim::program
