#include "sim/harness/workload/log.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/base/parse_number.h"
#include "sim/harness/workload/transaction_text.h"

namespace quorate::sim::workload {

namespace {

struct LogRequest {
  explicit LogRequest(std::string_view text)
      : is_send(text.starts_with("send ")),
        topic(text.substr(5, text.rfind(' ') - 5)),
        argument(text.substr(text.rfind(' ') + 1)) {}
  std::uint64_t from() const { return parse_number<std::uint64_t>(argument).value_or(0); }

  bool is_send;
  std::string_view topic;
  std::string_view argument;  // a value, or an offset
};

struct LogEntry {
  std::uint64_t offset = 0;
  std::string_view value;
  std::uint32_t witness = 0;  // the operation that shows it
  bool is_polled = false;
};

// The entries that an answer shows. Nothing if it is malformed.
std::optional<std::vector<LogEntry>> entries_in(const LogRequest& request, std::string_view answer,
                                                std::uint32_t witness = 0) {
  std::vector<LogEntry> entries;
  while (!answer.empty()) {
    const std::string_view word = answer.substr(0, answer.find(' '));
    answer.remove_prefix(std::min(word.size() + 1, answer.size()));
    if (word.empty()) continue;
    const std::size_t colon = request.is_send ? word.size() : word.find(':');
    const auto offset = parse_number<std::uint64_t>(word.substr(0, colon));
    if (!offset || *offset > INT64_MAX || colon == word.npos || colon + 1 == word.size()) return {};
    entries.push_back(
        {*offset, request.is_send ? request.argument : word.substr(colon + 1), witness});
  }
  if (request.is_send && entries.size() != 1) return {};
  return entries;
}

std::vector<LogEntry> entries_of(const Operation& operation, std::uint32_t witness = 0) {
  if (operation.fate != Fate::ok) return {};
  return entries_in(LogRequest(operation.request), operation.answer, witness)
      .value_or(std::vector<LogEntry>());
}

std::string poll_request(std::string_view topic, std::uint64_t from) {
  return "poll " + std::string(topic) + ' ' + std::to_string(from);
}

// Each of the checks requires that those before it have found nothing.
class TopicChecker {
 public:
  explicit TopicChecker(const History& history) : history_(history) {}

  void add(std::uint32_t id, const LogRequest& request) {
    if (request.is_send) sends_.emplace(request.argument, id);
    if (history_[id].fate == Fate::ok) answered_.push_back(id);
  }

  std::optional<Finding> check_entries() {
    for (const std::uint32_t id : answered_)
      for (const LogEntry& entry : entries_of(history_[id], id)) {
        const auto send = sends_.find(entry.value);
        if (send == sends_.end())
          return found("value that nobody sent", shows(entry) + ", but no send has it", {id});
        const Operation& sent = history_[send->second];
        if (sent.fate == Fate::failed)
          return found("refused value", name(send->second) + " failed, but " + shows(entry),
                       {send->second, id});
        if (sent.began > history_[id].ended)
          return found("value from the future",
                       shows(entry) + ", before " + name(send->second) + " began",
                       {id, send->second});
        LogEntry& rival = log_.try_emplace(entry.offset, entry).first->second;
        if (rival.value != entry.value) return clash("two values at one offset", rival, entry);
        const LogEntry& twin = by_value_.try_emplace(entry.value, entry).first->second;
        if (twin.offset != entry.offset) return clash("duplicate", twin, entry);
        rival.is_polled |= id != send->second;
        if (history_[id].is_final) reached_ = std::max(reached_, entry.offset + 1);
      }
    return {};
  }

