#include <climits>

#include "sim/json/wording.h"
#include "sim/program/clients/transport.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

class ProgramTransport final : public ClientTransport {
 public:
  ProgramTransport(RunSurroundings& around, Party client) : around_(around), client_(client) {}

  void ask(const Request& request) override {
    const Party node = around_.testbed.system.aims_clients() ? request.node.value() : 0;
    if (started_ && (node != node_ || pipe(started_->output).writers == 0)) hang_up();
    node_ = node;
    if (!started_) started_ = around_.testbed.start_client(around_.kernel(), client_, node);
    op_ = request.op;
    const std::string line = !request.words.empty()      ? request.value
                             : op_ == OperationKind::get ? "read " + request.key
                             : op_ == OperationKind::cas
                                 ? "cas " + request.key + ' ' + request.from + ' ' + request.value
                                 : "write " + request.key + ' ' + request.value;
    Pipe& input = pipe(started_->input);
    input.bytes.append(as_bytes(line + '\n'));
    ++input.news;
    around_.kernel().agenda.stir(client_);
  }

  std::optional<Reply> reply() override {
    Pipe& output = pipe(started_->output);
    if (!take_line(output)) {
      if (output.writers > 0) return {};
      hang_up();
      return Reply{Reply::Kind::unknown, "the client has ended"};
    }
    std::string line = std::exchange(line_, {});
    line.erase(line.find_last_not_of(" \r\n") + 1);
    const std::size_t gap = line.find(' ');
    const std::string word = line.substr(0, gap);
    const auto rest = gap == line.npos ? std::nullopt : std::optional(line.substr(gap + 1));
    if (word == "ok") return Reply{Reply::Kind::ok, rest};
    if (word == "no" && op_ == OperationKind::cas) return Reply{Reply::Kind::no};
    if (word == "fail") return Reply{Reply::Kind::fail, rest};
    if (word == "unknown") return Reply{Reply::Kind::unknown, rest};
    throw FaultyClient(
        "it has written " + reading::in_quotes(line) +
        ", but an answer begins with ok, fail or unknown; other output belongs on its "
        "standard error");
  }

  bool hang_up() override {
    if (std::exchange(started_, {}))
      around_.kernel().kill_all(around_.kernel().machines.at(client_));
    line_.clear();
    return true;
  }

 private:
  // Returns whether line_ is whole. It may be longer than a pipe holds.
  bool take_line(Pipe& output) {
    constexpr std::size_t kLongestLine = 4 << 20;
    const std::string_view text = as_text(output.bytes.bytes());
    const std::string_view part = text.substr(0, std::min(text.find('\n'), text.size()) + 1);
    if (text.size() + PIPE_BUF > Pipe::kSize) {
      ++output.news;
      around_.kernel().agenda.stir(client_);
    }
    line_ += part;
    output.bytes.consume(part.size());
    if (line_.size() > kLongestLine) throw FaultyClient("it has written a line of more than 4 MiB");
    return line_.ends_with('\n');
  }

  Pipe& pipe(std::uint64_t number) {
    return around_.kernel().machines.at(client_).pipes.at(number);
  }

  RunSurroundings& around_;
  Party client_;
  std::optional<Started> started_;
  Party node_ = 0;  // that it was started for
  std::string line_;
  OperationKind op_ = OperationKind::get;
};

}  // namespace

std::unique_ptr<ClientTransport> make_program_transport(RunSurroundings& around, Party client) {
  return std::make_unique<ProgramTransport>(around, client);
}

}  // namespace quorate::sim::program
