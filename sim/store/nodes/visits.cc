#include "sim/store/nodes/visits.h"

#include <utility>
#include <vector>

#include "core/wire/frame.h"

namespace quorate::sim {

namespace {

constexpr char kAnything = '~';
constexpr std::uint64_t kVisitsPerFlood = 100;  // a flood costs as much as several runs

std::string times(int count, const std::string& text) {
  std::string all;
  all.reserve(text.size() * static_cast<std::size_t>(count));
  while (count-- > 0) all += text;
  return all;
}

Visit served(const char* about, std::string says, std::string answer) {
  return {about, Port::clients, std::move(says), std::move(answer)};
}

Visit dismissed(const char* about, std::string says, std::string answer) {
  return {about, Port::clients, std::move(says), std::move(answer), true};
}

// More than a node may buffer (S9).
Visit flood() {
  const std::string text = "$65536\r\n" + std::string(65536, 'x') + "\r\n";
  Visit visit = served("3 MiB of ECHO before it read", times(48, "*2\r\n$4\r\nECHO\r\n" + text),
                       times(48, text));
  visit.reads_late = true;
  return visit;
}

std::vector<Visit> as_client(const NodeConfig& node) {
  std::vector<Visit> visits{
      served("nothing", "", ""),
      served("half a request", "*2\r\n$3\r\nGET\r\n$5\r\nab", ""),
      served("PING and ECHO between empty lines", "\r\nping\r\n*0\r\n\nECHO a\n\r\n",
             "+PONG\r\n$1\r\na\r\n"),
      served("unknown and incomplete commands", "NOPE\r\nGET\r\nPING\r\n",
             "-ERR unknown~\r\n-ERR wrong~\r\n+PONG\r\n"),
      served("INFO", "INFO\r\n", "$~\r\nnode:" + std::to_string(node.id.value()) + "\r\n~"),
      served("HELLO, for RESP2 and then RESP3", "HELLO\r\nHELLO 3\r\nHELLO\r\n", "*~\r\n%~\r\n%~"),
      dismissed("QUIT", "PING\r\nQUIT\r\nPING\r\n", "+PONG\r\n+OK\r\n"),
      dismissed("a malformed request", "PING\r\n*1\r\n$x\r\n", "+PONG\r\n-ERR Protocol error~"),
  };
  if (node.elects()) return visits;
  visits.push_back(served("ONCE", "ONCE 1 1 SET stranger 1\r\n", "-ERR ONCE needs~"));
  visits.push_back(served("GET and PING, 70 times in turn", times(70, "GET stranger\r\nPING\r\n"),
                          times(70, "~\r\n+PONG\r\n")));
  visits.push_back(dismissed("a GET and a malformed request", "GET stranger\r\n*x\r\n",
                             "~\r\n-ERR Protocol error~"));
  if (!node.is_leader())
    visits.push_back(served("SET and GET to a follower", "SET stranger 1\r\nGET stranger\r\n",
                            "-NOTLEADER node 1 ~\r\n-NOTLEADER node 1 ~"));
  return visits;
}

// Its generation would depose any leader.
Visit intruder(const char* about, NodeId from, const MessageBody& body) {
  Bytes frame;
  encode_frame({from, Generation(1'000'000), body}, {}, frame);
  // A member that is in the wrong place learns so from the node's own hello.
  const bool gets_hello = std::holds_alternative<Hello>(body) && !from.is_none();
  return {about, Port::peers, std::string(as_text(frame)), gets_hello ? "~" : "", true};
}

std::vector<Visit> as_peer(const NodeConfig& node) {
  const Hello ours{node.cluster, {}, {}};
  const NodeId peer(node.id == NodeId(1) ? 2 : 1);
  std::vector<Visit> visits{
      intruder("the hello of another cluster", peer, Hello{node.cluster + 1, {}, {}}),
      intruder("the hello of a node that is no member", NodeId(node.members + 1), ours),
      intruder("a hello in the node's own name", node.id, ours),
      intruder("a hello without a name", NodeId(), ours),
      intruder("a heartbeat before any hello", peer, Heartbeat{}),
  };
  if (!node.elects() && node.id > NodeId(2))
    visits.push_back(intruder("a follower's hello to another follower", NodeId(2), ours));
  return visits;
}

}  // namespace

bool Visit::is_answered_by(std::string_view heard) const {
  std::string_view rest = answer;
  std::size_t gap = rest.find(kAnything);
  if (gap == std::string_view::npos) return heard == rest;
  if (!heard.starts_with(rest.substr(0, gap))) return false;
  for (std::size_t matched = gap;; matched += gap) {
    rest.remove_prefix(gap + 1);
    gap = rest.find(kAnything);
    if (gap == std::string_view::npos)
      return heard.size() > matched + rest.size() && heard.ends_with(rest);
    matched = heard.find(rest.substr(0, gap), matched + 1);
    if (matched == std::string_view::npos) return false;
  }
}

Visit visit_to(const NodeConfig& node, std::uint64_t drawn) {
  if (drawn % kVisitsPerFlood == 0) return flood();
  drawn /= kVisitsPerFlood;
  std::vector<Visit> visits = drawn % 3 == 0 ? as_peer(node) : as_client(node);
  return std::move(visits[drawn / 3 % visits.size()]);
}

}  // namespace quorate::sim
