// Runs the store in a simulated World, with one Driver as the Server of each node.
//
// StoreServers decodes the nodes' frames (wire_tap.h), records and decisions (Facts), reports these
// to a StoreObserver, and triggers the faults that wait for them.
//
// Besides its shorter timeouts, a simulated node differs from `quorate node` in these ways:
// - Events that arrive together get a turn each, unless the scenario sets `gathers_percent`.
// - It draws the same sequence of election timeouts after each restart.
// - Only `wipe_disk` and `hides_damage` destroy the files `member` and `durable`.
// - It writes no `discarded-OFFSET`; always_keeps_only_copy asks whether it would remove that file.
// - The two steps of a sync take the time of one, and the last sync after SIGTERM takes none.
// - The version in its answer to HELLO is a constant, so that a release changes no digest.
#pragma once

#include <array>
#include <cstring>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/env/driver.h"
#include "sim/harness/world/world.h"
#include "sim/store/nodes/foreign_member.h"
#include "sim/store/nodes/sim_folder.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/store/nodes/wire_tap.h"

namespace quorate::sim {

// Receives the events that require knowledge of the store's formats. decided() replaces
// Observer::turn_ended().
class StoreObserver {
 public:
  virtual ~StoreObserver() = default;
  // Called when `node` sends a frame to `peer`, before any fault affects the frame.
  virtual void said(NodeId /*node*/, NodeId /*peer*/, const TappedFrame& /*frame*/) {}
  // Called when a frame is damaged in transit. `record` is the LSN of the damaged record, or none
  // if the damage is in the frame's head.
  virtual void corrupted(NodeId /*node*/, NodeId /*peer*/, Lsn /*record*/) {}
  // Called when a frame with a false sender id is injected on connections from `node`.
  virtual void forged(NodeId /*node*/) {}
  // Called at the end of each turn of `node`, with the decisions that it made in that turn.
  virtual void decided(NodeId /*node*/, const Facts& /*facts*/) {}
};

class StoreServers final : public Servers, public Tap {
 public:
  class AckFrame {
   public:
    void keep(ByteSpan frame) {
      std::memcpy(bytes_.data(), frame.data(), bytes_.size());
      is_kept_ = true;
    }
    Bytes bytes() const { return is_kept_ ? Bytes(bytes_.begin(), bytes_.end()) : Bytes(); }

   private:
    std::array<Byte, kTappedHeads[static_cast<std::size_t>(TappedKind::ack)]> bytes_{};
    bool is_kept_ = false;
  };
  // The successful acks that one node has sent to another.
  struct Acks {
    AckFrame newest;
    Generation generation;    // the generation of `newest`
    std::uint32_t dials = 0;  // the link's count of dials when `newest` was sent
    AckFrame older;           // the last ack of the generation before
  };

  struct FailedAssertion {
    NodeId node;
    std::string text;
    Time at;
    std::uint64_t step = 0;  // World::happenings()
  };

  // Called before each call into a node, unless it is empty.
  std::function<void()> before_call;

  // Starts a run, and fills in the store's part of `world`. `rules` and `observer` must outlive the
  // run.
  void reset(const StoreSettings& settings, const Rules& rules, StoreObserver& observer,
             WorldSettings& world);

  StoreObserver& observer() const { return *observer_; }
  // The settings that all nodes share, and the complete settings of one node.
  const NodeConfig& config() const { return common_; }
  const NodeConfig& config(NodeId node) const { return nodes_[node.value() - 1].config; }
  Lsn base() const { return base_; }
  bool hides_damage() const { return hides_damage_; }
  const SimFolder& folder(NodeId node) const { return nodes_[node.value() - 1].folder; }
  SimFolder& folder(NodeId node) { return nodes_[node.value() - 1].folder; }
  bool has_restarted(NodeId node) const { return nodes_[node.value() - 1].starts > 1; }
  // The run's first one. Requires StoreSettings::defers_assertions.
  const std::optional<FailedAssertion>& failed_assertion() const { return failed_assertion_; }
  // Takes over what the node has noted. The end of each turn does that.
  void collect_assertion(const World& world, NodeId node);
  const Acks& acks(NodeId from, NodeId to) const {
    return nodes_[from.value() - 1].acks[to.value() - 1];
  }
  // Returns the decisions of the last turn of `node`, which must be up. If a fault interrupted that
  // turn, returns only those that had taken effect by then.
  const Facts& decided(const World& world, NodeId node) const;
  // Makes the node's next process run on `folder`.
  void start_next_on(NodeId node, ForeignFolder folder) { next_folders_[node] = std::move(folder); }
  // Whether the node's present or last process is a ForeignMember. To the checks, such a node is
  // one that has not read its log yet.
  bool is_foreign(NodeId node) const { return contains(foreign_, node); }

