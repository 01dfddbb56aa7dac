// Generates scenarios/probes.md from the table of sim/check/probes.cc.
#include <doctest/doctest.h>

#include <string>

#include "core/protocol/rules.h"
#include "sim/check/probes.h"
#include "sim/scenario/generated_fixture.h"

using namespace quorate;
using namespace quorate::sim;

namespace probe_pages_test {
namespace {

std::string table_of(const char* title, bool of_acks, bool of_log) {
  std::string text = "\n## " + std::string(title) + "\n\n| probe | what has come up |\n|---|---|\n";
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
  return R"(# Probes: what has a run met?

A sweep that finds no violation says little if it never saw a damaged record. A probe is a situation
that a test should meet. `quorate replay` lists the probes that its run reached, `quorate sweep`
those that no run reached, and a scenario can demand them:

```json
"expect": {"reached": ["sometimes_torn_tail_recovered"]}
```
)" + table_of("In both profiles", true, true) +
         table_of("In `ack_quorum`: a fixed leader", true, false) +
         table_of("In `replicated_log`: an elected leader", false, true);
}

}  // namespace

TEST_CASE("probe_pages: the page of probes is up to date") {
  check_generated("scenarios/probes.md", page());
}

}  // namespace probe_pages_test
