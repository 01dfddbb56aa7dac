#include "sim/store/real/write_load.h"

#include <doctest/doctest.h>

#include "sim/store/real/processes_fixture.h"
#include "sim/store/real/scripted_node_fixture.h"

namespace write_load_test {

using namespace quorate;
using namespace quorate::cli;

namespace {

struct Loaded {
  std::vector<WriteFate> fates;
  std::vector<std::string> odd;
  std::string requests;
};

// One client makes N writes. The first address that it tries refuses it.
Loaded loaded(std::deque<std::string> replies, std::size_t writes,
              Duration timeout = kTestPatience) {
  const OwnPort down;
  ScriptedNode node(std::move(replies));
  Loaded result;
  WriteLoad load;
  load.addresses = {down.address(), node.address()};
  load.timeout = timeout;
  load.encode = [](std::uint64_t n, Bytes& to) { encode_request(to, {std::to_string(n)}); };
  load.on_end = [&](std::uint64_t, const TimedWrite& write, const std::string&) {
    result.fates.push_back(write.fate);
  };
  load.on_odd_answer = [&](const std::string& answer) { result.odd.push_back(answer); };
  load.should_continue = [&] {
    node.poll();
    return result.fates.size() < writes;
  };
  run(load);
  result.requests = node.requests();
  return result;
}

}  // namespace

TEST_CASE("write load: each write is sent once and gets the fate of its answer") {
  const Loaded load = loaded(
      {"+OK\r\n", "-TIMEOUT x\r\n", "-DEPOSED x\r\n", ScriptedNode::kHangUp, "-DISKFULL x\r\n"}, 5);
  CHECK(load.fates == std::vector{WriteFate::ok, WriteFate::timeout, WriteFate::timeout,
                                  WriteFate::lost, WriteFate::refused});
  CHECK(load.requests == "0; 1; 2; 3; 4; ");
  CHECK(load.odd.empty());
}

TEST_CASE("write load: an answer that no write may get is reported, and is no OK") {
  const Loaded load = loaded({"-ERR x\r\n", ":1\r\n", "+OK\r\n+OK\r\n", "noise"}, 4);
  CHECK(load.odd == std::vector<std::string>{"ERR x", "integer", "OK+OK\r\n", "noise"});
  CHECK(load.fates == std::vector(4, WriteFate::lost));
}

TEST_CASE("write load: a write to a silent node ends as unanswered") {
  CHECK(loaded({}, 1, milliseconds(20)).fates == std::vector{WriteFate::unanswered});
}

}  // namespace write_load_test
