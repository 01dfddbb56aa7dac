#include "sim/program/simulated/channels.h"

#include <sys/socket.h>

#include <climits>

#include "sim/linux/kernel/limits.h"

namespace quorate::sim::program {

namespace {

class SocketChannel final : public Channel {
 public:
  SocketChannel(KernelRun& run, Party client, const Endpoint& to)
      : run_(run), number_(network().open(client, false, true).number) {
    // An answer stays in the socket until it is whole, so the buffer is as large as it can be.
    socket().options[{SOL_SOCKET, SO_RCVBUF}] = std::string(sizeof(int), '\x7f');
    network().connect(socket(), to);
    for (const auto& [party, machine] : run.kernel_now().machines)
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
    const Machine& node = run_.machine_now(own.remote_machine);
    const bool has_crashed = node.starts != starts_[NodeId(node.party)] || node.processes.empty();
    return has_crashed ? State::broken : State::closed;
  }
  void close() override { network().close(socket()); }

 private:
  Network& network() const { return run_.kernel_now().network; }
  Socket& socket() const { return network()[number_]; }

  KernelRun& run_;
  SocketNumber number_;
  PerNode<int> starts_{};  // Machine::starts, when it connected
};

class PipeChannel final : public Channel {
 public:
  PipeChannel(KernelRun& run, Party machine, const Started& command)
      : run_(run), party_(machine), command_(command) {}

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
  void close() override { run_.kernel_now().kill_all(machine()); }

 private:
  Machine& machine() const { return run_.machine_now(party_); }
  Pipe& output() const { return machine().pipes.at(command_.output); }
  void tell_of(Pipe& pipe) {
    ++pipe.news;
    run_.kernel_now().agenda.stir(party_);
  }

  KernelRun& run_;
  Party party_;
  Started command_;
};

}  // namespace

std::unique_ptr<Channel> socket_channel(KernelRun& run, Party client, const Endpoint& to) {
  return std::make_unique<SocketChannel>(run, client, to);
}

std::unique_ptr<Channel> pipe_channel(KernelRun& run, Party machine, const Started& command) {
  return std::make_unique<PipeChannel>(run, machine, command);
}

}  // namespace quorate::sim::program
