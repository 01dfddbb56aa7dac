#include "sim/harness/check/black_box_checker.h"

#include <algorithm>
#include <utility>

#include "sim/harness/check/always_alive.h"
#include "sim/harness/check/always_applied_alike.h"
#include "sim/harness/check/always_invariant.h"
#include "sim/harness/check/always_linearizable.h"
#include "sim/harness/check/always_one_leader.h"
#include "sim/harness/check/always_repeats.h"
#include "sim/harness/check/always_understood.h"
#include "sim/harness/check/check_list.h"
#include "sim/harness/check/eventually_agrees.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/workload/registers.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

using BlackBoxChecks = CheckList<
    std::tuple<AlwaysOneLeader, AlwaysLinearizable, AlwaysAppliedAlike, AlwaysUnderstood,
               AlwaysInvariant, AlwaysAlive, AlwaysRepeats, EventuallyServes, EventuallyAgrees>>;

struct BlackBoxChecker::List : BlackBoxChecks {
  using CheckList::CheckList;
};

std::span<const About> black_box_checks() { return BlackBoxChecks::kAbouts; }

std::vector<About> checks_with(const workload::Entry& entry) {
  std::vector<About> all;
  for (const auto& [name, sentence] : entry.checks) all.push_back({name, "", kAnyLeader, sentence});
  for (const About& check : black_box_checks())
    if (std::string_view(check.name) != AlwaysLinearizable::kAbout.name ||
        std::ranges::contains(entry.promises, "linearizable"))
      all.push_back(check);
  return all;
}

std::span<const Clause> black_box_clauses() {
  static constexpr Clause kClauses[] = {{"S12", "one vote, one leader"},
                                        {"S15", "the history is linearizable"},
                                        {"L1", "the cluster recovers"},
                                        {"L2", "requests succeed again"}};
  return kClauses;
}

BlackBoxChecker::BlackBoxChecker() : Checker(evidence_) {}
BlackBoxChecker::~BlackBoxChecker() = default;

// Each of these checks applies with either kind of leader.
template <class Event>
void BlackBoxChecker::tell(const Event& event) {
  list_->tell<kAnyLeader>(event);
}

void BlackBoxChecker::begin(const World& world, const Topology& topology, std::uint32_t clients,
                            workload::Workload& workload,
                            std::function<std::string(NodeId)> state) {
  evidence_.begin(world, topology, workload);
  evidence_.state = std::move(state);
  verdict_ = {};
  list_ = std::make_unique<List>(evidence_, verdict_);
  evidence_.read_error = {};
  read_backs_.reset();
  read_finally({});
  write_finally({});
  survey_nodes({});
  counter_.reset();
  lines_.assign(clients, {});
  requests_.clear();
  last_index_ = 0;
  judges_at_ = SIZE_MAX;
  has_carried_out_ = may_compare_states_ = false;
  newest_term_ = Generation();
  has_leader_changed_ = false;
}

void BlackBoxChecker::read_back(const Scenario& scenario, ReadBacksSettings settings) {
  constexpr std::uint64_t kOneIn = 8;
  const WorkloadSpec& workload = scenario.workload;
  settings.always_holds_writes =
      workload.reads_percent == 0 || evidence_.world->settings().seed % kOneIn == 1;
  if (workload.operations.empty() && (workload.reads_percent > 0 || scenario.reads_at_end))
    read_backs_.emplace(settings).attach(FinalReads::kInTime, evidence_, verdict_);
}

void BlackBoxChecker::read_finally(const FinalReadsSettings& settings) {
  final_reads_ = FinalReads(settings);
  final_reads_.attach(FinalReads::kEveryNode, evidence_, verdict_);
}

void BlackBoxChecker::write_finally(FinalWritesSettings settings) {
  final_writes_ = FinalWrites(std::move(settings));
  final_writes_.attach(FinalReads::kEveryNode, evidence_, verdict_);
}

void BlackBoxChecker::survey_nodes(const NodeSurveySettings& settings) {
  survey_ = NodeSurvey(settings);
  survey_.attach(FinalReads::kEveryNode, evidence_, verdict_);
}

void BlackBoxChecker::check_each_kind(const std::vector<WriteKind>& others) {
  list_->EventuallyServes::tell_apart(others);
  counter_->tell_apart(others);
}

void BlackBoxChecker::await_each_node(std::function<bool(bool, Time)> have_skipped_node) {
  list_->EventuallyServes::await_each_node(std::move(have_skipped_node));
}

void BlackBoxChecker::on_settling(const event::Settling& settling) {
  may_compare_states_ = settling.may_write;
  if (read_backs_) read_backs_->on(settling);
  if (settling.next != event::Settling::Next::end) return;
  list_->EventuallyServes::spare_keys(final_reads_.forbid_overwrites(settling));
  if (!final_reads_.are_under_way(settling)) tell(settling);
  if (!final_writes_.are_under_way(settling) && !survey_.is_under_way()) final_reads_.on(settling);
  if (final_reads_.have_given_up()) return;
  final_writes_.on(settling);
  survey_.on(settling);
}

void BlackBoxChecker::on_end(NodeSet gone) { tell(event::RunEnded{gone}); }

void BlackBoxChecker::turn_ended(NodeId node) {
  if (const Generation term = evidence_.world->leads(node); term > newest_term_) {
    has_leader_changed_ = has_leader_changed_ || (!newest_term_.is_none() && node != leader_);
    newest_term_ = term;
    leader_ = node;
  }
  tell(event::TurnOver{node});
}

