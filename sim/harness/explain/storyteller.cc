#include "sim/harness/explain/storyteller.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>
#include <utility>

#include "reports/model/liveness.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/explain/story_row.h"
#include "sim/harness/run/trace.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

using Salience = RunEvent::Salience;

constexpr std::size_t kRecentEvents = 2'000;  // as far back as causes are followed
constexpr std::size_t kMostCandidates = 8'000;
constexpr std::size_t kMostStoryLines = 24;
constexpr std::size_t kLongestStoryLine = 240;

// Weights. Only their order and rough distances matter.
constexpr std::int64_t kInvolved = 300;
constexpr std::int64_t kFollowed = 200;
constexpr std::int64_t kLikeAFollowedLine = 50;
constexpr std::int64_t kLastTurn = 100;
constexpr std::int64_t kLandmark = 70;  // and above: such a line is never forgotten
constexpr std::int64_t kPerTurnBack = 18;
constexpr std::int64_t kRarest = 40;
constexpr std::int64_t kMentioned = 70;
constexpr std::int64_t kFallen = 90;
constexpr std::int64_t kReachesDisputed = 45;
constexpr std::int64_t kNearest = 40;
constexpr std::int64_t kStillRepeats = 45;
constexpr std::int64_t kLastAct = 60;  // twice before the latest crash
constexpr std::int64_t kLikeAChosenLine = 9;
constexpr std::int64_t kLeastInShortStory = 80;

bool is_in_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '=' || c == '-';
}

struct Divided {
  std::string shape;               // with # for each of the others
  std::set<std::string> numbered;  // the words that have a digit: LSN=3, k0, and "command 7"
};

Divided divided(std::string_view text) {
  Divided parts;
  std::string_view before;
  while (!text.empty()) {
    const auto size = std::ranges::find_if_not(text, is_in_word) - text.begin();
    const std::string_view word =
        text.substr(0, std::max(static_cast<std::size_t>(size), std::size_t{1}));
    text.remove_prefix(word.size());
    const bool has_digit = word.find_first_of("0123456789") != std::string_view::npos;
    const bool is_number = word.find_first_not_of("0123456789.") == std::string_view::npos;
    parts.shape += has_digit ? "#" : word;
    if (has_digit)
      parts.numbered.insert(std::string(is_number ? before : "")
                                .append(word.substr(0, word.find_last_not_of('.') + 1)));
    if (size > 0) before = word;
  }
  return parts;
}

// By the word before them: "term 3", "LSN=7".
std::map<std::string_view, std::uint64_t> named_numbers(std::string_view text) {
  std::map<std::string_view, std::uint64_t> numbers;
  const auto is_letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  for (auto name = text.begin();
       (name = std::find_if(name, text.end(), is_letter)) != text.end();) {
    const auto end = std::find_if_not(name, text.end(), is_letter);
    std::uint64_t number = 0;
    if (end != text.end() && (*end == ' ' || *end == '=') &&
        std::from_chars(end + 1, text.end(), number).ec == std::errc())
      numbers.try_emplace({name, end}, number);
    name = end;
  }
  return numbers;
}

bool is_liveness(const Violated& violated) { return reports::is_liveness_check(violated.check); }

}  // namespace

Storyteller::Storyteller(const Scenario& scenario, Violated violated, std::string followed)
    : scenario_(scenario), violated_(std::move(violated)), followed_(std::move(followed)) {
  if (!is_liveness(violated_))
    for (const auto& [name, number] : named_numbers(violated_.sentence)) disputed_.insert(number);
}

// ---- while the run goes on

void Storyteller::add(const RunEvent& event) {
  is_over_ = is_over_ || event.type == RunEvent::Type::violation || event.at > violated_.at;
  if (is_over_) return;
  if (recent_.size() == kRecentEvents) recent_.pop_front();
  recent_.push_back(event);
  if (const std::int64_t weight = weight_of(event); weight > 0) offer(event, weight);
  if (event.type == RunEvent::Type::fault) injected_.insert(event.fault);
  if (event.type == RunEvent::Type::state && !event.text.empty()) compare_states(event);
  if (event.is_of_node()) keep_standing(event);
  if (event.is_of_node()) drop_banner(event);
  if (event.type == RunEvent::Type::down) boost_last_acts(event.party);
  follow_restart(event);
  follow_text(event);
  if (event.request != 0) follow_request(event);
  if (lines_.size() > kMostCandidates) forget_old_lines();
}

