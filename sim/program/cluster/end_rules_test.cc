#include "sim/program/cluster/end_rules.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::end_rules_test {

// A letter for each Ending: success, code 1, another code, killed, SIGPIPE, assertion, segfault.
// "." is ordinary, "V" a violation, and an excuse has its first letter ("e": an error of the disk,
// "x": `restarts`).
std::string row_of(Owner owner, const Circumstances& node) {
  std::string row;
  for (int ending = 0; ending <= static_cast<int>(Ending::memory_fault); ++ending)
    row += ".Vdsrnex"[static_cast<int>(judge_end({owner, static_cast<Ending>(ending)}, node))];
  return row;
}

TEST_CASE("ends: the table") {
  struct Row {
    Circumstances circumstances;
    std::string of_node, of_child, of_tool;
  };
  // clang-format off
  for (const Row& row : std::initializer_list<Row>{
      {{},                                            "VVVVVVV", ".....VV", "......V"},
      {{.restarts = true},                            "xxxxVxV", ".....xV", "......V"},
      {{.had_disk_error = true},                      "eeeeVeV", ".....eV", "......V"},
      {{.may_be_removed = true},                      "rrrrVrV", ".....rV", "......V"},
      {{.is_newcomer = true},                         "nnVVVVV", ".....VV", "......V"},
      {{.is_stopping = true},                         ".ss.VVV", ".....VV", "......V"},
      {{.is_damaged = true},                          "ddddddd", ".....dd", "......d"},
      {{.is_stopping = true, .had_disk_error = true}, ".ss.VeV", ".....eV", "......V"},
      {{.is_newcomer = true, .restarts = true},       "nnxxVxV", ".....xV", "......V"},
      {{false, true, true, true, true, true},         ".ss.VrV", ".....rV", "......V"}}) {
    // clang-format on
    CHECK(row_of(Owner::node, row.circumstances) == row.of_node);
    CHECK(row_of(Owner::child, row.circumstances) == row.of_child);
    CHECK(row_of(Owner::client, row.circumstances) == row.of_tool);
  }
}

}  // namespace quorate::sim::program::end_rules_test
