// The simulated sockets, without programs.
#include "sim/linux/kernel/network.h"

#include <doctest/doctest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <set>

#include "core/base/check.h"
#include "core/base/mix.h"
#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

namespace {

// Two machines. Each way takes 200 us, and machine 2 listens.
struct TwoMachines : LinkModel {
  using State = Socket::State;

  TwoMachines() {
    network.attach(agenda, {.links = this}, choice);
    network.nodes = 2;
    listener = &listen();
  }

  Time blocked_until(Party from, Party /*to*/) const override { return silent_until.at(from); }
  std::size_t segment_bytes() const override { return segment; }
  bool detects_dead_host(Party /*from*/, Party /*to*/) const override { return uses_arp; }

  Socket& listen() {
    Socket& socket = network.open(2, false, true);
    network.bind(socket, {Ip::any, place.port});
    network.listen(socket, 1);
    return socket;
  }
  Socket& dial() {
    Socket& socket = network.open(1, false, true);
    network.connect(socket, place);
    return socket;
  }
  std::pair<Socket&, Socket&> connection() {
    Socket& near = dial();
    pass(1);
    Socket* const far = network.accept(*listener);
    REQUIRE(far != nullptr);
    return {near, *far};
  }
  void pass(std::int64_t ms) {
    const Time end = agenda.now + milliseconds(ms);
    while (agenda.next_at() <= end) {
      if (const Due due = agenda.take(); due.kind == Due::Kind::turn)
        agenda.end_turn(static_cast<Party>(due.whose));
      else
        network.happen(due);
    }
    agenda.now = end;
  }
  void silence(Party machine, std::int64_t ms) {
    silent_until.at(machine) = agenda.now + milliseconds(ms);
  }
  void reboot_listener(std::initializer_list<Socket*> accepted = {}) {
    network.lose_power(2);
    for (Socket* const socket : accepted) network.close(*socket);
    network.close(*listener);
    network.power_on(2);
    listener = &listen();
  }
  void set(Socket& socket, int level, int name, int value) {
    socket.options[{level, name}] = as_string(value);
    network.options_changed(socket);
  }
  static std::string received(const Socket& socket) {
    return std::string(as_text(socket.in.bytes()));
  }

  const Endpoint place{address_of(2), 80};
  Agenda agenda;
  Choice choice;
  Network network;
  std::array<Time, 3> silent_until{};
  std::size_t segment = 0;
  bool uses_arp = false;
  Socket* listener = nullptr;
};

// Machine 1 makes two writes, which fill four segments. Returns each text that machine 2 may get.
std::set<std::string> outcomes_of(void (*fault)(TwoMachines&)) {
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    TwoMachines two;
    two.choice = Choice(seed);
    two.segment = 3;
    const auto [near, far] = two.connection();
    two.network.send(near, "abcd");
    two.network.send(near, "efghij");
    fault(two);
    two.pass(1000);
    outcomes.insert(TwoMachines::received(far));
  }
  return outcomes;
}

}  // namespace

TEST_CASE("network: a fault lets some of the segments in flight through") {
  using Texts = std::set<std::string>;
  const auto cut = [](TwoMachines& two) { two.network.cut(1, 2); };
  const auto partition = [](TwoMachines& two) { two.silence(1, 50); };
  const auto black_hole = [](TwoMachines& two) {
    two.silence(1, 50);
    two.pass(50);
    two.network.cut(1, 2);
  };
  const auto power_loss = [](TwoMachines& two) { two.network.lose_power(1); };
  CHECK(outcomes_of(cut) == Texts{"", "abc", "abcdef", "abcdefghi"});
  CHECK(outcomes_of(black_hole) == outcomes_of(cut));
  CHECK(outcomes_of(power_loss) == Texts{"abc", "abcdef", "abcdefghi", "abcdefghij"});
  CHECK(outcomes_of(partition) == Texts{"abcdefghij"});
}

TEST_CASE_FIXTURE(TwoMachines, "network: nothing arrives of what is sent into a black hole") {
  segment = 1;
  const auto [near, far] = connection();
  silence(1, 50);
  network.send(near, std::string(1000, 'x'));
  SUBCASE("just before its end") {}
  SUBCASE("long before its end") { pass(50); }
  SUBCASE("before a power loss") { network.lose_power(1); }
  network.cut(1, 2);
  pass(1000);
  CHECK(received(far).empty());
}

