// Generates sim/docs/probes.md from the table of sim/store/check/probes.cc.
#include <doctest/doctest.h>

#include <string>

#include "core/protocol/rules.h"
#include "sim/store/check/probes.h"
#include "sim/store/tests/generated_fixture.h"

using namespace quorate;
using namespace quorate::sim;

namespace probe_pages_test {
namespace {

std::string table_of(const char* title, bool of_acks, bool of_log) {
  std::string text = "\n## " + std::string(title) + "\n\n| probe | situation |\n|---|---|\n";
  for (std::size_t i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<ProbeId>(i);
    if (is_of(probe, Profile::ack_quorum) == of_acks &&
        is_of(probe, Profile::replicated_log) == of_log)
      text += "| `" + std::string(probe_name(probe)) + "` | " + std::string(probe_about(probe)) +
              " |\n";
  }
  return text;
}

std::string page() {
  return R"(# Probes

A probe is a situation that a test should reach: a sweep that never saw a torn tail says nothing
about torn tails. `replay` lists the probes that its run reached, and `sweep` reports those that no
run reached. Your own nodes report theirs with `Host::reached()`, and list them in
`Testing::probes`.

This page lists the probes of the built-in store. A scenario of the store can require them:

```json
"expect": {"reached": ["sometimes_torn_tail_recovered"]}
```
)" + table_of("In both profiles", true, true) +
         table_of("In `ack_quorum`: a fixed leader", true, false) +
         table_of("In `replicated_log`: an elected leader", false, true);
}

}  // namespace

TEST_CASE("probe_pages: the page of probes is up to date") {
  check_generated("sim/docs/probes.md", page());
}

}  // namespace probe_pages_test
