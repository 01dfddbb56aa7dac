#include "sim/guest/draw_replicas.h"

#include <map>
#include <sstream>
#include <utility>

#include "core/replica/replica_frame.h"
#include "sim/guest/guest_nodes.h"
#include "sim/guest/guest_run.h"
#include "sim/process/workers.h"
#include "sim/search/picture.h"
#include "sim/search/run.h"

namespace quorate::sim {

namespace {

std::size_t size_of_replica_frame(ByteSpan bytes) {
  ReplicaFrame frame;
  const ReplicaFrameScan scan = scan_replica_frame(bytes, 0, frame);
  if (scan == ReplicaFrameScan::incomplete) return 0;
  return scan == ReplicaFrameScan::whole ? frame.size : bytes.size();
}

// A Server's framing is unknown, so what it writes in one turn is one arrow.
std::size_t size_of_all(ByteSpan bytes) { return bytes.size(); }

std::string draw(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                 Depiction how) {
  GuestNodes nodes(testing);
  nodes.set_notes(&how.notes);
  const bool is_framed = !testing.make_server;
  std::map<std::pair<Party, Party>, std::string> last_on_link;
  how.size_of = is_framed ? size_of_replica_frame : size_of_all;
  how.words = [&](Party from, Party to, ByteSpan bytes) -> MessageWords {
    if (is_client(from) || is_client(to)) return message_words(from, to, bytes);
    ReplicaFrame frame{.body = bytes};
    if (is_framed && scan_replica_frame(bytes, 0, frame) != ReplicaFrameScan::whole)
      return {.text = "a damaged frame", .is_damaged = true};
    if (frame.kind == ReplicaFrameKind::hello) return {.text = "hello", .is_routine = true};
    const std::string text = nodes.explain(NodeId(from), as_text(frame.body));
    // A message that repeats the one before it is taken for a heartbeat.
    return {.text = text, .is_routine = std::exchange(last_on_link[{from, to}], text) == text};
  };
  Runner runner(nodes.kind());
  std::ostringstream svg;
  reports::write_svg(svg, picture_of(runner, scenario, seed, sound_rules(), how));
  return svg.str();
}

}  // namespace

std::optional<std::string> draw_replicas(const Testing& testing, const Scenario& scenario,
                                         std::uint64_t seed) {
  const auto run = play_one([&] { return run_replicas(testing, scenario, seed).encoded(); });
  if (!run) return {};
  Depiction how;
  how.violated = result_of(*run).violated;
  // The turn in which a process dies can't be played by the one that draws.
  if (how.violated) how.until = how.violated->at + microseconds(run->death ? 0 : 1);
  const auto drawn = play_one([&] { return draw(testing, scenario, seed, how); });
  if (!drawn || drawn->death) return {};
  return drawn->answer;
}

}  // namespace quorate::sim
