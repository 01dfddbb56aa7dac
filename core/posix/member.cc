#include "core/posix/member.h"

#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "core/base/config/config.h"
#include "core/posix/data_folder.h"
#include "core/posix/discarded_bytes.h"
#include "core/posix/member_file.h"
#include "core/posix/monotonic_clock.h"
#include "core/posix/posix_error.h"
#include "core/posix/process.h"
#include "core/posix/roster_entry.h"
#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

// Descriptors that are not clients': peers, those who have not said who they are, our own files.
constexpr std::size_t kOtherDescriptors = 2 * kMaxMembers + PeerIo::kMaxPending + 32;

void check(const MemberConfig& config) {
  const NodeConfig& node = config.node;
  if (node.members < 1 || node.members > kMaxMembers)
    throw PosixError("a cluster has 1 to 32 members, not " + std::to_string(node.members));
  if (node.id.is_none() || node.id.value() > node.members)
    throw PosixError("the members are 1 to " + std::to_string(node.members) + ": there is no " +
                     std::to_string(node.id.value()));
  if (config.places.size() != node.members)
    throw PosixError("a cluster of " + std::to_string(node.members) + " needs as many addresses, " +
                     "here are " + std::to_string(config.places.size()));
  if (config.folder.empty()) throw PosixError("a member needs a data folder");
  find_claim(config.folder, node);  // throws before another member's folder is touched
  if (!config.rejoins) require_kept_log(config.folder);
}

// A name that others know need not be known here.
Address listening(const std::string& at, const std::string& found, const std::string& key) {
  if (!at.empty()) return parse_address(at);
  try {
    return parse_address(found);
  } catch (const PosixError& error) {
    throw PosixError(std::string(error.what()) + "; it is this member's own: if it listens " +
                     "elsewhere, " + key + " says where");
  }
}

PollLoopSettings settings_of(const MemberConfig& config, const MemberEars& ears,
                             std::function<SyncMark()> mark, std::function<bool()> make_room) {
  check(config);
  ignore_write_signals();
  PollLoopSettings settings;
  const std::size_t descriptors = raise_descriptor_limit();
  if (descriptors <= kOtherDescriptors)
    throw PosixError("a member needs more than " + std::to_string(kOtherDescriptors) +
                     " descriptors, the limit is " + std::to_string(descriptors));
  settings.max_clients = std::min(config.max_clients, descriptors - kOtherDescriptors);
  if (settings.max_clients < config.max_clients && ears.notice)
    ears.notice("serves at most " + std::to_string(settings.max_clients) +
                " clients at once: the limit of open files is " + std::to_string(descriptors));
  for (const MemberConfig::Place& place : config.places) settings.peers.emplace_back(place.peers);
  const MemberConfig::Place& self = config.places[config.node.id.value() - 1];
  settings.listen_peers = listening(self.listen_peers, self.peers, "listen_peers");
  settings.listen_clients = listening(self.listen_clients, self.clients, "listen_clients");
  settings.disk = {config.folder, config.synced, config.sync, {}, std::move(mark)};
  settings.disk.remove_spare_files = std::move(make_room);
  settings.notice = ears.notice;
  return settings;
}

// Clock and process id would not do: machines that boot from one image may share both.
std::uint64_t random_number() {
  std::uint64_t number = 0;
  while (::getrandom(&number, sizeof(number), 0) < 0)
    if (errno != EINTR) throw_errno("getrandom");
  return number;
}

MemberConfig completed(MemberConfig config) {
  config.node.cluster = cluster_number(config.node);
  config.node.release = QUORATE_VERSION;
  return config;
}

// `disk` has the folder locked.
Start start_in_folder(const MemberConfig& config, FileDisk& disk) {
  const std::optional<Claim> claim = find_claim(config.folder, config.node);
  FoundFolder found{.log_bytes = disk.size(),
                    .mark = disk.found_mark().trusted(),
                    .keeps_mark = config.synced,
                    .rejoins = config.rejoins};
  if (claim) found.cluster = claim->cluster;
  // After a rescue, or a part of one, the cluster's log may lack records that only the copies have.
  if (!claim || !found.mark) keep_all_discarded(config.folder);
  const Start start = plan_start(config.node, found, random_number());
  disk.start_with(start.mark);
  claim_folder(config.folder, claim, start.config);
  return start;
}

// Returns whether the log has nothing of `generation` or an earlier one. If a repair ends so, no
// member had the lost records, and the cluster has started with an empty log.
bool begins_after(const Wal& wal, Generation generation) {
  return wal.base().is_none() &&
         (wal.last_lsn().is_none() || wal.generation_at(Lsn(1)) > generation);
}

std::vector<std::string> addresses_of(const MemberConfig& config) {
  std::vector<std::string> addresses;
  for (const MemberConfig::Place& place : config.places) addresses.push_back(place.clients);
  return addresses;
}

Roster roster_of(const MemberConfig& config) {
  Roster roster;
  for (const MemberConfig::Place& place : config.places)
    roster.push_back(roster_entry(place.peers, place.clients));
  return roster;
}

LoopbackWatch loopback_watch_of(const MemberConfig& config) {
  const std::size_t own = config.node.id.value() - 1;
  if (!config.places[own].listen_peers.empty()) return {};
  std::vector<std::string> addresses;
  for (const MemberConfig::Place& place : config.places) addresses.push_back(place.peers);
  return {addresses, own};
}

}  // namespace

