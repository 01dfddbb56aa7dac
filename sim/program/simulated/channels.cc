#include "sim/program/simulated/channels.h"

#include <sys/socket.h>

#include <climits>

#include "sim/harness/world/per_node.h"
#include "sim/linux/kernel/limits.h"

namespace quorate::sim::program {

namespace {

class SocketChannel final : public Channel {
 public:
  SocketChannel(KernelNow kernel, Party client, const Endpoint& to)
      : kernel_(std::move(kernel)), number_(network().open(client, false, true).number) {
    // An answer stays in the socket until it is whole, so the buffer is as large as it can be.
    socket().options[{SOL_SOCKET, SO_RCVBUF}] = std::string(sizeof(int), '\x7f');
    network().connect(socket(), to);
    for (const auto& [party, machine] : kernel_().machines)
      if (!is_client(party)) starts_[NodeId(party)] = machine.starts;
  }

  std::size_t send(std::string_view bytes) override {
    if (socket().state != Socket::State::open) return 0;
    bytes = bytes.substr(0, network().room(socket()));
    if (!bytes.empty()) network().send(socket(), std::string(bytes));
    return bytes.size();
  }
  std::string_view received() const override { return as_text(socket().in.bytes()); }
  void consume(std::size_t count) override { network().consume(socket(), count); }
  State state() const override {
    const Socket& own = socket();
    if (!own.is_read_shut) return State::open;
    if (own.state != Socket::State::open || is_client(own.remote_machine)) return State::broken;
    const Machine& node = kernel_().machines.at(own.remote_machine);
    const bool has_crashed = node.starts != starts_[NodeId(node.party)] || node.processes.empty();
    return has_crashed ? State::broken : State::closed;
  }
  void close() override { network().close(socket()); }

 private:
  Network& network() const { return kernel_().network; }
  Socket& socket() const { return network()[number_]; }

  KernelNow kernel_;
  SocketNumber number_;
  PerNode<int> starts_{};  // Machine::starts, when it connected
};

class PipeChannel final : public Channel {
 public:
  PipeChannel(KernelNow kernel, Party machine, const Started& command)
      : kernel_(std::move(kernel)), party_(machine), command_(command) {}

  std::size_t send(std::string_view bytes) override {
    Pipe& input = machine().pipes.at(command_.input);
    input.bytes.append(as_bytes(bytes));
    tell_of(input);
    return bytes.size();
  }
  std::string_view received() const override { return as_text(output().bytes.bytes()); }
  void consume(std::size_t count) override {
    const bool is_answer = command_.input != 0;  // other output counts against the machine's limit
    if (!is_answer) {
      machine().bytes_printed += count;
      check_output_and_files(machine());
    }
    if (!is_answer || output().is_full()) tell_of(output());
    output().bytes.consume(count);
  }
  State state() const override { return output().writers > 0 ? State::open : State::closed; }
  void close() override {
    kernel_().kill_command(machine(), id_);
    machine().pipes.erase(command_.input);
    machine().pipes.erase(command_.output);
  }

 private:
  Machine& machine() const { return kernel_().machines.at(party_); }
  Pipe& output() const { return machine().pipes.at(command_.output); }
  void tell_of(Pipe& pipe) {
    ++pipe.news;
    kernel_().agenda.stir(party_);
  }

  KernelNow kernel_;
  Party party_;
  Started command_;
  CommandId id_ = machine().processes.at(command_.pid).command;
};

}  // namespace

std::unique_ptr<Channel> socket_channel(KernelNow kernel, Party client, const Endpoint& to) {
  return std::make_unique<SocketChannel>(std::move(kernel), client, to);
}

std::unique_ptr<Channel> pipe_channel(KernelNow kernel, Party machine, const Started& command) {
  return std::make_unique<PipeChannel>(std::move(kernel), machine, command);
}

}  // namespace quorate::sim::program
