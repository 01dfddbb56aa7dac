#include "sim/linux/scheduler/holds.h"

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/code_sites.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/linux/scheduler/late_goroutine.h"
#include "sim/linux/scheduler/meanwhile.h"
#include "sim/linux/scheduler/runtimes.h"
#include "sim/linux/scheduler/switch_points.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// The odds in this file decide only how soon a race is found. Changing one gives each seed with
// drawn holds a different run.

// The settings that a run draws once, so that runs differ in the rate and length of their holds.
enum HoldSetting : std::uint8_t {
  kHoldChance,
  kHoldScale,
  kHasEvenHolds,
  kSampleShare,
  kAimsAtSite
};
constexpr std::uint64_t kChanceLevels = 3;  // a run divides its chance of a hold by 1, 2 or 4
constexpr std::uint64_t kScaleLevels = 6;   // its longest preemption by 1, 2, ... or 32
constexpr std::uint64_t kSampleLevels = 4;  // its sample of instructions by 1, 2, 4 or 8

// A stall at `many` sites prefers the calls after which another thread may act on what this one
// has half done: a handover, or the end of a wait.
constexpr std::int64_t kHoldsHandoverOneIn = 2;
constexpr std::int64_t kHoldsOtherCallOneIn = 16;
// Its holds double in length until a draw stops them, so most are short and a few are very long.
constexpr std::int64_t kShortestStallUs = 20;
constexpr std::int64_t kStopsDoublingOneIn = 4;
constexpr std::int64_t kHoldsProcessOneIn = 4;  // the other holds stop only one thread

// A stall at `few` sites or at `one` skips some of its chances, so that the same call is also made
// without a hold.
constexpr std::int64_t kSkipsAimedHoldOneIn = 8;
// An aim that is not met for this many of the longest holds is given up.
constexpr std::int64_t kAimLastsHolds = 32;

// The share of a fault's time that its holds may cover.
constexpr std::int64_t kRandomStallPercent = 100;
constexpr std::int64_t kAimedStallPercent = 80;

// In a run with uneven preemptions, each is further divided by 1, 2, ... or 128.
constexpr std::int64_t kUnevenLevels = 8;
// A switch point may rest this long even at the start of its fault.
constexpr std::int64_t kFirstRestUs = 1000;

// How a preemption samples instructions and spends its time. Each stop at a switch point costs a
// trap, so points are limited in number, and rest after their first stops.
struct Density {
  std::size_t one_in;         // of the instructions get a point, before kSampleShare divides them
  std::size_t most_points;    // of one sample of one file
  std::int64_t free_stops;    // of a point, before it rests
  std::int64_t rest_percent;  // of the fault's time so far, at most
  std::int64_t held_percent;  // likewise
};
constexpr Density kDense{
    .one_in = 1, .most_points = 8192, .free_stops = 16, .rest_percent = 25, .held_percent = 10};
constexpr Density kSparse{
    .one_in = 4, .most_points = 512, .free_stops = 3, .rest_percent = 100, .held_percent = 10};
constexpr Density kAtOneSite{
    .one_in = 4, .most_points = 512, .free_stops = 3, .rest_percent = 100, .held_percent = 50};

// Only a point's first stops weigh much in the choice of a long hold, which has no budget.
constexpr Density kForLongHold{
    .one_in = 1, .most_points = 8192, .free_stops = 3, .rest_percent = 25, .held_percent = 0};

Density density_of(const Holding& holding) {
  if (holding.long_hold) return kForLongHold;
  const Sites sites = holding.sites;
  return sites == Sites::many ? kDense : sites == Sites::one ? kAtOneSite : kSparse;
}

// Whether the call tells another thread or machine something, or makes something durable.
bool is_handover(long call) {
  constexpr long kCalls[] = {SYS_write,   SYS_writev,   SYS_pwrite64, SYS_sendto,
                             SYS_sendmsg, SYS_sendmmsg, SYS_fsync,    SYS_fdatasync,
                             SYS_rename,  SYS_renameat, SYS_kill};
  return std::ranges::contains(kCalls, call);
}

