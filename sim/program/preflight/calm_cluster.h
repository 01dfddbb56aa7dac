// A system's nodes outside of any run: without faults, and with one client.
#pragma once

#include <functional>

#include "reports/model/difference.h"
#include "sim/program/machines/leader_guess.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/output/output_tail.h"
#include "sim/program/preflight/leader_lines.h"
#include "sim/program/simulated/testbed.h"

namespace quorate::sim::program {

// Its functions throw CannotRun.
class CalmCluster final : GapCollector {
 public:
  using Listener = std::function<void(const std::string&)>;

  // Starts the nodes, and calls `use`. If the kernel throws CountingLoop, both steps are repeated.
  static void with(const System& system, const Listener& on_error,
                   const std::function<void(CalmCluster&)>& use);

  Time now() const { return kernel_.now(); }
  std::uint64_t calls() const { return kernel_.calls; }
  // Advances time by `longest`, or until `is_done` returns true.
  void wait(
      Duration longest, const std::function<bool()>& is_done = [] { return false; });
  // Sends `request` on a new connection. Returns the bytes received once `is_whole` accepts them,
  // the connection ends, or the wait times out.
  std::string ask(const Endpoint& server, const std::string& request,
                  const std::function<bool(std::string_view)>& is_whole);
  // Gives the system's client program one request for that node. Returns its answer line, which is
  // empty if the wait times out.
  std::string ask_client(Party node, const std::string& request);
  std::vector<const Socket*> sockets_of(Party node);
  // Returns the path of a file on disk that some node has mapped or open for writing; may be empty.
  std::string open_data_file() const;
  std::string leftovers() const;  // see words_on_leftovers()
  void start(Party node);
  void kill(Party node);
  // Restarts each node whose command has ended. Returns whether there was one.
  bool revive();
  // Returns the differences that may explain a failure of that node, or of the client.
  reports::Differences differences(Party node) const;
  // Returns `problem`, followed by the node's last lines of output, those differences and the
  // system's hints.
  std::string explained(Party node, const std::string& problem);

  Listener on_error;                      // gets the errors that nodes print; may be empty
  Duration timeout = milliseconds(2000);  // the timeout of each wait in ask()
  std::map<Party, std::string> exits;     // describes how each node's command has ended
  std::set<Moment> moments;               // what the nodes have done
  std::vector<NodeLine> lines;            // what the nodes have printed, without secrets
  LeaderGuess guess;                      // of the role that clients ask

 private:
  explicit CalmCluster(Testbed& bed);

  void sent(Party from, Party to, std::size_t size) override;
  void did(Party machine, Moment what) override {
    if (!is_client(machine)) moments.insert(what);
  }
  void exited(Party machine, const Exit& exit) override;
  void printed(Party machine, CommandId command, std::string_view process,
               std::string_view line) override;

  Testbed& bed_;
  Kernel kernel_;
  std::map<Party, OutputTail> output_;
  NodeSet killed_ = 0;
};

}  // namespace quorate::sim::program
