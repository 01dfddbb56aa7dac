// The disks of ordinary programs under faults, as the user of `quorate` sees them.
#include "sim/program/tests/programs_fixture.h"

namespace {

// Keeps each key in a file, which it syncs if `syncs` holds. It never syncs the directory.
void make_file_server(Programs& programs, const std::string& syncs, const std::string& more_keys) {
  programs.make_server("",
                       R"(
    char verb[9], key[30], value[30] = "", found[50];
    const int words = sscanf(in, "%*s %*s %8s %*s %29s %*s %29s", verb, key, value);
    const int file = open(key, words == 3 ? O_WRONLY | O_CREAT : O_RDONLY, 0644);
    if (words == 3 && write(file, value, strlen(value)) > 0 && )" +
                           syncs + R"() fsync(file);
    if (words == 2 && read(file, value, 29) <= 0) answer = "$-1\r\n";
    else if (words == 2) sprintf(found, "$%zu\r\n%s\r\n", strlen(value), value), answer = found;
    close(file))",
                       R"(, "promises": "keeps_writes", "max_clients": 1)" + more_keys);
}

// What a node prints under those faults. `first` runs on a new disk, and `again` after a restart.
std::string printed_under(const std::string& faults, const std::string& first,
                          const std::string& again = "") {
  Programs programs;
  programs.write("node.c", R"(
    #define SAY(call) ((call) < 0 ? printf("%s ", strerrorname_np(errno)) : printf("ok "))
    char big[1 << 16];
    int make(const char* name, long size) {
      const int file = open(name, O_RDWR | O_CREAT, 0644);
      return ftruncate(file, size), sync(), file;
    }
    char* map(int file) { return mmap(0, 1 << 14, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0); }
    void show(const char* name, long at) {
      char letter = 0;
      pread(open(name, O_RDONLY), &letter, 1, at), printf("%c ", letter ? letter : '-');
    }
    int main(void) {
      if (access("began", F_OK) != 0) {make("began", 0);)" +
                               first + ";} else {" + again + R"(;}
      puts(""), pause();
    })");
  std::string headers = "-D_GNU_SOURCE";
  for (const std::string header :
       {"errno", "fcntl", "pthread", "stdio", "string", "sys/mman", "sys/stat", "sys/statfs",
        "sys/syscall", "sys/uio", "linux/aio_abi", "time", "unistd"})
    headers += " -include " + header + ".h";
  programs.compile("node", "node.c", headers);
  programs.write("s.json",
                 R"({"about": "A test.", "recover_within_ms": 3000, "faults": [)" + faults + "]}");
  programs.run(
      "$Q replay s.json --nodes 1 --client resp://{address}:1 --trace -- ./node | "
      "sed -n '/^$/q; s/.*node| //p' | xargs echo -n");
  return programs.out;
}

std::string fault_at(int at_ms, const std::string& word, const std::string& more_keys = "") {
  return R"({"node": "node-1", "at_ms": )" + std::to_string(at_ms) + R"(, "fault": ")" + word +
         '"' + more_keys + '}';
}
std::string crash_at(int at_ms) { return fault_at(at_ms, "crash", R"(, "restart_after_ms": 1)"); }

}  // namespace

TEST_CASE("disks: the default is ext4, and a violation on the strict disk says if it needs that") {
  Programs programs;
  programs.write_scenario(
      R"({"at_ms": 100, "fault": "crash", "node": "node-1", "restart_after_ms": 1})");
  const std::string sweep = "$Q sweep s.json --system system.json --seeds 2 --jobs 1";
  make_file_server(programs, "1", "");
  CHECK(programs.run(sweep) == 0);
  CHECK(programs.says("stricter than ext4"));
  for (const auto& [syncs, remark] :
       {std::pair{"1", "this needs the strict disk"}, {"0", "fails on ext4, too"}}) {
    make_file_server(programs, syncs, R"(, "fsync_keeps_name": false)");
    CHECK(programs.run(sweep + " --json") == 1);
    CHECK(programs.says(remark));
  }
}

