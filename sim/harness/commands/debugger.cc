#include "sim/harness/commands/debugger.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "sim/harness/commands/cli.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/system/argv.h"
#include "sim/support/text/utf8.h"

namespace quorate::cli {

// gdb has a breakpoint here.
[[gnu::noinline, gnu::used]] void turn_is_next() { asm volatile(""); }

namespace {

// "3 120 -1": the descriptor of the file for the breakpoints, the event, and how many turns later.
constexpr const char* kTurnVariable = "QUORATE_DEBUG_TURN";

// Requires $file and $event. A kind of node may define `arrive`, which runs at the stop, and
// `leave`, which runs before the next start. The simulator's own signals must not stop it on the
// way.
constexpr const char* kGdbScript = R"(set confirm off
set print inferior-events off
set print thread-events off
set $turns_later = 0
define break_in
  pipe break *$arg0 | cat >/dev/null
end
define arrive
end
define leave
end
define go_to_turn
  delete
  leave
  eval "set environment QUORATE_DEBUG_TURN=%d %ld %ld", $file, $event, $turns_later
  pipe handle all nostop noprint pass | cat >/dev/null
  pipe break quorate::cli::turn_is_next | cat >/dev/null
  commands
    silent
  end
  run
  pipe handle SIGSEGV SIGABRT SIGBUS SIGFPE SIGILL stop print | cat >/dev/null
  eval "source /proc/self/fd/%d", $file
end
define move_by
  set $turns_later = $turns_later + $arg0
  go_to_turn
end
define earlier
  if $argc == 0
    move_by -1
  else
    move_by -$arg0
  end
end
document earlier
Make the run again, and stop one turn of a node earlier, or N turns: earlier [N]
end
define later
  if $argc == 0
    move_by 1
  else
    move_by $arg0
  end
end
document later
Make the run again, and stop one turn of a node later, or N turns: later [N]
end
echo `earlier [N]` and `later [N]` go to other turns.\n
go_to_turn
)";

// A step in which a node's code has run.
struct NodeTurn {
  std::uint64_t step = 0;
  sim::Party node = 0;
  std::uint64_t first_event = 0;
};

struct Turns {
  std::vector<NodeTurn> all;
  std::ptrdiff_t of_event = -1;  // none: the run has no such event, or no turn up to it
  sim::NodeSet named = 0;        // the nodes that the violated check names
};

// The turn of a client's event is the one that has sent what the client gets.
Turns turns_of(const sim::NodeKind& kind, const sim::Scenario& scenario, std::uint64_t seed,
               std::uint64_t wanted, bool goes_on) {
  using enum sim::RunEvent::Type;
  Turns turns;
  std::vector<std::ptrdiff_t> turn_of{-1};  // by event
  sim::RunOptions options{.goes_on = goes_on, .records_events = true};
  options.on_event = [&](const sim::RunEvent& event) {
    const bool is_of_code = event.is_of_node() && event.type != down && event.type != loss;
    const bool is_new = turns.all.empty() || turns.all.back().step != event.step ||
                        turns.all.back().node != event.party;
    if (is_of_code && is_new && event.step > 0)
      turns.all.push_back({event.step, event.party, event.number});
    const bool is_caused = !is_of_code && event.cause != 0 && event.cause < turn_of.size();
    turn_of.push_back(is_caused ? turn_of[event.cause] : std::ssize(turns.all) - 1);
  };
  if (const auto violated = sim::run_one(kind, scenario, seed, options).violated())
    turns.named = violated->nodes;
  if (wanted < turn_of.size() && !turns.all.empty())
    turns.of_event = std::max<std::ptrdiff_t>(turn_of[wanted], 0);
  return turns;
}

// Returns the last turn of a named node up to the event's turn, or else its first turn after that.
const NodeTurn& turn_of_named_node(const Turns& turns) {
  const auto is_named = [&turns](const NodeTurn& turn) {
    return sim::contains(turns.named, NodeId(turn.node));
  };
  const auto own = turns.all.begin() + turns.of_event;
  const auto earlier = std::find_if(std::reverse_iterator(own + 1), turns.all.rend(), is_named);
  if (earlier != turns.all.rend()) return *earlier;
  const auto later = std::find_if(own, turns.all.end(), is_named);
  return later != turns.all.end() ? *later : *own;
}

// A file without a name, which gdb and the programs that it starts inherit.
int inherited_file(const std::string& text) {
  const int file = ::memfd_create("quorate-gdb", 0);
  if (file < 0 || ::write(file, text.data(), text.size()) != std::ssize(text))
    throw BadInput(std::string("--gdb: no file for its commands: ") + std::strerror(errno));
  return file;
}

[[noreturn]] void become_gdb(std::uint64_t event) {
  const int script = inherited_file("set $file = " + std::to_string(inherited_file("")) +
                                    "\nset $event = " + std::to_string(event) + '\n' + kGdbScript);
  std::vector<std::string> words{"gdb", "-q", "-x", "/proc/self/fd/" + std::to_string(script),
                                 "--args"};
  std::ifstream own("/proc/self/cmdline");
  const std::size_t program = words.size();
  for (std::string word; std::getline(own, word, '\0');) words.push_back(word);
  words.at(program) = std::filesystem::read_symlink("/proc/self/exe");
  ::execvp("gdb", sim::argv_of(words).data());
  throw BadInput(std::string("--gdb: can't start gdb: ") + std::strerror(errno));
}

int run_up_to(const sim::NodeKind& kind, const sim::Scenario& scenario, std::uint64_t seed,
              bool goes_on, const NodeTurn& turn, int file) {
  sim::Runner runner(kind);
  bool is_running = runner.begin(scenario, seed, {.goes_on = goes_on});
  while (is_running && runner.world().happenings() + 1 < turn.step) is_running = runner.advance();
  const Time at = runner.world().next_at();
  std::cerr << "The turn of " << reports::printable(sim::name_of(turn.node, scenario)) << " at "
            << sim::ms_text(at.us()) << ", which begins with event " << turn.first_event << ".\n";
  const std::string breakpoints = runner.cluster().breakpoints(NodeId(turn.node));
  std::ofstream("/proc/self/fd/" + std::to_string(file))
      << "define leave\nend\n"
      << (breakpoints.empty() ? "echo Its code is not loaded yet (try `later`), or runs in a "
                                "process that gdb can't see, as with a sanitizer.\\n\n"
                              : breakpoints + "continue\narrive\n");
  turn_is_next();
  while (is_running) is_running = runner.advance();
  runner.end();
  const sim::RunResult result = runner.result();
  std::cerr << (result.violated() ? "VIOLATED: " + reports::printable(result.violated()->sentence)
                                  : "passed")
            << '\n';
  return result.violated() ? kViolated : kFine;
}

}  // namespace

