#include "sim/harness/world/cannot_run.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/clients/transport.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

class ProgramTransport final : public ClientTransport {
 public:
  ProgramTransport(Machines& machines, Party client) : machines_(machines), client_(client) {}

  void ask(const Request& request) override {
    const NodeId node = machines_.system().aims_clients() ? request.node : NodeId();
    if (program_ && (node != node_ || program_->state() != Channel::State::open)) hang_up();
    node_ = node;
    if (!program_) program_ = machines_.start_client(client_, node);
    op_ = request.op;
    program_->send(line_of(request) + '\n');
  }

  std::optional<Reply> reply() override {
    if (!take_answer()) {
      if (program_->state() == Channel::State::open) return {};
      hang_up();
      return Reply{Reply::Kind::unknown, "the client has ended"};
    }
    std::string line = std::exchange(line_, {});
    line.erase(line.find_last_not_of(" \r\n") + 1);
    Reply answer = meaning_of(line);
    answer.literal = std::move(line);
    return answer;
  }

  bool hang_up() override {
    if (program_) std::exchange(program_, {})->close();
    line_.clear();
    has_announced_ = false;
    return true;
  }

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
      if (has_announced_ || line_.find(kAssertionsFile) == line_.npos) return true;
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

  Machines& machines_;
  Party client_;
  std::unique_ptr<Channel> program_;  // null: it does not run
  NodeId node_;                       // that it was started for
  std::string line_;
  bool has_announced_ = false, may_be_empty_ = false;
  OperationKind op_ = OperationKind::get;
};

}  // namespace

std::unique_ptr<ClientTransport> make_program_transport(Machines& machines, Party client) {
  return std::make_unique<ProgramTransport>(machines, client);
}

}  // namespace quorate::sim::program
