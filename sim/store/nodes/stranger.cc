#include "sim/store/nodes/stranger.h"

#include <utility>

namespace quorate::sim {

namespace {

enum VisitDraw : std::uint8_t { kVisitPause, kVisitedNode, kVisitKind };

}  // namespace

void Stranger::begin(World& world, const StoreServers& servers, Duration mean_pause) {
  servers_ = &servers;
  world_ = &world;
  mean_pause_ = mean_pause;
  visits_ = 0;
  if (mean_pause == Duration()) return;
  rest();
  world.set_alarm(due_at_, World::kBackendAlarm);
}

const VisitReport* Stranger::happened(const Happening& event) {
  if (event.kind == Happening::Kind::alarm) return woken();
  wait_for_node();
  if (event.kind == Happening::Kind::readable) return reads_ ? read() : nullptr;
  event.kind == Happening::Kind::refused ? rest() : send();
  return nullptr;
}

const VisitReport* Stranger::woken() {
  const VisitReport* ended = nullptr;
  if (world_->now() >= due_at_) {
    wait_for_node();
    if (!is_visiting_)
      dial();
    else
      ended = std::exchange(reads_, true) ? leave() : read();
  }
  world_->set_alarm(due_at_, World::kBackendAlarm);
  return ended;
}

void Stranger::dial() {
  const Choice& choice = world_->choice();
  const NodeId node(1 + static_cast<std::uint32_t>(choice.below(
                            world_->node_count(), Purpose::visit, kVisitedNode, visits_)));
  report_ = {visit_to(servers_->config(node), choice.draw(Purpose::visit, kVisitKind, visits_)),
             node,
             world_->now(),
             {}};
  is_visiting_ = true;
  reads_ = !report_.visit.reads_late;
  sent_ = 0;
  pipe_ = world_->client_dial(world_->stranger(), node, report_.visit.port);
}

void Stranger::send() {
  const Visit& visit = report_.visit;
  sent_ += world_->client_write(pipe_, as_bytes(visit.says).subspan(sent_));
  if (sent_ == visit.says.size() && !visit.is_turned_away) world_->client_shut(pipe_);
}

const VisitReport* Stranger::read() {
  report_.was_closed = !world_->client_read(pipe_, report_.heard);
  return report_.was_closed ? leave() : nullptr;
}

const VisitReport* Stranger::leave() {
  world_->client_close(pipe_);
  rest();
  return &report_;
}

void Stranger::rest() {
  is_visiting_ = false;
  const Range pause_us{1, 2 * mean_pause_.us()};
  due_at_ = world_->now() +
            microseconds(world_->choice().in(pause_us, Purpose::visit, kVisitPause, ++visits_));
}

// Two round trips, where one would do.
void Stranger::wait_for_node() {
  due_at_ = world_->now() + microseconds(4 * longest_hop(world_->settings().network.delay).us());
}

}  // namespace quorate::sim
