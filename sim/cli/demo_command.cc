// quorate demo [--writes N] [--followers N] [--delay-ack NAME=TIME] [--kill N] [--quorum RULE]
//              [--corrupt] [--rejoin]
// quorate demo --failover
#include <iostream>
#include <sstream>

#include "core/posix/posix_error.h"
#include "core/protocol/facts.h"
#include "reports/formats/json_report.h"
#include "sim/cli/commands.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/store/real/errors.h"
#include "sim/store/real/failover_demo.h"
#include "sim/store/real/lesson_demo.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

constexpr std::uint32_t kRejoinFollowers = 4;  // so that there is a quorum without the one

struct DemoArguments {
  DemoPlan plan;
  std::uint32_t followers = 0;  // 0: not given
  std::string delay_ack;
  std::string quorum = "followers_majority";
  bool failover = false;
  bool json = false;
};

// The output has come to nobody; the reason has been said.
struct NotPrinted {};

QuorumRule quorum_of(const std::string& word) {
  if (const auto rule = sim::from_text<QuorumRule>(word)) return *rule;
  const auto words = sim::words_of<QuorumRule>();
  throw BadInput("--quorum: there is no rule " + sim::reading::in_quotes(word) +
                 sim::reading::did_you_mean(word, words) +
                 " (rules: " + sim::reading::joined(words) + ")");
}

// "follower-2=500ms"
void read_delay(const std::string& text, DemoPlan& plan) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos)
    throw BadInput("--delay-ack: " + sim::reading::in_quotes(text) +
                   " is not a delay like follower-2=500ms");
  const std::string name = text.substr(0, equals);
  for (std::uint32_t n = 2; n <= plan.followers + 1; ++n)
    if (node_name(NodeId(n)) == name) plan.delayed = NodeId(n);
  if (plan.delayed.is_none())
    throw BadInput("--delay-ack: there is no " + sim::reading::in_quotes(name) +
                   " (follower-1 to follower-" + std::to_string(plan.followers) + ")");
  plan.delay = Duration(parse_duration_us(text.substr(equals + 1), "--delay-ack"));
  if (plan.delay > milliseconds(60'000)) throw BadInput("--delay-ack: must be at most a minute");
  if (plan.delayed.value() > plan.followers + 1 - plan.kill)
    throw BadInput("--delay-ack: " + name + " is one of the followers that --kill kills");
}

DemoPlan plan_of(const DemoArguments& options) {
  DemoPlan plan = options.plan;
  if (plan.rejoin) plan.followers = kRejoinFollowers;
  if (options.followers > 0) plan.followers = options.followers;
  plan.quorum = quorum_of(options.quorum);
  plan.interrupted = &interrupted();
  if (plan.kill > plan.followers)
    throw BadInput("--kill: there are only " + std::to_string(plan.followers) + " followers");
  if (plan.corrupt && plan.kill == plan.followers)
    throw BadInput("--corrupt: needs a follower that is not killed");
  if (!options.delay_ack.empty()) read_delay(options.delay_ack, plan);
  return plan;
}

std::string last_lines(const reports::DemoResult& result) {
  const std::string count = std::to_string(result.committed);
  std::string end = count + "/";
  if (result.failover)
    end += count + " confirmed writes are in every log\n" +
           lsn_text(Lsn(result.failover->cut_lsn)) + " of generation " +
           std::to_string(result.failover->old_generation) +
           ", which was never confirmed, is in no log";
  else
    end += std::to_string(result.writes.size()) + " records committed with quorum";
  return end + "\n\na similar run in the simulator: " + reports::shown_command(result.simulated) +
         "\n";
}

int run_demo(const DemoArguments& options) {
  const DemoPlan plan = plan_of(options);
  // Once is enough: it cleans up and ends at once. The second of an impatient shell must not keep
  // it from that.
  catch_interrupts(SecondInterrupt::is_nothing);
  const auto say = [&options](const std::string& text) {
    if (!options.json && !print(text + '\n')) throw NotPrinted();
  };
  try {
    const reports::DemoResult result =
        options.failover ? play_failover(plan.interrupted, say) : play_lesson(plan, say);
    bool is_written = true;
    if (options.json) {
      std::ostringstream out;
      reports::write_json(out, result);
      is_written = print(out.str());
    }
    if (!result.failure.empty()) {
      std::cerr << "quorate: demo: " << result.failure << '\n';
      return kViolated;
    }
    if (!options.json) is_written = print(last_lines(result));
    return exit_code(kFine, is_written);
  } catch (const Interrupted&) {
    return kInterrupted;
  } catch (const NotPrinted&) {
    return kNotWritten;
  } catch (const PosixError& error) {  // the machine refuses: no file, no process, no port
    throw BadInput(std::string("demo: ") + error.what());
  }
}

}  // namespace

void add_demo(Program& program) {
  Command& command =
      program.add("demo", "Run the lesson on quorums with real processes on loopback");
  auto& options = command.calls<DemoArguments>(run_demo);
  command.add("--writes", &options.plan.writes, "number of records to write (default: 5)")
      .within(1, 10'000);
  command
      .add("--followers", &options.followers, "number of followers (default: 2; 4 with --rejoin)")
      .within(1, 31);
  command.add("--delay-ack NAME=DURATION", &options.delay_ack,
              "delay the acks of one follower, as in follower-2=500ms");
  command.add("--kill", &options.plan.kill, "kill this many followers before the first write")
      .within(0, 31);
  command.add("--quorum RULE", &options.quorum,
              "followers_majority (the default): F / 2 + 1 of the F followers; "
              "majority_of_all: a majority of all nodes, including the leader");
  command.add("--corrupt", &options.plan.corrupt,
              "flip a bit of one record on its way to follower-1");
  command
      .add("--rejoin", &options.plan.rejoin,
           "stop the last follower, go on writing, and start it again")
      .excludes("--kill");
  for (Option& of_the_lesson : command.options) of_the_lesson.excludes("--failover");
  command.add("--failover", &options.failover,
              "let nodes elect their leader, and kill it in the middle of a write");
  command.add("--json", &options.json, "print one JSON object");
  command.footer =
      "A write waits up to 1000 ms for its quorum.\n"
      "No process, file or port is left behind.\n"
      "Exit codes: 0 success; 1 unexpected result; 2 bad input; 130 interrupted.";
}

}  // namespace quorate::cli
