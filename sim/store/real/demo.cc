#include "sim/store/real/demo.h"

namespace quorate::cli {

Demo::Demo(const ClusterSettings& settings, LineSink sink)
    : story_(settings.node.profile, settings.node.members,
             [this](const std::string& line) { tell(line); }),
      cluster_(settings),
      sink_(std::move(sink)) {
  cluster_.on_fact([this](const NodeFact& fact) { story_.hear(fact.node, fact.fact); });
  const QuorumRule rule = cluster_.elects() ? QuorumRule::majority_of_all : settings.node.quorum;
  result_.followers = settings.node.members - 1;
  result_.quorum = to_text(rule);
  result_.acks_needed = acks_needed(rule, settings.node.followers());
}

reports::DemoResult Demo::play(const std::vector<std::string>& about, const std::string& scenario) {
  result_.about = about;
  result_.simulated = "quorate replay " + scenario + " --trace";
  for (const std::string& line : about) sink_(line);
  sink_("");
  try {
    script();
  } catch (const ClusterError& error) {
    result_.failure = error.what();
  }
  return result_;
}

void Demo::tell(const std::string& line) {
  result_.lines.push_back(line);
  sink_(line);
}

void Demo::kill(NodeId node) {
  cluster_.kill(node);
  tell(name(node) + ": killed (SIGKILL)");
  story_.ended(node);
}

void Demo::stop(NodeId node) {
  cluster_.stop(node);
  tell(name(node) + ": stopped");
  story_.ended(node);
}

void Demo::restart(NodeId node) {
  cluster_.start(node);
  tell(name(node) + ": started again");
  story_.restarted(node);
}

// Sleeps on the socket, so that the caller can time the answer exactly.
RespAnswer Demo::await_answer(RespClient& client) {
  try {
    for (const Time until = cluster_.deadline(); moment() < until; cluster_.poll())
      if (const auto answer = client.try_receive(moment() + LocalCluster::kTick)) return *answer;
    return client.receive(moment());
  } catch (const ClusterError&) {
    cluster_.poll_for(milliseconds(200));  // throws the better message if the node has died
    throw;
  }
}

void Demo::await_loss(NodeId observer, NodeId gone) {
  cluster_.await(name(observer) + " noticed that " + name(gone) + " is gone",
                 [&] { return story_.of(observer).lost_peers.contains(gone); });
}

void Demo::settle() {
  cluster_.await("a leader served and all had its log", [this] { return story_.is_settled(); });
}

}  // namespace quorate::cli