// An aimed stall holds only these calls: holding all rare calls drowned the one that mattered. A
// write is guessed to be a wake-up by its size, and a wrong guess only adds a hold.
bool wakes_another(const Thread& thread, long call, long result) {
  constexpr long kPipeWakeUpBytes = 1, kEventfdBytes = 8;
  switch (call) {
    case SYS_kill: return static_cast<int>(thread.registers.rdi) != thread.pid;
    case SYS_clone:
    case SYS_tgkill: return true;
    case SYS_futex: return result > 0;
    case SYS_write: return result == kPipeWakeUpBytes || result == kEventfdBytes;
    default: return false;
  }
}

void require_call(const std::string& name) {
  if (name == kThreadStart) return;
  for (long call = 0; call < kCallNumbers; ++call)
    if (name_of_call(call) == name) return;
  throw FaultySystem("the scenario holds a thread after " + reading::in_quotes(name) +
                     ", which is no system call; `--trace --calls` shows their names");
}

// As it is compiled: not one that Go has inlined. Empty: it has no name that a scenario can hold.
std::string function_of(const Process& process, const Thread& thread) {
  for (const CodeAddress& code : stack_of(process, thread, 1).frames)
    if (!code.file.empty())
      return reading::shown(code.function, Hold::kLongestFunction) == code.function ? code.function
                                                                                    : "";
  return {};
}

}  // namespace

Holding& begin_holds(Kernel& kernel, Machine& machine, const PlannedFault& fault) {
  const bool preempts = fault.kind == FaultKind::preemption;
  Holding& holding = holding_for(machine, fault.kind) = {};
  holding.began_at = kernel.now();
  holding.until = kernel.now() + fault.lasts;
  holding.fault = fault.index;
  holding.longest = fault.by;
  holding.sites = fault.sites;
  holding.has_site = !fault.site.empty();
  holding.salt = kernel.choice.draw(Purpose::program_holds, 0, preempts ? 1 : 0);
  holding.draws = holding.salt ^ mix(kernel.now().us());
  holding.is_drawn = fault.holds == nullptr;
  if (preempts) machine.computing.reset();  // it would use the same switch points
  if (holding.is_drawn) return holding;
  std::set<std::string> calls;
  for (std::uint32_t nth = 0; const Hold& hold : *fault.holds) {
    if (!preempts && calls.insert(hold.call).second) require_call(hold.call);
    const bool is_named = fault.holds->size() - nth <= HeldThread::kMostNamed;
    holding.listed.insert({kernel.now() + microseconds(hold.wait_us), {hold, nth++, is_named}});
    ++kernel.missed_holds;
  }
  return holding;
}

// ---- choices

std::int64_t Holder::draw(std::int64_t bound) {
  return kernel_.choice.in(Range{0, bound - 1}, Purpose::program_holds, whom_of(machine_.party),
                           holding_.draws++);
}

std::int64_t Holder::setting(std::uint64_t which, std::uint64_t bound) const {
  return static_cast<std::int64_t>(mix(holding_.salt + which) % bound);
}

// The run ranks all keys, and aims at the first one that the machine has met lately. So a rare call
// is chosen as often as a frequent one, and no run aims at one that the program never makes.
bool Holder::is_aim(std::uint64_t key) {
  const std::uint64_t rank = mix(holding_.salt ^ mix(key));
  if (rank > holding_.aim &&
      now_ < holding_.aim_seen_at + microseconds(kAimLastsHolds * holding_.longest.us()))
    return false;
  holding_.aim_seen_at = now_;
  return std::exchange(holding_.aim, rank) == rank;
}

// Holds that cover all of the time only make a slow machine, on which programs miss their timeouts.
// So holds have a budget that grows with the time, and unused budget is capped at a few holds.
bool Holder::can_afford(std::int64_t us, std::int64_t percent) {
  constexpr std::int64_t kSavedHolds = 5;
  percent = std::min(percent, kernel_.settings.most_held_percent);
  const Duration earned = microseconds((now_ - holding_.began_at).us() * percent / 100);
  holding_.covered = std::max(holding_.covered, earned);
  const Time end = now_ + microseconds(us);
  return (holding_.covered + (end - std::clamp(machine_.held_until, now_, end))).us() <=
         kSavedHolds * holding_.longest.us() + earned.us();
}

