#include "sim/program/simulated/site_watcher.h"

#include <bit>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/interface/project.h"
#include "sim/linux/scheduler/runtimes.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// Enough to get from a file's wrappers to the task that uses it. More would split one task by all
// that can start it.
constexpr std::size_t kCallersOfSite = 6;
constexpr std::size_t kMostSites = 4096;  // that one run lists
constexpr std::size_t kMostVisits = 24;   // of one site; a node may restart in a loop

class SimulatedCaller final : public Caller {
 public:
  explicit SimulatedCaller(const Call& call) : call_(call) {}

  std::uint64_t argument(std::size_t nth) const override {
    return argument_of(call_.thread.registers, nth);
  }
  std::string text_at(std::uint64_t address) const override try {
    return call_.text(Path{address});
  } catch (const CallFails&) {
    return {};
  }
  std::string path_of(int descriptor) const override {
    const auto* const open = find<DiskFile>(descriptor);
    return open == nullptr ? "" : program::path_of(call_.disk, open->file);
  }
  Party peer_of(int descriptor) const override {
    const auto* const end = find<SocketEnd>(descriptor);
    const Party peer = end == nullptr ? 0 : call_.kernel.network[end->socket].remote_machine;
    return peer == call_.machine.party ? 0 : peer;
  }

 private:
  template <class Kind>
  const Kind* find(int descriptor) const {
    OpenFile* const file = call_.find_file(descriptor);
    return file == nullptr ? nullptr : file->as<Kind>();
  }

  const Call& call_;
};

std::string head_of_site(const Call& call, long number, const CallClass& what) {
  constexpr std::array kObjects{"", " ", " to a node", " to a client"};
  constexpr std::size_t kLongestPattern = 200;
  const bool only_opens = !what.is_on_file() && (number == SYS_open || number == SYS_openat);
  const SimulatedCaller caller(call);
  std::string pattern =
      only_opens ? ' ' + path_pattern(caller.text_at(caller.argument(number == SYS_open ? 0 : 1)))
                 : what.pattern;
  // A saved failure names its site, which must be the same in each checkout of the project.
  if (!pattern.empty() && !call.disk.project_folder.empty()) {
    const std::string folder = path_pattern(call.disk.project_folder);
    pattern = with_relative_paths(pattern, folder);
    if (pattern.ends_with(folder)) pattern = only_opens ? " ." : ".";
  }
  return name_of_call(number) + kObjects[static_cast<std::size_t>(what.object)] +
         reading::shown(pattern, kLongestPattern);
}

std::string with_callers(std::string name, const Call& call) {
  constexpr std::size_t kLongestFunction = 200;
  for (const std::string& function : own_callers(call.process, call.thread, kCallersOfSite))
    name += " < " + reading::shown(function, kLongestFunction);
  return name;
}

bool begins_with_words(std::string_view text, std::string_view words) {
  return text.starts_with(words) && (text.size() == words.size() || text[words.size()] == ' ');
}

long number_of_site(std::string_view site) {
  const std::string_view name = site.substr(0, site.find(' '));
  for (long number = 0; number < kCallNumbers; ++number)
    if (row_of_call(number) != nullptr && name_of_call(number) == name) return number;
  throw FaultySystem("the scenario has a site that begins with " + reading::in_quotes(name) +
                     ", which is no system call; a sweep with --details lists sites");
}

bool has_several_processes(const Machine& machine) {
  return std::ranges::count_if(machine.processes, [](const auto& entry) {
           return !entry.second.status && entry.second.command.is_of_node();
         }) > 1;
}

// For a write that has just succeeded.
bool has_overwritten_pages(const Call& call) {
  OpenFile* const open = call.find_file(static_cast<int>(argument_of(call.thread.registers, 0)));
  const DiskFile* const file = open == nullptr ? nullptr : open->as<DiskFile>();
  if (file == nullptr || file->file.inode == 0) return false;
  const Inode& inode = call.disk.at(file->file.inode);
  if (inode.unsynced.empty()) return false;
  const Inode::Change& write = inode.unsynced.back();
  const std::uint64_t end = std::min(write.offset + write.bytes.size(), inode.durable_data.size());
  return end > page_down(write.offset) + kPage;
}

}  // namespace

