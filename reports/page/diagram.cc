#include "reports/page/diagram.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "reports/formats/xml.h"
#include "reports/page/diagram_layout.h"
#include "reports/page/page_files.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// Draws a diagram from back to front. The classes are those of diagram.css.
class DiagramPainter {
 public:
  explicit DiagramPainter(const Diagram& diagram)
      : diagram_(diagram), layout_(layout_of(diagram)) {}

  std::string svg(bool stands_alone) && {
    const int top = stands_alone ? draw_title() : 0;
    out_ += "<g transform=\"translate(" + point(0, top) + ")\">\n";
    draw_lifelines();
    for (std::size_t i = 0; i < diagram_.items.size(); ++i) draw_flight(i);
    for (std::size_t i = 0; i < diagram_.items.size(); ++i)
      draw_item(diagram_.items[i], layout_.boxes[i]);
    draw_times();
    const int height = top + draw_legend();
    draw_heads();
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"diagram\"" +
           number("width", layout_.width) + number("height", height) +
           xml::attribute("viewBox", "0 0 " + point(layout_.width, height)) + ">\n" + out_ +
           "</g>\n</svg>\n";
  }

 private:
  using Box = DiagramLayout::Box;
  using Item = Diagram::Item;
  using enum Diagram::Shape;

  static constexpr int kLine = DiagramLayout::kLineHeight;
  static constexpr int kMargin = DiagramLayout::kMargin;
  static constexpr int kPadding = DiagramLayout::kPadding;
  static constexpr int kAscent = 11;  // from the top of a line to its baseline
  static constexpr std::array kShapes{"note", "message", "message", "band", "pause"};
  static constexpr std::array kTones{"plain", "faint", "fault", "needed", "evidence", "wrong"};
  static constexpr std::array kStates{"affected", "down", "leading", "waiting"};

  static std::string point(int x, int y) { return std::to_string(x) + ' ' + std::to_string(y); }
  static std::string number(std::string_view name, int value) {
    return xml::attribute(name, std::to_string(value));
  }

  void rect(std::string_view style, const Box& box) {
    out_ += "<rect" + xml::attribute("class", style) + number("x", box.left) +
            number("y", box.top) + number("width", box.width) + number("height", box.height) +
            " rx=\"3\"/>\n";
  }

  void path(std::string_view style, int x, int y, const std::string& moves) {
    out_ += "<path" + xml::attribute("class", style) + " d=\"M" + point(x, y) + moves + "\"/>\n";
  }

  // Other characters than ASCII may come from a font of another width, so their length is set.
  void text(std::string_view style, int left, int top, const Diagram::Line& line) {
    out_ += "<text" + number("x", left) + number("y", top + kAscent);
    if (!style.empty()) out_ += xml::attribute("class", style);
    if (line.event != 0) out_ += xml::attribute("data-event", std::to_string(line.event));
    if (columns_of(line.text) != line.text.size())
      out_ += number("textLength", text_width(line.text)) + " lengthAdjust=\"spacingAndGlyphs\"";
    out_ += '>' + xml::escaped(line.text) + "</text>\n";
  }

  // Returns its height.
  int draw_title() {
    out_ += "<title>" + xml::escaped(printable(diagram_.title)) + "</title>\n<style>\n";
    out_.append(kPageColours).append(kDiagramStyle);
    out_ += "</style>\n<rect class=\"paper\" width=\"100%\" height=\"100%\"/>\n";
    int top = 0;
    for (const std::string& line : layout_.title) text("name", kMargin, top += kLine, {line});
    for (const std::string& line : layout_.about) text("aside", kMargin, top += kLine, {line});
    return layout_.title_height();
  }

  void draw_heads() {
    constexpr int kTop = 12, kHeight = 25;
    out_ += "<g class=\"heads\">\n";
    rect("paper", {0, 0, layout_.width, kTop + kHeight});
    for (std::size_t i = 0; i < diagram_.lanes.size(); ++i) {
      const std::string name = printable(diagram_.lanes[i].name);
      const int left = layout_.lanes[i] - text_width(name) / 2;
      rect(diagram_.lanes[i].is_node ? "node" : "client",
           {left - kPadding, kTop, text_width(name) + 2 * kPadding, kHeight});
      text("name", left, kTop + (kHeight - kLine) / 2, {name});
    }
    out_ += "</g>\n";
  }

  // Returns the height at which an item meets its lifeline.
  int y_of(std::size_t item) const {
    const Box& box = layout_.boxes[item];
    return diagram_.items[item].shape == arrow ? box.bottom() : box.top + box.height / 2;
  }

  static int width_of(Diagram::State state) {
    constexpr int kShade = 56, kBar = 6;
    return state == Diagram::State::affected || state == Diagram::State::down ? kShade : kBar;
  }

