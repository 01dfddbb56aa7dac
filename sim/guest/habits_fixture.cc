// A test program whose node 1 serves from its own log, while all nodes send each other ticks.
// HABIT=name in the environment adds one habit, good or bad, that real code has.
#include <fcntl.h>
#include <quorate/registers.h>
#include <quorate/server.h>
#include <quorate/test.h>
#include <unistd.h>

#include <array>
#include <cfenv>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <map>
#include <random>
#include <stdexcept>

using namespace quorate;
using namespace std::chrono_literals;

namespace {

bool has(std::string_view habit) {
  static const char* const kHabit = std::getenv("HABIT");
  return kHabit != nullptr && habit == kHabit;
}

const unsigned kDrawnAtStart = std::random_device()();
std::vector<std::uint64_t> counters(4);  // its heap memory is older than any run

std::uint64_t address_of(const void* object) {
  return reinterpret_cast<std::uintptr_t>(object) * 0x9E3779B97F4A7C15u >> 40;
}

// What a node's next timer depends on.
std::uint64_t jitter(const void* node) {
  if (has("thread_local")) {
    thread_local std::mt19937 engine{std::random_device()()};
    return engine();
  }
  if (has("static_with_heap")) {
    static std::map<std::uint64_t, std::string> seen;
    seen[seen.size()] = std::string(100, 'x');
    return seen.size() + counters[1]++;
  }
  if (has("static_that_grows")) {
    counters.resize(counters.size() + 100);
    return counters.size() / 100;
  }
  if (has("static_with_file")) {
    static const int kFile = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
    static std::uint64_t lines = 0;
    if (kFile < 0) std::abort();
    return ++lines;
  }
  if (has("large_static")) {
    static std::array<std::uint8_t, std::size_t{1} << 20> untouched;
    return ++untouched[untouched.size() / 2];
  }
  if (has("rounding_mode"))
    return std::fegetround() == FE_UPWARD || std::fesetround(FE_UPWARD) != 0 ? 0 : 5000;
  if (has("static_address")) return address_of(&counters);
  if (has("heap_address")) return address_of(node);
  if (has("drawn_at_start")) return kDrawnAtStart;
  if (has("process_id")) return static_cast<std::uint64_t>(::getpid());
  return 0;
}

// A text, and then a byte of heap memory that nobody has set.
std::string with_unset_byte(const std::string& text) {
  const std::unique_ptr<char, decltype(&std::free)> block(static_cast<char*>(std::malloc(5000)),
                                                          &std::free);
  const volatile char* volatile unset = block.get() + 2500;
  return text + *unset;
}

struct Ticker final : Replica {
  ~Ticker() override {
    if (!has("acts_in_destructor") || held == nullptr) return;
    held->append("SET k0 never_asked_for");
    held->send_now(held->self() % held->members() + 1, "goodbye");
    held->wake_after(held->now());
  }

  void start(Host& host, std::span<const Text> records) override {
    held = &host;
    for (const Text record : records) registers.apply(record);
    started_at = host.now();
    if (has("stops_at_start")) host.stop();
    on_timer(host);
  }