  std::optional<Finding> check_polls() {
    for (const std::uint32_t id : answered_) {
      const LogRequest request(history_[id].request);
      if (request.is_send) continue;
      const std::vector<LogEntry> entries = entries_of(history_[id], id);
      for (std::uint64_t from = request.from(); const LogEntry& entry : entries) {
        if (entry.offset < from)
          return found("poll that goes back",
                       shows(entry) + ", where no offset below " + std::to_string(from) + " is due",
                       {id});
        from = entry.offset + 1;
      }
      for (auto due = log_.lower_bound(request.from()); const LogEntry& entry : entries) {
        if (due->first != entry.offset)
          return missed(due->second, id, "skips to offset " + std::to_string(entry.offset));
        ++due;
      }
    }
    return {};
  }

  // An empty final poll proves no loss if another one gets further: its node was only behind.
  std::optional<Finding> check_end() {
    const auto lost = log_.lower_bound(reached_);
    if (lost == log_.end()) return {};
    for (const std::uint32_t id : answered_) {
      const std::uint64_t from = LogRequest(history_[id].request).from();
      if (history_[id].is_final && from >= reached_ && from <= lost->first)
        return missed(lost->second, id, "finds nothing");
    }
    return {};
  }

  // Offsets also go back after a loss, so this comes after the checks that can name one.
  std::optional<Finding> check_sends() {
    std::map<std::uint64_t, LogEntry> latest;  // by client
    for (const std::uint32_t id : answered_) {
      const Operation& send = history_[id];
      if (!LogRequest(send.request).is_send) continue;
      for (const LogEntry& entry : entries_of(send, id)) {
        LogEntry& last = latest.try_emplace(send.client, entry).first->second;
        const Operation& earlier = history_[last.witness];
        // The sends of one transaction begin together.
        if (entry.offset < last.offset &&
            (earlier.ended < send.began || earlier.began == send.began))
          return found("send that goes back", shows(last) + ", but the later " + shows(entry),
                       {last.witness, id});
        last = entry;
      }
    }
    return {};
  }

  std::optional<Finding> check_coverage() {
    const auto undecided = [](const std::string& what, std::uint32_t id) {
      return Finding{.sentence = "a loss can't be ruled out: " + what + ", which no poll returns",
                     .operations = {id},
                     .is_undecided = true};
    };
    for (const auto& [offset, entry] : log_)
      if (!entry.is_polled) return undecided(shows(entry), entry.witness);
    for (const auto& [value, id] : sends_)  // a stored one may be confirmed without an offset
      if (history_[id].fate == Fate::ok && !by_value_.contains(value))
        return undecided(name(id) + " has added a value", id);
    return {};
  }

 private:
  std::string name(std::uint32_t id) const {
    const LogRequest request(history_[id].request);
    return (request.is_send ? "\"send " : "\"poll ") + txn::shown_word(request.topic) + ' ' +
           txn::shown_word(request.argument) + "\" (" + history_[id].origin() + ')';
  }
  std::string shows(const LogEntry& entry) const {
    return name(entry.witness) + " shows the value " + txn::shown_word(entry.value) +
           " at offset " + std::to_string(entry.offset);
  }
  static Finding found(const std::string& anomaly, const std::string& text,
                       const std::set<std::uint32_t>& ids, bool is_loss = false) {
    return {is_loss ? "always_keeps_writes" : "always_one_log", anomaly, anomaly + ": " + text,
            std::vector(ids.begin(), ids.end())};
  }
  Finding clash(const std::string& anomaly, const LogEntry& first, const LogEntry& second) const {
    Finding finding =
        found(anomaly, shows(first) + ", but " + shows(second), {first.witness, second.witness});
    finding.is_loss = first.value != second.value;
    if (finding.is_loss) finding.missed_value = with_topic(first);
    return finding;
  }
  std::string with_topic(const LogEntry& entry) const {
    return std::string(LogRequest(history_[entry.witness].request).topic) + ' ' +
           std::string(entry.value);
  }
  Finding missed(const LogEntry& entry, std::uint32_t poll, const std::string& how) const {
    const bool is_loss = history_[poll].is_final;
    Finding finding =
        found(is_loss ? "lost write" : "skipped offset",
              shows(entry) + (is_loss ? ", but the final " : ", but ") + name(poll) + ' ' + how,
              {entry.witness, poll}, is_loss);
    finding.missed_value = with_topic(entry);
    finding.is_loss = is_loss;
    return finding;
  }

