// Generates scenarios as people write them: round numbers, a few requests, long pauses, and one to
// three faults. A small model predicts their answers and times from the manual alone, and shares no
// code with the store or its checks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "core/base/mix.h"

namespace quorate::sim {

class PlainScenario {
 public:
  using Json = nlohmann::json;

  explicit PlainScenario(std::uint64_t seed) : state_(mix(seed)) {
    file_["seed"] = seed;
    draw_cluster();
    draw_faults();
    one_of({true, true, false}) ? draw_operations() : draw_writes();
    file_["expect"]["ok"] = {{"min", sure_}, {"max", requests_ - hopeless_}};
    if (has_sure_write_) file_["expect"]["write_ms"] = {{"min", fastest()}, {"max", slowest_}};
  }

  // The scenario, with all that the model expects.
  const Json& right() const { return file_; }

  // Returns copies of it, in each of which one expectation is just wrong.
  std::vector<Json> wrong() const {
    std::vector<Json> all;
    if (sure_ > 0) all.emplace_back(file_)["expect"]["ok"] = sure_ - 1;
    // One more than all drawn writes is what the files of old releases have.
    if (hopeless_ > 0 || !wrong_operations_.empty())
      all.emplace_back(file_)["expect"]["ok"] = requests_ - hopeless_ + 1;
    for (const auto& [index, operation] : wrong_operations_)
      all.emplace_back(file_)["workload"]["operations"][index] = operation;
    if (has_sure_write_ && fastest() > 0)
      all.emplace_back(file_)["expect"]["write_ms"] = {{"min", 0}, {"max", fastest() - 1}};
    for (const auto& [index, wait] : waits_) {  // That write fails, or takes longer.
      Json& file = all.emplace_back(file_);
      file["workload"]["operations"][index]["expect"] = "ok";
      file["expect"]["write_ms"] = {{"min", 0}, {"max", wait - 1}};
    }
    return all;
  }

  int requests() const { return requests_; }
  int sure_requests() const { return sure_; }
  int hopeless_requests() const { return hopeless_; }
  int waiting_writes() const { return static_cast<int>(waits_.size()); }

 private:
  // All times are in milliseconds.
  static constexpr int kForever = 1'000'000;
  // A fixed leader that runs has answered by then: one timeout for its start, and one for a quorum.
  static constexpr int kPromptly = 2 * 300;
  static constexpr int kPatience = 3'600;  // a client has given up by then
  static constexpr int kRejoin = 1'000;    // a node that is back has caught up by then
  static constexpr int kHandshake = 20;    // at most; `write_ms` need not include it
  static constexpr int kElected = -1;      // in place of a node: the leader of that moment

  // A time in which a node takes no part. With a fixed leader, node 0 is that leader.
  struct Outage {
    int node, from, until;
  };
  enum class Fate { succeeds, times_out, fails, open };

  template <class Value>
  Value one_of(std::initializer_list<Value> values) {
    return values.begin()[mix(++state_) % values.size()];
  }

  // ---- the model

  // Returns until when the outage may keep its node from serving (guarantees B2b and L1). A first
  // start may wait for any node, and then for each that has gone down meanwhile.
  int end_of(const Outage& outage) const {
    int end = outage.until;
    if (misses_first_start())
      for (const Outage& other : outages_) end = std::max(end, other.until);
    return end + kRejoin;
  }

  bool misses_first_start() const { return std::ranges::count(outages_, 0, &Outage::from) > 0; }

  bool first_start_needs_all() const { return elects_ || (nodes_ - 1) / 2 + 1 >= quorum_; }

  bool quorum_is_up(int from, int until) const {
    int up = nodes_;
    for (const Outage& outage : outages_) {
      if (outage.from > until || end_of(outage) <= from) continue;
      if (outage.from == 0 && first_start_needs_all()) return false;
      if (!elects_ && outage.node == 0) return false;
      --up;
    }
    return up >= quorum_;
  }

  bool quorum_is_down(int from, int until) const {
    int up = nodes_;
    for (const Outage& outage : outages_) {
      if (outage.node == kElected) return false;  // Another fault may hit the same node in vain.
      if (outage.from > from || outage.until <= until) continue;
      if (!elects_ && outage.node == 0) return true;
      --up;
    }
    return up < quorum_;
  }

  // A write goes to the leader, to a follower, and back.
  int fastest() const { return 4 * delay_; }

  // Returns the least time for which a write lacks a quorum, if it begins in [earliest, latest].
  int wait_for_quorum(int earliest, int latest) const {
    int wait = 0;
    for (const Outage& outage : outages_)
      if (outage.until < kForever && quorum_is_down(earliest, outage.until - 1))
        wait = std::max(wait, outage.until - latest - kHandshake);
    return wait;
  }

  // Predicts the client's next request, which begins between `earliest` and `latest_`.
  Fate predict(int earliest, bool is_write) {
    const bool leader_answers = !elects_ && std::ranges::count(outages_, 0, &Outage::node) == 0;
    latest_ = std::max(latest_, earliest);
    const bool is_prompt =
        leader_answers || (!elects_ && quorum_is_up(earliest, latest_ + kPromptly));
    const int longest = is_prompt ? kPromptly : kPatience;
    latest_ += longest;
    if (is_write) slowest_ = std::max(slowest_, longest);
    ++requests_;
    if (quorum_is_up(earliest, latest_)) {
      ++sure_;
      has_sure_write_ |= is_write;
      return Fate::succeeds;
    }
    // A fixed leader answers reads by itself.
    if (!quorum_is_down(earliest, latest_) || !(is_write || elects_)) return Fate::open;
    ++hopeless_;
    return leader_answers ? Fate::times_out : Fate::fails;
  }

