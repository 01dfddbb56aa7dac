#include "sim/store/nodes/store_servers.h"

#include <algorithm>
#include <optional>
#include <typeinfo>
#include <utility>

#include "core/log/record_codec.h"
#include "core/log/record_format.h"
#include "core/protocol/cluster_number.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim {

namespace {

// The bytes of a frame among which one is to be damaged.
struct Target {
  std::size_t begin = 0;
  std::size_t size = 0;
  Lsn record;
};

std::optional<Target> target_in(const TappedFrame& frame, const ArmedCorruption& armed) {
  if (armed.part == CorruptPart::forward || armed.part == CorruptPart::repair) {
    const bool fits = armed.part == CorruptPart::repair ? frame.kind == TappedKind::give
                                                        : frame.kind == TappedKind::forward ||
                                                              frame.kind == TappedKind::forwarded;
    if (!fits || frame.bytes.size() == frame.head_bytes) return {};
    return Target{frame.head_bytes, frame.bytes.size() - frame.head_bytes, Lsn()};
  }
  if (armed.part == CorruptPart::ack &&
      (frame.kind != TappedKind::ack || (!armed.lsn.is_none() && armed.lsn != frame.lsn)))
    return {};
  if (armed.part != CorruptPart::record) return Target{0, frame.head_bytes, Lsn()};
  const bool is_chunk = frame.kind == TappedKind::chunk && armed.lsn.is_none();
  if (frame.kind != TappedKind::ship && !is_chunk) return {};
  const Lsn lsn = armed.lsn.is_none() ? frame.lsn.next() : armed.lsn;
  if (lsn <= frame.lsn || lsn.value() > frame.lsn.value() + frame.records) return {};
  // A node with a mistake may send garbage, so no length is trusted.
  Target record{frame.head_bytes, 0, frame.lsn};
  while (record.record < lsn) {
    record.begin += record.size;
    const ByteSpan rest = frame.bytes.subspan(record.begin);
    if (rest.size() < record_format::kFixed) return {};
    record.size = claimed_size(rest);
    if (record.size > rest.size()) return {};
    record.record = record.record.next();
  }
  return record;
}

std::optional<Moment> moment_in(const Fact& fact) {
  switch (fact.kind) {
    case FactKind::quorum_reached: return Moment::commit;
    case FactKind::elected: return Moment::election;
    case FactKind::log_cut: return Moment::truncation;
    case FactKind::snapshot_taken: return Moment::snapshot;
    case FactKind::snapshot_wanted: return Moment::transfer;
    case FactKind::snapshot_installed: return Moment::install;
    case FactKind::started: return Moment::start;
    case FactKind::fell_behind: return Moment::repair;
    case FactKind::doubt_begun:
      if (static_cast<TailLoss>(fact.a) == TailLoss::unknown && fact.lsn.is_none()) return {};
      return Moment::repair;
    default: return {};
  }
}

[[gnu::noinline]] void fire_moments(Triggers& triggers, NodeId node, const Facts& facts) {
  for (const Fact& fact : facts)
    if (const std::optional<Moment> did = moment_in(fact))
      triggers.moment(node, *did, Lsn(), fact.lsn);
}

}  // namespace

void StoreServers::reset(const StoreSettings& settings, const Rules& rules, StoreObserver& observer,
                         WorldSettings& world) {
  world.nodes = settings.node.members;
  world.gathers = settings.gathers;
  world.most_timers_in_a_row = 10'000;
  rules_ = &rules;
  observer_ = &observer;
  common_ = settings.node;
  common_.cluster = cluster_number(common_);
  common_.asserts_invariants = &rules == &sound_rules() && !settings.defers_assertions;
  defers_assertions_ = settings.defers_assertions;
  failed_assertion_.reset();
  largest_file_ = ByteCount();
  base_ = settings.base;
  hides_damage_ = settings.hides_damage;
  foreign_ = 0;
  next_folders_.clear();
  nodes_.assign(world.nodes, {common_});
  const Choice choice(world.seed);
  for (std::uint32_t n = 0; n < world.nodes; ++n) {
    NodeConfig& config = nodes_[n].config;
    config.id = NodeId(n + 1);
    config.election_timeout =
        milliseconds(choice.in(settings.election_timeout_ms, Purpose::election_timeout, n, 0));
    if (n < settings.stands_after.size()) config.stands_after = settings.stands_after[n];
  }
  said_.clear();
}

void StoreServers::will_start(const World& world, NodeId node) {
  nodes_[node.value() - 1].log_bytes = world.disk(node).size();
}

HeldServer StoreServers::make(const ServerSettings& settings) {
  Member& member = nodes_[settings.id.value() - 1];
  foreign_ &= ~bit(settings.id);
  if (auto folder = next_folders_.extract(settings.id)) {
    foreign_ |= bit(settings.id);
    NodeConfig config = member.config;
    config.asserts_invariants |= defers_assertions_;  // No check looks into such a node.
    return std::make_unique<ForeignMember>(config, *rules_, std::move(folder.mapped()));
  }
  const Start start = member.folder.open(member.config, member.log_bytes, settings.seed);
  ++member.starts;
  return std::make_unique<Driver>(start, *rules_);
}

