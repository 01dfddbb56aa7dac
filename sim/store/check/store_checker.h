// The checker of the store: it records the nodes' disk writes and messages in a StoreEvidence, and
// passes each event to the checks that apply (store_checks.h).
#pragma once

#include <memory>
#include <span>

#include "sim/harness/check/checker.h"
#include "sim/store/check/health.h"
#include "sim/store/check/probe_counter.h"

namespace quorate::sim {

// Returns the descriptions of the checks, in the order of StoreChecks.
std::span<const About> store_checks();
// The titles of the clauses that the store guarantees. A test compares them with the manual.
std::span<const Clause> store_clauses();

class StoreChecker final : public Checker, public StoreObserver {
 public:
  // A node reads ahead at least this many bytes of a connection's unanswered requests (S6).
  static constexpr std::uint64_t kReadAhead = std::uint64_t{1} << 20;
  // A node stops reading from a connection that has this many unanswered requests.
  static constexpr std::uint64_t kMostOpen = 128;

  StoreChecker();
  ~StoreChecker() override;

  // Starts a run. `world` and `servers` must outlive the run. A client has at most `pipeline`
  // requests open.
  void begin(const World& world, const StoreServers& servers, std::uint32_t clients,
             std::uint32_t pipeline);
  // Records that every disk starts with `file`, a snapshot of the empty state up to `base`. Call it
  // right after begin().
  void begin_with(ByteSpan file, Lsn base);
  void visited(const VisitReport& report);

  const StoreEvidence& evidence() const { return evidence_; }
  const Probes& probes() const { return probes_; }

  // Checker
  bool can_recover(NodeSet gone) const override;
  void lull() override;
  std::uint64_t committed() const override { return evidence_.committed().value(); }
  std::uint64_t last_record() const override { return evidence_.last_lsn().value(); }

  // Observer and StoreObserver
  void appended(NodeId node, ByteSpan bytes) override;
  void cut(NodeId node, ByteCount size) override;
  void dropped(NodeId node, ByteCount before) override;
  void durable(NodeId node, ByteCount up_to) override;
  void learns_of_sync(NodeId node) override;
  void crashed(NodeId node, ByteSpan file, ByteCount durable) override;
  void damaged(NodeId node, ByteSpan file) override;
  void started(NodeId node) override;
  void halted(NodeId node) override;
  void said(NodeId node, NodeId peer, const TappedFrame& frame) override;
  void corrupted(NodeId node, NodeId peer, Lsn record) override;
  void forged(NodeId node) override;
  void hung_up(NodeId node, NodeId peer) override;
  void decided(NodeId node, const Facts& facts) override;
  void reached(NodeId node, const ClientBytes& come, Time at) override;
  void answered(NodeId node, std::uint32_t client, ByteSpan bytes, bool all) override;

  // ClientListener
  void began(const Request& request) override;
  void sent(const Request& request) override;
  void ended(const Request& request, const Answer& answer) override;
  void closed_by_node(std::uint32_t client) override;
  void disconnected(std::uint32_t client) override;

 private:
  struct List;
  using FactTeller = void (*)(StoreChecker&, NodeId, const Fact&);

  template <class Event>
  void tell(const Event& event);
  template <FactKind Kind>
  static constexpr FactTeller teller();
  template <FactKind Kind>
  static void tell_fact(StoreChecker& checker, NodeId node, const Fact& fact);
  static void count_fact(StoreChecker& checker, NodeId node, const Fact& fact);
  void became_durable(NodeId node, Lsn before, bool is_acknowledged = false);
  [[gnu::cold, gnu::noinline]] void count_late(NodeId node);
  // The node's file was changed, or the node has read it at a start.
  void file_changed(NodeId node, Lsn durable_before);
  void lost_records(NodeId node);
  [[gnu::noinline]] bool is_refusal(NodeId node, NodeId peer, const TappedFrame& hello) const;
  void has_read_its_log(NodeId node);
  void request_logged(const DiskLog::Added& added);
  void answer_is_whole(NodeId node, ClientLine& line, Exchange& exchange, const RespReply& reply);
  void on_settling(const event::Settling& settling) override;
  void on_end(NodeSet gone) override;

  StoreEvidence evidence_;
  Health health_{evidence_};
  ProbeCounter probes_;
  std::unique_ptr<List> list_;  // the checks; opaque, so that only one file compiles them
};

}  // namespace quorate::sim