// What its type alone is worth. 0: it is told only as the cause of something else.
std::int64_t Storyteller::weight_of(const RunEvent& event) const {
  using enum RunEvent::Type;
  const RunEvent* const cause = recent(event.cause);
  const bool is_by_fault = cause != nullptr && cause->type == fault;
  switch (event.type) {
    case fault: return injected_.contains(event.fault) ? 50 : 130;  // one may have many events
    case lead: return !standings_[NodeId(2)].is_known ? 0 : event.term != 0 ? 90 : 30;
    case up: return event.step == 0 ? 0 : 35;
    case down: return is_by_fault ? 0 : 60;
    case state: {
      if (event.text.empty()) return 0;
      const std::string& before = standings_[NodeId(event.party)].state;
      if (before.empty() && event.step > 0) return 70;  // what a restart has left
      return divided(before).shape == divided(event.text).shape ? 10 : 25;
    }
    case note:
      if (event.salience != Salience::usual) return event.salience == Salience::high ? 85 : 10;
      return event.step == 0 || event.is_routine ? 0 : event.is_alarming ? 45 : 20;
    case store: return is_by_fault ? 90 : event.text.empty() ? 0 : 5;  // what a crash has lost
    case answer: return event.is_write && event.outcome != Outcome::ok ? 30 : 15;
    case receive: return event.is_damaged ? 80 : 0;
    case delivery: return event.is_routine ? 1 : 10;
    case request: return event.text.empty() ? 0 : 1;
    default: return 0;
  }
}

void Storyteller::compare_states(const RunEvent& event) {
  Standing& standing = standings_[NodeId(event.party)];
  const std::optional<RunEvent> before = std::exchange(standing.described, event);
  if (!before) return;
  const bool has_restarted = standing.state.empty();
  const auto old_numbers = named_numbers(before->text);
  if (has_restarted && before->text != event.text) line_of(*before).weight += kReachesDisputed;
  for (const auto& [name, number] : named_numbers(event.text)) {
    const auto old = old_numbers.find(name);
    if (old == old_numbers.end()) continue;
    if (number < old->second && !has_restarted) {
      ++falls_[std::string(name)];
      line_of(*before).fallen = line_of(event).fallen = name;
    }
    if (const auto next = disputed_.upper_bound(old->second);
        next != disputed_.end() && *next <= number)
      line_of(event).weight += kReachesDisputed;
  }
}

void Storyteller::keep_standing(const RunEvent& event) {
  using enum RunEvent::Type;
  Standing& standing = standings_[NodeId(event.party)];
  standing.is_known = true;
  if (event.type == up) standing = {true, true, 0, {}, {}, 0, std::move(standing.described)};
  if (event.type == up && event.step > 0) last_start_ = event.number;
  if (event.type == down) {
    standing.is_up = false;
    last_down_ = event;
  }
  if (event.type == lead) standing.term = event.term;
  if (event.type == note && !event.is_routine && event.salience == Salience::usual)
    standing.last_note = event.text;
  if (event.type != state) return;
  standing.state = event.words();
  standing.changed_in = event.number;
}

// The last lines before a program's first message may say what it has recovered, or why it ends.
void Storyteller::drop_banner(const RunEvent& event) {
  constexpr std::size_t kTellingLines = 3;
  Standing& standing = standings_[NodeId(event.party)];
  if (event.type == RunEvent::Type::send) standing.is_starting = false;
  if (!standing.is_starting || !event.is_logged || event.is_alarming) return;
  std::vector<std::uint64_t>& logged = standing.start_lines;
  logged.push_back(event.number);
  if (logged.size() <= kTellingLines) return;
  if (const auto line = lines_.find(logged.front());
      line != lines_.end() && line->second.weight < kLandmark)
    lines_.erase(line);
  logged.erase(logged.begin());
}

