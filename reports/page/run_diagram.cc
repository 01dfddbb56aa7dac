#include "reports/page/run_diagram.h"

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <utility>

#include "reports/page/diagram_layout.h"
#include "reports/page/outline.h"
#include "reports/page/step_choice.h"
#include "reports/page/steps.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// Goes through the events once, and turns the chosen steps into items.
class DiagramBuilder {
 public:
  DiagramBuilder(const Page& page, const RunSteps& steps, std::set<std::uint64_t> chosen,
                 bool is_detailed = false)
      : page_(page),
        steps_(steps),
        chosen_(std::move(chosen)),
        is_detailed_(is_detailed),
        long_us_(std::max(kShortestPauseUs, kFlightsInPause * steps.usual_flight_us())) {}

  Diagram build() && {
    diagram_.title = page_.title;
    diagram_.about = page_.about;
    diagram_.has_clock = page_.has_clock;
    add_lanes();
    find_marks();
    std::optional<std::int64_t> deadline_us = page_.deadline_us;
    for (const std::uint64_t n : steps_.drawing_order()) {
      const std::uint64_t step = steps_.step_of(n);
      if (deadline_us && steps_.event(n).at_us > *deadline_us)
        add_deadline(*std::exchange(deadline_us, {}));
      if (chosen_.contains(n)) {
        add_step(n);
      } else if (departures_.contains(step) && steps_.link_of(step) == n) {
        add_arrival(step, n);
      } else if (steps_.is_notable(n)) {
        ++diagram_.left_out;
      }
      follow_state(n);
    }
    if (deadline_us) add_deadline(*deadline_us);
    if (page_.ending) add_violation(page_.ending->words, page_.ending->at_us.value_or(0), 0);
    while (!open_spans_.empty()) end_span(open_spans_.begin()->first, /*is_drawn=*/true);
    std::erase_if(diagram_.spans, [](const auto& span) { return span.first == span.last; });
    remove_unused_departures();
    for (std::size_t i = 0; i < diagram_.items.size(); ++i) add_shades(i);
    return std::move(diagram_);
  }

 private:
  using Item = Diagram::Item;
  using Shape = Diagram::Shape;
  using Tone = Diagram::Tone;

  // A time is long if it stands out from the usual delay of a message.
  static constexpr std::int64_t kShortestPauseUs = 5000;
  static constexpr std::int64_t kFlightsInPause = 10;
  // Stories and outlines skip time between most steps, so only their long pauses have a label.
  static constexpr std::int64_t kLabelledPauseUs = 1'000'000;
  static constexpr std::size_t kLongestText = 400;  // bytes; the timeline has the whole text

  // Clients are on the left, where requests come from.
  void add_lanes() {
    std::set<int> used;
    for (const std::uint64_t step : chosen_)
      used.insert({steps_.event(step).lane, steps_.event(step).peer});
    for (std::size_t i = 0; i < page_.lanes.size(); ++i) {
      const std::size_t lane = (i + page_.nodes) % page_.lanes.size();
      if (lane >= page_.nodes && !used.contains(static_cast<int>(lane))) continue;
      lanes_[static_cast<int>(lane)] = diagram_.lanes.size();
      diagram_.lanes.push_back({page_.lanes[lane], lane < page_.nodes});
    }
  }

  // Of the answers that contradict each other, the last one counts as wrong.
  void find_marks() {
    std::uint64_t last = 0;
    for (const std::uint64_t step : chosen_) {
      const Page::Event& event = steps_.event(step);
      if (event.type != "answer" || !page_.disputed.contains(event.request)) continue;
      last = step;
      marks_[step] = marks_[steps_.link_of(step)] = Tone::evidence;
    }
    if (last != 0 && steps_.event(last).at_us == page_.violated_at_us)
      marks_[last] = marks_[steps_.link_of(last)] = Tone::wrong;
    else if (steps_.has(page_.focus) && steps_.event(page_.focus).at_us == page_.violated_at_us)
      marks_[steps_.step_of(page_.focus)] = Tone::wrong;
  }

  Tone tone_of(std::uint64_t step) const {
    if (steps_.event(step).is_needed_hold) return Tone::needed;
    if (const auto mark = marks_.find(step); mark != marks_.end()) return mark->second;
    return steps_.event(step).is_harm || steps_.event(step).is_damaged ? Tone::fault : Tone::plain;
  }

  void add_pause(std::int64_t at_us, std::int64_t lasts_us) {
    for (const std::size_t span : just_ended_) diagram_.spans[span].last = items_.size();
    items_.push_back({.shape = Shape::pause, .at_us = at_us});
    if (is_detailed_ || lasts_us >= kLabelledPauseUs)
      items_.back().lines = {{rough_time(lasts_us) + " later"}};
  }

  void add(Item item) {
    const std::int64_t before_us = items_.empty() ? item.at_us : items_.back().at_us;
    item.at_us = std::max(item.at_us, before_us);  // a check may find its violation late
    if (page_.has_clock && item.at_us - before_us >= long_us_)
      add_pause(before_us, item.at_us - before_us);
    just_ended_.clear();
    items_.push_back(std::move(item));
  }

