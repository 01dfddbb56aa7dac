// What the default sweep of programs reaches. Each program here passes without its one mistake.
#include <nlohmann/json.hpp>

#include "sim/program/tests/follow_fixture.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::swarms_test {

// The beginning of a C file: a thread for each client calls answer() with the words of a request.
constexpr const char* kServer = R"(
    #include <arpa/inet.h>
    #include <fcntl.h>
    #include <pthread.h>
    #include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <time.h>
    #include <unistd.h>
    pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    char values[4000][32];
    int id, is_wrong;
    void answer(int client, char* verb, int key, char* value);
    void give(int client, const char* value) {
      dprintf(client, *value ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(value), value);
    }
    struct sockaddr* node(int number) {
      static __thread struct sockaddr_in address;
      address = (struct sockaddr_in){AF_INET, htons(6379), htonl(0x7f000100 + number)};
      return (void*)&address;
    }
    void* talk(void* client) {
      FILE* const in = fdopen((long)client, "r");
      char words[3][32];
      for (int count, got; fscanf(in, " *%d", &count) == 1;) {
        for (got = 0; got < count && fscanf(in, " $%*d %31s", words[got]) == 1;) ++got;
        if (got < count || getc(in) != '\r') break;
        pthread_mutex_lock(&lock);
        answer((long)client, words[0],
               *words[1] == 'k' ? atoi(words[1] + 1) + 2 : *words[1] == 'm', words[2]);
        pthread_mutex_unlock(&lock);
      }
      return fclose(in), NULL;
    }
    void serve(char** argv, void* beside(void*)) {
      id = atoi(argv[1]), is_wrong = argv[2] != 0;
      const int listener = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(listener, node(id), 16), signal(SIGPIPE, SIG_IGN), listen(listener, 99);
      pthread_t one;
      if (beside) pthread_create(&one, 0, beside, 0);
      for (;; pthread_detach(one))
        pthread_create(&one, 0, talk, (void*)(long)accept(listener, 0, 0));
    })";

struct KnownRun {
  std::string swarm;
  int seed = 0;
};

// Returns the report of a sweep that finds the program's mistake. The default sweep must do that
// within 500 runs. It is made in the thorough tier, or if the known run passes, as it may with
// another C library.
std::string finding_in(Programs& programs, const KnownRun& known, const std::string& code,
                       const std::string& keys) {
  programs.write("node.c", kServer + code);
  programs.compile("node", "node.c");
  for (const std::string mistake : {"", " wrong"})
    programs.write(mistake.empty() ? "right.json" : "wrong.json",
                   R"({"client": "resp://{address}:6379", "run": "./node {id})" + mistake + "\", " +
                       keys + '}');
  REQUIRE_MESSAGE(programs.run("$Q sweep right.json --seeds 6") == 0, programs.out, programs.err);
  const std::string one_run = known.swarm + " --seeds 1 --first-seed " + std::to_string(known.seed);
  if (!is_thorough() && programs.run("$Q sweep wrong.json " + one_run + " --json") == 1)
    return programs.out;
  REQUIRE(programs.run("$Q sweep wrong.json --seeds 200 --jobs 1 --json") == 1);
  const auto runs = nlohmann::json::parse(programs.out).at("runs").get<int>();
  CHECK(runs <= 500);
  return programs.out;
}

TEST_CASE("swarms: a request that is marked as pending only after it was sent") {
  Programs programs;
  const std::string report =
      finding_in(programs, {"late_threads", 0}, R"(
    volatile int is_pending, peers;
    void answer(int client, char* verb, int key, char* value) {
      if (*verb == 'G') return give(client, values[key]);
      strcpy(values[key], value), dprintf(client, "+OK\r\n");
    }
    void* hear(void* unused) {
      for (char byte; recv(peers, &byte, 1, 0) == 1;)
        if (byte == '?') sendto(peers, "!", 1, 0, node(1), 16);
        else if (is_pending-- == 0) abort();
    }
    void* ask(void* unused) {
      bind(peers = socket(AF_INET, SOCK_DGRAM, 0), node(id), 16);
      pthread_create(&(pthread_t){0}, 0, hear, 0);
      for (; id == 1; usleep(50000)) {
        is_pending += !is_wrong;
        sendto(peers, "?", 1, 0, node(2), 16), dprintf(1, "has asked\n");
        is_pending += is_wrong;
      }
    }
    int main(int argc, char** argv) { serve(argv, ask); })",
                 R"("nodes": 2, "promises": "keeps_writes", "without": ["crash", "partition"])");
  CHECK(report.find("signal 6") != std::string::npos);
}

