#include "sim/harness/history/history_page.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

using sim::linear::Fate;

constexpr std::size_t kLongest = 60;  // bytes of a key, a value or an answer

std::string request_words(const HistoryFile& file, sim::linear::Event event) {
  std::string words;
  for (const sim::workload::Operation& request : requests_of(file, event.op)) {
    words += (words.empty() ? "" : "; ") + sim::reading::shown(request.request, 4 * kLongest);
    if (event.is_end && !request.answer.empty())
      words += " gets " + sim::reading::shown(request.answer, kLongest);
  }
  return words.empty() ? "no send, and no entry polled" : words;
}

std::string operation_words(const HistoryFile& file, sim::linear::Event event) {
  const sim::linear::Operation& op = file.history.operations[event.op];
  const auto value = [&](sim::linear::Value number) {
    return ' ' + sim::reading::shown(file.values[number], kLongest);
  };
  std::string words(row_of(op.kind).history_word);
  if (file.workload == "registers") {
    if (file.keys[op.key] != "null")
      words += ' ' + sim::reading::shown(file.keys[op.key], kLongest);
    if (op.kind == OperationKind::cas) words += value(op.from) + " to";
    if (op.kind != OperationKind::get) words += value(op.value);
  } else {
    words = request_words(file, event);
  }
  const ToldOperation& told = file.told[event.op];
  if (!event.is_end) return words + " (line " + std::to_string(told.begin_line) + ')';
  words += op.fate == Fate::failed                        ? ": did not happen"
           : op.fate == Fate::unknown                     ? ": the outcome is unknown"
           : op.kind == OperationKind::get                ? ": gets" + value(op.value)
           : op.result != sim::linear::kNull              ? ": gets" + value(op.result)
           : op.kind == OperationKind::cas && !op.swapped ? ": finds another value"
                                                          : ": ok";
  return words + " (line " + std::to_string(told.end_line) + ')';
}

// The places in History::events of those that the page shows.
std::vector<std::uint32_t> shown_events(const HistoryFile& file, const reports::CheckedKey* bad,
                                        const std::set<std::uint64_t>& contradicting) {
  std::vector<std::uint32_t> places;
  std::uint32_t last_needed = 0;
  for (const std::uint64_t begin : contradicting) {
    const ToldOperation& told = file.told[file.history.events[begin].op];
    last_needed = std::max({last_needed, told.begin_event, told.end_event});
  }
  for (std::uint32_t place = 0; place < file.history.events.size(); ++place) {
    if (places.size() >= reports::Page::kMostEvents && place > last_needed) break;
    const sim::linear::Key key = file.history.operations[file.history.events[place].op].key;
    if (bad == nullptr || file.keys[key] == bad->key) places.push_back(place);
  }
  if (places.size() > reports::Page::kMostEvents)
    places.erase(places.begin(), places.end() - reports::Page::kMostEvents);
  return places;
}

}  // namespace

reports::Page page_of(const HistoryFile& file, const reports::CheckResult& result) {
  const reports::CheckedKey* const bad =
      result.contradictions.empty() ? nullptr : &result.contradictions.front();
  reports::Page page;
  page.has_failed = page.tells_story = result.is_violated();
  page.verdict = result.verdict();
  page.title = file.name;
  page.command = "quorate check " + reports::shell_word(file.name);
  page.has_clock = false;
  page.facts = {reports::counted(result.operations, "operation"),
                reports::counted(result.keys, "key")};
  std::set<std::uint64_t> contradicting;  // by the events that begin them
  if (bad != nullptr) {
    page.sentence = bad->sentence;
    if (result.keys > 1) page.facts.push_back("shown: the key " + bad->key);
    for (const reports::CheckedOperation& op : bad->operations)
      contradicting.insert(op.begin_event);
  }
  if (const auto& found = result.workload) {
    page.sentence = found->sentence;
    page.cycle = found->cycle;
    for (const std::string& promise : found->promises) {
      page.facts.push_back(promise);
      page.command += " --promise " + promise;
    }
    for (const std::uint32_t id : found->requests) contradicting.insert(file.requests[id].began);
  }
  const std::vector<std::uint32_t> places = shown_events(file, bad, contradicting);
  page.is_cut_short = places.size() == reports::Page::kMostEvents;

  std::map<std::uint64_t, int> lanes;  // by process
  for (const std::uint32_t place : places) lanes[file.told[file.history.events[place].op].process];
  for (auto& [process, lane] : lanes) {
    lane = static_cast<int>(page.lanes.size());
    page.lanes.push_back("process " + std::to_string(process));
  }
  for (const std::uint32_t place : places) {
    const sim::linear::Event event = file.history.events[place];
    const Fate fate = file.history.operations[event.op].fate;
    const std::uint64_t number = page.events.size() + 1;
    page.events.push_back({.type = event.is_end ? "answer" : "request",
                           .at_us = static_cast<std::int64_t>(number),
                           .lane = lanes[file.told[event.op].process],
                           .words = operation_words(file, event),
                           .step = number,
                           .request = event.op + std::uint64_t{1},
                           .outcome = !event.is_end          ? ""
                                      : fate == Fate::ok     ? "ok"
                                      : fate == Fate::failed ? "refused"
                                                             : "unknown"});
    if (!contradicting.contains(file.told[event.op].begin_event)) continue;
    page.disputed.insert(page.events.back().request);
    page.story.push_back(page.focus = number);
    page.violated_at_us = page.events.back().at_us;
  }
  return page;
}

}  // namespace quorate::cli
