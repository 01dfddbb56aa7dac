#include "sim/program/cluster/end_rules.h"

#include <doctest/doctest.h>

namespace quorate::sim::program::end_rules_test {

// A letter for each Ending: success, code 1, another code, killed, SIGPIPE, assertion, segfault.
// "." is ordinary, "V" a violation, "K" one that keeps ending, and "?" no verdict. An excuse has
// its first letter ("e": an error of the disk, "p": a lost process, "x": `restarts`).
std::string row_of(Owner owner, const Circumstances& now) {
  std::string row;
  for (int ending = 0; ending <= static_cast<int>(Ending::memory_fault); ++ending)
    row += ".VK?dsrnepxl"[static_cast<int>(judge_end({owner, static_cast<Ending>(ending)}, now))];
  return row;
}

TEST_CASE("ends: the table") {
  struct Row {
    Circumstances circumstances;
    std::string of_node, of_child, of_tool = "......V", of_test = ".VVVVVV";
  };
  // clang-format off
  for (const Row& row : std::initializer_list<Row>{
      {{},                                               "VVVVVVV", ".....VV"},
      {{.restarts = true},                               "xxxxVxV", ".....xV"},
      {{.had_disk_error = true},                         "eeeeVeV", ".....eV"},
      {{.has_lost_process = true},                       "ppppppV", ".....pV"},
      {{.may_be_removed = true},                         "rrrrVVV", ".....VV"},
      {{.is_newcomer = true},                            "nnVVVVV", ".....VV"},
      {{.is_stopping = true},                            ".ss.VVV", ".....VV"},
      {{.is_damaged = true},                             "ddddddd", ".....dd", "......d"},
      {{.may_need_more = true},                          "????V?V", ".....VV"},
      {{.is_disturbed = true},                           "VVVVVVV", ".....VV", "......V",
                                                         ".lllllV"},
      {{.restarts = true, .is_overdue = true},           "xKKKVKV", ".....KV"},
      {{.restarts = true, .is_overdue = true, .is_ok_exit = true},  "xxxxVKV", ".....KV"},
      {{.restarts = true, .is_overdue = true, .is_ok_exit = false}, "KKKKVKV", ".....KV"},
      {{.restarts = true, .may_need_more = true},        "x???V?V", ".....xV"},
      {{.is_newcomer = true, .is_overdue = true},        "KKVVVVV", ".....VV"},
      {{.is_stopping = true, .may_need_more = true},     ".ss.V?V", ".....VV"},
      {{.is_stopping = true, .had_disk_error = true},    ".ss.VeV", ".....eV"},
      {{.is_newcomer = true, .restarts = true},          "nnxxVxV", ".....xV"},
      {{false, true, true, true, true, false, true},     ".ss.VeV", ".....eV"}}) {
    // clang-format on
    CHECK(row_of(Owner::node, row.circumstances) == row.of_node);
    CHECK(row_of(Owner::child, row.circumstances) == row.of_child);
    for (const Owner tool : {Owner::client, Owner::action, Owner::check})
      CHECK(row_of(tool, row.circumstances) == row.of_tool);
    CHECK(row_of(Owner::test, row.circumstances) == row.of_test);
  }
}

}  // namespace quorate::sim::program::end_rules_test
