#include "reports/text/abbreviation.h"

#include <algorithm>
#include <vector>

#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

constexpr std::size_t kContextBytes = 9;  // at the beginning, and on each side of a difference
constexpr std::size_t kShortestGap = 11;  // a shorter one takes less room than its notice

// The bytes of a value that are shown.
class Excerpt {
 public:
  explicit Excerpt(std::string_view value) : value_(value) {}

  void show(std::size_t from, std::size_t to) {
    const auto is_within_rune = [this](std::size_t at) {
      return at < value_.size() && (value_[at] & 0xC0) == 0x80;
    };
    while (from > 0 && is_within_rune(from)) --from;
    while (is_within_rune(to)) ++to;
    const Part part{from, std::min(to, value_.size())};
    parts_.insert(std::ranges::upper_bound(parts_, from, {}, &Part::from), part);
  }
  void show_around(std::size_t at) { show(at - std::min(at, kContextBytes), at + kContextBytes); }

  bool also_fits(std::string_view other) const {
    return std::ranges::all_of(parts_, [&](const Part& part) {
      return part.to <= other.size() && bytes_of(part, other) == bytes_of(part, value_);
    });
  }

  std::string text() const {
    std::string text;
    std::size_t at = 0;
    for (const Part& part : parts_) {
      if (part.from >= at + kShortestGap) {
        text += '<' + std::to_string(part.from - at) + " bytes>";
        at = part.from;
      }
      if (part.to > at) text += bytes_of({at, part.to}, value_);
      at = std::max(at, part.to);
    }
    return text.append(value_.size() - at > 3 ? "..." : value_.substr(at));
  }

 private:
  struct Part {
    std::size_t from = 0, to = 0;
  };
  static std::string_view bytes_of(const Part& part, std::string_view text) {
    return text.substr(part.from, part.to - part.from);
  }

  std::string_view value_;
  std::vector<Part> parts_;  // ordered by `from`; they may overlap
};

}  // namespace

std::string abbreviated(std::string_view value, std::span<const std::string_view> all,
                        std::size_t width) {
  if (value.size() <= width) return std::string(value);
  const auto difference = [value](std::string_view other) {
    return static_cast<std::size_t>(std::ranges::mismatch(value, other).in1 - value.begin());
  };
  std::size_t latest = 0;
  for (const std::string_view other : all)
    if (other != value) latest = std::max(latest, difference(other));
  Excerpt excerpt(value);
  if (latest < width - 3) {
    excerpt.show(0, width - 3);
    return excerpt.text();
  }
  excerpt.show(0, kContextBytes);
  excerpt.show_around(latest);
  for (const std::string_view other : all)
    if (other != value && excerpt.also_fits(other)) excerpt.show_around(difference(other));
  return excerpt.text();
}

std::string telling_size(std::string_view value, std::span<const std::string_view, 2> both) {
  const auto [lesser, greater] = std::minmax(both[0], both[1]);
  return lesser.ends_with('.') && greater.starts_with(lesser)
             ? " (" + counted(value.size(), "byte") + ')'
             : "";
}

}  // namespace quorate::reports
