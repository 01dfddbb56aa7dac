// `--real` for programs: small servers with one bug each, as real processes.
#include "sim/program/recorded/call_class.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"

namespace real_test {

// It refuses to start if it has been killed between its first two syncs.
constexpr const char* kTwoStepStart = R"(
    if (access("a", F_OK) == 0 && access("b", F_OK) != 0) return puts("```<b>half\033 a store"), 3;
    fsync(creat("a", 0600)), fsync(creat("b", 0600));)";
constexpr const char* kKillAfterSync = R"({"fault": "crash", "kills": true, "node": "node-1",
    "after": {"did": "sync"}, "restart_after_ms": 1})";
constexpr const char* kPowerLoss =
    R"({"fault": "crash", "node": "node-1", "at_ms": 100, "restart_after_ms": 1})";
// The simulated kernel has no such file.
constexpr const char* kIsReal = R"(const int is_real = access("/proc/self/ns", F_OK) == 0;)";

struct RealRuns : Programs {
  int replay(const std::string& options = "", const std::string& before = "") {
    return run(before + "$Q replay s.json --system system.json --real --tries " +
               std::to_string(tries) + ' ' + options);
  }
  // A store with a file of values. `after_write` may sync `file`.
  void make_store(const std::string& after_write) {
    make_server(R"(const int file = open("values", O_RDWR | O_CREAT, 0600); fsync(file);)",
                R"(char verb[9], key[40], value[40] = "", text[60];
        sscanf(in, "*%*d $%*d %s $%*d %s $%*d %s", verb, key, value);
        const int at = 40 * (*key == 'k' ? atoi(key + 1) + 2 : *key == 'm');
        if (*verb == 'G') pread(file, value, 39, at),
          sprintf(answer = text, *value ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(value), value);
        else pwrite(file, value, 40, at))" +
                    after_write,
                R"(, "promises": "keeps_writes", "recover_within_ms": 2000)");
  }
  // Two idle nodes, and a shell script as `finally`.
  void make_script(const std::string& script) {
    write("check.sh", "test -e /proc/self/ns || exit 0\nset -ex\n" + script);
    write("system.json",
          R"({"nodes": 2, "run": "sleep 99", "failover_ms": 50,
              "finally": "sh ./check.sh {address:1} {here}"})");
    write("s.json", R"({"about": "A test."})");
  }

  int tries = 1;
};

TEST_CASE("real: the pattern of a path has no counter or random word") {
  using quorate::sim::program::path_pattern;
  CHECK(path_pattern("/data/wal/0000-00a1.wal") == "wal/*-*.wal");
  CHECK(path_pattern("log.9") == path_pattern("log.a"));
  CHECK(path_pattern("/tmp/S-xKqPzW/meta.db") == "/tmp/S-*/meta.db");
}

TEST_CASE_FIXTURE(RealRuns, "real: a kill between two calls is confirmed, and reported") {
  if (!can_make_namespaces()) return;
  make_server(kTwoStepStart, "");
  write_scenario(kKillAfterSync);
  CHECK(replay("--report report.md") == 1);
  CHECK(says("CONFIRMED with real processes in 1 of 1 try: node on node-1 has exited with code 3"));
  CHECK(says("kill node-1, right after its 1st fsync() of a"));
  CHECK(says("Without the faults it failed in 0 of 1 try."));
  CHECK(text_of("report.md").find("\n    ==> node-1 <==\n    ```<b>half? a store\n") !=
        std::string::npos);
  CHECK(run("grep half report.md | grep -v '^    '") == 1);
}

TEST_CASE_FIXTURE(RealRuns,
                  "real: a try does not idle if the simulated run has failed before that") {
  if (!can_make_namespaces()) return;
  make_server(kIsReal + std::string("if (!is_real) {") + kTwoStepStart + "} else alarm(20);", "");
  write_scenario(kKillAfterSync);
  CHECK(replay("--seed 15") == 1);  // a seed that ends with a quiet period
  CHECK(says("with real processes in 1 try"));
  CHECK_MESSAGE(out.find("signal 14") == out.npos, out);
}

