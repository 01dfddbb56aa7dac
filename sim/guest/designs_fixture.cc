// A test program with a sound replicated log, whose design and timing come from the environment.
//
//   HEARTBEAT=ms  followers learn of a commit only from the leader's next message
//   ELECTION=ms   Raft without an entry at the start of a term; unset: node 1 always leads
//   BATCHES=1     entries are sent only with the heartbeat
//   VOTERS=n      the other nodes only learn; with SAYS_SO=1 the program tells quorate
#include <quorate/registers.h>
#include <quorate/test.h>
#include <quorate/words.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

using namespace quorate;

namespace {

using Number = std::uint64_t;

Number setting(const char* name, Number otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

std::string line(const char* kind, std::initializer_list<Number> numbers) {
  std::string text = kind;
  for (const Number number : numbers) text += ' ' + std::to_string(number);
  return text;
}

class Log final : public Replica {
 public:
  void start(Host& host, std::span<const Text> records) override {
    for (const Text record : records) {
      const std::vector<std::string> said = words(record);
      const Number first = std::stoull(said[1]);
      if (said[0] == "vote") term_ = first, vote_ = std::stoull(said[2]);
      if (said[0] == "entry") log_.push_back({first, said[2]});
      if (said[0] == "cut") log_.resize(first);
    }
    if (election_ms_ == 0 && host.self() == 1) return lead(host);
    wait_for_leader(host);
  }

  void on_request(Host& host, const RequestId& id, Text command) override {
    if (!leads_) return host.answer_elsewhere(id, leader_);
    waiting_[log_.size()] = id;
    append(host, {term_, std::string(command)});
    if (!batches_) replicate(host);
  }

  void on_timer(Host& host) override {
    if (leads_) return replicate(host);
    enter(host, term_ + 1, host.self());
    host.send_others(line("elect", {term_, term_at(log_.size()), log_.size()}));
    wait_for_leader(host);
    count_vote(host, host.self());
  }

  void on_message(Host& host, Node from, Text message) override {
    const std::vector<std::string> said = words(message);
    const auto number = [&said](std::size_t nth) -> Number { return std::stoull(said[nth]); };
    if (number(1) < term_) return host.send(from, line("newer", {term_}));
    if (number(1) > term_) enter(host, number(1), 0);
    if (said[0] == "vote") count_vote(host, from);
    if (said[0] == "append") follow(host, from, said);
    if (said[0] == "has" && leads_) count_entries(host, from, number(2));
    if (said[0] == "lacks") next_[from] = std::min(next_[from], number(2));
    if (said[0] == "elect" && (vote_ == 0 || vote_ == from) &&
        std::pair(number(2), number(3)) >= std::pair(term_at(log_.size()), Number{log_.size()})) {
      enter(host, term_, from);
      host.send(from, line("vote", {term_}));
      wait_for_leader(host);
    }
  }

  Number leads() const override { return leads_ ? term_ + 1 : 0; }
  std::string state() const override { return std::to_string(done_) + ' ' + registers_.save(); }

 private:
  struct Entry {
    Number term = 0;
    std::string command;
  };

  Number term_at(Number size) const { return size == 0 ? 0 : log_[size - 1].term; }
  bool is_majority(Host& host, const auto& agrees) const {
    const auto voters = static_cast<Node>(std::min<Number>(voters_, host.members()));
    Node count = 0;
    for (Node node = 1; node <= voters; ++node) count += agrees(node) ? 1 : 0;
    return 2 * count > voters;
  }
  void append(Host& host, Entry entry) {
    host.append(request_of({"entry", std::to_string(entry.term), entry.command}));
    log_.push_back(std::move(entry));
  }
  void enter(Host& host, Number term, Number vote) {
    if (term > term_) {
      if (std::exchange(leads_, false)) wait_for_leader(host);
      leader_ = 0;
      votes_.clear();
      waiting_.clear();
    }
    term_ = term;
    vote_ = vote;
    host.append(line("vote", {term, vote}));
  }
  void wait_for_leader(Host& host) const {
    if (election_ms_ == 0 || host.self() > voters_) return host.wake_after(Duration::max());
    host.wake_after(Duration(election_ms_ * 1000 + host.random() % (election_ms_ * 1000)));
  }
  void count_vote(Host& host, Node from) {
    votes_.insert(from);
    if (leader_ == 0 && vote_ == host.self() &&
        is_majority(host, [this](Node node) { return votes_.contains(node); }))
      lead(host);
  }
  void lead(Host& host) {
    leads_ = true;
    leader_ = host.self();
    has_.clear();
    for (Node node = 1; node <= host.members(); ++node) next_[node] = log_.size();
    replicate(host);
  }
  void replicate(Host& host) {
    for (Node to = 1; to <= host.members(); ++to) {
      if (to == host.self()) continue;
      std::string message = line("append", {term_, next_[to], term_at(next_[to]), done_});
      for (; next_[to] < log_.size(); ++next_[to])
        message +=
            ' ' + request_of({std::to_string(log_[next_[to]].term), log_[next_[to]].command});
      host.send(to, message);
    }
    count_entries(host, host.self(), log_.size());
    host.wake_after(Duration(heartbeat_ms_ * 1000));
  }
  void follow(Host& host, Node from, const std::vector<std::string>& said) {
    leader_ = from;
    wait_for_leader(host);
    Number at = std::stoull(said[2]);
    if (at > log_.size() || term_at(at) != std::stoull(said[3]))
      return host.send(from, line("lacks", {term_, done_}));
    for (std::size_t i = 5; i + 1 < said.size(); i += 2, ++at) {
      if (at < log_.size() && log_[at].term == std::stoull(said[i])) continue;
      if (at < log_.size()) host.append(line("cut", {at})), log_.resize(at);
      append(host, {std::stoull(said[i]), said[i + 1]});
    }
    host.send(from, line("has", {term_, at}));
    apply(host, std::min<Number>(std::stoull(said[4]), at));
  }
  void count_entries(Host& host, Node from, Number size) {
    has_[from] = std::max(has_[from], size);
    if (term_at(size) == term_ && is_majority(host, [&](Node node) { return has_[node] >= size; }))
      apply(host, size);
  }
  // Numbers its commands as ZooKeeper does, with the term in the upper half.
  void apply(Host& host, Number end) {
    for (; done_ < end; waiting_.erase(done_++))
      registers_.apply(host, log_[done_].term << 32 | done_, log_[done_].command, waiting_[done_]);
  }

  const Number heartbeat_ms_ = setting("HEARTBEAT", 30);
  const Number election_ms_ = setting("ELECTION", 0);
  const bool batches_ = setting("BATCHES", 0) != 0;
  const Number voters_ = setting("VOTERS", 7);
  Number term_ = 0;
  Number vote_ = 0;
  Node leader_ = 0;
  bool leads_ = false;
  std::vector<Entry> log_;
  Number done_ = 0;
  Registers registers_;
  std::set<Node> votes_;
  std::map<Node, Number> next_, has_;
  std::map<Number, RequestId> waiting_;
};

}  // namespace

int main(int argc, char** argv) {
  Testing testing = Testing::of<Log>();
  testing.any_majority_suffices = setting("SAYS_SO", 0) == 0;
  return test_main(argc, argv, testing);
}
