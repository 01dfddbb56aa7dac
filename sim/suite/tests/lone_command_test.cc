// `quorate run`.
#include <algorithm>
#include <set>
#include <sstream>

#include "sim/program/tests/programs_fixture.h"

TEST_CASE("run: input, output, errors and the exit code are the command's own") {
  Programs programs;
  CHECK(programs.run("$Q run -- sh -c 'printf \"a\\0b\"; echo $0 >&2; exit 7' '[{id},x]'") == 7);
  CHECK(programs.out == std::string("a\0b", 3));
  CHECK(programs.err == "[{id},x]\n");
  programs.run("$Q run -- sh -c 'echo 1; echo 2 >&2; echo 3' 2>&1");
  CHECK(programs.out == "1\n2\n3\n");
  REQUIRE(programs.run("head -c 300000 $Q >bytes && tr -d '\\n' <bytes >line") == 0);
  CHECK(programs.run("$Q run -- cat <line >copy && cmp copy line") == 0);
  CHECK(programs.run("cat line | $Q run -- cat >copy && cmp copy line") == 0);
  programs.run("{ $Q run -- yes; echo $? >code; } | head -1");
  CHECK(programs.out == "y\n");
  CHECK(std::stoi(programs.text_of("code")) == 128 + SIGPIPE);
}

TEST_CASE("run: an input that never ends is read only if the command waits for it") {
  Programs programs;
  CHECK(programs.run("mkfifo open && $Q run -- sleep 1000 <>open") == 0);
  for (const std::string waits : {"poll(&(struct pollfd){0, POLLIN}, 1, 50)",
                                  "select(1, &(fd_set){{1}}, 0, 0, &(struct timeval){1})",
                                  "epoll_wait(epoll, &event, 1, 50)"}) {
    programs.write("node.c", R"(int main(void) {
      struct epoll_event event = {EPOLLIN};
      const int epoll = epoll_create(1);
      return epoll_ctl(epoll, EPOLL_CTL_ADD, 0, &event), )" +
                                 waits + "; }");
    programs.compile("node", "node.c",
                     "-include poll.h -include sys/epoll.h -include sys/select.h");
    CHECK(programs.run("echo x | $Q run -- ./node") == 1);
  }
}

TEST_CASE("run: an argument below /proc does not show the host's file") {
  Programs programs;
  CHECK(programs.run("$Q run -- cat /proc/vmstat") == 1);
  CHECK(programs.out.empty());
}

TEST_CASE("run: the command sees the current folder, and leaves nothing in it") {
  Programs programs;
  programs.write("old", "seen\n");
  CHECK(programs.run(
            "$Q run -- A=set sh -c 'cp old new && cat new && echo $A && sleep 99 & wait'") == 0);
  CHECK(programs.out == "seen\nset\n");
  CHECK(programs.run("$Q run -- sh -c 'echo lost >old && mkdir /opt/quorate-app'") == 0);
  CHECK(programs.text_of("old") == "seen\n");
  CHECK_FALSE(std::filesystem::exists(programs.path() / "new"));
}

TEST_CASE("run: the seed decides, and a signal, a missing call and a hang are named") {
  Programs programs;
  const auto drawn = [&](const std::string& seed) {
    programs.run("$Q run --seed " + seed + " -- head -c 16 /dev/urandom");
    return programs.out;
  };
  CHECK(drawn("1") == drawn("1"));
  CHECK(drawn("1") != drawn("2"));
  programs.compile_main(
      "if (argc > 1) pause(); if (fork() == 0) pause(); syscall(101, 0);"
      "access(\"/proc/vmstat\", 0), abort();");
  CHECK(programs.run("$Q run -- ./node") == 134);
  CHECK(programs.says("The simulator lacks ptrace.\n  The simulator lacks /proc/vmstat.\n"));
  CHECK(programs.says("ended by signal 6"));
  CHECK(programs.run("$Q run -- ./node waits") == 4);
  CHECK(programs.says("nothing will wake them"));
  CHECK(programs.run("$Q run -- sh -c 'tail -f /dev/null & exit 0'") == 0);
  CHECK(programs.run("$Q run -- ./none") == 2);
}

