#include "sim/harness/workload/text_workload.h"

namespace quorate::sim::workload {

namespace {

Request request_of(const TextWorkload& workload, std::string line, Request request = {}) {
  const bool writes = workload.is_write(line);
  request.set_line(std::move(line), writes);
  request.is_asked_once = true;
  return request;
}

}  // namespace

void TextWorkload::prepare(const Choice& choice, const Demand& demand) {
  std::uint64_t nth = 0;
  start([&](std::uint64_t bound) { return choice.below(bound, Purpose::workload_shape, 0, nth++); },
        demand.clients);
  draws_.assign(demand.clients, 0);
}

void TextWorkload::ask(const Choice& choice, std::uint64_t /*nth*/, Wish wish, Request& request) {
  const auto draw = [&](std::uint64_t bound) {
    return choice.below(bound, Purpose::client_kind, request.client, draws_[request.client]++);
  };
  const bool must_write = wish == Wish::write || wish == Wish::probe;
  request = request_of(*this, next(draw, request.client, must_write), request);
}

std::string TextWorkload::misfit(const Request& request, const Answer& answer) const {
  return expected(request.value, answer.line());
}

void TextWorkload::clear() {
  history_.clear();
  ends_.clear();
  events_ = 0;
}

void TextWorkload::began(const Request& request) {
  // The run goes on, so what the final reads have found may still be lost.
  for (auto last = history_.rbegin();
       !request.is_final && last != history_.rend() && last->is_final; ++last)
    last->is_final = false;
  ends_.push_back(request.began_at);
  history_.push_back({.client = request.client + 1,
                      .request = request.value,
                      .is_final = request.is_final,
                      .began = events_++,
                      .began_us = request.began_at.us()});
}

void TextWorkload::ended(const Request& request, const Answer& answer, Time at) {
  ends_[request.number] = at;
  Operation& operation = history_[request.number];
  operation.node = request.node.value();
  operation.ended = events_++;
  if (answer.outcome == Outcome::error) operation.fate = Fate::failed;
  if (answer.outcome != Outcome::ok || !misfit(request, answer).empty()) return;
  operation.fate = Fate::ok;
  operation.answer = answer.line();
  if (!operation.is_final) learn(operation);
}

std::vector<Request> TextWorkload::final_reads() const {
  std::vector<Request> reads;
  for (std::string& line : final_requests(history_))
    reads.push_back(request_of(*this, std::move(line)));
  return reads;
}

Sequel TextWorkload::sequel(Request& read, const Answer& /*answer*/) const {
  std::string line = follow_up(history_, history_[read.number]);
  if (line.empty()) return Sequel::none;
  if (line == read.value) return Sequel::again;
  read = request_of(*this, std::move(line));
  return Sequel::more;
}

Finding TextWorkload::finding(bool is_whole) const {
  Finding found = check(history_, is_whole);
  found.at = last_of(found.operations, ends_);
  if (found.operations.empty() && !ends_.empty()) found.at = std::ranges::max(ends_);
  return found;
}

}  // namespace quorate::sim::workload