int debug(const sim::NodeKind& kind, const sim::Scenario& scenario, std::uint64_t seed,
          std::uint64_t event, bool goes_on) {
  int file = -1;
  long later = 0;
  const char* const order = std::getenv(kTurnVariable);
  const bool is_under_gdb =
      order != nullptr && std::sscanf(order, "%d %" SCNu64 " %ld", &file, &event, &later) == 3;
  const bool is_at_violation = event == 0;
  if (is_at_violation) {
    const reports::ReplayResult result = sim::replay(kind, scenario, seed, {.goes_on = goes_on});
    if (result.is_given_up() && !result.reason.empty()) throw sim::CannotRun(result.reason);
    if (result.violations.empty())
      throw BadInput("--gdb: no check is violated in this run; say with --event where to stop");
    event = result.violations.front().event;
  }
  const Turns turns = turns_of(kind, scenario, seed, event, goes_on);
  if (turns.of_event < 0)
    throw BadInput("--gdb: no node has a turn for event " + std::to_string(event) +
                   "; `--trace --show all --numbers` lists the events");
  if (!is_under_gdb) become_gdb(is_at_violation ? turn_of_named_node(turns).first_event : event);
  const auto turn =
      std::clamp<std::ptrdiff_t>(turns.of_event + later, 0, std::ssize(turns.all) - 1);
  return run_up_to(kind, scenario, seed, goes_on, turns.all[static_cast<std::size_t>(turn)], file);
}

}  // namespace quorate::cli