CallClass class_of(const Call& call, long number) {
  return classify(number, SimulatedCaller(call));
}

std::string file_of(const Call& call, long number) {
  return file_of_call(number, SimulatedCaller(call));
}

void SiteWatcher::list_all(NodeSet running) {
  lists_all_ = true;
  serving_ = running;
}

void SiteWatcher::watch(const PlannedFault& fault) {
  watches_.remove_if([&](const Watch& old) {
    return fault.kind == FaultKind::stall && old.fault.kind == fault.kind &&
           old.fault.node == fault.node;
  });
  if (fault.site.empty() && fault.kind != FaultKind::fail_call) return;
  watches_.push_back({fault, std::string(fault.site),
                      fault.site.empty() ? -1 : number_of_site(fault.site), fault.nth});
}

void SiteWatcher::started(NodeId node) {
  serving_ &= ~bit(node);
  if (world_.now() > Time()) ++restarts_[node];
  watches_.remove_if([node](const Watch& one) { return one.is_of_rest && one.fault.node == node; });
  for (auto& [name, seen] : seen_)
    seen.calls[node] = seen.chances[0][node] = seen.chances[1][node] = 0;
}

bool SiteWatcher::is_met(const Watch& watch, const Call& call, long number) {
  if (!contains(candidates_for(watch.fault.node), NodeId(call.machine.party))) return false;
  if (watch.number != number) return watch.number < 0;
  const std::string head = head_of_site(call, number, class_of(call, number));
  return begins_with_words(head, watch.site) ||
         (begins_with_words(watch.site, head) &&
          begins_with_words(with_callers(head, call), watch.site));
}

void SiteWatcher::called(const Call& call, long number, long result) {
  call.machine.stall.is_at_site = false;
  if (result < 0 || call.thread.state == Thread::State::ended) return;
  if (lists_all_) count(call, number);
  watches_.remove_if([&](Watch& watch) {
    const PlannedFault& fault = watch.fault;
    if (fault.kind == FaultKind::stall && world_.now() > fault.at + fault.lasts) return true;
    if (fault.kind == FaultKind::fail_call || !is_met(watch, call, number)) return false;
    if (fault.kind == FaultKind::stall) call.machine.stall.is_at_site = true;
    if (fault.kind == FaultKind::stall || --watch.left > 0) return false;
    hits_.emplace(fault.kind, watch.site);
    last_caller_ = call.process.pid;
    const ArmedMoment moment = moment_of_site(fault);
    world_.moment(NodeId(call.machine.party), moment.did, moment.lsn, moment.lsn);
    return true;
  });
}

bool SiteWatcher::fails(const Call& call, CallError error) {
  const auto number = static_cast<long>(call.thread.registers.rax);
  if (lists_all_ && seen_.size() < kMostSites) {
    auto& [site, calls, chances] = seen_in(call, number, class_of(call, number));
    (error == CallError::eio ? site.can_get_eio : site.can_get_enospc) = true;
    std::uint32_t& count = chances.at(static_cast<std::size_t>(error))[NodeId(call.machine.party)];
    site.most_chances = std::max(site.most_chances, ++count);
    // A write has a chance of either error.
    SiteVisit* const visit = visit_of(site, NodeId(call.machine.party));
    if (visit != nullptr && visit->chances < SiteVisit::kMostCalls &&
        (error == CallError::eio || !site.can_get_eio)) {
      visit->chances = std::min(visit->chances + 1, count);
      visit->last_us = world_.now().us();
    }
  }
  const auto met = std::ranges::find_if(watches_, [&](Watch& watch) {
    return watch.fault.kind == FaultKind::fail_call && watch.fault.error == error &&
           is_met(watch, call, number) && --watch.left == 0;
  });
  if (met == watches_.end()) return false;
  hits_.emplace(FaultKind::fail_call, met->site);
  if (!met->is_of_rest) world_.effects().confirm(met->fault.index);
  has_failed_rest_ = met->is_of_rest;
  watches_.erase(met);
  return true;
}

