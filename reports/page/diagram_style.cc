#include "reports/page/diagram_style.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/parse_number.h"
#include "reports/formats/xml.h"
#include "reports/page/page_files.h"

namespace quorate::reports {

namespace {

// The light theme comes first in colours.css.
std::string_view light_value_of(std::string_view variable) {
  const std::string declaration = "--" + std::string(variable) + ": ";
  const std::size_t at = kPageColours.find(declaration);
  QUORATE_CHECK(at != std::string_view::npos, "colours.css defines all that a diagram uses");
  const std::string_view rest = kPageColours.substr(at + declaration.size());
  return rest.substr(0, rest.find(';'));
}

// SVG 1.1 has no colours of the form #rrggbbaa, so the opacity gets an attribute of its own.
std::string colour_attributes(const std::string& property, std::string_view name, Medium medium) {
  constexpr std::size_t kOpaqueSize = std::string_view("#rrggbb").size();
  if (medium == Medium::page) return xml::attribute(property, "var(--" + std::string(name) + ')');
  const std::string_view colour = light_value_of(name);
  std::string attributes = xml::attribute(property, colour.substr(0, kOpaqueSize));
  if (colour.size() > kOpaqueSize) {
    const int alpha = parse_number<int>(colour.substr(kOpaqueSize), 16).value();
    const std::string hundredths = std::to_string(100 + (alpha * 100 + 127) / 255);
    attributes +=
        xml::attribute(property + "-opacity", alpha > 253 ? "1" : "0." + hundredths.substr(1));
  }
  return attributes;
}

struct ToneColours {
  std::string_view ink, wash, edge;
};

ToneColours colours_of(const Diagram::Item& item) {
  using enum Diagram::Tone;
  switch (item.tone) {
    case plain: break;
    case faint: return {"faint", "paper", "line"};
    case fault: return {"fault", "fault-wash", "fault"};
    case needed: return {"paper", "fault", "paper"};
    case evidence: return {"good", "good-wash", "good"};
    case wrong: return {"bad", "bad-wash", "bad"};
  }
  const bool is_message =
      item.shape == Diagram::Shape::arrow || item.shape == Diagram::Shape::departure;
  return {is_message ? "accent" : "ink", "shade", "line"};
}

}  // namespace

Pen pens::of_state(Diagram::State state) {
  using enum Diagram::State;
  switch (state) {
    case affected: return {.fill = "fault-veil"};
    case down: return {.fill = "line", .stroke = "message", .dashes = "2 2"};
    case leading: return {"good-wash", "good"};
    case waiting: return kClient;
  }
  std::unreachable();
}

ItemPens pens::of_item(const Diagram::Item& item) {
  using enum Diagram::Tone;
  const auto [ink, wash, edge] = colours_of(item);
  const bool is_pause = item.shape == Diagram::Shape::pause;
  const bool is_bold = item.tone == needed || item.tone == wrong ||
                       (item.tone == fault && item.shape == Diagram::Shape::band);
  return {.text = {.fill = is_pause ? kAside.fill : ink, .is_bold = is_bold, .is_italic = is_pause},
          .box = {wash, edge},
          .shaft = {.stroke = ink,
                    .stroke_width = kFlight.stroke_width,
                    .dashes = item.fate == Diagram::Fate::arrived ? "" : "5 3"},
          .tip = {.fill = ink},
          .cross = {.stroke = ink, .stroke_width = "2"}};
}

std::string pen_attributes(const Pen& pen, Medium medium) {
  std::string attributes = pen.fill.empty() ? xml::attribute("fill", "none")
                                            : colour_attributes("fill", pen.fill, medium);
  if (!pen.stroke.empty()) attributes += colour_attributes("stroke", pen.stroke, medium);
  if (!pen.stroke_width.empty()) attributes += xml::attribute("stroke-width", pen.stroke_width);
  if (!pen.dashes.empty()) attributes += xml::attribute("stroke-dasharray", pen.dashes);
  if (pen.is_bold) attributes += xml::attribute("font-weight", "bold");
  if (pen.is_italic) attributes += xml::attribute("font-style", "italic");
  return attributes;
}

// diagram_layout.cc relies on this size.
std::string font_attributes() {
  return xml::attribute("font-family", light_value_of("mono")) + xml::attribute("font-size", "12");
}

}  // namespace quorate::reports
