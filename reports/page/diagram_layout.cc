#include "reports/page/diagram_layout.h"

#include <algorithm>
#include <cstdlib>

#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

class DiagramLayouter {
 public:
  explicit DiagramLayouter(const Diagram& diagram) : diagram_(diagram) {}

  DiagramLayout layout(int wanted_width) && {
    place_lanes();
    while (layout_.width > wanted_width && widest_note_ > kNarrowestNote) {
      widest_note_ -= kClearance;
      place_lanes();
    }
    place_items();
    layout_.title = lines_within(diagram_.title, layout_.width - 2 * DiagramLayout::kMargin);
    layout_.about = lines_within(diagram_.about, layout_.width - 2 * DiagramLayout::kMargin);
    return std::move(layout_);
  }

 private:
  using Box = DiagramLayout::Box;
  using Item = Diagram::Item;
  using enum Diagram::Shape;

  static constexpr int kLeastWidth = 640;  // of the lanes together, for the text of a band
  static constexpr int kNarrowestNote = 220;
  static constexpr int kWidestNote = 780;
  static constexpr int kRoomyGap = 190;  // between two lifelines, if the diagram has few
  static constexpr int kClearance = 14;  // between a text and the lifeline beside it
  static constexpr int kRowGap = 5;
  static constexpr std::size_t kFewItems = 16;  // so few leave room on a screen for wider gaps
  static constexpr int kPaddings = 2 * DiagramLayout::kPadding;

  static int width_of(const std::vector<Diagram::Line>& lines) {
    int width = 0;
    for (const Diagram::Line& line : lines) width = std::max(width, text_width(line.text));
    return width + kPaddings;
  }

  static Box box_within(const Item& item, int width) {
    Box box;
    const std::string indent = item.lines.size() > 1 ? "  " : "";  // of a line's continuation
    for (const Diagram::Line& line : item.lines) {
      const auto parts = lines_within(line.text, width - kPaddings - text_width(indent));
      for (std::size_t i = 0; i < parts.size(); ++i)
        box.lines.push_back({(i > 0 ? indent : "") + parts[i], line.event});
    }
    box.width = width_of(box.lines);
    box.height = std::max(static_cast<int>(box.lines.size()), 1) * DiagramLayout::kLineHeight + 4;
    return box;
  }

  // Returns the room to the left of each lifeline, and to the right of the last one. A note covers
  // no lifeline but its own.
  std::vector<int> gaps() const {
    std::vector<int> room(diagram_.lanes.size() + 1);
    for (std::size_t lane = 0; lane < diagram_.lanes.size(); ++lane)
      for (const std::size_t side : {lane, lane + 1})
        room[side] += text_width(diagram_.lanes[lane].name) / 2 + kClearance;
    for (std::size_t i = 1; i < diagram_.lanes.size(); ++i)
      room[i] = std::max(room[i], std::min(kRoomyGap, widest_note_ / 3));
    const auto widen = [&room](std::size_t first, std::size_t last, int width) {
      for (std::size_t i = first; i <= last; ++i)
        room[i] = std::max(room[i], width / static_cast<int>(last - first + 1) + kClearance);
    };
    for (const Item& item : diagram_.items) {
      if (item.shape == note) widen(item.lane, item.lane + 1, box_within(item, widest_note_).width);
      if (item.shape == arrow)
        widen(std::min(item.lane, item.to) + 1, std::max(item.lane, item.to),
              std::min(width_of(item.lines), widest_note_ * 2 / 3) + kClearance);
    }
    return room;
  }

  void place_lanes() {
    const std::vector<int> room = gaps();
    int spare = kLeastWidth;
    for (const int gap : room) spare -= gap;
    const int extra = std::max(spare, 0) / static_cast<int>(room.size());
    int x = DiagramLayout::kMargin;
    int gutter = 0;
    for (const Item& item : diagram_.items)
      gutter = std::max(gutter, item.shape == pause ? width_of(item.lines) - kPaddings
                                                    : text_width(virtual_time(item.at_us)));
    if (diagram_.has_clock) x += gutter + DiagramLayout::kPadding;
    layout_.left = x;
    layout_.lanes.clear();
    for (const int gap : room) layout_.lanes.push_back(x += gap + extra);
    layout_.lanes.pop_back();
    layout_.right = x;
    layout_.width = x + DiagramLayout::kMargin;
  }