TEST_CASE("swarms: a deposed leader serves stale reads, but not while it waits for a write") {
  // Node 3 holds the data, and lets one of the others lead until it falls silent.
  Programs programs;
  const std::string report = finding_in(programs, {"deposed_leaders", 0}, R"(
    volatile int leader;
    int ask_witness(char verb, int key, char* value) {
      const int witness = socket(AF_INET, SOCK_STREAM, 0);
      char line[99] = "";
      for (int option = SO_RCVTIMEO; option <= SO_SNDTIMEO; ++option)
        setsockopt(witness, SOL_SOCKET, option, &(struct timeval){0, verb == 'b' ? 1e5 : 9e5}, 16);
      if (connect(witness, node(3), 16) == 0) {
        dprintf(witness, "*3 $0 %c%d\r $0 k%d\r $0 =%s\r\n", verb, id, key - 1, value);
        if (recv(witness, line, 98, MSG_WAITALL) < 98) *line = 0;
      }
      close(witness);
      if (*line == 'y') strcpy(value, line + 1);
      return *line;
    }
    void witness(int client, char* verb, int key, char* value) {
      static long heard_ms;
      struct timespec now;
      clock_gettime(CLOCK_MONOTONIC, &now);
      const long ms = now.tv_sec * 1000 + now.tv_nsec / 1000000, asker = atoi(verb + 1);
      if (*verb == 'b' && (asker == leader || ms > heard_ms + 200)) leader = asker, heard_ms = ms;
      if (*verb == 's' && asker == leader) strcpy(values[key], value + 1);
      char line[98] = "";
      sprintf(line, "%c%s", asker == leader ? 'y' : 'n', values[key]), write(client, line, 98);
    }
    void answer(int client, char* verb, int key, char* value) {
      if (*verb >= 'a') return witness(client, verb, key, value);
      if (id == 3 || !leader) return (void)dprintf(client, "-NOTLEADER\r\n");
      if (*verb == 'G' && is_wrong && *values[key]) return give(client, values[key]);
      *values[key] = 0;
      if (*verb == 'G') *value = 0;
      if (ask_witness(*verb + 32, key, value) != 'y') return (void)dprintf(client, "-ERR\r\n");
      strcpy(values[key], value);
      *verb == 'G' ? give(client, value) : (void)dprintf(client, "+OK\r\n");
    }
    void* beat(void* unused) {
      for (; id != 3; usleep(40000)) {
        const int said = ask_witness('b', 0, (char[98]){});
        if (said == 'y' && !leader) memset(values, 0, sizeof values), dprintf(1, "leads\n");
        if (said) leader = said == 'y';
      }
    }
    int main(int argc, char** argv) { serve(argv, beat); })",
                                        R"("leader": "leads", "without": "crash")");
  CHECK(report.find("always_linearizable") != std::string::npos);
}

TEST_CASE("swarms: a snapshot after 200 writes is synced too late") {
  Programs programs;
  const std::string report = finding_in(programs, {"long_runs", 2}, R"(
    struct { int key; char value[32]; } record;
    int wal, records;
    void answer(int client, char* verb, int key, char* value) {
      if (*verb == 'G') return give(client, values[key]);
      record.key = key, strcpy(record.value, value), strcpy(values[key], value);
      if (pwrite(wal, &record, 36, 64 * records++) < 36 || fsync(wal)) exit(1);
      dprintf(client, "+OK\r\n");
      if (records < 200) return;
      const int snapshot = open("snapshot", O_WRONLY | O_CREAT, 0644);
      if (write(snapshot, values, sizeof values) < sizeof values) exit(1);
      if ((!is_wrong && fsync(snapshot)) || ftruncate(wal, records = 0) || fsync(wal)) exit(1);
      close(snapshot);
    }
    int main(int argc, char** argv) {
      read(open("snapshot", O_RDONLY), values, sizeof values);
      wal = open("wal", O_RDWR | O_CREAT, 0644);
      for (; pread(wal, &record, sizeof record, 64 * records) == sizeof record; ++records)
        strcpy(values[record.key], record.value);
      serve(argv, 0);
    })",
                                        R"("nodes": 1, "promises": "keeps_writes")");
  CHECK(report.find("always_keeps_writes") != std::string::npos);
}

