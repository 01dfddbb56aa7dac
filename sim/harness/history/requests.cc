#include "sim/harness/history/requests.h"

#include <algorithm>

#include "core/base/parse_number.h"
#include "reports/formats/history_lines.h"
#include "sim/harness/history/dialects.h"
#include "sim/harness/history/history_line.h"
#include "sim/harness/workload/jobs.h"
#include "sim/harness/workload/transaction_text.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

using namespace sim::reading;
using sim::linear::Fate;
using Request = sim::workload::Operation;

// A key, value or offset of Jepsen's as a word of a request or an answer.
const std::string& word_of(const JsonValue& value, const Place& at) {
  if (value.number() != nullptr && value.number()->is_whole()) return value.number()->digits;
  const std::string* text = value.text();
  if (text == nullptr || text->empty() || *text == "-" || text->find_first_of(" ,") != text->npos)
    at.complain("expected a whole number or one word without a comma, not " + what_it_is(value));
  return *text;
}

const JsonList& list_of(const JsonValue* value, const char* form, const Place& at,
                        std::size_t size = 0) {
  if (value == nullptr || value->list() == nullptr || (size != 0 && value->list()->size() != size))
    at.complain(std::string("expected ") + form);
  return *value->list();
}

// What a step of Jepsen's asks: "read k1", "append k1 7", "send t0 7" or "poll".
std::string step_of(const JsonValue& value, bool is_log, const Place& at) {
  const std::string_view verb = verb_of(value);
  if (is_log && verb == "poll") return "poll";
  const char* form = is_log ? "[:send topic value] or [:poll]"
                            : "[:r key list] or [:append key value]; only transactions on lists "
                              "can be checked";
  if (is_log ? verb != "send" : verb != "read" && verb != "append")
    at.complain(std::string("expected ") + form);
  const JsonList& step = list_of(&value, form, at, verb == "read" && is_pair(&value) ? 2 : 3);
  std::string text = std::string(verb) + ' ' + word_of(step[1], at);
  if (verb == "read") return text;
  return text + ' ' + word_of(is_log && is_pair(&step[2]) ? step[2].list()->back() : step[2], at);
}

const JsonList& entry_of(const JsonValue& entry, const Place& at) {
  return list_of(&entry, "[offset value] for each entry that was sent or polled", at, 2);
}

// "1,4 -": the lists that the reads of a transaction have returned.
std::string lists_in(const JsonList& steps, const Place& at) {
  std::string text;
  for (const JsonValue& step : steps) {
    if (verb_of(step) != "read") continue;
    if (!text.empty()) text += ' ';
    if (const JsonValue& list = list_of(&step, "[:r key list]", at, 3).back(); !list.is_null())
      for (const JsonValue& value : list_of(
               &list,
               "that a read returns a list or nil; only transactions on lists can be checked", at))
        text.append(word_of(value, at)) += ',';
    if (text.ends_with(','))
      text.pop_back();
    else
      text += '-';
  }
  return text;
}

// A request of a log has the form of a transaction's step. The last word of a poll is its offset.
bool parse_log_request(std::string_view text, std::vector<sim::workload::txn::Step>& steps) {
  const std::size_t blank = text.rfind(' ');
  if (blank <= 5 || text.find(' ', 5) != blank || blank >= text.size() - 1) return false;
  steps = {{text.starts_with("send "), text.substr(5, blank - 5), text.substr(blank + 1)}};
  return steps[0].is_append ||
         (text.starts_with("poll ") && parse_number<std::uint64_t>(steps[0].text));
}

// A submit has the form of an append to the one key "jobs".
bool parse_job_request(std::string_view text, std::vector<sim::workload::txn::Step>& steps) {
  const std::string_view job = sim::workload::Jobs::submitted_by(text);
  steps = {{!job.empty(), "jobs", job}};
  return !job.empty() || text == "list";
}

Request request_of(const ToldOperation& told, std::string text) {
  return {.client = told.process,
          .request = std::move(text),
          .began = told.begin_event,
          .line = told.begin_line};
}

}  // namespace

std::shared_ptr<sim::workload::TextWorkload> text_workload(
    std::string_view name, const sim::workload::Promises& promises) {
  return std::dynamic_pointer_cast<sim::workload::TextWorkload>(
      std::shared_ptr(sim::workload::entry_named(name).make(promises)));
}