Member::Member(const MemberConfig& config, MemberEars ears)
    : config_(completed(config)),
      ears_(std::move(ears)),
      loop_(settings_of(
          config_, ears_, [this] { return driver_.current_mark(); },
          [this] { return remove_replaced_copies(); })),
      loopback_(loopback_watch_of(config_)),
      start_(start_in_folder(config_, loop_.disk())),
      driver_(start_, sound_rules(), addresses_of(config_), roster_of(config_)),
      cluster_(driver_.cluster()) {
  Env env = loop_.env();
  if (std::optional<LogMirror> mapped = loop_.disk().map())
    driver_.start_from(env, std::move(*mapped));
  else
    driver_.start(env);
  for (const Fact& fact : driver_.facts())
    if (fact.kind == FactKind::unknown_format)
      throw PosixError("the log " + config_.folder + "/log is left as it is: " + narrate(fact));
  report();
  if (const std::string& saved = loop_.disk().discarded(); !saved.empty() && ears_.notice)
    ears_.notice(saved);
  if (halted()) throw DiskError(why_halted());
  if (!config_.synced) return;
  const auto turn = [this] {
    tell(loop_.wait(driver_.next_deadline()), true);
    return !halted() && !loop_.is_stopped();
  };
  stand_in_ = std::make_unique<StandIn>(turn, [this] { loop_.nudge(); });
}

bool Member::turn(Time until) {
  const Time due = std::min(until, driver_.next_deadline());
  const Time begins = moment();
  const Happenings& happenings = loop_.wait(std::min(due, loopback_.due()));
  if (const std::string notice = loopback_.look(loop_.now()); !notice.empty() && ears_.notice)
    ears_.notice(notice);
  constexpr Duration kStandstill = milliseconds(1000);
  if (due < loop_.now() && loop_.now() - due >= kStandstill && ears_.stood_still)
    ears_.stood_still(loop_.now() - due, due < begins && begins - due >= kStandstill);
  tell(happenings, true);
  if (FileDisk& disk = loop_.disk(); disk.take_left()) {
    int error = 0;
    stand_in_->while_doing([&] { error = disk.sync_here(); });
    if (halted()) return false;
    disk.tell_ended(error);
  }
  const Happenings& more = loop_.finished_at_once();
  if (!more.empty()) tell(more, false);
  if (halted()) return false;
  if (!loop_.is_stopped()) return true;
  loop_.disk().sync_tail();
  return false;
}

void Member::tell(const Happenings& happenings, bool look_at_clock) {
  Env env = loop_.env();
  driver_.begin(env);
  for (const Happening& happening : happenings) deliver(driver_, env, happening);
  // After a sync the next one is made as that was.
  const bool is_lone = happenings.size() == 1;
  if (!is_lone || happenings.front().kind != Happening::Kind::synced)
    loop_.disk().leave_syncs(is_lone && stand_in_);
  if (look_at_clock && env.clock.now() >= driver_.next_deadline()) driver_.time_passed(env);
  driver_.end(env);
  report();
}

void Member::report() {
  if (driver_.cluster() != std::exchange(cluster_, driver_.cluster())) {
    if (config_.node.elects())  // A failure does no harm, since the log has the identity.
      write_member_file(config_.folder, config_.node.id, cluster_);
    else
      note_member(config_.folder, config_.node.id, cluster_);
  }
  for (const Fact& fact : driver_.facts()) {
    has_seen_data_ |= fact.kind == FactKind::peer_connected && !fact.lsn.is_none();
    if (fact.kind == FactKind::doubt_ended &&
        begins_after(driver_.node()->log().wal(), start_.mark.generation))
      keep_all_discarded(config_.folder);
    if (const std::string notice = notice_of(fact); !notice.empty() && ears_.notice)
      ears_.notice(notice);
    if (ears_.fact) ears_.fact(fact);
  }
}

bool Member::remove_replaced_copies() const {
  if (driver_.node() == nullptr || !driver_.node()->replaces_lost_records()) return false;
  const std::vector<std::string> removed = remove_spare_discarded(config_.folder);
  for (const std::string& path : removed)
    if (ears_.notice)
      ears_.notice("removed " + path + " to make room: the leader's log replaces those records");
  return !removed.empty();
}

std::string Member::notice_of(const Fact& fact) const {
  const auto file = [this](const char* name) { return config_.folder + "/" + name; };
  if (fact.kind == FactKind::damage_found)
    return "the log " + file("log") + " is corrupted: " + narrate(fact);
  if (fact.kind == FactKind::started && !loop_.disk().found_mark().is_intact() && config_.synced &&
      !fact.lsn.is_none())
    return "the file " + file("durable") + " is corrupted or missing, and is written again";
  const bool is_lost =
      fact.kind == FactKind::doubt_begun && static_cast<TailLoss>(fact.a) == TailLoss::certain;
  const auto wait = static_cast<Wait>(fact.b);
  const bool is_stuck =
      fact.kind == FactKind::doubt_lasts && (wait == Wait::repair || wait == Wait::rescue);
  if (!is_lost && !is_stuck) return {};
  const bool may_be_new = driver_.node()->doubt().is_certain() && !has_seen_data_ &&
                          driver_.node()->log().generation().is_none();
  const char* const if_new =
      may_be_new ? ". To begin a new cluster instead, if no member has data, stop all members, "
                   "move their folders away, and start them without --rejoin"
                 : "";
  const char* const remedy =
      is_stuck && fact.a == 0
          ? "All members are there. If too few have whole logs, only a rescue helps:"
          : "Start all other members to repair it. If their data is lost, too,";
  return "the log " + file("log") + " may lack confirmed writes. " + remedy +
         " see \"Repairing a member\" in the manual's store/cluster.md" + if_new;
}

std::string Member::why_halted() const {
  const std::string& error = loop_.disk().last_error();
  return name() +
         " stops after a disk error: " + (error.empty() ? "its log can't be written" : error);
}

}  // namespace quorate
