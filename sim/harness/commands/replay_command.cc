// replay FILE [--seed N] [--trace] [--history OUT] [--picture OUT] [--page OUT] [--gdb] [--json]
//             [--logs FOLDER] [--files FOLDER] [--exec COMMAND [--on NODE] [--at TIME]]
#include <algorithm>
#include <optional>

#include "core/base/parse_number.h"
#include "reports/page/run_diagram.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/debugger.h"
#include "sim/harness/commands/folder_in_progress.h"
#include "sim/harness/commands/inside_views.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/page_file.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/commands/trace_printer.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/run_page.h"
#include "sim/harness/fault/plan.h"
#include "sim/harness/run/runs.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

// "1204.5ms", "1.2s", "300us"
Time parse_instant(const std::string& option, const std::string& text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789."), text.size());
  const std::string unit = text.substr(end);
  const std::size_t places = unit == "s" ? 6 : unit == "ms" ? 3 : 0;
  const std::size_t point = std::min(text.find('.'), end);
  std::string fraction = text.substr(point, end - point).erase(0, 1);
  const bool is_exact = fraction.size() <= places && (places > 0 || unit == "us") && point > 0;
  fraction.resize(places, '0');
  const auto us = parse_number<std::int64_t>(text.substr(0, point) + fraction);
  if (!is_exact || !us)
    throw BadInput(option + ": " + sim::reading::in_quotes(text) +
                   " is not a time of the run, like 1204.5ms, 1.2s or 300us");
  return Time(*us);
}

sim::TimeWindow window_of(const ReplayRequest& request) {
  sim::TimeWindow window;
  if (!request.from.empty()) window.from = parse_instant("--from", request.from);
  if (!request.to.empty()) window.to = parse_instant("--to", request.to);
  if (window.from > window.to) throw BadInput("--from is later than --to");
  const bool has_view = request.trace || !(request.picture + request.page + request.logs).empty();
  if (!has_view && (!request.from.empty() || (!request.to.empty() && request.files.empty())))
    throw BadInput(
        "--from and --to narrow --trace, --picture, --page or --logs, and --to sets the time of "
        "--files; add one of them");
  return window;
}

std::vector<sim::Party> parties_of(const sim::Scenario& scenario, std::uint64_t seed) {
  sim::Plan plan;
  sim::draw_plan(scenario, seed, plan);
  std::vector<sim::Party> parties;
  for (sim::Party n = 1; n <= plan.world.nodes; ++n) parties.push_back(n);
  for (sim::Party n = 0; n < plan.clients; ++n) parties.push_back(sim::kFirstClient + n);
  return parties;
}

// Returns those of the parties that the option names.
std::vector<sim::Party> named_parties(const std::string& option,
                                      const std::vector<std::string>& wanted,
                                      const std::vector<sim::Party>& parties,
                                      const sim::Scenario& scenario) {
  std::vector<std::string> names;
  for (const sim::Party party : parties) names.push_back(sim::name_of(party, scenario));
  std::vector<sim::Party> named;
  for (const std::string& name : wanted) {
    const auto found = std::ranges::find(names, name);
    if (found == names.end())
      throw BadInput(option + ": this run has no " + sim::reading::in_quotes(name) + ", but " +
                     sim::reading::joined(sim::reading::Words(names.begin(), names.end())));
    named.push_back(parties.begin()[found - names.begin()]);
  }
  return named;
}

sim::TraceFilter filter_of(const ReplayRequest& request, const sim::Scenario& scenario,
                           std::uint64_t seed) {
  return {request.kinds, named_parties("--who", request.who, parties_of(scenario, seed), scenario),
          request.has_numbers};
}

int run_exec(const sim::NodeKind& sound, const ReplayRequest& request) {
  std::optional<Time> at;
  if (!request.at.empty()) at = parse_instant("--at", request.at);
  std::optional<WaitProgress> progress(/*is_reticent=*/true);
  const UnderTest tested(sound, request.run);
  progress.reset();
  const KeptReplay kept(tested.kind, tested.scenarios.front(), request.run);
  std::vector<sim::Party> parties = parties_of(kept.scenario, kept.seed);
  std::erase_if(parties, sim::is_client);
  if (!request.on.empty()) parties = named_parties("--on", request.on, parties, kept.scenario);
  sim::NodeSet nodes = 0;
  for (const sim::Party node : parties) nodes |= sim::bit(NodeId(node));
  progress.emplace(/*is_reticent=*/true);
  const sim::Inspection inspection = sim::run_command_in(
      {tested.kind, kept.scenario, kept.seed, request.goes_on}, request.exec, nodes, at);
  progress.reset();
  return print_inspection(inspection, kept.scenario);
}

// Writes --files and --logs, and returns false on failure. A run without a verdict has no end at
// which its files could be copied.
bool write_folders(const sim::InspectedRun& run, const ReplayRequest& request,
                   const sim::TimeWindow& window, const reports::ReplayResult& result) {
  if (!request.files.empty() && (!result.is_given_up() || window.to.us() < result.virtual_us)) {
    const FolderInProgress copy(request.files);
    sim::copy_files_of(run, request.files, window.to);
  }
  return request.logs.empty() || write_logs(run, window, request.logs);
}

}  // namespace