TEST_CASE_FIXTURE(RealRuns, "real: a failure of the simulated run alone is not confirmed") {
  if (!can_make_namespaces()) return;
  const std::string step = R"(, {"fault": "clock_step", "node": "node-1", "at_ms": 0, "by_us": 5})";
  write_scenario(kKillAfterSync + step + step);
  make_server(
      kIsReal + std::string(R"(if (is_real) mkdir("c", 0700); else {)") + kTwoStepStart + '}', "");
  CHECK(replay() == 1);
  CHECK(
      says("anchor not reached with real processes in 1 try: node-1 did not make its 1st creat() "
           "of a; its first other call was mkdir() of c"));
  CHECK(says("Skipped, as it has no real form: the wall clock of node-1"));
  CHECK(out.find("Skipped") == out.rfind("Skipped"));

  make_server(
      kIsReal + std::string(R"(if (is_real && access("a", F_OK) == 0) abort();)") + kTwoStepStart,
      "");
  CHECK(replay() == 1);
  CHECK(says("not confirmed with real processes"));
  CHECK(says("1 try failed in another way: node on node-1 was ended by signal 6"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a kill falls back to a nearby call, and the result says so") {
  if (!can_make_namespaces()) return;
  write_scenario(kKillAfterSync);
  make_server(
      kIsReal + std::string("\n#define fsync (is_real ? fdatasync : fsync)") + kTwoStepStart, "");
  CHECK(replay() == 1);
  CHECK(says("anchor not reached"));
  tries = 2;
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED with real processes in 1 of 2 tries"));
  CHECK(says("kill node-1, right after its 1st fdatasync() of a"));
  CHECK(
      says("A fault fell back to a nearby call: the crash of node-1 came after its 1st "
           "fdatasync() of a, and not after its 1st fsync() of a."));
}

TEST_CASE_FIXTURE(RealRuns, "real: a fallback that shows no failure confirms nothing") {
  if (!can_make_namespaces()) return;
  write_scenario(kKillAfterSync);
  make_server(
      kIsReal + std::string(R"(if (is_real) creat("a", 0600); else {)") + kTwoStepStart + '}', "");
  CHECK(replay("--json") == 1);
  CHECK(says(R"("verdict": "not confirmed")"));
  CHECK(says(R"("fallbacks")"));
  CHECK(says("came after its 1st creat() of a"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a kill waits for all calls of its anchor, in any order") {
  if (!can_make_namespaces()) return;
  write_scenario(kKillAfterSync);
  make_server(kIsReal + std::string(R"(
      if (access("a", F_OK) == 0 && access("b", F_OK) != 0) return puts("half a store"), 3;
      if (!is_real) creat("a", 0600);
      fsync(creat("log", 0600));
      if (is_real) usleep(100000), creat("a", 0600);
      creat("b", 0600);)"),
              "");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a later try repeats a pause, for longer and at each node") {
  if (!can_make_namespaces()) return;
  compile_main(kIsReal + std::string(R"(
    if (*argv[1] != (is_real ? '2' : '1')) for (;;) pause();
    for (time_t last = time(0), now;; last = now)
      if (usleep(10000), (now = time(0)) > last + 1) return puts("too late"), 3;)"));
  write("system.json",
        R"({"nodes": 2, "run": "./node {id}", "finally": "sleep 0.2", "failover_ms": 50})");
  write("s.json", R"({"about": "A test.",
      "faults": [{"fault": "pause", "node": "node-1", "at_ms": 100, "for_ms": 2100}]})");
  tries = 3;
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
  CHECK(says("node-1 is paused for 3150 ms"));
  CHECK(says("at each node in turn"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a slow disk delays a write with O_DSYNC") {
  if (!can_make_namespaces()) return;
  make_server(R"(const int file = open("f", O_WRONLY | O_CREAT | O_DSYNC, 0600);
      usleep(50000), alarm(1), write(file, "x", 1), alarm(0);)",
              "");
  write_scenario(
      R"({"fault": "slow_disk", "node": "node-1", "at_ms": 0, "for_ms": 9000, "by_us": 4000000})");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a power loss keeps as much of an append as the simulated one") {
  if (!can_mount_images()) return;
  make_server(R"(static char block[1 << 18]; const int file = open("log", O_RDWR | O_CREAT, 0600);
      const int size = read(file, block, sizeof block);
      if (size > 0 && size < sizeof block && block[size - 1] == 1) return puts("torn"), 3;
      fsync(file), write(file, memset(block, 1, sizeof block), sizeof block);)",
              "");
  write("s.json", R"({"about": "A test.", "faults": [{"fault": "crash", "node": "node-1",
      "at_ms": 100, "restart_after_ms": 1, "survives_percent": 1}]})");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
  CHECK(says("quorate has itself put an unsynced part of the end of /data/log on the disk"));
}

TEST_CASE_FIXTURE(RealRuns, "real: the simulated leader gets a head start in a second warm-up") {
  if (!can_make_namespaces()) return;
  // A node leads if its timer fires before it hears from the other one.
  compile_main(kIsReal + std::string(R"(
    const int is_first = *argv[1] == '1', link = socket(AF_INET, SOCK_DGRAM, 0);
    struct sockaddr_in other = {AF_INET, htons(7), inet_addr(argv[2 + is_first])};
    bind(link, &(struct sockaddr_in){AF_INET, htons(7)}, 16);
    for (int ticks = is_first == is_real ? 8 : 4; ticks > 0; --ticks) usleep(50000);
    if (recv(link, 0, 0, MSG_DONTWAIT) < 0)
      for (dprintf(1, "elected\n");; usleep(10000)) sendto(link, "x", 1, 0, &other, 16);
    pause();)"));
  write("system.json", R"({"nodes": 2, "run": "./node {id} {address:1} {address:2}",
      "finally": "true", "leader": "elected", "warm_up_ms": 3000, "failover_ms": 1500})");
  write("s.json", R"({"about": "A test.",
      "faults": [{"fault": "pause", "node": "leader", "at_ms": 10, "for_ms": 10}]})");
  CHECK(replay("--trace") == 0);
  CHECK(says("FAULT: node-1 is paused"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a power loss takes a write from ext4, unless it is synced") {
  if (!can_mount_images()) return;
  write_scenario(kPowerLoss);
  make_store("");
  CHECK(replay("--json") == 1);
  CHECK(says(R"("confirmed": 1)"));
  make_store(", fdatasync(file)");
  CHECK(replay() == 0);
  CHECK(says("passed with real processes in 1 try"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a power loss tears an overwrite where the simulated one did") {
  if (!can_mount_images()) return;
  make_server(R"(static char block[1 << 18]; const int file = open("block", O_RDWR | O_CREAT, 0600);
      if (read(file, block, sizeof block) > 0 && memcmp(block, block + 1, sizeof block - 1))
        return puts("torn"), 3;
      pwrite(file, memset(block, 1, sizeof block), sizeof block, 0), fsync(file);
      pwrite(file, memset(block, 2, sizeof block), sizeof block, 0);)",
              "");
  write("s.json", R"({"about": "A test.", "disk": {"page_sectors": 8}, "faults": [{"fault": "crash",
      "node": "node-1", "at_ms": 100, "restart_after_ms": 1, "survives_percent": 50}]})");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
  CHECK(says("of /data/block the drive has overwritten only"));
}

