#include "sim/search/picture.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "reports/words.h"
#include "sim/json/wording.h"
#include "sim/search/message_words.h"
#include "sim/search/run.h"
#include "sim/world/node_names.h"
#include "sim/world/traffic.h"

namespace quorate::sim {

namespace {

using reports::Diagram;

constexpr std::size_t kLongestText = 28;  // bytes of a message's words
constexpr const char* kCutNote = "the run is too long to draw: --trace shows the earlier events";

// What a message shows, needs no words where it leaves.
bool is_shown_by_message(const Fact& fact) {
  return fact.kind == FactKind::shipped || fact.kind == FactKind::reshipped ||
         fact.kind == FactKind::ack_sent;
}

// What the picture shows by itself, or with another fact of the same turn.
bool is_plain_to_see(const Fact& fact, const Facts& turn) {
  if (fact.kind == FactKind::peer_connected) return true;
  if (fact.kind != FactKind::ack_counted) return false;
  return fact.lsn.is_none() || std::any_of(turn.begin(), turn.end(), [](const Fact& other) {
           return other.kind == FactKind::quorum_reached;  // which has the number of acks
         });
}

class Painter final : public Narrator, public ClientListener {
 public:
  Painter(const Scenario& scenario, Depiction& how)
      : scenario_(scenario), how_(how), traffic_(how.size_of) {}

  Diagram paint(Runner& runner, std::uint64_t seed, const Rules& rules) {
    runner.set_listener(this);
    world_ = &runner.world();
    bool goes_on = runner.begin(scenario_, seed, rules, this);
    nodes_ = runner.world().node_count();
    name_lanes(runner.plan().clients);
    look(runner, {});
    while (goes_on && world_->next_at() < how_.until) {
      goes_on = runner.advance();
      look(runner, runner.last());
      if (diagram_.moments.size() > 2 * how_.most_moments) shorten();
    }
    if (!how_.violated) runner.end();
    if (const auto& last = how_.violated ? how_.violated : runner.verdict().violated())
      broke(*last);
    draw_turns({});
    is_over_ = true;
    shorten();
    leave_out_start();
    return std::move(diagram_);
  }

  void struck(Time at, const PlannedFault& fault) override {
    turns_.push_back({at, NodeId(), {}, named(describe(fault, scenario_.profile)), false});
  }
  void broke(const Violated& what) override {
    turns_.push_back({what.at, NodeId(), {}, named(what.sentence) + " (" + what.check + ")", true});
  }
  void decided(Time at, NodeId node, const Facts& facts) override {
    turns_.push_back({at, node, facts, {}, false});
  }

  // A client's answer says how long it took.
  void ended(const Request& request, const Answer& answer) override {
    waited(request.client, request.began_at, answer.outcome);
  }

 private:
  struct Turn {  // of a node, or what happened to all between two
    Time at;
    NodeId node;
    Facts facts;
    std::string event;
    bool is_broken;
  };

  struct Sent {
    std::size_t number;  // as Traffic counts
    bool is_routine;
  };

  std::string named(std::string text) const {
    return with_names(std::move(text), scenario_.cluster.names);
  }
  void name_lanes(std::uint32_t clients) {
    for (std::uint32_t n = 1; n <= clients; ++n)
      diagram_.lanes.push_back("client-" + std::to_string(n));
    clients_ = clients;
    for (std::uint32_t n = 1; n <= nodes_; ++n)
      diagram_.lanes.push_back(named(node_name(NodeId(n), scenario_.profile)));
  }
  std::size_t lane_of(Party party) const {
    return is_client(party) ? party - kFirstClient : clients_ + party - 1;
  }
  std::size_t add(Diagram::Moment moment) {
    diagram_.moments.push_back(std::move(moment));
    return diagram_.moments.size() - 1;
  }
  // That lane's moment in the present step, if need be a new one.
  std::size_t moment_of(std::size_t lane, Time now) {
    for (std::size_t i = first_of_step_; i < diagram_.moments.size(); ++i)
      if (diagram_.moments[i].lane == lane) return i;
    return add({now.us(), lane, {}, false});
  }

