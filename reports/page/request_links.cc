#include "reports/page/request_links.h"

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace quorate::reports {

namespace {

class RequestLinker {
 public:
  explicit RequestLinker(Page& page) : page_(page) {}

  void link() {
    for (std::uint64_t n = page_.first; n < page_.first + page_.events.size(); ++n) {
      const Page::Event& one = event(n);
      if (is_client(one.lane))
        link_of_client(n);
      else if (one.type == "receive" && is_client(one.peer))
        clients_[one.peer].arrivals[one.lane] = n;
      else if (one.type == "send" && is_client(one.peer) && one.cause == 0)
        link_reply(n);
    }
  }

 private:
  struct Client {
    std::set<std::uint64_t> open;           // requests
    std::uint64_t last_try = 0;             // this and the others are events
    std::map<int, std::uint64_t> arrivals;  // of its last message since that try, by node
    std::vector<std::uint64_t> pieces;      // the arrivals of what a node has last sent in one turn
  };

  bool is_client(int lane) const { return lane >= static_cast<int>(page_.nodes); }
  Page::Event& event(std::uint64_t number) { return page_.events[number - page_.first]; }

  void link_of_client(std::uint64_t number) {
    Page::Event& one = event(number);
    Client& client = clients_[one.lane];
    if (one.type == "request") {
      client.open.insert(one.request);
      client = {std::move(client.open), number, {}, {}};
    } else if (one.type == "receive" && one.cause >= page_.first) {
      if (!client.pieces.empty()) {
        const Page::Event &send = event(one.cause), &first = event(event(client.pieces[0]).cause);
        if (send.lane != first.lane || send.step != first.step) client.pieces.clear();
      }
      client.pieces.push_back(number);
    } else if (one.cause == 0 && client.open.size() == 1 && one.type != "answer") {
      one.cause = client.last_try;
    } else if (one.type == "answer") {
      if (client.open.size() == 1) link_answer(one, client);
      client.open.erase(one.request);
      client.pieces.clear();
    }
  }

  void link_answer(Page::Event& answer, const Client& client) {
    if (client.pieces.empty() || answer.cause != client.pieces.back()) return;
    answer.cause = client.pieces.front();
    for (std::size_t i = 1; i < client.pieces.size(); ++i) {
      Page::Event& arrival = event(client.pieces[i]);
      arrival.is_routine = event(arrival.cause).is_routine = true;
    }
  }

  // What the node notes in the turn of its reply is taken to be about that request, too.
  void link_reply(std::uint64_t number) {
    const Page::Event& reply = event(number);
    const Client& client = clients_[reply.peer];
    const auto arrival = client.arrivals.find(reply.lane);
    if (client.open.size() != 1 || arrival == client.arrivals.end()) return;
    for (std::uint64_t n = number; n > arrival->second && event(n).step == reply.step; --n) {
      Page::Event& one = event(n);
      if (one.cause == 0 && one.lane == reply.lane && (n == number || one.type == "note"))
        one.cause = arrival->second;
    }
  }

  Page& page_;
  std::map<int, Client> clients_;  // by lane
};

}  // namespace

void link_requests(Page& page) { RequestLinker(page).link(); }

}  // namespace quorate::reports