// The last requests, log lines, change and sync of a node that has just gone down.
void Storyteller::boost_last_acts(Party node) {
  using enum RunEvent::Type;
  if (standings_[NodeId(node)].described) return;  // its states say more
  // The first crash after a disputed answer may have undone it, however many others follow.
  const RunEvent* const cause = recent(recent_.back().cause);
  if (std::exchange(last_crash_, recent_.back().number) < last_involved_ && cause != nullptr)
    line_of(*cause).weight += kFollowed;
  std::map<RunEvent::Type, int> wanted{{receive, 2}, {note, 2}, {store, 1}, {sync, 1}};
  std::vector<std::uint64_t> acts;
  for (auto event = recent_.rbegin(); event != recent_.rend(); ++event) {
    if (event->party != node) continue;
    if (event->type == up) break;
    if ((event->type == note && !event->is_logged) ||
        (event->type == receive && !is_client(event->peer)) || --wanted[event->type] < 0)
      continue;
    line_of(*event).weight += kLastAct;
    acts.push_back(event->number);
  }
  if (!standings_[NodeId(node)].is_starting || last_acts_.empty()) last_acts_ = std::move(acts);
}

// A fault's line says that its node goes down and comes back. An exit has no such line.
void Storyteller::follow_restart(const RunEvent& event) {
  using enum RunEvent::Type;
  if ((event.type != down && event.type != up) || recent_.size() < 2) return;
  const RunEvent& before = recent_[recent_.size() - 2];
  const bool is_announced =
      before.type == note && before.party == event.party && before.at == event.at;
  const RunEvent& told = is_announced ? before : event;
  const auto is_its_fault = [&event](const RunEvent& one) {
    return one.type == fault && (one.number == event.cause || one.at == event.at);
  };
  if (event.type == up) {
    if (const auto ended = exits_.extract(event.party)) last_restart_ = {ended.mapped(), told};
  } else if (std::ranges::none_of(recent_, is_its_fault)) {
    exits_[event.party] = told;
  }
}

void Storyteller::offer(const RunEvent& event, std::int64_t weight) {
  using enum RunEvent::Type;
  if (event.type == fault || event.type == lead) firsts_.clear();  // the same words are news again
  if (event.type == note || event.type == delivery || event.type == request) {
    const auto [first, is_new] = firsts_.try_emplace(event_words(event, scenario_), event.number);
    if (const auto line = lines_.find(first->second); !is_new && line != lines_.end()) {
      ++line->second.times;
      line->second.last_at = event.at;
      return;
    }
  }
  line_of(event).weight = weight;
}

Storyteller::Line& Storyteller::line_of(const RunEvent& event) {
  const auto [line, is_new] = lines_.try_emplace(event.number);
  if (is_new) {
    line->second = {event, divided(event.words()).shape, 0, 1, event.at};
    line->second.is_implied = is_implied(event);
  }
  return line->second;
}

// Of a crash, the last request and the last lines may be all that there is to tell.
bool Storyteller::is_implied(const RunEvent& event) const {
  using enum RunEvent::Type;
  const bool is_crash = violated_.check == AlwaysAlive::kAbout.name;
  const RunEvent* const cause = recent(event.cause);
  switch (event.type) {
    case up: return true;
    case down: return scenario_.offers.has_files || (cause != nullptr && cause->type == fault);
    case lead: return event.step == 0 || (event.term == 0 && scenario_.offers.has_files);
    case send:
    case receive: return !is_crash && (is_client(event.party) || is_client(event.peer));
    case note:  // the banner of the first start
      return !is_crash && event.is_logged && !event.is_alarming && event.is_of_node() &&
             last_start_ == 0 && standings_[NodeId(event.party)].is_starting;
    default: return false;
  }
}

// What follows the last progress is as close to a stall as what precedes it.
void Storyteller::forget_old_lines() {
  const std::uint64_t focus = is_liveness(violated_) ? last_progress() : recent_.back().number;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> by_distance;
  for (const auto& [number, line] : lines_) {
    const std::uint64_t distance = std::max(number, focus) - std::min(number, focus);
    const std::uint64_t share = line.weight >= kInvolved ? 0 : line.weight >= kLandmark ? 1 : 1000;
    by_distance.emplace_back(distance * share, number);
  }
  std::ranges::sort(by_distance);
  for (std::size_t i = kMostCandidates / 2; i < by_distance.size(); ++i)
    lines_.erase(by_distance[i].second);
  std::erase_if(firsts_, [this](const auto& first) { return !lines_.contains(first.second); });
}

