// How a sweep divides its work if long values are slow.
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::long_values_test {

using Json = nlohmann::json;

// A store in memory. With SLOW it makes a call for each byte. It keeps KEPT bytes of a value.
constexpr const char* kServer = R"(
  #include <arpa/inet.h>
  #include <pthread.h>
  #include <signal.h>
  #include <stdio.h>
  #include <stdlib.h>
  #include <string.h>
  char *keys[9999], *values[9999];
  pthread_mutex_t lock;
  void* talk(void* client) {
    FILE* const in = fdopen((long)client, "r");
    if (SLOW) setbuf(in, NULL);
    for (int count, got, size; fscanf(in, " *%d", &count) == 1;) {
      char* words[3];
      for (got = 0; got < count && fscanf(in, " $%d %ms", &size, words + got) == 2; ++got)
        if (strlen(words[got]) != size) break;
      if (got < count) break;
      int at = 0;
      pthread_mutex_lock(&lock);
      while (keys[at] && strcmp(keys[at], words[1])) ++at;
      if (count == 3) keys[at] = words[1], values[at] = strndup(words[2], KEPT);
      const char* const value = values[at];
      pthread_mutex_unlock(&lock);
      dprintf((long)client, count == 3 ? "+OK\r\n" : value ? "$%zu\r\n%s\r\n" : "$-1\r\n",
              value ? strlen(value) : 0, value);
    }
    return fclose(in), NULL;
  }
  int main(void) {
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    bind(listener, (void*)&(struct sockaddr_in){AF_INET, htons(6379)}, 16);
    signal(SIGPIPE, SIG_IGN), listen(listener, 99);
    for (pthread_t one;; pthread_detach(one))
      pthread_create(&one, 0, talk, (void*)(long)accept(listener, 0, 0));
  })";

struct LongValues : Programs {
  void build(bool is_slow, int kept_bytes = 1 << 20) {
    write("store.c", kServer);
    compile("store", "store.c",
            "-DSLOW=" + std::to_string(int{is_slow}) + " -DKEPT=" + std::to_string(kept_bytes));
    write("system.json", R"({"nodes": 1, "run": "./store", "client": "resp://{address}:6379",
        "without": "crash", "max_writes": 100})");
  }
  // Returns the scenarios of the result, by their names.
  Json sweep(const std::string& arguments, int code = 0) {
    REQUIRE_MESSAGE(run("$Q sweep system.json --no-shrink --json " + arguments) == code, err);
    Json scenarios;
    for (const Json& one : Json::parse(out).at("scenarios").get<Json::array_t>())
      scenarios[one.at("file").get<std::string>()] = one;
    return scenarios;
  }
};

TEST_CASE_FIXTURE(LongValues, "long values: if they are cheap, they get no swarm of their own") {
  build(/*is_slow=*/false);
  CHECK_FALSE(sweep("--seeds 1").contains("long_values"));
  CHECK_FALSE(out.contains("values of more than"));
}

TEST_CASE_FIXTURE(LongValues, "long values: if they are slow, only one swarm has them") {
  build(/*is_slow=*/true);
  const Json named = sweep("bad_disks --seeds 30");
  CHECK(says("left to the swarm `long_values`"));
  // A single run with the longest values would make over 500,000 calls.
  CHECK(named.at("bad_disks").at("cost") < 500'000);

  const Json all = sweep("--seeds 3 --jobs 1");
  CHECK(all.at("long_values").at("cost") > 500'000);
  CHECK_FALSE(out.contains("values of more than"));
  CHECK(sweep("--seeds 3 --jobs 2").at("long_values").at("digest") ==
        all.at("long_values").at("digest"));
  CHECK(sweep("long_values --seeds 3").at("long_values").at("digest") ==
        all.at("long_values").at("digest"));
}

TEST_CASE_FIXTURE(LongValues,
                  "long values: a slow trial follows other runs, and its failure counts") {
  build(/*is_slow=*/true, /*kept_bytes=*/4000);
  const Json all = sweep("--seeds 2", 1);
  CHECK(all.at("bad_disks").at("runs") > 0);
  CHECK(all.at("long_values").at("violations") == 1);
  CHECK(says("values of 4,000 bytes still work"));
  CHECK(run("$Q replay long_values --system system.json") == 1);
  CHECK(sweep("long_values --seeds 1", 1).contains("long_values"));
}

}  // namespace quorate::sim::program::long_values_test
