// Machines without programs, for tests of clients/ and cluster/: the test plays the programs' part.
#pragma once

#include <deque>
#include <set>

#include "sim/program/machines/machines.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program {

class ScriptedMachines : public Machines, MachineFacts, Journal {
 public:
  // The programs' end of a channel.
  struct Peer {
    Party machine = 0;
    Endpoint server = {};  // for a connection: the address that was dialed
    std::string got = {}, answer = {};
    Channel::State state = Channel::State::open;
    bool was_closed = false;  // the code under test has closed its end
  };

  // `system` is the text of a system file.
  explicit ScriptedMachines(const std::string& system)
      : system_(read_system(reading::parse_json(system, "system"), "system", ".")) {}

  const System& system() const override { return system_; }
  const WarmUp& warm_up() const override { return warm_up_; }
  const MachineFacts& facts() const override { return *this; }
  Journal& journal() override { return *this; }
  Time now() const override { return time; }
  void arm() override {}
  void run_due() override {}
  void wake(Party /*machine*/) override {}

  void start_node(NodeId node, const std::vector<SystemCommand>& commands) override {
    running.insert(node.value());
    record(node.value(), "starts " + commands.front().words.back());
  }
  std::unique_ptr<Channel> start_client(Party client, NodeId /*node*/) override {
    return connect(client, {});
  }
  bool has_room_for_client(Party /*client*/) const override { return keeps_clients; }
  std::unique_ptr<Channel> start(Party machine, const SystemCommand& /*command*/,
                                 CommandId /*id*/) override {
    return connect(machine, {});
  }
  bool is_running(NodeId node) const override { return running.contains(node.value()); }
  ProcessCounts processes_of(NodeId /*node*/) const override { return {}; }
  void restart_command(NodeId node, const SystemCommand& command, CommandId /*id*/) override {
    record(node.value(), "restarts " + command.words.back());
  }
  void kill(Party machine) override { running.erase(machine); }

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override {
    return std::make_unique<End>(peers.emplace_back(Peer{client, to}));
  }
  void place_client(Party /*client*/, Party /*beside*/) override {}
  bool has_used_network(Party /*machine*/) const override { return true; }

  bool has_written(NodeId /*node*/) const override { return true; }
  Time connections_resume_at() const override { return {}; }
  Time paused_until(Party /*client*/) const override { return {}; }

  void apply(const Effect& effect) override {
    if (const auto* const off = std::get_if<effects::PowerOff>(&effect)) kill(off->node.value());
    if (const auto* const stop = std::get_if<effects::Terminate>(&effect))
      record(stop->node.value(), "signal 15");
    if (const auto* const wipe = std::get_if<effects::WipeDisk>(&effect))
      record(wipe->node.value(), "is wiped");
    if (const auto* const cut = std::get_if<effects::Isolate>(&effect))
      record(cut->node.value(), "is cut off");
  }

  std::deque<Peer> peers;  // in the order in which they were opened
  std::set<Party> running;
  Time time;
  bool keeps_clients = false;
  std::vector<std::string> log;  // "node-1 is wiped"

 private:
  class End final : public Channel {
   public:
    explicit End(Peer& peer) : peer_(peer) {}

    std::size_t send(std::string_view bytes) override {
      if (peer_.state == State::broken) return 0;
      peer_.got += bytes;
      return bytes.size();
    }
    std::string_view received() const override { return peer_.answer; }
    void consume(std::size_t count) override { peer_.answer.erase(0, count); }
    State state() const override { return peer_.state; }
    void close() override { peer_.was_closed = true; }

   private:
    Peer& peer_;
  };

  void record(Party machine, const std::string& what) {
    log.push_back(system_.name_of(machine) + ' ' + what);
  }

  System system_;
  WarmUp warm_up_;
};

}  // namespace quorate::sim::program