bool SiteWatcher::takes_part(const Call& call) {
  if (has_failed_rest_) return false;
  const auto number = static_cast<long>(call.thread.registers.rax);
  PlannedFault fault;
  fault.kind = FaultKind::fail_call;
  fault.node = NodeId(call.machine.party);
  fault.error = CallError::enospc;
  watches_.push_back({fault, head_of_site(call, number, class_of(call, number)), number, 1, true});
  return true;
}

void SiteWatcher::held(NodeId node) {
  for (const Watch& watch : watches_) {
    if (watch.fault.kind != FaultKind::stall || watch.fault.node != node) continue;
    hits_.emplace(FaultKind::stall, watch.site);
    world_.effects().confirm(watch.fault.index);
  }
}

bool SiteWatcher::is_awaiting(std::size_t faults) const {
  return std::ranges::any_of(watches_, [faults](const Watch& one) {
    return one.fault.index < faults && one.fault.kind != FaultKind::stall && !one.is_of_rest;
  });
}

// ---- the list of all sites

SiteWatcher::Seen& SiteWatcher::seen_in(const Call& call, long number, const CallClass& what) {
  const std::string name = with_callers(head_of_site(call, number, what), call);
  Seen& seen = seen_[name];
  seen.site.name = name;
  seen.site.has_effect = what.object != CallClass::Object::none;
  seen.site.is_sync = what.is_sync();
  seen.site.is_write = what.is_write();
  return seen;
}

SiteVisit* SiteWatcher::visit_of(Site& site, NodeId node) const {
  using enum SiteVisit::Standing;
  const NodeSet peers = world_.peers_of(node) & world_.nodes();
  const bool leads = peers == bit(node) || world_.who_leads(peers) == node;
  const SiteVisit next{.first_us = world_.now().us(),
                       .node = node,
                       .restarts = restarts_[node],
                       .standing = !contains(serving_, node) ? starting
                                   : leads                   ? leading
                                                             : following};
  for (SiteVisit& visit : site.visits)
    if (visit.node == node && visit.restarts == next.restarts && visit.standing == next.standing)
      return &visit;
  return site.visits.size() < kMostVisits ? &site.visits.emplace_back(next) : nullptr;
}

// A run has up to millions of calls. So among similar calls that are not on a file, only the
// first, second, fourth and so on have their stack walked.
void SiteWatcher::count(const Call& call, long number) {
  if (seen_.size() >= kMostSites) return;
  const CallClass what = class_of(call, number);
  const Registers& registers = call.thread.registers;
  Similar& similar =
      similar_[{number, what.object, registers.rip, registers.rsp % kStackAlignment}];
  if (std::has_single_bit(++similar.calls) || what.is_on_file() || number == SYS_openat ||
      number == SYS_open)
    similar.seen = &seen_in(call, number, what);
  const NodeId node(call.machine.party);
  Site& site = similar.seen->site;
  site.nodes |= bit(node);
  if (SiteVisit* const visit = visit_of(site, node);
      visit != nullptr && visit->calls < SiteVisit::kMostCalls) {
    ++visit->calls;
    visit->last_us = world_.now().us();
  }
  site.most_calls = std::max(site.most_calls, ++similar.seen->calls[node]);
  site.is_of_serving = site.is_of_serving || contains(serving_, node);
  site.overwrites = site.overwrites || (what.is_write() && has_overwritten_pages(call));
  site.has_company = site.has_company || (site.has_effect && has_several_processes(call.machine));
}

std::vector<Site> SiteWatcher::sites() const {
  std::vector<Site> all;
  for (const auto& [name, seen] : seen_)
    if (seen.site.nodes != 0) all.push_back(seen.site);
  return all;
}

}  // namespace quorate::sim::program
