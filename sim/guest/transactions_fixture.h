// A small store with strictly serializable transactions on lists, and bugs to plant in it.
//
// Node 1 runs all transactions, one step of each at a time. Reads see a snapshot. An append locks
// its key, and fails if the key is locked or newer than the snapshot. A writer commits only if all
// that it read is still current. The answer waits until a majority has the log up to that commit.
#pragma once

#include <quorate/test.h>
#include <quorate/words.h>

#include <algorithm>
#include <deque>
#include <list>
#include <map>
#include <utility>

namespace quorate::list_store {

enum class Bug {
  none,
  skips_validation,
  trusts_late_locks,
  has_no_snapshots,
  reads_uncommitted,
  hides_own_appends,
  reads_on_followers,
  logs_lazily,
  replays_twice,
};

class Store final : public Replica {
 public:
  explicit Store(Bug bug) : bug_(bug) {}

  void start(Host& host, std::span<const Text> records) override {
    for (const Text record : records) install(std::string(record));
    if (bug_ == Bug::replays_twice && !records.empty()) apply(log_.back());
    written_ = log_.size();
    on_timer(host);
  }

  void on_request(Host& host, const RequestId& id, Text request) override {
    const bool may_serve = bug_ == Bug::reads_on_followers && request.find("append") == Text::npos;
    if (host.self() != 1 && !may_serve) return host.answer_elsewhere(id, 1);
    if (running_.empty()) host.wake_after(kStep);
    running_.push_back({id, words(request), log_.size()});
  }

  void on_timer(Host& host) override {
    running_.remove_if([&](Transaction& transaction) { return !step(host, transaction); });
    if (host.now() >= next_round_) {
      next_round_ = host.now() + kRound;
      replicate(host);
    }
    answer(host);
    host.wake_after(running_.empty() ? next_round_ - host.now() : kStep);
  }

  // Node 1 sends "INDEX RECORD", and the others answer with the length of their logs.
  void on_message(Host& host, Node from, Text message) override {
    const std::size_t place = std::stoul(std::string(message));
    if (host.self() == 1) {
      held_[from] = std::max(held_[from], place);
      return answer(host);
    }
    if (place == log_.size()) {
      install(std::string(message.substr(message.find(' ') + 1)));
      host.append(log_.back());
    }
    host.send(1, std::to_string(log_.size()));
  }

