#include "sim/program/real/call_pacer.h"

#include <linux/kcmp.h>
#include <sys/syscall.h>

namespace quorate::sim::program::real {

namespace {

// Without a call for this long, the nodes count as being at rest.
constexpr Duration kRest = milliseconds(50);
// A shorter sync is not split into a part before the call and a part after it.
constexpr Duration kShortestStop = milliseconds(1);
// How long the clock waits for a call that it expects, or for a busy node.
constexpr Duration kLongestSettling = milliseconds(250);

}  // namespace

CallPacer::CallPacer(const RealPlan& plan, Duration longest_wait, World& world, Rack& rack,
                     MachineEvents& events, CallListener listener)
    : plan_(plan),
      longest_wait_(longest_wait),
      world_(world),
      rack_(rack),
      events_(events),
      listener_(std::move(listener)) {
  for (const Anchor& anchor : plan.anchors) aims_.push_back({aims_.size(), anchor});
  for (const RecordedRun::HeldCall& hold : plan.holds) holds_.emplace_back(hold, 0);
}

// ---- calls

// The disks are in memory, so a sync gets the time that the scenario gives it. It is made halfway,
// so a power loss can come before it, and another thread's write between it and its return.
void CallPacer::take(const TrappedCall& call) {
  const SimDisk& disk = world_.disk(NodeId(call.node));
  std::int64_t us = 0;
  if (call.what.is_sync())
    us = world_.choice().in(world_.settings().disk.sync, Purpose::sync_delay, call.node, draws_++);
  if (rack_.now() < disk.slow_until && call.waits_for_disk()) us += disk.slow_us;
  const std::int64_t after_us = us < kShortestStop.us() ? 0 : us / 2;
  waiting_.push_back({call, {rack_.now(), microseconds(us - after_us)}, microseconds(after_us)});
  release();
}

Duration CallPacer::release() {
  const Time now = rack_.now();
  Duration next = kLongestPoll;
  const auto is_due = [&](Deadline& due) {
    const Duration left = due.left(now);
    if (left > Duration()) next = std::min(next, left);
    return left <= Duration();
  };
  waiting_.remove_if([&](Waiting& one) {
    if (now < world_.paused_until(NodeId(one.call.node)) || !is_due(one.due)) return false;
    one.is_held = must_hold(one.call);
    if (!one.is_held) perform(one);
    return !one.is_held;
  });
  stopped_.remove_if([&](auto& one) { return is_due(one.second) && release_thread(one.first); });
  return next;
}

CallPacer::Aim* CallPacer::aim_at(Party node) {
  const auto aim = std::ranges::find(aims_, node, &Aim::node);
  return aim == aims_.end() ? nullptr : &*aim;
}

bool CallPacer::must_hold(const TrappedCall& call) {
  Aim* const aim = aim_at(call.node);
  if (aim == nullptr) return false;
  if (call.what.object == CallClass::Object::node && aim->approach.has_last_call() &&
      !lacks_new_call(*aim)) {
    if (aim->anchor.sends == 0) return true;
    --aim->anchor.sends;
  }
  if (!call.what.is_on_file() || aim->approach.lacks(call.what)) return false;
  if (!aim->first_held) aim->first_held = call.what;
  return true;
}

void CallPacer::perform(const Waiting& waiting) {
  const TrappedCall& call = waiting.call;
  if (call.what.is_on_file()) last_call_at_ = real_now();
  if (call.what.is_write()) writers_ |= bit(NodeId(call.node));
  const auto [error, room] = trouble_for(call);
  if (call.what.is_on_file()) {
    if (Aim* const aim = aim_at(call.node)) aim->approach.add(call.what);
    ++count_in(calls_of_life_[NodeId(call.node)], call.what);
    last_callers_[NodeId(call.node)] = call.process;
    listener_(call.node, call.what, error);
  }
  if (room > 0 && call.write_part(room)) return;
  if (error != 0) return call.resume(error);
  hold_after(call);
  if (waiting.returns_after > Duration()) stop_after(call, false, waiting.returns_after);
  call.resume();
}

void CallPacer::fail_next(const PlannedFault& fault) {
  failing_.emplace_back(fault.node.value(), plan_.failed_calls.at(fault.index));
}

// The kernel knows nothing of this error, so it would tell no other descriptor of the file.
void CallPacer::fail_sync(const TrappedCall& call) {
  Machine& machine = rack_.at(call.node);
  world_.disk(NodeId(call.node)).lost = true;
  machine.disk.drop_dirty_pages(call.file());
  const auto link_of = [](pid_t pid, int number) {
    return target_of(proc_of(pid) / "fd" / std::to_string(number));
  };
  const std::string path = link_of(call.process, call.descriptor());
  for (const pid_t pid : machine.processes(/*only_own=*/true))
    for (const int number : numbers_in(proc_of(pid) / "fd"))
      if (link_of(pid, number) == path &&
          ::syscall(SYS_kcmp, call.process, pid, KCMP_FILE, call.descriptor(), number) > 0)
        untold_.emplace(pid, number);
  events_.disk_error(NodeId(call.node), DiskError::failed_sync);
}

CallPacer::Trouble CallPacer::trouble_for(const TrappedCall& call) {
  const NodeId node(call.node);
  SimDisk& disk = world_.disk(node);
  if (call.what.is_sync() && untold_.erase({call.process, call.descriptor()}) > 0) return {EIO};
  const auto aimed = std::ranges::find_if(failing_, [&](const auto& one) {
    return one.first == call.node && one.second.what == call.what;
  });
  std::optional<RecordedRun::FailedCall> failed;
  if (aimed != failing_.end()) {
    failed = aimed->second;
    failing_.erase(aimed);
  }
  if (call.what.is_sync() && (failed || std::exchange(disk.fails_next_sync, false))) {
    fail_sync(call);
    return {EIO};
  }
  if (failed) {
    events_.disk_error(node, DiskError::failed_call);
    return failed->error == CallError::eio ? Trouble{EIO} : Trouble{ENOSPC, failed->result};
  }
  if (call.what.is_write() && std::exchange(disk.fails_next_write, false)) {
    events_.disk_error(node, DiskError::failed_transfer);
    return {EIO};
  }
  const RecordedRun::Call* const refusal = plan_.refusal_of(call.what);
  if (rack_.now() >= disk.full_until || refusal == nullptr) return {};
  events_.disk_error(node, DiskError::full);
  const bool has_room = call.what.is_write() && refusal->result > 0 &&
                        std::exchange(filled_until_[node], disk.full_until) != disk.full_until;
  return {ENOSPC, has_room ? refusal->result : 0};
}

// Loose holds have drawn lengths, as equal ones would keep the threads in their order. Many are
// short, as some races need the thread back before another one has finished.
void CallPacer::hold_after(const TrappedCall& call) {
  const Time now = rack_.now();
  for (auto& [hold, made] : holds_) {
    if (hold.node != call.node || hold.what != call.what) continue;
    Duration lasts = hold.lasts + (std::max(hold.at, now) - now);
    if (plan_.aiming == Aiming::loose) {
      if (now >= stalled_until_[NodeId(call.node)]) continue;
      const auto draw = [this](std::int64_t most) {
        return world_.choice().in(Range{0, most}, Purpose::program_faults, 0, draws_++);
      };
      constexpr std::int64_t kMostHalvings = 3;
      const std::int64_t longest = 2 * hold.lasts.us() >> draw(kMostHalvings);
      lasts = microseconds(draw(longest));
    } else if (now < hold.since || ++made != hold.nth) {
      continue;
    }
    stop_after(call, hold.is_whole, lasts);
    events_.delayed(NodeId(call.node), now + lasts);
  }
}

void CallPacer::stop_after(const TrappedCall& call, bool is_whole, Duration lasts) {
  for (const pid_t thread : call.stop_after(is_whole))
    stopped_.emplace_back(thread, Deadline(rack_.now(), lasts));
}

void CallPacer::forget(Party node) {
  if (!is_client(node)) calls_of_life_[NodeId(node)].clear();
  waiting_.remove_if([node](const Waiting& one) { return one.call.node == node; });
}

std::set<pid_t> CallPacer::held_threads() const {
  std::set<pid_t> threads;
  for (const Waiting& one : waiting_) threads.insert(one.call.thread);
  return threads;
}

// ---- anchors

// A node repeats its routine calls as its timers and batches have it. But the first call of a class
// since its start shows that it has entered another stage of its work.
bool CallPacer::is_new(Party node, const CallClass& call) {
  return count_in(calls_of_life_[NodeId(node)], call) == 0;
}

bool CallPacer::lacks_new_call(const Aim& aim) {
  return std::ranges::any_of(aim.approach.missing(),
                             [&](const CallClass& call) { return is_new(aim.node, call); });
}

// Returns whether a held call must be made, so that its node can get nearer to the anchor.
bool CallPacer::is_in_the_way(const Aim& aim, const CallClass& held, Duration stood) {
  if (!aim.approach.has_last_call()) return true;
  return stood >= kLongestSettling && lacks_new_call(aim) && !is_new(aim.node, held);
}

// One thread may make the anchor's last call while another is still in an earlier one.
bool CallPacer::is_on_its_way(const Aim& aim, Duration stood) {
  return !aim.approach.has_last_call() || lacks_new_call(aim) ||
         (stood < kLongestSettling && !aim.approach.missing().empty()) || rack_.is_busy(aim.node);
}

// A node that has stopped at the nearest call has not missed its anchor.
void CallPacer::pass(Aim& aim, const ClientsNeed& clients) {
  aim.is_passed = true;
  const FileCalls &made = aim.approach.made(), &wanted = aim.anchor.calls;
  const bool is_reached = aim.approach.has_last_call();
  const std::size_t nearest =
      is_reached ? made.size() : up_to_nearest_call(made, wanted, *plan_.recorded).size();
  course_.arrivals.push_back({aim.number, aim.node, made, nearest});
  if (course_.miss) return;
  if (!is_reached && (made.empty() || nearest < made.size())) {
    const CallClass call = aim.approach.missing().front();
    course_.miss = {.node = aim.node,
                    .awaited = call,
                    .made = static_cast<std::uint32_t>(std::ranges::count(made, call)),
                    .instead = aim.first_held};
  } else if (clients.answers < aim.anchor.answers) {
    course_.miss = {aim.node, {}, clients.answers, aim.anchor.answers};
  }
}

// ---- the clock

Time CallPacer::limit(const ClientsNeed& clients, Duration stood) {
  const Time now = rack_.now();
  aims_.remove_if([now](const Aim& aim) { return now > aim.anchor.at; });
  Time limit = clients.limit;
  for (Aim& aim : aims_) limit = std::min(limit, limit_of(aim, clients, stood));
  for (auto& [hold, made] : holds_) {
    if (plan_.aiming == Aiming::loose || made >= hold.nth) continue;
    limit = std::min(limit, hold.at);
    if (now < hold.at || stood < kLongestSettling) continue;
    if (!course_.miss) course_.miss = {hold.node, hold.what, made, hold.nth};
    made = hold.nth;
  }
  if (limit > now || stood < kRest || real_now() < last_call_at_ + kRest) return limit;
  const auto held = std::ranges::find_if(waiting_, [&](const Waiting& one) {
    Aim* const aim = aim_at(one.call.node);
    return one.is_held && aim != nullptr &&
           (clients.awaits_success ||
            (now == aim->anchor.at && is_in_the_way(*aim, one.call.what, stood)));
  });
  if (held != waiting_.end() && !rack_.is_busy(0)) {
    perform(*held);
    waiting_.erase(held);
  }
  return limit;
}

// At both ends of the aim's span, the clock waits for the node to finish what it is doing.
Time CallPacer::limit_of(Aim& aim, const ClientsNeed& clients, Duration stood) {
  Anchor& anchor = aim.anchor;
  const Time now = rack_.now();
  if (aim.node == 0) {
    const Time begin(anchor.since.us() - (anchor.is_since_try ? 1 : 0));
    if (now < begin) return begin;
    const NodeId leader = world_.who_leads(candidates_for(anchor.meant));
    const Party node =
        (means_leader(anchor.meant) && !leader.is_none() ? leader : anchor.node).value();
    if (anchor.is_since_try &&
        (clients.limit <= now || (stood < kLongestSettling && rack_.is_busy(node))))
      return now;
    aim.node = node;
  }
  if (aim.is_passed) return Time::never();
  if (now < anchor.at || clients.limit <= now ||
      (stood < longest_wait_ && is_on_its_way(aim, stood)))
    return anchor.at;
  pass(aim, clients);
  return Time::never();
}

}  // namespace quorate::sim::program::real
