#include "sim/support/endings/symbolizer.h"

#include <doctest/doctest.h>

namespace quorate::sim::endings::symbolizer_test {

// Each frame is a function and its place, as if they had been looked up.
std::string own(std::initializer_list<std::pair<const char*, const char*>> frames) {
  std::vector<CodeAddress> stack;
  for (const auto& [function, place] : frames) stack.push_back({"/no/such/a", 1, function, place});
  const Frames users = users_frames(symbolize(stack));
  return users.empty() ? "none" : users.front().function + " at " + place_of(users.front());
}

TEST_CASE("own frame: in Go it is outside of the standard library and of fetched modules") {
  CHECK(own({{"runtime.futex", "/go/src/runtime/sys_linux_amd64.s:560"},
             {"sync/atomic.(*Int32).Add", "/go/src/sync/atomic/type.go:84"},
             {"go.uber.org/zap.(*Logger).Info", "/mod/go.uber.org/zap@v1.23.0/logger.go:9"},
             {"raft.(*Log).Append", "/src/raft/log.go:14"},
             {"raft.TestLog", "/src/raft/log_test.go:5"}}) == "raft.(*Log).Append at log.go:14");
}

TEST_CASE("own frame: a package of Go's own is the user's if its test runs") {
  CHECK(own({{"sync.(*Mutex).Unlock", "/go/src/sync/mutex.go:219"},
             {"database/sql.(*DB).Close", "/go/src/database/sql/sql.go:900"},
             {"database/sql.TestClose", "/go/src/database/sql/sql_test.go:7"},
             {"testing.tRunner", "/go/src/testing/testing.go:1446"}}) ==
        "sql.(*DB).Close at sql.go:900");
}

TEST_CASE("own frame: in Rust it is outside of the standard library and of fetched crates") {
  CHECK(own({{"core::sync::atomic::atomic_add", "/rustc/598/library/core/src/sync/atomic.rs:3"},
             {"crossbeam::send", "/home/a/.cargo/registry/src/crossbeam/src/lib.rs:4"},
             {"pool::Pool<T>::run::{{closure}}", "/src/pool.rs:88"}}) ==
        "pool::Pool<T>::run::{{closure}} at pool.rs:88");
}

TEST_CASE("own frame: in C++ it is outside of the system's headers and of the framework") {
  CHECK(own({{"__gthread_mutex_unlock", "/usr/include/c++/12/bits/gthr-default.h:779"},
             {"uv_run", ""},
             {"testing::AssertionSuccess()", "/src/third_party/gtest.cc:3"},
             {"std::pair<int, int> (anonymous namespace)::Log<int>::at<long>(long) const",
              "/src/log.cc:12"}}) == "Log::at at log.cc:12");
  CHECK(own({{"main::{lambda()#1}::operator()() const", "a.cc:3"}}) == "main at a.cc:3");
  CHECK(own({{"Log::operator<(Log const&)", "a.cc:3"}}) == "Log::operator< at a.cc:3");
}

TEST_CASE("own frame: in Python, Node and Java it is outside of libraries and packages") {
  CHECK(own({{"loads", "/usr/lib/python3.11/json/__init__.py:346"},
             {"get", "/src/.venv/lib/python3.11/site-packages/redis/client.py:7"},
             {"_load", "/src/store.py:9"}}) == "store._load at store.py:9");
  CHECK(own({{"JSON.parse", "<anonymous>"},
             {"query", "/src/node_modules/pg/client.js:5:1"},
             {"load", "/src/api.js:3:9"}}) == "api.load at api.js:3");
  CHECK(own({{"java.base/java.io.FileInputStream.open0", "Native Method"},
             {"com.fasterxml.jackson.databind.ObjectMapper.readValue", "ObjectMapper.java:3"},
             {"kv.Log.<init>", "Log.java:8"}}) == "kv.Log.<init> at Log.java:8");
}

TEST_CASE("own frame: without debug information the names decide") {
  CHECK(own({{"int* std::__copy_move<false, true>::__copy_m<int>", ""},
             {"<alloc::vec::Vec<T> as core::ops::Drop>::drop", ""},
             {"pool::run", ""}}) == "pool::run at ");
  CHECK(own({{"", ""}, {"std::a", ""}, {"runtime.futex", "/go/src/runtime/os.go:5"}}) == "none");
}

}  // namespace quorate::sim::endings::symbolizer_test
