// The search for an order of operations that a model allows.
//
// This is the search of search.h, without the shortcuts that only registers allow. It tries each
// operation that may come next. It memoizes each configuration: the state, the next end event, and
// the set of placed operations. Three rules prune the search:
//
// 1. Among open operations with the same request and answer, only the one that ends first is tried.
//    In any order that uses another, the two can be swapped.
// 2. An optional operation (one that need not have happened) is not tried where it changes nothing.
// 3. A configuration is skipped if an earlier one differs from it only in having more optional
//    operations left (memo.h).
//
// An answer that reveals much of the state soon rules out a wrong order. After many that reveal
// nothing ("OK"), the number of orders grows exponentially, so the search has limits.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/text_numbers.h"
#include "sim/harness/linear/memo.h"
#include "sim/harness/linear/model.h"
#include "sim/harness/linear/problem.h"

namespace quorate::sim::linear {

class ModelSearch {
 public:
  ModelSearch(const Model& model, const ModelHistory& history, std::uint64_t most_bytes)
      : model_(model), history_(history), most_bytes_(most_bytes) {}

  // Searches for an order of `events`, which concern one object. `takes` has an entry for each
  // operation of the history. `looks_ahead` enables Model::may_answer_later(), which gives the same
  // verdict sooner.
  Outcome run(std::span<const Event> events, std::span<const Take> takes, std::uint64_t most_tries,
              bool looks_ahead = true);
  std::uint64_t tries() const { return tries_; }
  // Sets the order of requests that is tried first. The strings must outlive the calls of run().
  void set_likely(std::vector<const std::string*> order) { likely_ = std::move(order); }

  // After run() has returned not_linearizable: the index in `events` up to which the history
  // already has no valid order. That event is the end of an operation.
  std::uint32_t stuck_at() const { return events_[furthest_].event; }
  // Returns the object's possible states at stuck_at(). Requires a run() without `looks_ahead`.
  std::vector<std::string> stuck_in() const;

 private:
  static constexpr std::size_t kMostStates = 4;     // the most states that stuck_in() returns
  static constexpr std::size_t kBytesOfATry = 256;  // this many bytes of state cost an extra try

  struct Op {
    OpId id = 0;
    std::uint32_t slot = 0;
    std::uint32_t begin = 0;       // an index into events_
    std::uint32_t end = kNone;     // an index into events_
    std::uint32_t before = kNone;  // the previous operation in the same slot
    std::uint32_t kind = 0;        // equal for operations with the same request and answer
    const std::string* answer = nullptr;
    bool must = false;
    bool is_in_likely = false;
  };
  struct Passing {
    std::uint32_t op = 0;  // in ops_
    bool is_end = false;
    std::uint32_t event = 0;  // an index into the `events` of run()
  };
  struct Move {
    std::uint32_t op = 0;
    std::uint32_t state = 0;  // the state after the move
    // The order in which moves are tried. An operation that changes nothing comes first: it does no
    // harm now, and may be wrong later. Moves of equal rank are tried in the order of their ends,
    // and operations that never ended come last.
    enum class Turn : std::uint8_t { looks, likely, next, passes, other } turn = Turn::other;
  };
  struct Frame {
    std::uint32_t number = 0;  // the number of the frame's configuration in the memo
    std::uint32_t first_move = 0;
    std::uint32_t next_move = 0;
    std::uint32_t likely_at = 0;
  };

  void build(std::span<const Event> events, std::span<const Take> takes);
  bool arrive();
  bool go_on();
  void find_moves();
  void offer(std::uint32_t op);
  Move::Turn turn_of(std::uint32_t op, bool looks) const;
  bool is_likely(const Op& op) const {
    return likely_at_ < likely_.size() &&
           *likely_[likely_at_] == history_.operations[op.id].request;
  }
  // Returns whether `one` ends before `other`. If neither ends, compares their beginnings.
  bool is_before(std::uint32_t one, std::uint32_t other) const {
    return ops_[one].end != ops_[other].end ? ops_[one].end < ops_[other].end : one < other;
  }
  bool is_lost(const std::string& state, std::uint32_t after);
  bool rules_out(std::uint32_t op, const std::string& state, std::uint32_t after);
  void make(const Move& move);
  void go_back_to(std::uint32_t number);
  bool is_set(std::size_t half, const Op& op) const {
    return (masks_[half * words_ + op.slot / 64] >> (op.slot % 64) & 1U) != 0;
  }
  void set(std::size_t half, const Op& op, bool on);

  const Model& model_;
  const ModelHistory& history_;
  const std::uint64_t most_bytes_;

  std::vector<Op> ops_;
  std::vector<Passing> events_;
  std::vector<const std::string*> likely_;
  std::uint32_t likely_at_ = 0;  // how many requests of `likely_` have been placed
  TextNumbers kinds_;
  std::vector<std::uint32_t> free_;  // unused slots
  std::size_t slots_ = 0;

  // Where the search is: before events_[at_], with these open operations left to place.
  std::uint32_t at_ = 0;
  std::uint32_t state_ = 0;  // an index into states_
  std::size_t words_ = 1;
  std::vector<std::uint64_t> masks_;    // bits by slot: must be placed, then may be placed
  std::vector<std::uint32_t> holders_;  // by slot: its last operation before at_

  TextNumbers states_;
  std::uint64_t state_bytes_ = 0;
  Memo memo_;
  std::vector<Frame> frames_;
  std::vector<Move> moves_;
  std::uint64_t tries_ = 0;
  bool looks_ahead_ = true;
  std::uint32_t furthest_ = 0;  // the latest end event at which an order has failed
  std::vector<std::uint32_t> furthest_states_;
  std::uint32_t blamed_ = kNone;  // the operation whose answer last ruled out a state

  // Scratch space of find_moves().
  std::vector<std::uint32_t> candidates_;
  std::vector<std::uint32_t> offered_;  // by kind: an index into candidates_
};

}  // namespace quorate::sim::linear