TEST_CASE("disks: each file that is open hears of a failed sync once") {
  CHECK(printed_under(fault_at(500, "fail_sync"), R"(
    const int writer = make("f", 0), copy = dup(writer), other = open("f", O_RDONLY);
    sleep(1), write(writer, "x", 1);
    SAY(fsync(other)), SAY(fsync(other)), SAY(fsync(open("f", O_RDONLY)));
    SAY(fdatasync(writer)), SAY(fsync(copy)))") == "EIO ok ok EIO ok");
}

TEST_CASE("disks: a store to a mapping is written back, also one that follows a failed sync") {
  CHECK(printed_under(crash_at(60'000), R"(
    char* const at = map(make("f", 1 << 14));
    at[0] = 'a', sleep(59), at[8192] = 'b')",
                      R"(show("f", 0), show("f", 8192))") == "a -");
  CHECK(printed_under(crash_at(60'000), R"(*map(make("f", 9)) = 'a')", R"(show("f", 0))") == "a");
  CHECK(printed_under(fault_at(500, "fail_sync") + ',' + crash_at(2000), R"(
    const int file = make("f", 9);
    char* const at = map(file);
    sleep(1);
    for (int i = 0; i < 2; ++i) *at = 'a', SAY(msync(at, 1, MS_SYNC));
    SAY(fsync(file)))",
                      R"(show("f", 0))") == "EIO ok ok a");
}

TEST_CASE("disks: a store counts if its mapping became writable only later") {
  CHECK(printed_under(crash_at(1000), R"(
    char* const at = mmap(0, 9, PROT_READ, MAP_SHARED, make("f", 9), 0);
    mprotect(at, 9, PROT_WRITE), *at = 'a', mprotect(at, 9, PROT_READ), msync(at, 9, MS_SYNC))",
                      R"(show("f", 0))") == "a");
}

TEST_CASE("disks: msync and a write with O_DSYNC or RWF_DSYNC make only their range durable") {
  CHECK(printed_under(crash_at(1000), R"(
    char* const at = map(make("m", 1 << 14));
    const int plain = make("d", 1 << 14);
    at[0] = at[4096] = at[8192] = 'm', msync(at + 4096, 1, MS_SYNC);
    pwrite(plain, "p", 1, 4096), pwrite(open("d", O_WRONLY | O_DSYNC), "d", 1, 0);
    pwritev2(plain, &(struct iovec){"r", 1}, 1, 8192, RWF_DSYNC))",
                      R"(for (int i = 0; i < 6; ++i) show(i < 3 ? "m" : "d", i % 3 * 4096))") ==
        "- m - d - r");
}

TEST_CASE("disks: a sync completes even if another thread closes its descriptor") {
  CHECK(printed_under(crash_at(1000), R"(
    const long file = make("f", 0);
    pthread_t other;
    void* result;
    write(file, "x", 1), pthread_create(&other, 0, (void*)fsync, (void*)file);
    usleep(30), close(file), creat("g", 0644), pthread_join(other, &result), SAY((int)result))",
                      R"(show("f", 0))") == "ok x");
}

TEST_CASE("disks: a file's time is that of the wall clock") {
  CHECK(printed_under(fault_at(500, "clock_step", R"(, "by_us": 9000000, "back": true)"), R"(
    struct stat before, after;
    fstat(make("f", 0), &before), sleep(1), fstat(make("g", 0), &after);
    printf("%ld %ld", time(0) - before.st_mtime, time(0) - after.st_mtime))") == "-8 0");
}

TEST_CASE(
    "disks: a full one takes a part of a write, and has the room that was reserved or freed") {
  const auto with_room = [](const std::string& bytes, const std::string& calls) {
    return printed_under(fault_at(500, "disk_full", R"(, "for_ms": 2000, "room_bytes": )" + bytes),
                         R"(
      const int log = make("log", 0), kept = make("kept", 0), sparse = make("sparse", 1 << 20);
      const int old = make("old", 0);
      struct statfs disk;
      write(log, big, 64), write(old, big, sizeof big);
      fallocate(kept, FALLOC_FL_KEEP_SIZE, 0, 9000), sleep(1);)" +
                             calls);
  };
  CHECK(with_room("5000", R"(printf("%ld", write(log, big, 9000)))") == "4032");
  CHECK(with_room("20", R"(printf("%ld ", write(log, big, 31)), SAY(write(log, big, 1)))") ==
        "20 ENOSPC");
  // No page ends within these two.
  CHECK(with_room("20", "SAY(write(log, big, 32)), SAY(write(old, big, 31))") == "ENOSPC ENOSPC");
  CHECK(with_room("1", R"(
    SAY(write(kept, big, 9000) - 9000), SAY(pwrite(old, big, 99, 0)), SAY(write(sparse, big, 1));
    SAY(fallocate(sparse, 0, 0, 1)), SAY(mkdir("d", 0755)), SAY(creat("f", 0644));
    SAY(link("old", "f")), SAY(rename("old", "f"));
    SAY(write(creat("/dev/shm/f", 0644), big, 9)))") ==
        "ok ok ENOSPC ENOSPC ENOSPC ENOSPC ENOSPC ENOSPC ok");
  const std::string frees = R"(
    ftruncate(old, 3 * 4096), statfs(".", &disk), printf("%ld ", disk.f_bavail);
    unlink("old"), statfs(".", &disk), printf("%ld ", disk.f_bavail);
    close(old), statfs(".", &disk), printf("%ld ", disk.f_bavail), SAY(write(log, big, 9)))";
  CHECK(with_room("1", frees) == "13 13 16 ok");
  CHECK(with_room("0", frees) == "0 0 0 ENOSPC");
}

