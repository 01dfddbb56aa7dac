#include "sim/store/real/course_player.h"

#include <algorithm>

#include "sim/store/real/course_clients.h"
#include "sim/store/real/fault_injector.h"
#include "sim/store/real/guarantees.h"
#include "sim/store/real/local_cluster.h"

namespace quorate::cli {

namespace {

constexpr Duration kLook = milliseconds(10);  // between two looks at the logs

ClusterSettings settings_of(const sim::Course& course, const PlayOptions& options) {
  ClusterSettings settings;
  settings.node = course.node;
  settings.election_timeouts = course.election_timeouts;
  settings.stands_after = course.stands_after;
  settings.program = options.program;
  settings.interrupted = options.interrupted;
  return settings;
}

class CoursePlayer {
 public:
  CoursePlayer(const sim::Course& course, const PlayOptions& options)
      : course_(course),
        timeout_(course.node.write_timeout + options.patience),
        decisions_(course.node.profile),
        cluster_(settings_of(course, options)),
        faults_(cluster_, course.faults),
        clients_({cluster_.serving_addresses(), course.client_patience, options.interrupted,
                  course.longest_try},
                 [this](const sim::CourseRequest& request, const std::string& words) {
                   decisions_.answered(since_zero(moment()), request.client + 1, request.number,
                                       request.op, request.key, words);
                 }) {
    cluster_.on_fact([this](const NodeFact& fact) {
      decisions_.heard(since_zero(fact.at), fact.node, fact.fact);
    });
  }

  PlayedCourse play() {
    begin();
    zero_ = moment();
    for (const sim::Step& step : course_.steps) {
      if (precedes_start(step)) continue;
      Time due = zero_ + Duration(step.at.us()) + behind_;
      while (moment() < due) hear(due);
      wait_for(step);
      behind_ = behind_ + std::max(Duration(), moment() - due);
      take(step);
    }
    wait_for({{}, sim::Step::Does::end, 0, course_.end});
    for (const Time until = moment() + timeout_; !clients_.all_idle() && moment() < until;)
      hear(until);
    faults_.end_all();
    if (cluster_.elects())
      check_guarantees();
    else
      cluster_.stop_all();
    cluster_.poll();
    for (const NodeId node : cluster_.nodes()) decisions_.log(node, cluster_.log(node));
    cluster_.stop_all();
    played_.decided = decisions_.all();
    return std::move(played_);
  }

 private:
  static bool precedes_start(const sim::Step& step) {
    return step.at == Time() && step.does == sim::Step::Does::strike;
  }

  // As in the simulator, a fault at 0 ms comes before any two nodes have met. So a node that it
  // takes down or pauses starts alone, before the others.
  void begin() {
    std::vector<NodeId> rest = cluster_.nodes();
    for (const sim::Step& step : course_.steps) {
      if (!precedes_start(step)) continue;
      const sim::PlannedFault& fault = course_.faults[step.which];
      const NodeId node = fault.node == sim::kWhoLeads && !rest.empty() ? rest.back() : fault.node;
      if (sim::row_of(fault.kind).is_real_signal && std::erase(rest, node) > 0) start({node});
      take(step);
    }
    start(rest);
    if (cluster_.elects()) return;
    if (std::ranges::none_of(course_.steps, precedes_start))
      cluster_.await("all had joined the leader", [this] { return cluster_.is_complete(); });
    faults_.begin();
  }

  void start(const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) cluster_.start(node);
    for (const NodeId node : nodes)
      cluster_.await(cluster_.name_of(node) + " had started",
                     [&] { return cluster_.has_started(node); });
  }

  Time since_zero(Time at) const { return at < zero_ ? Time() : Time((at - zero_).us()); }

  void hear(Time until) {
    const Time slice = std::min(until, moment() + LocalCluster::kTick);
    cluster_.poll(slice);
    played_.late = std::max(played_.late, moment() - slice);
    clients_.poll();
    faults_.poll(moment());
  }

  // Until the real world has come as far as the simulated one had.
  void wait_for(const sim::Step& step) {
    const bool asks = step.does == sim::Step::Does::request;
    const auto missing = [&]() -> std::string {
      if (asks && !clients_.is_idle(course_.requests[step.which].client))
        return "client " + std::to_string(course_.requests[step.which].client + 1) +
               " was answered";
      return played_.waited_for.empty()
                 ? decisions_.marks().behind(step.before, course_.node.profile)
                 : "";
    };
    const Time until = moment() + timeout_;
    std::string what;
    while (!(what = missing()).empty() && moment() < until) hear(until);
    if (played_.waited_for.empty()) played_.waited_for = what;
  }

  void take(const sim::Step& step) {
    switch (step.does) {
      case sim::Step::Does::request:
        if (clients_.is_idle(course_.requests[step.which].client))
          clients_.ask(course_.requests[step.which]);
        break;
      case sim::Step::Does::strike: faults_.inject(step.which, moment()); break;
      case sim::Step::Does::restart: faults_.restart(step.which); break;
      case sim::Step::Does::end: faults_.end(step.which); break;
    }
  }

  // Returns a node that must have every confirmed write. Without a recovery, it may be down.
  NodeId most_up_to_date() const {
    if (course_.must_recover) return cluster_.running().front();
    return std::ranges::max(cluster_.nodes(), {}, [this](NodeId node) {
      const Wal log = cluster_.log(node);
      return std::pair(log.last_generation(), log.last_lsn());
    });
  }

  // Requires that all faults are over.
  void check_guarantees() {
    std::string& broken = played_.broken;
    const Time until = moment() + timeout_ + course_.recover_within;
    while (course_.must_recover &&
           !(broken = differing_logs(cluster_, cluster_.running())).empty() && moment() < until)
      cluster_.poll_for(kLook);
    if (broken.empty()) broken = lost_write(cluster_.log(most_up_to_date()), clients_.done());
    if (broken.empty()) broken = contradiction_in(clients_.history());
  }

  const sim::Course& course_;
  Duration timeout_;
  sim::Decisions decisions_;
  PlayedCourse played_;
  LocalCluster cluster_;
  FaultInjector faults_;
  CourseClients clients_;
  Time zero_ = Time::never();  // of the scenario, on this machine
  Duration behind_;
};

}  // namespace

PlayedCourse play_course(const sim::Course& course, const PlayOptions& options) {
  return CoursePlayer(course, options).play();
}

}  // namespace quorate::cli