  static bool touches(const Item& item, std::size_t lane) {
    return item.shape == Shape::band || item.shape == Shape::pause || item.lane == lane ||
           (item.shape == Shape::arrow && item.to == lane);
  }

  bool is_idle_after(std::size_t index, std::size_t lane) const {
    return std::none_of(items_.begin() + static_cast<std::ptrdiff_t>(index) + 1, items_.end(),
                        [lane](const Item& item) { return touches(item, lane); });
  }

  void add_step(std::uint64_t step) {
    const Page::Event& event = steps_.event(step);
    if (event.type == "fault") return add_fault(step);
    if (event.type == "violation") return add_violation(event.words, event.at_us, step);
    if (event.lane == Page::kNoLane)
      return add({.shape = Shape::band, .at_us = event.at_us, .lines = {{words_of(step), step}}});
    if (event.type == "send" && event.peer != event.lane && lanes_.contains(event.peer))
      return add_send(step);
    add_note(step);
  }

  void add_violation(const std::string& words, std::int64_t at_us, std::uint64_t step) {
    add({.shape = Shape::band,
         .tone = Tone::wrong,
         .at_us = at_us,
         .lines = {{page_.verdict + ": " + sim::reading::shown(words, kLongestText), step}}});
  }

  void add_deadline(std::int64_t at_us) {
    add({.shape = Shape::band,
         .tone = Tone::evidence,
         .at_us = at_us,
         .lines = {{"DEADLINE: the client must be answered by now"}}});
  }

  void add_fault(std::uint64_t step) {
    const auto [tone, tag] = [&]() -> std::pair<Tone, const char*> {
      switch (page_.need_of(step)) {
        case Page::Need::needed: return {Tone::needed, "NEEDED FAULT: "};
        case Page::Need::replaceable: return {Tone::fault, "FAULT (one such is needed): "};
        case Page::Need::unneeded: return {Tone::faint, "fault, not needed: "};
        case Page::Need::unknown: break;
      }
      return {Tone::fault, "FAULT: "};
    }();
    const Page::Event& fault = steps_.event(step);
    const bool is_of_one = std::has_single_bit(fault.affected);
    add({.shape = is_of_one ? Shape::note : Shape::band,
         .tone = tone,
         .at_us = fault.at_us,
         .lane = is_of_one ? lanes_.at(std::countr_zero(fault.affected)) : 0,
         .lines = {{tag + words_of(step), step}}});
  }

  // If this item of the finished diagram is a fault, shades its lanes for as long as it lasts.
  void add_shades(std::size_t first) {
    const std::vector<Item>& items = diagram_.items;
    if (items[first].lines.empty() || !steps_.has(items[first].lines.front().event)) return;
    const Page::Event& fault = steps_.event(items[first].lines.front().event);
    if (fault.lasts_us == 0) return;
    std::size_t last = first;
    while (last + 1 < items.size() && items[last + 1].at_us < fault.at_us + fault.lasts_us) ++last;
    for (std::uint32_t rest = fault.affected; rest != 0; rest &= rest - 1) {
      const std::size_t lane = lanes_.at(std::countr_zero(rest));
      const bool is_down = std::ranges::any_of(diagram_.spans, [&](const Diagram::Span& span) {
        return span.state == Diagram::State::down && span.lane == lane &&
               items[span.first].at_us <= fault.at_us && span.last >= last;
      });
      if (!is_down) diagram_.spans.push_back({Diagram::State::affected, lane, first, last});
    }
  }

  std::string words_of(std::uint64_t step) const {
    const Page::Event& event = steps_.event(step);
    const bool is_wrong_answer = event.outcome == "ok" && tone_of(step) == Tone::wrong;
    return (is_wrong_answer        ? "WRONG ANSWER: "
            : event.is_needed_hold ? "NEEDED: "
                                   : "") +
           sim::reading::shown(event.label.empty() ? event.words : event.label, kLongestText);
  }

  // What a party does within an instant goes into one box. In a failure the order between lanes
  // may be the point, so there a note never moves up past another item.
  void add_note(std::uint64_t step) {
    Item note{.tone = tone_of(step),
              .at_us = steps_.event(step).at_us,
              .lane = lanes_.at(steps_.event(step).lane),
              .lines = {{words_of(step), step}}};
    const auto last = std::find_if(items_.rbegin(), items_.rend(), [&](const Item& item) {
      return page_.has_failed || touches(item, note.lane);
    });
    if (last != items_.rend() && last->shape == Shape::note && last->lane == note.lane &&
        last->tone == note.tone &&
        note.at_us - last->at_us < (page_.has_clock ? Diagram::kInstantUs : 1))
      last->lines.push_back(note.lines.front());
    else
      add(std::move(note));
  }