TEST_CASE("disks: the seed draws the order of a directory") {
  Programs programs;
  const auto listed = [&](const std::string& seed) {
    programs.run(Programs::kAlone + seed +
                 " -- sh -c 'touch a b c d e f g h; ls -U | xargs' | grep -m1 -o 'echo|.*'");
    return programs.out;
  };
  const std::string first = listed("--seed 1");
  CHECK(first.size() == sizeof "echo| a b c d e f g h");
  CHECK(listed("--seed 1") == first);
  CHECK(listed("--seed 2") != first);
}

TEST_CASE("disks: a run is the same in folders of different depth, and for any user") {
  Programs programs;
  programs.write_scenario(R"({"at_ms": 20, "fault": "crash", "node": "node-1",
                              "survives_percent": 50, "restart_after_ms": 1})");
  programs.write("system.json", R"({"nodes": 1, "client": "resp://{address}:1",
      "run": "sh -c 'ls -is; for f in a b c d e f; do echo $f >>$f; done; sleep 0.1'"})");
  REQUIRE(programs.run("chmod 755 . && mkdir -p x/y/z && cp *.json x/y/z") == 0);
  const auto trace = [&](const std::string& command) {
    programs.run(command + " replay s.json --system system.json --trace | sed '/^$/q'");
    return programs.out;
  };
  const std::string first = trace("$Q");
  CHECK(programs.says("ls| total"));
  CHECK(trace("cd x/y/z && $Q") == first);
  const std::string as_nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups ";
  if (programs.run(as_nobody + "$Q --version") == 0)
    CHECK(trace(as_nobody + "$Q") == first);
  else
    MESSAGE("skipped: no privilege to run quorate as another user");
}

TEST_CASE("disks: files beside a Python script do not change its run" * Needs{"/usr/bin/python3"}) {
  Programs programs;
  REQUIRE(programs.run("mkdir -p own/outer/inner && echo 'x = 7' >own/outer/inner/part.py") == 0);
  programs.write("own/node.py", R"(import os, sys, outer.inner.part as part
print(part.x, id(bytes(999)), os.stat(sys.path[0]).st_mtime_ns)
print('lists', 'notes' in os.listdir(sys.path[0])))");
  const auto printed = [&] {
    programs.run("cd own && " + std::string(Programs::kAlone) +
                 "-- /usr/bin/python3 ./node.py | grep -m2 -o 'python3| .*'");
    return programs.out;
  };
  const std::string first = printed();
  REQUIRE(first.ends_with(" False\n"));
  REQUIRE(programs.run("cd own && mkdir kept && touch -d 2001-01-01 notes kept/a $(seq 200) .") ==
          0);
  CHECK(printed() == first.substr(0, first.rfind(' ')) + " True\n");
}

TEST_CASE("disks: a sweep reports its finished runs when its program changes, and not before") {
  Programs programs;
  programs.make_server(R"(
    mmap(0, 1, PROT_READ, MAP_PRIVATE, open(getenv("CACHE"), O_RDONLY), 0);
    if (access("began", F_OK) == 0) abort();
    fsync(creat("began", 0644));)",
                       R"(if (strstr(in, "GET")) answer = "$-1\r\n")",
                       R"(, "env": {"CACHE": "{here}/ld.so.cache"})");
  programs.write("ld.so.cache", "old");
  programs.write_scenario(crash_at(20));
  // Each change follows a checkpoint of the sweep. Only the last one ends it.
  CHECK(programs.run(R"sh(
    $Q sweep s.json system.json --seeds 50000 --jobs 1 --results r & sweep=$!
    await() { until rm r/shard*.json || ! kill -0 $sweep; do sleep 0.05; done 2>/dev/null; }
    await; ln node twin; echo longer >new; mv new ld.so.cache
    await; kill -0 $sweep && echo survived; cp node new; mv new node; wait $sweep)sh") == 1);
  CHECK(programs.says("survived"));
  CHECK(programs.says("VIOLATED"));
  CHECK(programs.says("/node:"));
}

