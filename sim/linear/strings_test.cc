#include "sim/linear/strings.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

#include "core/base/mix.h"

using namespace quorate;
using namespace quorate::sim::linear;

namespace strings_test {
namespace {

// Value n is the digit n.
std::string_view digit(Value value) { return std::string_view("0123").substr(value, 1); }

// Of three clients, with any answers: many are wrong.
History small_history(std::uint64_t seed) {
  const auto below = [&seed](std::uint32_t bound) {
    seed = mix(seed + 1);
    return static_cast<std::uint32_t>(seed % bound);
  };
  constexpr OperationKind kKinds[] = {OperationKind::get, OperationKind::get, OperationKind::set,
                                      OperationKind::incr, OperationKind::append};
  History history;
  std::array<OpId, 3> open{kNone, kNone, kNone};
  for (int event = 0; event < 8; ++event) {
    OpId& op = open[below(3)];
    if (op == kNone) {
      op = history.begin({.kind = kKinds[below(5)], .value = 1});
      continue;
    }
    if (history.operations[op].kind == OperationKind::get)
      history.end_ok_read(op, below(3));
    else if (below(6) == 0)
      history.end_failed(op);
    else
      history.end_ok_update(op, 1 + below(2));
    op = kNone;
  }
  return history;
}

}  // namespace

TEST_CASE("strings: no likely order changes a verdict") {
  int linearizable = 0;
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    CAPTURE(seed);
    const History history = small_history(seed);
    const auto outcome = [&](const std::vector<OpId>& order) {
      return judge_string(history, history.events, {digit, order}, {.shrink_tries = 0}).outcome;
    };
    const Outcome searched = outcome({});
    linearizable += searched == Outcome::linearizable ? 1 : 0;
    std::vector<OpId> writes;
    for (OpId op = 0; op < history.operations.size(); ++op)
      if (history.operations[op].kind != OperationKind::get) writes.push_back(op);
    do {
      for (std::vector<OpId> order = writes; !order.empty(); order.pop_back())
        REQUIRE(outcome(order) == searched);
    } while (std::next_permutation(writes.begin(), writes.end()));
  }
  CHECK((linearizable > 25 && linearizable < 125));
}

TEST_CASE("strings: the right order needs no search") {
  History history;
  const OpId second = history.begin({.kind = OperationKind::incr, .value = 1});
  const OpId first = history.begin({.kind = OperationKind::incr, .value = 2});
  history.end_ok_read(history.begin({}), 2);
  history.end_ok_update(second, 3);
  const auto outcome = [&](const std::vector<OpId>& order) {
    return judge_string(history, history.events, {digit, order}, {.tries = 0}).outcome;
  };
  CHECK(outcome({first, second}) == Outcome::linearizable);
  CHECK(outcome({second, first}) == Outcome::undecided);
}

}  // namespace strings_test