  // A shade covers all of its last item, unless that is the restart.
  void draw_span(const Diagram::Span& span) {
    using enum Diagram::State;
    const bool covers_last =
        span.state == affected || (span.state == down && diagram_.items[span.last].shape == pause);
    const int width = width_of(span.state), top = y_of(span.first);
    const int bottom = covers_last ? layout_.boxes[span.last].bottom() : y_of(span.last);
    rect(kStates[static_cast<std::size_t>(span.state)],
         {layout_.lanes[span.lane] - width / 2, top, width, std::max(bottom - top, 0)});
  }

  void draw_lifelines() {
    for (const int x : layout_.lanes)
      path("lifeline", x, DiagramLayout::kHeadHeight / 2, 'V' + std::to_string(layout_.height));
    std::vector<Diagram::Span> spans = diagram_.spans;
    std::ranges::stable_sort(spans, {}, &Diagram::Span::state);
    for (const Diagram::Span& span : spans) draw_span(span);
  }

  // A message that arrives in a later row runs down beside its sender's lifeline.
  void draw_flight(std::size_t index) {
    const Item& item = diagram_.items[index];
    if (!item.departure) return;
    const int aside = item.to > item.lane ? 9 : -9;
    path("flight", layout_.lanes[item.lane], y_of(*item.departure),
         'h' + std::to_string(aside) + 'V' + std::to_string(y_of(index)));
  }

  void draw_arrow(const Item& item, int y) {
    const int side = item.to > item.lane ? 1 : -1;
    const bool has_arrived = item.fate == Diagram::Fate::arrived;
    const int from = layout_.lanes[item.lane] + side * (item.departure ? 9 : 3);
    const int to = layout_.lanes[item.to] - side * (has_arrived ? 3 : 24);
    path(has_arrived ? "shaft" : "shaft unfinished", from, y, 'H' + std::to_string(to - 4 * side));
    if (item.fate == Diagram::Fate::lost)
      path("cross", to - 4, y - 4, "l8 8m0 -8l-8 8");
    else
      path("tip", to, y, 'l' + point(-9 * side, -4) + "v8z");
  }

  void draw_item(const Item& item, const Box& box) {
    out_.append("<g class=\"").append(kShapes[static_cast<std::size_t>(item.shape)]);
    out_.append(" ").append(kTones[static_cast<std::size_t>(item.tone)]).append("\">\n");
    if (item.shape == note || item.shape == band) rect("box", box);
    if (item.shape == departure) rect("tip", {box.left - 3, box.top + box.height / 2 - 3, 6, 6});
    if (item.shape == pause && !item.lines.empty())
      path("break", box.left, box.top + box.height / 2, 'h' + std::to_string(box.width));
    int top = box.top + (box.height - static_cast<int>(box.lines.size()) * kLine) / 2;
    for (const Diagram::Line& line : box.lines) {
      const int width = text_width(line.text);
      int left = box.left + (item.shape == band ? (box.width - width) / 2 : kPadding);
      if (item.shape == pause) left = box.left - kPadding - width;  // among the times
      if (item.shape == arrow) rect("paper", {left - 3, top, width + 6, kLine});
      text("", left, top, line);
      top += kLine;
    }
    if (item.shape == arrow) draw_arrow(item, box.bottom());
    out_ += "</g>\n";
  }

  void draw_times() {
    std::optional<std::int64_t> shown_us;
    for (std::size_t i = 0; i < diagram_.items.size(); ++i) {
      const Item& item = diagram_.items[i];
      const Box& box = layout_.boxes[i];
      if (!diagram_.has_clock || !box.begins_row || item.shape == pause || shown_us == item.at_us)
        continue;
      shown_us = item.at_us;
      const std::string time = virtual_time(item.at_us);
      text("aside", layout_.left - kPadding - text_width(time), box.top + 2, {time});
    }
  }

  // Explains only the marks that occur. Returns its bottom.
  int draw_legend() {
    using enum Diagram::State;
    const int top = layout_.height + kPadding;
    int x = layout_.left;
    for (const Diagram::State state : {leading, affected, down, waiting}) {
      if (std::ranges::count(diagram_.spans, state, &Diagram::Span::state) == 0) continue;
      const char* const style = kStates[static_cast<std::size_t>(state)];
      const std::string name = state == affected ? "under a fault" : style;
      const Box sample{x, top, std::min(width_of(state), kLine), kLine};
      rect(style, sample);
      text("aside", sample.right() + kPadding, top, {name});
      x = sample.right() + text_width(name) + 2 * kMargin;
    }
    if (diagram_.left_out > 0) {
      const std::string words = counted(diagram_.left_out, "step") + " left out";
      text("aside", layout_.width - kMargin - text_width(words), top, {words});
    }
    return layout_.height + DiagramLayout::kLegendHeight;
  }

  const Diagram& diagram_;
  const DiagramLayout layout_;
  std::string out_;
};

}  // namespace

void write_svg(std::ostream& out, const Diagram& diagram) {
  put(out, DiagramPainter(diagram).svg(/*stands_alone=*/true));
}

std::string inline_svg(const Diagram& diagram) {
  return DiagramPainter(diagram).svg(/*stands_alone=*/false);
}

}  // namespace quorate::reports
