// quorate merge RESULTS... [--failures FOLDER] [--need-probes] [--junit FILE] [--sarif FILE]
#include <memory>

#include "sim/cli/commands.h"
#include "sim/sweep/commands.h"

namespace quorate::cli {

Command add_merge(CLI::App& app) {
  const auto options = std::make_shared<MergeArguments>();
  add_merge_options(*app.add_subcommand("merge", kMergeHelp), *options);
  return [options] { return run_merge(*options); };
}

}  // namespace quorate::cli
