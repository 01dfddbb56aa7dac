// The judge of a run, for every kind of node: it hears the world and the clients, keeps the
// evidence, and tells each event to the checks that apply (checks.h).
#pragma once

#include <memory>
#include <span>

#include "sim/check/check.h"
#include "sim/check/probe_counter.h"
#include "sim/world/observer.h"

namespace quorate::sim {

// In the order of the list.
std::span<const About> all_checks();

class Checker final : public Observer, public ClientListener {
 public:
  // A node reads this many bytes of requests that wait for their turn (S6).
  static constexpr std::uint64_t kReadAhead = std::uint64_t{1} << 20;
  // It reads nothing while this many are open.
  static constexpr std::uint64_t kMostOpen = 128;

  Checker();
  ~Checker() override;

  // Begins anew. The world must stay where it is until the run is over. A client has at most
  // `pipeline` requests open.
  void begin(const World& world, const UnderTest& under_test, std::uint32_t clients,
             std::uint32_t pipeline);
  // Time::never(): not yet, or no longer.
  void writes_must_succeed_from(Time at) { evidence_.must_succeed_from = at; }
  event::Settling::Next settle(const event::Settling& settling);
  void lull();
  void visited(const VisitReport& report);
  void end(NodeSet down_for_good);

  const Evidence& evidence() const { return evidence_; }
  const Health& health() const { return health_; }
  const Probes& probes() const { return probes_; }
  const Verdict& verdict() const { return verdict_; }
  Verdict& verdict() { return verdict_; }

  // From users' replicas.
  void carried_out(NodeId node, std::uint64_t index, std::string_view command);
  void violate(const About& check, std::string sentence);

  // Observer
  void appended(NodeId node, ByteSpan bytes) override;
  void cut(NodeId node, ByteCount size) override;
  void dropped(NodeId node, ByteCount before) override;
  void durable(NodeId node, ByteCount up_to) override;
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
  using FactTeller = void (*)(Checker&, NodeId, const Fact&);

  template <class Event>
  void tell(const Event& event);
  template <FactKind Kind>
  static constexpr FactTeller teller();
  template <FactKind Kind>
  static void tell_fact(Checker& checker, NodeId node, const Fact& fact);
  static void count_fact(Checker& checker, NodeId node, const Fact& fact);
  void became_durable(NodeId node, Lsn before);
  void count_if_broken(NodeId node);
  void count_if_repaired(NodeId node);
  void has_read_its_log(NodeId node);
  void request_logged(const DiskLog::Added& added);
  void answer_is_whole(NodeId node, ClientLine& line, Exchange& exchange, const RespReply& reply);
  void count(const Request& request, Outcome outcome);

  Evidence evidence_;
  Health health_{evidence_};
  Verdict verdict_;
  ProbeCounter probes_;
  std::unique_ptr<List> list_;  // so that only checker.cc compiles the checks
};

}  // namespace quorate::sim
