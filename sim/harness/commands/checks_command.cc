// checks
#include <map>
#include <span>

#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/commands/commands.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

std::string listed(const sim::NodeKind& kind, std::span<const sim::About> checks) {
  std::map<std::string, sim::About> by_name;
  for (const sim::About& check : checks) by_name.emplace(check.name, check);
  sim::Scenario scenario;
  std::string text;
  for (const auto& [name, check] : by_name) {
    scenario.elects = check.leader == sim::kElectedLeader;
    std::string about;
    for (const std::string& part :
         {std::string(to_text(check.tier)), std::string(check.clause),
          check.leader == sim::kAnyLeader ? "" : "only " + kind.profile_name(scenario)})
      if (!part.empty()) about += (about.empty() ? " (" : ", ") + part;
    text += name + about + (about.empty() ? "\n" : ")\n") +
            reports::wrapped(check.sentence, 2, reports::kTextColumns);
  }
  return text;
}

}  // namespace

int run_checks(const sim::NodeKind& kind, const ChecksRequest& /*request*/) {
  std::string text = listed(kind, kind.checks());
  if (kind.is_trusted())
    text +=
        "\nA guarantee uses only disks, wires and clients; a diagnostic looks into the node.\n"
        "\nNodes of your own are checked for these:\n\n" +
        listed(kind, sim::black_box_checks());
  return exit_code(kFine, print(text));
}

void declare(Command& command, ChecksRequest& /*request*/, const sim::NodeKind& /*kind*/) {
  command.help = "List what every simulated run is checked for";
}

}  // namespace quorate::cli