TEST_CASE_FIXTURE(RealRuns, "real: what a failed sync had to write is not saved by the next one") {
  if (!can_mount_images()) return;
  make_server(R"(char byte = 'x'; const int file = open("f", O_RDWR | O_CREAT, 0600);
      if (read(file, &byte, 1) > 0) return printf("the byte is %d\n", byte), 3;
      fsync(file), usleep(50000), write(file, &byte, 1), fsync(file), fsync(file);)",
              "");
  write_scenario(R"({"fault": "fail_sync", "node": "node-1", "at_ms": 30}, )" +
                 std::string(kPowerLoss));
  CHECK(replay("--trace") == 1);
  CHECK(says("node-1: fsync() of f gets EIO\n"));
  CHECK(says("CONFIRMED with real processes in 1 of 1 try"));
  CHECK(says("the byte is 0"));
  CHECK(replay("--trace --calls") == 2);
}

TEST_CASE_FIXTURE(RealRuns, "real: a node that is silent after an error of its disk is restarted") {
  if (!can_mount_images()) return;
  make_server(R"(int file = creat("log", 0600);)", "if (fsync(file) != 0) pause()");
  write("client.sh", R"(exec 3<>/dev/tcp/$1/6379
      while read -r _; do echo >&3; read -r _ <&3 && echo ok || exit; done)");
  write("system.json", R"({"nodes": 1, "run": "./node", "client": "bash ./client.sh {address}",
      "promises": [], "failover_ms": 50})");
  write_scenario(R"({"fault": "fail_sync", "node": "node-1", "at_ms": 25})");
  CHECK(replay() == 0);
  CHECK(says("passed with real processes in 1 try"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a full disk refuses the call that the simulated one refused") {
  if (!can_make_namespaces()) return;
  make_server(R"(const int file = creat("f", 0600);
      for (int nth = 1; nth < 9; ++nth)
        if (usleep(10000), write(file, (char[4096]){0}, 4096) < 0)
          dprintf(2, "no room: %d\n", nth), *(volatile int*)0 = 0;)",
              "");
  write_scenario(
      R"({"fault": "disk_full", "node": "node-1", "at_ms": 5, "for_ms": 900, "room_bytes": 8192})");
  CHECK(replay("--report -") == 1);
  CHECK(says("CONFIRMED"));
  CHECK(says("; ENOSPC is returned by write() of f\n"));
  CHECK(says("node-1: write() of f gets ENOSPC\n"));
  CHECK(says("\n    no room: 3\n"));
  CHECK(out.starts_with("# `node` crashes"));
  CHECK(err.find("CONFIRMED") != std::string::npos);
}

