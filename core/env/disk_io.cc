#include "core/env/disk_io.h"

#include <algorithm>

namespace quorate {

namespace {

// Was that decided about bytes that the disk has refused? `sends` are those that still leave. A
// state that was rebuilt stays so, and builds up again.
bool is_undone(const Fact& fact, const std::vector<Send>& sends) {
  switch (fact.kind) {
    case FactKind::appended:
    case FactKind::snapshot_taken:
    case FactKind::log_cut:
    case FactKind::generation_entered: return true;
    case FactKind::shipped:
    case FactKind::reshipped:
      return std::ranges::none_of(sends, [&fact](const Send& send) {
        const auto* ship = std::get_if<Ship>(&send.message.body);
        return ship != nullptr && send.to == fact.peer && ship->prev_lsn.next() == fact.lsn;
      });
    default: return false;
  }
}

}  // namespace

// ---- the start

bool DiskIo::recover(DriverState& state, Env& env, const NodeConfig& config, LogMirror file) {
  WalRecovery found;
  Wal wal = Wal::recover_from(std::move(file), found, mark_, state.rules->covered_cuts());
  if (found.unknown_at || !ReplicatedLog::can_read(wal, config.max_sessions)) {
    state.effects.note(found.unknown_at ? Unknown::own_record : Unknown::own_snapshot, NodeId(),
                       wal.snapshot().lsn, found.unknown_at.value_or(ByteCount()));
    return false;
  }
  if (found.torn() && state.planted(Bug::takes_damage_for_the_end)) found.loss = mark_.loss;
  if (found.torn() && state.planted(Bug::takes_lost_page_for_damage))
    found.loss.records = TailLoss::certain;
  found.loss = state.rules->assumed_loss(found.loss, wal.last_lsn());
  if (found.torn() && !state.planted(Bug::keeps_torn_tail) && !env.disk.cut(wal.end()))
    return false;
  written_ = wal.end();
  found_.emplace(std::move(wal), found);
  if (state.planted(Bug::trusts_page_cache)) durable_ = written_;
  if (durable_ != written_ || found.torn() || found.is_corrupt) start_sync(state, env);
  return true;
}

void DiskIo::make_node(DriverState& state, Env& env, const NodeConfig& config) {
  state.node.emplace(config, *state.rules, std::move(found_->first), found_->second);
  found_.reset();
  // A crash may have come before the hole was punched, or may have undone that.
  if (const ByteCount begin = state.node->log().wal().begin(); config.elects() && !begin.is_none())
    env.disk.drop(begin);
}

// ---- appends

void DiskIo::write(DriverState& state, Env& env) {
  const Wal& wal = state.node->log().wal();
  if (!state.effects.halt && wal.end() != written_) {
    const Status appended = env.disk.append(wal.bytes(written_, wal.end()));
    if (appended ||
        (appended.error() != ErrorKind::disk_full && state.planted(Bug::ignores_failed_write)))
      written_ = wal.end();
    else
      append_refused(state, appended.error());
  }
  if (state.effects.halt) return;
  facts_on_disk_ = state.effects.facts.size();
  if (!state.effects.drop_head.is_none()) [[unlikely]]
    env.disk.drop(std::exchange(state.effects.drop_head, {}));
}

// What rests on the refused bytes must not leave, and what was noted of them has not happened.
void DiskIo::append_refused(DriverState& state, ErrorKind why) const {
  const auto noted = static_cast<std::ptrdiff_t>(state.effects.facts.size());
  if (why == ErrorKind::disk_full)
    state.node->step(state.now, AppendRefused{written_}, state.effects);
  else
    state.node->step(state.now, SyncFailed{}, state.effects);
  if (state.effects.halt) state.effects.sends.clear();
  Facts& facts = state.effects.facts;
  const auto begin = facts.begin() + static_cast<std::ptrdiff_t>(facts_on_disk_);
  const auto end = facts.begin() + noted;
  const auto undone = [&state](const Fact& fact) { return is_undone(fact, state.effects.sends); };
  facts.erase(std::remove_if(begin, end, undone), end);
}

void DiskIo::check_room(DriverState& state, Env& env) {
  for (const RoomQuery& query : std::exchange(state.effects.room_queries, {}))
    state.tell(RoomChecked{query, env.disk.has_room(query.bytes)});
}

// ---- syncs

void DiskIo::end_turn(const DriverState& state, Env& env) {
  facts_on_disk_ = 0;
  if (syncing_) return;
  if (durable_ < written_ || mark_.loss != state.node->doubt().loss()) start_sync(state, env);
}

void DiskIo::start_sync(const DriverState& state, Env& env) {
  syncing_ = true;
  sync_covers_ = written_;
  mark_ = current_mark(state);
  env.disk.start_sync();
}

void DiskIo::sync_ended(const DriverState& state, bool succeeded) {
  syncing_ = false;
  if (succeeded)
    durable_ = std::max(durable_, state.rules->durable_after_sync(sync_covers_, written_));
}

SyncMark DiskIo::current_mark(const DriverState& state) const {
  if (!state.node && !found_) return mark_;
  SyncMark mark = state.node ? state.node->log().wal().mark(state.node->doubt().loss())
                             : found_->first.mark(found_->second.loss);
  if (state.planted(Bug::mark_lags_behind)) mark.offset = durable_;
  if (state.planted(Bug::mark_omits_vote)) mark.vote = NodeId();
  if (state.planted(Bug::mark_omits_snapshot)) mark.covered_below = ByteCount();
  return mark;
}

}  // namespace quorate
