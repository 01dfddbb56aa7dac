#include "sim/store/real/course.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "reports/model/sweep_result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/world/node_names.h"
#include "sim/store/nodes/store_manners.h"
#include "sim/store/store_runner.h"

namespace quorate::sim {

namespace {

// Follows one run and writes down its course.
class CourseRecorder final : public ClientListener {
 public:
  explicit CourseRecorder(const Scenario& scenario) : scenario_(scenario) {}

  Course record(std::uint64_t seed) {
    runner_.set_listener(this);
    bool goes_on = runner_.begin(scenario_, seed, sound_rules());
    course_.node = runner_.cluster().settings().node;
    decisions_ = Decisions(course_.node.profile, runner_.cluster().settings().base);
    course_.client_patience = course_.node.write_timeout + manners_of(scenario_.elects).patience;
    course_.longest_try = course_.node.write_timeout + kSessionManners.leaves_silent_after;
    course_.faults = runner_.plan().faults;
    for (std::uint32_t n = 0; n < course_.node.members; ++n)
      course_.election_timeouts.push_back(milliseconds(runner_.world().choice().in(
          store_keys(scenario_).election_timeout_ms, Purpose::election_timeout, n, 0)));
    course_.recover_within = milliseconds(scenario_.recover_within_ms);
    course_.stands_after = runner_.cluster().settings().stands_after;
    course_.cluster = StoreKind().describe(scenario_, course_.node.members);
    nodes_.resize(runner_.world().node_count());
    look();
    while (goes_on) {
      goes_on = runner_.advance();
      const Happening& last = runner_.last();
      if (last.kind == Happening::Kind::node_turn) hear(NodeId(last.party));
      look();
    }
    runner_.end();
    RunResult result = runner_.result();
    course_.observations = std::move(result.coverage.observations);
    course_.violated = result.has_failed() ? std::optional(*result.violated()) : std::nullopt;
    if (course_.violated && !reports::is_expectation(course_.violated->check))
      return std::move(course_);
    course_.must_recover =
        runner_.cluster().checker().can_recover(runner_.evidence().down_for_good);
    for (std::uint32_t n = 1; n <= nodes_.size(); ++n) {
      const SimDisk& disk = runner_.world().disk(NodeId(n));
      WalRecovery found;
      decisions_.log(NodeId(n), Wal::recover(disk.read(), found, disk.begin()));
    }
    course_.end = decisions_.marks();
    course_.decided = decisions_.all();
    course_.reads_race = !course_.node.elects() && reads_race();
    add_requests();
    add_faults();
    return std::move(course_);
  }

  void sent(const sim::Request& of) override { sent_at_[of.number] = now(); }

  void ended(const sim::Request& of, const Answer& answer) override {
    Request& request = requests_.emplace_back();
    request.asked = {of, ++ended_[of.client], Lsn()};
    // A request without a session has one try, which must meet the same state of the real leader.
    const Time tried_at = of.tries > 0 ? sent_at_[of.number] : now();
    request.at = request.sent_at = of.session.is_none() ? tried_at : of.began_at;
    request.ended_at = now();
    request.outcome = answer.outcome;
    if (of.session.is_none() && of.tries > 0) {
      const Exchange& only_try = runner_.evidence().lines[of.client].exchange(of.nth);
      request.asked.lsn = only_try.lsn;
      if (only_try.has_reached) request.at = std::max(request.at, only_try.reached_at);
      // The client has spent its one try on a machine without power. A real client sees the kill,
      // and would wait for the restart instead.
      if (!only_try.has_reached) request.asked.pinned = of.node;
    }
    if (of.session.is_none()) request.asked.time_left = of.gives_up_at - request.at;
    decisions_.answered(now(), of.client + 1, request.asked.number, of.op, of.key,
                        words_of(of, answer));
    marked();
  }

 private:
  struct Request {
    CourseRequest asked;
    Time sent_at;
    Time at;  // when it had reached the leader's machine
    Time ended_at;
    Outcome outcome = Outcome::ok;
  };
  struct NodeState {
    bool is_up = false;
    std::uint64_t unsynced = 0;  // bytes of its file
    std::uint64_t size = 0;
  };

  Time now() const { return runner_.world().now(); }
  void marked() { history_.push_back({now(), decisions_.marks()}); }