TEST_CASE_FIXTURE(RealRuns, "real: a write is cut short, and a single call fails") {
  if (!can_make_namespaces()) return;
  make_server(R"(const int file = creat("f", 0600);
      if (write(file, (char[9000]){0}, 9000) == 8192 || rename("f", "g") < 0)
        *(volatile int*)0 = 0;)",
              "");
  for (const auto& [keys, step] :
       {std::pair{R"("site": "write f", "error": "ENOSPC")", "write only 8,192 bytes"},
        {R"("site": "rename")", "fail with EIO"}}) {
    write_scenario(R"({"fault": "fail_call", "node": "node-1", "at_ms": 0, )" + std::string(keys) +
                   '}');
    CHECK(replay("--report -") == 1);
    CHECK(says("CONFIRMED"));
    CHECK(says(step));
  }
}

TEST_CASE_FIXTURE(RealRuns, "real: another descriptor of the file hears of a failed sync, too") {
  if (!can_mount_images()) return;
  make_server(R"(const int file = creat("f", 0600), other = open("f", O_RDONLY);
      usleep(50000), write(file, "x", 1);
      if (fsync(file) < 0 && fsync(other) < 0 && fsync(other) == 0) *(volatile int*)0 = 0;)",
              "");
  write_scenario(R"({"fault": "fail_sync", "node": "node-1", "at_ms": 30})");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
}

TEST_CASE_FIXTURE(RealRuns, "real: the process that was killed in the simulation is killed") {
  if (!can_make_namespaces()) return;
  make_server(
      R"(if (fork() == 0) for (int file = creat("f", 0600);; usleep(9000)) write(file, "", 1);
      if (fork() == 0) wait(0), pause();
      wait(0), *(volatile int*)0 = 0;)",
      "", R"(, "recover_within_ms": 1000)");
  write_scenario(
      R"({"fault": "kill_process", "node": "node-1", "at_ms": 30, "for_ms": 100,
        "site": "write f"})");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a server without SO_REUSEADDR can't bind after a kill") {
  if (!can_make_namespaces()) return;
  make_server(R"(const int first = socket(AF_INET, SOCK_STREAM, 0);
      if (bind(first, &(struct sockaddr_in){AF_INET, htons(6379)}, 16) < 0)
        return perror("bind"), 3;
      close(first);)",
              "");
  write_scenario(
      R"({"fault": "crash", "kills": true, "node": "node-1", "at_ms": 25, "restart_after_ms": 1})");
  CHECK(replay("--trace") == 1);
  CHECK(says("CONFIRMED"));
  CHECK(says("Address already in use"));
}