TEST_CASE("disks: O_DIRECT needs whole sectors, and an inode's number is used again") {
  CHECK(printed_under("", R"(
    const int file = open("f", O_RDWR | O_CREAT | O_DIRECT, 0644);
    struct stat one, other, third;
    SAY(pwrite(file, big, 512, 512)), SAY(pwrite(file, big, 512, 7)), SAY(pread(file, big, 9, 0));
    fstat(file, &one), unlink("f"), fstat(make("g", 0), &other), close(file);
    fstat(make("h", 0), &third);
    printf("%d %d", one.st_ino == other.st_ino, one.st_ino == third.st_ino))") ==
        "ok EINVAL EINVAL 0 1");
}

TEST_CASE("disks: another file's sync keeps direct writes, reserved room and a rewritten file") {
  CHECK(printed_under(crash_at(100), R"(
    make("direct", 8192), make("again", 1), memset(big, 'x', 512);
    const int cached = make("cached", 512), room = make("room", 0), other = make("other", 0);
    const int direct = open("direct", O_RDWR | O_DIRECT), again = creat("again", 0644);
    struct iocb block = {.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = direct,
                         .aio_buf = (long)big, .aio_nbytes = 512, .aio_offset = 4096};
    struct iocb* one = &block;
    long context = 0, event[4];
    syscall(SYS_io_setup, 1, &context), syscall(SYS_io_submit, context, 1L, &one);
    syscall(SYS_io_getevents, context, 1L, 1L, event, 0L);
    write(direct, big, 512), write(cached, big, 512), write(again, big, 1), close(again);
    fallocate(room, 0, 0, 777), write(other, big, 1), fsync(other))",
                      R"(
    show("direct", 0), show("direct", 4096), show("cached", 0), show("again", 0);
    printf("%ld", lseek(open("room", O_RDONLY), 0, SEEK_END)))") == "x x - x 777");
}

TEST_CASE("disks: --files keeps holes, modes and links, and has the stores to mappings") {
  Programs programs;
  programs.compile_main(R"(
    mkdir("own", 0700), creat("own/key", 0400), link("own/key", "twin"), mkfifo("pipe", 0600);
    symlink("own", "near"), symlink("/data/twin", "own/far");
    const int file = open("sparse", O_RDWR | O_CREAT, 0644);
    ftruncate(file, 200 << 20), pwrite(file, "written", 7, 100 << 20);
    strcpy(mmap(0, 9, PROT_WRITE, MAP_SHARED, file, 0), "stored"), pause();)");
  programs.write("s.json", R"({"about": "A test.", "recover_within_ms": 10})");
  programs.run("$Q replay s.json --nodes 1 --client resp://{address}:1 --files kept -- ./node");
  programs.run(
      "f=kept/node-1/sparse; echo $(stat -c %s $f) $(($(stat -c %b $f) < 9999)) "
      "$(head -c 6 $f) $(tail -c +104857601 $f | head -c 7)");
  CHECK(programs.out == "209715200 1 stored written\n");
  programs.run(
      "cd kept/node-1; echo $(stat -c %A own twin pipe; stat -c %h twin; readlink near own/far)");
  CHECK(programs.out == "drwx------ -r-------- prw------- 2 own ../twin\n");
}

TEST_CASE("disks: ps lists a node's processes, and bash finds a pipe in /dev/fd" *
          Needs{"/bin/ps"} * Needs{"/bin/bash"}) {
  Programs programs;
  programs.run(
      Programs::kAlone +
      std::string(
          "-- /bin/bash -c 'sleep 5 & sleep 1; cat <(/bin/ps -e -o pid,ppid,user,stat,args)'"));
  CHECK(programs.says("101     100 quorate  S    sleep 5"));
}

TEST_CASE("disks: a kill does not stop a write with O_DSYNC halfway, but a power loss does" *
          doctest::test_suite("smoke")) {
  const std::string slow = fault_at(100, "slow_disk", R"(, "for_ms": 1000, "by_us": 9000000)");
  const std::string kill = fault_at(700, "crash", R"(, "restart_after_ms": 1, "kills": true)");
  const std::string writes =
      R"(make("f", 1), usleep(500000), write(open("f", O_WRONLY | O_DSYNC), "x", 1))";
  CHECK(printed_under(slow + ',' + kill + ',' + crash_at(900), writes, R"(show("f", 0))") == "x x");
  CHECK(printed_under(slow + ',' + crash_at(900), writes, R"(show("f", 0))") == "-");
}