std::optional<Hold> Holder::take_listed(const std::function<bool(Holding::Listed&)>& is_here) {
  auto& all = holding_.listed;
  for (auto one = all.begin(); one != all.end() && one->first <= now_; ++one) {
    auto& [hold, nth, is_named, times, points] = one->second;
    if ((hold.thread != 0 && hold.thread != listed_id()) || !is_here(one->second)) continue;
    if (++times == 1) --kernel_.missed_holds;
    if (times == 1 && is_named) named_ = nth;
    return times < hold.count ? hold : all.extract(one).mapped().hold;
  }
  return {};
}

// ---- after calls

std::optional<Hold> Holder::at_start() {
  if (!holding_.is_drawn)
    return take_listed([](const auto& one) { return one.hold.call == kThreadStart; });
  if (!holding_.long_hold || !long_hold_point().at_start()) return {};
  return Hold{.call = std::string(kThreadStart), .for_us = long_hold_us()};
}

// A thread that has not begun has no stack, so its report shows that of its creator.
void Holder::note_creator(int child) {
  for (const auto& [from, one] : holding_.listed)
    if (one.is_named && one.hold.call == kThreadStart &&
        (one.hold.thread == 0 || one.hold.thread == listed_id(child)))
      holding_.creators[child] = {stack_without_interpreter(process_, thread_)};
}

std::optional<Hold> Holder::after_call(const FinishedCall& finished) {
  finished_ = finished;
  const long call = finished.number;
  if (!holding_.is_drawn) {
    if (kernel_.trace().is_traced && (call == SYS_clone || call == SYS_clone3 || call == SYS_fork))
      note_creator(static_cast<int>(finished.result));
    return take_listed([call](const auto& one) { return one.hold.call == name_of_call(call); });
  }
  if (!holding_.long_hold)
    return draw_stall(call, finished.result, finished.waited > Duration() && !thread_.has_slept);
  if (!long_hold_point().after(finished)) return {};
  return Hold{.call = name_of_call(call), .for_us = long_hold_us()};
}

// `was_woken`: the call has waited, and was no sleep.
std::optional<Hold> Holder::draw_stall(long call, long result, bool was_woken) {
  if (result < 0) return {};
  const std::int64_t longest_us = holding_.longest.us();
  if (holding_.has_site) {
    if (!holding_.is_at_site || draw(kSkipsAimedHoldOneIn) == 0) return {};
    const std::int64_t us = about(longest_us);
    if (!can_afford(us, kAimedStallPercent)) return {};
    return Hold{.call = name_of_call(call), .for_us = us};
  }
  if (holding_.sites == Sites::many) {
    const std::int64_t one_in =
        is_handover(call) || was_woken ? kHoldsHandoverOneIn : kHoldsOtherCallOneIn;
    if (draw(one_in << setting(kHoldChance, kChanceLevels)) != 0) return {};
    std::int64_t us = kShortestStallUs;
    while (us < longest_us && draw(kStopsDoublingOneIn) != 0) us *= 2;
    us = about(std::min(us, longest_us));
    if (!can_afford(us, kRandomStallPercent)) return {};
    return Hold{
        .call = name_of_call(call), .for_us = us, .is_whole = draw(kHoldsProcessOneIn) == 0};
  }
  // The depth of the stack tells the callers of libc apart.
  const std::uint64_t site =
      setting(kAimsAtSite, 2) == 0 ? 0 : thread_.registers.rsp % kStackAlignment;
  const bool is_chosen = holding_.sites == Sites::few ? wakes_another(thread_, call, result)
                                                      : is_aim(site * kCallNumbers + call);
  if (!is_chosen || draw(kSkipsAimedHoldOneIn) == 0) return {};
  const std::int64_t us = 1 + draw(longest_us);
  if (!can_afford(us, kAimedStallPercent)) return {};
  return Hold{.call = name_of_call(call), .for_us = us};
}