TEST_CASE_FIXTURE(RealRuns, "real: without root a kill is confirmed, and a power loss is refused") {
  if (!can_make_namespaces()) return;
  const std::string user =
      ::geteuid() == 0 ? "setpriv --reuid=65534 --regid=65534 --clear-groups " : "";
  if (run("chmod 755 . && cp $Q quorate && " + user + "unshare -rnm true") != 0) {
    MESSAGE("skipped: no privilege to make namespaces as another user");
    return;
  }
  make_server(kTwoStepStart, "");
  write_scenario(kKillAfterSync);
  CHECK(replay("", "Q=./quorate; " + user) == 1);
  CHECK(says("CONFIRMED"));
  write_scenario(kPowerLoss);
  CHECK(replay("", "Q=./quorate; " + user) == 4);
  CHECK(says("which a power loss needs (run as root"));
}

TEST_CASE_FIXTURE(RealRuns, "real: a machine has only its cluster's network, and read-only files") {
  if (!can_make_namespaces()) return;
  make_script(R"sh(
    test "$(ip -br link show up | sed 's/[@ ].*//' | xargs)" = 'lo eth0'
    test -z "$(ip -4 route show table all | grep -v '^[a-z ]*127\.')"
    test -z "$(ip -6 route show table all | grep -Ev '^[a-z]* ?(fd00|fe80|ff00|)::')"
    test -z "$(ip route show table all | grep via)"
    test "$(getent ahostsv4 node-2 | head -c 9) $(id -u) $PWD" = '127.0.1.2 1000 /data'
    test -w /data -a -w /tmp -a ! -w "$2" -a ! -w /usr -a ! -w /proc/sys/kernel/pid_max
    echo all is as it should be)sh");
  CHECK(replay("--report -") == 0);
  CHECK(says("    all is as it should be\n"));
}

TEST_CASE_FIXTURE(RealRuns, "real: no pid returns after a kill, or after `setup`") {
  if (!can_make_namespaces()) return;
  write("node.sh", R"(sleep 99 &
      for one in $$ $!; do grep -x $one pids && exit 3; echo $one >>pids; done
      [ "$1" = setup ] || wait)");
  write("system.json", R"({"nodes": 1, "setup": "sh ./node.sh setup", "run": "sh ./node.sh",
                           "finally": "sleep 0.1", "failover_ms": 50})");
  std::string faults;
  for (const char* const at : {"100", "200", "300"})
    faults += R"(,{"fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1,
                   "at_ms": )" +
              std::string(at) + '}';
  write("s.json", R"({"about": "A test.", "faults": [)" + faults.substr(1) + "]}");
  CHECK(replay() == 0);
  CHECK(says("passed with real processes"));
}

// Each node answers with its number, over TCP and UDP. The last one takes all other addresses.
// Datagrams to a port that nobody has are refused.
TEST_CASE_FIXTURE(RealRuns, "real: nodes with one port are told apart by their addresses") {
  if (!can_make_namespaces()) return;
  compile_main(R"(
    const char* const addresses[] = {"127.0.0.1", "127.0.0.2", "127.9.0.3", "0.0.0.0"};
    struct sockaddr_in at = {AF_INET, htons(7), inet_addr(addresses[*argv[1] - '1'])};
    const int is_udp = fork() == 0, own = socket(AF_INET, is_udp ? SOCK_DGRAM : SOCK_STREAM, 0);
    if (bind(own, &at, sizeof at) != 0) return 3;
    for (char byte; is_udp; sendto(own, argv[1], 1, 0, &at, sizeof at))
      recvfrom(own, &byte, 1, 0, &at, &(socklen_t){sizeof at});
    for (listen(own, 9);;) write(accept(own, 0, 0), argv[1], 1);)");
  write("check.sh", R"sh(ask() { exec 3<>/dev/$1/$2/7 && echo >&3 && timeout 9 head -c1 <&3; }
      for kind in tcp udp; do for to in 127.0.0.1 127.0.0.2 127.9.0.3 127.0.0.2 127.0.0.1; do
        [ "$(ask $kind $to)" = "${to##*.}" ] || exit 1
      done; done
      [ "$(ask tcp 127.0.0.9)" = 4 ] || exit 2
      exec 4<>/dev/udp/127.0.0.1/8
      for try in $(seq 20); do echo >&4; timeout 9 head -c1 <&4; [ $? = 1 ] || exit 3; done)sh");
  write("system.json",
        R"({"nodes": 4, "run": "./node {id}", "finally": "bash ./check.sh", "failover_ms": 50})");
  write("s.json", R"({"about": "A test.",
      "faults": [{"fault": "partition", "node": "node-1", "at_ms": 1, "for_ms": 1}]})");
  CHECK(replay() == 0);
  CHECK(says("passed with real processes"));
}