// A socket may take a message in two parts. What is kept is too short to have the text itself.
std::string Storyteller::with_end_of_last_send(const RunEvent& send) {
  if (followed_.text().empty()) return {};
  std::string& end = ends_of_sends_[{send.party, send.peer}];
  std::string bytes = end + send.bytes;
  end = bytes.substr(bytes.size() - std::min(bytes.size(), followed_.text().size() - 1));
  return bytes;
}

// Such lines are not folded: that something was done twice is often the point.
void Storyteller::follow_text(const RunEvent& event) {
  const bool is_send = event.type == RunEvent::Type::send;
  if (!is_send && event.type != RunEvent::Type::note) return;
  const std::string bytes = is_send ? with_end_of_last_send(event) : "";
  const std::optional<std::size_t> at = followed_.find_in(is_send ? bytes : event.text);
  if (!at) return;
  RunEvent told = event;
  told.bytes.clear();
  if (!followed_.find_in(event.words().substr(0, kLongestStoryLine / 2)))
    told.text = is_send ? "sends to " + name_of(event.peer, scenario_) + ": " +
                              followed_.excerpt(bytes, *at)
                        : followed_.excerpt(event.text, *at);
  firsts_.erase(event_words(event, scenario_));
  Line& line = line_of(told);
  line.event = std::move(told);
  line.weight += kFollowed;
  has_met_followed_ = line.has_followed_text = true;
  if (!is_client(event.party) && (is_send ? !is_client(event.peer) : event.is_logged))
    last_seen_in_ = event.number;
}

void Storyteller::follow_request(const RunEvent& event) {
  const bool is_answer = event.type == RunEvent::Type::answer;
  if (is_answer && event.is_write && event.outcome == Outcome::ok) last_write_ = event.number;
  if (std::ranges::count(violated_.requests, event.request - 1) == 0) return;
  if (!is_answer) {
    if (!event.text.empty()) tries_[event.request] = event;
    return;
  }
  last_involved_ = event.number;
  if (const auto tried = tries_.extract(event.request)) {
    Line& request = line_of(tried.mapped());
    request.weight += kLastTurn + kPerTurnBack;
    line_of(event).asked = request.event.peer;
  }
  for (auto& [number, line] : lines_)
    if (line.event.request == event.request && number != event.number)
      line.is_implied = event.outcome == Outcome::ok;
  boost_causes(event, event.is_write ? kLastTurn - 2 * kPerTurnBack : kLastTurn);
  line_of(event).weight += kInvolved;
  boost_last_words_of_client(event);
}

// A client that has met an error, and still says `ok`, is the usual cause of a false loss. After a
// request that has failed, its last note has the error.
void Storyteller::boost_last_words_of_client(const RunEvent& answer) {
  for (auto event = recent_.rbegin(); event != recent_.rend(); ++event) {
    if (event->party != answer.party) continue;
    if (event->type == RunEvent::Type::request) return;
    if (event->type != RunEvent::Type::note) continue;
    if (!event->is_logged && answer.outcome == Outcome::ok) continue;
    line_of(*event).weight += kFollowed;
    return;
  }
}

// Null: it is too long ago.
const RunEvent* Storyteller::recent(std::uint64_t number) const {
  const auto found = std::ranges::lower_bound(recent_, number, {}, &RunEvent::number);
  return found != recent_.end() && found->number == number && number != 0 ? &*found : nullptr;
}

// The turn of that event, the turn that has sent its message or appended what it has synced, and so
// on, each for less.
void Storyteller::boost_causes(const RunEvent& last, std::int64_t weight) {
  for (const RunEvent* turn = &last; turn != nullptr && weight > 0; weight -= kPerTurnBack) {
    boost_turn(*turn, weight);
    const RunEvent* cause = recent(turn->cause);
    while (cause != nullptr && cause->step == turn->step && cause->party == turn->party)
      cause = recent(cause->cause);
    turn = cause;
  }
}

