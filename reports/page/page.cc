#include "reports/page/page.h"

#include <map>

#include "reports/formats/json_parts.h"
#include "reports/page/page_files.h"
#include "reports/page/run_diagram.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

using sim::reading::JsonList;
using sim::reading::JsonObject;
using sim::reading::JsonValue;

// Without <, so that no text can end its <script> or begin a comment in it.
std::string json_for_script(const JsonValue& value) {
  std::string text;
  const std::string json = json_in(sim::reading::JsonLayout::compact, value);
  for (std::string_view rest = json; !rest.empty();) {
    const Rune rune = first_rune(rest);
    if (rune.code == '<' || is_control(rune.code))  // JSON allows some that HTML forbids
      text += "\\u" + hex16(rune.code).substr(12);
    else
      text += rest.substr(0, rune.bytes);
    rest.remove_prefix(rune.bytes);
  }
  return text;
}

// The events as a list of numbers for each member. A text is its place in `texts`.
class EventColumns {
 public:
  explicit EventColumns(const std::deque<Page::Event>& events) : events_(events) {}

  std::string json() {
    using Event = Page::Event;
    add("type", &Event::type);
    add("at", &Event::at_us);
    add("before_start", &Event::before_start_us);
    add("lane", &Event::lane);
    add("peer", &Event::peer);
    add("words", &Event::words);
    add("label", &Event::label);
    add("lesson", &Event::lesson);
    add("cause", &Event::cause);
    add("step", &Event::step);
    add("lasts", &Event::lasts_us);
    add("affected", &Event::affected);
    add("term", &Event::term);
    add("request", &Event::request);
    add("outcome", &Event::outcome);
    add("routine", &Event::is_routine);
    add("damaged", &Event::is_damaged);
    add("logged", &Event::is_logged);
    add("alarming", &Event::is_alarming);
    return '{' + json_ + "\"texts\":" + json_for_script(texts_) + '}';
  }

 private:
  template <class Member>
  void add(const std::string& name, Member Page::Event::*member) {
    json_ += '"' + name + "\":[";
    for (const Page::Event& event : events_) {
      if (json_.back() != '[') json_ += ',';
      if constexpr (std::is_integral_v<Member>)
        json_ += std::to_string(event.*member);
      else
        json_ += std::to_string(place_of(event.*member));
    }
    json_ += "],\n";
  }

  std::size_t place_of(std::string_view text) {
    const auto [entry, is_new] = places_.try_emplace(text, texts_.size());
    if (is_new) texts_.emplace_back(text);
    return entry->second;
  }

  const std::deque<Page::Event>& events_;
  std::map<std::string_view, std::size_t> places_;
  JsonList texts_;
  std::string json_;
};

JsonObject head_of(const Page& page) {
  return {{"verdict", page.verdict},
          {"has_failed", page.has_failed},
          {"title", page.title},
          {"sentence", page.sentence},
          {"facts", page.facts},
          {"command", page.command},
          {"debugger", page.debugger},
          {"lanes", page.lanes},
          {"nodes", page.nodes},
          {"has_clock", page.has_clock},
          {"first", page.first},
          {"is_cut_short", page.is_cut_short},
          {"violated_at_us", page.violated_at_us},
          {"focus", page.focus},
          {"is_stall", page.is_stall},
          {"story", page.story},
          {"standings", page.standings},
          {"stack", page.stack},
          {"holds", sim::mapped_json(page.holds, map_clues)},
          {"waits", sim::mapped_json(page.waits, map_clues)},
          {"followed", page.followed},
          {"trail", sim::mapped_json(page.trail, map_clues)},
          {"cycle", sim::mapped_json(page.cycle, map_cycle)},
          {"why", page.why ? why_json(*page.why) : JsonValue()}};
}

std::string figures_of(const Page& page) {
  const auto figure = [](const std::string& view, const Diagram& diagram) {
    return "<figure id=\"" + view + "-diagram\" tabindex=\"0\" hidden>\n" + inline_svg(diagram) +
           "</figure>\n";
  };
  const Diagram story = diagram_of(page);
  if (story.left_out == 0) return figure("story", story);
  const Diagram steps = detailed_diagram_of(page);
  return figure("story", story) + (steps.left_out < story.left_out ? figure("steps", steps) : "");
}

}  // namespace

Page::Need Page::need_of(std::uint64_t fault) const {
  if (!why) return Need::unknown;
  for (const FaultNeed& found : why->faults) {
    if (found.event != fault) continue;
    if (found.is_needed) return Need::needed;
    if (found.is_unclear) return Need::unknown;
    return found.group != 0 ? Need::replaceable : Need::unneeded;
  }
  return why->fails_without_faults ? Need::unneeded : Need::unknown;
}

void write_html(std::ostream& out, const Page& page) {
  constexpr std::string_view kFigures = "<!-- The diagrams follow here. -->\n";
  constexpr std::string_view kPlace = "<!-- The style, the data and the scripts follow here. -->";
  const std::size_t place = kPageMarkup.find(kPlace);
  std::string html(kPageMarkup.substr(0, place));
  html.replace(html.find(kFigures), kFigures.size(), figures_of(page));
  html.append("<style>\n").append(kPageColours).append(kPageStyle);
  html += "</style>\n";
  html +=
      "<script type=\"application/json\" id=\"data\">{\"head\":" + json_for_script(head_of(page));
  html += ",\n\"events\":" + EventColumns(page.events).json() + "}</script>\n";
  html.append("<script>\n").append(kCopyScript).append("</script>\n");
  for (const std::string_view script : kPageScripts)
    html.append("<script>\n").append(script).append("</script>\n");
  put(out, html.append(kPageMarkup.substr(place + kPlace.size())));
}

}  // namespace quorate::reports