// A failed sync has dropped bytes that a later one does not bring back. A real node reads past
// them at its start, so its mark never covers them.
void StoreServers::synced(const World& world, NodeId node) {
  const Driver* const driver = driver_of(world, node);
  if (driver != nullptr && !world.disk(node).lost) folder(node).store_mark(driver->sync_mark());
}

// ---- turns

void StoreServers::will_call(const World& world, NodeId node) {
  constexpr ByteCount kSmallFile{4 << 20};  // Even a recovery of it takes only milliseconds.
  if (before_call) [[unlikely]]
    before_call();
  largest_file_ = std::max(largest_file_, world.disk(node).size());
  CallSite& site = *call_site;
  site.node = node.value();
  site.at_us = world.now().us();
  site.is_brief = largest_file_ <= kSmallFile;
  ++site.slices;
}

void StoreServers::collect_assertion(const World& world, NodeId node) {
  const Node* const running = running_node(world, node);
  if (running == nullptr || running->failed_assertion().empty()) return;
  if (defers_assertions_ && !failed_assertion_)
    failed_assertion_ = {node, running->failed_assertion(), world.now(), world.happenings()};
}

// A ForeignMember takes each event in a turn of its own.
void StoreServers::begin_gathering(Server& server, Env& env) {
  if (typeid(server) == typeid(Driver)) static_cast<Driver&>(server).begin(env);
}

void StoreServers::end_gathering(Server& server, Env& env) {
  if (typeid(server) == typeid(Driver)) static_cast<Driver&>(server).end(env);
}

Tap::TurnEnd StoreServers::end_turn(World& world, NodeId node, Server& server,
                                    Observer& /*observer*/) {
  call_site->leave();
  if (is_foreign(node)) [[unlikely]] {
    said_.clear();
    return {server.halted(), server.next_deadline()};
  }
  const Driver& driver = static_cast<Driver&>(server);
  if (driver.node() != nullptr && !driver.node()->failed_assertion().empty()) [[unlikely]]
    collect_assertion(world, node);
  const bool is_cut_short = world.is_cut_short(node);
  if (is_cut_short) forget_undone(driver.facts(), nodes_[node.value() - 1].facts_done);
  said_.clear();
  const Facts& facts = is_cut_short ? done_ : driver.facts();
  for (const Fact& fact : facts)
    world.digest_decision((static_cast<std::uint64_t>(fact.kind) << 56) ^ (fact.lsn.value() << 24) ^
                          (std::uint64_t{fact.peer.value()} << 16) ^ fact.a);
  if (!is_cut_short) folder(node).store_cluster(driver.cluster());
  observer_->decided(node, facts);
  if (world.triggers().has_moments()) fire_moments(world.triggers(), node, facts);
  return {driver.halted(), driver.next_deadline()};
}

const Facts& StoreServers::decided(const World& world, NodeId node) const {
  if (is_foreign(node)) return static_cast<const ForeignMember*>(world.server(node))->facts();
  return world.is_cut_short(node) ? done_ : driver_of(world, node)->facts();
}

void StoreServers::cut_short(const World& world, NodeId node) {
  if (is_foreign(node)) return;
  done_ = driver_of(world, node)->facts();  // for checks of what leaves before the turn's end
  nodes_[node.value() - 1].facts_done = done_.size();
}

void StoreServers::forget_undone(const Facts& facts, std::size_t done) {
  done_.assign(facts.begin(),
               facts.begin() + static_cast<std::ptrdiff_t>(std::min(done, facts.size())));
  std::erase_if(done_, [this](const Fact& fact) { return !is_done(fact); });
}

// What was decided before the end is true, but for what should have left and has not.
bool StoreServers::is_done(const Fact& fact) const {
  const auto said = [this, &fact](TappedKind kind, Lsn lsn) {
    return std::any_of(said_.begin(), said_.end(), [&](const Said& one) {
      return one.kind == kind && one.to == fact.peer && one.lsn == lsn;
    });
  };
  switch (fact.kind) {
    case FactKind::shipped:
    case FactKind::reshipped: return said(TappedKind::ship, fact.lsn.prev());
    case FactKind::ack_sent: return said(TappedKind::ack, fact.lsn);
    case FactKind::write_answered:
    case FactKind::request_refused:
      return std::any_of(said_.begin(), said_.end(),
                         [&fact](const Said& one) { return one.client == fact.b; });
    default: return true;
  }
}

// ---- frames, answers and records