// ---- before instructions

// Atomic instructions are few, so they get a sample of their own.
void Holder::set_sample(Address at, const Region& code) {
  const Density density = density_of(holding_);
  // The run that weighs the points for a long hold must have had as many.
  const std::int64_t thinning = holding_.long_hold ? 0 : setting(kSampleShare, kSampleLevels);
  for (const bool only_atomic : {true, false}) {
    if (!only_atomic && is_in_runtime({code.path})) return;
    const auto sites = code_sites_in(*InstalledFile::at(code.path), only_atomic);
    const std::size_t one_in =
        std::max(density.one_in << thinning, sites.size() / density.most_points);
    set_sample_of_points(*process_.space, at, code, sites, one_in, holding_.salt);
  }
}

void Holder::set_drawn_points(bool has_new_code) {
  Space& space = *process_.space;
  if (has_new_code)
    for (const auto& [at, code] : space.regions())
      if (can_have_points(code) && !code.has_switch_points) set_sample(at, code);
  auto& resting = process_.resting_points;
  while (!resting.empty() && resting.begin()->first <= now_)
    space.toggle_switch_point(resting.extract(resting.begin()).mapped(), true);
}

void Holder::set_listed_points(bool has_new_code) {
  Space& space = *process_.space;
  for (auto& [from, listed] : holding_.listed) {
    if (from > now_) break;
    if (has_new_code) listed.points.erase(process_.memory);
    if (listed.hold.thread != 0 && listed.hold.thread != listed_id()) continue;
    const auto [points, is_new] = listed.points.try_emplace(process_.memory);
    for (const Address point : points->second) space.toggle_switch_point(point, true);
    if (!is_new) continue;
    for (const auto& [at, code] : space.regions())
      if (can_have_points(code))
        if (const auto site = site_named(*InstalledFile::at(code.path), listed.hold.code,
                                         mix(holding_.salt + listed.nth)))
          points->second.insert(set_point(space, at, code, *site));
  }
}

void Holder::update_points() {
  // The child of a vfork() must leave its parent's points alone.
  if (process_.holds_parent) return;
  Space& space = *process_.space;
  if (!is_active() || process_.preempted_by != holding_.fault) {
    space.remove_switch_points();
    process_.resting_points.clear();
    process_.preempted_by.reset();
  }
  // A short hold of the only thread changes nothing.
  const bool is_in_vain = holding_.is_drawn && !holding_.long_hold && machine_.threads.size() == 1;
  if (!is_active() || (is_in_vain && !process_.preempted_by)) return;
  const bool has_new_code = std::exchange(space.has_new_code, false) || !process_.preempted_by;
  process_.preempted_by = holding_.fault;
  holding_.is_drawn ? set_drawn_points(has_new_code) : set_listed_points(has_new_code);
  // A thread that has been held must get past its point.
  if (space.toggle_switch_point(thread_.registers.rip, false) && holding_.is_drawn)
    process_.resting_points.emplace(now_, thread_.registers.rip);
}

// After its first stops a point rests for ever longer, so their number grows only with the
// logarithm of the time.
void Holder::let_rest(Address point, bool is_wanted) {
  const Density density = density_of(holding_);
  std::int64_t rest_us = 0;
  if (process_.space->stops_at(point) >= density.free_stops && !is_wanted)
    rest_us = draw(kFirstRestUs + (now_ - holding_.began_at).us() * density.rest_percent / 100);
  process_.resting_points.emplace(now_ + microseconds(rest_us), point);
}