TEST_CASE("swarms: a delete is not synced, and the story has the power loss before its effect" *
          doctest::test_suite("smoke")) {
  Programs programs;
  const std::string report =
      finding_in(programs, {"struck_sites", 10}, R"(
    int file;
    void answer(int client, char* verb, int key, char* value) {
      if (*verb == 'G') return give(client, values[key]);
      strcpy(values[key], *verb == 'D' ? "" : value);
      pwrite(file, values[key], 32, 4096 * key);
      if (*verb != 'D' || !is_wrong) fsync(file);
      dprintf(client, *verb == 'D' ? ":1\r\n" : "+OK\r\n");
    }
    int main(int argc, char** argv) {
      fsync(file = open("values", O_RDWR | O_CREAT, 0644));
      for (int key = 0; key < 99; ++key) pread(file, values[key], 32, 4096 * key);
      serve(argv, 0);
    })",
                 R"("nodes": 1, "deletes": true, "without": ["disk_full", "fail_sync"])");
  CHECK(report.find("DEL k") != std::string::npos);
  programs.run(
      "$Q replay power_cuts wrong.json --trace | grep -m 1 -E 'loses? power|loses unsynced'");
  CHECK(programs.says("FAULT"));
}

TEST_CASE("swarms: a quorum of two is wrong with five nodes, and never with three" *
          Needs{"/usr/bin/python3"}) {
  Programs programs;
  programs.copy_example("majority.py");
  programs.copy_example("majority.json");
  REQUIRE(programs.run(R"(sed -i 's|len(NODES) // 2|1|' majority.py && ! grep '// 2' majority.py &&
      sed 's/"run"/"nodes": {"min": 3, "max": 5}, &/' majority.json >five.json)") == 0);
  std::string faults;
  for (const std::string node : {"1", "2"})
    for (const char* peer : {"3", "4", "5"})
      faults += R"(, {"at_ms": 0, "for_ms": 500, "fault": "partition", "node": "node-)" + node +
                R"(", "peer": "node-)" + peer + "\"}";
  programs.write("split.json", R"({"about": "Two nodes, and three.", "cluster": {"nodes": 5},
      "workload": {"clients": 4, "keys": 1, "writes": 20, "value_bytes": 1, "reads_percent": 60},
      "faults": [)" + faults.substr(1) +
                                   "]}");
  const std::string sweep = "PATH=/usr/bin $Q sweep --jobs 1 ";
  CHECK(programs.run(sweep + "majority.json partitions " +
                     (is_thorough() ? "deposed_leaders --seeds 3" : "--seeds 1")) == 0);
  CHECK(programs.run(sweep + "five.json --seeds 35" + (is_thorough() ? "" : " split.json")) == 1);
  CHECK(programs.says("always_linearizable"));
}

