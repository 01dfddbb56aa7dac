#include "sim/harness/explain/distinct_lines.h"

#include <algorithm>
#include <cctype>

#include "sim/support/endings/groups.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

std::string DistinctLines::Line::count_text() const {
  if (count == 1) return {};
  return " (" + reports::grouped(count) + (event.number == first ? " times)" : " such lines)");
}

std::string DistinctLines::shape_of(std::string line) const {
  const auto is_letter = [&line](std::size_t at) {
    return at < line.size() && std::isalpha(static_cast<unsigned char>(line[at])) != 0;
  };
  for (const std::string& name : names_)
    for (std::size_t at = 0; !name.empty() && (at = line.find(name, at)) != line.npos; ++at)
      if (!(at > 0 && is_letter(at - 1)) && !is_letter(at + name.size()))
        line.replace(at, name.size(), "0");
  return endings::without_numbers(line);
}

void DistinctLines::add(const RunEvent& event) {
  constexpr std::size_t kMostLines = 8'000;
  Line& line = lines_[{event.party, event.peer, shape_of(event.words())}];
  if (line.count++ == 0) line.first = event.number;
  if (line.event.words() != event.words()) line.event = event;
  line.last = event.number;
  if (lines_.size() <= kMostLines) return;
  const std::uint64_t median = latest_first()[kMostLines / 2]->last;
  std::erase_if(lines_, [median](const auto& entry) { return entry.second.last < median; });
}

std::vector<const DistinctLines::Line*> DistinctLines::latest_first() const {
  std::vector<const Line*> all;
  all.reserve(lines_.size());
  for (const auto& [key, line] : lines_) all.push_back(&line);
  std::ranges::sort(all, std::greater(), &Line::last);
  return all;
}

}  // namespace quorate::sim
