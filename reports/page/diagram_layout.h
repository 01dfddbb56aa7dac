// The geometry of a sequence diagram: the position of each lane, and a box for each item's text.
//
// Lengths are in pixels. Text is monospaced, so its size is known without a browser.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/page/diagram.h"

namespace quorate::reports {

struct DiagramLayout {
  static constexpr int kLineHeight = 15;
  static constexpr int kMargin = 16;
  static constexpr int kPadding = 7;      // between a box's side and its text
  static constexpr int kHeadHeight = 40;  // the names of the lanes are above this
  static constexpr int kLegendHeight = kLineHeight + 2 * kPadding;
  static constexpr int kLaptopWidth = 1080;                     // fits beside the page's panel
  static constexpr int kSlideWidth = 1440, kSlideHeight = 810;  // 16:9

  // No two boxes overlap. An arrow runs along the bottom of its box.
  struct Box {
    int left = 0, top = 0, width = 0, height = 0;
    std::vector<Diagram::Line> lines = {};  // wrapped to fit
    bool begins_row = true;

    int right() const { return left + width; }
    int bottom() const { return top + height; }
  };

  int left = 0, right = 0;                // the edges of the lanes; the times are drawn outside
  int width = 0, height = 0;              // without title and legend
  std::vector<std::string> title, about;  // wrapped to fit
  std::vector<int> lanes;                 // the x of each lifeline
  std::vector<Box> boxes;                 // by item

  int title_height() const {
    return static_cast<int>(title.size() + about.size() + 1) * kLineHeight;
  }
  // Returns whether the whole picture is at most that wide, and at most as high as a slide.
  bool fits(int most_width) const {
    return width <= most_width && title_height() + height + kLegendHeight <= kSlideHeight;
  }
};

// The diagram is as wide as a slide only if fewer broken lines then make it fit one.
DiagramLayout layout_of(const Diagram& diagram);

// Returns the width of a printable text in the widest of the diagram's fonts.
int text_width(std::string_view text);

// Returns the text as printable lines of at most `width`. Words are broken only if they are longer.
std::vector<std::string> lines_within(std::string_view text, int width);

}  // namespace quorate::reports
