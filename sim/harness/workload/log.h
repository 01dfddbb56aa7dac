// The workload `log`: clients send unique values to topics, and poll what the topics hold.
//
//   send TOPIC VALUE     is answered by OFFSET
//   poll TOPIC OFFSET    is answered by OFFSET:VALUE ..., some of the entries from that offset on
//
// Offsets may have gaps, so only an offset that some answer shows counts as skipped or lost.
//
// A poll may be stale. These rules are always checked:
// - An offset has only one value, and a value has only one offset.
// - The confirmed sends of one client to one topic get increasing offsets.
// - A poll returns a value only if it was sent to that topic, and that send has not failed.
// - The offsets in a poll increase from the one asked for, and skip none that an answer has shown.
// - The final polls find every value that was ever confirmed or polled.
#pragma once

#include "sim/harness/workload/text_workload.h"

namespace quorate::sim::workload {

class Log final : public TextWorkload {
 public:
  void start(const Draw& draw, std::uint32_t clients) override;
  std::string next(const Draw& draw, std::uint32_t client, bool must_write) override;
  bool is_write(std::string_view request) const override { return request.starts_with("send "); }
  std::string expected(std::string_view request, std::string_view answer) const override;
  void learn(const Operation& operation) override;
  std::vector<std::string> final_requests(const History& history) const override;
  std::string follow_up(const History& history, const Operation& last) const override;
  // Requires that no value is sent twice to one topic. A whole history is undecided if no poll
  // has returned some confirmed value, and none proves its loss.
  Finding check(const History& history, bool is_whole) const override;
  std::vector<Promise> promises() const override;
  bool tests(const Promise& promise, const Request& request, const Answer& answer) const override;

 private:
  std::uint64_t topics_ = 1;
  std::uint64_t poll_percent_ = 0;
  std::uint64_t senders_ = 0;  // the number of clients that send; the others only poll
  std::uint64_t last_value_ = 0;
  std::vector<std::vector<std::uint64_t>> next_offsets_;  // by client and topic
};

}  // namespace quorate::sim::workload
