// Does the history say what the clients saw, and the contradiction what nobody can explain?
#include "sim/harness/workload/register_history.h"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <utility>

using namespace quorate;
using namespace quorate::sim;

namespace {

RespReply count_reply(bool changed) { return {RespKind::integer, {}, changed ? 1 : 0}; }
RespReply value_reply(std::string_view value) {
  return value.empty() ? RespReply() : RespReply{RespKind::bulk, value};
}

struct Told {
  Told& ask(std::uint32_t client, OperationKind op, const std::string& value = "",
            const std::string& from = "", const std::string& key = "k", std::uint32_t place = 0) {
    Request& request = open[{client, place}] = {op, key, value, from};
    request.client = client - 1;
    request.place = place;
    request.is_final = are_final;
    request.number = begun++;
    request.began_at = Time() + milliseconds(++ms);
    history.began(request);
    return *this;
  }
  Told& end(std::uint32_t client, Outcome outcome, const RespReply& reply = {},
            std::uint32_t place = 0) {
    history.ended(open[{client, place}], {outcome, reply, node}, Time() + milliseconds(ms));
    return *this;
  }
  Told& set(std::uint32_t client, const std::string& value, Outcome outcome = Outcome::ok) {
    return ask(client, OperationKind::set, value).end(client, outcome);
  }
  Told& del(std::uint32_t client, bool removed = true) {
    return ask(client, OperationKind::del).end(client, Outcome::ok, count_reply(removed));
  }
  Told& get(std::uint32_t client, const std::string& value, const std::string& key = "k") {
    return ask(client, OperationKind::get, "", "", key)
        .end(client, Outcome::ok, value_reply(value));
  }
  Told& cas(std::uint32_t client, const std::string& from, const std::string& to, bool changed) {
    return ask(client, OperationKind::cas, to, from).end(client, Outcome::ok, count_reply(changed));
  }
  // The node that answers from now on.
  Told& at(std::uint32_t number) { return node = NodeId(number), *this; }
  Told& down(std::uint32_t number) { return history.went_down(NodeId(number)), *this; }
  std::string name() const { return history.check().name; }
  bool may_be_lost() const { return name() == "a stale read" && history.check().is_loss; }
  Told& finally() { return are_final = true, *this; }
  bool sound() const { return history.check().sentence.empty(); }
  workload::RegisterHistory history;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Request> open;
  NodeId node;
  bool are_final = false;
  std::int64_t ms = 0;
  std::uint32_t begun = 0;
};

}  // namespace

TEST_CASE("register_history: reads of the last write, are sound, of an earlier one or none not") {
  CHECK(Told().get(1, "").sound());
  CHECK(Told().set(1, "a").get(2, "a").sound());
  CHECK_FALSE(Told().set(1, "a").get(2, "").sound());
  CHECK_FALSE(Told().set(1, "a").set(2, "b").get(3, "a").sound());
  CHECK_FALSE(Told().get(1, "never").sound());
  CHECK(Told().set(1, "a").get(2, "", "other").sound());
}

TEST_CASE("register_history: a del, leaves nothing") {
  CHECK(Told().set(1, "a").del(2).get(3, "").sound());
  CHECK_FALSE(Told().set(1, "a").del(2).get(3, "a").sound());
}

TEST_CASE("register_history: a del that removed nothing, found nothing, and the other way round") {
  CHECK(Told().del(1, false).sound());
  CHECK_FALSE(Told().del(1).sound());
  CHECK_FALSE(Told().set(1, "a").del(2, false).sound());
  CHECK(Told().set(1, "a").del(2).del(3, false).sound());
  CHECK_FALSE(Told().set(1, "a").del(2).del(3).sound());
  CHECK(Told().set(1, "a", Outcome::lost).del(2).del(3, false).sound());
  Told told;
  told.set(1, "a").del(2, false);
  CHECK(told.history.check().sentence.find("client 2 found nothing to delete in k") !=
        std::string::npos);
}

TEST_CASE("register_history: a cas, changes what it found and says so") {
  CHECK(Told().set(1, "a").cas(2, "a", "b", true).get(3, "b").sound());
  CHECK(Told().set(1, "a").cas(2, "x", "b", false).get(3, "a").sound());
  CHECK_FALSE(Told().set(1, "a").cas(2, "x", "b", true).sound());
  CHECK_FALSE(Told().set(1, "a").cas(2, "a", "b", false).sound());
  CHECK_FALSE(Told().set(1, "a").cas(2, "a", "b", true).get(3, "a").sound());
}

TEST_CASE("register_history: an unknown fate, may have happened late or never, and an error not") {
  for (const Outcome outcome : {Outcome::lost, Outcome::timeout}) {
    CHECK(Told().set(1, "a", outcome).get(2, "").get(2, "a").sound());
    CHECK_FALSE(Told().set(1, "a", outcome).get(2, "a").get(2, "").sound());
  }
  CHECK(Told().set(1, "a", Outcome::error).get(2, "").sound());
  CHECK_FALSE(Told().set(1, "a", Outcome::error).get(2, "a").sound());
}

TEST_CASE("register_history: operations at the same time, may come in any order") {
  Told told;
  told.ask(1, OperationKind::set, "a").ask(2, OperationKind::set, "b").get(3, "b").get(3, "a");
  told.end(1, Outcome::ok).end(2, Outcome::ok);
  CHECK(told.sound());
  CHECK_FALSE(told.get(3, "b").sound());
}