TEST_CASE("swarms: each can be read for any system, and the sweep has those with a point") {
  Programs programs;
  const auto swept = [&](const std::string& keys) {
    programs.make_server("", "");
    programs.write(
        "system.json",
        R"({"run": "./node {address}", "client": "resp://{address}:6379", )" + keys + '}');
    REQUIRE_MESSAGE(programs.run("$Q scenarios system.json") == 0, programs.err);
    CHECK(programs.err == "");
    programs.run("$Q sweep system.json --seeds 1 --keep-going --json");
    INFO(programs.err);
    std::string names = " ";
    for (const auto& one :
         nlohmann::json::parse(programs.out)["scenarios"].get<nlohmann::json::array_t>())
      if (one.at("file") != "calm")  // this server fails the trial
        names += one.at("file").get<std::string>() + ' ';
    return names;
  };
  CHECK(swept(
            R"("nodes": 1, "without": ["crash", "pause"], "promises": "keeps_writes",
              "failover_ms": 10)") == " bad_disks dense long_runs union_swarm each_restart ");
  const std::string all = swept(R"("nodes": {"min": 2, "max": 4}, "spares": 1, "corrupts": true,
      "upgrade": {"run": "./node"}, "actions": {"add": "true"}, "max_writes": 40,
      "promises": ["survives_damage", "survives_minority"])");
  for (const std::string name : {"damaged_disks", "upgrades", "changing_members", "leader_gone",
                                 "damaged_bytes", "union_swarm"})
    CHECK(all.find(' ' + name + ' ') != std::string::npos);
}

TEST_CASE("swarms: a seed is the same run in any number of jobs, whatever sizes came before it") {
  Programs programs;
  programs.write("store.c", std::string(Programs::kStore) + "int main(void) { serve(); }");
  programs.compile("store", "store.c");
  programs.write("system.json",
                 R"({"run": "./store {addresses}", "client": "resp://{address:1}:6379",
      "nodes": {"min": 2, "max": 5}, "warm_up_ms": 10, "without": "crash"})");
  const auto digest = [&](const std::string& jobs) {
    programs.run("$Q sweep system.json partitions late_threads --seeds 12 --jobs " + jobs +
                 " | grep ^digest");
    return programs.out;
  };
  CHECK(digest("1").size() > 16);
  CHECK(digest("1") == digest("2"));
}

TEST_CASE(
    "swarms: the summary says what has never happened, and values stay as short as they must") {
  Programs programs;
  programs.has_details = true;
  programs.write("store.c", std::string(Programs::kStore) + "int main(void) { serve(); }");
  programs.compile("store", "store.c");
  const auto sweep = [&](const std::string& keys) {
    programs.write("system.json", R"({"run": "./store", "client": "resp://{address}:6379",
        "nodes": 1, "without": "crash")" +
                                      keys + '}');
    return programs.run("$Q sweep system.json late_threads --seeds 40");
  };
  CHECK(sweep("") == 0);
  for (const char* what :
       {"no file was renamed", "no node has read its files", "values of more than 16 bytes"})
    CHECK(programs.says(what));
  CHECK(programs.run("$Q scenarios late_threads system.json >copy.json && "
                     "$Q sweep copy.json system.json --seeds 40") == 0);
  CHECK((sweep(R"(, "max_value_bytes": 500)") == 0 && programs.says("more than 16 bytes")));
}

TEST_CASE("swarms: a server that recovers without a sync loses what it has shown") {
  Programs programs;
  programs.make_server(R"(const int file = open("values", O_RDWR | O_CREAT, 0600);
      if (getenv("SYNCS")) fsync(file);)",
                       R"(char verb[9], key[40], value[40] = "", text[60];
      int lines = 0;
      for (int n = 0; lines < (in[1] == '3' ? 7 : 5); lines += in[n++] == '\n')
        if (n == 60 || (!in[n] && recv(client, in + n, 1, 0) <= 0)) break;
      if (lines < (in[1] == '3' ? 7 : 5)) break;
      sscanf(in, "*%*d $%*d %s $%*d %s $%*d %s", verb, key, value);
      const int at = 64 * (*key == 'k' ? atoi(key + 1) + 2 : *key == 'm');
      if (*verb == 'G') pread(file, value, 39, at),
        sprintf(answer = text, *value ? "$%zu\r\n%s\r\n" : "$-1\r\n", strlen(value), value);
      else pwrite(file, value, 40, at), fsync(file);)",
                       R"(, "max_clients": 1, "max_value_bytes": 16, "env": {"SYNCS": ""})");
  CHECK(programs.run("$Q sweep system.json early_crashes --seeds 30") == 0);
  CHECK(programs.run(
            "sed -i s/SYNCS/X/ system.json; $Q sweep system.json early_crashes --seeds 30") == 1);
  CHECK(programs.run("$Q scenarios early_crashes system.json") == 0);
  CHECK(programs.says(R"("relapses": true)"));
  // One crash alone can't show it. The window lets it strike after the file's creation.
  programs.write("s.json", R"({"about": "A test.", "workload": {"writes": 20, "reads_percent": 70},
      "random_faults": {"window_ms": 20,
        "crash": {"chance_percent": 100, "after": ["append"], "relapses": true}}})");
  CHECK(programs.run("$Q sweep system.json s.json --seeds 60") == 1);
  CHECK(programs.run("sed -i s/true/false/ s.json; $Q sweep system.json s.json --seeds 60") == 0);
}

