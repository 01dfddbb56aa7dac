// What simulated machines do where a comparison with the real kernel can't show it: under faults,
// in a certain order of threads, and where the seed decides.
#include "sim/program/programs_fixture.h"

namespace {

struct Machines : Programs {
  void build(const std::string& text, const std::string& flags = "") {
    write("node.c", "#include \"" QUORATE_SOURCE_ROOT "/sim/program/conformance/see.c\"\n" + text);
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

TEST_CASE_FIXTURE(Machines, "machines: a waiting call keeps its file, whoever gets the number") {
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
