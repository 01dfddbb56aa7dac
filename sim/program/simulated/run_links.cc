#include "sim/program/simulated/run_links.h"

#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// The fault of a client sets in at one of its next messages, so mostly within a request.
constexpr int kDisturbsAtMessageOneIn = 4;
constexpr int kDropsDatagramOneIn = 3;  // as the fault `drop` is specified
// A datagram is late by up to a failover, divided by 1, 2, ... or 512.
constexpr int kLatenessLevels = 10;
constexpr std::uint64_t kDrawsPerDatagram = 8;  // at most, so that no two datagrams share a draw
// Linux grants each socket this much room, even if it lacks memory: the minimum of tcp_wmem.
constexpr std::size_t kGuaranteedRoom = 4096;

Time time_of(const std::map<Party, Time>& times, Party party) {
  const auto found = times.find(party);
  return found == times.end() ? Time() : found->second;
}

std::uint64_t whom_of_link(Party from, Party to) { return whom_of(from) << 16 | whom_of(to); }

}  // namespace

void RunLinks::disturb(Party client, FaultKind how, Duration lasts) {
  disturbances_[client].push_back({how, world_.now() + lasts});
}

void RunLinks::cut_off(NodeId node) {
  constexpr Duration kLongerThanAnyRun = milliseconds(std::int64_t{365} * 86'400'000);
  cut_off_until_[node.value()] = world_.now() + kLongerThanAnyRun;
}

// Called for each message that the client sends or gets.
void RunLinks::count_message(Party client) {
  const auto armed = disturbances_.find(client);
  if (armed == disturbances_.end() || run_.draw(client, kDisturbsAtMessageOneIn) != 0) return;
  const auto due = disturbances_.extract(armed);
  for (const auto [how, until] : due.mapped())
    if (until > world_.now()) begin_disturbance(client, how, until);
}

void RunLinks::begin_disturbance(Party client, FaultKind how, Time until) {
  world_.note({how, client});
  if (how == FaultKind::client_pause)
    processors_.pause_client(client, until);
  else
    cut_off_until_[client] = std::max(time_of(cut_off_until_, client), until);
  run_.record({RecordedRun::Change::Kind::disturbance, world_.now(), client, {}, {}, until});
  if (how == FaultKind::client_crash) run_.events.client_crashed(client);
  trace_.tell(client, (how == FaultKind::client_pause ? "is paused until " : "is cut off until ") +
                          reports::virtual_time(until.us()));
}

std::uint64_t RunLinks::draw_for(Party from, Party to) { return world_.link(from, to).messages++; }

Duration RunLinks::delay(Party from, Party to) {
  const Link& link = world_.link(from, to);
  if (world_.now() < link.slow_until) world_.note({FaultKind::delay, from, to});
  return microseconds(world_.choice().in(world_.settings().network.delay, Purpose::delay,
                                         whom_of_link(from, to), draw_for(from, to)) +
                      (world_.now() < link.slow_until ? link.slow_us : 0));
}

// On an idle link the message may come long after the fault has begun.
Duration RunLinks::hold(Party from, Party to) {
  const Duration by = microseconds(std::exchange(world_.link(from, to).hold_us, 0));
  if (by == Duration() || run_.events.is_ending()) return {};
  world_.note({FaultKind::hold, from, to});
  run_.events.held_message(world_.now() + by);
  trace_.tell(from, "a message to " + run_.kernel.machines.at(to).name + " is held until " +
                        reports::virtual_time((world_.now() + by).us()));
  return by;
}

// One delay for each copy of the datagram that arrives. The datagrams of clients always arrive
// once, so that clients need no retries.
std::vector<Duration> RunLinks::datagram_delays(Party from, Party to) {
  std::vector<Duration> delays{delay(from, to) + hold(from, to)};
  if (is_client(from) || is_client(to)) return delays;
  const Link& link = world_.link(from, to);
  auto drawn = [&, nth = kDrawsPerDatagram * link.messages](std::int64_t bound) mutable {
    return world_.choice().in(Range{0, bound - 1}, Purpose::message_lost, link.whom, nth++);
  };
  if (world_.now() < link.lossy_until && drawn(kDropsDatagramOneIn) == 0) {
    world_.note({FaultKind::drop, from, to});
    return {};
  }
  if (!contains(lossy_, NodeId(from)) || !contains(lossy_, NodeId(to)) || run_.events.is_ending())
    return delays;
  has_lossy_datagrams_ = true;
  const auto later = [&](const char* how) {
    const Duration by = microseconds(1 + drawn(failover_.us() >> drawn(kLatenessLevels)));
    if (trace_.is_traced)
      trace_.note(from,
                  "a datagram to " + run_.kernel.machines.at(to).name + how +
                      reports::virtual_time(by.us()),
                  Topic::routine);
    return delays.front() + by;
  };
  const NetworkSpec& network = world_.settings().network;
  if (drawn(100) < network.lost_percent) return {};
  if (drawn(100) < network.late_percent) delays.front() = later(" will be late by ");
  if (drawn(100) < network.twice_percent) delays.push_back(later(" will come again after "));
  return delays;
}

