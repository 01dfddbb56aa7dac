#include <set>

#include <doctest/doctest.h>

#include "sim/harness/workload/kept_writes.h"

namespace quorate::sim::workload {
namespace {

// How often each key is written in 200 writes.
std::multiset<std::string> keys_written(Registers&& registers, std::uint32_t first_key) {
  const WorkloadSpec spec;
  const Choice choice(1);
  registers.prepare(choice, {.spec = &spec, .keys = 2, .first_key = first_key});
  std::multiset<std::string> keys;
  for (std::uint64_t nth = 0; nth < 200; ++nth) {
    Request request;
    registers.ask(choice, nth, Wish::write, request);
    keys.insert(request.key);
  }
  return keys;
}

TEST_CASE("registers: first_key renames the keys, within the first twenty") {
  const auto plain = keys_written(Registers(), 0), rotated = keys_written(Registers(), 19);
  CHECK(plain.count("k0") + plain.count("k1") == 200);
  CHECK(rotated.count("k19") == plain.count("k0"));
  CHECK(rotated.count("k0") == plain.count("k1"));
}

TEST_CASE("registers: with first_key a write's own key is still its own") {
  const auto keys = keys_written(KeptWrites(true, false), 7);
  for (const std::string& key : keys) CHECK((keys.count(key) > 1) == (key == "k7" || key == "k8"));
}

TEST_CASE("registers: a final read that finds the value of another key names its write") {
  const WorkloadSpec spec;
  const Choice choice(1);
  KeptWrites kept(false, false);
  kept.prepare(choice, {.spec = &spec, .keys = 2, .writes = 2});
  Request writes[2];
  for (std::uint32_t nth = 0; nth < 2; ++nth) {
    writes[nth].number = nth;
    kept.ask(choice, nth, Wish::write, writes[nth]);
    kept.began(writes[nth]);
    kept.ended(writes[nth], {Outcome::ok}, Time());
  }
  Request read{OperationKind::get, writes[1].key};
  read.number = 2;
  kept.began(read);
  kept.ended(read, {Outcome::ok, RespReply{RespKind::bulk, writes[0].value}}, Time());
  CHECK(kept.finding(true).operations == std::vector<std::uint32_t>{1, 2, 0});
}

TEST_CASE("registers: with active_keys the writes move on, and reads also look back") {
  WorkloadSpec spec;
  spec.active_keys = 1;
  const Choice choice(1);
  Registers registers;
  registers.prepare(choice, {.spec = &spec, .keys = 4, .writes = 8});
  const auto key_for = [&](Wish wish, std::uint64_t nth) {
    Request request;
    registers.ask(choice, nth, wish, request);
    return request.key;
  };
  std::string written;
  for (std::uint64_t nth = 0; nth < 9; ++nth) written += key_for(Wish::write, nth);
  CHECK(written == "k0k0k1k1k2k2k3k3k3");
  std::set<std::string> read;
  for (std::uint64_t nth = 0; nth < 100; ++nth) read.insert(key_for(Wish::read, nth));
  CHECK(read.size() == 4);
}

}  // namespace
}  // namespace quorate::sim::workload
