// What a client needs of the machines: connections to the nodes, and its own program.
//
// A Party is the number of a node's or a client's machine. Each function may throw CannotRun.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "sim/program/machines/journal.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// A byte stream between the test and a program: a TCP connection, or a command's standard input and
// output. No function blocks.
class Channel {
 public:
  enum class State : std::uint8_t {
    open,    // or still connecting
    closed,  // by the program; no more will arrive
    broken,  // refused, reset, or closed because the node has crashed
  };

  virtual ~Channel() = default;

  // Returns how many bytes were accepted. A command's standard input always accepts all of them.
  virtual std::size_t send(std::string_view bytes) = 0;
  // Returns the bytes that have arrived and are not consumed yet.
  virtual std::string_view received() const = 0;
  virtual void consume(std::size_t count) = 0;
  virtual State state() const = 0;
  // Closes the connection, or kills the command's processes. The channel must not be used
  // afterwards.
  virtual void close() = 0;
};

class ClientAccess {
 public:
  virtual ~ClientAccess() = default;

  virtual const System& system() const = 0;
  virtual Journal& journal() = 0;
  virtual Time now() const = 0;
  // Asks for a MachineEvents::after_turn().
  virtual void wake(Party machine) = 0;
  virtual std::unique_ptr<Channel> connect(Party client, const Endpoint& to) = 0;
  // Starts System::client. `node` is the value of {node}, or none. The machine is emptied first,
  // unless the client's programs for other nodes have open channels.
  virtual std::unique_ptr<Channel> start_client(Party client, NodeId node) = 0;
  // Returns whether a further client program would not notice those that run on the machine.
  virtual bool has_room_for_client(Party /*client*/) const { return false; }
};

// The machines outside of a run: without faults, and with the one client kFirstClient.
class CalmMachines : public ClientAccess {
 public:
  // Runs the programs for `longest`, or until `is_done` returns true.
  virtual void wait(Duration longest, const std::function<bool()>& is_done) = 0;
  void pause(Duration lasts) {
    wait(lasts, [] { return false; });
  }

  Journal& journal() final { return journal_; }
  void wake(Party /*machine*/) final {}

 private:
  Journal journal_;
};

}  // namespace quorate::sim::program