TEST_CASE_FIXTURE(RealRuns, "real: the steps have the real answers, and end with the real run") {
  if (!can_make_namespaces()) return;
  make_server(kIsReal, R"(answer = is_real ? "-ERR real\r\n" : "-ERR simulated\r\n";
      if (is_real && access("asked", F_OK) == 0) abort();
      creat("asked", 0600))");
  write_scenario(R"({"fault": "pause", "node": "node-1", "at_ms": 9000, "for_ms": 1})");
  CHECK(replay("| sed -n '/with real processes/,$p'") == 0);
  CHECK(says(R"(and gets "-ERR real")"));
  CHECK_MESSAGE(out.find("simulated\"") == out.npos, out);
  CHECK_MESSAGE(out.find("pause") == out.npos, out);
}

TEST_CASE_FIXTURE(RealRuns, "real: a violation in the real run alone counts, too") {
  if (!can_make_namespaces()) return;
  make_script(R"(truncate -s 0 $ANTITHESIS_SDK_LOCAL_OUTPUT
    echo '{"antithesis_assert": {"assert_type": "always", "hit": true,' \
         '"message": "it is simulated", "condition": false}}' > $ANTITHESIS_SDK_LOCAL_OUTPUT)");
  CHECK(replay() == 1);
  CHECK(says("VIOLATED with real processes in 1 of 1 try: an assertion fails: it is simulated"));
}