  // ---- the file

  void draw_cluster() {
    elects_ = one_of({false, true});
    nodes_ = elects_ ? one_of({3, 3, 3, 4, 5, 5}) : one_of({2, 3, 3, 4, 5, 5});
    quorum_ = nodes_ / 2 + 1;
    Json& cluster = file_["cluster"];
    if (elects_) {
      file_["profile"] = "replicated_log";
      cluster = {{"nodes", nodes_}, {"election", one_of({"most_up_to_date", "adopt"})}};
    } else {
      cluster = {{"followers", nodes_ - 1},
                 {"quorum", one_of({"followers_majority", "majority_of_all"})}};
      if (cluster["quorum"] == "followers_majority") quorum_ = 1 + (nodes_ - 1) / 2 + 1;
    }
    if (one_of({true, false, false})) file_["network"]["delay_ms"] = delay_ = one_of({1, 2, 5});
  }

  std::string name_of(int node) const {
    if (node == kElected || (!elects_ && node == 0)) return "leader";
    return elects_ ? "node-" + std::to_string(node + 1) : "follower-" + std::to_string(node);
  }

  // Each fault names another node.
  void draw_faults() {
    const int first = one_of({0, 1, 1, 2, 3}), count = std::min(nodes_, one_of({1, 2, 2, 3}));
    for (int nth = 0; nth < count; ++nth) {
      const int node =
          elects_ && one_of({true, false, false, false}) ? kElected : (first + nth) % nodes_;
      const std::string kind = one_of({"crash", "crash", "crash", "stop", "partition", "partition",
                                       "black_hole", "pause", "delay", "cut"});
      const int at = one_of({0, 1000, 1000, 2000, 3000, 5000});
      int lasts = one_of({100, 500, 1000, 2000, 5000, 10'000});
      Json fault{{"fault", kind}, {"node", name_of(node)}, {"at_ms", at}};
      if (kind == "crash" || kind == "stop") {
        lasts = one_of({lasts, kForever});
        if (lasts < kForever) fault["restart_after_ms"] = lasts;
      } else if (kind != "cut") {
        fault["for_ms"] = lasts;
      }
      if (kind == "crash") fault["kills"] = one_of({false, true});
      if (kind == "delay") fault["by_ms"] = one_of({5, 10, 20});
      if (kind != "delay" && kind != "cut") outages_.push_back({node, at, at + lasts});
      file_["faults"].push_back(fault);
    }
  }

  void draw_writes() {
    const int writes = one_of({1, 3, 5, 10}), think = one_of({0, 100, 500, 1000});
    file_["workload"] = {{"writes", writes}, {"think_ms", think}};
    // The client pauses after each answer, whatever that is.
    for (int nth = 0; nth < writes; ++nth, latest_ += think) predict(nth * think, true);
  }

  void draw_operations() {
    int at = one_of({100, 500, 500, 1500});
    for (int left = one_of({2, 3, 4, 5}); left > 0; --left, at += one_of({500, 1000, 2000, 5000}))
      add_operation(at, requests_ == 0 || one_of({false, true}));
  }

  void add_operation(int at, bool is_write) {
    const std::string key = one_of({"x", "x", "y"}), value = std::to_string(requests_);
    Json right{{"at_ms", at}, {"op", is_write ? "set" : "get"}, {"key", key}};
    if (is_write) right["value"] = value;
    Json wrong = right;
    const int wait = is_write ? wait_for_quorum(at, std::max(at, latest_)) : 0;
    const Fate fate = predict(at, is_write);
    if (fate == Fate::times_out) right["expect"] = "timeout";
    if (fate != Fate::succeeds) {
      wrong["expect"] = "ok";
      if (is_write) unsure_keys_.insert(key);
    } else if (is_write || unsure_keys_.contains(key)) {
      right["expect"] = "ok";
      wrong["expect"] = "timeout";
      if (is_write) values_[key] = value;
    } else if (values_.contains(key)) {
      right["returns"] = values_[key];
      wrong["returns"] = std::to_string(std::stoi(values_[key]) - 1);
    } else {
      right["expect"] = "not_found";
      wrong["returns"] = "0";
    }
    Json& operations = file_["workload"]["operations"];
    if (fate != Fate::open) wrong_operations_[operations.size()] = wrong;
    if (fate == Fate::open && wait > 0) waits_[operations.size()] = wait;
    operations.push_back(right);
  }

  std::uint64_t state_;
  Json file_;
  bool elects_ = false;
  int nodes_ = 0, quorum_ = 0;
  int delay_ = 0;  // of a message, rounded down
  std::vector<Outage> outages_;
  int latest_ = 0;  // when the client is done with its requests so far, at the latest
  int requests_ = 0, sure_ = 0, hopeless_ = 0;
  bool has_sure_write_ = false;
  int slowest_ = 0;                   // no write takes longer
  std::map<std::size_t, int> waits_;  // for a quorum, by the index of the write
  std::map<std::string, std::string> values_;
  std::set<std::string> unsure_keys_;  // written with an unknown outcome
  std::map<std::size_t, Json> wrong_operations_;
};

}  // namespace quorate::sim
