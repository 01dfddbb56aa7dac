#include "sim/program/reproduce/real_steps.h"

#include "sim/harness/fault/plan.h"
#include "sim/linux/calls/table.h"
#include "sim/program/reproduce/request_steps.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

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
       filled_late(filled_late(filled_late(command, "node", "NODE"), "server", "HOST:PORT"), "id",
                   "ID")
           .words)
    line += (line.empty() ? "" : " ") + reports::shell_word(word);
  return line;
}

void add_starts(const System& system, Steps& to) {
  using Node = System::Node;
  if (system.project) {
    to.push_back("give each machine its own copy of " + system.project->folder +
                 ", and start all commands there");
    for (const std::string& path : system.project->hidden)
      to.push_back("remove " + path + " on each machine");
  }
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

std::string http_words(const System::Node& node) {
  const auto words = [](const HttpRequest& request) {
    return as_in_system_file(request.method + " http://" + request.authority + request.target +
                             (request.body.empty() ? "" : ' ' + request.body));
  };
  return "a write is " + words(node.http_write) + ", and a read is " + words(node.http_read);
}

std::string clients_step(const System& system, const RealPlan& plan) {
  const WorkloadSpec& load = plan.scenario.workload;
  const System::Node& first = system.nodes[first_of(system.asked_role().nodes).value() - 1];
  return "start " + reports::counted(std::min(load.clients.max, system.max_clients), "client") +
         ": " +
         (system.speaks_resp() ? "RESP, at " + to_text(first.server)
          : system.speaks_http()
              ? http_words(first)
              : line_of(system.client_program().command) + ", which reads each request as a line");
}

bool is_within_try(const RecordedRun& recorded, Time at) {
  return std::ranges::any_of(recorded.tries, [at](const RecordedRun::Try& one) {
    return one.began <= at && at <= one.answered_at();
  });
}

// Requires that there is one.
std::string last_call_words(const FileCalls& calls) {
  return "its " + ordinal(static_cast<std::uint32_t>(std::ranges::count(calls, calls.back()))) +
         ' ' + words_of(calls.back());
}

// Its place among the requests is that of its step.
std::string moment_of(const Anchor& anchor) {
  if (anchor.follows_answer) return ", before its next write or sync";
  if (anchor.calls.empty())
    return anchor.is_since_try ? ", holding back its writes and syncs from the last request on"
                               : "";
  return ", right after " + last_call_words(anchor.calls) + " since " +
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
  for (const auto& [path, pages, grown_to, appended] : harmed) {
    patterns.insert(path_pattern(path));
    if (grown_to > 0)
      torn += "; " + path + " has grown to " + reports::counted(grown_to, "byte") +
              " on the disk, with data in " + reports::counted(appended.size(), "new page");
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
        anchor != plan.anchors.end() && (!anchor->calls.empty() || anchor->answers > 0)
            ? moment_of(*anchor)
            : ", from " + reports::virtual_time(std::max<std::int64_t>(fault.at.us() - 1, 0)) +
                  " on";
    if (const auto failed = plan.failed_calls.find(nth); failed != plan.failed_calls.end()) {
      const bool names_call =
          anchor != plan.anchors.end() && !anchor->calls.empty() && !anchor->follows_answer;
      const bool is_in_request = !names_call && is_within_try(*plan.recorded, failed->second.at);
      steps.emplace(fault.at, "on " + topology.name_of(fault.node) +
                                  (is_in_request ? ", before it works on the last request" : when) +
                                  ", " + failure_words(failed->second, fault.keeps_cache));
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

// Those that no crash has caused, such as an operator's after an error of the disk.
void add_further_restarts(const PlainRun& run, const RealPlan& plan,
                          std::multimap<Time, std::string>& to) {
  using Life = RecordedRun::Life;
  const RecordedRun& recorded = run.recorded;
  for (auto life = recorded.lives.begin(); life != recorded.lives.end(); ++life) {
    const auto next = std::ranges::find(life + 1, recorded.lives.end(), life->node, &Life::node);
    const auto has_ended_it = [&](const Anchor& anchor) {
      // A planned fault comes just after its anchor.
      return (anchor.at == life->ended || anchor.at + microseconds(1) == life->ended) &&
             plan.scenario.faults[anchor.fault].fault == FaultKind::crash;
    };
    if (next == recorded.lives.end() || std::ranges::any_of(plan.anchors, has_ended_it)) continue;
    const std::string node = run.system.name_of(life->node);
    to.emplace(next->began + microseconds(life->ending == Life::Ending::stop ? 1 : 0),
               (life->ending == Life::Ending::kill ? "kill " + node + "; then "
                                                   : "when " + node + " has ended, ") +
                   (recorded.power_loss_after(*life) != nullptr ? "cut its power, and " : "") +
                   "start it again");
  }
}

// A real run leaves them out. One may have the very time of a crash, whose steps come first.
void add_failed_opens(const System& system, const RealPlan& plan,
                      std::multimap<Time, std::string>& to) {
  for (const RecordedRun::FailedCall& call : plan.recorded->failed_calls)
    if (!call.what.is_on_file())
      to.emplace(call.at + microseconds(1), "on " + system.name_of(call.node) + ", let " +
                                                name_of_call(call.what.number) + "() of " +
                                                call.file + " fail with " +
                                                (call.error == CallError::eio ? "EIO" : "ENOSPC") +
                                                " (skipped in the real run)");
}

}  // namespace

Steps steps_of(const PlainRun& run, const RealPlan& plan) {
  const System& system = run.system;
  Steps steps;
  add_starts(system, steps);
  if (system.start_apart_ms > 0)
    steps.push_back("after the first start of each node, wait " +
                    reports::grouped(system.start_apart_ms) + " ms before the next");
  for (Party node = 1; node <= system.nodes.size(); ++node)
    if (const std::optional<SystemCommand>& ready = system.nodes[node - 1].ready)
      steps.push_back("repeat on " + system.name_of(node) +
                      " until it succeeds, now and when the faults are over: " + line_of(*ready));
  if (system.starts_early) {
    const std::vector<NodeId>& leaders = run.recorded.first_leaders;
    steps.push_back(
        "wait until the system serves" +
        (leaders.empty() ? "" : " (here " + system.name_of(leaders.back().value()) + " leads)") +
        (system.first_data.keys > 0 ? ", write " + system.first_data.words() : "") +
        ", and sync all disks");
  }
  if (std::ranges::contains(run.scenario.faults, FaultKind::upgrade, &FaultEntry::fault))
    for (Party node = 1; node <= system.nodes.size(); ++node)
      for (const SystemCommand& command : system.nodes[node - 1].upgraded_run)
        steps.push_back("note that after its upgrade " + system.name_of(node) +
                        " starts as: " + line_of(command));
  if (system.has_client()) steps.push_back(clients_step(system, plan));
  for (const SystemCommand& test : system.tests) steps.push_back("run the test: " + line_of(test));
  std::multimap<Time, std::string> timed = fault_steps(system, plan);
  add_failed_opens(system, plan, timed);
  timed.erase(timed.upper_bound(run.result.ended_at), timed.end());
  add_further_restarts(run, plan, timed);
  timed.merge(request_steps(run));
  for (auto step = timed.begin(); step != timed.end();) {
    const auto other =
        std::find_if(step, timed.end(), [&](auto& one) { return one.second != step->second; });
    const auto times = std::distance(step, other);
    steps.push_back(step->second + (times > 1 ? " (" + std::to_string(times) + " times)" : ""));
    step = other;
  }
  if (system.has_client() && !plan.paces_clients)
    steps.emplace_back("let the clients go on with such requests, at their own pace");
  if (system.finally) steps.push_back("run: " + line_of(*system.finally));
  return steps;
}

std::vector<std::string> fallbacks_of(const System& system, const RealPlan& plan,
                                      const real::Course& course) {
  std::vector<std::string> all;
  for (const auto& [nth, node, made, nearest] : course.arrivals) {
    const Anchor& anchor = plan.anchors[nth];
    const FileCalls& wanted = anchor.calls;
    if (wanted.empty() ||
        std::ranges::count(made, wanted.back()) == std::ranges::count(wanted, wanted.back()))
      continue;
    all.push_back("the " + std::string(row_of(plan.scenario.faults[anchor.fault].fault).word) +
                  " of " + system.name_of(node) + " came " +
                  (made.empty() ? "before its first call" : "after " + last_call_words(made)) +
                  ", and not after " + last_call_words(wanted));
  }
  return all;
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
