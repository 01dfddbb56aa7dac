#include "sim/harness/explain/storyteller.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "reports/model/liveness.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/explain/story_row.h"
#include "sim/harness/run/trace.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

using Salience = RunEvent::Salience;

constexpr std::size_t kMostKept = 2'000;  // events in each list
// A story has up to this many rows, unless its essential ones would leave too few for the others.
constexpr std::size_t kRowsInShort = 16, kRowsInFull = 24, kFewestOtherRows = 4;
constexpr std::size_t kLongestRow = 240;
constexpr int kRoundsOnScreen = 2;
constexpr std::uint64_t kRare = 3;  // a line that a node has printed more often is not rare

template <class Item>
void keep(std::deque<Item>& list, Item item) {
  if (list.size() == kMostKept) list.pop_front();
  list.push_back(std::move(item));
}

// Whether the event is something that a node or a user's test says about itself.
bool is_own_line(const RunEvent& event) {
  using enum RunEvent::Type;
  return (event.type == note || event.type == state || event.type == delivery) &&
         event.salience == Salience::usual && !event.text.empty();
}

std::string disputed_text(const Violated& violated) {
  constexpr std::size_t kShortest = 4;  // "c1.0"; a shorter text occurs anywhere by chance
  const std::string& text =
      violated.missed_value.empty() ? violated.subject : violated.missed_value;
  return text.size() < kShortest ? "" : text.substr(0, RunEvent::kValueBytes);
}

}  // namespace

Storyteller::Storyteller(const Scenario& scenario, Violated violated, const std::string& followed)
    : scenario_(scenario),
      violated_(std::move(violated)),
      follows_id_(!followed.empty()),
      is_crash_(violated_.check == AlwaysAlive::kAbout.name),
      is_stall_(reports::is_liveness_check(violated_.check)),
      names_lagging_nodes_(violated_.is_overdue() && violated_.nodes != 0 && !follows_id_),
      value_(scenario, follows_id_ ? followed : disputed_text(violated_)) {}

// ---- sorting the events into lists

void Storyteller::add(const RunEvent& event) {
  using enum RunEvent::Type;
  disputed_tries_.add(event);
  is_over_ = is_over_ || event.type == violation || event.at > violated_.at;
  if (is_over_) return;
  standings_.add(event);
  connections_.add(event);
  if (event.is_status) return;
  keep(recent_, event);
  recent_.back().bytes = std::string();
  add_sighting(event);
  const RunEvent* const cause = recent(event.cause);
  if (!faults_.add(recent_.back(), cause != nullptr && cause->type == fault) && event.is_of_node())
    add_trouble(recent_.back());
  if (event.type != fault)
    return event.is_of_node() ? add_of_node(recent_.back()) : add_of_client(recent_.back());
  write_before_fault_ = latest_write_;
  write_after_fault_.reset();
  first_fault_ = std::min(first_fault_, event.number);
  last_fault_ = event.number;
  faults_end_at_ = std::max(faults_end_at_, event.at + event.lasts);
}

// The trail of a value is in the nodes' lines. That of a user's id is in all messages, too.
void Storyteller::add_sighting(const RunEvent& event) {
  const std::optional<std::string> words = value_.add(event);
  if (!words || !(follows_id_ || (event.is_of_node() && is_own_line(event)))) return;
  keep(sightings_, {recent_.back()});
  sightings_.back().event.text = *words;
}

// A node's states before and after its restart show what it has forgotten.
void Storyteller::add_trouble(const RunEvent& event) {
  using enum RunEvent::Type;
  Node& node = nodes_[event.party];
  if (event.salience == Salience::high) {
    if (std::exchange(node.last_trouble, event.words()) != event.words()) keep(troubles_, {event});
  } else if (event.type == down) {
    node.has_restarted = true;
  } else if (event.type == state) {
    const RunEvent before = std::exchange(node.state, event);
    if (!std::exchange(node.has_restarted, false) || before.number == 0 ||
        before.words() == event.words())
      return;
    keep(troubles_, {before});
    keep(troubles_, {event, " (after its restart)"});
  }
}

// A long line is quoted only in part, with dots at the cuts.
void Storyteller::add_if_named(const RunEvent& event) {
  for (std::size_t nth = 0; nth < violated_.events.size(); ++nth) {
    const auto& [node, line, term] = violated_.events[nth];
    if (node.value() != event.party) continue;
    std::string part = line.substr(0, line.find_last_not_of('.') + 1);
    part.erase(0, part.find_first_not_of('.'));
    if (line.empty() ? event.type == RunEvent::Type::lead && event.term == term && term != 0
                     : event.type == RunEvent::Type::note &&
                           (event.is_logged ? event.printed : event.words()).contains(part))
      named_[nth] = {event};
  }
}