// If the party has no words of its own for that turn, its messages stand for them.
void Storyteller::boost_turn(const RunEvent& of, std::int64_t weight) {
  std::vector<const RunEvent*> told, silent;
  const auto says_little = [](const RunEvent& event) {
    return event.is_routine && event.type == RunEvent::Type::note &&
           event.salience == Salience::usual;
  };
  for (const RunEvent& event : recent_)
    if (event.step == of.step && event.party == of.party)
      (event.text.empty() || says_little(event) ? silent : told).push_back(&event);
  if (told.empty())
    for (const RunEvent* event : silent)
      if (event->type == RunEvent::Type::receive || event == &of) told.push_back(event);
  // The first event says what has come, and the last ones what has come of it.
  for (std::size_t i = 0; i < told.size(); ++i) {
    const auto from_end = static_cast<std::int64_t>(i == 0 ? 0 : told.size() - 1 - i);
    line_of(*told[i]).weight += std::max<std::int64_t>(weight - from_end * kLikeAChosenLine, 0);
  }
}

// ---- at its end

// The last write that succeeded, or the last change of a node that has stood still since earlier.
// Without any such write, the last restart.
std::uint64_t Storyteller::last_progress() const {
  std::uint64_t last = last_write_ != 0 ? last_write_ : last_start_;
  for (Party n = 1; n <= kMaxNodes; ++n)
    if (const Standing& standing = standings_[NodeId(n)];
        standing.is_up && standing.changed_in != 0)
      last = std::min(last, standing.changed_in);
  return last;
}

void Storyteller::weigh_words() {
  const std::set<std::string> mentioned = divided(violated_.sentence).numbered;
  std::map<std::string, std::int64_t> shapes;
  std::map<std::string, std::vector<Line*>> mentions;
  for (auto& [number, line] : lines_) {
    shapes[line.shape] += static_cast<std::int64_t>(line.times);
    for (const std::string& word : divided(line.event.words()).numbered)
      if (mentioned.contains(word)) mentions[word].push_back(&line);
  }
  for (auto& [number, line] : lines_) {
    line.weight += 3 * kRarest / (2 + shapes[line.shape]);
    if (!line.fallen.empty()) line.weight += 4 * kFallen / (3 + falls_[line.fallen]);
    if (line.event.party != 0 && mentioned.contains(name_of(line.event.party, scenario_)))
      line.weight += kLikeAChosenLine;
  }
  for (const auto& [word, lines] : mentions)
    for (Line* line : lines) line->weight += 8 * kMentioned / (7 + std::ssize(lines));
}

void Storyteller::weigh_nearness(std::uint64_t focus) {
  constexpr std::int64_t kHalfAt = 30;  // lines
  const std::int64_t place_of_focus = std::distance(lines_.begin(), lines_.lower_bound(focus));
  std::int64_t place = 0;
  for (auto& [number, line] : lines_) {
    line.weight += kNearest * kHalfAt / (kHalfAt + std::abs(place++ - place_of_focus));
    const bool still_repeats = line.times > 2 && 2 * (violated_.at - line.last_at).us() <
                                                     (line.last_at - line.event.at).us();
    if (still_repeats && is_liveness(violated_)) line.weight += kStillRepeats;
  }
}

// The heaviest one after the other. Each makes those lighter that read like it.
std::vector<const Storyteller::Line*> Storyteller::choose(std::size_t count,
                                                          std::int64_t least_weight) const {
  using Weighed = std::pair<const Line*, std::int64_t>;
  std::vector<Weighed> left;
  for (const auto& [number, line] : lines_) left.emplace_back(&line, line.weight);
  std::vector<const Line*> chosen;
  while (chosen.size() < count && !left.empty()) {
    const auto heaviest = std::ranges::max_element(left, {}, &Weighed::second);
    if (heaviest->second < least_weight) break;
    const Line& best = *chosen.emplace_back(heaviest->first);
    left.erase(heaviest);
    for (auto& [line, weight] : left)
      if (line->shape == best.shape)
        weight -= line->has_followed_text
                      ? kLikeAFollowedLine
                      : kLikeAChosenLine * (line->event.words() == best.event.words() ? 2 : 1);
  }
  std::ranges::sort(chosen, {}, [](const Line* line) { return line->event.number; });
  return chosen;
}