  void waited(std::uint32_t client, Time since, Outcome outcome) {
    const Time now = world_->now();
    diagram_.moments[moment_of(client, now)].lines.push_back(
        (outcome == Outcome::lost ? "no answer after " : "after ") +
        reports::virtual_time((now - since).us()));
  }

  // What came of the last step.
  void look(const Runner& runner, const Happening& last) {
    const Time now = runner.world().now();
    const std::vector<Carried> news = traffic_.look(runner.world(), last);
    draw_turns(news);
    for (const NodeNote& note : std::exchange(how_.notes, {}))
      diagram_.moments[moment_of(lane_of(note.node.value()), now)].lines.push_back(
          named(note.text));
    for (const Carried& message : news) take(message, now);
    first_of_step_ = diagram_.moments.size();
  }

  void draw_turns(const std::vector<Carried>& news) {
    for (const Turn& turn : turns_) {
      if (turn.node.is_none()) {
        add({turn.at.us(), {}, {turn.event}, turn.is_broken});
        continue;
      }
      const std::size_t moment = moment_of(lane_of(turn.node.value()), turn.at);
      for (const Fact& fact : turn.facts)
        if (!is_plain_to_see(fact, turn.facts) &&
            !(is_shown_by_message(fact) && says(news, turn.node, fact)))
          diagram_.moments[moment].lines.push_back(words_of(fact));
    }
    turns_.clear();
  }

  // Whose ack it is, its arrow shows.
  std::string words_of(const Fact& fact) const {
    if (fact.kind == FactKind::ack_counted)
      return reports::counted(fact.b, "ack") + " for LSN=" + std::to_string(fact.lsn.value());
    return named(narrate(fact, scenario_.profile));
  }

  static bool says(const std::vector<Carried>& news, NodeId node, const Fact& fact) {
    return std::any_of(news.begin(), news.end(), [&](const Carried& message) {
      return message.fate == Carried::Fate::said && message.from == node.value() &&
             message.to == fact.peer.value();
    });
  }

  void take(const Carried& message, Time now) {
    if (message.fate == Carried::Fate::said) {
      const MessageWords words = how_.words(message.from, message.to, message.bytes);
      diagram_.messages.push_back({reading::shown(words.text, kLongestText),
                                   moment_of(lane_of(message.from), now),
                                   lane_of(message.to),
                                   {},
                                   false,
                                   words.is_damaged});
      sent_.push_back({message.number, words.is_routine});
      return;
    }
    const auto sent = std::ranges::lower_bound(sent_, message.number, {}, &Sent::number);
    if (sent == sent_.end() || sent->number != message.number) return;  // sent before the picture
    Diagram::Message& drawn = diagram_.messages[static_cast<std::size_t>(sent - sent_.begin())];
    if (message.fate == Carried::Fate::came)
      drawn.came = moment_of(lane_of(message.to), now);
    else
      drawn.is_lost = true;
  }

  // Between two steps. The first moment of a picture that was cut says so.
  void shorten() {
    leave_out_routine();
    if (diagram_.moments.size() > how_.most_moments) {
      const std::size_t first = diagram_.moments.size() - how_.most_moments;
      diagram_.moments[first] = {diagram_.moments[first].at_us, {}, {kCutNote}, false};
      keep_from(first, first + 1);
    }
    first_of_step_ = diagram_.moments.size();
  }

