#include "core/base/tidy/checks.h"

#include <algorithm>
#include <optional>
#include <sstream>
#include <vector>

namespace quorate::tidy {

namespace {

using Prefixes = std::vector<std::string_view>;  // the beginnings of paths

struct Subsystem {
  std::string_view folder;
  Prefixes stands_on;  // what it may include of other subsystems, beside kForAll
  // Its folders, from the lowest floor up. Those of one floor do not include each other.
  std::vector<Prefixes> floors;
};

constexpr std::string_view kLoose = ".";  // the files directly in a subsystem's folder
const Prefixes kForAll{"core/base/", "core/wire/resp"};

// clang-format off
const std::vector<Subsystem> kSubsystems{
    {"core/", {},
     {{"base/"}, {"log/", "wire/resp"}, {"wire/"}, {"protocol/"}, {"env/"}, {"posix/"},
      {"replica/"}}},
    {"sim/support/", {},
     {{"text/"}, {"json/", "system/"}, {"endings/"}, {"workers/"}}},
    {"reports/", {"sim/support/"},
     {{"model/"}, {"text/"}, {"formats/"}, {"page/"}}},
    {"sim/harness/", {"sim/support/", "reports/"},
     {{"spec/"}, {"scenario/", "linear/", "world/"}, {"workload/"},
      {"history/", "fault/", "client/"}, {"check/"}, {"run/"}, {"explain/"}, {"saved/"},
      {"search/"}, {"commands/"}}},
    {"sim/swarms/", {"sim/support/", "sim/harness/"},
     {{kLoose}}},
    // It knows the world and its faults, but no workload, check or writer of reports.
    {"sim/linux/", {"sim/support/", "sim/harness/spec/", "sim/harness/world/",
                    "sim/harness/fault/"},
     {{"host/"}, {"image/"}, {"interface/", "cpu/"}, {"kernel/"}, {"calls/"}, {"scheduler/"}}},
    {"sim/store/", {"core/", "sim/support/", "reports/", "sim/harness/"},
     {{"nodes/"}, {"mistakes/"}, {"check/"}, {kLoose}, {"real/", "tests/"}}},
    {"sim/guest/", {"core/replica/", "sim/support/", "reports/", "sim/harness/", "sim/swarms/"},
     {{kLoose}, {"examples/"}}},
    {"sim/program/", {"sim/support/", "reports/", "sim/harness/", "sim/swarms/", "sim/linux/"},
     {{"system/"}, {"output/"}, {"machines/"}, {"clients/", "recorded/"},
      {"cluster/", "simulated/", "real/"}, {"preflight/"}, {kLoose}, {"reproduce/"}, {"tests/"}}},
    {"sim/suite/", {"sim/support/", "reports/", "sim/harness/", "sim/linux/", "sim/program/"},
     {{"frameworks/"}, {kLoose}, {"tests/"}}},
    {"sim/cli/", {"core/", "sim/support/", "reports/", "sim/harness/", "sim/linux/", "sim/store/",
                  "sim/program/", "sim/suite/"},
     {{kLoose}}},
};
// clang-format on

// Folders that only some of the floors above them may include.
struct Restriction {
  Prefixes folders;
  Prefixes users;
};

const std::vector<Restriction> kRestrictions{
    // No simulated code reaches the real clock, sockets or disk.
    {{"core/posix/"}, {"core/replica/serve", "sim/store/real/", "sim/cli/"}},
    // The test of a system and its backends meet only in sim/program/machines, and where a warm-up
    // writes data.
    {{"sim/program/clients/"},
     {"sim/program/cluster/", "sim/program/preflight/", "sim/program/tests/",
      "sim/program/simulated/testbed.cc", "sim/program/real/real_machines.cc"}},
    {{"sim/linux/cpu/", "sim/linux/kernel/", "sim/linux/calls/", "sim/linux/scheduler/"},
     {"sim/linux/", "sim/program/simulated", "sim/program/preflight/", "sim/program/program_kind",
      "sim/program/bench", "sim/program/reproduce/", "sim/program/tests/", "sim/suite/",
      "sim/cli/"}},
};

bool is_in(std::string_view path, const Prefixes& prefixes) {
  return std::ranges::any_of(prefixes, [&](auto prefix) { return path.starts_with(prefix); });
}

struct Floor {
  const Subsystem* subsystem;
  std::size_t rank;
  std::string_view folder;
  friend bool operator==(const Floor&, const Floor&) = default;
};

std::optional<Floor> floor_of(std::string_view path) {
  for (const Subsystem& subsystem : kSubsystems) {
    if (!path.starts_with(subsystem.folder)) continue;
    const std::string_view rest = path.substr(subsystem.folder.size());
    const bool is_loose = rest.find('/') == std::string_view::npos;
    for (std::size_t rank = 0; rank < subsystem.floors.size(); ++rank)
      for (const std::string_view folder : subsystem.floors[rank])
        if (is_loose ? folder == kLoose : rest.starts_with(folder))
          return Floor{&subsystem, rank, folder};
  }
  return {};
}

bool may_include(std::string_view from, std::string_view to) {
  const std::optional<Floor> mine = floor_of(from), theirs = floor_of(to);
  if (!mine || !theirs) return false;
  if (mine == theirs) return true;
  for (const Restriction& restriction : kRestrictions)
    if (is_in(to, restriction.folders) && !is_in(from, restriction.users)) return false;
  if (mine->subsystem == theirs->subsystem) return theirs->rank < mine->rank;
  return is_in(to, kForAll) || is_in(to, mine->subsystem->stands_on);
}

}  // namespace

Findings include_findings(std::string_view path, const std::string& text) {
  Findings findings;
  std::istringstream lines(code_of(text, Literals::keep));
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    std::erase_if(line, is_space);
    if (!line.starts_with("#include\"")) continue;
    const std::string to = line.substr(9, line.find('"', 9) - 9);
    // Users copy an example's folder, so its files name each other without a path.
    if (path.starts_with("sim/guest/examples/") && to.find('/') == std::string::npos) continue;
    if (!floor_of(to)) {
      findings.push_back(place(path, number) + "\"" + to +
                         "\" is not in a known folder; name it from the root: \"core/base/ids.h\"");
    } else if (!may_include(path, to)) {
      findings.push_back(place(path, number) + "includes \"" + to +
                         "\", which is no floor below it; move what is shared to a lower floor");
    }
  }
  return findings;
}

Findings kind_findings(std::string_view path, const std::string& text) {
  if (!is_in(path, {"sim/support/", "sim/harness/", "sim/swarms/"})) return {};
  Findings findings;
  const std::string code = code_of(text, Literals::blank_out);
  for (const std::string_view name : {"Store", "Guest", "Replica", "Testing", "Driver", "Rules",
                                      "Profile", "ack_quorum", "replicated_log"})
    if (const std::size_t at = code.find(name); at != std::string::npos)
      findings.push_back(place(path, line_of(code, at)) + "`" + std::string(name) +
                         "` belongs to one kind of node; let the harness ask its NodeKind");
  return findings;
}

}  // namespace quorate::tidy
