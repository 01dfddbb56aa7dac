#include "sim/support/endings/groups.h"

#include <doctest/doctest.h>

#include <csignal>

namespace quorate::sim::endings::groups_test {

TEST_CASE("groups: a text loses its numbers and dates") {
  CHECK(without_numbers("index [17] 0xc0 out of  range for node-2") ==
        "index * out of range for *");
  CHECK(without_numbers("[Wed Dec 31 23:59:59] bad") == without_numbers("[Thu Jan 1 0:0:0] bad"));
  std::string chain;
  for (int n = 0; n < 40; ++n) chain += "failed to open: ";
  CHECK(without_numbers(chain + "it is locked").ends_with("failed to open: it is locked"));
  CHECK(without_numbers(chain).size() < chain.size() / 2);
}

TEST_CASE("groups: a text does not depend on the folder of the project") {
  CHECK(without_numbers("cannot open '/builds/17/kv/log': denied") == "cannot open 'log': denied");
  CHECK(without_numbers("GET /orders and/or fails") == "GET /orders and/or fails");
}

std::string functions_in(const std::vector<CodeAddress>& stack) {
  return in_functions(own_functions(symbolize(stack)));
}

std::string group_of_assertion(const std::string& source, const std::vector<CodeAddress>& stack) {
  const LastWords words{.cause = Cause{.source = source, .message = "no", .quotes_code = true},
                        .is_certain = true};
  const Termination end{.signal = SIGABRT};
  return place_text(signature_of_end(words, end, finding_of_end(words, end, stack)));
}

TEST_CASE("groups: a library's line names a failure only if there is no stack") {
  const CodeAddress load{"/kv", 1, "load", "kv.cc:3"}, start{"/kv", 2, "start", "kv.cc:9"},
      close{"/usr/lib/libuv.so.1", 3, "uv_close", "core.c:7"};
  CHECK(group_of_assertion("kv.cc:3", {load, start}) == "kv.cc:3: no");
  CHECK(group_of_assertion("/usr/include/boost/array.hpp:7", {load, start}) ==
        "kv.cc: no, in load, called by start");
  CHECK(group_of_assertion("src/core.c:7", {close, load}) == "kv.cc: no, in load");
  CHECK(group_of_assertion("/usr/include/boost/array.hpp:7", {}) == "array.hpp:7: no");
  const CodeAddress stripped{"/kv", 4, "", ""};
  CHECK(group_of_assertion("/usr/include/boost/array.hpp:7", {stripped}) == "array.hpp:7: no");
}

TEST_CASE("groups: only the program's own functions count, inlined or not") {
  CHECK(functions_in({{"/a", 1, "runtime.gopanic", "/go/panic.go:1"},
                      {"/a", 2, "log.Panicf", "/go/log.go:1"},
                      {"", 3, "main.at", "/src/a.go:3"},
                      {"/a", 3, "main.load", "/src/a.go:7"},
                      {"/a", 4, "main.main", "/src/a.go:9"}}) ==
        ", in main.at, called by main.load");
}

TEST_CASE("groups: the functions of a package count if the user's code only starts it") {
  const CodeAddress packaged{"", 0, "elect", "/usr/lib/python3/dist-packages/patroni/ha.py:7"};
  CHECK(functions_in({packaged, {"", 0, "<module>", "/usr/bin/patroni:3"}}) ==
        ", in ha.elect, called by <module>");
  CHECK(functions_in({packaged, {"", 0, "lead", "/src/a.py:3"}}) == ", in a.lead");
}

}  // namespace quorate::sim::endings::groups_test
