// Nodes whose replication code is somebody else's: the kind of node that a test program plays.
#pragma once

#include <quorate/test.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/replica/late_post.h"
#include "core/replica/witness.h"
#include "sim/guest/conversation.h"
#include "sim/guest/coverage.h"
#include "sim/guest/guest_judge.h"
#include "sim/guest/request_clients.h"
#include "sim/search/node_kind.h"
#include "sim/search/picture.h"
#include "sim/search/trace.h"

namespace quorate::sim {

// Before each line of a trace that is printed.
inline constexpr char kTraceMark = '\x1e';

class GuestNodes final : public NodeKind, private Witness, private RequestWatcher {
 public:
  // `testing` must outlive it.
  explicit GuestNodes(const Testing& testing);
  GuestNodes(const GuestNodes&) = delete;
  GuestNodes& operator=(const GuestNodes&) = delete;

  // From the next run on: tells it what the replicas do, and their clients. `is_printed`: each line
  // goes to standard output, too, before the replica's next call.
  void set_trace(Trace* trace, bool is_printed) {
    trace_ = trace;
    is_printed_ = is_printed;
  }
  // For a picture: what the nodes say of themselves is appended there.
  void set_notes(std::vector<NodeNote>* notes) { notes_ = notes; }
  // A message in the words of that node's code; as it is, if the node is down.
  std::string explain(NodeId node, std::string_view message) const;
  // Of the run before; `faults` are those that struck.
  Coverage coverage(std::uint64_t faults) const;

  // ---- NodeKind
  const ServerMaker* servers() const override { return &make_; }
  void begin(World& world, const Plan& plan) override;
  Judge& judge() override { return judge_; }
  bool begin_clients(World& world, const ClientsSettings& settings) override;
  bool tell_client(World& world, const Happening& happening) override;
  Next next(World& world, const Faults& faults) override;

 private:
  std::unique_ptr<Server> make(const ServerSettings& settings);
  // What the replicas that should be up don't agree on, in words; empty: they agree.
  std::string difference(std::uint32_t down_for_good) const;
  std::string with_whom(std::uint32_t down_for_good) const;
  void look(NodeId node);  // after a call of its replica
  bool is_telling() const { return trace_ != nullptr || notes_ != nullptr; }
  void print_trace();
  void tell(NodeId node, const std::string& what);

  // ---- Witness
  void call_begins(NodeId node, const char* call, std::uint32_t from,
                   std::string_view text) override;
  std::int64_t clock_speed() const override { return std::max<int>(testing_.clock_speed, 1); }
  void call_ends(NodeId node) override;
  void applied(NodeId node, std::uint64_t index, std::string_view command) override;
  void noted(NodeId node, std::string_view line) override;
  void reached(std::string_view situation) override;
  void broken(NodeId node, std::string_view why) override;
  void threw(NodeId node, std::string_view what) override;

  // ---- RequestWatcher
  void asks(std::uint32_t client, NodeId node, const std::string& text) override;
  void gets(std::uint32_t client, const std::string& text, Outcome outcome,
            const std::string& answer, Duration took, bool changes) override;
  void not_understood(NodeId node, const std::string& text, std::string_view why) override;

  const Testing& testing_;
  ServerMaker make_;
  std::unique_ptr<Conversation> conversation_;
  RequestClients clients_;
  GuestJudge judge_;
  World* world_ = nullptr;
  bool changes_ = false;                      // the clients ask for changes
  std::vector<const Inspectable*> replicas_;  // by node - 1; null: down
  std::vector<std::string> described_;        // by node - 1
  std::vector<LatePost> posts_;               // by node - 1
  std::vector<std::uint64_t> dice_;           // by node - 1: of what its code draws from the system
  std::vector<Time> clocks_;                  // by node - 1: what its clock showed last
  Time now_;                                  // of the last call
  bool is_ending_ = false;                    // the replica under way is being destroyed
  Time asks_since_;                           // the clients were done; never: not yet
  Time answered_at_;
  Coverage coverage_;
  Trace* trace_ = nullptr;
  std::vector<NodeNote>* notes_ = nullptr;
  bool is_printed_ = false;
  std::size_t printed_ = 0;  // lines
};

}  // namespace quorate::sim