std::vector<std::string> Storyteller::standings() const {
  constexpr std::size_t kLongestNote = 100;
  std::vector<std::string> lines;
  for (Party n = 1; n <= kMaxNodes; ++n) {
    const Standing& standing = standings_[NodeId(n)];
    if (!standing.is_known) continue;
    std::string line = name_of(n, scenario_);
    if (!standing.is_up)
      line += " (down)";
    else if (standing.term != 0)
      line += " (leads)";
    else if (standing.state.empty() && standing.last_note.empty())
      line += " (up)";
    if (!standing.state.empty())
      line += ": " + standing.state;
    else if (!standing.last_note.empty())
      line += ", last line: " + reading::shown(standing.last_note, kLongestNote);
    lines.push_back(std::move(line));
  }
  return lines;
}

void Storyteller::tell(reports::Violation& violation, std::uint64_t cause) {
  if (recent_.empty()) return;
  for (const auto& [request, tried] : tries_) line_of(tried).weight += kInvolved;
  for (const std::uint64_t act : last_acts_)
    if (const auto line = lines_.find(act); line != lines_.end()) line->second.weight += kLastAct;
  std::uint64_t focus = last_involved_;
  if (focus == 0) {
    const auto has_text = [](const RunEvent& event) { return !event.text.empty(); };
    const auto told = std::find_if(recent_.rbegin(), recent_.rend(), has_text);
    const bool is_last_step = told != recent_.rend() && told->step == recent_.back().step;
    const RunEvent& last = is_last_step ? *told : recent_.back();
    focus = last.number;
    if (!is_liveness(violated_) && !has_met_followed_) boost_causes(last, kLastTurn);
  }
  // Unlike a crash, a loss or a repetition is noticed long after it has happened.
  const bool opens_at_text = last_seen_in_ != 0 && violated_.check != AlwaysAlive::kAbout.name;
  if (is_liveness(violated_) && !lines_.empty() && !opens_at_text) {
    const auto stop = lines_.lower_bound(last_progress());
    Line& line = (stop == lines_.end() ? std::prev(stop) : stop)->second;
    line.weight += kInvolved;
    focus = line.event.number;
    violation.stalled_at_us = line.event.at.us();
  }
  if (cause != 0) focus = cause;
  if (opens_at_text) focus = last_seen_in_;
  weigh_words();
  weigh_nearness(focus);
  violation.event = focus;
  violation.standings = standings();
  for (const Line* line :
       choose(std::min(kMostStoryLines, kMostLines - std::min<std::size_t>(
                                                         violation.standings.size(), kMaxPeers)))) {
    std::string text = reading::shown(trace_line(line->event, scenario_), kLongestStoryLine);
    if (line->times > 1)
      text += "  (" + reports::grouped(line->times) + " times, until " +
              ms_text(line->last_at.us()) + ')';
    violation.last_lines.push_back(std::move(text));
    violation.story_events.push_back(line->event.number);
  }
}

// A step of the trail says what its event has done to the value, and so replaces the event's words.
void Storyteller::add_trail(const std::vector<reports::Clue>& trail) {
  for (const reports::Clue& step : trail) {
    if (step.event == 0 || !step.at_us) continue;
    const RunEvent* const event = recent(step.event);
    Line& line = line_of(
        event != nullptr ? *event : RunEvent{.at = Time(*step.at_us), .number = step.event});
    line.event.text = step.words;
    line.is_implied = false;
    line.weight += kLastTurn;
  }
}

// Many lines at the very end of a crashed program are its stack, which a report has anyway.
void Storyteller::drop_printed_stack() {
  constexpr std::size_t kShortestStack = 3;
  std::vector<std::uint64_t> printed;
  Party node = 0;
  for (auto event = recent_.rbegin(); event != recent_.rend(); ++event) {
    if (node == 0 && event->is_of_node()) node = event->party;
    if (event->party != node) continue;
    if (event->is_logged)
      printed.push_back(event->number);
    else if (!printed.empty() && event->type != RunEvent::Type::note)
      break;
  }
  if (printed.size() >= kShortestStack)
    for (const std::uint64_t number : printed) lines_.erase(number);
}

