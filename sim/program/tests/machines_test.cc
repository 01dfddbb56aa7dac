// What simulated machines do where a comparison with the real kernel can't show it: under faults,
// in a certain order of threads, and where the seed decides.
#include <set>
#include <sstream>

#include "sim/program/tests/programs_fixture.h"

namespace {

struct Machines : Programs {
  void build(const std::string& text, const std::string& flags = "") {
    write("node.c", "#include \"" QUORATE_SOURCE_ROOT "/sim/linux/conformance/see.c\"\n" + text);
    compile("node", "node.c", "-include pthread.h -include sys/socket.h -D_GNU_SOURCE " + flags);
  }
  // The lines that the nodes print in a run of a scenario with these keys. Each gets its id.
  std::string lines(const std::string& keys = "", const std::string& options = "--nodes 1") {
    write("s.json", R"({"about": "A test.", "recover_within_ms": 3000)" + keys + '}');
    run("$Q replay s.json --client resp://{address}:1 --trace " + options +
        " -- ./node {id} | sed -n '/^$/q; s/^[^|]*node-.: node| //p'");
    return out + err;
  }
};

}  // namespace

TEST_CASE_FIXTURE(Machines, "machines: a waiting call keeps its file, whoever gets the number" *
                                doctest::test_suite("smoke")) {
  build(R"(
    int file, ends[2];
    void* syncs(void* unused) { printf("fsync %d\n", fsync(file)); }
    void* reads(void* unused) { printf("read %ld\n", read(ends[0], buffer, 9)); }
    int main(void) {
      pthread_t other;
      signal(SIGPIPE, SIG_IGN);
      write(file = creat("old", 0644), "record", 6);
      pthread_create(&other, 0, syncs, 0), usleep(100);
      close(file), eventfd(0, 0), pthread_join(other, 0);
      pipe(ends), pthread_create(&other, 0, reads, 0), usleep(100);
      close(ends[0]), open("/dev/zero", O_RDONLY), usleep(100);
      write(ends[1], "abc", 3), pthread_join(other, 0);
      printf("write %ld\n", write(ends[1], "abc", 3));
    })",
        "-include sys/eventfd.h");
  CHECK(lines(R"(, "disk": {"sync": 1000})") == "fsync 0\nread 3\nwrite -1\n");
}

TEST_CASE_FIXTURE(Machines,
                  "machines: deadlines on the wall clock follow its steps, others do not") {
  build(R"(
    #include <semaphore.h>
    #include <sys/timerfd.h>
    long ms(void) { struct timespec now; return clock_gettime(CLOCK_MONOTONIC, &now),
                                                now.tv_sec * 1000 + now.tv_nsec / 1000000; }
    int main(void) {
      int way = 0;
      for (; way < 5 && fork() == 0; ++way) continue;
      usleep(way * 2000), alarm(9);
      const long began = ms(), clock = way == 4 ? CLOCK_MONOTONIC : CLOCK_REALTIME;
      struct itimerspec at = {};
      sem_t never; timer_t timer; sigset_t all;
      const int fd = timerfd_create(clock, 0);
      clock_gettime(clock, &at.it_value), at.it_value.tv_sec += 1;
      sem_init(&never, 0, 0), timer_create(clock, 0, &timer), sigfillset(&all);
      sigprocmask(SIG_BLOCK, &all, 0);
      if (way == 0) sem_timedwait(&never, &at.it_value);
      if (way == 1) timerfd_settime(fd, TFD_TIMER_ABSTIME, &at, 0), read(fd, buffer, 8);
      if (way == 2) timer_settime(timer, TIMER_ABSTIME, &at, 0), sigwaitinfo(&all, 0);
      if (way == 3 || way == 4) clock_nanosleep(clock, TIMER_ABSTIME, &at.it_value, 0);
      if (way == 5) timerfd_settime(fd, 0, &(struct itimerspec){{}, {1}}, 0), read(fd, buffer, 8);
      printf("%d:%ld\n", way, (ms() - began + 50) / 100), fflush(stdout), pause();
    })");
  const std::string step =
      R"(, "faults": [{"fault": "clock_step", "node": "node-1", "at_ms": 100, "by_us": 600000)";
  CHECK(lines(step + "}]") == "0:4\n1:4\n2:4\n3:4\n4:10\n5:10\n");
  CHECK(lines(step + R"(, "back": true}])") == "4:10\n5:10\n0:16\n1:16\n2:16\n3:16\n");
}

