#include "sim/harness/check/evidence.h"

#include <algorithm>

namespace quorate::sim {

void Evidence::begin(const World& of, const Topology& shape, workload::Workload& asked) {
  static_cast<ClientTotals&>(*this) = {};
  world = &of;
  topology = shape;
  leader_ = shape.has_fixed_leader() ? kFixedLeader : kElectedLeader;
  nodes.clear();
  for (std::uint32_t n = 1; n <= of.node_count(); ++n) nodes.emplace_back(n);
  quorum = static_cast<int>(of.node_count() / 2 + 1);
  workload = &asked;
  workload->clear();
}

void Evidence::count(const Request& request, Outcome outcome) {
  answered_at = now();
  AnswerCounts& counts = request.is_added ? added_answers : answers;
  switch (outcome) {
    case Outcome::ok: ++counts.ok; break;
    case Outcome::timeout: ++counts.timeout; break;
    case Outcome::error: ++counts.error; break;
    case Outcome::lost: ++counts.lost; break;
  }
  if (outcome != Outcome::ok || !request.is_write()) return;
  written_at = std::max(written_at, request.began_at);
}

}  // namespace quorate::sim