int run_replay(const sim::NodeKind& sound, const ReplayRequest& request) {
  const RunArguments& run = request.run;
  check_is_svg(request.picture);
  if (!request.history.empty()) {
    check_has_history(sound);
    warn_of_secrets(sound, "--history");
  }
  if (!request.exec.empty()) return run_exec(sound, request);
  const sim::TimeWindow window = request.gdb ? sim::TimeWindow() : window_of(request);
  if (!request.logs.empty()) make_folder("--logs", request.logs);
  std::optional<WaitProgress> progress(/*is_reticent=*/true);
  const UnderTest tested(sound, run);
  progress.reset();
  const KeptReplay kept(tested.kind, tested.scenarios.front(), run);
  const sim::Scenario& scenario = kept.scenario;
  const std::uint64_t seed = kept.seed;
  progress.emplace(/*is_reticent=*/true);
  if (request.gdb) progress.reset();
  if (request.gdb) return debug(tested.kind, scenario, seed, request.event, request.goes_on);
  std::optional<OutFile> page =
      page_file(request.page, {run.file, request.history, request.picture});
  std::optional<OutFile> history, picture;
  if (!request.history.empty())
    history.emplace(output::kHistory, request.history, std::vector{run.file});
  if (!request.picture.empty())
    picture.emplace(output::kPicture, request.picture, std::vector{run.file, request.history});
  const bool is_taken = std::ranges::any_of(
      std::array{request.page, request.history, request.picture}, takes_standard_output);
  TracePrinter printer(report_as(request.json, is_taken), request.details);
  sim::ReplayOptions how{.goes_on = request.goes_on,
                         .history = history.has_value(),
                         .filter = filter_of(request, scenario, seed),
                         .window = window};
  if (request.trace)
    how.on_line = [&](const std::string& line) {
      progress.reset();
      printer.add(line);
    };
  reports::ReplayResult result = sim::replay(tested.kind, scenario, seed, how);
  bool is_written =
      write_folders({tested.kind, scenario, seed, how.goes_on}, request, window, result);
  progress.reset();
  kept.add_to(result);
  if (tested.mistaken && result.violations.empty())
    result.unshown = {sim::run_one(sound, scenario, seed).digest == result.digest,
                      sim::command_that_shows_mistake(tested.kind)};
  if (history) {
    history->text() << result.history_lines;
    const bool is_closed = history->close();
    is_written = is_written && is_closed;
    if (is_closed && !history->is_standard_output()) result.history = request.history;
  }
  if (page && !how.goes_on)  // a fault that the first violation does not need may cause a later one
    add_why_to(result, tested.kind, scenario, /*is_reticent=*/request.json, sim::Deadline());
  reports::Page shown;
  if (page || picture) shown = sim::page_of(tested.kind, scenario, result, how.goes_on, window);
  if (picture) {
    reports::write_svg(picture->text(), reports::diagram_of(shown));
    is_written = picture->close() && is_written;
  }
  if (page) {
    if (write_page(*page, std::move(shown)))
      result.page = request.page;
    else
      is_written = false;
  }
  is_written = printer.finish(result) && is_written;
  if (result.is_given_up()) return kUndecided;
  return exit_code(result.violations.empty() ? kFine : kViolated, is_written);
}

void declare(Command& command, ReplayRequest& request, const sim::NodeKind& kind) {
  command.help = "Run one scenario with one seed and report what happened";
  add_run_arguments(command, kind, request.run);
  command.add("--go-on", &request.goes_on,
              "continue after a violated check, to see what follows from it (with --trace, "
              "--picture or --page)");
  command.group("Trace");
  const std::vector<std::string> kinds = sim::TraceFilter::known_kinds();
  command.add("--trace", &request.trace, "print the events of the run, one per line");
  command
      .add("--who NAME", &request.who,
           "trace only these nodes and clients, such as node-1,client-2")
      .comma_separated()
      .needs("--trace");
  command
      .add("--show KIND", &request.kinds,
           "trace only these kinds of event: " +
               sim::reading::joined(sim::reading::Words(kinds.begin(), kinds.end())) +
               " (default: usual)")
      .one_of(kinds)
      .comma_separated()
      .needs("--trace");
  command.add("--numbers", &request.has_numbers, "number the events of the trace").needs("--trace");
  command.add(
      "--from TIME", &request.from,
      "begin the trace, picture, page or logs at this time of the run, such as 1204.5ms or 1.2s");
  command.add("--to TIME", &request.to, "end the trace, picture, page or logs at this time");
  command.group("Output");
  command.add("--details", &request.details, kDetailsHelp);
  command.add("--json", &request.json, "print one JSON object");
  command.add("--page FILE", &request.page,
              "write the run as an interactive page to this HTML file");
  command.add("--history FILE", &request.history,
              "write the clients' requests and answers to this file, for `quorate check`");
  command.add("--picture FILE", &request.picture,
              "draw the run as a sequence diagram in this SVG file");
  command.add("--logs FOLDER", &request.logs,
              "write each node's output, with times and faults, to a file in this folder");
  command.group("Debugger");
  command.add("--gdb", &request.gdb, "run under gdb, and stop in the node's code at the violation")
      .excludes("--trace", "--history", "--picture", "--page", "--logs", "--json");
  command
      .add("--event", &request.event,
           "stop at this event instead; --trace --numbers shows the numbers")
      .within(1, 1e15)
      .needs("--gdb");
  command.footer = "Exit codes: 0 passed; 1 a check was violated; 2 bad input; 4 undecided.";
}

}  // namespace quorate::cli
