// The clients of one node, and the state machine that answers them.
//
// Any node takes requests. It sends a write to the leader and answers when it applies the entry. It
// answers a read when it has applied the leader's read index. If that takes too long, the outcome
// is unknown and the client retries: Registers recognises the retry by its `ONCE client serial`.
#pragma once

#include <quorate/words.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "member.h"

namespace raft {

class Service {
 public:
  // Tickets start at a random number, since answers and entries that are meant for an earlier
  // process of this node may still arrive.
  explicit Service(Member& member)
      : me_(member),
        last_ticket_(bug("tickets_restart") ? Ticket{me_.self} << 32 : me_.host.random() >> 16) {}

  void on_request(const quorate::RequestId& id, std::string_view command) {
    const bool is_read = command.starts_with("GET");
    // A message may arrive twice, so a write outside a session must come to the leader itself.
    const bool may_forward = is_read || quorate::split_once(command).client != 0;
    if (me_.leader == 0 || (me_.leader != me_.self && !may_forward))
      return me_.host.answer_elsewhere(id, me_.leader);
    const Ticket ticket = ++last_ticket_;
    requests_[ticket] = {id, me_.host.now() + 3 * kElectionTimeout,
                         std::string(is_read ? command : "")};
    if (is_read) return me_.send(me_.leader, AskReadIndex{ticket});
    me_.send(me_.leader, Write{ticket, std::string(command)});
  }

  void on(const ReadIndex& read) {
    if (bug("read_advances_commit"))
      me_.commit = std::max(me_.commit, std::min(read.index, me_.log.last_index()));
    const auto request = requests_.find(read.ticket);
    if (request != requests_.end() && !request->second.read.empty())
      request->second.read_index = read.index;
    if (bug("reads_share_index") && request != requests_.end())
      for (auto& [ticket, other] : requests_)
        if (!other.read.empty() && !other.read_index) other.read_index = read.index;
  }

  // Applies the committed entries, and answers the requests that are ready or have timed out.
  void catch_up() {
    while (me_.applied < me_.commit) apply(me_.log.at(++me_.applied));
    std::erase_if(requests_, [this](const auto& one) { return try_to_answer(one.second); });
  }

  // Only for a bug: tells all waiting clients that their requests had no effect.
  void refuse_all() {
    for (const auto& [ticket, request] : std::exchange(requests_, {}))
      me_.host.answer_elsewhere(request.id);
  }

 private:
  struct Request {
    quorate::RequestId id;
    Duration deadline{};
    std::string read = {};  // empty for a write
    std::optional<Index> read_index = {};
  };

  void apply(const Entry& entry) {
    if (const auto* const config = std::get_if<Config>(&entry.content))
      return me_.host.applied(me_.applied, config->text());
    const auto* const write = std::get_if<Write>(&entry.content);
    if (write == nullptr)
      return me_.host.applied(me_.applied, "term " + std::to_string(entry.term) + " begins");
    const auto request = requests_.extract(write->ticket);
    const quorate::RequestId asker = request ? request.mapped().id : quorate::RequestId{};
    if (bug("sessions_end_with_leader"))
      return me_.registers.apply(me_.host, me_.applied, in_session_of(entry.term, *write), asker);
    me_.registers.apply(me_.host, me_.applied, write->command, asker);
  }

  bool try_to_answer(const Request& request) {
    if (request.read_index && (*request.read_index <= me_.applied || bug("reads_before_applied")))
      me_.registers.read(me_.host, request.read, request.id);
    else if (bug("timeout_refuses_write") && me_.host.now() >= request.deadline)
      me_.host.answer_elsewhere(request.id);
    else if (me_.host.now() >= request.deadline)
      me_.host.answer_unknown(request.id);
    else
      return false;
    return true;
  }

  // Only for a bug: the same write, as if its client were a new one in each term.
  static std::string in_session_of(Term term, const Write& write) {
    const quorate::OnceRequest once = quorate::split_once(write.command);
    if (once.client == 0) return write.command;
    return "ONCE " + std::to_string(once.client * 1000 + term) + ' ' + std::to_string(once.serial) +
           ' ' + std::string(once.command);
  }

  Member& me_;
  Ticket last_ticket_;
  std::map<Ticket, Request> requests_;
};

}  // namespace raft