void BlackBoxChecker::carried_out(NodeId node, std::uint64_t index, std::string_view command) {
  has_carried_out_ = true;
  last_index_ = std::max(last_index_, index);
  evidence_.workload->carried_out(index, command);
  tell(event::CarriedOut{node, index, command});
}

void BlackBoxChecker::compare(const event::Leads& leads) { tell(leads); }

void BlackBoxChecker::compare(const event::CarriedOut& applied) {
  list_->AlwaysAppliedAlike::on(applied);
}

void BlackBoxChecker::crashed(NodeId node, ByteSpan /*file*/, ByteCount /*durable*/) {
  evidence_.workload->went_down(node);
  tell(event::NodeDown{node, false});
}

void BlackBoxChecker::halted(NodeId node) {
  evidence_.workload->went_down(node);
  tell(event::NodeDown{node, true});
}

void BlackBoxChecker::wrote(NodeId from, NodeId to, std::size_t bytes) {
  tell(event::WroteToPeer{from, to, bytes});
}

void BlackBoxChecker::began(const Request& request) {
  evidence_.workload->began(request);
  tell(event::RequestBegan{request});
}

void BlackBoxChecker::sent(const Request& request) {
  Line& line = lines_[request.client];
  if (request.nth == 1) line = {};
  ++line.unanswered;
  tell(event::RequestSent{request});
  if (read_backs_) read_backs_->on(event::RequestSent{request});
}

void BlackBoxChecker::try_reached(const Request& request, NodeId node) {
  if (read_backs_) read_backs_->reached(request, node);
}

void BlackBoxChecker::read_failed(const Request& read, std::string error, bool is_refusal) {
  constexpr std::size_t kLongestRead = 80;
  const ReadError failure{reading::shown(text_of(read), kLongestRead), std::move(error),
                          is_refusal};
  if (read.key != workload::Registers::kMissingKey || evidence_.read_error.text.empty())
    evidence_.read_error.update(failure);
  if (read_backs_) read_backs_->try_failed(read, failure);
}

void BlackBoxChecker::answered(NodeId node, std::uint32_t client, ByteSpan bytes, bool /*all*/) {
  Line& line = lines_[client];
  line.partial.append(bytes);
  while (!line.partial.empty()) {
    if (line.unanswered == 0) return tell(event::StrayAnswer{node, "a request was answered twice"});
    RespReply reply;
    const ReplyScan scan = scan_reply(line.partial.bytes(), reply);
    if (scan.status == RespStatus::incomplete) return;
    if (scan.status == RespStatus::malformed)
      return tell(event::StrayAnswer{node, "an answer is not valid RESP2"});
    --line.unanswered;
    line.partial.consume(scan.consumed);
  }
}

void BlackBoxChecker::ended(const Request& request, const Answer& given) {
  const Answer answer = final_reads_.disregards(request, given) ? Answer{Outcome::error} : given;
  evidence_.workload->ended(request, answer, evidence_.now());
  evidence_.count(request, answer.outcome);
  if (answer.outcome == Outcome::ok ||
      !(request.is_final || request.is_probe)) {  // or else it is only a try
    Coverage::Requests& requests = requests_[std::string(verb_of(request))];
    ++requests.asked;
    requests.answered += answer.may_have_served() ? 1 : 0;
  }
  if (answer.outcome == Outcome::ok && !request.is_write()) evidence_.read_error.text.clear();
  if (read_backs_) read_backs_->on(event::RequestEnded{request, answer});
  tell(event::RequestEnded{request, answer});
  final_reads_.on(event::RequestEnded{request, answer});
  final_writes_.on(event::RequestEnded{request, answer});
  survey_.on(event::RequestEnded{request, answer});
  if (counter_) counter_->on({request, answer});
  if (answer.outcome == Outcome::ok && request.number >= judges_at_) judge_so_far(request.number);
}

void BlackBoxChecker::judge_so_far(std::size_t requests) {
  constexpr std::size_t kGrowth = 8;  // all of it then costs as much as judging the end this often
  workload::Finding finding = evidence_.workload->finding(/*is_whole=*/false);
  const bool is_fine = !finding.is_undecided && !finding.is_violation();
  judges_at_ = is_fine ? requests + requests / kGrowth : SIZE_MAX;
  AlwaysLinearizable::report(std::move(finding), verdict_);
}

void BlackBoxChecker::add_coverage(Coverage& to) const {
  to.requests = requests_;
  if (counter_) counter_->add_to(to.evidence, /*is_decided=*/verdict_.not_judged.empty());
  final_reads_.add_to(to.evidence);
  final_writes_.add_to(to.observations);
  to.serving_nodes = survey_.result();
  const auto has_state = [this](NodeId node) {
    return evidence_.world->is_up(node) && !evidence_.state(node).empty();
  };
  std::vector<std::string>& missing = to.not_looked_at;
  if (!has_carried_out_)
    missing.emplace_back(
        "whether all nodes apply the same commands: no replica has called Host::applied()");
  if (std::ranges::none_of(evidence_.nodes, has_state))
    missing.emplace_back("whether all nodes come to the same state: no replica has a state()");
  else if (!may_compare_states_)
    missing.emplace_back(
        "whether all nodes come to the same state: that takes drawn writes, and a majority");
  if (!has_leader_changed_)
    missing.emplace_back("a change of leader: no replica has leads(), or the first leader stayed");
}

}  // namespace quorate::sim
