// quorate checks
#include <map>
#include <string>

#include "reports/words.h"
#include "sim/check/checker.h"
#include "sim/cli/commands.h"

namespace quorate::cli {

namespace {

int list_checks() {
  std::map<std::string, sim::About> by_name;
  for (const sim::About& check : sim::all_checks()) by_name.emplace(check.name, check);
  std::string text;
  for (const auto& [name, check] : by_name) {
    std::string about = check.clause[0] == 0 ? "" : std::string(", ") + check.clause;
    if ((check.kinds & sim::kFixedLeader) != 0) about += ", ack_quorum";
    if ((check.kinds & sim::kElectedLeader) != 0) about += ", replicated_log";
    if ((check.kinds & sim::kGuests) != 0) about += ", your replicas";
    text += name + " (" + about.substr(2) + ")\n" +
            reports::wrapped(check.sentence, 2, reports::kTextColumns);
  }
  return exit_code(kFine, print(text));
}

}  // namespace

Command add_checks(CLI::App& app) {
  app.add_subcommand("checks", "List what every simulated run is checked for");
  return list_checks;
}

}  // namespace quorate::cli