  void hear(NodeId node) {
    const Driver* driver = driver_of(runner_.world(), node);
    if (driver == nullptr || driver->facts().empty()) return;
    for (const Fact& fact : driver->facts()) decisions_.heard(now(), node, fact);
    marked();
  }

  // Who has gone since, and who is back?
  void look() {
    const World& world = runner_.world();
    for (std::uint32_t n = 1; n <= nodes_.size(); ++n) {
      const NodeId node(n);
      NodeState& state = nodes_[n - 1];
      const SimDisk& disk = world.disk(node);
      if (state.is_up && !world.is_up(node) && state.unsynced > 0)
        course_.unsynced_ends.push_back(
            {node, now(), state.unsynced, state.size - std::min(state.size, disk.size().value())});
      if (!state.is_up && world.is_up(node)) hear(node);
      state = {world.is_up(node), disk.unsynced().value(), disk.size().value()};
    }
  }

  // In the order in which the leader got them; writes in the order of their LSNs.
  void add_requests() {
    std::map<Lsn, Time> at_lsn;
    for (const Request& request : requests_)
      if (!request.asked.lsn.is_none()) at_lsn[request.asked.lsn] = request.at;
    Time least;
    for (auto& [lsn, at] : at_lsn) at = least = std::max(least, at);
    for (Request& request : requests_)
      if (!request.asked.lsn.is_none()) request.at = at_lsn[request.asked.lsn];
    std::stable_sort(requests_.begin(), requests_.end(), [](const Request& a, const Request& b) {
      return a.at != b.at ? a.at < b.at : a.asked.lsn < b.asked.lsn;
    });
    for (const Request& request : requests_) {
      add(request.at, Step::Does::request, course_.requests.size());
      course_.requests.push_back(request.asked);
      // The same order in a world where both are under way at once.
      const Lsn lsn = request.asked.lsn;
      if (!lsn.is_none())
        course_.steps.back().before.raise(Marks::Of::appended, NodeConfig::leader().value(),
                                          lsn.value() - 1);
    }
  }

  // One that timed out meanwhile had no quorum, and does not get it just then.
  bool reads_race() const {
    for (const Request& read : requests_)
      for (const Request& write : requests_)
        if (read.asked.op == OperationKind::get && write.asked.op != OperationKind::get &&
            read.asked.key == write.asked.key && write.sent_at < read.ended_at &&
            read.sent_at < write.ended_at && write.outcome != Outcome::timeout &&
            write.outcome != Outcome::error)
          return true;
    return false;
  }

  void add_faults() {
    for (std::size_t i = 0; i < course_.faults.size(); ++i) {
      const PlannedFault& fault = course_.faults[i];
      if (fault.after) continue;  // its time is that of a moment
      add(fault.at, Step::Does::strike, i);
      if (fault.lasts.us() > 0) add(fault.at + fault.lasts, Step::Does::end, i);
      if (fault.restart_after) add(fault.at + *fault.restart_after, Step::Does::restart, i);
    }
    // Steps of one instant take real time. A link closes first, so that no message slips through
    // after another fault's end.
    std::ranges::stable_sort(course_.steps, {}, [this](const Step& step) {
      return std::tuple(step.at, !blocks_link(step), -static_cast<int>(step.does));
    });
  }

  bool blocks_link(const Step& step) const {
    if (step.does != Step::Does::strike) return false;
    const PlannedFault& fault = course_.faults[step.which];
    // Which node leads may depend on the other steps.
    return (fault.kind == FaultKind::partition || fault.kind == FaultKind::black_hole) &&
           fault.node != kWhoLeads && fault.peer != kWhoLeads;
  }

  void add(Time at, Step::Does does, std::size_t which) {
    const auto later = std::partition_point(history_.begin(), history_.end(),
                                            [at](const auto& entry) { return entry.first < at; });
    course_.steps.push_back(
        {at, does, which, later == history_.begin() ? Marks() : std::prev(later)->second});
  }

  Course course_;
  const Scenario& scenario_;
  StoreRunner runner_;
  Decisions decisions_;
  std::map<std::uint32_t, std::uint64_t> ended_;  // requests, by client
  std::map<std::uint32_t, Time> sent_at_;         // by Request::number
  std::vector<NodeState> nodes_;
  std::vector<Request> requests_;
  std::vector<std::pair<Time, Marks>> history_;
};

}  // namespace

Course course_of(const Scenario& scenario, std::uint64_t seed) {
  return CourseRecorder(scenario).record(seed);
}

}  // namespace quorate::sim
