#include "sim/program/simulated/value_trail.h"

#include <algorithm>
#include <utility>

#include "sim/support/json/line_pattern.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr std::string_view kNotSynced = ", not synced";

reports::Clue of_node(const std::string& name, reports::Clue event) {
  event.words = name + ": " + event.words;
  return event;
}

// Whether the value that begins there breaks off at the end of the file, or at a hole. Any other
// bytes may be the program's own, between two pieces of it.
bool is_torn(const Contents& contents, std::uint64_t offset, std::string_view value) {
  constexpr std::size_t kLeastHole = 64;
  std::string bytes(std::min<std::uint64_t>(value.size() + kLeastHole, contents.size() - offset),
                    0);
  contents.read(offset, bytes);
  const bool is_plain = bytes.starts_with(value.substr(0, StoredText::kLongest));
  const auto same = static_cast<std::size_t>(
      (is_plain ? std::ranges::mismatch(bytes, value).in1 : std::ranges::find(bytes, '\0')) -
      bytes.begin());
  return same < value.size() &&
         std::string_view(bytes).substr(same, kLeastHole).find_first_not_of('\0') == bytes.npos;
}

}  // namespace

const char* words_for(LossCause cause) {
  switch (cause) {
    case LossCause::never_confirmed: return "never confirmed";
    case LossCause::never_stored: return "not seen in any file";
    case LossCause::still_stored: return "still in a file";
    case LossCause::not_synced: return "not synced";
    case LossCause::failed_sync: return "its sync had failed";
    case LossCause::directory_not_synced: return "its directory was not synced";
    case LossCause::renamed_over: return "lost with a rename";
    case LossCause::removed: return "its file was removed";
    case LossCause::truncated: return "its file was truncated";
    case LossCause::overwritten: return "overwritten";
    case LossCause::damaged: return "lost with a damaged disk";
  }
  return "?";
}

ValueTrail::ValueTrail(const std::string& value, const System& system)
    : roles_(system.roles), value_(value.substr(0, StoredText::kLongest)), whole_value_(value) {
  is_written_ = LinePattern(system.follow).is_in(value);  // no request tells of such a text
  if (is_written_ || !system.has_registers())
    text_.emplace(value);
  else
    for (const Encoding encoding : kEncodings) encodings_.emplace_back(value, encoding);
}

void ValueTrail::hear_of(Party client, const Request& request) {
  writers_.erase(client);
  if (!request.has_value()) return;
  const std::string& written = request.value;  // of a register, or else the words of the request
  const std::string_view begin = std::string_view(written).substr(0, StoredText::kLongest);
  if (text_ ? text_->find_in(written).has_value() : begin == value_) {
    is_written_ = true;
    writers_.insert(client);
  }
  if (begin.size() > value_.size() && begin.starts_with(value_))
    next_bytes_ += begin[value_.size()];
}

std::optional<std::uint64_t> ValueTrail::find(std::string_view bytes) const {
  if (text_) return text_->find_in(bytes);
  for (const StoredText& stored : encodings_)
    if (const std::optional<std::size_t> at = stored.find_in(bytes, next_bytes_)) return at;
  return {};
}

std::optional<std::uint64_t> ValueTrail::find(const Contents& contents, PageSearch& search) const {
  std::string bytes;
  return search.find(contents, [&](std::uint64_t start) -> PageSearch::Outcome {
    bytes.resize(std::min<std::uint64_t>(kPage + 2 * SoughtText::kReach, contents.size() - start));
    contents.read(start, bytes);
    const std::optional<std::uint64_t> at = find(bytes);
    if (at && *at < kPage + SoughtText::kReach &&
        (text_ || !is_torn(contents, start + *at, whole_value_)))
      return {true, start + *at};
    return {at.has_value()};
  });
}

ValueTrail::File ValueTrail::state_of(Node& node, const FileSystem& disk, InodeId id) const {
  const Inode& inode = disk.at(id);
  if (inode.links == 0) return {};
  auto& [of_data, of_durable_data] = node.searches[id];
  const std::optional<std::uint64_t> offset = find(inode.data, of_data);
  if (!offset) return {};
  const auto covers = [&](const Inode::Change& change) {
    return change.offset < *offset + value_.size() && *offset < change.offset + change.bytes.size();
  };
  const Held held = find(inode.durable_data, of_durable_data)     ? Held::synced
                    : std::ranges::any_of(inode.unsynced, covers) ? Held::unsynced
                                                                  : Held::only_cached;
  return {{},
          held,
          *offset,
          inode.data.size(),
          with_relative_paths(disk.path_of(id), disk.project_folder)};
}