void RequestReader::begin(const JsonObject& event, const Place& at) {
  Process& process = processes_[file_.told.back().process];
  process.f = text_in(event, "f");
  process.asked = text_in(event, "request");
  process.is_jepsens =
      process.asked.empty() && (!process.f.empty() || find(event, "value") != nullptr);
  if (!process.is_jepsens) {
    add(process.asked, at.key("request"));
    file_.requests.back().is_final = flag_in(event, "final", at).value_or(false);
    if (file_.requests.back().is_final && workload_->is_write(process.asked))
      at.key("final").complain("only a request that adds no value can be final");
    return;
  }
  const Place value = at.key("value");
  for (const JsonValue& step : steps_of(event, process.f, value)) {
    const std::string text = step_of(step, is_log_, value);
    process.asked += (process.asked.empty() ? "" : " ") + text;
    if (text == "poll")
      ++unseen_polls_;
    else if (is_log_)
      add(text, value);
  }
  if (!is_log_) add("txn " + process.asked, value);
  has_kafka_transaction_ |= is_log_ && process.f == "txn";
}

void RequestReader::end(const JsonObject& event, sim::linear::OpId id, const Place& at) {
  const ToldOperation& told = file_.told[id];
  const Fate fate = file_.history.operations[id].fate;
  Process& process = processes_[told.process];
  const std::span<Request> requests = requests_of(file_, id);
  for (Request& request : requests) {
    request.fate = fate;
    request.ended = told.end_event;
  }
  const auto must_fit = [&](const char* field, std::string_view was, std::string_view is) {
    if (was != is)
      at.key(field).complain("in line " + std::to_string(told.begin_line) + " it began as " +
                             was_and_is(was, is));
  };
  if (find(event, "f") != nullptr) must_fit("f", process.f, text_in(event, "f"));
  if (!process.is_jepsens) {
    if (const auto request = text_in(event, "request"); !request.empty())
      must_fit("request", process.asked, request);
    const JsonValue* text = find(event, "answer");
    if (fate != Fate::ok && text_in(event, "answer").empty()) return;
    if (fate != Fate::ok || text == nullptr || text->text() == nullptr)
      at.key("answer").complain("each ok, and only an ok, has a text here, which may be empty");
    return answer(requests.front(), reports::bytes_of_history_text(*text->text()),
                  at.key("answer"));
  }
  Consumer& consumer = process.consumer;
  if (fate != Fate::ok) {
    consumer = {.is_assigned = consumer.is_assigned && !is_about_consumer(process.f)};
    return;
  }
  if (is_log_ && is_about_consumer(process.f)) return reassign(process, event, at);
  const Place value = at.key("value");
  const JsonList& steps = steps_of(event, process.f, value);
  std::string asked;
  for (const JsonValue& step : steps)
    asked += (asked.empty() ? "" : " ") + step_of(step, is_log_, value);
  must_fit("value", process.asked, asked);
  if (!is_log_) return answer(requests.front(), lists_in(steps, value), value);
  const JsonValue* const rebalances = find(event, "rebalance-log");
  const bool is_moved =
      rebalances != nullptr && rebalances->list() != nullptr && !rebalances->list()->empty();
  for (auto send = requests.begin(); const JsonValue& step : steps) {
    const JsonValue& result = step.list()->back();
    if (verb_of(step) == "send") {
      const JsonValue& offset = entry_of(result, value)[0];
      if (!offset.is_null()) answer(*send, word_of(offset, value), value);
      ++send;
      continue;
    }
    const bool is_bare = step.list()->size() == 1;
    if (is_bare || is_moved) consumer = {.is_assigned = consumer.is_assigned};
    if (is_bare)
      ++bare_polls_;
    else
      add_polls(result, told, value);
  }
  if (!consumer.is_assigned) consumer = {};
}

// A topic that stays assigned keeps its position.
void RequestReader::reassign(Process& process, const JsonObject& event, const Place& at) {
  Consumer next{process.f == "assign", flag_in(event, "seek-to-beginning?", at).value_or(false)};
  const JsonValue* const topics = find(event, "value");
  if (next.is_assigned && !next.began_at_zero && topics != nullptr && topics->list() != nullptr)
    for (const JsonValue& topic : *topics->list())
      next.offsets.insert(process.consumer.offsets.extract(word_of(topic, at.key("value"))));
  process.consumer = std::move(next);
}

// A consumer resumes no later than where some consumer has stopped. So an offset that no poll
// returns, below one that is polled, was skipped: Jepsen's lost write.
void RequestReader::infer_starts() {
  for (const auto& [index, topic, first_offset] : loose_polls_) {
    const std::set<std::uint64_t>& polled = polled_.at(topic);
    const auto first = polled.find(first_offset);
    polls_[index].request =
        "poll " + topic + ' ' + std::to_string(first == polled.begin() ? 0 : *std::prev(first) + 1);
  }
}

