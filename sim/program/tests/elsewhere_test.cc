// A failure on another machine, with another build, or under other limits.
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::elsewhere_test {

// The folder `kept` has the race of racer.c.
class KeptRace : public Programs {
 public:
  KeptRace() {
    compile("racer", "tests/racer.c", "-g");
    write("system.json", '{' + kKnocks + R"(, "run": "./racer", "nodes": 1})");
    write("s.json", R"({"about": "Drawn holds.", "random_faults": {"preemption":
        {"chance_percent": 100, "for_ms": 100, "by_us": 2000}}})");
    REQUIRE(run("$Q sweep s.json system.json --seeds 100 --jobs 1 --failures kept") == 1);
  }
  int replay(const std::string& options = "") {
    return run("$Q replay kept/*.json --system system.json " + options);
  }
};

TEST_CASE_FIXTURE(KeptRace, "elsewhere: a kept race has its digest, and the function of its hold" *
                                doctest::test_suite("smoke")) {
  CHECK(replay() == 1);
  CHECK(err.empty());
  const std::string digest = out.substr(out.find("digest"), 40);
  run(R"(grep '"digest"' kept/* | grep -oE '[0-9a-f]{16}' | tr -d '\n')");
  CHECK((out.size() == 16 && digest.find(out) != std::string::npos));
  CHECK(run(R"sh(grep -E '"function": "(add|book|confirm)"' kept/*)sh") == 0);
}

TEST_CASE_FIXTURE(KeptRace, "elsewhere: another build's race is found again, by each command") {
  has_details = true;
  compile("racer", "tests/racer.c", "-O1 -fno-inline -falign-functions=512");
  REQUIRE(replay() == 1);
  CHECK(says("racer is another build; it passes, but a similar run has the saved failure"));
  const std::size_t repro = out.find('\n', out.find("To see it again:")) + 1;
  CHECK(run(out.substr(repro, out.find('\n', repro) - repro)) == 1);
  CHECK(run("$Q shrink kept/*.json --system system.json >smaller.json") == 0);
  CHECK(run("$Q replay smaller.json --system system.json") == 1);
}

TEST_CASE_FIXTURE(KeptRace, "elsewhere: after a fix, a replay says that it was another run") {
  compile("racer", "tests/racer.c", "-DSOUND");
  CHECK(replay() == 0);
  const std::string last_line = out.substr(out.rfind('\n', out.size() - 2) + 1);
  CHECK(
      last_line.starts_with("passed, but this is another run than the saved one, since racer is"));
  CHECK(last_line.find(" similar runs did not have the saved failure either") != last_line.npos);
  CHECK((replay("--seed 987") == 0 && out.find("another run") == std::string::npos));
}

TEST_CASE_FIXTURE(Programs, "elsewhere: so does the replay of a test") {
  compile("late", "examples/late_ack.c", "-DACKS_EARLY");
  REQUIRE(run("$Q test --seeds 30 --jobs 1 --failures kept -- ./late") == 1);
  CHECK(run("$Q run --test kept/*.json -- ./late") == 1);
  compile("late", "examples/late_ack.c");
  CHECK(run("$Q run --test kept/*.json -- ./late") == 0);
  CHECK(says("passed, but this is another run than the saved one, since late is another build"));
}

TEST_CASE_FIXTURE(Programs,
                  "elsewhere: the length of a path does not move the stack within 2 KiB") {
  compile_main(R"(printf("%ld\n", (long)&argc % 2048);)");
  CHECK(run("$Q run -- ./node") == 0);
  const std::string depth = out;
  CHECK(run("mv node a_much_longer_name_than_before; $Q run -- ./a_much*") == 0);
  CHECK(out == depth);
}

TEST_CASE_FIXTURE(Programs, "elsewhere: generated code does not see the real processor") {
  if (run("grep -qw cpuid_fault /proc/cpuinfo") != 0) {
    MESSAGE("skipped: no privilege to trap CPUID on this processor");
    return;
  }
  // push rbx; mov eax, 1; cpuid; pop rbx; ret
  compile_main(R"(void* const code = mmap(0, 4096, 7, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
      memcpy(code, (char[]){0x53, 0xb8, 1, 0, 0, 0, 0x0f, 0xa2, 0x5b, 0xc3}, 10);
      printf("%x\n", ((int (*)(void))code)());)");
  CHECK((run("$Q run -- ./node") == 0 && out == "306d4\n"));
}

TEST_CASE_FIXTURE(Programs, "elsewhere: a sandbox may refuse to copy the memory of a process") {
  write("refuse.c", R"(#include <linux/filter.h>
      #include <linux/seccomp.h>
      #include <sys/prctl.h>
      int main(int argc, char** argv) {  // calls 310 and 311 get EPERM
        struct sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
            BPF_JUMP(BPF_JMP | BPF_JEQ, 310, 1, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, 311, 0, 1),
            BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | 1), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
        prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
        if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){5, filter}) == 0)
          execv(argv[1], argv + 1);
        return 9;
      })");
  compile("refuse", "refuse.c", "-include unistd.h");
  compile_main(R"(static char sent[9000] = {[8999] = 'x'}, got[9000];
      int ends[2];
      if (pipe(ends), fork() == 0)
        write(ends[1], sent, 9000), read(ends[0], got, 9000), printf("%c\n", got[8999]);
      wait(0);)");
  CHECK((run("./refuse $Q run -- ./node") == 0 && out == "x\n"));
}

TEST_CASE_FIXTURE(Programs, "elsewhere: an unlimited stack leaves programs their addresses") {
  compile_main(R"(for (int nth = 0; nth < 14; ++nth)
      printf("%p\n", mmap(0, 1L << 40, 0, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0));)");
  REQUIRE(run("$Q run -- ./node") == 0);
  const std::string addresses = out;
  CHECK(run("ulimit -s $(ulimit -Hs); $Q run -- ./node") == 0);
  CHECK(out == addresses);
}

TEST_CASE_FIXTURE(Programs, "elsewhere: a sweep has no more jobs than usable processors") {
  CHECK(
      run("taskset -c $(sed -n 's/^Cpus_allowed_list:\\s*\\([0-9]*\\).*/\\1/p' /proc/self/status) "
          "$Q sweep five_records --seeds 500 --json") == 0);
  CHECK(says(R"("jobs": 1,)"));
}

}  // namespace quorate::sim::program::elsewhere_test