void Storyteller::add_of_node(const RunEvent& event) {
  using enum RunEvent::Type;
  Node& node = nodes_[event.party];
  add_if_named(event);
  if (event.type == lead && event.term != 0 && event.step > 0) keep(leads_, {event});
  if (event.type == up) {
    ++node.starts;
    node.last_message.reset();
  }
  if (event.type == receive || event.type == delivery) node.last_message = event;
  node.has_sent = node.has_sent || event.type == send;
  if (!node.has_sent && last_fault_ == 0) node.end_of_banner = event.number;
  // The message and the stack of the crash are above the story.
  const std::string& crash = violated_.finding.message;
  if (event.type == send || event.type == up) node.prints_crash = false;
  if (event.is_logged && !crash.empty() && event.text.contains(crash)) node.prints_crash = true;
  if (event.is_logged ? node.prints_crash : event.step == 0) return;
  if ((is_own_line(event) && !event.is_routine) ||
      (event.salience == Salience::outcome && event.at < violated_.at))
    lines_.add(event);
}

void Storyteller::add_of_client(RunEvent& event) {
  using enum RunEvent::Type;
  Try& attempt = tries_[event.party];
  if (event.type == request) attempt = {event.peer};
  if ((event.type == send || event.type == receive) && !is_client(event.peer))
    attempt.node = event.peer;
  const std::string asked = attempt.node == 0 || standings_.count() == 1
                                ? ""
                                : " (asked " + name_of(attempt.node, scenario_) + ')';
  if (event.type == answer || event.salience == Salience::outcome) event.text += asked;
  if (event.type == note && event.salience != Salience::low) attempt.remark = event;
  if (event.salience == Salience::outcome) refusals_[attempt.node] = {event};
  if (is_own_line(event) && !event.is_routine) lines_.add(event);

  const bool is_listed = std::ranges::contains(violated_.requests, event.request - 1);
  // A try may have no words of its own.
  if (event.type == request && is_listed &&
      (!event.text.empty() || unanswered_[event.request].text.empty()))
    unanswered_[event.request] = event;
  if (event.type != answer) return;
  if (event.outcome != Outcome::ok && !attempt.remark) refusals_[attempt.node] = {event};
  if (event.outcome != Outcome::error && event.is_write) {
    latest_write_ = {event};
    if (!write_after_fault_) write_after_fault_ = latest_write_;
  }
  if (event.outcome == Outcome::ok && event.is_write) {
    last_write_ = {event};
    refusals_.clear();
  }
  if (!is_listed && !(violated_.requests.empty() && value_.is_written_by(event))) return;
  unanswered_.erase(event.request);
  // A client that has met an error, and still says `ok`, is the usual cause of a false loss.
  if (attempt.remark) keep(disputed_, {*attempt.remark});
  keep(disputed_, {event});
  if (attempt.node != 0 && !names_lagging_nodes_) violated_.nodes |= bit(NodeId(attempt.node));
  steps_of_answer_ = steps_up_to(event);
  if (const RunEvent* const arrival = recent(event.cause);
      arrival != nullptr && is_listed && !is_stall_)
    wrong_reply_ = arrival->type == receive ? arrival->cause : event.number;
}

// Returns null if the event is too long ago.
const RunEvent* Storyteller::recent(std::uint64_t number) const {
  const auto found = std::ranges::lower_bound(recent_, number, {}, &RunEvent::number);
  return found != recent_.end() && found->number == number && number != 0 ? &*found : nullptr;
}

// Returns the turn of `last`, then the turn that has sent its message, and so on. Of each turn that
// is its last line, the message that has caused it, and the line before the last.
Storyteller::Rows Storyteller::steps_up_to(const RunEvent& last) const {
  using enum RunEvent::Type;
  constexpr int kTurns = 4;
  Rows rows;
  const RunEvent* end = &last;
  for (int turn = 0; turn < kTurns && end != nullptr; ++turn) {
    const auto is_in_turn = [end](const RunEvent& one) {
      return one.step == end->step && one.party == end->party;
    };
    std::vector<const RunEvent*> lines;
    const RunEvent* message = nullptr;
    for (const RunEvent& event : recent_) {
      if (!is_in_turn(event)) continue;
      if (event.type == answer) lines.insert(lines.begin(), &event);
      if (!event.is_of_node()) continue;
      const bool is_reply = event.type == send && is_client(event.peer) && !event.is_routine;
      if (event.type == delivery ||
          (event.type == receive && turn == 0 && !scenario_.offers.has_files))
        message = &event;
      else if ((is_own_line(event) && !event.is_logged) || (is_reply && turn == 0))
        lines.insert(lines.begin(), &event);
    }
    lines.resize(2);
    for (const RunEvent* const event : {lines[0], message, lines[1]})
      if (event != nullptr) rows.push_back({*event});
    while (end != nullptr && is_in_turn(*end)) end = recent(end->cause);
  }
  return rows;
}

