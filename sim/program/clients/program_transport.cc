#include "sim/harness/world/cannot_run.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/clients/transport.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// One start of the user's client.
class ClientProcess {
 public:
  explicit ClientProcess(std::unique_ptr<Channel> program) : program_(std::move(program)) {}

  void ask(const Request& request) {
    op_ = request.op;
    program_->send(line_of(request) + '\n');
  }
  std::optional<Reply> reply() {
    if (!take_answer()) return {};
    std::string line = std::exchange(line_, {});
    line.erase(line.find_last_not_of(" \r\n") + 1);
    Reply answer = meaning_of(line);
    answer.literal = std::move(line);
    return answer;
  }
  bool is_running() const { return program_->state() == Channel::State::open; }
  void kill() { program_->close(); }

 private:
  Reply meaning_of(const std::string& line) const {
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

  // Like take_line(). Antithesis's SDK for Python announces the file that quorate has named to it,
  // and adds an empty line.
  bool take_answer() {
    for (; take_line(); line_.clear()) {
      if (std::exchange(may_be_empty_, false) && line_ == "\n") continue;
      if (has_announced_ || !line_.contains(kAssertionsFile)) return true;
      has_announced_ = may_be_empty_ = true;
    }
    return false;
  }

  // Returns whether line_ is whole. It may be longer than a pipe holds.
  bool take_line() {
    const std::string_view text = program_->received();
    const std::string_view part = text.substr(0, std::min(text.find('\n'), text.size()) + 1);
    line_ += part;
    program_->consume(part.size());
    if (line_.size() > kLongestAnswer)
      throw FaultyClient("it has written a line of more than 4 MiB");
    return line_.ends_with('\n');
  }

  std::unique_ptr<Channel> program_;
  std::string line_;
  bool has_announced_ = false, may_be_empty_ = false;
  OperationKind op_ = OperationKind::get;
};

// Keeps a process for each node, since a start in Node.js or with a large library costs as much as
// a whole run of a small cluster.
class ProgramTransport final : public ClientTransport {
 public:
  ProgramTransport(ClientAccess& machines, Party client) : machines_(machines), client_(client) {}

  void ask(const Request& request) override {
    const NodeId node = machines_.system().aims_clients() ? request.node : NodeId();
    if (kept_.contains(node_)) kept_.at(node_).used_at = machines_.now();
    node_ = node;
    end_if([node](NodeId of, const Kept& one) {
      return !one.process.is_running() || (of != node && one.failures >= kMostFailures);
    });
    if (!kept_.contains(node)) {
      if (!kept_.empty() && !machines_.has_room_for_client(client_)) hang_up();
      kept_.emplace(node, Kept{ClientProcess(machines_.start_client(client_, node))});
    }
    kept_.at(node).process.ask(request);
  }

  std::optional<Reply> reply() override {
    Kept& asked = kept_.at(node_);
    std::optional<Reply> answer = asked.process.reply();
    if (answer) asked.failures = answer->kind <= Reply::Kind::no ? 0 : asked.failures + 1;
    if (answer || asked.process.is_running()) return answer;
    end_if([this](NodeId of, const Kept& /*one*/) { return of == node_; });
    return Reply{Reply::Kind::unknown, "the client has ended"};
  }

  bool hang_up() override {
    end_if([](NodeId /*of*/, const Kept& /*one*/) { return true; });
    return true;
  }
  void doubt() override {
    if (kept_.contains(node_)) kept_.at(node_).failures = kMostFailures;
  }
  void end_idle_programs() override {
    const Duration longest = milliseconds(kIdleFailovers * machines_.system().failover_ms);
    end_if([&](NodeId of, const Kept& one) {
      return of != node_ && machines_.now() > one.used_at + longest;
    });
  }

 private:
  // A process that fails this often in a row may have lost its session for good.
  static constexpr int kMostFailures = 8;
  // An idle connection may block a server that handles one at a time.
  static constexpr std::int64_t kIdleFailovers = 10;

  struct Kept {
    ClientProcess process;
    Time used_at = {};
    int failures = 0;
  };

  void end_if(const std::function<bool(NodeId, const Kept&)>& is_meant) {
    for (auto one = kept_.begin(); one != kept_.end();) {
      const auto current = one++;
      if (is_meant(current->first, current->second)) kept_.extract(current).mapped().process.kill();
    }
  }

  ClientAccess& machines_;
  Party client_;
  std::map<NodeId, Kept> kept_;
  NodeId node_;  // that was asked last
};

}  // namespace

std::unique_ptr<ClientTransport> make_program_transport(ClientAccess& machines, Party client) {
  return std::make_unique<ProgramTransport>(machines, client);
}

}  // namespace quorate::sim::program