// Its fault, and the node's states before and after it, which show what the node has forgotten.
void Storyteller::boost_last_crash() {
  using enum RunEvent::Type;
  if (last_down_.number == 0) return;
  if (violated_.check == AlwaysAlive::kAbout.name) boost_last_harm(last_down_.party);
  Line* before = nullptr;
  for (auto& [number, line] : lines_) {
    if (line.event.type == fault && line.event.step == last_down_.step) line.weight += kLastTurn;
    if (line.event.type != state || line.event.party != last_down_.party) continue;
    if (number < last_down_.number) {
      before = &line;
      continue;
    }
    line.weight += kLastAct;
    if (before != nullptr) before->weight += kLastAct;
    return;
  }
}

std::vector<Storyteller::Harm> Storyteller::immediate_harms() {
  std::vector<Harm> harms;
  Line* fault = nullptr;
  for (auto& [number, line] : lines_) {
    if (line.event.type == RunEvent::Type::fault)
      fault = &line;
    else if (fault != nullptr && line.event.at == fault->event.at &&
             line.event.salience == Salience::high)
      harms.push_back({fault, &line});
  }
  return harms;
}

// A node that has ended by itself may have failed to cope with it. An error of a call comes long
// after the line of its fault.
void Storyteller::boost_last_harm(Party node) {
  Line *fault = nullptr, *effect = nullptr;
  for (const Harm& harm : immediate_harms())
    if (harm.effect->event.party == node) fault = harm.fault;
  for (auto& [number, line] : lines_)
    if (line.event.party == node && line.event.salience == Salience::high) effect = &line;
  for (Line* const line : {fault, effect})
    if (line != nullptr) line->weight += kLastTurn;
}

// A check at the end of the run may notice the first harm only many faults later.
void Storyteller::boost_first_harm() {
  const std::vector<Harm> harms = immediate_harms();
  if (harms.empty()) return;
  harms.front().fault->weight += kFollowed;
  harms.front().effect->weight += kFollowed;
}

// The faults of a run that is hardly shrunk would leave no row for their effects.
void Storyteller::drop_light_faults() {
  constexpr std::size_t kFaultsTold = 4;
  std::vector<std::pair<std::int64_t, std::uint64_t>> faults;
  for (const auto& [number, line] : lines_)
    if (line.event.type == RunEvent::Type::fault) faults.emplace_back(line.weight, number);
  std::ranges::sort(faults, std::greater());
  for (std::size_t i = kFaultsTold; i < faults.size(); ++i) lines_.erase(faults[i].second);
}

// With few rows, the last turns would crowd out what a node has made of a damaged message, and the
// lines that have two of the names and numbers in the violation's sentence.
void Storyteller::boost_suspects() {
  const std::set<std::string> mentioned = divided(violated_.sentence).numbered;
  const auto is_mentioned = [&](const std::string& word) { return mentioned.contains(word); };
  const RunEvent* damaged = nullptr;
  for (auto& [number, line] : lines_) {
    const RunEvent& event = line.event;
    if (event.type == RunEvent::Type::receive && event.is_damaged) damaged = &event;
    if (damaged != nullptr && event.party == damaged->party && event.step == damaged->step)
      line.weight += kLastTurn;
    if (event.is_of_node() &&
        std::ranges::count_if(divided(event_words(event, scenario_)).numbered, is_mentioned) > 1)
      line.weight += kMentioned;
    if (event.is_logged && event.is_of_node() && contains(violated_.nodes, NodeId(event.party)))
      line.weight += kMentioned;
  }
}

void Storyteller::insist_on(const RunEvent& event) {
  Line& line = line_of(event);
  line.weight += kFollowed;
  line.is_implied = false;
}

// Those in the violation's sentence.
std::set<Party> Storyteller::named_nodes() const {
  const std::set<std::string> mentioned = divided(violated_.sentence).numbered;
  std::set<Party> nodes;
  for (Party n = 1; n <= kMaxNodes; ++n)
    if (standings_[NodeId(n)].is_known && mentioned.contains(name_of(n, scenario_)))
      nodes.insert(n);
  return nodes;
}