TEST_CASE("swarms: a server that cleans up wrongly after a failed sync does not start again") {
  Programs programs;
  // Its next write repairs the damage.
  programs.make_server(R"(if (access("index", F_OK) == 0 && access("table", F_OK) != 0) return 3;)",
                       R"(int file = creat("table", 0600);
      fsync(file), close(file), close(creat("new", 0600)), rename("new", "index");
      if (fsync(file = open(".", O_RDONLY)) != 0) unlink("table"), fsync(file);
      close(file))");
  programs.write("s.json", R"({"about": "A test.", "workload": {"writes": 2, "think_us": 100000},
      "random_faults": {"window_ms": 0, "fail_sync":
        {"chance_percent": 100, "after": ["truncation"], "relapses": true}}})");
  CHECK(programs.run("$Q sweep system.json s.json --seeds 20") == 1);
  CHECK(programs.says("has exited with code 3"));
  CHECK(programs.run_without_reads(
            "sed -i s/true/false/ s.json; $Q sweep system.json s.json --seeds 20") == 0);
}

TEST_CASE("swarms: a rare sync fails, and its error is ignored") {
  Programs programs;
  const std::string report = finding_in(programs, {"struck_sites", 39}, R"(
    struct { int key; char value[32]; } record;
    int wal, records;
    void checkpoint(void) {
      int keys = 4000;
      while (keys > 0 && !*values[keys - 1]) --keys;
      const int table = open("table", O_WRONLY | O_CREAT, 0644);
      if (write(table, values, 32 * keys) < 32 * keys || (fsync(table) && !is_wrong)) exit(1);
      if (close(table) || ftruncate(wal, records = 0) || fsync(wal)) exit(1);
    }
    void answer(int client, char* verb, int key, char* value) {
      if (*verb == 'G') return give(client, values[key]);
      record.key = key, strcpy(record.value, value), strcpy(values[key], value);
      if (pwrite(wal, &record, 36, 64 * records++) < 36 || fsync(wal)) exit(1);
      if (records >= 20) checkpoint();
      dprintf(client, "+OK\r\n");
    }
    int main(int argc, char** argv) {
      read(open("table", O_RDONLY), values, sizeof values);
      if ((wal = open("wal", O_RDWR | O_CREAT, 0644)) < 0) exit(1);
      for (; pread(wal, &record, 36, 64 * records) == 36 && *record.value; ++records)
        strcpy(values[record.key], record.value);
      if (records > 0) checkpoint();
      serve(argv, 0);
    })",
                                        R"("nodes": 1, "promises": "keeps_writes")");
  CHECK(report.find("always_keeps_writes") != std::string::npos);
}

TEST_CASE("swarms: a worker is killed while it holds a lock, and its heir repairs nothing") {
  Programs programs;
  const std::string report = finding_in(programs, {"lost_processes", 0}, R"(
    #include <errno.h>
    #include <sys/mman.h>
    struct { pthread_mutex_t lock; char values[4000][32]; }* shared;
    int file;
    void load(void) { pread(file, shared->values, sizeof shared->values, 0), fsync(file); }
    void answer(int client, char* verb, int key, char* value) {
      if (pthread_mutex_lock(&shared->lock) == EOWNERDEAD && !is_wrong) load();
      pthread_mutex_consistent(&shared->lock);
      if (*verb == 'S') *shared->values[key] = 0, pwrite(file, value, 32, 32 * key), fsync(file);
      *verb == 'S' ? strcpy(shared->values[key], value) : strcpy(value, shared->values[key]);
      pthread_mutex_unlock(&shared->lock);
      *verb == 'S' ? (void)dprintf(client, "+OK\r\n") : give(client, value);
    }
    int main(int argc, char** argv) {
      shared = mmap(0, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
      pthread_mutexattr_t kind = {0};
      pthread_mutexattr_setpshared(&kind, 1), pthread_mutexattr_setrobust(&kind, 1);
      pthread_mutex_init(&shared->lock, &kind), file = open("values", O_RDWR | O_CREAT, 0644);
      for (load(); fork() != 0;) wait(0);
      serve(argv, 0);
    })",
                                        R"("nodes": 1, "without": ["disk_full", "fail_sync"])");
  CHECK(report.find("lost_processes") != std::string::npos);
}