// ---- the order within each list

// If the check names no node, it is about all.
bool Storyteller::is_named(const RunEvent& event) const {
  const NodeSet nodes = event.is_of_node() ? bit(NodeId(event.party)) : event.affected;
  return violated_.nodes == 0 || (violated_.nodes & nodes) != 0;
}

// Returns the last event at which all seemed well. A check may fail long after it.
std::uint64_t Storyteller::turning_point() const {
  for (auto row = disputed_.rbegin(); row != disputed_.rend(); ++row)
    if (row->event.is_write) return row->event.number;
  if (disputed_.size() > 1) return disputed_.front().event.number;
  if (!is_stall_) return recent_.back().number;
  return std::min(last_write_ ? last_write_->event.number : last_fault_, standings_.oldest_state());
}

Storyteller::Rows Storyteller::nearest_first(Rows rows) const {
  std::ranges::stable_sort(rows, {}, [this, point = turning_point()](const Row& row) {
    const auto [earlier, later] = std::minmax(row.event.number, point);
    return std::pair(!is_named(row.event), later - earlier);
  });
  return rows;
}

// If some nodes have not recovered, the disks of those that have say little.
Storyteller::Rows Storyteller::about_lagging_nodes(Rows rows) const {
  if (!names_lagging_nodes_) return rows;
  std::erase_if(rows, [this](const Row& row) { return !is_named(row.event); });
  return rows;
}

// A headline names three or four requests. A longer contradiction has its own paragraph.
Storyteller::Rows Storyteller::named_events() const {
  constexpr std::size_t kMost = 6;
  Rows rows;
  for (const auto& [nth, row] : named_) rows.push_back(row);
  for (auto row = disputed_.rbegin(); row != disputed_.rend(); ++row)
    if (row->event.type == RunEvent::Type::answer) rows.push_back(*row);
  for (const auto& [request, event] : unanswered_) rows.push_back({event});
  rows.resize(std::min(rows.size(), kMost));
  return rows;
}

// A stall is noticed long after its cause, so its event is the last write that has succeeded.
Storyteller::Rows Storyteller::essential_rows(const FailureDetails& details) const {
  Rows rows = named_events();
  const Time stalled_at = last_write_ ? last_write_->event.at : Time();
  StoryFaults::Headline headline{
      violated_.nodes, {is_stall_ ? stalled_at : violated_.at}, violated_.at, details.trail};
  for (const Row& row : rows) headline.times.push_back(row.event.at);
  for (Row& row : faults_.rows(headline)) {
    const auto is_it = [&row](const Row& one) { return one.event.number == row.event.number; };
    if (std::ranges::none_of(rows, is_it)) rows.push_back(std::move(row));
  }
  return rows;
}

// For a crash, that is the node's last message. For a stall, it is the last write that has
// succeeded, and each node's refusal since then. If nodes differ in what a user's command prints,
// nothing tells which write is missing, so it is those next to the last fault.
Storyteller::Rows Storyteller::requests() const {
  Rows rows(disputed_.rbegin(), disputed_.rend());
  for (const auto& [request, event] : unanswered_) rows.push_back({event});
  for (const auto& [party, node] : nodes_)
    if (is_crash_ && node.last_message && violated_.nodes == bit(NodeId(party)))
      rows.push_back({*node.last_message});
  if (rows.empty() && names_lagging_nodes_ && !is_stall_)
    for (const std::optional<Row>& write : {write_before_fault_, write_after_fault_})
      if (write) rows.push_back(*write);
  if (!rows.empty() || !is_stall_) return rows;
  if (last_write_ && !names_lagging_nodes_)
    rows.push_back({last_write_->event, ", the last write to succeed"});
  std::set<std::string> told;
  for (const auto& [node, refusal] : refusals_)
    if ((node == 0 || standings_.is_up(node)) &&
        told.insert(lines_.shape_of(refusal.event.words())).second)
      rows.push_back(refusal);
  return rows;
}

