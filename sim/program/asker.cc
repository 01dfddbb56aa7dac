#include "sim/program/asker.h"

#include <arpa/inet.h>

#include <climits>

#include "sim/json/wording.h"
#include "sim/program/kernel/errors.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

class RespAsker final : public Asker {
 public:
  RespAsker(RunSurroundings& around, Party client) : around_(around), client_(client) {}

  void ask(const Request& request) override {
    const System::Node& node = around_.testbed.system.nodes[request.node.value() - 1];
    const Endpoint to{Ip{ntohl(::inet_addr(node.resp_host.c_str()))}, node.resp_port};
    // A connection that has ended, or has bytes that nobody asked for, is of no more use.
    if (socket_ != 0 && (socket().remote != to || socket().is_read_shut || !socket().in.empty()))
      hang_up();
    request_ = &request;
    out_.clear();
    encode(request, out_);
    has_sent_ = false;
    around_.kernel().agenda.stir(client_);
    if (socket_ != 0) return;
    socket_ = network().open(client_, false, true).number;
    socket().options[{SOL_SOCKET, SO_RCVBUF}] = std::string(sizeof(int), '\x7f');  // the most
    try {
      network().connect(socket(), to);
    } catch (const CallFails&) {
      throw CannotRun("clients can't reach " + node.resp_host);
    }
  }

  std::optional<Reply> reply() override {
    Socket& own = socket();
    const std::size_t count = std::min(out_.size(), network().room(own));
    if (own.state == Socket::State::open && count > 0) {
      network().send(own, std::string(as_text(out_.bytes().first(count))));
      out_.consume(count);
      has_sent_ = true;
    }
    RespReply parsed;
    const ReplyScan scan = scan_reply(own.in.bytes(), parsed);
    if (scan.status == RespStatus::incomplete && !own.is_read_shut) return {};
    if (scan.status == RespStatus::whole && has_sent_ && fits(parsed, *request_)) {
      const Reply result = meaning_of(parsed);
      network().consume(own, scan.consumed);
      return result;
    }
    const char* const why = scan.status != RespStatus::incomplete ? "the answer does not fit"
                            : has_sent_                           ? "the connection has ended"
                                                                  : "no connection";
    return Reply{hang_up() ? Reply::Kind::unknown : Reply::Kind::fail, why};
  }

  bool hang_up() override {
    if (socket_ != 0) network().close(socket());
    socket_ = 0;
    return has_sent_;
  }

 private:
  Reply meaning_of(const RespReply& reply) const {
    if (!request_->words.empty()) {
      if (reply.kind == RespKind::array) return {Reply::Kind::ok, "(an array)"};
      if (reply.kind == RespKind::integer) return {Reply::Kind::ok, std::to_string(reply.integer)};
      if (reply.kind == RespKind::simple && reply.text != "OK")
        return {Reply::Kind::ok, std::string(reply.text)};
    }
    if (reply.kind == RespKind::integer && reply.integer == 0) return {Reply::Kind::no};
    if (reply.kind == RespKind::bulk) return {Reply::Kind::ok, std::string(reply.text)};
    if (reply.kind != RespKind::error) return {};
    for (const std::string_view code : {"NOTLEADER", "READONLY", "MOVED", "LOADING"})
      if (reply.text.starts_with(code)) return {Reply::Kind::fail, std::string(reply.text)};
    return {Reply::Kind::unknown, std::string(reply.text)};
  }

  Network& network() { return around_.kernel().network; }
  Socket& socket() { return network()[socket_]; }

  RunSurroundings& around_;
  Party client_;
  SocketNumber socket_ = 0;
  const Request* request_ = nullptr;
  Buffer out_;
  bool has_sent_ = false;
};

class ProgramAsker final : public Asker {
 public:
  ProgramAsker(RunSurroundings& around, Party client) : around_(around), client_(client) {}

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

std::unique_ptr<Asker> make_asker(RunSurroundings& around, Party client) {
  if (around.testbed.system.client.words.empty())
    return std::make_unique<RespAsker>(around, client);
  return std::make_unique<ProgramAsker>(around, client);
}

}  // namespace quorate::sim::program