TEST_CASE_FIXTURE(Machines, "machines: the stack is executable if a program or its library asks") {
  write("empty.c", "");
  compile("empty.so", "empty.c", "-shared -z execstack");
  for (const std::string flags : {"-z execstack", "-Wl,--no-as-needed $PWD/empty.so", ""}) {
    build("int main(void) { char deep[99999] = {0xc3}; ((void (*)(void))deep)(), puts(\"ran\"); }",
          flags);
    CHECK(lines() == (flags.empty() ? "" : "ran\n"));
  }
}

TEST_CASE_FIXTURE(
    Machines, "machines: a send may be short only if it must not wait, and the socket is busy") {
  build(R"(
    #include <arpa/inet.h>
    #include <sys/epoll.h>
    int main(int argc, char** argv) {
      const struct sockaddr_in second = {AF_INET, htons(80), inet_addr("127.0.1.2")};
      const int fd = socket(AF_INET, SOCK_STREAM, 0), epoll = epoll_create1(0);
      struct epoll_event edge = {EPOLLOUT | EPOLLET};
      if (*argv[1] == '2') bind(fd, &second, sizeof second), listen(fd, 1), pause();
      usleep(1000), connect(fd, &second, sizeof second);
      epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &edge), epoll_wait(epoll, &edge, 1, 0);
      printf("%ld ", send(fd, buffer, 100, MSG_DONTWAIT));
      printf("%ld ", send(fd, (char[5000]){0}, 5000, 0));
      printf("%d ", send(fd, buffer, 100, MSG_DONTWAIT) < 100);
      printf("%d\n", epoll_wait(epoll, &edge, 1, 0));
    })");
  CHECK(lines(R"(, "network": {"short_write_percent": 100})", "--nodes 2") == "100 5000 1 1\n");
  CHECK(lines(R"(, "network": {"short_write_percent": 0})", "--nodes 2") == "100 5000 0 0\n");
}

TEST_CASE_FIXTURE(Machines, "machines: a pause may interrupt epoll_wait(), but never poll()") {
  build(R"(
    #include <sys/epoll.h>
    int main(void) {
      const int polls = fork() == 0;
      const int result = polls ? poll(0, 0, 60) : epoll_wait(epoll_create1(0), buffer, 1, 50);
      printf("%d %s\n", polls, result < 0 ? strerrorname_np(errno) : "ends"), fflush(0), pause();
    })");
  std::set<std::string> seen;
  for (int seed = 1; seed <= 8; ++seed)
    seen.insert(
        lines(R"(, "faults": [{"fault": "pause", "node": "node-1", "at_ms": 9, "for_ms": 9}])",
              "--nodes 1 --seed " + std::to_string(seed)));
  CHECK(seen == std::set<std::string>{"0 EINTR\n1 ends\n", "0 ends\n1 ends\n"});
}

TEST_CASE_FIXTURE(Machines, "machines: a wait on a futex now and then ends without a cause") {
  build(R"(
    int main(void) {
      int word = 0, woken = 0;
      for (int i = 0; i < 5000; ++i) woken += !syscall(SYS_futex, &word, 0, 0, &(long[]){0, 1});
      printf("%d\n", woken > 0 && woken < 100);
    })");
  CHECK(lines() == "1\n");
}

TEST_CASE_FIXTURE(Machines, "machines: clocks start milliseconds apart, or as the scenario says") {
  build(R"(
    int main(void) {
      struct timespec now;
      clock_gettime(CLOCK_REALTIME, &now);
      printf("%ld\n", now.tv_sec * 1000000 + now.tv_nsec / 1000), fflush(0), pause();
    })");
  const auto apart_us = [&](const std::string& keys) {
    std::int64_t one = 0, other = 0;
    std::istringstream(lines(keys, "--nodes 2")) >> one >> other;
    REQUIRE(other > 0);
    return std::abs(one - other);
  };
  const std::int64_t usual = apart_us("");
  CHECK((usual > 0 && usual < 5000));
  CHECK(apart_us(R"(, "clock": {"skew_us": 0})") == 0);
  CHECK(apart_us(R"(, "clock": {"skew_us": 1000000000})") > 1'000'000);
}

