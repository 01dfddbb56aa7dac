// A workload whose requests and answers are lines of text.
//
// To add a workload: derive from this class, as sim/harness/workload/set_fixture.h does, and add a
// row to sim/harness/workload/catalogue.cc. An operation on registers is a row of
// core/base/operations.h.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/workload/workload.h"

namespace quorate::sim::workload {

// Each call gives one of 0 to bound - 1, drawn from the run's seed. Requires 0 < bound <= 2^32.
using Draw = std::function<std::uint64_t(std::uint64_t bound)>;

class TextWorkload : public Workload {
 public:
  // ---- what is asked

  // Called at the start of each run, to reset the state and draw the run's parameters.
  virtual void start(const Draw& /*draw*/, std::uint32_t /*clients*/) {}
  // Returns the next request of `client` (from 0). With `must_write`, it must satisfy is_write().
  virtual std::string next(const Draw& draw, std::uint32_t client, bool must_write) = 0;
  virtual bool is_write(std::string_view /*request*/) const { return true; }
  // Returns "" if `answer` is well-formed for `request`, and otherwise the end of the sentence
  // "expected ...". The functions below see only well-formed answers.
  virtual std::string expected(std::string_view request, std::string_view answer) const = 0;
  // Called when a request succeeds, unless it is a final request.
  virtual void learn(const Operation& /*operation*/) {}

  // ---- the end of a run

  // Returns reads that cover all of the system's data. They are sent one at a time, possibly to
  // every node.
  virtual std::vector<std::string> final_requests(const History& /*history*/) const { return {}; }
  // Returns what to ask after the final request `last` has succeeded, or "" if its data has been
  // read completely. Returning the same request means that the answer lacks a confirmed write;
  // other nodes are then asked for a while.
  virtual std::string follow_up(const History& /*history*/, const Operation& /*last*/) const {
    return {};
  }

  // ---- the checker, which depends on nothing but its arguments and the promises

  // Checks `history`. If `is_whole` is false, the run is not over, so report only violations that
  // no later answer can undo.
  virtual Finding check(const History& history, bool is_whole) const = 0;
  std::vector<Promise> promises() const override { return {{"workload"}}; }

 private:
  void prepare(const Choice& choice, const Demand& demand) final;
  void ask(const Choice& choice, std::uint64_t nth, Wish wish, Request& request) final;
  std::string misfit(const Request& request, const Answer& answer) const final;
  void clear() final;
  void began(const Request& request) final;
  void ended(const Request& request, const Answer& answer, Time at) final;
  std::vector<Request> final_reads() const final;
  Sequel sequel(Request& read, const Answer& answer) const final;
  Finding finding(bool is_whole) const final;
  const char* main_check() const final { return "the workload's check"; }

  std::vector<std::uint64_t> draws_;  // by client
  History history_;
  std::vector<Time> ends_;  // by operation
  std::uint64_t events_ = 0;
};

}  // namespace quorate::sim::workload
