// A primary and its backups as a Server: the framing on the wire and in the file is its own, and so
// is under test. Both are lines with a checksum. Node 1 streams its durable log to the others, and
// answers a request when a majority has synced it.
//
// TRUSTS_FILE=1 in the environment plants a bug: recovery does not look at the checksums.
#include <quorate/registers.h>
#include <quorate/resp.h>
#include <quorate/server.h>
#include <quorate/test.h>
#include <quorate/words.h>

#include <algorithm>
#include <cstdlib>
#include <map>

using namespace quorate;
using resp::Scan;

namespace {

ByteSpan bytes_of(std::string_view text) {
  return {reinterpret_cast<const Byte*>(text.data()), text.size()};
}

std::string line_of(const std::string& text) {
  std::uint32_t sum = 2166136261;  // FNV-1a
  for (const Byte byte : bytes_of(text)) sum = (sum ^ byte) * 16777619;
  return text + '#' + std::to_string(sum) + '\n';
}

Scan take_line(std::string& from, std::string& text, bool verifies = true) {
  const std::size_t end = from.find('\n');
  if (end == std::string::npos) return Scan::incomplete;
  text = from.substr(0, std::min(end, from.rfind('#', end)));
  if (verifies && !from.starts_with(line_of(text))) return Scan::malformed;
  from.erase(0, end + 1);
  return Scan::whole;
}

class Mirror final : public Server {
 public:
  explicit Mirror(const ServerSettings& settings) : settings_(settings) {}

  void start(Env& env) override {
    const Bytes file = env.disk.read().value();
    std::string rest(file.begin(), file.end());
    const bool verifies = std::getenv("TRUSTS_FILE") == nullptr;
    for (std::string command; take_line(rest, command, verifies) == Scan::whole;)
      log_.push_back(command);
    if (!rest.empty()) settings_.test->reached("a torn tail");
    halted_ = !env.disk.cut(ByteCount(file.size() - rest.size()));
    if (!is_primary()) tick_at_ = env.clock.now();
    proceed(env);
  }

  void accepted_peer(Env&, SocketId socket) override { links_[socket] = {}; }
  void accepted_client(Env&, SocketId socket) override { links_[socket].is_client = true; }
  // A backup repeats its report: if the last one's newline was damaged, the primary still waits.
  void time_passed(Env& env) override {
    tick_at_ = env.clock.now() + milliseconds(50);
    if (!has_dialed_) has_dialed_ = env.sockets.dial(NodeId(1)).ok();
    report(env);
  }
  void dialed(Env& env, SocketId socket, bool established) override {
    if (!established) return close(env, socket);
    links_[socket] = {};
    report(env);
  }

  void readable(Env& env, SocketId socket) override {
    Link& link = links_[socket];
    Byte buffer[4096];
    Result<Taken> got = env.sockets.read(socket, buffer);
    for (; got; got = env.sockets.read(socket, buffer))
      link.in.append(buffer, buffer + got.value().bytes);
    std::string text;
    const auto take = [&] {
      return link.is_client ? resp::take_request(link.in, text) : take_line(link.in, text);
    };
    Scan scan = take();
    for (; scan == Scan::whole; scan = take()) handle(env, socket, text);
    if (scan == Scan::malformed) settings_.test->reached("a damaged message");
    if (scan == Scan::malformed || got.error() != ErrorKind::would_block) close(env, socket);
    proceed(env);
  }
  void writable(Env& env, SocketId) override { proceed(env); }

  void synced(Env& env, bool succeeded) override {
    halted_ = !succeeded;
    durable_ = syncing_;
    is_primary() ? proceed(env) : report(env);
  }

  Time next_deadline() const override { return tick_at_; }
  bool halted() const override { return halted_; }
  std::string describe() const override {
    return "log " + std::to_string(log_.size()) + ", durable " + std::to_string(durable_);
  }
  std::string state() const override { return log_.empty() ? "empty" : log_.back(); }

 private:
  struct Link {
    bool is_client = false;
    std::string in, out;
    std::optional<std::size_t> next;  // the entry to send next, once the backup has reported
  };

  bool is_primary() const { return settings_.id == NodeId(1); }

  void report(Env& env) {
    const std::string progress =
        request_of({std::to_string(settings_.id.value()), std::to_string(log_.size()),
                    std::to_string(durable_)});
    for (auto& [socket, link] : links_)
      if (!link.is_client) link.out += line_of(progress);
    proceed(env);
  }

  void handle(Env& env, SocketId socket, const std::string& text) {
    Link& link = links_[socket];
    if (link.is_client && !is_primary()) {
      link.out += resp::elsewhere(1);
    } else if (!link.is_client && is_primary()) {  // a backup's report()
      const std::vector<std::string> said = words(text);
      if (!link.next) link.next = std::stoul(said[1]);
      backups_[said[0]] = std::stoul(said[2]);
    } else {  // a request at the primary, or an entry at a backup
      if (link.is_client) waiting_[log_.size()] = socket;
      halted_ = halted_ || !env.disk.append(bytes_of(line_of(log_.emplace_back(text))));
    }
  }

  // The primary sends only what it has synced, so nothing that a backup holds is ever taken back.
  bool is_committed(std::size_t entry) const {
    const auto has_it = [entry](const auto& backup) { return backup.second > entry; };
    return entry < durable_ &&
           (!is_primary() || 2 * (1 + std::ranges::count_if(backups_, has_it)) > settings_.members);
  }

  // The end of each turn: sync, apply, send.
  void proceed(Env& env) {
    if (halted_) return;
    if (syncing_ == durable_ && durable_ < log_.size()) {
      syncing_ = log_.size();
      env.disk.start_sync();
    }
    for (; is_committed(done_); waiting_.erase(done_++)) {
      settings_.test->applied(done_ + 1, log_[done_]);
      const std::string answer = registers_.apply(log_[done_]).bytes();
      if (links_.contains(waiting_[done_])) links_[waiting_[done_]].out += answer;
    }
    for (auto& [socket, link] : links_) {
      while (link.next && *link.next < durable_) link.out += line_of(log_[(*link.next)++]);
      while (!link.out.empty()) {
        const Result<std::size_t> taken = env.sockets.write(socket, bytes_of(link.out));
        if (!taken) break;  // writable() follows, or readable() with the connection's end
        link.out.erase(0, taken.value());
      }
    }
  }

  void close(Env& env, SocketId socket) {
    if (!links_[socket].is_client) has_dialed_ = false;
    links_.erase(socket);
    env.sockets.close(socket);
  }

  ServerSettings settings_;
  std::vector<std::string> log_;
  std::size_t syncing_ = 0, durable_ = 0, done_ = 0;  // entries of the log
  std::map<SocketId, Link> links_;
  std::map<std::string, std::size_t> backups_;  // durable entries, by node
  std::map<std::size_t, SocketId> waiting_;     // clients, by entry
  Registers registers_;
  Time tick_at_ = Time::never();
  bool has_dialed_ = false;
  bool halted_ = false;
};

}  // namespace

int main(int argc, char** argv) {
  Testing testing = Testing::of<Mirror>();
  testing.probes = {"a torn tail", "a damaged message"};
  return test_main(argc, argv, testing);
}
