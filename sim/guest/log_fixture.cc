// A test program for log_test.cc: a small replicated log, and bugs that can be planted in it.
//
// Node 1 takes all sends, and confirms each when a majority has it. Every node answers polls from
// the entries that it knows to be committed. All topics share one sequence of offsets.
#include <algorithm>
#include <map>

#include <quorate/test.h>
#include <quorate/words.h>

namespace {

using namespace quorate;
using namespace std::chrono_literals;

enum class Bug {
  none,
  holds_back_last,
  confirms_before_sync,
  resends_at_start,
  refuses_when_late,
  polls_whole_segment,
  leaves_holes,
  forgets_topics,
  recovers_one_segment,
};

class Topics final : public Replica {
 public:
  explicit Topics(Bug bug) : bug_(bug) {}

  void start(Host& host, std::span<const Text> records) override {
    for (const Text record : records) log_.push_back(words(record));
    if (host.self() == 1 && !log_.empty()) recover(host);
    on_timer(host);
  }

  void on_request(Host& host, const RequestId& id, Text request) override {
    const std::vector<std::string> parts = words(request);
    if (parts[0] == "poll") return host.answer_value(id, poll(parts[1], std::stoul(parts[2])));
    if (host.self() != 1) return host.answer_elsewhere(id, 1);
    waiting_[log_.size()] = {id, host.now()};
    append(host, {parts[1], parts[2]});
    replicate(host, log_.size() - 1);
  }

  void on_timer(Host& host) override {
    if (host.self() == 1) replicate(host, 0);
    std::erase_if(waiting_, [&](const auto& send) {
      const bool is_late = host.now() - send.second.since > 40ms;
      if (is_late && bug_ == Bug::refuses_when_late) host.answer_elsewhere(send.second.id);
      return is_late && bug_ == Bug::refuses_when_late;
    });
    host.wake_after(30ms);
  }

  // Node 1 sends "COMMITTED OFFSET [TOPIC VALUE]..."; the others answer with their logs' lengths.
  void on_message(Host& host, Node from, Text message) override {
    const std::vector<std::string> parts = words(message);
    const std::size_t first = std::stoul(parts[0]);
    if (host.self() == 1) {
      held_[from] = std::max(held_[from], first);
      return commit(host);
    }
    std::size_t offset = std::stoul(parts[1]);
    while (bug_ == Bug::leaves_holes && log_.size() < offset) append(host, {"hole", "hole"});
    for (std::size_t at = 2; at < parts.size(); at += 2)
      if (offset++ == log_.size()) append(host, {parts[at], parts[at + 1]});
    committed_ = std::max(committed_, std::min(first, log_.size()));
    host.send(1, std::to_string(log_.size()));
  }

 private:
  using Entry = std::vector<std::string>;  // topic and value
  struct Send {
    RequestId id;
    Duration since;
  };
  static constexpr std::size_t kSegment = 4;  // entries

  void recover(Host& host) {
    if (bug_ == Bug::resends_at_start) append(host, log_.back());
    if (bug_ == Bug::forgets_topics)
      for (Entry& entry : log_) entry[0] = "t0";
    if (bug_ == Bug::recovers_one_segment) first_offset_ = (log_.size() - 1) / kSegment * kSegment;
  }

  void append(Host& host, Entry entry) {
    log_.push_back(std::move(entry));
    if (bug_ != Bug::confirms_before_sync || host.self() != 1) {
      host.append(request_of(log_.back()));
    } else if (++unwritten_ == kSegment) {
      for (; unwritten_ > 0; --unwritten_) host.append(request_of(log_[log_.size() - unwritten_]));
    }
  }

  std::string poll(const std::string& topic, std::size_t from) const {
    if (bug_ == Bug::polls_whole_segment) from -= from % kSegment;
    const std::size_t end = committed_ - (bug_ == Bug::holds_back_last && committed_ > 0 ? 1 : 0);
    std::string answer;
    std::size_t entries = 0;
    for (std::size_t at = std::max(from, first_offset_); at < end && entries < 2 * kSegment; ++at)
      if (log_[at][0] == topic)
        answer += (entries++ == 0 ? "" : " ") + std::to_string(at) + ':' + log_[at][1];
    return answer;
  }

  void replicate(Host& host, std::size_t from) {
    for (Node to = 2; to <= host.members(); ++to) {
      const std::size_t offset = std::max(from, held_[to]);
      std::string message = std::to_string(committed_) + ' ' + std::to_string(offset);
      for (std::size_t at = offset; at < log_.size(); ++at) message += ' ' + request_of(log_[at]);
      host.send(to, message);
    }
    commit(host);
  }

  void commit(Host& host) {
    held_[1] = log_.size();
    const auto holds = [this](const auto& node) { return node.second > committed_; };
    for (; committed_ < log_.size() && std::ranges::count_if(held_, holds) * 2 > host.members();
         ++committed_)
      if (const auto send = waiting_.extract(committed_))
        host.answer_value(send.mapped().id, std::to_string(committed_));
  }

  Bug bug_;
  std::vector<Entry> log_;
  std::size_t committed_ = 0;
  std::size_t first_offset_ = 0;         // that polls can find
  std::size_t unwritten_ = 0;            // entries at the end of the log
  std::map<Node, std::size_t> held_;     // the length of each node's log
  std::map<std::size_t, Send> waiting_;  // by offset
};

auto planting(Bug bug) {
  return
      [bug](Testing& testing) { testing.make = [bug] { return std::make_unique<Topics>(bug); }; };
}

}  // namespace

int main(int argc, char** argv) {
  Testing testing;
  planting(Bug::none)(testing);
  testing.workload_name = "log";
  testing.any_majority_suffices = false;
  testing.mistakes = {
      {"holds_back_last", "No poll returns the newest entry.", planting(Bug::holds_back_last)},
      {"confirms_before_sync", "The leader writes only full segments to its disk.",
       planting(Bug::confirms_before_sync)},
      {"resends_at_start", "A restarted leader appends its last entry again.",
       planting(Bug::resends_at_start)},
      {"refuses_when_late", "A send that takes long is refused, but stays in the log.",
       planting(Bug::refuses_when_late)},
      {"polls_whole_segment", "A poll begins at the start of a segment.",
       planting(Bug::polls_whole_segment)},
      {"leaves_holes", "A follower takes an entry although it lacks earlier ones.",
       planting(Bug::leaves_holes)},
      {"forgets_topics", "A restarted leader puts all entries into one topic.",
       planting(Bug::forgets_topics)},
      {"recovers_one_segment", "A restarted leader finds only its last segment.",
       planting(Bug::recovers_one_segment)},
  };
  return test_main(argc, argv, testing);
}