// Lines come before messages, and the latest first, since the value's loss ends its trail. A line
// that repeats stands twice: that something was done again is often the point.
Storyteller::Rows Storyteller::trail(const std::vector<reports::Clue>& on_disks) const {
  Rows rows;
  std::map<std::pair<Party, std::string>, int> times;
  for (const Row& row : sightings_)
    if (++times[{row.event.party, lines_.shape_of(row.event.text)}] <= 2) rows.push_back(row);
  for (const reports::Clue& step : on_disks)
    if (step.event != 0 && step.at_us)
      rows.push_back({{.at = Time(*step.at_us),
                       .party = step.node,
                       .text = step.words,
                       .number = step.event}});
  std::ranges::stable_sort(rows, std::greater(), [this](const Row& row) {
    return std::tuple(is_named(row.event), row.event.type != RunEvent::Type::send,
                      row.event.number);
  });
  return rows;
}

// Returns whether the event is in the second half of a check's wait for lagging nodes, or later.
// What nodes print now and then during that wait is routine.
bool Storyteller::is_long_after_faults(const RunEvent& event) const {
  if (!names_lagging_nodes_ || is_stall_) return false;
  const Time calm_at = std::max(latest_write_ ? latest_write_->event.at : Time(), faults_end_at_);
  return event.at - calm_at > microseconds(violated_.waited.us() / 2);
}

// A program's banner, with its warnings, says nothing about a fault. Nor can a line after the wrong
// reply be its cause. Linked nodes note every step, so theirs count only from the disputed write
// on.
bool Storyteller::may_matter(const DistinctLines::Line& line) const {
  const RunEvent& event = line.event;
  if (wrong_reply_ != 0 && (event.number > wrong_reply_ ||
                            (!scenario_.offers.has_files && event.number < turning_point())))
    return false;
  const auto is_it = [&event](const Row& row) { return row.event.number == event.number; };
  if (follows_id_ && !event.is_alarming && std::ranges::any_of(sightings_, is_it))
    return false;  // the trail has it
  if (!event.is_logged || !event.is_of_node()) return true;
  const Node& node = nodes_.at(event.party);
  const bool is_banner = event.number <= node.end_of_banner &&
                         (line.count <= kRare * node.starts || line.last <= node.end_of_banner);
  return !is_banner || (last_fault_ == 0 && (event.is_alarming || is_crash_));
}

// A repeated line is shown where its series began. But if it was last printed with the wrong reply,
// as in a log of requests, it belongs there. Then the row is about that one request, and a count
// would suggest that it was answered several times.
Storyteller::Row Storyteller::row_of(const DistinctLines::Line& line) const {
  const RunEvent *const last = recent(line.last), *const reply = recent(wrong_reply_);
  const bool is_of_reply = last != nullptr && reply != nullptr && last->party == reply->party &&
                           last->step == reply->step;
  if (is_of_reply && last->is_logged) return {*last};
  return {line.event, line.event.is_logged || is_stall_ ? line.count_text() : ""};
}

// Returns the wanted lines: first those of the named nodes, and each from one node only.
template <class Predicate>
Storyteller::Rows Storyteller::printed(Predicate is_wanted) const {
  std::vector<const DistinctLines::Line*> lines = lines_.latest_first();
  std::stable_partition(lines.begin(), lines.end(),
                        [this](const auto* line) { return is_named(line->event); });
  Rows rows;
  std::set<std::string> told;
  for (const DistinctLines::Line* const line : lines)
    if (is_wanted(*line) && may_matter(*line) &&
        told.insert(lines_.shape_of(line->event.words())).second)
      rows.push_back(row_of(*line));
  return rows;
}

// ---- the ranking

