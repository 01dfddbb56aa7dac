#include "reports/page/diagram.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "reports/formats/xml.h"
#include "reports/page/diagram_layout.h"
#include "reports/page/diagram_style.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// Draws a diagram from back to front. The page's scripts find its parts by their classes.
class DiagramPainter {
 public:
  DiagramPainter(const Diagram& diagram, Medium medium)
      : diagram_(diagram), layout_(layout_of(diagram)), medium_(medium) {}

  std::string svg() && {
    const int top = medium_ == Medium::file ? layout_.title_height() : 0;
    const int height = top + layout_.height + DiagramLayout::kLegendHeight;
    if (medium_ == Medium::file) draw_sheet(height);
    out_ += "<g transform=\"translate(" + point(0, top) + ")\">\n";
    draw_lifelines();
    for (std::size_t i = 0; i < diagram_.items.size(); ++i) draw_flight(i);
    for (std::size_t i = 0; i < diagram_.items.size(); ++i)
      draw_item(diagram_.items[i], layout_.boxes[i]);
    draw_times();
    draw_legend();
    draw_heads();
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"diagram\"" +
           number("width", layout_.width) + number("height", height) +
           xml::attribute("viewBox", "0 0 " + point(layout_.width, height)) + font_attributes() +
           ">\n" + out_ + "</g>\n</svg>\n";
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

  void rect(std::string_view style, const Pen& pen, const Box& box) {
    out_ += "<rect" + xml::attribute("class", style) + number("x", box.left) +
            number("y", box.top) + number("width", box.width) + number("height", box.height) +
            " rx=\"3\"" + pen_attributes(pen, medium_) + "/>\n";
  }

  void path(const Pen& pen, int x, int y, const std::string& moves) {
    out_ += "<path d=\"M" + point(x, y) + moves + '"' + pen_attributes(pen, medium_) + "/>\n";
  }

  // Other characters than ASCII may come from a font of another width, so their length is set.
  void text(const Pen& pen, int left, int top, const Diagram::Line& line) {
    out_ += "<text" + number("x", left) + number("y", top + kAscent) + pen_attributes(pen, medium_);
    if (line.text.starts_with(' ') || line.text.contains("  ")) out_ += " xml:space=\"preserve\"";
    if (line.event != 0) out_ += xml::attribute("data-event", std::to_string(line.event));
    if (columns_of(line.text) != line.text.size())
      out_ += number("textLength", text_width(line.text)) + " lengthAdjust=\"spacingAndGlyphs\"";
    out_ += '>' + xml::escaped(line.text) + "</text>\n";
  }

  // Draws the background and the title. By the comment, `--picture` knows a file that it may
  // replace.
  void draw_sheet(int height) {
    out_ += "<title>" + xml::escaped(printable(diagram_.title)) + "</title>\n";
    out_ += "<!-- Drawn by quorate. -->\n";
    out_ += "<rect" + number("width", layout_.width) + number("height", height) +
            pen_attributes(pens::kPaper, medium_) + "/>\n";
    int top = 0;
    for (const std::string& line : layout_.title) text(pens::kName, kMargin, top += kLine, {line});
    for (const std::string& line : layout_.about) text(pens::kAside, kMargin, top += kLine, {line});
  }

  void draw_heads() {
    constexpr int kTop = 12, kHeight = 25;
    out_ += "<g class=\"heads\">\n";
    rect("paper", pens::kPaper, {0, 0, layout_.width, kTop + kHeight});
    for (std::size_t i = 0; i < diagram_.lanes.size(); ++i) {
      const std::string name = printable(diagram_.lanes[i].name);
      const int left = layout_.lanes[i] - text_width(name) / 2;
      const bool is_node = diagram_.lanes[i].is_node;
      rect(is_node ? "node" : "client", is_node ? pens::kNode : pens::kClient,
           {left - kPadding, kTop, text_width(name) + 2 * kPadding, kHeight});
      text(pens::kName, left, kTop + (kHeight - kLine) / 2, {name});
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
    rect(kStates[static_cast<std::size_t>(span.state)], pens::of_state(span.state),
         {layout_.lanes[span.lane] - width / 2, top, width, std::max(bottom - top, 0)});
  }

  void draw_lifelines() {
    for (const int x : layout_.lanes)
      path(pens::kLifeline, x, DiagramLayout::kHeadHeight / 2,
           'V' + std::to_string(layout_.height));
    std::vector<Diagram::Span> spans = diagram_.spans;
    std::ranges::stable_sort(spans, {}, &Diagram::Span::state);
    for (const Diagram::Span& span : spans) draw_span(span);
  }

  // A message that arrives in a later row runs down beside its sender's lifeline.
  void draw_flight(std::size_t index) {
    const Item& item = diagram_.items[index];
    if (!item.departure) return;
    const int aside = item.to > item.lane ? 9 : -9;
    path(pens::kFlight, layout_.lanes[item.lane], y_of(*item.departure),
         'h' + std::to_string(aside) + 'V' + std::to_string(y_of(index)));
  }

  void draw_arrow(const Item& item, const ItemPens& pen, int y) {
    const int side = item.to > item.lane ? 1 : -1;
    const bool has_arrived = item.fate == Diagram::Fate::arrived;
    const int from = layout_.lanes[item.lane] + side * (item.departure ? 9 : 3);
    const int to = layout_.lanes[item.to] - side * (has_arrived ? 3 : 24);
    path(pen.shaft, from, y, 'H' + std::to_string(to - 4 * side));
    if (item.fate == Diagram::Fate::lost)
      path(pen.cross, to - 4, y - 4, "l8 8m0 -8l-8 8");
    else
      path(pen.tip, to, y, 'l' + point(-9 * side, -4) + "v8z");
  }

  void draw_item(const Item& item, const Box& box) {
    out_.append("<g class=\"").append(kShapes[static_cast<std::size_t>(item.shape)]);
    out_.append(" ").append(kTones[static_cast<std::size_t>(item.tone)]).append("\">\n");
    const ItemPens pen = pens::of_item(item);
    if (item.shape == note || item.shape == band) rect("box", pen.box, box);
    if (item.shape == departure)
      rect("tip", pen.tip, {box.left - 3, box.top + box.height / 2 - 3, 6, 6});
    if (item.shape == pause && !item.lines.empty())
      path(pens::kBreak, box.left, box.top + box.height / 2, 'h' + std::to_string(box.width));
    int top = box.top + (box.height - static_cast<int>(box.lines.size()) * kLine) / 2;
    for (const Diagram::Line& line : box.lines) {
      const int width = text_width(line.text);
      int left = box.left + (item.shape == band ? (box.width - width) / 2 : kPadding);
      if (item.shape == pause) left = box.left - kPadding - width;  // among the times
      if (item.shape == arrow) rect("paper", pens::kPaper, {left - 3, top, width + 6, kLine});
      text(pen.text, left, top, line);
      top += kLine;
    }
    if (item.shape == arrow) draw_arrow(item, pen, box.bottom());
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
      text(pens::kAside, layout_.left - kPadding - text_width(time), box.top + 2, {time});
    }
  }

  // Explains only the marks that occur.
  void draw_legend() {
    using enum Diagram::State;
    const int top = layout_.height + kPadding;
    int x = layout_.left;
    for (const Diagram::State state : {leading, affected, down, waiting}) {
      if (std::ranges::count(diagram_.spans, state, &Diagram::Span::state) == 0) continue;
      const char* const style = kStates[static_cast<std::size_t>(state)];
      const std::string name = state == affected ? "under a fault" : style;
      const Box sample{x, top, std::min(width_of(state), kLine), kLine};
      rect(style, pens::of_state(state), sample);
      text(pens::kAside, sample.right() + kPadding, top, {name});
      x = sample.right() + text_width(name) + 2 * kMargin;
    }
    if (diagram_.left_out > 0) {
      const std::string words = counted(diagram_.left_out, "step") + " left out";
      text(pens::kAside, layout_.width - kMargin - text_width(words), top, {words});
    }
  }

  const Diagram& diagram_;
  const DiagramLayout layout_;
  const Medium medium_;
  std::string out_;
};

}  // namespace

void write_svg(std::ostream& out, const Diagram& diagram) {
  put(out, DiagramPainter(diagram, Medium::file).svg());
}

std::string inline_svg(const Diagram& diagram) {
  return DiagramPainter(diagram, Medium::page).svg();
}

}  // namespace quorate::reports
