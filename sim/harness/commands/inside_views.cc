#include "sim/harness/commands/inside_views.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>

#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/fault/plan.h"
#include "sim/harness/run/runs.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::cli {

namespace {

// Returns a program's line with its tabs and a line feed, but with no other control characters.
std::string plain_line(const std::string& line) {
  std::string_view rest = line;
  if (rest.ends_with('\r')) rest.remove_suffix(1);
  std::string plain;
  for (std::size_t tab = 0; (tab = rest.find('\t')) != rest.npos; rest.remove_prefix(tab + 1))
    plain += reports::printable(rest.substr(0, tab)) + '\t';
  return plain + reports::printable(rest) + '\n';
}

class NodeLogs {
 public:
  NodeLogs(const sim::InspectedRun& run, const sim::TimeWindow& window)
      : run_(run), window_(window) {
    sim::Plan plan;
    sim::draw_plan(run.scenario, run.seed, plan);
    for (sim::Party node = 1; node <= plan.world.nodes; ++node) logs_[node] = "";
  }

  void add(const sim::RunEvent& event) {
    using enum sim::RunEvent::Type;
    if (!window_.has(event.at)) return;
    const auto line = [&event](const std::string& words) {
      return sim::time_column(event) + plain_line(words);
    };
    if (event.is_logged) {
      logs_[event.party] += line(event.printed);
    } else if (event.type == note && run_.kind.shares_process() && !event.words().empty()) {
      logs_[event.party] += line(event.words());  // linked nodes log by their notes
    } else if (event.type == down || (event.type == up && event.step > 0)) {
      logs_[event.party] += line("-- " + sim::event_words(event, run_.scenario));
    } else if (event.type == fault || event.type == violation) {
      for (auto& [party, log] : logs_)
        if (!sim::is_client(party)) log += line("-- " + sim::event_words(event, run_.scenario));
    }
  }

  bool write_to(const std::string& folder) const {
    std::map<std::string, const std::string*> by_path;
    for (const auto& [party, log] : logs_) {
      std::string name = sim::name_of(party, run_.scenario);
      std::ranges::replace(name, '/', '_');
      const std::string path = std::filesystem::path(folder) / (name + ".log");
      if (!may_replace(output::kLog, path)) return false;
      by_path[path] = &log;
    }
    return std::ranges::all_of(by_path, [](const auto& entry) {
      return write_output(output::kLog, entry.first, *entry.second);
    });
  }

 private:
  const sim::InspectedRun& run_;
  const sim::TimeWindow window_;
  std::map<sim::Party, std::string> logs_;
};

}  // namespace

int print_inspection(const sim::Inspection& inspection, const sim::Scenario& scenario) {
  const std::string moment = " at " + sim::ms_text(inspection.at.us()) +
                             (inspection.is_at_violation ? ", the moment of the violation" : "");
  int verdict = kFine;
  for (const sim::CommandOutcome& outcome : inspection.outcomes) {
    const std::string node = reports::printable(sim::name_of(outcome.node.value(), scenario));
    std::string text = "== " + node + moment + '\n';
    if (inspection.outcomes.size() == 1) std::cerr << std::exchange(text, {});
    for (const std::string& line : sim::split_lines(reports::without_colours(outcome.output)))
      text += plain_line(line);
    if (!print(text)) return kNotWritten;
    if (outcome.problem.empty()) continue;
    complain(node + ": " + reports::printable(outcome.problem));
    verdict = kViolated;
  }
  return verdict;
}

bool write_logs(const sim::InspectedRun& run, const sim::TimeWindow& window,
                const std::string& folder) {
  NodeLogs logs(run, window);
  const sim::RunResult result =
      sim::run_one(run.kind, run.scenario, run.seed,
                   {.goes_on = run.goes_on,
                    .records_events = true,
                    .on_event = [&logs](const sim::RunEvent& event) { logs.add(event); }});
  if (const sim::Violated* const violated = result.violated(); violated != nullptr && !run.goes_on)
    logs.add({.type = sim::RunEvent::Type::violation,
              .at = result.ended_at,
              .text = violated->sentence + " (" + violated->check + ')'});
  return logs.write_to(folder);
}

}  // namespace quorate::cli