TEST_CASE("disks: a kill may end a write between two pages") {
  const std::string kill = R"(, "restart_after_ms": 1, "kills": true, "site": "pwrite64 f")";
  const std::string writes = R"(pwrite(make("f", 8192), memset(big, 'x', 200), 200, 4000))";
  const std::string reads = R"(show("f", 4095), show("f", 4096))";
  CHECK(printed_under(fault_at(0, "crash", kill), writes, reads) == "x x");
  CHECK(printed_under(fault_at(0, "crash", kill + R"(, "torn": true)"), writes, reads) == "x -");
}

TEST_CASE("disks: what a failed sync has lost can be read only while the cache has it") {
  const std::string fails = R"(const int file = make("f", 4096);
      sleep(1), write(file, "x", 1), SAY(fsync(file));)";
  CHECK(printed_under(fault_at(500, "fail_sync"), fails + R"(
    static _Alignas(4096) char page[4096];
    SAY(syncfs(file)), SAY(syncfs(file)), show("f", 0);
    read(open("f", O_RDONLY | O_DIRECT), page, 4096), printf("%d ", *page);
    posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED), show("f", 0))") == "EIO EIO ok x 0 -");
  const std::string kill =
      ',' + fault_at(2000, "crash", R"(, "restart_after_ms": 1, "kills": true)");
  CHECK(printed_under(fault_at(500, "fail_sync") + kill, fails, R"(show("f", 0))") == "EIO -");
  CHECK(printed_under(fault_at(500, "fail_sync", R"(, "keeps_cache": true)") + kill, fails,
                      R"(show("f", 0))") == "EIO x");
}

TEST_CASE("disks: the cache keeps a lost page only while it is mapped or dirty") {
  const auto after = [](const std::string& use) {
    return printed_under(fault_at(500, "fail_sync"), R"(const int file = make("f", 1 << 14);
      sleep(1), pwrite(file, "xy", 2, 4095), fsync(file);)" +
                                                         use + R"(;
      posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED), show("f", 4095), show("f", 4096))");
  };
  CHECK(after("munmap(map(file), 1 << 14)") == "- -");
  CHECK(after("if (fork() == 0) map(file), _exit(0); usleep(9000)") == "- -");
  CHECK(after("volatile char* page = mmap(0, 1, PROT_READ, MAP_SHARED, file, 4096); *page") ==
        "- y");
  CHECK(after("char* all = map(file); *all = 'z', munmap(all, 1 << 14)") == "x -");
}

TEST_CASE("disks: a file that is no longer mapped has its holes, and frees its number") {
  CHECK(printed_under("", R"(
    struct stat old, new;
    int file = make("f", 1 << 20);
    char* all = map(file);
    *all = 'x', munmap(all, 1 << 14), fstat(file, &old), close(file), unlink("f");
    fstat(file = make("g", 1), &new), printf("%ld %d ", old.st_blocks, old.st_ino == new.st_ino);
    all = map(file), *all = 'y', close(file), unlink("g");
    fstat(make("h", 1), &old), printf("%c %d", *all, old.st_ino == new.st_ino))") == "8 1 y 0");
}

TEST_CASE("disks: a write that finds no room may take some pages, and then the rest fails") {
  CHECK(printed_under(fault_at(0, "fail_call", R"(, "error": "ENOSPC", "site": "write f")"), R"(
    const int file = make("f", 0);
    printf("%ld ", write(file, big, 9000)),
    SAY(write(file, big, 808)), SAY(write(file, big, 9)))") == "8192 ENOSPC ok");
}

// MariaDB never syncs a log for which either is so.
TEST_CASE(
    "disks: a file can't be mapped as persistent memory, and is not on the device of /dev/shm") {
  Programs programs;
  programs.compile_main(R"(
    const int file = open("log", O_RDWR | O_CREAT, 0644);
    if (mmap(0, 4096, PROT_WRITE, MAP_SHARED_VALIDATE | MAP_SYNC, file, 0) == MAP_FAILED)
      perror("mmap");
    system("stat -c %d log /dev/shm | uniq | wc -l | sed 's/$/ devices/'");)");
  programs.run("$Q run -- ./node");
  CHECK(programs.says("mmap: Operation not supported"));
  CHECK(programs.says("2 devices"));
}