// Returns the rows that are already `taken`, and then the others.
Storyteller::Rows Storyteller::ranked(Rows taken, const std::vector<reports::Clue>& on_disks,
                                      int rounds) const {
  using Line = DistinctLines::Line;
  const auto is_error = [](const Line& line) {
    return line.event.is_alarming || line.event.salience == Salience::outcome;
  };
  const auto is_rare = [this](const Line& line) {
    const auto announces = [&line](const Row& lead) {
      return lead.event.step == line.event.step && lead.event.party == line.event.party;
    };
    return line.count <= kRare && (is_named(line.event) || line.event.is_logged) &&
           !is_long_after_faults(line.event) && std::ranges::none_of(leads_, announces);
  };
  // What a program has printed before any fault, too, is routine, like its log of requests.
  const auto is_news = [this](const Line& line) {
    return line.count > kRare && is_named(line.event) &&
           (!line.event.is_logged || line.first > first_fault_ || last_fault_ == 0);
  };
  struct List {
    int rows_per_round;
    Rows rows;
  };
  const bool has_failed_at_step = !is_stall_ && disputed_.empty() && !follows_id_;
  // The nodes that have only answered a disputed request need no connection to each other.
  const NodeSet linked = is_stall_ ? kAllNodes : disputed_.empty() ? violated_.nodes : 0;
  const Rows tries = disputed_tries_.with_effect();
  List lists[] = {{2, nearest_first(about_lagging_nodes(troubles_))},
                  {2, connections_.closed(linked)},
                  {4, tries},
                  {2, requests()},
                  {2, has_failed_at_step ? steps_up_to(last_line()) : steps_of_answer_},
                  {1, is_stall_ ? connections_.last_messages() : Rows()},
                  {1, standings_.count() > 1 && scenario_.elects ? nearest_first(leads_) : Rows()},
                  {2, about_lagging_nodes(trail(on_disks))},
                  {1, printed(is_error)},
                  {2, printed(is_rare)},
                  {1, printed(is_news)}};
  std::set<std::uint64_t> numbers;
  for (const Row& row : taken) numbers.insert(row.event.number);
  for (int round = 0; round < rounds; ++round)
    for (auto& [rows_per_round, rows] : lists)
      for (int left = rows_per_round; left > 0 && !rows.empty(); rows.pop_front()) {
        if (!numbers.insert(rows.front().event.number).second) continue;
        --left;
        taken.push_back(rows.front());
      }
  for (const Rows& rest : {tries, disputed_tries_.without_effect()})
    for (const Row& row : rest)
      if (numbers.insert(row.event.number).second) taken.push_back(row);
  return taken;
}

// Returns the last event of the run's last step that has a line in the trace, or else any.
const RunEvent& Storyteller::last_line() const {
  for (auto event = recent_.rbegin(); event != recent_.rend() && event->step == recent_.back().step;
       ++event)
    if (!event->text.empty()) return *event;
  return recent_.back();
}

// Sets the event at which the page and the debugger open.
void Storyteller::set_focus(const Rows& story, reports::Violation& violation) const {
  violation.event = violated_.requests.empty() || disputed_.empty() ? last_line().number
                                                                    : disputed_.back().event.number;
  if (follows_id_ && !is_crash_)  // a loss is noticed long after the id was last seen
    for (auto row = sightings_.rbegin(); row != sightings_.rend(); ++row)
      if (row->event.is_of_node() && !is_client(row->event.peer)) {
        violation.event = row->event.number;
        return;
      }
  const auto stop = std::ranges::find_if(
      story, [point = turning_point()](const Row& row) { return row.event.number >= point; });
  if (!is_stall_ || stop == story.end()) return;
  violation.event = stop->event.number;
  violation.stalled_at_us = stop->event.at.us();
}

reports::ShortStory Storyteller::tell(const FailureDetails& details,
                                      reports::Violation& violation) const {
  reports::ShortStory story;
  if (recent_.empty()) return story;
  const Rows essential = essential_rows(details);
  const std::size_t least_rows = essential.size() + kFewestOtherRows;
  story.faults = faults_.count();
  story.named_rows = essential.size();
  story.nodes = standings_.lines(scenario_, lines_, value_, details);
  violation.standings = standings_.sentences(story.nodes);
  for (const auto& [event, suffix] : ranked(essential, details.trail, kRoundsOnScreen)) {
    if (story.rows.size() == std::max(kRowsInShort, least_rows)) break;
    // A step of the trail says more than its event: what has become of the value.
    const auto step =
        std::find_if(details.trail.rbegin(), details.trail.rend(),
                     [number = event.number](const auto& one) { return one.event == number; });
    reports::ShortStory::Row row =
        story_row(event, step == details.trail.rend() ? event.words() : step->words, scenario_);
    row.what = reading::both_ends(row.what, kLongestRow) + suffix +
               (event.before_start > Duration() ? " (in the warm-up)" : "");
    row.rank = story.rows.size();
    story.rows.push_back(std::move(row));
  }
  std::ranges::sort(story.rows, {}, &reports::ShortStory::Row::event);

  // The full report lists the trail on the disks by itself.
  Rows full = ranked(essential, {}, kRowsInFull);
  full.resize(std::min(full.size(), std::max(kRowsInFull, least_rows)));
  std::ranges::sort(full, {}, [](const Row& row) { return row.event.number; });
  for (const auto& [event, suffix] : full) {
    violation.last_lines.push_back(reading::both_ends(trace_line(event, scenario_), kLongestRow) +
                                   suffix);
    violation.story_events.push_back(event.number);
  }
  set_focus(full, violation);
  if (details.focus != 0 && !follows_id_) violation.event = details.focus;
  return story;
}

}  // namespace quorate::sim
