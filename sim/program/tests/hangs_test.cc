// The report of a hang has the user's own frames in each language, and no idle threads.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace hangs_test {

using nlohmann::json;

struct Hang : Programs {
  // Replays nodes that never serve, and returns the first frame of each wait that has any.
  json places_of(const std::string& command, int nodes = 1) {
    write("system.json", json{{"nodes", nodes},
                              {"run", command},
                              {"client", "resp://{address}:6379"},
                              {"recover_within_ms", 2000}}
                             .dump());
    write_scenario("");
    REQUIRE_MESSAGE(run("$Q replay s.json system.json --json") == 1, err);
    const json violations = json::parse(out).at("violations");
    CHECK(violations.size() == 1);  // so the run repeats in a worker that has asked the runtime
    json places = json::array();
    for (const json& wait : violations.at(0).value("waits", json::array()))
      if (const json stack = wait.value("stack", json::array()); !stack.empty())
        places.push_back(stack.front());
    return places;
  }
};

constexpr const char* kGo = R"(package main
    import ("os"; "os/signal"; "sync"; "time")
    var guard sync.Mutex
    func write() { guard.Lock() }
    func report() { make(chan int) <- 1 }
    func tick() { for { time.Sleep(time.Second); println("tick") } }
    func main() {
      signal.Notify(make(chan os.Signal, 1))
      guard.Lock(); go report(); go write(); go write(); go tick(); <-make(chan int)
    })";

TEST_CASE_FIXTURE(Hang, "hangs: Go, even if it catches signals and logs to a file" * Needs{"go"}) {
  write("a.go", kGo);
  REQUIRE_MESSAGE(run("GOCACHE=$PWD/cache go build -ldflags=-s a.go") == 0, err);
  CHECK(places_of("sh -c '{here}/a 2>log'", 2) ==
        json::array({"main.write at a.go:4", "main.report at a.go:5"}));
  CHECK(says("node-1: a goroutine of a waits for a lock (and 3 like it, also on node-2)"));
}

TEST_CASE_FIXTURE(Hang,
                  "hangs: the screen names each function that waits for a lock" * Needs{"go"}) {
  write("a.go", R"(package main
      import ("sync"; "time")
      var guard sync.Mutex
      func a() { guard.Lock() }
      func b() { guard.Lock() }
      func c() { guard.Lock() }
      func d() { guard.Lock() }
      func main() { guard.Lock(); go a(); go b(); go c(); go d(); time.Sleep(time.Hour) })");
  REQUIRE_MESSAGE(run("GOCACHE=$PWD/cache go build a.go") == 0, err);
  const json places = places_of("./a");
  CHECK(places.size() >= 4);
  run("$Q replay s.json system.json");
  for (const json& place : places) CHECK(says(place.get<std::string>()));
}

TEST_CASE_FIXTURE(Hang, "hangs: gdb has the symbols of a PIE in Go" * Needs{"go"} * Needs{"gdb"}) {
  write("a.go", kGo);
  REQUIRE_MESSAGE(run("GOCACHE=$PWD/cache go build -buildmode=pie a.go") == 0, err);
  CHECK(places_of("./a") ==
        json::array({"main.write at a.go:4", "main.report at a.go:5", "main.main at a.go:9"}));
  run("run=\"$Q replay s.json system.json\"; "
      "event=$($run --trace --numbers | grep -m1 tick | cut -c2-7); "
      "printf 'hbreak runtime.printlock\\nc\\nbt\\n' | $run --gdb --event $event");
  CHECK(says("in main.tick () at "));
}

TEST_CASE_FIXTURE(Hang,
                  "hangs: the node that the check names is first, also in gdb" * Needs{"gdb"}) {
  write("node.c", kStore + std::string(R"(
    void* rest(void* none) { for (;;) pause(); }
    int main(int argc, char** argv) {
      if (*argv[1] == '1') pthread_create(&(pthread_t){0}, 0, rest, 0), serve();
      for (usleep(999), write(1, "stuck\n", 6);;) pause();
    })"));
  compile("node", "node.c", "-g");
  write("system.json", R"({"nodes": 2, "run": "./node {id}", "client": "resp://{address}:6379",
      "promises": ["linearizable", "every_node_serves"], "recover_within_ms": 2000})");
  write_scenario("");
  CHECK(run("$Q replay s.json system.json") == 1);
  CHECK(says("rest at node.c"));
  CHECK(out.find("main at node.c") < out.find("rest at node.c"));
  run("$Q replay s.json system.json --gdb </dev/null");
  CHECK(says("The turn of node-2"));
  CHECK(says("usleep(999)"));
}

TEST_CASE_FIXTURE(Hang, "hangs: Java" * Needs{"javac"}) {
  write("Stuck.java", R"(public class Stuck extends Thread {
      static java.util.concurrent.locks.Lock guard = new java.util.concurrent.locks.ReentrantLock();
      public void run() {
        synchronized (Stuck.class) {
          Thread.yield();  // Java 25 gives this line for a thread that waits at the previous one
          guard.lock();
        }
      }
      public static void main(String[] none) throws Exception {
        guard.lock(); new Stuck().start(); sleep(9); new Stuck().start(); sleep(999999999);
      }
    })");
  REQUIRE_MESSAGE(run("javac Stuck.java") == 0, err);
  const json places = places_of("java -cp {here} Stuck");
  CHECK(places.size() == 2);
  CHECK(places.at(0) == "Stuck.run at Stuck.java:6");
  CHECK(says("is BLOCKED"));
}

TEST_CASE_FIXTURE(Hang, "hangs: Python" * doctest::test_suite("smoke") * Needs{"python3"}) {
  write("a.py", R"(import socket, threading, time
guard = threading.Lock()
def follow(): threading.Event().wait()
def write(): guard.acquire()
def listen(): socket.create_server(("", 1)).accept()
guard.acquire()
for work in follow, write, listen: threading.Thread(target=work).start()
time.sleep(9999))");
  CHECK(places_of("python3 ./a.py") == json::array({"write at a.py:4", "follow at a.py:3"}));
}

TEST_CASE_FIXTURE(Hang, "hangs: a match sees the runtime's frames" * Needs{"python3"}) {
  copy_example("stall.py");
  copy_example("stall.json");
  write_scenario(R"({"at_ms": 15, "fault": "pause", "node": "node-2", "for_ms": 500})");
  const std::string sweep = "$Q sweep stall.json s.json --seeds 1 --no-shrink --failures kept";
  REQUIRE(run(sweep) == 1);
  run(R"(sed -i 's/"known": false/"known": true, "match": "^store at"/' kept/*.json)");
  run(sweep);
  CHECK_MESSAGE(out.find("VIOLATED") == out.npos, out);
  CHECK(says("known"));
  CHECK(run("sed -i s/store/save/ stall.py; " + sweep) == 1);
}

}  // namespace hangs_test
