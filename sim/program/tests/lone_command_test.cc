// `quorate run`.
#include "sim/program/tests/programs_fixture.h"

TEST_CASE("run: input, output, errors and the exit code are the command's own") {
  Programs programs;
  CHECK(programs.run("$Q run -- sh -c 'printf \"a\\0b\"; echo $0 >&2; exit 7' '[{id},x]'") == 7);
  CHECK(programs.out == std::string("a\0b", 3));
  CHECK(programs.err == "[{id},x]\n");
  programs.run("$Q run -- sh -c 'echo 1; echo 2 >&2; echo 3' 2>&1");
  CHECK(programs.out == "1\n2\n3\n");
  REQUIRE(programs.run("head -c 300000 $Q | tr -d '\\n' >line") == 0);
  CHECK(programs.run("$Q run -- cat <line | cmp - line") == 0);
  CHECK(programs.run("cat line | $Q run -- cat | cmp - line") == 0);
  CHECK(programs.run("$Q run -- yes | head -1") == 0);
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

TEST_CASE("run: the command sees the current folder, and leaves nothing in it") {
  Programs programs;
  programs.write("old", "seen\n");
  CHECK(programs.run(
            "$Q run -- A=set sh -c 'cp old new && cat new && echo $A && sleep 99 & wait'") == 0);
  CHECK(programs.out == "seen\nset\n");
  CHECK(programs.run("$Q run -- sh -c 'echo lost >old'") != 0);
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
  CHECK(programs.says("the simulator lacks: ptrace, /proc/vmstat"));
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