ValueTrail::File ValueTrail::state_at(Node& node, const FileSystem& disk,
                                      const std::string& path) const {
  for (InodeId id = FileSystem::kRoot; id < disk.end(); ++id)
    if (disk.at(id).is_stored() && disk.at(id).links > 0 &&
        with_relative_paths(disk.path_of(id), disk.project_folder) == path)
      return state_of(node, disk, id);
  return {};
}

std::string ValueTrail::change_of(const File& before, const File& after, const std::string& action,
                                  bool is_power_loss) {
  const std::string where = action.contains(after.path) ? "" : " in " + after.path;
  switch (after.held) {
    case Held::unsynced: return "the value is there" + where + std::string(kNotSynced);
    case Held::synced: return "the value is durable" + where;
    case Held::only_cached:
      return "the value stays in the cache" + where + ", but will never reach the disk";
    case Held::no: break;
  }
  const std::string gone =
      "the value is gone" + (action.contains(before.path) ? "" : " from " + before.path);
  if (!is_power_loss) return gone;
  if (before.held == Held::synced)
    return before.path + " is gone with the value, as its directory was not synced";
  return gone +
         (before.held == Held::unsynced ? ", as it was not synced" : ", as its sync had failed");
}

LossCause ValueTrail::cause_of(const File& before, const FileSystem& disk, InodeId id,
                               Actor actor) {
  if (actor == Actor::damage) return LossCause::damaged;
  if (actor == Actor::power_loss)
    return before.held == Held::synced     ? LossCause::directory_not_synced
           : before.held == Held::unsynced ? LossCause::not_synced
                                           : LossCause::failed_sync;
  const Inode& inode = disk.at(id);
  if (inode.links == 0)
    return disk.at(inode.parent).entries.contains(inode.name) ? LossCause::renamed_over
                                                              : LossCause::removed;
  return inode.data.size() < before.size ? LossCause::truncated : LossCause::overwritten;
}

void ValueTrail::carry_over(const File& before, File& after, bool is_power_loss) {
  after.step = before.step;
  after.is_leftover = before.is_leftover;
  if (after.held == Held::no) {
    after.path = before.path;
    return;
  }
  const bool has_new_path = !before.path.empty() && after.path != before.path;
  const bool has_one_name = std::get<3>(after.stamp) == 1;
  if (is_power_loss)
    after.is_leftover = after.is_leftover || (has_new_path && has_one_name);
  else if (has_new_path || after.stamp != before.stamp)
    after.is_leftover = false;
}

void ValueTrail::add_loss(Party node, InodeId file, const reports::Clue& event) {
  nodes_[node].losses.emplace_back(file, of_node(host_name_of(node, roles_), event));
}