TEST_CASE_FIXTURE(Machines,
                  "machines: the real processor does not show, however a program is built") {
  for (const std::string flags : {"-s", "-static -s", "-fno-asynchronous-unwind-tables"}) {
    CAPTURE(flags);
    build(R"(
      #include <cpuid.h>
      // Its constant, and its table, have the bytes of CPUID.
      long constant(void), table(void);
      __asm__(".type constant, @function; constant: mov $0xa20f, %eax; ret; .size constant, 6;"
              ".type table, @function; table: movzwl 1f(%rip), %eax; ret; 1: .byte 15, 0xa2, 6;"
              ".size table, 11");
      int main(void) {
        unsigned name[4], model, core, unused;
        unsigned long drawn, number = 9;
        __cpuid(0x80000002, name[0], name[1], name[2], name[3]);
        __cpuid(1, model, core, unused, unused);
        __asm__ volatile("rdrand %0; rdpid %1" : "=r"(drawn), "+r"(number));
        printf("%s %x %d %ld %ld %lx %lx\n%lx\n", name, model, core >> 24, number,
               sysconf(_SC_LEVEL2_CACHE_SIZE), constant(), table(), drawn);
      })",
          flags);
    const std::string first = lines();
    CHECK_MESSAGE(first.starts_with("quorate 306d4 0 0 262144 a20f a20f\n"), first);
    CHECK(lines() == first);
  }
}

TEST_CASE_FIXTURE(Machines, "machines: nor does it show in a stripped Go program" * Needs{"go"}) {
  write("go.mod", "module node\n");
  write("node.go", "package main\nfunc model() int32\nfunc main() { println(model()) }\n");
  write("node.s", "TEXT ·model(SB),$0-4\nMOVL $1, AX\nCPUID\nMOVL AX, ret+0(FP)\nRET\n");
  REQUIRE_MESSAGE(run("go build -buildvcs=false -ldflags=-s -o node") == 0, err);
  CHECK(lines() == std::to_string(0x306d4) + '\n');
}

TEST_CASE_FIXTURE(Machines, "machines: a build with ThreadSanitizer is refused by name") {
  build("void __tsan_init(void) {} int main(void) { pause(); }", "-rdynamic");
  CHECK(run("$Q sweep --client resp://{address}:1 -- ./node") == 4);
  CHECK(says("node is built with ThreadSanitizer"));
}

TEST_CASE_FIXTURE(Machines, "machines: nodes reach each other over both versions of IP") {
  build(R"(
    #include <netdb.h>
    int open_at(const char* host, const char* port, int only) {
      struct addrinfo* at;
      getaddrinfo(host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &at);
      const int fd = socket(at->ai_family, SOCK_STREAM, 0);
      if (only < 0) return connect(fd, at->ai_addr, at->ai_addrlen);
      setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only);
      return bind(fd, at->ai_addr, at->ai_addrlen), listen(fd, 9), fd;
    }
    int main(int argc, char** argv) {
      if (*argv[1] == '1') {
        usleep(1000), open_at("fd00::1:2", "80", -1), open_at("127.0.1.2", "80", -1);
        usleep(9000), open_at("127.0.1.2", "81", -1), puts(strerrorname_np(errno));
        open_at("2001:db8::1", "80", -1), puts(strerrorname_np(errno)), fflush(0), pause();
      }
      open_at("::", "81", 1);
      for (const int both = open_at("::", "80", 0);; puts(buffer), fflush(0)) {
        struct sockaddr_in6 from;
        accept(both, &from, &(socklen_t){sizeof from});
        getnameinfo(&from, sizeof from, buffer, 99, 0, 0, NI_NUMERICHOST);
      }
    })");
  CHECK(lines("", "--nodes 2") == "fd00::1:1\n::ffff:127.0.1.1\nECONNREFUSED\nENETUNREACH\n");
}

TEST_CASE("machines: an option of sockets that would need an effect is refused by name") {
  Programs programs;
  programs.compile_main(R"(const int fd = socket(AF_INET, SOCK_DGRAM, 0), on = 1;
      setsockopt(fd, SOL_SOCKET, SO_ZEROCOPY, &on, sizeof on), printf("%m\n");)");
  programs.run(Programs::kAlone + std::string("-- ./node"));
  CHECK(programs.says("Protocol not available"));
  CHECK(programs.says("the socket option SO_ZEROCOPY"));
  programs.make_server("",
                       "if (setsockopt(client, SOL_SOCKET, SO_RCVLOWAT, &(int){9}, 4)) exit(1)");
  programs.write_scenario("");
  CHECK(programs.run("$Q replay s.json --system system.json") == 4);
  CHECK(programs.says("what the simulator lacks: the socket option SO_RCVLOWAT"));
}

