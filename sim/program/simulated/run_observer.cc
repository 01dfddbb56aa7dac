#include "sim/program/simulated/run_observer.h"

#include "sim/program/output/command_kinds.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

RunObserver::RunObserver(KernelRun& run, RunTrace& trace, const Gaps& of_warm_up, bool lists_sites)
    : run_(run), trace_(trace) {
  take_over(of_warm_up);
  watches_calls = lists_sites || run.recorder != nullptr;
  watches_logs = run.system.has_log_lines();
  if (lists_sites) run.sites.list_all(run.system.starts_early ? world_.founders() : 0);
}

void RunObserver::watch_site(const PlannedFault& fault) {
  run_.sites.watch(fault);
  watches_calls = watches_calls || !fault.site.empty() || fault.kind == FaultKind::fail_call;
}

void RunObserver::node_starts(NodeId node) {
  serves_from_[node] = world_.now() + milliseconds(run_.system.failover_ms);
}

void RunObserver::sent(Party from, Party to, std::size_t size) {
  did(from, is_client(to) ? Moment::reply : Moment::ship);
  run_.events.transmitted(from, to);
  bytes_sent_ += size;
  if (!is_client(from)) run_.sites.has_sent(NodeId(from));
  if (!is_client(from) && is_client(to) && serves_from_[NodeId(from)] != Time::never())
    serves_from_[NodeId(from)] = world_.now();
  if (run_.recorder != nullptr) run_.recorder->sent(world_.now(), from, to);
}

void RunObserver::did(Party machine, Moment what) {
  if (is_client(machine)) return;
  if (what == Moment::truncation && world_.now() >= serves_from_[NodeId(machine)])
    has_shortened_file_ = true;
  if (what == Moment::truncation) may_have_lost_ |= bit(NodeId(machine));
  if (what == Moment::sync && contains(may_have_lost_, NodeId(machine))) {
    may_have_lost_ &= ~bit(NodeId(machine));
    world_.triggers().doubt_copies();
  }
  if (what != Moment::syncing)
    instants_.push_back(run_.in_world(run_.kernel.now()) + microseconds(1));
  if (world_.triggers().has_moments()) world_.moment(NodeId(machine), what);
}

void RunObserver::remember_files_of_tests(const Testbed& bed, Party machine, CommandId id) {
  if (id.kind != CommandKind::test || !bed.system.finally) return;
  for (const Party party : machines_of_tests_) {
    if (party != machine && id != kFinally) continue;
    const FileSystem& disk = run_.kernel.machines.at(party).disk;
    for (InodeId file = bed.first_new_file(party); file < disk.end(); ++file)
      if (disk.at(file).is_stored() && disk.at(file).links > 0)
        files_of_tests_.insert(disk.path_of(file));
  }
  if (id != kFinally) machines_of_tests_.insert(machine);
}

void RunObserver::file_not_found(const std::string& path) {
  if (files_of_tests_.contains(path)) missed_file_of_test_ = path;
}

void RunObserver::called(const Call& call, long number, long result) {
  is_last_caller_node_ = call.process.command.is_of_node();
  if (!is_last_caller_node_) {
    call.machine.stall.is_at_site = false;
    return;
  }
  run_.sites.called(call, number, result);
  if (run_.recorder != nullptr)
    run_.recorder->called({world_.now(), call.machine.party, class_of(call, number), result,
                           file_of(call, number), call.thread.id});
}

void RunObserver::held(Party machine, const Hold& hold) {
  if (!hold.code.empty() || !is_last_caller_node_) return;
  run_.sites.held(NodeId(machine));
  if (run_.recorder != nullptr) run_.recorder->held(microseconds(hold.for_us), hold.is_whole);
}

void RunObserver::exited(Party machine, const Exit& exit) {
  if (run_.recorder != nullptr) run_.recorder->exited(world_.now(), machine, exit);
  run_.events.exited(machine, exit);
}

void RunObserver::printed(Party machine, CommandId command, std::string_view process,
                          std::string_view line) {
  run_.events.printed(machine, command, process, line);
  if (run_.recorder != nullptr) run_.recorder->printed(machine, command, process, line);
  call_site->at_us = run_.in_world(run_.kernel.now()).us();  // a turn that prints much is no hang
  trace_.tell_of_output(machine, command, process, line);
}

}  // namespace quorate::sim::program
