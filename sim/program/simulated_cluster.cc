#include "sim/program/simulated_cluster.h"

#include <filesystem>

#include "reports/model/result.h"
#include "reports/model/warning.h"
#include "sim/harness/check/always_alive.h"
#include "sim/harness/fault/site_faults.h"
#include "sim/harness/run/run_again.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/scheduler/breakpoints.h"
#include "sim/linux/scheduler/runtimes.h"
#include "sim/linux/scheduler/scheduler.h"
#include "sim/program/simulated/differences.h"
#include "sim/program/simulated/disk_export.h"
#include "sim/program/simulated/leftovers.h"
#include "sim/program/simulated/log_paths.h"
#include "sim/program/simulated/users_command.h"
#include "sim/program/simulated/waits.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// To parse, sum and copy this many bytes of a message costs a program about as much as one call.
constexpr std::uint64_t kBytesPerCall = 256;

void add_programs_without_table(const Kernel& kernel, reports::Observations& to) {
  for (const auto& [party, machine] : kernel.machines)
    for (const auto& [pid, process] : machine.processes)
      if (lacks_go_table(machine, process))
        to[{Observation::Kind::remark,
            reading::shown(without_folder(process.program), 60) +
                " has no function table of Go 1.18 or later, so its stacks, sites and holds are "
                "coarser"}] = 1;
}

// Why a client is refused at that address. Empty if the cause is not known.
std::string wrong_address(Kernel& kernel, const Endpoint& asked) {
  const Party meant = machine_at(asked.ip, kernel.network.nodes);
  std::string why;
  for (auto& [node, machine] : kernel.machines) {
    if (is_client(node) || (meant != 0 && node != meant)) continue;
    std::string places;
    for (auto& [number, file] : machine.files) {
      const auto* const end = file.as<SocketEnd>();
      if (end == nullptr) continue;
      const Socket& socket = kernel.network[end->socket];
      if (socket.state != Socket::State::listening || socket.is_unix) continue;
      const bool is_reachable = meant != 0 || kernel.network.shares_localhost;
      if (is_reachable && socket.local.port == asked.port &&
          (socket.local.ip == asked.ip || socket.local.ip == Ip::any))
        return {};  // it has only started late
      places += (places.empty() ? "" : " and ") + to_text(socket.local);
    }
    if (places.empty() && kernel.network.shares_localhost) return {};  // it may still be starting
    if (!places.empty() && why.empty())
      why = machine.name + " listens on " + places + ", but the client asks " + to_text(asked);
  }
  return why;
}

}  // namespace

Machines& SimulatedCluster::make_machines(MachineEvents& events) {
  simulated_.reset();
  copies_ = {};
  const std::uint64_t seed = run().plan->world.seed - run().scenario->salt;
  const std::int64_t number = warm_up_for(*run().scenario, seed);
  WarmUps& warm_ups = warm_ups_(run());
  const WarmUps::Chosen chosen =
      number == kWarmUpWithData ? warm_ups.choose_with_data(run().scenario->offers.most_value_bytes)
                                : warm_ups.choose(number);
  bed_ = &chosen.testbed;
  remark_on_warm_up_ = chosen.remark;
  simulated_ = std::make_unique<SimulatedMachines>(*bed_, run(), events, run_recorder_,
                                                   options_.traces_calls);
  if (std::ranges::contains(run().plan->faults, FaultKind::strand, &PlannedFault::kind))
    for (const NodeId node : EachOf{run().world->nodes()})
      copies_.add_node(simulated_->kernel().machines.at(node.value()).disk);
  if (run_recorder_ != nullptr) {
    *run_recorder_ = {};
    run_recorder_->warmed_up(bed_->warm_up(), bed_->system);
  }
  if (run().attempt == 0) {
    counting_loops_.clear();
    for (auto& [name, cost] : program_costs()) cost = {};
  }
  simulated_->kernel().counting_loops.insert(counting_loops_.begin(), counting_loops_.end());
  return *simulated_;
}

void SimulatedCluster::happened(const Happening& happening) try {
  ProgramCluster::happened(happening);
} catch (const CountingLoop& loop) {
  counting_loops_[loop.slice] = loop.address;
  throw RunAgain();
}

void SimulatedCluster::forked() {
  claim_processor();
  Mirror::unshare_all();
  for (auto& [party, machine] : simulated_->kernel().machines)
    for (auto& [pid, process] : machine.processes)
      if (process.space) process.space->map_shared_again();
}

// ---- faults

Servers::Copy SimulatedCluster::holds(const World& /*world*/, NodeId node,
                                      std::string_view bytes) const {
  return copies_.on(simulated_->kernel().machines.at(node.value()).disk, bytes);
}

// ---- reports

void SimulatedCluster::add_unused_parts_of_disks(std::vector<std::string>& to) const {
  // Snapshots may have been taken nevertheless: etcd writes each straight into a new file.
  if (!simulated_->observer().has_shortened_file())
    to.emplace_back(
        "the removal of old logs and snapshots: no file was renamed, removed or shortened while "
        "its node served; lower the thresholds of snapshots and compaction, or raise max_writes");
  const auto has_mapped_data = [](const auto& entry) {
    return entry.second.starts > 1 && entry.second.disk.has_mirrors();
  };
  if (!simulated_->disks().has_read_data() &&
      std::ranges::none_of(simulated_->kernel().machines, has_mapped_data))
    to.emplace_back("recovery: no node has read its files after a restart");
}

