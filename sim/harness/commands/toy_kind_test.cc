// A whole kind of node in one file: it gets every command without a change to the harness.
//
// The toy is a single node that keeps its keys in memory, so it is sound until it crashes.
#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>

#include "core/wire/resp.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/run/black_box_cluster.h"
#include "sim/support/system/argv.h"
#include "sim/support/system/temp_folder.h"

namespace quorate::sim::toy_kind_test {

class ToyServer final : public Server {
 public:
  void start(Env& /*env*/) override {}
  void accepted_peer(Env& /*env*/, SocketId /*socket*/) override {}
  void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
  void dialed(Env& /*env*/, SocketId /*socket*/, bool /*established*/) override {}
  void writable(Env& /*env*/, SocketId /*socket*/) override {}
  void synced(Env& /*env*/, bool /*succeeded*/) override {}
  std::string describe() const override { return "keys: " + std::to_string(keys_.size()); }

  // The toy's network neither splits nor shortens a write, so each read is one whole request.
  void readable(Env& env, SocketId socket) override {
    Byte room[256];
    const Result<Taken> taken = env.sockets.read(socket, room);
    if (!taken) return;
    RespArguments words;
    scan_request(ByteSpan(room, taken.value().bytes), words);
    const std::string key(words[1]);
    Bytes answer;
    if (words[0] == "SET") {
      keys_[key] = words[2];
      encode_simple(answer, "OK");
    } else if (keys_.contains(key)) {
      encode_bulk(answer, keys_[key]);
    } else {
      encode_nil(answer, RespVersion::two);
    }
    env.sockets.write(socket, answer);
  }

 private:
  std::map<std::string, std::string> keys_;
};

struct ToyCluster final : BlackBoxCluster {
  HeldServer make(const ServerSettings& /*settings*/) override {
    return std::make_unique<ToyServer>();
  }
};

struct ToyKind final : NodeKind {
  ToyKind() : NodeKind("toy") {}

  std::unique_ptr<Cluster> make_cluster() const override { return std::make_unique<ToyCluster>(); }
  std::vector<NamedScenario> scenarios() const override {
    return {{"calm", R"({"about": "Writes and reads.", "cluster": {"nodes": 1},
                 "network": {"split_percent": 0, "short_write_percent": 0},
                 "workload": {"writes": 6, "reads_percent": 60, "think_us": 20000}})"},
            {"crashes", R"({"about": "The same with crashes.", "cluster": {"nodes": 1},
                 "network": {"split_percent": 0, "short_write_percent": 0},
                 "workload": {"writes": 30, "reads_percent": 60, "think_us": 2000},
                 "random_faults": {"window_ms": 100,
                                   "crash": {"chance_percent": 100, "count": 3, "for_ms": 5},
                                   "pause": {"chance_percent": 100, "for_ms": 5}}})"}};
  }
};

// The toy's test program, run in a process and a folder of its own.
class Toy {
 public:
  // Returns its exit code. Its standard output is then in the file `out`.
  int run(std::vector<std::string> words, const char* out = "out") const {
    words.insert(words.begin(), "toy");
    std::fflush(nullptr);
    const pid_t child = ::fork();
    if (child == 0) {
      std::filesystem::current_path(folder_.path());
      if (std::freopen(out, "w", stdout) == nullptr || std::freopen("err", "w", stderr) == nullptr)
        ::_exit(99);
      std::vector<char*> argv = argv_of(words);
      const int code =
          cli::run_test_program(ToyKind(), static_cast<int>(words.size()), argv.data());
      std::fflush(nullptr);
      ::_exit(code);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  bool has(const char* file, const std::string& part) const {
    std::string text;
    std::getline(std::ifstream(folder_.path() + '/' + file), text, '\0');
    const bool is_there = text.find(part) != std::string::npos;
    if (!is_there) MESSAGE(text);
    return is_there;
  }

 private:
  TempFolder folder_{"toy"};
};

TEST_CASE("toy kind: a sweep passes without faults, and finds what a crash loses") {
  const Toy toy;
  CHECK(toy.run({"sweep", "calm", "--seeds", "20"}) == 0);
  CHECK(toy.has("out", "passed: 20 runs"));
  CHECK(toy.run({"sweep", "--seeds", "20", "--failures", "kept"}) == 1);
  CHECK(toy.has("out", "always_linearizable"));
  CHECK(toy.has("out", "toy replay kept/"));
}

TEST_CASE("toy kind: a replay has a trace, a history and a picture") {
  const Toy toy;
  CHECK(toy.run({"replay", "crashes", "--trace", "--history", "seen", "--picture", "run.svg"}) ==
        1);
  CHECK(toy.has("out", "node-1: keys: 1"));
  CHECK(toy.has("out", "FAULT: node-1 is paused for 5 ms"));
  CHECK(toy.has("out", "client-1: GET k0: gets nothing"));
  CHECK(toy.has("seen", R"("type":"ok","f":"read","key":"k0","value":null)"));
  CHECK(toy.has("run.svg", "SET k0"));
  CHECK(toy.has("run.svg", "(always_linearizable)"));
}

TEST_CASE("toy kind: shrink leaves the one crash that matters") {
  const Toy toy;
  CHECK(toy.run({"shrink", "crashes"}, "smaller.json") == 0);
  CHECK(toy.has("err", ", 1 fault; "));
  CHECK(toy.run({"replay", "smaller.json"}) == 1);
}

TEST_CASE("toy kind: explore finds that a crash breaks it, and that nothing else does") {
  const Toy toy;
  CHECK(toy.run({"explore", "calm"}, "found.json") == 1);
  CHECK(toy.has("found.json", R"("fault": "crash")"));
  CHECK(toy.run({"replay", "found.json"}) == 1);
  CHECK(toy.run({"explore", "calm", "--only", "pause,slow_disk"}) == 0);
  CHECK(toy.run({"explore", "calm", "--only", "damage_disk"}) == 2);
}

}  // namespace quorate::sim::toy_kind_test
