// Counts the nodes' system calls by call site, and triggers the faults that wait for a site.
//
// A site's name is the call, what it is made on, and the program's own functions that have led to
// it: "fsync wal/*.log < Log::sync < Server::commit". Stacks are walked only where needed.
#pragma once

#include <list>
#include <map>
#include <set>

#include "sim/harness/fault/fault.h"
#include "sim/linux/calls/call.h"
#include "sim/program/recorded/call_class.h"

namespace quorate::sim::program {

// These two describe a call that the kernel has already attempted. Its registers must still be as
// the program set them.
CallClass class_of(const Call& call, long number);
std::string file_of(const Call& call, long number);

class SiteWatcher {
 public:
  // The kinds of fault that were triggered, each with the site at which it aimed.
  using Hits = std::set<std::pair<FaultKind, std::string>>;

  explicit SiteWatcher(World& world) : world_(world) {}

  // Counts every site from now on. The `running` nodes count as serving already.
  void list_all(NodeSet running);
  // Waits for the fault's site. A stall replaces its node's earlier stall. Throws FaultySystem if
  // the site does not begin with the name of a system call.
  void watch(const PlannedFault& fault);

  // ---- what the nodes do

  void started(NodeId node);
  void has_sent(NodeId node) { serving_ |= bit(node); }
  // Triggers the faults that wait for this call, and sets Holding::is_at_site.
  void called(const Call& call, long number, long result);
  // See DiskModel::fails_call() and takes_part().
  bool fails(const Call& call, CallError error);
  bool takes_part(const Call& call);
  void held(NodeId node);

  // Returns the pid of the process whose call has last triggered a fault.
  int last_caller() const { return last_caller_; }
  const Hits& hits() const { return hits_; }
  // Returns whether a fault whose index in the plan is below `faults` still waits for its call.
  bool is_awaiting(std::size_t faults) const;
  std::vector<Site> sites() const;

 private:
  struct Watch {
    PlannedFault fault;
    std::string site;
    long number = -1;  // the number of the system call, or -1 for any
    std::int64_t left = 1;
    bool is_of_rest = false;  // it waits for the rest of a write that was cut short
  };
  struct Seen {
    Site site;
    PerNode<std::uint32_t> calls{};                   // since each node's start
    std::array<PerNode<std::uint32_t>, 2> chances{};  // also since each node's start, by CallError
  };
  // Calls from one instruction, at one depth of the stack. Mostly they have the same site.
  struct Similar {
    std::uint64_t calls = 0;
    Seen* seen = nullptr;
  };

  static bool is_met(const Watch& watch, const Call& call, long number);
  Seen& seen_in(const Call& call, long number, const CallClass& what);
  // Returns the SiteVisit for the node's current call, or null if the site has no room for another.
  SiteVisit* visit_of(Site& site, NodeId node) const;
  void count(const Call& call, long number);

  World& world_;
  std::list<Watch> watches_;
  Hits hits_;
  int last_caller_ = 0;
  bool lists_all_ = false, has_failed_rest_ = false;
  NodeSet serving_ = 0;
  PerNode<std::uint32_t> restarts_{};
  std::map<std::string, Seen> seen_;
  std::map<std::tuple<long, CallClass::Object, Address, Address>, Similar> similar_;
};

}  // namespace quorate::sim::program