void SimulatedCluster::add_sites(Coverage& to) const {
  const SiteWatcher& watcher = simulated_->run().sites;
  if (watcher.is_awaiting(run().scenario->faults.size()))
    to.observations[{Observation::Kind::remark, "no call has met the site of a listed fault"}] = 1;
  if (run().lists_sites) to.sites = watcher.sites();
  for (const RandomFault& spec : run().scenario->random_faults.faults) {
    if (spec.site_percent == 0 || spec.chance_percent == 0) continue;
    for (const Site* const site : sites_for(spec, *run().scenario))
      to.observations[{.kind = Observation::Kind::site,
                       .text = site->name,
                       .fault = std::string(row_of(spec.fault).word)}] =
          watcher.hits().count({spec.fault, site->name});
  }
}

void SimulatedCluster::add_coverage(Coverage& to) const {
  InstalledFile::require_unchanged();
  ProgramCluster::add_coverage(to);
  add_unused_parts_of_disks(to.not_looked_at);
  add_log_paths(system(), simulated_->kernel(), to.observations);
  const Endpoint& refusal = simulated_->observer().last_refusal();
  if (!has_node_answered() && refusal.is_set()) {
    if (std::string why = wrong_address(simulated_->kernel(), refusal); !why.empty()) {
      to.observations[{Observation::Kind::remark, why}] = 1;
      warn(to.observations, reports::WarningName::wrong_address, std::move(why));
    }
  }
  for (const auto& [machine, port] : simulated_->kernel().network.refused_ports)
    if (!is_client(machine))
      warn(to.observations, reports::WarningName::refused_bind,
           host_name_of(machine, run().world->roles()) + " can't bind to port " +
               std::to_string(port) +
               " without SO_REUSEADDR: a closed connection keeps it for 60 s");
  // Faults would vary the names, and so repeat the warning.
  if (run().plan->faults.empty() && !drill_of(*run().scenario))
    if (std::string words = words_on_leftovers(*bed_, simulated_->kernel()); !words.empty())
      warn(to.observations, reports::WarningName::leftover_data, std::move(words));
  if (run_recorder_ != nullptr)
    run_recorder_->recorded.changed_paths = changed_host_paths(simulated_->kernel());
  simulated_->observer().gaps().add_to(to.observations);
  if (const std::string& path = simulated_->observer().missed_file_of_test(); !path.empty())
    to.observations[{Observation::Kind::remark,
                     "`finally` has looked for " + reading::shown(path, 200) +
                         ", which a copy of `test` has written on another machine; only {shared} "
                         "is the same folder for both"}] = 1;
  if (simulated_->kernel().missed_holds > 0)
    to.observations[{Observation::Kind::remark, "no thread has reached a listed hold"}] = 1;
  for (const auto& [party, machine] : simulated_->kernel().machines)
    if (restarts_python_slowly(machine))
      to.observations[{Observation::Kind::remark,
                       "Python has restarted without its checkpoint, which is slow; that needs "
                       "version 3.11 to 3.14, and a command without a shell or $VARIABLE"}] = 1;
  add_programs_without_table(simulated_->kernel(), to.observations);
  if (!remark_on_warm_up_.empty())
    to.observations[{Observation::Kind::remark, remark_on_warm_up_}] = 1;
  to.costs = program_costs();
  to.work = work_in(simulated_->kernel()) + simulated_->kernel().work_of_starts +
            simulated_->observer().bytes_sent() / kBytesPerCall;
  add_sites(to);
  if (run().lists_build_ids) to.build_ids = bed_->build_ids(simulated_->kernel());
}

FailureDetails SimulatedCluster::failure_details() const {
  FailureDetails found;
  if (const auto& trail = simulated_->trace().trail()) trail->add_to(found);
  found.holds = simulated_->kernel().named_holds;
  found.has_lossy_datagrams = simulated_->links().has_lossy_datagrams();
  if (const FirstData& data = bed_->warm_up().data; data.keys > 0) found.first_data = data.words();
  if (has_stuck_nodes())
    add_waits(*simulated_, output(), checker().verdict().violated()->nodes, found);
  return found;
}

// If `client` finds a port closed, the report says so in its own words.
reports::Differences SimulatedCluster::differences() const {
  const auto& violated = checker().verdict().violated();
  const NodeSet ended =
      violated && violated->check == AlwaysAlive::kAbout.name ? violated->nodes : NodeSet{0};
  const auto counts = [&](Party machine) {
    if (is_client(machine)) return ended == 0 && !system().has_client();
    return ended == 0 || contains(ended, NodeId(machine));
  };
  return differences_of(
      simulated_->observer().gaps(),
      {.has_system_file = true,
       .has_printed = [this](std::string_view text) { return output().contains(text); },
       .counts_connections_of = counts});
}

std::string SimulatedCluster::breakpoints(NodeId node) const {
  return breakpoints_in(simulated_->kernel().machines.at(node.value()));
}

// ---- looking inside

void SimulatedCluster::check_command(const std::string& line, NodeSet nodes) const {
  system().read_command(system(), line, nodes);
}

std::vector<CommandOutcome> SimulatedCluster::run_command(const std::string& line, NodeSet nodes,
                                                          Time at) const {
  return run_users_command(*simulated_, *bed_, system().read_command(system(), line, nodes), at);
}

void SimulatedCluster::copy_files(const std::string& folder) const {
  std::error_code none;
  const bool is_new = create_result_folder(folder, none);
  for (const auto& [party, machine] : simulated_->kernel().machines) {
    if (is_client(party)) continue;
    const std::filesystem::path own = std::filesystem::path(folder) / machine.name;
    if (system().container_of(party) == nullptr && !system().project)
      export_data(machine.disk, own);
    else
      export_changes(machine.disk, bed_->first_new_file(party), own);
    if (is_new || is_marked_as_result(folder)) mark_tree_as_result(own);
  }
}

}  // namespace quorate::sim::program