  const History& history_;
  std::map<std::string_view, std::uint32_t> sends_;  // by value
  std::vector<std::uint32_t> answered_;
  std::map<std::uint64_t, LogEntry> log_;  // by offset
  std::map<std::string_view, LogEntry> by_value_;
  std::uint64_t reached_ = 0;  // 1 + the last offset that a final poll shows
};

}  // namespace

void Log::start(const Draw& draw, std::uint32_t clients) {
  topics_ = 1U << draw(3);
  poll_percent_ = 20 + 20 * draw(3);
  senders_ = clients - draw(clients / 2 + 1);
  last_value_ = 0;
  next_offsets_.assign(clients, std::vector<std::uint64_t>(topics_));
}

std::string Log::next(const Draw& draw, std::uint32_t client, bool must_write) {
  const std::uint64_t topic = draw(topics_);
  if (must_write || (client < senders_ && draw(100) >= poll_percent_))
    return "send t" + std::to_string(topic) + ' ' + std::to_string(++last_value_);
  std::uint64_t& from = next_offsets_[client][topic];
  if (draw(10) == 0) from -= std::min(from, std::uint64_t{1} << draw(10));
  return poll_request('t' + std::to_string(topic), from);
}

std::string Log::expected(std::string_view request, std::string_view answer) const {
  if (entries_in(LogRequest(request), answer)) return {};
  return std::string(is_write(request) ? "one offset" : "OFFSET:VALUE for each entry") +
         "; an offset is a whole number from 0 to 2^63 - 1";
}

void Log::learn(const Operation& operation) {
  const LogRequest request(operation.request);
  const auto topic = parse_number<std::size_t>(request.topic.substr(1));
  const std::vector<LogEntry> entries = entries_of(operation);
  if (!request.is_send && topic && !entries.empty())
    next_offsets_[operation.client - 1][*topic] = entries.back().offset + 1;
}

std::vector<Promise> Log::promises() const {
  return {{"log", "poll", "no poll has returned an entry"}, kKeptWrites};
}

bool Log::tests(const Promise& promise, const Request& request, const Answer& answer) const {
  if (promise.name == kKeptWrites.name) return request.is_final;
  return !request.is_write() && !answer.line().empty();
}

std::vector<std::string> Log::final_requests(const History& history) const {
  std::set<std::string> polls;
  for (const Operation& operation : history)
    polls.insert(poll_request(LogRequest(operation.request).topic, 0));
  return {polls.begin(), polls.end()};
}

std::string Log::follow_up(const History& history, const Operation& last) const {
  const LogRequest request(last.request);
  if (const std::vector<LogEntry> entries = entries_of(last); !entries.empty())
    return entries.back().offset < request.from()
               ? std::string()  // it goes back, and might do so for ever
               : poll_request(request.topic, entries.back().offset + 1);
  for (const Operation& operation : history)
    if (LogRequest(operation.request).topic == request.topic)
      for (const LogEntry& entry : entries_of(operation))
        if (entry.offset >= request.from()) return last.request;
  return {};
}

Finding Log::check(const History& history, bool is_whole) const {
  std::map<std::string_view, TopicChecker> topics;
  for (std::uint32_t id = 0; id < history.size(); ++id) {
    const LogRequest request(history[id].request);
    topics.try_emplace(request.topic, history).first->second.add(id, request);
  }
  std::vector checks{&TopicChecker::check_entries, &TopicChecker::check_polls};
  if (is_whole)
    checks.insert(checks.end(), {&TopicChecker::check_end, &TopicChecker::check_sends,
                                 &TopicChecker::check_coverage});
  for (const auto check : checks)
    for (auto& [name, topic] : topics)
      if (std::optional<Finding> finding = (topic.*check)()) return *finding;
  return {};
}

}  // namespace quorate::sim::workload