  void add_send(std::uint64_t send) {
    const Page::Event& event = steps_.event(send);
    Item item{Shape::arrow, tone_of(send), event.at_us, lanes_.at(event.lane),
              lanes_.at(event.peer)};
    std::string label = event.label;
    if (event.is_damaged) label += " (corrupted)";
    if (const std::uint64_t end = steps_.link_of(send); end == 0) {
      item.fate = Diagram::Fate::under_way;
      label += " (in flight)";
    } else if (steps_.event(end).type == "loss") {
      item.fate = Diagram::Fate::lost;
      item.tone = Tone::fault;
      label += " (lost)";
    } else {
      item.shape = Shape::departure;
    }
    item.lines = {{std::move(label), send}};
    add(std::move(item));
    if (items_.back().shape == Shape::departure) departures_[send] = items_.size() - 1;
  }

  // A message is one level arrow wherever that keeps the order on both lanes.
  void add_arrival(std::uint64_t send, std::uint64_t arrival) {
    const std::size_t departure = departures_.at(send);
    Item arrow = items_[departure];
    arrow.shape = Shape::arrow;
    const std::int64_t took_us = steps_.event(arrival).at_us - arrow.at_us;
    const bool is_slow = took_us >= long_us_;
    if (!is_slow && is_idle_after(departure, arrow.to)) {
      items_[departure] = std::move(arrow);
      return;
    }
    if (is_slow) arrow.lines.front().text += " (took " + rough_time(took_us) + ')';
    if (is_slow || !is_idle_after(departure, arrow.lane))
      arrow.departure = departure;
    else
      unused_.insert(departure);
    arrow.at_us += took_us;
    add(std::move(arrow));
  }

  void remove_unused_departures() {
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < items_.size(); ++i) {
      places.push_back(diagram_.items.size());
      if (items_[i].departure) items_[i].departure = places[*items_[i].departure];
      if (!unused_.contains(i)) diagram_.items.push_back(std::move(items_[i]));
    }
    for (Diagram::Span& span : diagram_.spans) {
      span.first = places[span.first];
      span.last = places[span.last];
    }
  }

  // A state that changes in an omitted step begins at the next item. Only a history shows the waits
  // of its clients, since it has no arrows.
  void follow_state(std::uint64_t number) {
    using enum Diagram::State;
    const Page::Event& event = steps_.event(number);
    const bool is_role = event.type == "up" || event.type == "down" || event.type == "lead";
    if (!is_role && !(page_.nodes == 0 && chosen_.contains(number))) return;
    const std::size_t lane = lanes_.at(event.lane);
    const bool is_drawn = !items_.empty() && items_.back().at_us == event.at_us;
    end_span(lane, is_drawn);
    const std::size_t first = items_.size() - (is_drawn ? 1 : 0);
    if (event.type == "down") open_spans_[lane] = {down, lane, first};
    if (event.type == "request") open_spans_[lane] = {waiting, lane, first};
    if (event.term != 0) open_spans_[lane] = {leading, lane, first};
  }

  void end_span(std::size_t lane, bool is_drawn) {
    const auto open = open_spans_.extract(lane);
    if (!open || open.mapped().first >= items_.size()) return;
    if (!is_drawn) just_ended_.push_back(diagram_.spans.size());
    diagram_.spans.emplace_back(open.mapped()).last = items_.size() - 1;
  }

  const Page& page_;
  const RunSteps& steps_;
  const std::set<std::uint64_t> chosen_;
  const bool is_detailed_;
  const std::int64_t long_us_;
  std::map<int, std::size_t> lanes_;     // the diagram's, by the page's
  std::map<std::uint64_t, Tone> marks_;  // by step
  std::vector<Item> items_;
  std::map<std::uint64_t, std::size_t> departures_;  // places in `items_`, by step
  std::set<std::size_t> unused_;                     // departures that their arrows do not need
  std::map<std::size_t, Diagram::Span> open_spans_;  // by lane
  std::vector<std::size_t> just_ended_;              // spans that have ended since the last item
  Diagram diagram_;
};

}  // namespace

Diagram diagram_of(const Page& page) {
  const RunSteps steps(page);
  const StepsFit fits = [&](const std::set<std::uint64_t>& chosen, Room room) {
    const DiagramLayout layout = layout_of(DiagramBuilder(page, steps, chosen).build());
    return layout.fits(room == Room::slide ? DiagramLayout::kSlideWidth
                                           : DiagramLayout::kLaptopWidth);
  };
  std::optional<std::set<std::uint64_t>> chosen;
  if (page.tells_story)
    chosen = steps_of_story(page, steps, fits);
  else if (page.is_outlined)
    chosen = steps_of_outline(page, steps, fits);
  return chosen ? DiagramBuilder(page, steps, *chosen).build() : detailed_diagram_of(page);
}

Diagram detailed_diagram_of(const Page& page) {
  const RunSteps steps(page);
  return DiagramBuilder(page, steps, steps_in_detail(page, steps), /*is_detailed=*/true).build();
}

}  // namespace quorate::reports