// Of the turn in which a check has failed: what the node has got, and its last reply to a client.
void Storyteller::boost_last_messages() {
  using enum RunEvent::Type;
  const RunEvent *got = nullptr, *reply = nullptr;
  for (const RunEvent& event : recent_) {
    if (event.step != recent_.back().step || !event.is_of_node()) continue;
    if (event.type == delivery) got = &event;
    if (event.type == send && is_client(event.peer) && !event.is_routine) reply = &event;
  }
  if (got != nullptr) boost_deliveries_like(*got);
  if (reply != nullptr) insist_on(*reply);
}

// Nodes count messages, such as votes. So this shows from whom else the named nodes have got that
// message, and whom it has made a leader.
void Storyteller::boost_deliveries_like(const RunEvent& last) {
  using enum RunEvent::Type;
  constexpr std::size_t kMostTurns = 4;
  const auto message_of = [](std::string_view words) { return words.substr(words.find(':') + 1); };
  const std::set<Party> named = named_nodes();
  std::set<std::uint64_t> turns;
  for (auto event = recent_.rbegin(); event != recent_.rend() && turns.size() < kMostTurns;
       ++event) {
    if (event->type != delivery || !named.contains(event->party) ||
        message_of(event->words()) != message_of(last.words()))
      continue;
    insist_on(*event);
    line_of(*event).times = 1;  // its repeats have rows of their own
    turns.insert(event->step);
  }
  for (const RunEvent& event : recent_)
    if (event.type == lead && event.term != 0 && turns.contains(event.step)) insist_on(event);
}

// A bystander is a node from which the named nodes have had only routine messages of late.
void Storyteller::play_down_bystanders() {
  const std::set<Party> named = named_nodes();
  if (named.empty()) return;
  std::set<Party> involved = named;
  for (const RunEvent& event : recent_)
    if (event.type == RunEvent::Type::receive && !event.is_routine && named.contains(event.party))
      involved.insert(event.peer);
  for (auto& [number, line] : lines_)
    if (line.event.is_of_node() && !involved.contains(line.event.party)) line.weight /= 2;
}

// A node's new state may already say that it leads.
void Storyteller::merge_leads_into_states() {
  Line* state = nullptr;
  for (auto& [number, line] : lines_) {
    const RunEvent& event = line.event;
    if (event.type == RunEvent::Type::state) state = &line;
    if (event.type != RunEvent::Type::lead || state == nullptr || state->event.step != event.step ||
        state->event.party != event.party || !state->event.words().starts_with(event.words()))
      continue;
    state->weight = std::max(state->weight, line.weight);
    line.is_implied = true;
  }
}

std::vector<reports::ShortStory::Row> Storyteller::tell_briefly(
    const std::vector<reports::Clue>& trail, const std::vector<reports::Clue>& waits) {
  constexpr std::size_t kMostRowsForClues = 5;
  // The screen also needs room for a stack, a cycle, or what programs' threads wait for.
  std::size_t clues = violated_.finding.frames.size() + 2 * violated_.cycle.size() +
                      std::min<std::size_t>(waits.size(), 2);
  for (const reports::Clue& wait : waits)
    if (!wait.stack.empty()) ++clues;
  const std::size_t count = reports::ShortStory::kMostRows - std::min(clues, kMostRowsForClues);
  boost_suspects();
  boost_last_crash();
  for (const RunEvent& event : last_restart_) insist_on(event);
  if (!is_liveness(violated_) && violated_.requests.empty() && !has_met_followed_) {
    boost_last_messages();
    play_down_bystanders();
    if (violated_.check != AlwaysAlive::kAbout.name) boost_first_harm();
  }
  merge_leads_into_states();
  drop_light_faults();
  add_trail(trail);
  if (!violated_.finding.frames.empty()) drop_printed_stack();
  std::erase_if(lines_, [](const auto& one) {
    return one.second.is_implied && !one.second.has_followed_text;
  });
  std::vector<reports::ShortStory::Row> rows;
  for (const Line* line : choose(count, kLeastInShortStory)) {
    std::string& what =
        rows.emplace_back(story_row(line->event, line->event.words(), scenario_)).what;
    what = reading::shown(what, kLongestStoryLine);
    if (line->asked != 0 && standings_[NodeId(2)].is_known)
      what += " (asked " + name_of(line->asked, scenario_) + ')';
    if (line->times > 1) what += " (" + reports::grouped(line->times) + " times)";
  }
  return rows;
}

}  // namespace quorate::sim
