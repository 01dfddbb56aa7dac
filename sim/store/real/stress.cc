#include "sim/store/real/stress.h"

#include <algorithm>
#include <set>
#include <thread>

#include "core/base/parse_number.h"
#include "core/posix/signals_blocked.h"
#include "core/protocol/quorum.h"
#include "sim/harness/world/choice.h"
#include "sim/store/real/local_cluster.h"
#include "sim/store/real/logs.h"
#include "sim/store/real/stress_check.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

using sim::Purpose;

constexpr Duration kWriteTimeout = milliseconds(1000);
constexpr Duration kStressTimeout = milliseconds(30'000);
constexpr Duration kNoAnswer = milliseconds(10'000);  // behind all allowances: it never comes
constexpr Duration kLastLoad = milliseconds(300);     // before the last kills, and between them
constexpr Duration kStressTick = milliseconds(5);

ClusterSettings settings_of(const StressPlan& plan) {
  ClusterSettings settings;
  settings.node.members = plan.followers + 1;
  settings.node.write_timeout = kWriteTimeout;
  settings.node.profile = plan.elects ? Profile::replicated_log : Profile::ack_quorum;
  settings.node.election = plan.election;
  settings.node.snapshot_bytes = plan.snapshot_bytes;
  settings.node.log_kept_bytes = ByteCount(plan.snapshot_bytes.value() / 4);
  settings.every_fact = false;
  settings.patience = kStressTimeout;
  settings.interrupted = plan.interrupted;
  return settings;
}

// A number that the node reports in INFO; 0 if it has no such line.
std::uint64_t info_number(const LocalCluster& cluster, NodeId node, const std::string& name) {
  const std::string info = cluster.connect(node).ask({"INFO"}, cluster.deadline()).text;
  return parse_number<std::uint64_t>(sim::between(info, "\n" + name + ":")).value_or(0);
}

// A sentence on a node that lags; empty: the leader's whole log is committed and durable on all.
std::string laggard(const LocalCluster& cluster) {
  if (!cluster.is_complete()) return "no leader served with all nodes following it";
  const Lsn last(info_number(cluster, cluster.leader(), "last_lsn"));
  if (Lsn(info_number(cluster, cluster.leader(), "high_water_mark")) != last)
    return "the leader did not serve all that it holds";
  for (const NodeId node : cluster.nodes())
    if (const Lsn durable(info_number(cluster, node, "durable_lsn")); durable != last)
      return cluster.name_of(node) + " did not catch up: its log was durable up to " +
             lsn_text(durable) + ", the leader's ended at " + lsn_text(last);
  return {};
}

class Stress {
 public:
  Stress(const StressPlan& plan, reports::StressResult& result)
      : plan_(plan),
        result_(result),
        choice_(plan.seed),
        cluster_(settings_of(plan)),
        needed_(result.acks_needed),
        back_at_(plan.followers + 2) {
    cluster_.on_fact([this](const NodeFact& fact) { count_fact(fact); });
  }

  void run() {
    cluster_.start_all();
    cluster_.ignore_interrupts();  // from here on Ctrl-C only ends the kills
    try {
      kill_under_load();
      count_answers();
      judge();
    } catch (const ClusterError& error) {
      fail(error.what());
    }
    for (const NodeId node : cluster_.nodes()) count_rejoin(node);
    if (result_.failure.empty()) return;
    cluster_.keep_folder();
    result_.folder = cluster_.folder();
  }

 private:
  bool interrupted() const { return plan_.interrupted != nullptr && plan_.interrupted->load(); }

  // The first failure counts.
  void fail(const std::string& sentence) {
    if (result_.failure.empty()) result_.failure = sentence;
  }

  // ---- the load

  // The thread owns history_ until it is joined.
  std::jthread start_load() {
    WriteLoad load;
    load.addresses = cluster_.serving_addresses();
    load.clients = plan_.clients;
    load.timeout = kWriteTimeout + plan_.allowance + kNoAnswer;
    load.encode = [this](std::uint64_t n, Bytes& to) {
      history_.writes.emplace_back();
      encode_request(to, {"SET", stress_key(n), stress_value(n, plan_.value_bytes)});
    };
    load.on_end = [this](std::uint64_t n, const TimedWrite& write, const std::string&) {
      history_.writes[n] = write;
      if (write.fate == WriteFate::ok) ++ok_so_far_;
    };
    load.on_odd_answer = [this](const std::string& answer) {
      if (history_.odd_answer.empty()) history_.odd_answer = answer;
    };
    history_.writes.reserve(std::size_t{1} << 20);
    const SignalsBlocked blocked;  // Ctrl-C is for the thread that kills
    return std::jthread([load](const std::stop_token& stop) mutable {
      load.should_continue = [&stop] { return !stop.stop_requested(); };
      cli::run(load);
    });
  }

  // redis-benchmark ends at its first error. Its answers are not checked, only that its records do
  // no harm to ours.
  void keep_benchmark_running() {
    if (benchmark_ && !benchmark_->ended()) benchmark_due_ = moment() + milliseconds(50);
    if (moment() < benchmark_due_) return;
    const std::string port =
        std::to_string(parse_address(cluster_.clients_of(cluster_.leader())).port());
    const std::vector<std::string> arguments{"-h",  "127.0.0.1", "-p",  port,        "-t",
                                             "set", "-d",        "100", "-c",        "32",
                                             "-r",  "300",       "-n",  "100000000", "-q"};
    const std::string output = cluster_.folder() + "/redis-benchmark";
    benchmark_.emplace(plan_.redis_benchmark, arguments, output + ".out", output + ".err", -1);
    benchmark_due_ = moment() + milliseconds(50);
    ++result_.benchmark_runs;
  }

  // ---- the kills

  void kill_under_load() {
    const Time began = moment();
    const std::jthread load = start_load();
    kill_and_restart();
    kill_all();
    result_.seconds = static_cast<double>((moment() - began).us()) / 1e6;
    benchmark_.reset();
  }

  void kill_and_restart() {
    Time next_kill = moment() + pause();
    while (!interrupted() &&
           (result_.kills < plan_.kills || cluster_.running() != cluster_.nodes())) {
      const Time now = moment();
      if (result_.redis_benchmark && cluster_.runs(cluster_.leader())) keep_benchmark_running();
      for (const NodeId node : cluster_.nodes()) {
        if (cluster_.runs(node) || now < back_at_[node.value()]) continue;
        restart(node);
        next_kill = std::max(next_kill, now + milliseconds(draw_ms(10, 250, Purpose::fault_on)));
      }
      if (result_.kills < plan_.kills && now >= next_kill && kill_one()) {
        next_kill = moment() + pause();
        plan_.progress(std::to_string(result_.kills) + " of " + std::to_string(plan_.kills) +
                       " kills, " + std::to_string(ok_so_far_) + " writes OK");
      }
      cluster_.poll_for(kStressTick);
    }
    result_.interrupted = interrupted() && result_.kills < plan_.kills;
  }

  std::int64_t draw_ms(std::int64_t min, std::int64_t max, Purpose purpose) const {
    return choice_.in(sim::Range{min, max}, purpose, 0, result_.kills);
  }
  Duration pause() const { return milliseconds(draw_ms(50, 400, Purpose::fault_at)); }

  // False: whoever it would be, too many are away just now.
  bool kill_one() {
    const bool meant =
        plan_.leader_too && choice_.percent(25, Purpose::crash_kind, 0, result_.kills);
    const NodeId leader = cluster_.leader();
    if (meant && !cluster_.runs(leader)) return false;
    if (meant && !plan_.elects) {
      kill(leader);
      return true;
    }
    std::vector<NodeId> running = cluster_.running();
    if (!plan_.elects) std::erase(running, leader);
    const std::size_t away = plan_.followers + (plan_.elects ? 1 : 0) - running.size();
    std::size_t most =
        std::max<std::size_t>(1, plan_.followers - static_cast<std::size_t>(needed_));
    if (choice_.percent(10, Purpose::fault_count, 0, result_.kills)) ++most;
    if (running.empty() || away >= most) return false;
    kill(meant ? leader
               : running[choice_.below(running.size(), Purpose::fault_node, 0, result_.kills)]);
    return true;
  }

  void kill(NodeId node) {
    const bool is_long = choice_.percent(20, Purpose::fault_restart, 1, result_.kills);
    const std::int64_t away_ms =
        is_long ? draw_ms(800, 1800, Purpose::fault_for) : draw_ms(10, 250, Purpose::fault_for);
    result_.leader_kills += node == cluster_.leader() ? 1 : 0;
    cluster_.kill(node);
    back_at_[node.value()] = moment() + milliseconds(away_ms);
    ++result_.kills;
  }

  void restart(NodeId node) {
    count_rejoin(node);
    cluster_.start(node);
    ++result_.restarts;
    if (plan_.elects || node != cluster_.leader()) restarted_.insert(node);
  }

  // Under load: first so many followers that no quorum is left, and a moment later all others. A
  // leader that goes on without its quorum is seen by what it answers in that moment, for nobody
  // has time to catch up: what is in the files then is what the answers rested on.
  void kill_all() {
    cluster_.poll_for(kLastLoad);
    const std::uint64_t first = choice_.below(plan_.followers, Purpose::fault_node, 1, 0);
    const NodeId leader = cluster_.leader();
    std::vector<NodeId> others = cluster_.nodes();
    std::erase(others, leader);
    for (std::uint32_t i = 0; i < others.size(); ++i) {
      const NodeId node = others[(first + i) % others.size()];
      if (cluster_.runs(node)) cluster_.kill(node);
      if (i == plan_.followers - static_cast<std::uint32_t>(needed_)) cluster_.poll_for(kLastLoad);
    }
    if (cluster_.runs(leader)) cluster_.kill(leader);
  }

  // ---- the figures

  void count_fact(const NodeFact& fact) {
    switch (fact.fact.kind) {
      case FactKind::torn_tail_cut: ++result_.torn_tails; break;
      case FactKind::snapshot_taken: ++result_.snapshots_taken; break;
      case FactKind::snapshot_installed: ++result_.snapshots_installed; break;
      case FactKind::damage_found:
        fail(cluster_.name_of(fact.node) + " found its log corrupted at a start after SIGKILL");
        break;
      default: break;
    }
  }

  // Did the node join the cluster after its last restart? Must be called before its next start.
  void count_rejoin(NodeId node) {
    if (restarted_.erase(node) > 0)
      ++(cluster_.has_joined(node) ? result_.rejoined : result_.never_rejoined);
  }

  void count_answers() {
    reports::Answers& answers = result_.answers;
    for (const TimedWrite& write : history_.writes) {
      answers.ok += write.fate == WriteFate::ok ? 1 : 0;
      answers.timeout += write.fate == WriteFate::timeout ? 1 : 0;
      answers.error += write.fate == WriteFate::refused ? 1 : 0;
      answers.lost += write.fate == WriteFate::lost ? 1 : 0;
      if (write.is_answered())
        result_.slowest_us = std::max<std::int64_t>(result_.slowest_us, write.took_us);
    }
  }

  // ---- the verdict

  void judge() {
    plan_.progress("reads the logs");
    check_logs(StressLogs::killed);
    if (result_.answers.ok == 0 && result_.kills > 0) fail("no write was answered OK at all");
    if (!result_.failure.empty()) return;
    plan_.progress("waits until all have caught up");
    for (const NodeId node : cluster_.nodes()) count_rejoin(node);
    cluster_.start_all();
    if (plan_.elects)
      cluster_.await("a leader had answered for every key", [this] { return read_keys(); });
    await_catch_up();
    fail(cluster_.stop_all());
    cluster_.poll();
    plan_.progress("reads the logs again");
    check_logs(StressLogs::stopped);
    if (plan_.elects) check_served();
  }

  void await_catch_up() {
    for (const Time until = cluster_.deadline();; cluster_.poll_for(milliseconds(20))) {
      const std::string late = laggard(cluster_);
      if (late.empty()) return;
      if (moment() > until) throw ClusterError(late + ", within " + ms_text(kStressTimeout));
    }
  }

  // False: the leader was deposed before all keys had an answer.
  bool read_keys() {
    RespClient client = cluster_.connect(cluster_.leader());
    for (std::uint64_t n = 0; n < kStressPeriod; ++n) {
      const std::string key = stress_key(n);
      if (served_.contains(key)) continue;
      const RespAnswer answer = client.ask({"GET", key}, cluster_.deadline());
      if (answer.kind == RespKind::error) return false;
      served_[key] = answer.kind == RespKind::nil ? "nothing" : answer.text;
    }
    return true;
  }

  // Finds a node that has lost the state of its snapshot although its file holds it.
  void check_served() {
    const Wal log = cluster_.log(cluster_.leader());
    const std::optional<StateMachine> state = state_at(log, log.last_lsn());
    if (!state) return fail("the leader's log can't be applied");
    for (const auto& [key, value] : served_) {
      const std::string* const found = state->kv().find(key);
      const std::string due = found == nullptr ? "nothing" : *found;
      if (value != due)
        fail("all logs result in " + key + " = " + due + ", and the leader answered " + value);
    }
  }

  void check_logs(StressLogs logs) {
    StressCheck check(history_, {needed_, kWriteTimeout, plan_.allowance, logs, plan_.elects});
    for (const NodeId node : cluster_.nodes())
      check.read(cluster_.name_of(node), cluster_.log_file(node));
    result_.records = check.records();
    result_.foreign_records = check.foreign();
    fail(check.verdict());
  }

  const StressPlan& plan_;
  reports::StressResult& result_;
  sim::Choice choice_;
  LocalCluster cluster_;
  int needed_;                  // acks
  std::vector<Time> back_at_;   // by node
  std::set<NodeId> restarted_;  // and not yet counted as rejoined or not
  StressHistory history_;
  std::atomic<std::uint64_t> ok_so_far_{0};
  std::map<std::string, std::string> served_;  // the leader's answers at the end, by key
  std::optional<Child> benchmark_;
  Time benchmark_due_;
};

}  // namespace

reports::StressResult run(const StressPlan& plan) {
  reports::StressResult result;
  result.seed = plan.seed;
  result.followers = plan.followers;
  result.acks_needed =
      acks_needed(plan.elects ? QuorumRule::majority_of_all : QuorumRule::followers_majority,
                  static_cast<int>(plan.followers));
  if (plan.elects) {
    result.election = to_text(plan.election);
    result.snapshot_bytes = plan.snapshot_bytes.value();
  }
  result.clients = static_cast<std::uint32_t>(plan.clients);
  result.redis_benchmark = !plan.redis_benchmark.empty();
  result.deadline_us = kWriteTimeout.us();
  result.allowance_us = plan.allowance.us();
  Stress(plan, result).run();
  const std::string quorum =
      plan.elects
          ? "at least " + std::to_string(result.acks_needed + 1) + " of " +
                std::to_string(plan.followers + 1) + " nodes"
          : "the leader and of at least " + std::to_string(result.acks_needed) + " followers";
  if (result.failure.empty())
    result.checked = {
        "when all had been killed under load, each write that was answered OK was in the logs of " +
            quorum + ", exactly once, and still is after all have caught up",
        "no write that was refused is in any log, and none is there twice",
        plan.elects ? "all logs recover completely, end at the same LSN, hold the same bytes at "
                      "each LSN, and result in the same state, which is what the leader answers"
                    : "all logs recover completely, end at the same LSN, and hold the same bytes "
                      "at each LSN",
        "every request was answered within deadline and allowance, or its connection ended",
        std::string(plan.elects ? "every node" : "every follower") +
            " that was killed is back, and none has exited unexpectedly"};
  return result;
}

}  // namespace quorate::cli