TEST_CASE_FIXTURE(RealRuns, "real: no process or loop device outlives quorate") {
  if (!can_mount_images()) return;
  make_server("", "");
  write_scenario(R"({"fault": "crash", "node": "node-1", "at_ms": 50000, "restart_after_ms": 1})");
  for (const std::string signal : {"TERM", "KILL"}) {
    write("end.sh", R"sh($1 replay s.json --system system.json --real & quorate=$!
      until node=$(grep -ls "^$PWD/[n]ode" /proc/[0-9]*/cmdline); test -n "$node"
      do sleep 0.1; done
      loop=$(sed -n 's,^/dev/\(loop[0-9]*\) /data .*,/sys/block/\1/diskseq,p' ${node%/*}/mounts)
      image=$(cat "$loop") && kill -$2 $quorate || exit 1
      while test -e $node -o $(cat $loop) = $image; do sleep 0.1; done
      wait $quorate)sh");
    CHECK(run("timeout 100 sh end.sh $Q " + signal) == (signal == "TERM" ? 130 : 137));
  }
}

TEST_CASE_FIXTURE(RealRuns, "real: a sweep confirms its failure, and its files say so" *
                                doctest::test_suite("smoke")) {
  if (!can_make_namespaces()) return;
  make_server(kTwoStepStart, "", R"(, "promises": [])");
  write_scenario(kKillAfterSync);
  const std::string sweep =
      "$Q sweep s.json --system system.json --seeds 2 --jobs 1 --failures kept ";
  CHECK(run(sweep + "--real --tries 1 --junit j.xml --sarif s.sarif --results results") == 1);
  CHECK(says("CONFIRMED with real processes in 1 of 1 try"));
  CHECK(run("grep CONFIRMED j.xml && grep CONFIRMED s.sarif") == 0);
  CHECK(run("$Q merge results") == 1);
  CHECK(says("CONFIRMED"));
  CHECK(run(sweep + R"(; grep '"confirmed": 1' kept/*.json)") == 0);
  CHECK(run("$Q sweep five_records --real") == 2);
}

// node-2 keeps sending the byte in its file. node-1 exits at a silence, a reset or another byte.
TEST_CASE_FIXTURE(RealRuns, "real: each fault of links, processes and files has its effect") {
  if (!can_make_namespaces()) return;
  compile_main(R"(
    struct sockaddr_in first = {AF_INET, htons(7), inet_addr(argv[2])};
    int link = socket(AF_INET, SOCK_STREAM, 0), file = open("f", O_RDWR | O_CREAT, 0600);
    char byte = 'x';
    if (*argv[1] == '2') {
      while (connect(link, &first, sizeof first) != 0) usleep(1000);
      for (;; usleep(10000)) {
        pread(file, &byte, 1, 0);
        if (pwrite(file, &byte, 1, 0) < 0) byte = 'e';
        fsync(file), send(link, &byte, 1, MSG_NOSIGNAL);
      }
    }
    if (*argv[1] == '3') pause();
    bind(link, &first, sizeof first), listen(link, 9);
    for (int peer, got;;) {
      setsockopt(peer = accept(link, 0, 0), SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1}, 16);
      while ((got = read(peer, &byte, 1)) > 0)
        if (byte != 'x') return puts("another byte"), 3;
      if (got < 0) return perror("read"), 3;
    })");
  write("system.json",
        R"({"run": "./node {id} {address:1}", "finally": "sleep 0.2", "failover_ms": 50,
          "promises": "survives_damage"})");
  for (const std::string fault :
       {R"("partition", "for_ms": 9000)", R"("delay", "for_ms": 9000, "by_us": 9000000)",
        R"("pause", "for_ms": 9000)", R"("slow_disk", "for_ms": 9000, "by_us": 9000000)",
        R"("stall", "for_ms": 9000, "by_us": 9000000,
          "holds": [{"call": "fsync", "for_us": 9000000}])",
        R"("cut")", R"("fail_write")",
        R"("damage_disk"},
          {"fault": "stop", "node": "node-2", "at_ms": 101, "restart_after_ms": 1)"}) {
    CAPTURE(fault);
    write("s.json",
          R"({"about": "A test.", "faults": [{"node": "node-2", "at_ms": 100, "fault": )" + fault +
              "}]}");
    // On a busy machine the fault may come before node-2 has written its file, or the try may end
    // before the effect is seen.
    CHECK(replay() == 1);
    for (int nth = 1; nth < 20 && !out.contains("CONFIRMED"); ++nth) CHECK(replay() == 1);
    CHECK(says("CONFIRMED"));
  }
}

TEST_CASE_FIXTURE(RealRuns, "real: `agree` sees what an action has done, unless a wipe undoes it") {
  if (!can_make_namespaces()) return;
  write("system.json", R"({"run": "sleep 999", "agree": "ls", "finally": "sleep 0.2",
      "actions": {"mark": "touch marked"}, "failover_ms": 50, "promises": "survives_damage"})");
  const std::string marks = R"({"about": "A test.", "recover_within_ms": 500, "faults": [
      {"fault": "action", "name": "mark", "node": "node-2", "at_ms": 1})";
  write("s.json", marks + "]}");
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
  write("s.json", marks + R"(, {"fault": "wipe_disk", "node": "node-2", "at_ms": 99},
      {"fault": "stop", "node": "node-2", "at_ms": 100, "restart_after_ms": 1}]})");
  CHECK(replay() == 0);
}

TEST_CASE_FIXTURE(RealRuns, "real: a disagreement at the limit confirms one that ends too late") {
  if (!can_make_namespaces()) return;
  write("system.json", R"({"run": "sh -c 'sleep 60; rm -f marked; sleep 999'", "agree": "ls",
      "finally": "sleep 0.2", "actions": {"mark": "touch marked"}, "failover_ms": 50})");
  write("s.json", R"({"about": "A test.", "recover_within_ms": 500, "faults": [
      {"fault": "action", "name": "mark", "node": "node-2", "at_ms": 1}]})");
  CHECK(run("$Q replay s.json --system system.json") == 1);
  CHECK(says("agreed only after"));
  CHECK(replay() == 1);
  CHECK(says("CONFIRMED"));
}

}  // namespace real_test