void RequestReader::finish() {
  if (unseen_polls_ == 0) infer_starts();
  std::ranges::move(polls_, std::back_inserter(file_.requests));
  if (!polls_.empty()) std::ranges::stable_sort(file_.requests, {}, &Request::began);
  for (std::uint32_t key = 0; key < keys_.size(); ++key) file_.keys.emplace_back(keys_.text(key));
  if (bare_polls_ > 0)
    file_.notes.push_back("not checked: " + reports::counted(bare_polls_, "poll") +
                          " without a result; Maelstrom's history.txt has the results");
  if (!loose_polls_.empty())
    file_.notes.push_back("not checked: where " + reports::counted(loose_polls_.size(), "poll") +
                          " began, as no assigned position was known");
  if (has_kafka_transaction_)
    file_.notes.emplace_back("not checked: the atomicity and isolation of Kafka's transactions");
}

const JsonList& RequestReader::steps_of(const JsonObject& event, std::string_view f,
                                        const Place& at) const {
  static const JsonList kNoSteps;
  if (is_log_ && is_about_consumer(f)) return kNoSteps;
  return list_of(find(event, "value"), "a list of steps", at);
}

void RequestReader::add(std::string request, const Place& at) {
  const ToldOperation& told = file_.told.back();
  std::vector<sim::workload::txn::Step> steps;
  if (file_.workload == "jobs") {
    if (!parse_job_request(request, steps))
      at.complain("expected `submit job-NUMBER` or `list`, not " + in_quotes(request));
  } else if (std::ranges::any_of(request, [](unsigned char c) { return c < ' '; }) ||
             !(is_log_ ? parse_log_request : sim::workload::txn::parse_request)(request, steps)) {
    at.complain(
        "expected either transactions such as `txn read k1 append k2 7`, or `send TOPIC VALUE` and "
        "`poll TOPIC OFFSET`, not " +
        in_quotes(request));
  }
  for (const sim::workload::txn::Step& step : steps) {
    keys_.number(step.key);
    if (!step.is_append) continue;
    const std::string write = std::string(step.text).append(" to ").append(step.key);
    if (const std::uint32_t number = writes_.number(write); number < lines_of_writes_.size())
      at.complain("line " + std::to_string(lines_of_writes_[number]) + " has already added " +
                  sim::reading::shown(write, 80) +
                  "; each value must be unique for its key or topic");
    lines_of_writes_.push_back(told.begin_line);
  }
  file_.requests.push_back(request_of(told, std::move(request)));
}

void RequestReader::answer(Request& request, std::string text, const Place& at) const {
  if (const std::string expected = workload_->expected(request.request, text); !expected.empty())
    at.complain(in_quotes(text) + " is no answer to " + in_quotes(request.request) + ": expected " +
                expected);
  request.answer = std::move(text);
}

void RequestReader::add_polls(const JsonValue& topics, const ToldOperation& told, const Place& at) {
  // answer() refuses what is no number.
  const auto offset_of = [](const std::string& word) {
    return parse_number<std::uint64_t>(word).value_or(0);
  };
  --unseen_polls_;
  if (topics.is_null()) return;
  if (topics.object() == nullptr) at.complain("expected [:poll {topic [[offset value] ...]}]");
  Consumer& consumer = processes_[told.process].consumer;
  for (const auto& [topic, entries] : *topics.object()) {
    std::string text, first, last;
    for (const JsonValue& entry : list_of(&entries, "a list of entries for each topic", at)) {
      last = word_of(entry_of(entry, at)[0], at);
      if (first.empty()) first = last;
      polled_[topic].insert(offset_of(last));
      text += (text.empty() ? "" : " ") + last + ':' + word_of(entry.list()->back(), at);
    }
    if (text.empty()) continue;
    if (const auto known = consumer.offsets.find(topic); known != consumer.offsets.end())
      first = std::to_string(known->second);
    else if (consumer.began_at_zero)
      first = "0";
    else
      loose_polls_.push_back({polls_.size(), topic, offset_of(first)});
    keys_.number(word_of(topic, at));
    Request& poll = polls_.emplace_back(request_of(told, "poll " + topic + ' ' + first));
    poll.fate = Fate::ok;
    poll.ended = told.end_event;
    answer(poll, std::move(text), at);
    consumer.offsets[topic] = offset_of(last) + 1;
  }
}

}  // namespace quorate::cli