[[gnu::flatten]] void StoreServers::sent(World& world, NodeId from, NodeId to, Stream& stream,
                                         ByteSpan bytes) {
  if (!stream.tap.empty() || tapped_size(bytes) != bytes.size())
    return tap_pieces(world, from, to, stream, bytes);
  tapped(world, from, to, stream, bytes, stream.written - bytes.size());
}

// What is not one whole frame.
void StoreServers::tap_pieces(World& world, NodeId from, NodeId to, Stream& stream,
                              ByteSpan written) {
  std::uint64_t offset = stream.written - written.size();
  if (!stream.tap.empty()) {
    offset -= stream.tap.size();
    append_bytes(stream.tap, written);
    written = stream.tap;
  }
  while (const std::size_t size = tapped_size(written)) {
    tapped(world, from, to, stream, written.first(size), offset);
    written = written.subspan(size);
    offset += size;
  }
  if (stream.tap.empty())
    stream.tap.assign(written.begin(), written.end());
  else  // what is left is its own end
    stream.tap.erase(stream.tap.begin(), stream.tap.end() - std::ssize(written));
}

// What is said on a connection whose other end is gone was said all the same.
void StoreServers::sent_in_vain(World& world, NodeId from, NodeId to, const Stream& stream,
                                ByteSpan bytes) {
  if (!stream.tap.empty()) return;  // it begins in the middle of a frame
  while (const std::size_t size = tapped_size(bytes)) {
    const TappedFrame frame = tap_frame(bytes.first(size));
    observer_->said(from, to, frame);
    if (moments_matter(world)) moment_of(world, from, to, frame);
    bytes = bytes.subspan(size);
  }
}

void StoreServers::tapped(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes,
                          std::uint64_t offset) {
  // The frame's length and the CRC of its head stand for it. The records and values that it
  // carries enter the digest where they are asked, stored and answered.
  world.digest_bytes(load_le<std::uint64_t>(bytes.data()));
  const TappedFrame frame = tap_frame(bytes);
  observer_->said(from, to, frame);
  if (frame.kind == TappedKind::ack && frame.status == 0) {
    Acks& acks = nodes_[from.value() - 1].acks[to.value() - 1];
    if (acks.generation < frame.generation) acks.older = acks.newest;
    acks.newest.keep(bytes);
    acks.generation = frame.generation;
    acks.dials = world.link(from.value(), to.value()).dials;
  }
  if (world.triggers().has_corruptions() || world.triggers().has_holds())
    apply_frame_faults(world, from, to, stream, frame, offset);
  if (moments_matter(world)) moment_of(world, from, to, frame);
}

void StoreServers::apply_frame_faults(World& world, NodeId from, NodeId to, Stream& stream,
                                      const TappedFrame& frame, std::uint64_t offset) {
  Target target;
  const auto aim = [&](const ArmedCorruption& armed) {
    target = target_in(frame, armed).value_or(Target());
    return ByteRange{target.begin, target.size};
  };
  if (world.triggers().corrupt(from, to, stream, offset, aim))
    observer_->corrupted(from, to, target.record);
  world.triggers().hold(from, to, world.link(from.value(), to.value()), [&frame](Lsn lsn) {
    if (frame.kind == TappedKind::ack) return frame.status == 0 && lsn <= frame.lsn;
    return frame.kind == TappedKind::ship && lsn > frame.lsn &&
           lsn.value() <= frame.lsn.value() + frame.records;
  });
}

void StoreServers::moment_of(World& world, NodeId from, NodeId to, const TappedFrame& frame) {
  said_.push_back({frame.kind, to, frame.lsn, 0});
  if (frame.kind == TappedKind::ack) world.moment(from, Moment::ack, frame.lsn, frame.lsn);
  if (frame.granted && !frame.is_pre) world.moment(from, Moment::vote);
  if (frame.kind == TappedKind::ship && frame.records > 0)
    world.moment(from, Moment::ship, frame.lsn.next(), Lsn(frame.lsn.value() + frame.records));
}

void StoreServers::answered(World& world, NodeId node, SocketId client) {
  if (!moments_matter(world)) return;
  said_.push_back({TappedKind::hello, NodeId(), Lsn(), client.value()});
  for (const Fact& fact : driver_of(world, node)->facts())
    if (fact.kind == FactKind::write_answered && fact.b == client.value())
      world.moment(node, Moment::reply, fact.lsn, fact.lsn);
}

// Of the data records among these bytes; of none where there is none.
void StoreServers::stored(World& world, NodeId node, Moment did, ByteSpan records) {
  Lsn first, last;
  while (records.size() >= record_format::kFixed) {
    const std::size_t size = claimed_size(records);
    if (size > records.size()) break;
    if (is_data(static_cast<Op>(records[record_format::kOp]))) {
      last = Lsn(load_le<std::uint64_t>(records.data() + record_format::kLsn));
      if (first.is_none()) first = last;
    }
    records = records.subspan(size);
  }
  world.moment(node, did, first, last);
}

}  // namespace quorate::sim