TEST_CASE("register_history: a contradiction, is told in words with who and when") {
  Told told;
  told.set(1, "a").del(2, false).del(3).set(1, "a").get(2, "");
  CHECK(told.history.check().sentence.starts_with(
      "no order of these operations explains their answers: client 1 wrote a to k (from "));
  const workload::Finding stale = Told().set(1, "a").set(2, "b").get(3, "a").history.check();
  CHECK(stale.sentence ==
        "a stale read: at 3.000 ms client 3 found a in k, which client 1 had written at 1.000 ms, "
        "although the write of b by client 2 was confirmed at 2.000 ms");
  CHECK(stale.missed_value == "b");
}

TEST_CASE("register_history: a missed write is lost only if a final read misses it") {
  const auto written = [] { return Told().at(1).set(1, "a").set(1, "b"); };
  CHECK(written().at(2).get(2, "a").name() == "a stale read");
  CHECK(written().get(2, "a").name() == "a stale read");  // it may have passed the write on
  CHECK(written().down(1).at(2).get(2, "a").name() == "a stale read");
  CHECK(written().down(1).get(2, "a").may_be_lost());
  CHECK(written().down(1).get(2, "a").at(2).get(2, "b").name() == "a stale read");
  CHECK(Told().at(1).set(1, "a").get(2, "a").get(2, "").may_be_lost());
  CHECK(written().finally().get(2, "a").name() == "a lost write");
  CHECK(written().get(2, "a").finally().get(2, "a").name() == "a lost write");
  CHECK_FALSE(written().at(2).get(2, "a").may_be_lost());
  Told late = written();  // an answer is still on its way when its node goes down
  late.ask(2, OperationKind::get).down(1).end(2, Outcome::ok, value_reply("b"));
  CHECK(late.get(2, "a").may_be_lost());
  Told confirmed_late = std::move(Told().at(1).set(1, "a"));
  confirmed_late.ask(1, OperationKind::set, "b").down(1).end(1, Outcome::ok);
  CHECK(confirmed_late.get(2, "a").may_be_lost());
}

TEST_CASE("register_history: a write that comes back, was refused, or was never made") {
  CHECK(Told().at(1).set(1, "a").set(2, "b").get(3, "b").get(3, "a").name() ==
        "a write that came back, or was done twice");
  CHECK(Told().set(1, "a", Outcome::error).get(2, "a").name() ==
        "a refused write that has happened");
  CHECK(Told().set(1, "abc").get(2, "ab").name() == "a value that nobody wrote");
  const std::string head(99, 'a');
  CHECK(Told()
            .set(1, head + "bc")
            .get(2, head + "xc")
            .history.check()
            .sentence.ends_with("differs from the written value at byte 99 of 101"));
}

TEST_CASE("register_history: a value of another key comes with its write") {
  const workload::Finding crossed = Told().set(2, "a").get(1, "a", "other").history.check();
  CHECK(crossed.name == "a value that nobody wrote");
  CHECK(crossed.sentence.ends_with("client 2's write to another key, k, at 1.000 ms"));
  CHECK(crossed.operations == std::vector<std::uint32_t>{1, 0});
  CHECK(Told().set(2, "a").get(1, "b", "other").history.check().operations.size() == 1);
  CHECK(Told().get(1, "a", "other").set(2, "a").history.check().operations.size() == 1);
}

TEST_CASE("register_history: one that is too hard to judge, is undecided and accuses nobody") {
  const auto told = [](std::uint64_t most_tries) {
    Told all;
    all.history = workload::RegisterHistory(most_tries);
    // Written twice: of values that are written once, it needs no search.
    all.ask(1, OperationKind::set, "a").ask(2, OperationKind::set, "b");
    all.ask(3, OperationKind::set, "a").end(1, Outcome::ok).end(2, Outcome::ok);
    all.end(3, Outcome::ok).get(4, "b").get(4, "a");
    const bool is_sound = all.sound();
    return std::pair(is_sound, all.history.check().is_undecided);
  };
  CHECK(told(workload::RegisterHistory::kMostTries) == std::pair(false, false));
  CHECK(told(0) == std::pair(true, true));
}

TEST_CASE("register_history: begun anew, nothing is left of the one before") {
  Told told;
  told.set(1, "a").get(2, "");
  CHECK_FALSE(told.sound());
  told.history.clear();
  told.begun = 0;
  CHECK(told.get(2, "").sound());
}

TEST_CASE("register_history: of several operations of one client, each has its own end") {
  const auto told = [](const std::string& found) {
    Told all;
    all.ask(1, OperationKind::set, "a", "", "k", 0).ask(1, OperationKind::set, "b", "", "k", 1);
    all.end(1, Outcome::ok, {}, 1).end(1, Outcome::error, {}, 0);  // the first has not happened
    return all.get(2, found).sound();
  };
  CHECK(told("b"));
  CHECK_FALSE(told("a"));
}

TEST_CASE("register_history: of several keys, a contradiction on any is told") {
  CHECK_FALSE(Told().set(1, "a").get(2, "a").get(3, "never", "other").sound());
}
