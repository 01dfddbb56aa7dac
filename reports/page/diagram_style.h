// The colours, strokes and fonts of a sequence diagram, as attributes of its SVG elements.
//
// A diagram has no style sheet, since programs other than browsers ignore CSS variables, media
// queries and most selectors. The colours and the font are those that colours.css defines.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reports/page/diagram.h"

namespace quorate::reports {

// How one element is painted. Colours are named as in colours.css, without the dashes.
struct Pen {
  std::string_view fill = {};    // empty: none
  std::string_view stroke = {};  // empty: none
  std::string_view stroke_width = {};
  std::string_view dashes = {};
  bool is_bold = false;
  bool is_italic = false;
};

// The pens of the parts of one item.
struct ItemPens {
  Pen text, box, shaft, tip, cross;
};

namespace pens {

inline constexpr Pen kPaper{.fill = "paper"};
inline constexpr Pen kName{.fill = "ink", .is_bold = true};
inline constexpr Pen kAside{.fill = "faint"};
inline constexpr Pen kNode{"accent-wash", "accent"};
inline constexpr Pen kClient{"paper", "message"};
inline constexpr Pen kLifeline{.stroke = "line", .stroke_width = "2"};
inline constexpr Pen kBreak{.stroke = "line", .stroke_width = "2", .dashes = "2 4"};
inline constexpr Pen kFlight{.stroke = "accent", .stroke_width = "1.4"};

Pen of_state(Diagram::State state);
ItemPens of_item(const Diagram::Item& item);

}  // namespace pens

// A file has the literal values of the light theme. A page has variables, and so follows its theme.
enum class Medium : std::uint8_t { file, page };

// These return attributes, each with a blank before it.
std::string pen_attributes(const Pen& pen, Medium medium);
std::string font_attributes();

}  // namespace quorate::reports