  // From the end on, so that it is known of each message whether anything came of it.
  void leave_out_routine() {
    std::vector<Diagram::Message>& messages = diagram_.messages;
    std::vector<bool> matters(diagram_.moments.size());
    for (std::size_t i = 0; i < matters.size(); ++i)
      matters[i] = !diagram_.moments[i].lines.empty();
    std::vector<bool> has_cause(matters.size());  // some other message than a routine one
    for (std::size_t n = 0; n < messages.size(); ++n)
      if (messages[n].came && !sent_[n].is_routine) has_cause[*messages[n].came] = true;
    std::vector<bool> stays(messages.size());
    for (std::size_t n = stays.size(); n-- > 0;) {
      const std::optional<std::size_t> came = messages[n].came;
      const bool may_come = !is_over_ && !came && !messages[n].is_lost;
      stays[n] = !sent_[n].is_routine || may_come || (came && matters[*came] && !has_cause[*came]);
      if (!stays[n]) continue;
      matters[messages[n].said] = true;
      if (came) matters[*came] = true;
    }
    keep(matters, stays);
  }

  // How a fixed leader's cluster gets ready is the same each time: the picture begins with the
  // first request or fault, or with what was still under way then.
  void leave_out_start() {
    std::size_t first = 0;
    while (first < diagram_.moments.size() && !begins_story(diagram_.moments[first])) ++first;
    if (!topology_of(scenario_.profile).has_fixed_leader() || first == diagram_.moments.size())
      return;
    for (std::size_t n = diagram_.messages.size(); n-- > 0;) {
      const Diagram::Message& message = diagram_.messages[n];
      if (message.said < first && (!message.came || *message.came >= first)) first = message.said;
    }
    keep_from(first, first);
  }
  // The moments from `first` on, and the messages that were sent from the moment `first_sent` on.
  void keep_from(std::size_t first, std::size_t first_sent) {
    std::vector<bool> moments(diagram_.moments.size(), true);
    std::fill_n(moments.begin(), first, false);
    std::vector<bool> messages;
    for (const Diagram::Message& message : diagram_.messages)
      messages.push_back(message.said >= first_sent);
    keep(moments, messages);
  }
  bool begins_story(const Diagram::Moment& moment) const {
    return !moment.lane || *moment.lane < clients_;
  }

  // Those alone. Requires of a message that stays that its moments do.
  void keep(const std::vector<bool>& moments, const std::vector<bool>& messages) {
    std::vector<std::size_t> place(moments.size());
    Diagram kept;
    for (std::size_t i = 0; i < moments.size(); ++i) {
      place[i] = kept.moments.size();
      if (moments[i]) kept.moments.push_back(std::move(diagram_.moments[i]));
    }
    for (std::size_t n = 0; n < messages.size(); ++n) {
      if (!messages[n]) continue;
      Diagram::Message& message = diagram_.messages[n];
      message.said = place[message.said];
      if (message.came) message.came = place[*message.came];
      sent_[kept.messages.size()] = sent_[n];
      kept.messages.push_back(std::move(message));
    }
    sent_.resize(kept.messages.size());
    diagram_.moments = std::move(kept.moments);
    diagram_.messages = std::move(kept.messages);
  }

  const Scenario& scenario_;
  Depiction& how_;
  const World* world_ = nullptr;
  Diagram diagram_;
  Traffic traffic_;
  std::vector<Turn> turns_;  // of the present step
  std::size_t first_of_step_ = 0;
  std::vector<Sent> sent_;  // by message
  bool is_over_ = false;
  std::uint32_t clients_ = 0;
  std::uint32_t nodes_ = 0;
};

}  // namespace

Diagram picture_of(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                   const std::string& mistake, bool plays_on) {
  Runner runner;
  runner.play_on(plays_on);
  Depiction how;
  Diagram diagram = picture_of(runner, scenario, seed, rules, how);
  if (!mistake.empty()) diagram.title += ", with the mistake " + mistake;
  return diagram;
}

Diagram picture_of(Runner& runner, const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                   Depiction& how) {
  Diagram diagram = Painter(scenario, how).paint(runner, seed, rules);
  diagram.title = scenario.file + ", seed " + std::to_string(seed);
  diagram.about = scenario.about;
  return diagram;
}

}  // namespace quorate::sim
