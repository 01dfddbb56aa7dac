// The write load of `stress` and `bench --real`: many connections in one poll loop, each with one
// write in flight.
//
// A write is timed from before its first byte is sent until its answer has been read. It is never
// repeated. A connection that ends is dialed again, at the next address.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/bytes.h"

namespace quorate::cli {

enum class WriteFate : std::uint8_t {
  unanswered,  // neither an answer nor an end of the connection
  ok,
  timeout,  // outcome unknown: the write timed out, or an elected leader was deposed
  refused,  // nothing was done
  lost,     // the connection ended before the answer
};

struct TimedWrite {
  Time asked_at;
  std::uint32_t took_us = 0;
  WriteFate fate = WriteFate::unanswered;

  bool is_answered() const { return fate != WriteFate::unanswered && fate != WriteFate::lost; }
  Time ended_at() const { return asked_at + microseconds(took_us); }
};

struct WriteLoad {
  std::vector<std::string> addresses;  // "host:port"
  int clients = 1;
  Duration timeout;  // the timeout after which a write counts as unanswered

  // Appends the request of write n = 0, 1, ...
  std::function<void(std::uint64_t n, Bytes& to)> encode;
  // Called once for each write. `detail` is the answer, or what happened instead.
  std::function<void(std::uint64_t n, const TimedWrite& write, const std::string& detail)> on_end;
  // Called for what no node may send: an unknown answer, a second one, bytes that are not RESP2.
  std::function<void(const std::string& answer)> on_odd_answer;
  // Called at least every 50 ms. Once it returns false, run() only waits for the writes in flight.
  std::function<bool()> should_continue;
};

// Runs on the calling thread. Throws PosixError, and whatever the callbacks of `load` throw.
void run(const WriteLoad& load);

}  // namespace quorate::cli