TEST_CASE("run: an unknown name is unknown at once, and the zone is UTC") {
  Programs programs;
  programs.write("node.c", R"(int main(void) {
    struct addrinfo* found;
    struct sockaddr_in other = {AF_INET, 0, {htonl(0x7f090909)}};
    char name[99];
    const time_t start = time(0);
    printf("%d", getaddrinfo("nobody.invalid", 0, 0, &found) == EAI_NONAME);
    getnameinfo((struct sockaddr*)&other, sizeof other, name, sizeof name, 0, 0, 0);
    printf(" %s %ld %s", name, time(0) - start, localtime(&start)->tm_zone);
  })");
  programs.compile("node", "node.c", "-include netdb.h -include stdio.h -include time.h");
  programs.run("$Q run -- ./node");
  CHECK(programs.out == "1 127.9.9.9 0 UTC");
}

TEST_CASE("run: what is read-only can't be changed") {
  Programs programs;
  programs.run(R"($Q run -- sh -c 'cd /data; mkdir d; echo 1 >d/f; chmod a-w d d/f
    echo 2 >d/f || test -w d/f || rm -f d/f || mkdir d/e || cat d/f')");
  CHECK(programs.out == "1\n");
}

TEST_CASE("run: only the command's own status counts, not that of a child that it leaves") {
  Programs programs;
  programs.write("leaves.sh", "sleep 1000 & trap 'kill $!' EXIT; sleep 1");
  CHECK(programs.run("for n in $(seq 8); do $Q run --seed $n -- sh leaves.sh || exit; done") == 0);
  CHECK(programs.run("$Q test --jobs 1 --seeds 10 -- sh leaves.sh") == 0);
}

TEST_CASE("run: the limit of open files is the caller's") {
  Programs programs;
  programs.run("ulimit -Sn 300; ulimit -Hn 900; $Q run -- sh -c 'ulimit -Sn; ulimit -Hn'");
  CHECK(programs.out == "300\n900\n");
}

TEST_CASE("run: the seed draws ports as Linux does, who gets a shared one, and a buffer's room") {
  Programs programs;
  programs.compile_main(R"(
    struct sockaddr_in place = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}}, from[3];
    int listeners[2], client, accepted = 0;
    for (int n = 0; n < 2; ++n) {
      listeners[n] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
      setsockopt(listeners[n], SOL_SOCKET, SO_REUSEPORT, &(int){1}, sizeof(int));
      bind(listeners[n], &place, sizeof place), listen(listeners[n], 8);
      getsockname(listeners[n], &place, &(socklen_t){sizeof place});
    }
    for (int n = 0; n < 3; ++n) {
      connect(client = socket(AF_INET, SOCK_STREAM, 0), &place, sizeof place);
      getsockname(client, &from[n], &(socklen_t){sizeof place});
    }
    while (accept(listeners[0], 0, 0) >= 0) ++accepted;
    static char bytes[1 << 20];
    printf("%d %d %d %d %ld\n", ntohs(place.sin_port), ntohs(from[0].sin_port),
           ntohs(from[1].sin_port), accepted, send(client, bytes, sizeof bytes, MSG_DONTWAIT));)");
  constexpr std::size_t kSeeds = 40;
  programs.run("for n in $(seq 40); do $Q run --seed $n -- ./node; done");
  std::istringstream lines(programs.out);
  std::set<int> bound_ports, first_ports, steps, shares, rooms;
  for (int bound = 0, first = 0, second = 0, share = 0, room = 0;
       lines >> bound >> first >> second >> share >> room;) {
    CHECK((bound % 2 == 1 && bound >= 32768 && bound <= 60999));
    CHECK((first % 2 == 0 && first >= 32768 && first <= 60999));
    bound_ports.insert(bound);
    first_ports.insert(first);
    steps.insert(second - first);
    shares.insert(share);
    rooms.insert(room);
  }
  CHECK(std::min({bound_ports.size(), first_ports.size(), rooms.size()}) > kSeeds - 3);
  CHECK(steps == std::set{2, 4, 6, 8, 10, 12, 14, 16});
  CHECK(shares == std::set{0, 1, 2, 3});
}