  void will_start(const World& world, NodeId node) override;
  void synced(const World& world, NodeId node) override;
  HeldServer make(const ServerSettings& settings) override;
  Tap& tap() override { return *this; }
  void will_call(const World& world, NodeId node) override;
  void started(World& /*world*/, NodeId /*node*/) override {}  // FactKind::started reports this
  TurnEnd end_turn(World& world, NodeId node, Server& server, Observer& observer) override;
  void sent(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes) override;
  void sent_in_vain(World& world, NodeId from, NodeId to, const Stream& stream,
                    ByteSpan bytes) override;
  void answered(World& world, NodeId node, SocketId client) override;
  void stored(World& world, NodeId node, Moment did, ByteSpan records) override;
  void cut_short(const World& world, NodeId node) override;
  void begin_gathering(Server& server, Env& env) override;
  void end_gathering(Server& server, Env& env) override;

 private:
  struct Member {
    NodeConfig config;
    std::size_t facts_done = 0;             // the number of facts when a fault interrupted its turn
    std::array<Acks, kMaxPeers> acks = {};  // by receiver - 1
    SimFolder folder = {};
    ByteCount log_bytes = {};  // at the last start
    std::uint32_t starts = 0;
  };
  // A message or answer that a node sent in its current turn. These are recorded only while a fault
  // waits to be triggered by a node's action (a Moment).
  struct Said {
    TappedKind kind = TappedKind::hello;
    NodeId to;
    Lsn lsn;                   // as in TappedFrame
    std::uint64_t client = 0;  // for an answer to a client: the client's socket
  };

  bool moments_matter(World& world) const {
    return world.triggers().has_moments() || !said_.empty();
  }
  [[gnu::noinline]] void tap_pieces(World& world, NodeId from, NodeId to, Stream& stream,
                                    ByteSpan written);
  void tapped(World& world, NodeId from, NodeId to, Stream& stream, ByteSpan bytes,
              std::uint64_t offset);
  [[gnu::cold, gnu::noinline]] void apply_frame_faults(World& world, NodeId from, NodeId to,
                                                       Stream& stream, const TappedFrame& frame,
                                                       std::uint64_t offset);
  [[gnu::cold, gnu::noinline]] void moment_of(World& world, NodeId from, NodeId to,
                                              const TappedFrame& frame);
  [[gnu::cold, gnu::noinline]] void forget_undone(const Facts& facts, std::size_t done);
  bool is_done(const Fact& fact) const;

  const Rules* rules_ = nullptr;
  StoreObserver* observer_ = nullptr;
  NodeConfig common_;
  Lsn base_;
  bool hides_damage_ = false;
  bool defers_assertions_ = false;
  std::optional<FailedAssertion> failed_assertion_;
  ByteCount largest_file_;  // in this run so far
  NodeSet foreign_ = 0;
  std::map<NodeId, ForeignFolder> next_folders_;
  std::vector<Member> nodes_;
  std::vector<Said> said_;
  Facts done_;  // the facts that took effect in the last turn that was cut short
};

// Null while the node is down or runs on a foreign folder. Requires a world of StoreServers.
inline const Driver* driver_of(const World& world, NodeId node) {
  if (static_cast<const StoreServers&>(world.servers()).is_foreign(node)) return nullptr;
  return static_cast<const Driver*>(world.server(node));
}

// Returns null if driver_of() does, and while the node reads its log.
inline const Node* running_node(const World& world, NodeId node) {
  const Driver* const driver = driver_of(world, node);
  return driver == nullptr ? nullptr : driver->node();
}

}  // namespace quorate::sim