std::optional<Hold> Holder::at_switch_point() {
  if (!is_active() || process_.holds_parent) return {};
  const Address at = thread_.registers.rip;
  const auto& [begin, code] = *process_.space->region_at(at);
  const std::uint64_t offset = code.offset + (at - begin);
  if (!holding_.is_drawn) {
    auto hold = take_listed([&](auto& one) { return one.points[process_.memory].contains(at); });
    if (hold && hold->code.ends_with(kAnyInstruction)) hold->code = name_of_site(code.path, offset);
    if (hold && named_) hold->function = function_of(process_, thread_);
    return hold;
  }
  if (holding_.long_hold) {
    let_rest(at, /*is_wanted=*/false);
    if (!long_hold_point().at_instruction()) return {};
    return Hold{.code = name_of_site(code.path, offset), .for_us = long_hold_us()};
  }
  const bool is_aimed = holding_.sites == Sites::one;
  std::int64_t us = holding_.longest.us();
  if (!is_aimed)
    us >>= setting(kHoldScale, kScaleLevels) +
           (setting(kHasEvenHolds, 2) == 0 ? 0 : draw(kUnevenLevels));
  us = about(std::max<std::int64_t>(us, 1));
  const bool may_hold =
      (!is_aimed || is_aim(offset)) && can_afford(us, density_of(holding_).held_percent);
  let_rest(at, is_aimed && may_hold);
  if (!may_hold || draw(1 << setting(kHoldChance, kChanceLevels)) != 0) return {};
  return Hold{.code = name_of_site(code.path, offset), .for_us = us};
}

// ---- the hold

void Holder::hold(Hold hold) {
  const Time from = kernel_.now(), until = from + microseconds(hold.for_us);
  holding_.covered = holding_.covered + (until - std::clamp(machine_.held_until, from, until));
  machine_.held_until = std::max(machine_.held_until, until);
  for (Thread* const one : machine_.all_threads())
    if (one == &thread_ || (hold.is_whole && one->pid == thread_.pid))
      one->held_until = std::max(one->held_until, until);
  const std::optional<Duration>& short_hold = kernel_.settings.longest_short_hold;
  thread_.has_long_hold = short_hold && hold.for_us > short_hold->us() && !hold.is_whole;
  if (kernel_.trace().is_traced) tell(hold);
  hold.wait_us = (now_ - holding_.began_at).us();
  hold.thread = listed_id();
  hold.count = 1;
  ++holding_.made;
  if (holding_.long_hold) holding_.until = from;
  if (hold.call != kThreadStart) kernel_.observer().held(machine_.party, hold);
  kernel_.holds.push_back({holding_.fault, std::move(hold)});
}

void Holder::tell(const Hold& hold) {
  // The longer a hold is, the more the story makes of it.
  constexpr std::int64_t kLongUs = 50'000;
  const bool is_at_start = hold.call == kThreadStart;
  const std::string who = hold.is_whole ? process_.name : name_of(process_, thread_);
  const std::string how = " held for " + reports::virtual_time(hold.for_us) +
                          (hold.call.empty() ? " at " + hold.code
                           : is_at_start     ? " at its start"
                                             : " after " + hold.call + "()");
  kernel_.trace().note(machine_.party, who + " is" + how,
                       named_                  ? Topic::trouble
                       : hold.for_us < kLongUs ? Topic::routine
                                               : Topic::other);
  if (!named_) return;
  SeenThread seen = seen_thread(process_, thread_);
  seen.stacks = {is_at_start ? holding_.creators[thread_.id].frames
                             : stack_without_interpreter(process_, thread_)};
  if (finished_.ends_sleep()) seen.slept = finished_.waited;
  kernel_.named_holds.push_back(
      {.words = who + (kernel_.network.nodes > 1 ? " on " + machine_.name : "") + how,
       .event = kernel_.trace().last_event(machine_.party),
       .stack = stack_of(process_, thread_).frames,
       .fault = holding_.fault,
       .nth = *named_,
       .machine = machine_.party,
       .until = kernel_.now() + microseconds(hold.for_us),
       .thread = std::move(seen),
       .was_woken = finished_.waited > Duration() && !finished_.has_timed_out});
  if (!is_at_start)
    kernel_.named_holds.back().goroutine = late_goroutine_of(process_, thread_, kernel_.now());
}

}  // namespace quorate::sim::program