  Box box_of(const Item& item) const {
    if (item.shape == band || item.shape == pause) {
      Box box = box_within(item, layout_.right - layout_.left);
      box.left = layout_.left;
      box.width = layout_.right - layout_.left;
      box.height += item.shape == band ? 4 : -8;
      if (item.lines.empty()) box.height = 1;
      return box;
    }
    const int x = layout_.lanes[item.lane];
    if (item.shape == departure) return {.left = x, .height = DiagramLayout::kLineHeight};
    if (item.shape == note) {
      Box box = box_within(item, widest_note_);
      box.left = x - box.width / 2;
      return box;
    }
    const int to = layout_.lanes[item.to];
    Box box = box_within(item, std::abs(to - x) - kClearance);
    box.left = to > x ? x + kClearance / 2 : x - kClearance / 2 - box.width;
    box.height -= 2;
    return box;
  }

  // Whether the next item has room in the row that begins with the item `first`.
  bool fits_beside(std::size_t first, const Item& item, const Box& box) const {
    if (item.shape != note || item.tone != Diagram::Tone::plain || !diagram_.has_clock ||
        item.at_us - diagram_.items[first].at_us >= Diagram::kInstantUs)
      return false;
    for (std::size_t i = first; i < layout_.boxes.size(); ++i) {
      const Box& other = layout_.boxes[i];
      const bool is_apart =
          box.left > other.right() + kRowGap || other.left > box.right() + kRowGap;
      const Item& earlier = diagram_.items[i];
      if (earlier.shape != note || earlier.tone != Diagram::Tone::plain || !is_apart) return false;
    }
    return !layout_.boxes.empty();
  }

  void place_items() {
    const int gap = diagram_.items.size() <= kFewItems ? 2 * kRowGap : kRowGap;
    std::size_t first_of_row = 0;
    int bottom = DiagramLayout::kHeadHeight;
    for (const Item& item : diagram_.items) {
      Box box = box_of(item);
      box.begins_row = !fits_beside(first_of_row, item, box);
      if (box.begins_row) first_of_row = layout_.boxes.size();
      box.top = box.begins_row ? bottom + gap : layout_.boxes[first_of_row].top;
      bottom = std::max(bottom, box.bottom() + (item.shape == arrow ? 2 : 0));
      layout_.boxes.push_back(std::move(box));
    }
    layout_.height = bottom + kRowGap;
  }

  const Diagram& diagram_;
  DiagramLayout layout_;
  int widest_note_ = kWidestNote;
};

// In tenths of a pixel. East Asian scripts and emoji take two columns.
int rune_width(const Rune& rune) { return rune.sound && rune.code >= 0x2E80 ? 146 : 73; }

}  // namespace

DiagramLayout layout_of(const Diagram& diagram) {
  constexpr int kStep = 120;
  DiagramLayout narrow = DiagramLayouter(diagram).layout(DiagramLayout::kLaptopWidth);
  if (narrow.fits(DiagramLayout::kSlideWidth) || narrow.height > 2 * DiagramLayout::kSlideHeight)
    return narrow;
  for (int width = DiagramLayout::kLaptopWidth + kStep; width <= DiagramLayout::kSlideWidth;
       width += kStep)
    if (DiagramLayout wide = DiagramLayouter(diagram).layout(width); wide.fits(width)) return wide;
  return narrow;
}

int text_width(std::string_view text) {
  int tenths = 0;
  for (Rune rune; !text.empty(); text.remove_prefix(rune.bytes))
    tenths += rune_width(rune = first_rune(text));
  return (tenths + 9) / 10;
}

std::vector<std::string> lines_within(std::string_view text, int width) {
  std::vector<std::string> lines;
  const std::string whole = printable(text);
  for (std::string_view rest = whole; !rest.empty();) {
    std::size_t end = 0;
    for (int tenths = 0; end < rest.size();) {
      const Rune rune = first_rune(rest.substr(end));
      tenths += rune_width(rune);
      if (tenths > 10 * width && end > 0) break;
      end += rune.bytes;
    }
    if (const std::size_t blank = rest.rfind(' ', end);
        end < rest.size() && blank != std::string_view::npos && blank > 0)
      end = blank;
    lines.emplace_back(rest.substr(0, end));
    rest.remove_prefix(std::min(rest.find_first_not_of(' ', end), rest.size()));
  }
  return lines;
}

}  // namespace quorate::reports
