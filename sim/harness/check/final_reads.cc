#include "sim/harness/check/final_reads.h"

#include <algorithm>
#include <utility>

#include "reports/text/abbreviation.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/world/voters.h"

namespace quorate::sim {

namespace {

using workload::Sequel;

// One node may lag, and a stream may need several polls to start. So a write is lost only if each
// node misses it in several visits.
constexpr std::uint32_t kMissesPerVisit = 3, kVisitsPerNode = 3;

NodeId answerer_of(const Request& request, const Answer& answer) {
  return answer.by.is_none() ? request.node : answer.by;
}

}  // namespace

void FinalReads::on(const event::Settling& settling) {
  if (!settings_.are_wanted || settling.next != event::Settling::Next::end) return;
  if (settling.faults_over_at != faults_over_at_ || !probed_keys_.empty()) plan(settling);
  if (tasks_.empty()) return;
  const Task& task = tasks_.back();
  next_.read.pinned = !task.sampled.is_none() ? task.sampled
                      : task.is_of_each_node  ? nodes_[node_]
                                              : asked_[node_];
  next_.read.is_final = true;
  settling.next = event::Settling::Next::final_read;
  settling.final_read = &next_;
}

void FinalReads::plan(const event::Settling& settling) {
  if (disagreement_) return report(*disagreement_);  // a fault in overtime does not undo it
  std::vector<Request> reads = evidence().workload->final_reads();
  if (std::exchange(faults_over_at_, settling.faults_over_at) == settling.faults_over_at)
    std::erase_if(reads, [this](const Request& read) { return !probed_keys_.contains(read.key); });
  else
    answers_of_each_ = comparisons_ = 0;
  probed_keys_.clear();
  within_ = settling.within;
  began_at_ = now();
  had_faults_ = settling.had_faults;
  overdue_.reset();
  overtime_.reset();
  has_given_up_ = false;
  verdict().waited_for_writes = {};
  tasks_.clear();
  choose_nodes(settling);
  excused_ = settling.excused;
  must_be_answered_ = settings_.must_be_answered && (settling.may_write || excused_ == 0);
  if (nodes_.empty() || !(settling.may_write || settings_.need_no_majority || excused_ != 0))
    return;
  add_tasks(reads, settling.may_write);
  node_ = 0;
  begin_task();
  const Duration quiet = microseconds(kQuietFailovers * settings_.failover.us());
  settled_at_ = now() + quiet;
  next_.at = now() + microseconds(settings_.failover.us() / 4);
  if (world().node_count() > 1) next_.at = std::max(next_.at, faults_over_at_ + quiet);
  next_.reconnects = true;
  overdue_at_ = settled_at_ + within_;
}

void FinalReads::choose_nodes(const event::Settling& settling) {
  const NodeSet all = asked_nodes(world().roles()) & world().nodes();
  const NodeSet voters = Voters(world(), all).current();
  const NodeSet members = voters & ~(settling.gone | settling.leaving);
  nodes_ = evidence().nodes;
  std::erase_if(nodes_, [members](NodeId node) { return !contains(members, node); });
  asked_ = nodes_;
  for (const NodeId node : EachOf{all & ~(members | settling.gone)})
    if (world().is_up(node)) asked_.push_back(node);
  leaving_ = settling.leaving;
}

// The command that removes it may end only during the reads.
bool FinalReads::is_removed(NodeId node) const {
  return !node.is_none() && contains(leaving_, node) &&
         !contains(Voters(world(), asked_nodes(world().roles())).current(), node);
}

bool FinalReads::is_outsider(NodeId node) const {
  return node != last_writer_ && !std::ranges::contains(nodes_, node);
}

bool FinalReads::disregards(const Request& request, const Answer& answer) const {
  if (!request.is_final || request.pinned.is_none() || answer.outcome != Outcome::ok) return false;
  return is_outsider(request.pinned) && is_outsider(answerer_of(request, answer)) &&
         evidence().workload->is_outdated(request, answer);
}

void FinalReads::add_tasks(const std::vector<Request>& reads, bool must_all_serve) {
  for (const Request& read : reads) tasks_.push_back({read});
  samples_.clear();
  if (must_all_serve && settings_.samples_each_node)
    for (const NodeId node : nodes_)
      for (const Request& read : reads) tasks_.push_back({.read = read, .sampled = node});
  for (const Request& read : reads)
    if (must_all_serve &&
        (settings_.replicas_agree || (settings_.every_node_serves && &read == &reads.front())))
      tasks_.push_back({read, true});
  std::ranges::reverse(tasks_);
}

// A client program may be restarted for each change of its node. Samples are taken node by node, so
// they cost far less than a round of all nodes for each key.
bool FinalReads::is_settled_by_samples(const Task& task) const {
  const auto found = samples_.find(task.read.key);
  if (!task.is_of_each_node || found == samples_.end()) return false;
  const auto has_same = [&of_key = found->second](NodeId node) {
    return of_key.contains(node) && of_key.at(node) == of_key.begin()->second;
  };
  return std::ranges::all_of(nodes_, has_same);
}

void FinalReads::begin_task() {
  if (std::exchange(is_late_, false)) agreed_at_ = now();
  for (; !tasks_.empty() && is_settled_by_samples(tasks_.back()); tasks_.pop_back()) {
    answers_of_each_ += nodes_.size();
    comparisons_ += nodes_.size() > 1 ? 1 : 0;
  }
  if (tasks_.empty() && disagreement_) report_late_agreement();
  if (tasks_.empty()) completed_after_ = faults_over_at_;
  if (tasks_.empty()) return;
  next_.read = tasks_.back().read;
  if (tasks_.back().is_of_each_node) node_ = 0;
  answers_.assign(nodes_.size(), {});
  overdue_at_ = std::max(now(), settled_at_) + within_;
  failures_ = misses_ = 0;
}

void FinalReads::next_task() {
  tasks_.pop_back();
  begin_task();
}

void FinalReads::on(const event::RequestEnded& ended) {
  if (ended.answer.outcome == Outcome::ok && !ended.request.node.is_none())
    have_served_ |= bit(ended.request.node);
  if (ended.answer.outcome == Outcome::ok && ended.request.is_write())
    last_writer_ = answerer_of(ended.request, ended.answer);
  if (const Request& write = ended.request;
      settings_.replicas_agree && write.is_write() && !write.key.empty())
    writes_[{write.key, write.value}] = write.number;
  if (ended.request.is_probe && !ended.request.pinned.is_none())
    probed_keys_.insert(ended.request.key);
  else if (!ended.request.is_final)
    faults_over_at_ = Time::never();
  if (!ended.request.is_final || tasks_.empty() || !verdict().sound()) return;
  next_ = {ended.request, now()};
  if (!tasks_.back().sampled.is_none()) return hear_of_sampled(ended.answer);
  if (ended.answer.outcome != Outcome::ok) count_failure();
  if (tasks_.back().is_of_each_node)
    hear_of_each(ended.answer);
  else
    hear_of_any(ended.answer);
}

void FinalReads::count_failure() {
  next_.at = std::max(now() + microseconds(settings_.failover.us() / 4), settled_at_);
  ++failures_;
}

void FinalReads::hear_of_any(const Answer& answer) {
  if (answer.outcome != Outcome::ok) return hear_of_failure();
  const Sequel sequel = evidence().workload->sequel(next_.read, answer);
  if (sequel == Sequel::again && is_outsider(asked_[node_])) {
    count_failure();
    return hear_of_failure();
  }
  if (sequel == Sequel::again) return hear_of_miss();
  if (overdue_) return hear_of_find();
  const bool watches = settings_.waits_for_writes && had_faults_ && now() < began_at_ + within_ &&
                       evidence().workload->may_fail_later();
  if (sequel == Sequel::none && !watches) return next_task();
  // A cheap wait needs few reads, and a report that is near its cause needs more than one.
  if (watches)
    next_.at = std::min(now() + (now() - began_at_) + settings_.failover, began_at_ + within_);
  overdue_at_ = std::max(next_.at, settled_at_) + within_;
  misses_ = 0;
}

void FinalReads::hear_of_failure() {
  ask_next_node();
  if (must_be_answered_ && misses_ == 0 && now() > overdue_at_)
    report(EventuallyServes::kAbout, "no read succeeds for", EventuallyServes::kGroup,
           hint_on_silent_nodes());
  else if (must_be_answered_ || is_removed(last_writer_)
               ? now() > overdue_at_
               : failures_ >= kTriesPerNode * asked_.size())
    give_up();
}

void FinalReads::hear_of_miss() {
  const bool has_tried_all = ++misses_ >= kMissesPerVisit * kVisitsPerNode * asked_.size();
  if (has_tried_all && !is_worth_waiting()) return give_up();
  next_.at = std::max(
      now() + (has_tried_all ? pause() : microseconds(settings_.failover.us() / 16)), settled_at_);
  // A new start is costly for a client program, and a lone node needs only a few.
  next_.reconnects = misses_ % kMissesPerVisit == 0 && (!has_tried_all || asked_.size() > 1);
  if (next_.reconnects) ask_next_node();
}

void FinalReads::ask_next_node() {
  const bool may_ask_removed = misses_ == 0 && now() + microseconds(within_.us() / 4) > overdue_at_;
  do {
    node_ = (node_ + 1) % asked_.size();
  } while (!may_ask_removed && is_removed(asked_[node_]));
}

bool FinalReads::is_worth_waiting() {
  if (!settings_.waits_for_writes) return false;
  if (now() < began_at_ + within_) return true;
  if (!settings_.has_overtime) return false;
  if (!overdue_) {
    overdue_ = evidence().workload->finding(/*is_whole=*/true);
    overtime_.emplace(world(), began_at_, within_);
  }
  return overdue_->is_loss && !overtime_->is_over(world());
}

// It grows with the wait, so that a long one stays cheap. One read falls on each limit.
Duration FinalReads::pause() const {
  constexpr std::int64_t kPartsOfWait = 8;
  const Duration waited = now() - began_at_;
  const Duration grown = microseconds(std::max(waited, settings_.failover).us() / kPartsOfWait);
  return std::min(grown, (overtime_ ? overtime_->ends_at() : began_at_ + within_) - now());
}

void FinalReads::give_up() {
  has_given_up_ = true;
  if (misses_ > 0 && settings_.waits_for_writes) verdict().waited_for_writes = now() - began_at_;
  tasks_.clear();
}

// After the limit. The checker has the last word if something is still wrong.
void FinalReads::hear_of_find() {
  if (evidence().workload->finding(/*is_whole=*/true).is_violation()) return give_up();
  report({.check = kInTime.name,
          .clause = kInTime.clause,
          .sentence = format("\"{}\" still lacked {} after {} ms; it appeared after {} s",
                             shown(text_of(next_.read)), shown(overdue_->missed_value),
                             within_.us() / 1000, (now() - began_at_).us() / 1'000'000),
          .at = now(),
          .requests = overdue_->operations,
          .anomaly = "a write appears too late",
          .missed_value = overdue_->missed_value});
}

void FinalReads::hear_of_each(const Answer& answer) {
  if (answer.outcome != Outcome::ok) {
    if (contains(excused_, nodes_[node_]) && nodes_.size() > 1) {
      nodes_.erase(nodes_.begin() + static_cast<std::ptrdiff_t>(node_));
      return begin_task();
    }
    if (disagreement_ && overtime_->is_over(world()))
      report(*disagreement_);
    else if (!disagreement_ && now() > overdue_at_)
      report({.check = kEveryNode.name,
              .clause = kEveryNode.clause,
              .sentence =
                  format("{} does not answer {} for {} ms {}", nodes_[node_],
                         shown(text_of(tasks_.back().read)), within_.us() / 1000, kAfterFaults),
              .at = now(),
              .nodes = bit(nodes_[node_]),
              .detail = evidence().read_error.words()});
    return;
  }
  ++answers_of_each_;
  std::string& all = answers_[node_];
  if (const std::string line = answer.line(); !line.empty()) all += (all.empty() ? "" : " ") + line;
  const Sequel sequel = evidence().workload->sequel(next_.read, answer);
  if (sequel == Sequel::more && settings_.replicas_agree) return;
  // A stream may not have started yet.
  if (sequel == Sequel::again && answer.line().empty() && ++misses_ % kMissesPerVisit != 0) return;
  next_.read = tasks_.back().read;
  if (++node_ == nodes_.size()) compare();
}

// The workload checks the answer like any other. A node may refuse, unless each must serve.
void FinalReads::hear_of_sampled(const Answer& answer) {
  const NodeId node = tasks_.back().sampled;
  if (answer.outcome == Outcome::ok) {
    samples_[next_.read.key][node] = answer.line();
    return next_task();
  }
  if (settings_.every_node_serves) tasks_.insert(tasks_.begin(), {tasks_.back().read, true});
  std::erase_if(tasks_, [node](const Task& task) { return task.sampled == node; });
  begin_task();
}

void FinalReads::compare() {
  node_ = 0;
  comparisons_ += answers_.size() > 1 ? 1 : 0;
  const auto odd = std::ranges::adjacent_find(answers_, std::not_equal_to());
  if (odd == answers_.end() || !settings_.replicas_agree) return next_task();
  if (now() > overdue_at_) {
    disagreement_ = disagreement(static_cast<std::size_t>(odd - answers_.begin()));
    is_late_ = true;
    if (!overtime_) overtime_.emplace(world(), began_at_, within_);
    if (!settings_.has_overtime || overtime_->is_over(world())) return report(*disagreement_);
    next_.at = now() + pause();
  } else {
    next_.at =
        now() + std::max(microseconds(settings_.failover.us() / 4), now() + within_ - overdue_at_);
  }
  answers_.assign(nodes_.size(), {});
}

// Describes the answers of `nodes_[first]` and of the next node. Their order is not in the group.
Violated FinalReads::disagreement(std::size_t first) const {
  const std::string_view both[] = {answers_[first], answers_[first + 1]};
  const auto words = [&](std::string_view one) {
    return one.empty()
               ? "nothing"
               : shown(reports::abbreviated(one, both, 60)) + reports::telling_size(one, both);
  };
  NodeSet minority = 0;
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    if (2 * std::ranges::count(answers_, answers_[i]) <= std::ssize(answers_))
      minority |= bit(nodes_[i]);
  std::vector<std::uint32_t> writes;
  for (const std::string_view value : both)
    if (const auto write = writes_.find({next_.read.key, std::string(value)});
        write != writes_.end())
      writes.push_back(write->second);
  return {
      .check = kAgree.name,
      .clause = kAgree.clause,
      .sentence = format("{} answers {} with {}, and {} with {}, even {} ms {}", nodes_[first],
                         shown(text_of(next_.read)), words(both[0]), nodes_[first + 1],
                         words(both[1]), (now() - faults_over_at_).us() / 1000,
                         DeadlineWords{"after the last fault", "later, in a run without faults"}),
      .at = now(),
      .requests = writes,
      .anomaly = both[0].empty() || both[1].empty() ? "a node lacks a value that another has"
                                                    : "the nodes have different values",
      .missed_value = std::string(next_.read.key.empty() ? "" : std::max(both[0], both[1])),
      .nodes = minority};
}

void FinalReads::report_late_agreement() {
  Violated late = *disagreement_;
  late.sentence = format("the nodes agreed only after {} s; {}",
                         (agreed_at_ - faults_over_at_).us() / 1'000'000, late.sentence);
  late.anomaly = Overtime::kLateAgreement;
  report(std::move(late));
}

void FinalReads::add_to(reports::EvidenceByPromise& to) const {
  const auto add = [&](const char* promise, const char* unit, std::uint64_t count,
                       const char* why) {
    to[promise] = {unit, count, evidence().faults_from == Time::never() ? 0 : count, why};
  };
  if (settings_.every_node_serves)
    add("every_node_serves", "answer", answers_of_each_,
        "no run has ended with a cluster that must serve");
  if (settings_.replicas_agree)
    add("replicas_agree", "comparison", comparisons_,
        "no run has ended with two nodes that must serve");
}

// Empty unless all nodes that have served clients are gone.
std::string FinalReads::hint_on_silent_nodes() const {
  const auto has_served = [this](NodeId node) { return contains(have_served_, node); };
  if (have_served_ == 0 || std::ranges::any_of(asked_, has_served)) return {};
  return format(
      "; {} is gone, and the nodes that are left have never served a client: followers must answer "
      "{}, too, to show which writes they have",
      first_of(have_served_), verb_of(next_.read));
}

void FinalReads::report(const About& check, const std::string& sentence, const char* group,
                        const std::string& hint) {
  report({.check = check.name,
          .clause = check.clause,
          .sentence = format("{} {} ms {}", sentence, within_.us() / 1000, kAfterFaults) + hint,
          .at = now(),
          .anomaly = group,
          .detail = evidence().read_error.words()});
}

void FinalReads::report(Violated violated) {
  verdict().violate(std::move(violated));
  disagreement_.reset();
  tasks_.clear();
}

}  // namespace quorate::sim