 private:
  static constexpr Duration kStep{300}, kRound{50'000};

  struct Version {
    std::string value;
    std::size_t commits;  // the length of the log after this version's commit
  };
  struct Transaction {
    RequestId id;
    std::vector<std::string> words;
    std::size_t snapshot;  // the length of the log when the transaction began
    std::size_t next_word = 1;
    std::vector<std::string> read = {};
    std::map<std::string, std::vector<std::string>> appended = {};  // by key; these keys are locked
    std::string answer = {};
  };
  struct Commit {
    RequestId id;
    std::string answer;
    std::size_t needs;  // the length of log that a majority must have before the answer
  };

  // Runs the next operation, or the commit. Returns false when the transaction is over.
  bool step(Host& host, Transaction& transaction) {
    std::size_t& at = transaction.next_word;
    if (at == transaction.words.size()) {
      commit(host, transaction);
      return false;
    }
    const bool is_read = transaction.words[at++] == "read";
    const std::string& key = transaction.words[at++];
    if (is_read) {
      transaction.read.push_back(key);
      transaction.answer += (transaction.answer.empty() ? "" : " ") + list_for(transaction, key);
      return true;
    }
    const auto has_lock = [&](const Transaction& other) {
      return &other != &transaction && other.appended.contains(key);
    };
    const bool is_late = bug_ != Bug::trusts_late_locks && has_changed(transaction, key);
    if (is_late || std::ranges::any_of(running_, has_lock)) {
      host.answer_elsewhere(transaction.id, 1);
      transaction.appended.clear();
      return false;
    }
    transaction.appended[key].push_back(transaction.words[at++]);
    return true;
  }

  std::string list_for(const Transaction& reader, const std::string& key) {
    std::string list;
    const bool sees_latest = bug_ == Bug::has_no_snapshots || bug_ == Bug::reads_uncommitted ||
                             reader.appended.contains(key);
    for (const Version& version : lists_[key])
      if (sees_latest || version.commits <= reader.snapshot) list += "," + version.value;
    for (const Transaction& writer : running_) {
      const bool is_visible =
          &writer == &reader ? bug_ != Bug::hides_own_appends : bug_ == Bug::reads_uncommitted;
      if (!is_visible || !writer.appended.contains(key)) continue;
      for (const std::string& value : writer.appended.at(key)) list += "," + value;
    }
    return list.empty() ? "-" : list.substr(1);
  }

  bool has_changed(const Transaction& transaction, const std::string& key) {
    return !lists_[key].empty() && lists_[key].back().commits > transaction.snapshot;
  }

  void commit(Host& host, Transaction& transaction) {
    // A key that the transaction has locked was validated when it was locked.
    const auto is_outdated = [&](const std::string& key) {
      return !transaction.appended.contains(key) && has_changed(transaction, key);
    };
    const bool validates = !transaction.appended.empty() && bug_ != Bug::skips_validation;
    const bool is_refused = validates && std::ranges::any_of(transaction.read, is_outdated);
    std::string record;
    for (const auto& [key, values] : std::exchange(transaction.appended, {}))
      for (const std::string& value : values) record += key + " " + value + " ";
    if (is_refused) return host.answer_elsewhere(transaction.id, 1);
    if (!record.empty()) install(record);
    const bool waits = host.self() == 1 && bug_ != Bug::logs_lazily;
    if (waits && !record.empty()) replicate(host);
    commits_.push_back({transaction.id, transaction.answer, waits ? log_.size() : 0});
  }

  void install(const std::string& record) { apply(log_.emplace_back(record)); }
  void apply(const std::string& record) {
    const std::vector<std::string> pairs = words(record);
    for (std::size_t at = 0; at < pairs.size(); at += 2)
      lists_[pairs[at]].push_back({pairs[at + 1], log_.size()});
  }

  void replicate(Host& host) {
    constexpr std::size_t kWindow = 16;
    if (host.self() != 1) return;
    while (written_ < log_.size()) host.append(log_[written_++]);
    for (Node to = 2; to <= host.members(); ++to)
      for (auto at = held_[to]; at < std::min(log_.size(), held_[to] + kWindow); ++at)
        host.send(to, std::to_string(at) + " " + log_[at]);
  }

  void answer(Host& host) {
    for (; !commits_.empty(); commits_.pop_front()) {
      const Commit& first = commits_.front();
      Node holders = 1;
      for (Node other = 2; other <= host.members(); ++other) holders += held_[other] >= first.needs;
      if (2 * holders <= host.members()) return;
      if (first.answer.empty())
        host.answer_ok(first.id);
      else
        host.answer_value(first.id, first.answer);
    }
  }

  Bug bug_;
  std::vector<std::string> log_;  // a record is "KEY VALUE KEY VALUE ..."
  std::size_t written_ = 0;       // records that went to the disk
  std::map<Node, std::size_t> held_;
  std::map<std::string, std::vector<Version>> lists_;
  std::list<Transaction> running_;
  std::deque<Commit> commits_;
  Duration next_round_{};
};

inline Testing testing() {
  const auto mistake = [](const char* name, const char* about, Bug bug) {
    return Testing::Mistake{name, about, [bug](Testing& changed) {
                              changed.make = [bug] { return std::make_unique<Store>(bug); };
                            }};
  };
  Testing sound{.make = [] { return std::make_unique<Store>(Bug::none); }};
  sound.workload_name = "transactions";
  sound.promises = {"strict_serializable", "keeps_writes"};
  sound.mistakes = {
      mistake("skips_validation", "a commit does not test what it read", Bug::skips_validation),
      mistake("trusts_late_locks", "a key may have changed before it was locked",
              Bug::trusts_late_locks),
      mistake("has_no_snapshots", "each read sees the latest commit", Bug::has_no_snapshots),
      mistake("reads_uncommitted", "reads see running transactions", Bug::reads_uncommitted),
      mistake("hides_own_appends", "reads miss their transaction's appends",
              Bug::hides_own_appends),
      mistake("reads_on_followers", "followers serve readers", Bug::reads_on_followers),
      mistake("logs_lazily", "a commit is confirmed before it is logged", Bug::logs_lazily),
      mistake("replays_twice", "a restart applies the last record twice", Bug::replays_twice),
  };
  return sound;
}

}  // namespace quorate::list_store