  void on_timer(Host& host) override {
    last_call_at = host.now();
    if (has("stores_unset_byte")) host.append(with_unset_byte("GET "));
    host.send_others(has("sends_unset_byte") && host.self() == 2 ? with_unset_byte("tick")
                                                                 : "tick");
    while (has("sends_for_ever")) host.send_others("tick");
    while (has("appends_for_ever")) host.append("tick");
    const bool spins = (has("timer_of_zero") && host.self() == 2) ||
                       (has("yields") && ++yields % 1000 != 0 && yields < 3000);
    host.wake_after(spins ? 0us : 20ms + Duration((host.random() + jitter(this)) % 20'000));
  }

  void on_message(Host& host, Node /*from*/, Text message) override {
    if (message == "goodbye") host.broken("a dead process has sent a message");
    if (has("echoes")) host.send_others(message);
  }

  void on_request(Host& host, const RequestId& id, Text command) override {
    if (has("prints") || has("prints_and_aborts")) {
      std::cout << "to stdout \x1b[2J" << this << '\n';
      std::fputs("to stderr", stderr);
    }
    if (has("prints_and_aborts")) std::abort();
    if (has("kills_itself")) std::raise(SIGKILL);
    if (has("is_killed_once") && ::unlink("kill_me") == 0) std::raise(SIGKILL);
    if (has("throws_int")) throw 7;
    if (has("throws_noise")) throw std::runtime_error(std::getenv("NOISE"));
    if (has("sends_to_itself")) host.send(host.self(), "tick");
    if (host.self() != 1) return host.answer_elsewhere(id, 1);
    const bool is_read = command.starts_with("GET");
    const Duration age = host.now() - started_at;
    if (!is_read && age > 300ms && age < 5s) {
      if (has("refuses_writes")) return host.answer_elsewhere(id);
      if (has("fails_writes")) return host.answer_unknown(id);
      if (has("ignores_writes")) return;
    }
    host.append(command);
    registers.apply(command).send(host, id);
  }

  std::string describe() const override {
    return has("draws_in_describe") ? std::to_string(held->random() + std::random_device()()) : "";
  }

  Host* held = nullptr;
  Duration started_at{};
  Duration last_call_at{};
  int yields = 0;
  Registers registers;
};

// Each node's clock is its own, and has gone on since its last call.
std::string check_clocks(std::span<const Replica* const> all) {
  for (const Replica* const one : all) {
    const auto* const ticker = static_cast<const Ticker*>(one);
    if (ticker == nullptr || ticker->held == nullptr) continue;
    const Host::Duration since = ticker->held->now() - ticker->last_call_at;
    if (since < 0us || since > 41ms) return "a node has the clock of another";
    if (since > 0us && one == all.back()) ticker->held->reached("time between calls");
    if (has("acts_in_invariant")) ticker->held->append("GET k0");
  }
  return {};
}

// Passes on to all its peers whatever it reads. It closes its sockets when it ends.
struct Relay final : Server {
  explicit Relay(const ServerSettings& given) : settings(given) {}
  ~Relay() override {
    for (const auto& [socket, unsent] : peers) sockets->close(socket);
  }
  void start(Env& env) override {
    sockets = &env.sockets;
    for (std::uint32_t peer = 1; peer < settings.id.value(); ++peer) sockets->dial(NodeId(peer));
  }
  void accepted_peer(Env& env, SocketId socket) override { dialed(env, socket, true); }
  void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
  void dialed(Env& env, SocketId socket, bool /*established*/) override {
    peers[socket] = has("server_echoes") ? "tick" : "";
    writable(env, socket);
  }
  void readable(Env& env, SocketId socket) override {
    std::array<Byte, 4096> room{};
    while (const Result<Taken> taken = env.sockets.read(socket, room)) {
      if (!peers.contains(socket)) continue;
      for (auto& [peer, unsent] : peers) unsent.append(taken.value().bytes, 't');
    }
    for (const auto& [peer, unsent] : peers) writable(env, peer);
  }
  void writable(Env& env, SocketId socket) override {
    std::string& unsent = peers[socket];
    if (unsent.empty()) return;
    const auto* const bytes = reinterpret_cast<const Byte*>(unsent.data());
    if (const auto taken = env.sockets.write(socket, {bytes, unsent.size()}))
      unsent.erase(0, taken.value());
  }
  void synced(Env& /*env*/, bool /*succeeded*/) override {}

  ServerSettings settings;
  Sockets* sockets = nullptr;
  std::map<SocketId, std::string> peers;
};

}  // namespace

int main(int argc, char** argv) {
  if (has("server_echoes") || has("server_closes")) return test_main<Relay>(argc, argv);
  Testing testing = Testing::of<Ticker>();
  if (has("clock_in_invariant") || has("acts_in_invariant")) testing.invariant = check_clocks;
  return test_main(argc, argv, testing);
}