void ValueTrail::look(const Machine& machine, const reports::Clue& event, Actor actor) {
  const bool is_power_loss = actor == Actor::power_loss;
  Node& node = nodes_[machine.party];
  if (!is_written_) return;
  for (InodeId id = FileSystem::kRoot; id < machine.disk.end(); ++id) node.files.try_emplace(id);
  bool has_lost_name = false;
  for (auto& [id, file] : node.files) {
    const bool is_there = id < machine.disk.end();  // the disk may have been wiped
    const Inode& inode = machine.disk.at(is_there ? id : FileSystem::kRoot);
    const auto stamp =
        std::tuple(inode.data.size(), inode.unsynced.empty() ? 0 : inode.unsynced.back().number,
                   inode.unsynced.size(), inode.links);
    if (stamp == file.stamp && file.held == Held::no) continue;
    const File before =
        std::exchange(file, inode.is_stored() ? state_of(node, machine.disk, id) : File());
    file.stamp = stamp;
    carry_over(before, file, is_power_loss);
    if (file.held != Held::no) node.holders.insert(id);
    // The loss of a synced copy outranks that of a newer one, which was still being written.
    if (before.keeps_value() && !file.keeps_value() && !has_lost_name) {
      const LossCause why = cause_of(before, machine.disk, id, actor);
      has_lost_name = why == LossCause::directory_not_synced;
      // A compaction drops the beginning of a log, or all of it, but never only its end.
      const bool has_lost_end = why == LossCause::truncated && inode.data.size() > 0;
      node.last_gone = {times_gone_++, why, actor == Actor::program && !has_lost_end};
    }
    if (file.held == before.held) continue;
    if (before.held == Held::unsynced && file.held == Held::synced && !is_power_loss) {
      std::string& words = node.steps[file.step].words;
      if (words.ends_with(kNotSynced)) words.resize(words.size() - kNotSynced.size());
      words += ", and is synced at " + reports::virtual_time(event.at_us.value_or(0));
      continue;
    }
    // A program may save its whole state in a new file, and rename that over the old one.
    const File after = file.held == Held::no ? state_at(node, machine.disk, before.path) : file;
    if (file.held == Held::no && after.held == Held::synced) continue;
    if (!is_power_loss)  // the step tells of its failed sync
      std::erase_if(node.losses,
                    [&](const auto& loss) { return loss.second.event == event.event; });
    file.step = node.steps.size();
    node.steps.emplace_back(of_node(machine.name, event)).words +=
        ": " + change_of(before, after, event.words, is_power_loss);
  }
}

std::vector<reports::Clue> ValueTrail::clues() const {
  constexpr std::size_t kFirstSteps = 2, kLastSteps = 4, kLastLosses = 3;  // of each node
  std::vector<reports::Clue> all, ends;
  for (const auto& [party, node] : nodes_) {
    // A torn record may hide the ones after it.
    std::vector<reports::Clue> losses;
    for (const auto& [file, loss] : node.losses)
      if (node.holders.contains(file)) losses.push_back(loss);
    all.insert(all.end(), losses.end() - std::min(losses.size(), kLastLosses), losses.end());
    for (std::size_t i = 0; i < node.steps.size(); ++i)
      if (i < kFirstSteps || i + kLastSteps >= node.steps.size()) all.push_back(node.steps[i]);
    std::string has;
    for (const auto& [id, file] : node.files)
      if (file.held != Held::no)
        has += (has.empty() ? "has it in " : ", and in ") + file.path + " at byte " +
               reports::grouped(file.offset) + (file.held == Held::synced ? "" : ", not synced");
    ends.push_back({"in the end " + host_name_of(party, roles_) + ' ' +
                    (!has.empty()         ? has
                     : node.steps.empty() ? "has never had it in a file"
                                          : "has it in no file")});
  }
  if (all.empty()) return {{"no node has had it in a file, unless compressed or encoded"}};
  std::ranges::stable_sort(
      all, {}, [](const reports::Clue& one) { return std::pair(one.at_us, one.event); });
  all.insert(all.end(), ends.begin(), ends.end());
  return all;
}

void ValueTrail::add_to(FailureDetails& details) const {
  details.trail = clues();
  for (const auto& [party, node] : nodes_) {
    if (!node.holders.empty()) details.had_value |= bit(NodeId(party));
    for (const auto& [id, file] : node.files)
      if (file.keeps_value()) details.have_value |= bit(NodeId(party));
  }
}

ValueFate ValueTrail::fate() const {
  FailureDetails disks;
  add_to(disks);
  return {.cause = words_for(cause()),
          .is_gone = disks.had_value != 0 && disks.have_value == 0,
          .is_unseen = disks.had_value == 0,
          .may_be_compacted = std::ranges::any_of(nodes_, [](const auto& node) {
            return node.second.last_gone && node.second.last_gone->may_be_compacted;
          })};
}

LossCause ValueTrail::cause() const {
  if (!is_confirmed_) return LossCause::never_confirmed;
  std::optional<Gone> first;
  for (const auto& [party, node] : nodes_) {
    for (const auto& [id, file] : node.files)
      if (file.keeps_value()) return LossCause::still_stored;
    if (node.last_gone && (!first || node.last_gone->nth < first->nth)) first = node.last_gone;
  }
  return first ? first->cause : LossCause::never_stored;
}

}  // namespace quorate::sim::program
