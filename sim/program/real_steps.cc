#include "sim/program/real_steps.h"

#include "reports/words.h"
#include "sim/fault/plan.h"
#include "sim/json/wording.h"
#include "sim/program/calls/table.h"
#include "sim/program/system/placeholders.h"

namespace quorate::sim::program {

namespace {

using Steps = std::vector<std::string>;

std::string ordinal(std::uint32_t number) {
  constexpr std::array kEndings{"th", "st", "nd", "rd"};
  return std::to_string(number) +
         kEndings[number % 10 > 3 || number % 100 / 10 == 1 ? 0 : number % 10];
}

std::string line_of(const SystemCommand& command) {
  std::string line;
  for (const std::string& word :
       filled_late(filled_late(command, "node", "NODE"), "id", "ID").words)
    line += (line.empty() ? "" : " ") + reports::shell_word(word);
  return line;
}

void add_starts(const System& system, Steps& to) {
  using Node = System::Node;
  for (Party node = 1; node <= system.nodes.size(); ++node)
    if (const Container* const container = system.container_of(node))
      to.push_back("give " + system.name_of(node) + " the image " + container->image->name);
  for (const auto& [verb, commands] :
       {std::pair("set up ", &Node::setup), {"start ", &Node::run}, {"run on ", &Node::init}})
    for (const Role& role : system.roles)
      for (const NodeId node : EachOf{role.founders})
        for (const SystemCommand& command : system.nodes[node.value() - 1].*commands)
          to.push_back(verb + system.name_of(node.value()) + ": " + line_of(command));
  for (const SystemCommand& command : system.last_init) to.push_back("run: " + line_of(command));
}

std::string clients_step(const System& system, const RealPlan& plan) {
  constexpr std::size_t kShown = 4;
  reading::Words first;
  for (const RecordedRun::Try& one : plan.recorded->tries)
    if (first.size() < kShown && std::ranges::count(first, one.words) == 0)
      first.push_back(one.words);
  const WorkloadSpec& load = plan.scenario.workload;
  std::string text =
      "start " + reports::counted(std::min(load.clients.max, system.max_clients), "client") + " (" +
      (system.speaks_resp() ? "RESP"
       : system.speaks_http ? "HTTP"
                            : line_of(system.client)) +
      ") with requests such as";
  for (const std::string_view words : first) text += " \"" + std::string(words) + '"';
  return text;
}

std::string moment_of(Anchor anchor) {
  std::string text;
  if (anchor.answers > 0)
    text = ", after " + reports::counted(anchor.answers, "answer") + " in all";
  if (!anchor.last)
    return text + (anchor.is_since_try
                       ? ", holding back its writes and syncs from the last request on"
                       : "");
  return text + ", right after its " + ordinal(count_in(anchor.calls, *anchor.last)) + ' ' +
         words_of(*anchor.last) + " since " +
         (anchor.is_since_try     ? "the last request began"
          : anchor.since > Time() ? "its previous fault"
                                  : "time 0") +
         (anchor.life > 1 ? " (after its " + ordinal(anchor.life) + " start)" : "");
}

std::string client_step(const PlannedFault& fault, const RecordedRun& recorded) {
  std::string text = (fault.kind == FaultKind::client_pause   ? "pause client-"
                      : fault.kind == FaultKind::client_crash ? "kill and cut off client-"
                                                              : "cut off client-") +
                     std::to_string(fault.client) + " for " +
                     std::to_string(fault.lasts.us() / 1000) + " ms";
  for (const RecordedRun::Try& one : recorded.tries)
    if (one.client == kFirstClient + fault.client - 1 && one.began < fault.at &&
        one.ended >= fault.at)
      text += ", after " +
              reports::counted(std::ranges::lower_bound(one.turns, fault.at) - one.turns.begin(),
                               "message") +
              " of \"" + one.words + '"';
  return text;
}

std::string write_back_words(const HarmedFiles& harmed) {
  std::set<std::string> patterns;
  std::string torn;
  for (const auto& [path, pages] : harmed) {
    patterns.insert(path_pattern(path));
    if (!pages.empty())
      torn += "; of " + path + " the drive has overwritten only " +
              reports::counted(pages.size(), "page") + " of 4 KiB, the first at byte " +
              reports::grouped(pages.front());
  }
  return "; by then ext4 has written back its journal and all files" +
         (harmed.empty()
              ? ""
              : " but " + reading::joined(reading::Words(patterns.begin(), patterns.end()))) +
         torn;
}

std::string refusal_words(const RecordedRun& recorded) {
  std::set<std::string> calls;
  for (const RecordedRun::Call& call : recorded.refusals) calls.insert(words_of(call.what));
  return "; ENOSPC is returned by " + reading::joined(reading::Words(calls.begin(), calls.end()));
}

std::string failure_words(const RecordedRun::FailedCall& call, bool keeps_cache) {
  const std::string next = "let the next " + words_of(call.what);
  if (call.result > 0) return next + " write only " + reports::counted(call.result, "byte");
  return next + (call.error == CallError::eio ? " fail with EIO" : " fail with ENOSPC") +
         (!call.what.is_sync() ? ""
          : keeps_cache        ? ", and lose its pages; do not reboot before the next start"
                               : ", and lose its pages; reboot before the next start");
}

// The steps that repeat the faults, by their times.
std::multimap<Time, std::string> fault_steps(const System& system, const RealPlan& plan) {
  std::multimap<Time, std::string> steps;
  Plan drawn;
  const Topology topology = topology_of(draw_plan(plan.scenario, plan.scenario.seed, drawn));
  for (std::size_t nth = 0; nth < drawn.faults.size(); ++nth) {
    const PlannedFault& fault = drawn.faults[nth];
    if (fault.kind == FaultKind::stall || fault.kind == FaultKind::damage_disk) continue;
    const auto anchor = std::ranges::find(plan.anchors, nth, &Anchor::fault);
    const std::string when =
        anchor != plan.anchors.end() && (anchor->last || anchor->answers > 0)
            ? moment_of(*anchor)
            : ", from " + reports::virtual_time(std::max<std::int64_t>(fault.at.us() - 1, 0)) +
                  " on";
    if (const auto failed = plan.failed_calls.find(nth); failed != plan.failed_calls.end()) {
      steps.emplace(fault.at, "on " + topology.name_of(fault.node) + when + ", " +
                                  failure_words(failed->second, fault.keeps_cache));
      continue;
    }
    if (fault.kind != FaultKind::crash) {
      steps.emplace(
          fault.at,
          (fault.client == 0 ? describe(fault, topology) : client_step(fault, *plan.recorded)) +
              when + (fault.kind == FaultKind::disk_full ? refusal_words(*plan.recorded) : ""));
      continue;
    }
    const std::string node = topology.name_of(fault.node);
    std::string text = (fault.kills ? "kill " : "cut the power of ") + node + when;
    if (const auto* const files =
            fault.kills ? nullptr : plan.unwritten_files(fault.node, fault.at))
      text += write_back_words(*files);
    steps.emplace(fault.at, text);
    if (fault.restart_after)
      steps.emplace(fault.at + *fault.restart_after,
                    "start " + (means_leader(fault.node) ? "that node" : node) + " again, " +
                        std::to_string(fault.restart_after->us() / 1000) + " ms after its end");
  }
  for (const RecordedRun::Change& change : plan.recorded->changes)
    if (change.kind == RecordedRun::Change::Kind::damage)
      steps.emplace(change.at, system.name_of(change.machine) + ' ' + change.damage.words);
  for (const RecordedRun::HeldCall& hold : plan.holds)
    steps.emplace(hold.at,
                  "on " + system.name_of(hold.node) + ", hold the " +
                      (hold.is_whole ? "process" : "thread") + " for about " +
                      reports::virtual_time(hold.lasts.us()) + " after " +
                      (plan.aiming == Aiming::loose
                           ? "every " + words_of(hold.what)
                           : "the " + ordinal(hold.nth) + ' ' + words_of(hold.what) + " from " +
                                 reports::virtual_time(hold.since.us()) + " on"));
  return steps;
}

}  // namespace

Steps steps_of(const System& system, const RealPlan& plan) {
  Steps steps;
  add_starts(system, steps);
  if (system.starts_early) {
    const std::vector<NodeId>& leaders = plan.recorded->first_leaders;
    steps.push_back(
        "wait until the system serves" +
        (leaders.empty() ? "" : " (here " + system.name_of(leaders.back().value()) + " leads)") +
        ", and sync all disks");
  }
  if (system.has_client) steps.push_back(clients_step(system, plan));
  for (const SystemCommand& test : system.tests) steps.push_back("run the test: " + line_of(test));
  for (auto& [at, step] : fault_steps(system, plan)) steps.push_back(std::move(step));
  if (system.has_client) steps.emplace_back("let the clients finish, and read their data back");
  if (system.finally) steps.push_back("run: " + line_of(*system.finally));
  return steps;
}

std::string words_of(const CallClass& call) {
  constexpr std::array kObjects{"", " of ", " to another node", " to a client"};
  return name_of_call(call.number) + "()" + kObjects[static_cast<std::size_t>(call.object)] +
         call.pattern;
}

std::string words_of(const System& system, const real::Miss& miss) {
  const std::string node = system.name_of(miss.node);
  if (!miss.awaited)
    return "the fault of " + node + " came after " + std::to_string(miss.made) + " of " +
           reports::counted(miss.wanted, "answer");
  return node + " did not make its " + ordinal(miss.made + 1) + ' ' + words_of(*miss.awaited) +
         (miss.instead ? "; its first other call was " + words_of(*miss.instead) : "");
}

}  // namespace quorate::sim::program
