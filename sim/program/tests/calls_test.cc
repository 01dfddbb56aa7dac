// The table of system calls, as the manual and a sweep show it.
#include <map>
#include <set>

#include "sim/linux/calls/table.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

std::string page_of_calls() {
  std::map<std::string, std::string> partial;  // names, by their note
  std::string refused, complete;
  std::set<std::string> complete_names;
  for (long number = 0; number < kCallNumbers; ++number) {
    const CallRow* const found = row_of_call(number);
    if (found == nullptr) continue;
    const std::string name = name_of_call(number) + ' ';
    switch (found->support) {
      case CallRow::Support::complete: complete_names.insert(name); break;
      case CallRow::Support::with_gaps:
      case CallRow::Support::partial: partial[found->note] += name; break;
      case CallRow::Support::refused: refused += name; break;
    }
  }
  for (const std::string& name : complete_names) complete += name;
  std::string page = R"(# System calls

<!-- Generated from the table in sim/linux/calls; hacking.md says how. Do not edit. -->

These are the system calls that [programs](programs.md) can make on [the simulated
machine](machine.md). `sweep --details` names the partial and refused ones that yours have made.

A call that is not on this page, such as `ptrace` or `io_uring_setup`, fails with ENOSYS. A sweep
names it as a call that the simulator lacks, and likewise a missing flag of a partial call.

## Partial

| calls | difference from Linux |
|---|---|
)";
  for (const auto& [note, names] : partial) page += "| " + names + "| " + note + " |\n";
  return page +
         "\n## Refused\n\nThese fail with ENOSYS, as on a Linux that is older or was built " +
         "without them.\n\n" + reports::wrapped(refused, 0, 100) + "\n## Complete\n\n" +
         reports::wrapped(complete, 0, 100);
}

}  // namespace

TEST_CASE("calls: the page is generated from the table") {
  const std::string path = QUORATE_SOURCE_ROOT "/sim/docs/reference/calls.md";
  if (std::getenv("QUORATE_WRITE_PAGES") != nullptr) std::ofstream(path) << page_of_calls();
  CHECK_MESSAGE(Shell().text_of(path) == page_of_calls(),
                "stale: run QUORATE_WRITE_PAGES=1 meson test -C build --suite system "
                "sim/program/tests/calls");
}

// The programs of sim/linux/conformance also run on kernels that lack this call.
TEST_CASE("calls: fchmodat2 changes the mode of a file, but not that of a link") {
  Programs programs;
  programs.compile_main(R"(const int file = creat("f", 0600);
    symlink("f", "l");
    printf("%ld ", syscall(452, AT_FDCWD, "l", 0700, 0) + access("f", X_OK));
    printf("%ld ", syscall(452, file, "", 0600, AT_EMPTY_PATH) + access("f", X_OK));
    syscall(452, AT_FDCWD, "l", 0700, AT_SYMLINK_NOFOLLOW), printf("%m; ");
    syscall(452, AT_FDCWD, "f", 0700, 1), printf("%m");)");
  CHECK(programs.run("$Q run -- ./node") == 0);
  CHECK(programs.out == "0 -1 Operation not supported; Invalid argument");
}

TEST_CASE("calls: a sweep notes partial, refused and missing ones, and a violation does not") {
  Programs programs;
  programs.make_server(R"(
    if (open("began", O_CREAT | O_EXCL, 0644) < 0) return puts("bye"), 3;
    access("/sys/devices/system/cpu/cpu0/tsc_freq_khz", F_OK);
    syscall(100, 0), syscall(298, 0), syscall(101, 0), access("/sys/power", F_OK);)",
                       "");
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
  CHECK(programs.run("$Q sweep s.json --system system.json --seeds 1 --details") == 1);
  CHECK(programs.says("not at all:\n  /sys/power: is not there\n"));
  CHECK(programs.says("  perf_event_open: fails with ENOSYS\n"));
  CHECK(programs.says("\n  times: no CPU"));
  CHECK(programs.says("lacks them:\n  ptrace\n"));
  CHECK(programs.says("last output: bye\n"));
  CHECK(programs.out.find("ptrace") == programs.out.rfind("ptrace"));
}

}  // namespace quorate::sim::program
