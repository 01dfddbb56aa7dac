// quorate stress [--kills N] [--followers N] [--clients N] [--leader-too] [--seed N]
//                [--allowance TIME] [--value-bytes N] [--redis-benchmark]
//                [--elected [--election RULE] [--snapshot-bytes N]]
#include <unistd.h>

#include <cstdlib>
#include <iostream>

#include "core/posix/posix_error.h"
#include "sim/cli/commands.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/print_result.h"
#include "sim/store/real/errors.h"
#include "sim/store/real/stress.h"

namespace quorate::cli {

namespace {

struct StressArguments {
  StressPlan plan;
  std::string election = "most_up_to_date";
  std::int64_t snapshot_bytes = static_cast<std::int64_t>(NodeConfig().snapshot_bytes.value());
  std::string seed = "1";
  std::string allowance = "500ms";
  bool redis_benchmark = false;
  bool json = false;
};

// The file of that program, as a shell would find it. Throws BadInput.
std::string on_the_path(const std::string& program) {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const std::string file = folder + "/" + program; ::access(file.c_str(), X_OK) == 0)
      return file;
  throw BadInput("--" + program + ": there is no " + program +
                 " on the PATH (Debian has it in redis-tools)");
}

StressPlan plan_of(const StressArguments& options) {
  StressPlan plan = options.plan;
  if (options.election == to_text(ElectionRule::adopt)) plan.election = ElectionRule::adopt;
  plan.snapshot_bytes = ByteCount(static_cast<std::uint64_t>(options.snapshot_bytes));
  if (plan.elects && options.redis_benchmark)
    throw BadInput("--redis-benchmark: writes to the leader of `ack_quorum`, not with --elected");
  plan.seed = parse_seed("--seed", options.seed);
  plan.allowance = Duration(parse_duration_us(options.allowance, "--allowance"));
  if (plan.allowance > milliseconds(60'000))
    throw BadInput("--allowance: must be at most a minute");
  if (options.redis_benchmark) plan.redis_benchmark = on_the_path("redis-benchmark");
  plan.interrupted = &interrupted();
  plan.progress = show_progress;
  return plan;
}

int run_stress(const StressArguments& options) {
  const StressPlan plan = plan_of(options);
  catch_interrupts(SecondInterrupt::is_nothing);  // the first one cleans up
  try {
    const reports::StressResult result = run(plan);
    end_progress();
    return exit_code(verdict_of(!result.failure.empty(), result.interrupted),
                     print_result(result, options.json));
  } catch (const Interrupted&) {
    end_progress();
    std::cerr << "quorate: stress: interrupted before anything was written\n";
    return kInterrupted;
  } catch (const ClusterError& error) {
    end_progress();
    std::cerr << "quorate: stress: " << error.what() << '\n';
    return kViolated;
  } catch (const PosixError& error) {  // the machine refuses: no file, no process, no port
    end_progress();
    throw BadInput(std::string("stress: ") + error.what());
  }
}

}  // namespace

void add_stress(Program& program) {
  Command& command = program.add(
      "stress",
      "Kill members of a real cluster under load, and check that no confirmed write is lost");
  auto& options = command.calls<StressArguments>(run_stress);
  command.add("--kills", &options.plan.kills, "number of kills (default: 100)").within(0, 100'000);
  command.add("--followers", &options.plan.followers, "number of followers (default: 2)")
      .within(1, 31);
  command
      .add("--clients", &options.plan.clients,
           "number of connections, each with one write in flight (default: 16)")
      .within(1, 1000);
  command
      .add("--value-bytes", &options.plan.value_bytes,
           "minimum size of a value; a snapshot holds 300 of them")
      .within(0, 10'000);
  command.add("--leader-too", &options.plan.leader_too, "make every fourth kill hit the leader");
  command.add("--elected", &options.plan.elects,
              "let the nodes elect their leader, and kill any of them; "
              "there is one node more than --followers");
  command
      .add("--election RULE", &options.election,
           "the election rule: most_up_to_date (default) or adopt")
      .one_of({"most_up_to_date", "adopt"})
      .needs("--elected");
  command
      .add("--snapshot-bytes", &options.snapshot_bytes,
           "take a snapshot each time the log has grown by this much (default: 4194304; "
           "0: never)")
      .within(0, 1'000'000'000)
      .needs("--elected");
  command.add("--seed N", &options.seed, "the seed of the kills (default: 1)");
  command.add("--allowance DURATION", &options.allowance,
              "how late an answer may be after its deadline of 1000 ms, since a busy machine "
              "delays processes (default: 500ms)");
  command.add("--redis-benchmark", &options.redis_benchmark, "also run redis-benchmark");
  command.add("--json", &options.json, "print one JSON object");
  command.footer =
      "Ctrl-C ends the kills; the writes up to then are checked.\n"
      "Nothing is left behind except, after a failure, the folder with the logs.\n"
      "Exit codes: 0 passed; 1 a check failed; 2 bad input;\n"
      "130 interrupted, with no failure so far.";
}

}  // namespace quorate::cli