TEST_CASE_FIXTURE(TwoMachines, "network: a partition holds bytes up, and keeps their order") {
  const auto [near, far] = connection();
  silence(1, 50);
  network.send(near, "one ");
  pass(49);
  network.send(near, "two");
  network.close(near);
  pass(158);
  CHECK(network.poll(far) == (POLLOUT | POLLWRNORM));
  pass(2);
  CHECK(received(far) == "one two");
  CHECK(far.is_read_shut);
  CHECK(far.error == 0);
}

TEST_CASE_FIXTURE(TwoMachines, "network: after a partition, old bytes wait for their timer") {
  const auto [near, far] = connection();
  silence(1, 7000);
  network.send(near, "old");
  pass(7001);
  const auto [later, its_peer] = connection();
  network.send(later, "new");
  pass(1);
  CHECK(received(its_peer) == "new");
  CHECK((network.resumes_at() - agenda.now).us() / 1000 == 6309);
  pass(6300);
  CHECK(far.in.empty());
  pass(20);
  CHECK(received(far) == "old");
}

TEST_CASE_FIXTURE(TwoMachines, "network: a sender that hears no acknowledgement stops sending") {
  const auto [near, far] = connection();
  silence(2, 1000);
  network.send(near, "one ");
  pass(500);
  network.send(near, "two");
  pass(1000);
  CHECK(received(far) == "one ");
  pass(200);
  CHECK(received(far) == "one two");
}