TEST_CASE("machines: after `late_news` a node gets its messages with their own spacing") {
  Programs programs;
  programs.compile_main(R"(const int fd = socket(AF_INET, SOCK_DGRAM, 0);
      const struct sockaddr_in first = {AF_INET, htons(7000), {inet_addr(argv[2])}};
      while (*argv[1] == '2') sendto(fd, "", 1, 0, &first, sizeof first), usleep(20000);
      bind(fd, &first, sizeof first);
      for (struct timespec now, last = {0}; recv(fd, &argc, 1, 0); last = now) {
        clock_gettime(CLOCK_MONOTONIC, &now);
        if (now.tv_sec == last.tv_sec && now.tv_nsec - last.tv_nsec < 5e6) dprintf(1, "at once\n");
      })");
  const auto bunched_under = [&](const std::string& fault) {
    programs.write("s.json", R"({"about": "A test.", "network": {"twice_percent": 0}, "faults": [
        {"node": "node-1", "at_ms": 100, "for_ms": 300, "fault": )" +
                                 fault + "}]}");
    programs.run(
        "$Q replay s.json --nodes 2 --client resp://{address}:1 --trace -- ./node {id} {address:1}"
        " | sed '/^$/q' | awk '$1 < 600' | grep -c 'at once'");
    return std::stoi(programs.out);
  };
  CHECK(bunched_under(R"("pause")") > 10);
  CHECK(bunched_under(R"("late_news", "by_us": 1000)") <= 1);
}

TEST_CASE(
    "machines: under `congestion` a node hears ever later, but only its peer meets a silence") {
  Programs programs;
  programs.compile_main(R"(const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
      const int id = atoi(argv[1]);
      const struct sockaddr_in own = {AF_INET, htons(7000), {inet_addr(argv[1 + id])}},
                               peer = {AF_INET, htons(7000), {inet_addr(argv[4 - id])}};
      bind(fd, &own, sizeof own);
      for (int tick = 0, sent_at, heard_at = 0;; ++tick, usleep(10000)) {
        sendto(fd, &tick, sizeof tick, 0, &peer, sizeof peer);
        for (; recv(fd, &sent_at, sizeof sent_at, 0) > 0; heard_at = tick)
          if (tick - sent_at > 45) dprintf(1, "%d hears late\n", id);
        if (tick - heard_at == 10) dprintf(1, "%d hears nothing\n", id);
      })");
  programs.write("s.json", R"({"about": "A test.", "recover_within_ms": 1000, "faults": [
      {"fault": "congestion", "node": "node-1", "at_ms": 100, "for_ms": 1000, "by_ms": 500}]})");
  programs.run(
      "$Q replay s.json --nodes 2 --client resp://{address}:1 --trace -- ./node {id} {address:1}"
      " {address:2} | grep -oE '[12] hears (late|nothing)' | sort -u");
  CHECK(programs.out == "1 hears late\n2 hears late\n2 hears nothing\n");
}

TEST_CASE_FIXTURE(Machines, "machines: a client may begin by opening a socket of IPv6") {
  make_server("", "");
  write("client.c", R"(
    int main(void) {
      struct sockaddr_in6 node = {AF_INET6, htons(6379)};
      inet_pton(AF_INET6, "::ffff:127.0.1.1", &node.sin6_addr);
      const int fd = socket(AF_INET6, SOCK_STREAM, 0);
      if (connect(fd, &node, sizeof node) == 0) fputs("connected\n", stderr);
    })");
  compile("client", "client.c", "-include arpa/inet.h -include stdio.h");
  write_scenario("");
  run("$Q replay s.json --nodes 1 --trace --client './client {address}' -- ./node | head -99");
  CHECK(says("client| connected"));
}

TEST_CASE_FIXTURE(Machines, "machines: ss lists sockets, and ip lists routes" * Needs{"/bin/ss"}) {
  make_server(
      R"(if (fork() == 0) usleep(1000), system("/bin/ss -Hltn | xargs; /bin/ip route"), pause();)",
      "");
  run(kAlone + std::string("-- ./node"));
  CHECK(says("LISTEN 0 0 0.0.0.0:6379 0.0.0.0:*"));
  CHECK(says("127.0.1.0/24 dev eth0 proto kernel scope link src 127.0.1.1"));
}
