#include "reports/page/diagram.h"

#include <doctest/doctest.h>

#include <sstream>

#include "reports/page/diagram_layout.h"
#include "reports/page/steps.h"

namespace diagram_test {

using namespace quorate::reports;
using enum Diagram::Shape;

namespace {

std::string svg_of(const Diagram& diagram) {
  std::ostringstream out;
  write_svg(out, diagram);
  return out.str();
}

Diagram with_lanes(std::size_t count) {
  Diagram diagram;
  for (std::size_t n = 1; n <= count; ++n) diagram.lanes.push_back({"node-" + std::to_string(n)});
  return diagram;
}

Diagram drawn_from(std::uint64_t seed) {
  const auto draw = [&seed] { return (seed = seed * 6364136223846793005U + 1) >> 33; };
  const std::size_t lanes = 2 + draw() % 10;
  Diagram diagram = with_lanes(lanes);
  for (std::int64_t i = 0; i < 30; ++i) {
    std::string text(draw() % (1U << draw() % 9), 'x');
    for (char& c : text) c = draw() % 12 == 0 ? ' ' : c;
    const std::size_t lane = draw() % lanes;
    diagram.items.push_back({.shape = draw() % 2 == 0 ? note : Diagram::Shape(draw() % 5),
                             .at_us = i * 200,
                             .lane = lane,
                             .to = (lane + 1 + draw() % (lanes - 1)) % lanes,
                             .lines = {{text}}});
  }
  return diagram;
}

bool overlap(const DiagramLayout::Box& one, const DiagramLayout::Box& other) {
  return one.left < other.right() && other.left < one.right() && one.top < other.bottom() &&
         other.top < one.bottom();
}

}  // namespace

TEST_CASE("diagram: each text is within its box, and no two boxes overlap") {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    const Diagram diagram = drawn_from(seed);
    const DiagramLayout layout = layout_of(diagram);
    for (std::size_t i = 0; i < layout.boxes.size(); ++i) {
      const DiagramLayout::Box& box = layout.boxes[i];
      REQUIRE((box.left >= layout.left && box.right() <= layout.right));
      for (const Diagram::Line& line : box.lines) REQUIRE(text_width(line.text) < box.width);
      for (std::size_t j = 0; j < i; ++j) REQUIRE(!overlap(box, layout.boxes[j]));
      if (diagram.items[i].shape != note) continue;
      for (const int x : layout.lanes)
        REQUIRE((x >= box.left && x <= box.right()) == (x == layout.lanes[diagram.items[i].lane]));
    }
  }
}

TEST_CASE("diagram: notes of one instant share a row, and an hour takes no more room than 1 ms") {
  Diagram diagram = with_lanes(2);
  diagram.items = {{.lane = 0, .lines = {{"one"}}}, {.lane = 1, .lines = {{"two"}}}};
  const auto second_top = [&diagram](std::int64_t at_us) {
    diagram.items[1].at_us = at_us;
    return layout_of(diagram).boxes[1].top;
  };
  const int first_top = layout_of(diagram).boxes[0].top;
  CHECK(second_top(10) == first_top);
  CHECK(second_top(1000) > first_top);
  CHECK(second_top(3'600'000'000) == second_top(1000));
}

TEST_CASE("diagram: a line is broken between words, and a long word between characters") {
  using Lines = std::vector<std::string>;
  CHECK(lines_within("one two three", text_width("one two")) == Lines{"one two", "three"});
  CHECK(lines_within("/data/wal", text_width("/data")) == Lines{"/data", "/wal"});
  CHECK(lines_within("日本語", text_width("four")) == Lines{"日本", "語"});
  CHECK(lines_within("ab", 0) == Lines{"a", "b"});
}

TEST_CASE("diagram: users' text can't break the picture") {
  Diagram diagram = with_lanes(1);
  diagram.title = "a<b>&\"c\".json\x01";
  diagram.lanes[0].name = diagram.about = "<script>";
  diagram.items = {{.lines = {{"<script>"}}}};
  CHECK(svg_of(diagram).find("a&lt;b&gt;&amp;&quot;c&quot;.json?") != std::string::npos);
  CHECK(svg_of(diagram).find("<script>") == std::string::npos);
}

TEST_CASE("diagram: a reply in pieces is shown by the first, but two replies by the later one") {
  const auto reply_with = [](std::uint64_t turn_of_second_send) {
    Page page;
    page.events = {{.type = "request", .lane = 1, .step = 1, .request = 1},
                   {.type = "send", .lane = 0, .peer = 1, .step = 2},
                   {.type = "send", .lane = 0, .peer = 1, .step = turn_of_second_send},
                   {.type = "receive", .lane = 1, .cause = 2, .step = 4},
                   {.type = "receive", .lane = 1, .cause = 3, .step = 5},
                   {.type = "answer", .lane = 1, .step = 5, .request = 1}};
    return RunSteps(page).link_of(6);
  };
  CHECK(reply_with(2) == 2);
  CHECK(reply_with(3) == 3);
}

TEST_CASE("diagram: an empty one is still a picture") {
  CHECK(svg_of({}).starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\""));
}

}  // namespace diagram_test
