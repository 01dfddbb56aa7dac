// quorate check FILE [--initial VALUE] [--memory-mib N]
#include "sim/cli/commands.h"
#include "sim/commands/cli.h"
#include "sim/commands/print_result.h"
#include "sim/history/check_history.h"
#include "sim/history/history_file.h"
#include "sim/history/history_line.h"

namespace quorate::cli {

namespace {

struct CheckArguments {
  std::string file;
  std::string initial = "null";
  std::uint64_t memory_mib = 512;
  bool json = false;
};

int run(const CheckArguments& options) {
  const std::string initial = typed_value(options.initial, "--initial");
  const reports::CheckResult result =
      check_history(read_history_file(options.file, initial), options.memory_mib);
  const bool is_written = print_result(result, options.json);
  if (!result.contradictions.empty()) return kViolated;
  return exit_code(result.is_decided() ? kFine : kUndecided, is_written);
}

}  // namespace

void add_check(Program& program) {
  Command& command = program.add("check", "Check a recorded history: is every key linearizable?");
  auto& options = command.arguments<CheckArguments>();
  command.add("FILE", &options.file, "the history in JSON Lines or EDN, or - for standard input")
      .required();
  command
      .add("--initial", &options.initial,
           "the value that every register begins with (default: null)")
      .value_name = "VALUE";
  command
      .add("--memory-mib", &options.memory_mib,
           "the most memory for the search, besides the history (default: 512)")
      .within(1, 1 << 20);
  command.add("--json", &options.json, "print one JSON object");
  command.footer =
      "One event per line, in the order in which they happened:\n"
      "  {\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"key\": \"k1\", \"value\": 3}\n"
      "  {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"key\": \"k1\", \"value\": 3}\n"
      "type: invoke, ok, fail (it did not happen), info (nobody knows). f: read, write, cas; the\n"
      "value of a cas is [from, to]; if it found another value, its ok has \"swapped\": false.\n"
      "f may also be incr or append; its ok has the sum or the length as \"result\".\n"
      "Jepsen's history.edn is read as it is. sim/docs/histories.md has the details.\n"
      "Exit codes: 0 linearizable, 1 not, 2 bad input, 4 undecided: it needs more memory, or\n"
      "no operation was answered.";
  command.action = [&options] { return run(options); };
}

}  // namespace quorate::cli