TEST_CASE("swarms: a backup takes no lock, and writes overtake it") {
  Programs programs;
  const std::string report = finding_in(programs, {"busy_operators", 19}, R"(
    volatile int writes;
    void answer(int client, char* verb, int key, char* value) {
      if (*verb == 'G') return give(client, values[key]);
      const int before = writes += *verb == 'S';
      if (*verb == 'S') strcpy(values[key], value);
      if (*verb == 'B') {
        if (is_wrong) pthread_mutex_unlock(&lock);
        const int copy = creat("backup", 0600);
        write(copy, values, 4096), close(copy);
        if (writes >= before + 3) abort();
        if (is_wrong) pthread_mutex_lock(&lock);
      }
      dprintf(client, "+OK\r\n");
    }
    int main(int argc, char** argv) { serve(argv, 0); })",
                                        R"("nodes": 1, "without": "crash",
                                           "actions": {"snapshot": {"request": "BACKUP"}})");
  CHECK(report.find("signal 6") != std::string::npos);
}

TEST_CASE("swarms: nodes see a folder to which a link beside the system file leads") {
  Programs programs;
  programs.run("mkdir system far; echo text >far/file; ln -s ../far system/near");
  programs.write("system/s.json",
                 R"({"nodes": 1, "run": "sleep 999", "finally": "sh -c 'cat {here}/near/file'"})");
  CHECK(programs.run("$Q replay calm --system system/s.json") == 0);
}

TEST_CASE("swarms: a program behind a link that nodes do not see is refused with the cause") {
  Programs programs;
  programs.write("s.json", R"({"nodes": 1, "run": "{here}/near/sleep 999", "finally": "true"})");
  CHECK(programs.run(R"sh(hidden=$(mktemp -d -p /tmp); trap 'rm -r "$hidden"' EXIT
      ln -s /usr "$hidden/link"; ln -s "$hidden/link/bin" near
      $Q replay calm --system s.json)sh") == 2);
  CHECK(programs.says("a link on the way to it lies in a folder that nodes do not see"));
}

// Returns how many of 10 runs of the swarm `troubled_actions` fail.
int failed_runs(Programs& programs) {
  const int code = programs.run(
      "$Q sweep troubled_actions --system system.json --seeds 10 --keep-going --jobs 1 --json");
  REQUIRE_MESSAGE(code <= 1, programs.out, programs.err);
  return nlohmann::json::parse(programs.out).at("violations").get<int>();
}

TEST_CASE("swarms: a leader stays frozen after a handover to an absent node") {
  Followers programs;
  programs.write_system("stays_frozen");
  CHECK(failed_runs(programs) >= 3);
  programs.write_system("sound");
  CHECK(failed_runs(programs) == 0);
}

TEST_CASE("swarms: an interrupted task spoils its next execution, which a restart shows") {
  Followers programs;
  programs.write("system.json", R"({"nodes": 1, "client": "resp://{address}:6379",
      "files": {
        "start": ["[ -e spoiled ] && exit 3", "[ -e half ] && mv half stale", "exec $1 1 - sound"],
        "compact": ["[ -e stale ] && touch spoiled", "touch half",
                    "sync", "sleep 0.05", "rm half"]},
      "run": "sh start ./follow", "actions": {"compact": "sh compact"},
      "promises": "keeps_writes", "without": ["kept_cache", "disk_full", "fail_sync"]})");
  CHECK(failed_runs(programs) >= 3);
}

}  // namespace quorate::sim::program::swarms_test
