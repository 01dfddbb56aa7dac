// A folder in which tests compile C programs and run them under `quorate`.
#pragma once

#include <doctest/doctest.h>

#include <string>

#include "sim/harness/commands/shell_fixture.h"

class Programs : public Shell {
 public:
  // A node that is alone, and that no client reaches: only its trace matters.
  static constexpr const char* kAlone =
      "$Q replay calm --nodes 1 --client resp://{address}:1 --trace ";

  // The simplest check that notices the drill `cut_off`: a reachable node refuses the connection,
  // while a connection to one that is cut off hangs.
  static inline const std::string kKnocks =
      R"("finally": "bash -c 'true </dev/tcp/{node}/1; true'")";

  // The beginning of a C file. Its serve() answers SET and GET from memory, on port 6379. It hangs
  // up on a long value. All keys but k0, k1 ... and `missing` share one value.
  static constexpr const char* kStore = R"(
    #include <arpa/inet.h>
    #include <fcntl.h>
    #include <pthread.h>
    #include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <unistd.h>
    char values[1000][99];
    void* talk(void* client) {
      FILE* const in = fdopen((long)client, "r");
      char words[3][99];
      for (int count, got, size; fscanf(in, " *%d", &count) == 1;) {
        for (got = 0; got < count && fscanf(in, " $%d %98s", &size, words[got]) == 2 && size < 99;)
          ++got;
        if (got < count) break;
        const char letter = *words[1];
        char* value = values[letter == 'k' ? atoi(words[1] + 1) + 1 : letter == 'm' ? 0 : 999];
        if (count == 3) strcpy(value, words[2]);
        dprintf((long)client, count == 3 ? "+OK\r\n" : *value ? "$%zu\r\n%s\r\n" : "$-1\r\n",
                strlen(value), value);
      }
      return fclose(in), NULL;
    }
    void serve(void) {
      const int listener = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(listener, (void*)&(struct sockaddr_in){AF_INET, htons(6379)}, 16);
      signal(SIGPIPE, SIG_IGN), listen(listener, 99);
      for (pthread_t one;; pthread_detach(one))
        pthread_create(&one, 0, talk, (void*)(long)accept(listener, 0, 0));
    })";

  // `source` is relative to sim/program if it contains a slash, and otherwise to the test's folder.
  void compile(const std::string& name, const std::string& source, const std::string& flags = "") {
    const bool is_ours = source.find('/') != std::string::npos;
    const std::string file =
        is_ours ? "'" QUORATE_SOURCE_ROOT "/sim/program/" + source + "'" : source;
    // The tests' snippets leave out headers and casts.
    const int code = run("cc -w -fpermissive -pthread -o " + name + ' ' + file + ' ' + flags);
    REQUIRE_MESSAGE(code == 0, err);
  }
  void compile_main(const std::string& body) {
    std::string text = "#define _GNU_SOURCE\n";
    for (const std::string header :
         {"arpa/inet", "fcntl", "stdio", "stdlib", "string", "sys/mman", "time", "unistd"})
      text += "#include <" + header + ".h>\n";
    write("node.c", text + "int main(int argc, char** argv) {" + body + "}\n");
    compile("node", "node.c");
  }
  // Builds a system of one node that stores nothing. The C code `on_request` finds the request in
  // `in`, and may change `answer`, which is OK by default.
  void make_server(const std::string& at_start, const std::string& on_request,
                   const std::string& more_keys = "") {
    compile_main(at_start + R"(
      const int listener = socket(AF_INET, SOCK_STREAM, 0);
      setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(listener, &(struct sockaddr_in){AF_INET, htons(6379)}, sizeof(struct sockaddr_in));
      for (listen(listener, 9);;) {
        const int client = accept(listener, 0, 0);
        for (char in[99] = ""; recv(client, in, 98, 0) > 0; memset(in, 0, 99)) {
          const char* answer = "+OK\r\n";)" +
                 on_request + R"(;
          send(client, answer, strlen(answer), MSG_NOSIGNAL);
        }
        close(client);
      })");
    write("system.json",
          R"({"nodes": 1, "run": "./node", "client": "resp://{address}:6379")" + more_keys + '}');
  }
  // Writes s.json: a few writes that arrive in one piece.
  void write_scenario(const std::string& faults) {
    write("s.json", R"({"about": "A test.", "network": {"split_percent": 0},
        "workload": {"writes": 5, "think_us": 10000}, "faults": [)" +
                        faults + "]}");
  }
  // Like run(), but returns 0 if the sweep is undecided only because no read has succeeded.
  int run_without_reads(const std::string& sweep) {
    const int code = run(sweep);
    const std::size_t at =
        out.find("UNDECIDED: linearizable has judged nothing: no read has succeeded\n");
    return code == 4 && at != out.npos && at == out.find("UNDECIDED") ? 0 : code;
  }
  // With these keys, the image that make_root_for_host() creates can run the host's programs.
  static constexpr const char* kMountsOfHost = R"("image": "./root", "mounts": {"/usr": "/usr"})";
  void make_root_for_host() {
    REQUIRE(run("mkdir root && for one in bin lib lib64; do ln -s usr/$one root; done") == 0);
  }
  void copy_example(const std::string& name) {
    REQUIRE(run("cp '" QUORATE_SOURCE_ROOT "/sim/program/examples/" + name + "' .") == 0);
  }
  bool can_pack() {
    if (run("$Q test --seeds 1 --jobs 1 --pack probe -- true") == 0) return true;
    REQUIRE(says("can't write packs"));
    MESSAGE("skipped: quorate was built without libarchive");
    return false;
  }
  bool says(const std::string& part) const {
    const bool is_there = (out + err).find(part) != std::string::npos;
    if (!is_there) MESSAGE(out.substr(0, 4000), err);
    return is_there;
  }
};
