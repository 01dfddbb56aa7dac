// A sequence diagram as data, and its SVG writer. Each party has a lane, and time runs down.
//
// The vertical axis is order, not duration: each item gets the room that its text needs, so labels
// never overlap. The SVG has no script and loads nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

namespace quorate::reports {

struct Diagram {
  // Notes that are closer in time than this may share a box or a row, which shows the first time.
  static constexpr std::int64_t kInstantUs = 1000;

  enum class Shape : std::uint8_t {
    note,       // a box on its lane
    arrow,      // a message from `lane` to `to`
    departure,  // the sending of a message whose arrow comes later
    band,       // across all lanes: a violation, or a fault that is not of one node
    pause,      // time passes; without a line it is only a gap
  };
  enum class Tone : std::uint8_t { plain, faint, fault, needed, evidence, wrong };
  enum class Fate : std::uint8_t { arrived, lost, under_way };
  // From back to front. A lane is `affected` by a fault.
  enum class State : std::uint8_t { affected, down, leading, waiting };

  struct Lane {
    std::string name;
    bool is_node = false;
  };
  struct Line {
    std::string text;
    std::uint64_t event = 0;  // to which the page links it; 0: none
  };
  struct Item {
    Shape shape = Shape::note;
    Tone tone = Tone::plain;
    std::int64_t at_us = 0;
    std::size_t lane = 0;  // bands and pauses have none
    std::size_t to = 0;
    std::vector<Line> lines = {};
    Fate fate = Fate::arrived;
    std::optional<std::size_t> departure = {};  // of an arrow: an earlier item
  };
  // A lane is in a state from one item to another.
  struct Span {
    State state = State::leading;
    std::size_t lane = 0;
    std::size_t first = 0;
    std::size_t last = 0;
  };

  std::string title;
  std::string about;
  bool has_clock = true;  // false: times only give the order
  std::vector<Lane> lanes;
  std::vector<Item> items;
  std::vector<Span> spans;
  std::size_t left_out = 0;  // steps
};

// Writes a picture that stands by itself, with its title, and with literal colours on white.
void write_svg(std::ostream& out, const Diagram& diagram);

// Returns an <svg> element without a title, for a page that defines the colours of colours.css.
std::string inline_svg(const Diagram& diagram);

}  // namespace quorate::reports