Time RunLinks::blocked_until(Party from, Party to) const {
  if (from == to) return {};
  const auto side_of = [this](Party party) {
    const auto home = homes_.find(party);
    return home == homes_.end() ? party : home->second;
  };
  const Time until = world_.link(side_of(from), side_of(to)).blocked_until;
  if (world_.now() < until) world_.note({FaultKind::partition, side_of(from), side_of(to)});
  return run_.in_kernel(
      std::max({until, time_of(cut_off_until_, from), time_of(cut_off_until_, to)}));
}

// Clients belong to the test, and so need not handle this error.
bool RunLinks::detects_dead_host(Party from, Party to) const {
  return !is_client(from) &&
         world_.choice().percent(world_.settings().network.unreachable_percent,
                                 Purpose::host_unreachable, whom_of_link(from, to), 0);
}

std::size_t RunLinks::segment_bytes() const {
  return static_cast<std::size_t>(world_.settings().network.segment_bytes);
}

std::size_t RunLinks::segment_bounds_in(std::size_t size) const {
  return segment_bytes() == 0 || size == 0 ? 0 : (size - 1) / segment_bytes();
}

// The segments of a large write arrive in two batches, which is enough for a short read.
std::size_t RunLinks::split(Party from, Party to, std::size_t size) {
  const std::uint64_t whom = whom_of_link(from, to), nth = draw_for(from, to);
  const Choice& choice = world_.choice();
  if (choice.percent(world_.settings().network.split_percent, Purpose::message_fate, whom, nth))
    return choice.below(size, Purpose::split_at, whom, nth);
  const std::size_t bounds = segment_bounds_in(size);
  return bounds == 0 ? 0
                     : (1 + choice.below(bounds, Purpose::split_at, whom, nth)) * segment_bytes();
}

// A write that fits one segment is torn only if the scenario lets such writes arrive in pieces.
std::size_t RunLinks::tear(Party from, Party to, std::size_t size, std::size_t in_flight) {
  Triggers& triggers = world_.triggers();
  if (!triggers.has_moments() || is_client(from) || is_client(to)) return 0;
  const std::size_t bounds = segment_bounds_in(size);
  if (bounds == 0 && world_.settings().network.split_percent == 0) return 0;
  const std::size_t fired = triggers.fired().size();
  triggers.moment(NodeId(from), Moment::sending);
  triggers.moment(NodeId(to), Moment::receiving);
  if (in_flight > segment_bytes()) triggers.moment(NodeId(to), Moment::receiving_bulk);
  if (triggers.fired().size() == fired) return 0;
  const auto up_to = [&](std::size_t most) {
    return 1 + world_.choice().below(most, Purpose::split_at, whom_of_link(from, to),
                                     draw_for(from, to));
  };
  return bounds > 0 ? up_to(bounds) * segment_bytes() : up_to(size - 1);
}

std::size_t RunLinks::takes(Party from, Party to, std::size_t size, std::size_t queued) {
  const std::uint64_t whom = whom_of_link(from, to), nth = draw_for(from, to);
  const Choice& choice = world_.choice();
  // Without segments any write may be short: stored failures repeat only with those draws.
  const std::size_t room = segment_bytes() > 0 ? kGuaranteedRoom : 0;
  const std::size_t least = queued < room ? room - queued : 1;
  if (size <= least || !choice.percent(world_.settings().network.short_write_percent,
                                       Purpose::program_sends, whom, nth))
    return size;
  const std::size_t taken = least + choice.below(size - least, Purpose::split_at, whom, nth);
  if (trace_.is_traced)
    trace_.note(
        from,
        "a socket takes only " + std::to_string(taken) + " of " + std::to_string(size) + " bytes",
        Topic::routine);
  return taken;
}

bool RunLinks::transmit(Party from, Party to, std::string& bytes) {
  if (!disturbances_.empty()) count_message(is_client(from) ? from : to);
  if (is_client(from) || is_client(to) || !world_.triggers().has_corruptions()) return false;
  Stream stream;
  stream.bytes.append(as_bytes(bytes));
  stream.written = bytes.size();
  const bool is_damaged =
      world_.triggers().corrupt(NodeId(from), NodeId(to), stream, 0, [&](const auto&) {
        return ByteRange{0, bytes.size()};
      });
  bytes = as_text(stream.bytes.bytes());
  return is_damaged;
}

}  // namespace quorate::sim::program
