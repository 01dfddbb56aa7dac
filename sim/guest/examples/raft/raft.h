// One process of a Raft node. It keeps the terms in order, and hands each event to its role.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "election.h"
#include "follower.h"
#include "leader.h"
#include "service.h"

namespace raft {

class Raft final : public quorate::Replica {
 public:
  using Host = quorate::Host;

  void start(Host& host, std::span<const Text> records) override {
    me_.emplace(host, records);
    election_.emplace(*me_);
    leader_.emplace(*me_);
    service_.emplace(*me_);
    finish_call();
  }

  void on_request(Host&, const quorate::RequestId& id, Text command) override {
    if (bug("request_delays_election")) election_->restart_timer();
    service_->on_request(id, command);
    finish_call();
  }

  void on_message(Host&, Node from, Text bytes) override {
    const auto message = decoded<Message>(bytes);
    if (agrees_on_term(from, message)) handle(from, message);
    finish_call();
  }

  void on_timer(Host&) override {
    if (!is_leader()) {
      lead_if(election_->on_timeout());
    } else if (leader_->should_step_down()) {
      step_down();
    } else {
      leader_->on_timeout();
    }
    finish_call();
  }

  void on_durable(Host&, std::uint64_t appends) override {
    me_->log.on_durable(appends);
    if (!is_leader()) return;
    leader_->on_durable();
    finish_call();
  }

  void on_action(Host&, const quorate::Action& action) override {
    if (action.name == "snapshot") take_snapshot();
    if (!is_leader()) return;
    if (action.name == "add") leader_->add_learner(action.node);
    if (action.name == "promote") leader_->promote(action.node);
    if (action.name == "remove") leader_->remove(action.node);
    if (action.name == "transfer") leader_->transfer_to(action.node);
    finish_call();
  }

  // Returns false, which ends the process: other nodes may have entries of its term that its own
  // disk has lost.
  bool on_disk_error(Host&, std::uint64_t appends) override {
    const Log& log = me_->log;
    if (bug("ignores_failed_append") && !is_leader() && log.is_vote_durable()) return true;
    if (bug("votes_despite_failed_write") && !log.is_vote_durable() && log.vote() != 0 &&
        log.vote() != me_->self) {
      me_->send(log.vote(), Vote{Ballot::election});
      return true;
    }
    if (bug("steps_down_after_failed_sync") && is_leader()) {
      step_down();
      return true;
    }
    if (!bug("erases_failed_entry") || !is_leader()) return false;
    return leader_->erase_entries_after(appends);
  }

  // ---- what the test may ask

  std::uint64_t leads() const override { return is_leader() ? me_->log.term() : 0; }
  std::string state() const override {
    return me_ ? me_->log.config().text() + ", " + me_->registers.save() : "";
  }
  std::string explain(Text bytes) const override { return text(decoded<Message>(bytes)); }

  std::string describe() const override {
    if (!me_) return {};
    const Log& log = me_->log;
    return (is_leader() ? "leads in term " : "in term ") + std::to_string(log.term()) + ", log " +
           text(log.last()) + ", commit " + std::to_string(me_->commit) + ", " +
           log.config().text();
  }

  std::vector<Node> reported_voters() const override {
    std::vector<Node> voters;
    for (Node node = 1; me_ && node <= kMostNodes; ++node)
      if (me_->log.config().voters.has(node)) voters.push_back(node);
    return voters;
  }

 private:
  static constexpr Index kEntriesPerSnapshot = 64;

  template <class Body>
  static bool is(const Message& message) {
    return std::holds_alternative<Body>(message.body);
  }

  bool is_leader() const { return me_ && me_->leader == me_->self; }

