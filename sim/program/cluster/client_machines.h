// Carries the clients' requests to programs. Each client has a machine of its own, and some stay on
// the same side as a particular node in every partition.
//
// A user's client has one process for each node. One that keeps failing, or has long been idle, is
// replaced.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "sim/harness/check/write_kinds.h"
#include "sim/harness/client/carrier.h"
#include "sim/harness/client/script.h"
#include "sim/program/clients/transport.h"
#include "sim/program/cluster/asked_nodes.h"
#include "sim/program/cluster/failover_clock.h"
#include "sim/program/cluster/guessed_bodies.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

inline constexpr About kAnswersInTime{"always_answers_in_time", "", kAnyLeader,
                                      "nodes that are well answer within `answers_within_ms`"};

// Returns the kinds of write that the system's clients send besides plain ones.
std::vector<WriteKind> other_writes_of(const System& system);

class ClientMachines final : public Carrier {
 public:
  explicit ClientMachines(const ProgramRun& run);

  // Sets the clients' Manners, such as when they retry, and routes their requests through this
  // object.
  void equip(ClientsSettings& clients);

  void send(const Request& request) override;
  bool hang_up(std::uint32_t client) override;
  Time paused_until(std::uint32_t client) const override {
    return run_.facts.paused_until(kFirstClient + client);
  }

  // Requires that no client has an open request.
  void hang_up_all() {
    for (std::uint32_t client = 0; client < clients_.size(); ++client) hang_up(client);
  }
  // Notes that the node has sent bytes to a client's machine. Throws CannotRun if an answer seems
  // endless.
  void heard_from(Party machine, NodeId node);
  // Notes that a client's machine has sent bytes to the node.
  void sent_to(Party machine, NodeId node);
  // Returns the nodes to which a client has sent bytes during a request.
  NodeSet reached_nodes() const { return reached_nodes_; }
  // Returns whether the last reply to a write was an error that a node has sent.
  bool are_writes_refused() const { return are_writes_refused_; }
  // See EventuallyServes::await_each_node().
  bool have_skipped_node(bool of_writes, Time since) const;
  // Collects the client's reply after its machine has run. Throws CannotRun if the client is
  // faulty.
  void look(Party machine);
  // Notes that the client's program has ended by itself. Call it before look(). Throws CannotRun if
  // the program will never work.
  void has_ended(Party machine, const Exit& exit);
  // Kills the client, for the fault client_crash.
  void kill(Party machine);
  // See MachineEvents::is_timed().
  bool is_timed() const;
  // Returns how the client's last successful request was answered, if its result does not show
  // that: a redirect, or the HTTP answer that was taken to mean "no value". Otherwise it is empty.
  const std::string& words_on_answer(std::uint32_t client) const {
    return clients_[client].words_on_answer;
  }
  const GuessedBodies& guessed_bodies() const { return guessed_bodies_; }
  void add_coverage(Coverage& to) const;
  // Returns the values of the confirmed writes to registers, the oldest first.
  const std::vector<std::string>& confirmed_values() const { return confirmed_values_; }
  // Returns the time since which requests have failed without a success in between, or
  // Time::never() if they succeed.
  Time failing_since() const { return failing_since_; }

  std::vector<FailoverClock> failovers;  // one for each role with a leader

 private:
  struct Client {
    std::unique_ptr<ClientTransport> transport;  // null until the client's first request
    const Request* request = nullptr;            // null unless a try is in progress
    Time tried_at;
    bool is_answered = false;  // the latest bytes of this try came from a node
    // How often nodes have sent bytes to the client since its last reply, over all tries.
    std::uint64_t pieces = 0;
    std::string last_exit;  // describes the exit, if the client program ended during this try
    NodeId first_asked;     // the first node that this try has reached
    std::string words_on_answer;
  };

  const System& system() const { return run_.system; }
  void note_reply(const Client& client, const Reply& reply);
  void note_failed_read(const Request& read, const Reply& reply) const;
  void watch_long_values(const Request& request, const Reply& reply);
  bool must_be_answered_in_time(const Client& client);
  void check_answer_time(const Client& client, bool has_succeeded);
  std::string words_on(const Client& client, const Reply& reply) const;
  void accept_written_value(Reply& reply) const;
  void check_value_path(const Request& request, Reply& reply);
  void check_for_client_bug(const Client& client, const Reply& reply);

  const ProgramRun run_;
  std::map<Party, NodeId> answerers_;  // the last node to send something to each client
  std::vector<Client> clients_;
  AskedNodes asked_;
  NodeSet reached_nodes_ = 0;
  GuessedBodies guessed_bodies_{run_};
  bool has_withheld_answer_ = false;  // a client has stayed silent after a node's answer
  bool has_replied_ = false;          // some client has replied to some request
  std::vector<std::string> confirmed_values_;
  std::map<std::string, Request> unread_long_values_;  // their confirmed writes, by key
  std::set<std::string> resp_values_;  // the values that RESP clients have tried to write
  // A request was abandoned since the last confirmed write, so a node may still be busy with it.
  bool has_abandoned_ = false;
  bool are_writes_refused_ = false;
  Time failing_since_ = Time::never();
  bool has_slow_hardware_ = false;  // then `answers_within_ms` does not apply
  reports::PromiseEvidence timed_{"answer", 0, 0, "no node that was well has answered"};
  // This is the first run without faults, and with short values. In it a bad answer counts as a bug
  // of the user's client.
  bool is_preflight_ = false;
  std::set<std::pair<std::string, std::string>> written_;  // keys and values
  std::uint32_t failed_final_reads_ = 0;                   // in a row
  std::uint32_t ambiguous_writes_ = 0;
  bool has_read_value_ = false;
  bool has_read_all_ = false;  // each sort of final read has succeeded
};

}  // namespace quorate::sim::program