TEST_CASE_FIXTURE(TwoMachines, "network: a server that closes first keeps its port for 60 s") {
  const auto [near, far] = connection();
  network.close(far);
  network.close(*listener);
  pass(59'000);
  SUBCASE("until the time is over") {
    CHECK_THROWS_AS(listen(), CallFails);
    pass(1000);
  }
  SUBCASE("or its machine reboots") { network.lose_power(2); }
  SUBCASE("or the connection is reset") {
    network.send(near, "x");
    pass(1);
  }
  CHECK_NOTHROW(listen());
}

TEST_CASE_FIXTURE(TwoMachines, "network: an exclusive port of 127.0.0.1 has one listener") {
  network.shares_localhost = true;
  Socket& rival = network.open(1, false, true);
  set(rival, SOL_SOCKET, SO_REUSEADDR, 1);
  SUBCASE("until that is closed") {
    network.exclusive_ports = {place.port};
    CHECK_THROWS_AS(network.bind(rival, {Ip::localhost, place.port}), CallFails);
    network.close(*listener);
  }
  SUBCASE("but any other port may have several") {}
  CHECK_NOTHROW(network.bind(rival, {Ip::localhost, place.port}));
  CHECK_NOTHROW(network.listen(rival, 1));
}

TEST_CASE_FIXTURE(TwoMachines, "network: an outgoing connection does not take a server's port") {
  network.shares_localhost = true;
  const Endpoint high{Ip::localhost, static_cast<std::uint16_t>(dial().local.port + 1)};
  Socket& server = network.open(2, false, true);
  network.bind(server, {Ip::any, high.port});
  network.listen(server, 1);
  REQUIRE(dial().local.port == high.port);
  Socket& client = network.open(1, false, true);
  network.connect(client, high);
  CHECK(client.remote_machine == 2);
}

TEST_CASE_FIXTURE(TwoMachines, "network: a reader makes room, and that is news for the writer") {
  const auto [near, far] = connection();
  network.send(near, std::string(network.room(near), 'x'));
  pass(1);
  CHECK((network.poll(near) & POLLOUT) == 0);
  const std::uint32_t before = network.changes_of(near.number);
  network.consume(far, 10);
  CHECK(network.room(near) == 10);
  CHECK(network.changes_of(near.number) != before);
}

TEST_CASE_FIXTURE(TwoMachines, "network: a closed port refuses, and a full backlog delays") {
  const Socket &first = dial(), &second = dial();
  pass(1);
  const Socket& third = dial();
  pass(100);
  CHECK((first.state == State::open && second.state == State::open));
  CHECK(third.state == State::connecting);
  network.accept(*listener);
  pass(200);
  CHECK(third.state == State::open);
  network.close(*listener);
  const Socket& late = dial();
  pass(1);
  CHECK(second.error == ECONNRESET);
  CHECK(late.error == ECONNREFUSED);
}

TEST_CASE_FIXTURE(TwoMachines, "network: only bytes or a keepalive show that a peer lost power") {
  const auto [writer, one] = connection();
  const auto [prober, other] = connection();
  set(prober, IPPROTO_TCP, TCP_KEEPIDLE, 10);
  set(prober, SOL_SOCKET, SO_KEEPALIVE, 1);
  reboot_listener({&one, &other});
  pass(9000);
  CHECK((writer.error == 0 && prober.error == 0 && !writer.is_read_shut));
  network.send(writer, "x");
  pass(1001);
  CHECK(writer.error == ECONNRESET);
  CHECK(prober.error == ECONNRESET);
}

TEST_CASE_FIXTURE(TwoMachines, "network: bytes that can't get through time out") {
  const auto [near, far] = connection();
  set(near, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000);
  silence(1, 10'000);
  network.send(near, "x");
  pass(2999);
  CHECK(near.error == 0);
  pass(10'000);
  CHECK(near.error == ETIMEDOUT);
  CHECK(far.in.empty());
}

TEST_CASE_FIXTURE(TwoMachines, "network: there is no route to a machine without power") {
  uses_arp = true;
  const auto [patient, one] = connection();
  const auto [hasty, other] = connection();
  set(patient, IPPROTO_TCP, TCP_USER_TIMEOUT, 5000);
  set(hasty, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
  network.lose_power(2);
  network.send(patient, "x");
  network.send(hasty, "x");
  const Socket& dialer = dial();
  pass(2999);
  CHECK(hasty.error == ETIMEDOUT);
  CHECK(dialer.error == 0);
  pass(2);
  CHECK(dialer.error == EHOSTUNREACH);
  CHECK(patient.error == 0);
  const Socket& later = dial();
  pass(2000);
  CHECK(patient.error == EHOSTUNREACH);
  reboot_listener({&one, &other});
  pass(2000);
  CHECK(later.state == State::open);
}

TEST_CASE_FIXTURE(TwoMachines, "network: a handshake whose answer is lost is repeated") {
  silence(2, 300);
  const Socket& near = dial();
  pass(100);
  CHECK(network.accept(*listener) == nullptr);
  reboot_listener();
  pass(899);
  CHECK(near.state == State::connecting);
  pass(2);
  CHECK(near.state == State::open);
  CHECK(network.accept(*listener) != nullptr);
}

TEST_CASE_FIXTURE(TwoMachines, "network: a dial gives up after 127 s, whichever way is blocked") {
  for (const Party silent : {1U, 2U}) {
    silence(silent, 200'000);
    const Socket& near = dial();
    pass(126'999);
    CHECK(near.state == State::connecting);
    pass(2);
    CHECK(near.error == ETIMEDOUT);
    pass(100'000);
    CHECK(network.accept(*listener) == nullptr);
  }
}

TEST_CASE_FIXTURE(TwoMachines, "network: a partition loses datagrams") {
  Socket &sender = network.open(1, false, false), &receiver = network.open(2, false, false);
  network.bind(receiver, place);
  silence(1, 5);
  network.send_datagram(sender, place, "lost", {});
  pass(5);
  network.send_datagram(sender, place, "kept", {});
  pass(5);
  REQUIRE(receiver.datagrams.size() == 1);
  CHECK(receiver.datagrams[0].bytes == "kept");
  CHECK(receiver.datagrams[0].from.ip == address_of(1));
}

TEST_CASE_FIXTURE(TwoMachines, "network: segments out of order trip an assertion") {
  Socket& near = connection().first;
  network.send(near, "one");
  network.send(near, "two");
  std::swap(near.sent[0], near.sent[1]);
  CHECK_THROWS_AS(pass(1), InvariantBroken);
}

TEST_CASE("network: under any faults a stream delivers a prefix, and trips no assertion") {
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    auto below = [state = mix(seed)](std::uint32_t bound) mutable {
      return static_cast<std::uint32_t>(mix(++state) % bound);
    };
    TwoMachines two;
    two.segment = 3;
    auto [near, far] = two.connection();
    std::string sent;
    for (int step = 0; step < 30; ++step) {
      if (below(4) == 0) two.pass(below(500));
      if (below(8) == 0) two.silence(1 + below(2), 300);
      if (near.is_write_shut || near.has_lost_power) continue;
      const std::string bytes(1 + below(10), static_cast<char>('A' + step));
      two.network.send(near, bytes);
      sent += bytes;
      if (below(30) == 0) two.network.shut_down(near, /*reading=*/false, /*writing=*/true);
      if (below(30) == 0) two.network.cut(1, 2);
      if (below(30) == 0) two.network.lose_power(1);
    }
    two.pass(10'000);
    REQUIRE_MESSAGE(sent.starts_with(TwoMachines::received(far)), seed);
  }
}

}  // namespace quorate::sim::program
