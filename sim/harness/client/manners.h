// How the clients of a kind of node behave: whom they ask, how long they wait, what they retry.
#pragma once

#include <quorate/units.h>

#include <cstdint>

#include "core/base/ids.h"

namespace quorate::sim {

enum class Retry : std::uint8_t {
  never,         // each request is sent only once
  if_harmless,   // reads are retried, and writes that certainly had no effect
  with_session,  // all requests are retried; (session, sequence) makes a write take effect once
};

struct Manners {
  Retry retry = Retry::never;
  NodeId only_node = {};     // none: any node may be asked
  bool takes_turns = false;  // a client sends each write to the next node first
  // A client gives up on a request after the write timeout plus this time.
  Duration patience = milliseconds(3000);
  // The wait before a client dials again. It doubles each time, up to `longest_pause`, until a
  // request succeeds.
  Duration pause = milliseconds(20);
  Duration longest_pause = pause;
  Duration after_failure = {};  // the minimum wait after a failed request
  // The minimum wait between the requests of a read-only client, while others write.
  Duration between_looks = milliseconds(30);
  Duration between_tests = milliseconds(2);  // the wait between two tests of an old leader
  // Some clients occasionally idle on their connection, for up to 4 * `idle`.
  Duration idle = {};
  // Early writes that fail before any is confirmed do not count towards a client's share.
  bool awaits_start = false;
  // The client abandons a try after the write timeout. For nodes that never time out a request.
  bool times_tries = false;
  // For nodes that do time out requests: if one is still silent this long after its timeout should
  // have arrived, the client tries another. Zero: it waits for as long as its patience lasts.
  Duration leaves_silent_after = {};
  bool has_hasty = false;  // some clients time out after a quarter of the write timeout
  // After the end of the faults, each try that times out doubles the timeout. For slow nodes.
  bool doubles_timeout = false;
  bool follows_hints = false;  // the client follows answers such as "NOTLEADER ask node 2"
  // If the workload has reads, every third client only reads. Such a client never blocks on a
  // write, so it stays with a leader that has lost its majority, and is the first to reach a new
  // leader.
  bool has_readers = false;
  // After a write without an answer the client reads: another write would hide what a crash has
  // lost.
  bool reads_after_loss = false;
  // Each slot of a client's pipeline has its own session, so that a session has one write open.
  bool has_session_per_place = false;
};

}  // namespace quorate::sim