TEST_CASE("run: what the simulator lacks is named, but not what runtimes probe for") {
  Programs programs;
  programs.compile_main(R"(
    syscall(425, 8, 0), access("/sys/fs/cgroup/cpu.max", R_OK), listxattr(".", 0, 0L);
    for (int calls = 0; calls < 1000; ++calls) access(".", R_OK);
    if (argc > 1) posix_openpt(O_RDWR), setxattr(".", "user.a", "", 0L, 0);
    if (argc > 1) setrlimit(1, (long[]){99, 99});
    return 1;)");
  CHECK(programs.run("$Q run -- ./node") == 1);
  CHECK(programs.err.empty());
  CHECK(programs.run("$Q run -- ./node needs") == 1);
  for (const std::string name : {"RLIMIT_FSIZE", "setxattr", "terminals"})
    CHECK(programs.says("The simulator lacks " + name + ".\n"));
  CHECK(programs.run("$Q test --jobs 1 --seeds 1 -- ./node") == 1);
  CHECK(programs.out.find("io_uring_setup") == std::string::npos);
}

TEST_CASE_FIXTURE(Programs, "test: the system's folders are read-only, as for an ordinary user") {
  for (const std::string path : {"/no/such/folder", "/usr/share/state", "/etc/state"})
    CHECK_MESSAGE(run("$Q test --seeds 1 -- mkdir -p " + path) == 1, path);
  CHECK(run("$Q test --seeds 1 -- mkdir -p state /tmp/state /var/tmp/state") == 0);
}

TEST_CASE_FIXTURE(Programs, "test: the modes of its files hold as on Linux") {
  compile("node", "../linux/conformance/permissions.c");
  REQUIRE(run("./node") == 0);
  const std::string real = out;
  if (real.empty()) {
    MESSAGE("skipped: no privilege to become an ordinary user");
    return;
  }
  CHECK(says("EACCES"));
  CHECK(run("$Q run --test node --seed 0 -- ./node") == 0);
  CHECK(out == real);
}

TEST_CASE_FIXTURE(Programs, "test: it can read what its user can, until it changes the mode") {
  REQUIRE(run("mkdir closed && echo text | tee closed/file >own && chmod 0 closed own") == 0);
  for (const std::string script : {"ls closed", "cd closed", "cat closed/file", "true <own",
                                   "touch closed; mv own moved; cat moved; mv moved own"}) {
    const bool is_allowed = run("sh -ec '" + script + "'") == 0;
    run("test ! -e moved || mv moved own");
    CHECK_MESSAGE((run("$Q run --test sh -- sh -ec '" + script + "'") == 0) == is_allowed, script);
  }
  CHECK(run("$Q run --test sh -- sh -c 'chmod 0 own && cat own'") == 1);
  CHECK(says("Permission denied"));
  CHECK(run("$Q run -- sh -c 'echo >new && chmod 0 new && cat new'") == 0);  // as on a node
  REQUIRE(run("chmod 700 closed") == 0);
}

TEST_CASE_FIXTURE(Programs, "run: a folder that quorate has made does not hide the user's files") {
  REQUIRE(run("$Q test --seeds 1 --jobs 1 --failures new/failures -- true && touch new/own") == 0);
  CHECK(run("$Q run -- find . -name own") == 0);
  CHECK(out == "./new/own\n");
}