  // Adopts a newer term and refuses an older one. Returns whether to handle the message.
  bool agrees_on_term(Node from, const Message& message) {
    const bool is_from_leader = is<Append>(message) || is<Install>(message);
    if (bug("follows_old_leader") && is_from_leader && me_->leader == 0 &&
        message.term < me_->log.term())
      enter(message.term);
    if (message.term < me_->log.term()) {
      if (is<AskVote>(message) || (is_from_leader && !bug("ignores_old_leader")))
        me_->send(from, NewerTerm{});
      if (bug("counts_pre_vote") && is<Vote>(message) && message.term + 1 == me_->log.term() &&
          std::get<Vote>(message.body).ballot == Ballot::pre_vote)
        lead_if(election_->count(from, Vote{Ballot::election}));
      if (bug("deposed_leader_appends") && is<Write>(message) && !is_leader())
        me_->log.append({me_->log.term(), std::get<Write>(message.body)});
      if (bug("obeys_old_transfer") && is<TakeOver>(message)) return !is_leader();
      return bug("counts_old_vote") && is<Vote>(message);
    }
    if (const auto* const ask = std::get_if<AskVote>(&message.body)) {
      if (election_->is_bound_to_leader(*ask)) return false;
      if (ask->ballot == Ballot::pre_vote) return true;
    }
    if (bug("ignores_refused_pre_vote") && is<NewerTerm>(message) && !is_leader()) return false;
    if (bug("leader_ignores_newer_term") && is<NewerTerm>(message) && is_leader()) return false;
    if (message.term > me_->log.term()) enter(message.term);
    return true;
  }

  void handle(Node from, const Message& message) {
    if (const auto* const append = std::get_if<Append>(&message.body)) {
      if (bug("follows_only_its_vote") && me_->log.vote() != 0 && me_->log.vote() != from) return;
      if (!bug("refusal_is_no_contact") || me_->log.has(append->previous)) election_->follow(from);
      Follower(*me_).on(from, *append);
    } else if (const auto* const install = std::get_if<Install>(&message.body)) {
      election_->follow(from);
      Follower(*me_).on(from, *install);
    } else if (const auto* const ask = std::get_if<AskVote>(&message.body)) {
      election_->on(from, message.term, *ask);
    } else if (const auto* const vote = std::get_if<Vote>(&message.body)) {
      lead_if(election_->count(from, *vote));
    } else if (const auto* const read = std::get_if<ReadIndex>(&message.body)) {
      service_->on(*read);
    } else if (is<TakeOver>(message)) {
      lead_if(election_->stand(Ballot::transfer));
    } else if (is_leader()) {
      if (is<Ack>(message)) leader_->on(from, std::get<Ack>(message.body));
      if (is<Write>(message)) leader_->on(from, std::get<Write>(message.body));
      if (is<AskReadIndex>(message)) leader_->on(from, std::get<AskReadIndex>(message.body));
    }
  }

  void enter(Term term) {
    step_down();
    me_->log.set_term_and_vote(term, 0);
  }

  void lead_if(bool has_won) {
    if (has_won) leader_->begin_term();
  }

  void step_down() {
    if (bug("step_down_refuses_writes") && is_leader()) service_->refuse_all();
    if (is_leader()) election_->restart_timer();
    election_->give_up();
    me_->leader = 0;
  }

  void take_snapshot() {
    if (me_->applied <= me_->log.snapshot().last.index) return;
    std::string state = me_->registers.save();
    if (bug("snapshot_loses_sessions")) state = values_only(state);
    me_->log.compact(me_->applied, std::move(state));
  }

  void finish_call() {
    while (!me_->to_self.empty())
      for (Message::Body& body : std::exchange(me_->to_self, {}))
        handle(me_->self, {me_->log.term(), std::move(body)});

    const bool applies = me_->applied < me_->commit;
    service_->catch_up();
    if (applies && (me_->applied >= me_->log.snapshot().last.index + kEntriesPerSnapshot ||
                    me_->host.sometimes("take a snapshot early")))
      take_snapshot();

    const Duration deadline = is_leader() ? leader_->deadline() : election_->deadline();
    me_->host.wake_after(deadline - me_->host.now());
  }

  // These are set by start().
  std::optional<Member> me_;
  std::optional<Election> election_;
  std::optional<Leader> leader_;
  std::optional<Service> service_;
};

}  // namespace raft
