// All that a node keeps on its disk: term, vote, a snapshot, and the entries after it.
//
// Each change is one record. A new snapshot replaces all records at once.
#pragma once

#include <algorithm>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "bugs.h"
#include "encoding.h"
#include "messages.h"

namespace raft {

class Log {
 public:
  Log(quorate::Host& host, std::span<const std::string_view> records) : host_(host) {
    snapshot_.config = Config::of_founders(host);
    if (bug("new_node_founds_cluster") && host.self() > host.founders())
      snapshot_.config.voters = NodeSet::where([&](Node node) { return node == host.self(); });
    for (const std::string_view record : records)
      std::visit([this](auto&& change) { recover(change); }, decoded<Record>(record));
    if (bug("restart_forgets_compaction")) snapshot_.last = {};
    if (bug("restart_takes_term_from_log")) standing_ = {last().term, 0};
    find_config(bug("restart_skips_new_config") ? snapshot_.last.index : last_index());
  }

  // ---- term and vote

  Term term() const { return standing_.term; }
  Node vote() const { return standing_.vote; }
  bool is_vote_durable() const { return vote_append_ <= durable_appends_; }
  void set_term_and_vote(Term term, Node vote) {
    standing_ = {term, vote};
    vote_append_ = store(standing_);
  }

  // ---- entries

  Index last_index() const { return snapshot_.last.index + slots_.size(); }
  Position last() const { return position(last_index()); }
  // at() requires an index after the snapshot. position() also accepts the snapshot's last index.
  const Entry& at(Index index) const { return slots_.at(index - snapshot_.last.index - 1).entry; }
  Position position(Index index) const {
    return index == snapshot_.last.index ? snapshot_.last : Position{at(index).term, index};
  }
  // Compacted entries were committed, so they equal those of any leader.
  bool has(Position at) const {
    return at.index < snapshot_.last.index ||
           (at.index <= last_index() && position(at.index) == at);
  }

  void append(const Entry& entry) {
    slots_.push_back({entry, store(entry)});
    if (std::holds_alternative<Config>(entry.content)) find_config(last_index());
  }
  void truncate_after(Index index) {
    if (!bug("truncates_only_memory")) store(Truncation{index});
    slots_.resize(index - snapshot_.last.index);
    if (config_index_ > index && !bug("keeps_truncated_config")) find_config(index);
  }

  void on_durable(std::uint64_t appends) { durable_appends_ = appends; }
  Index durable_index() const {
    const auto is_durable = [this](const Slot& slot) { return slot.append <= durable_appends_; };
    return last_index() -
           static_cast<Index>(slots_.end() - std::ranges::partition_point(slots_, is_durable));
  }

  // ---- configurations: each is in force as soon as it is in the log, committed or not

  const Config& config() const { return config_; }
  Index config_index() const { return config_index_; }
  const Config& config_at(Index index) const {
    const Index found = config_index_at(index);
    return found == 0 ? snapshot_.config : std::get<Config>(at(found).content);
  }

  // ---- snapshots

  const Snapshot& snapshot() const { return snapshot_; }

  // Replaces the entries up to `index` by a snapshot of `state`, their result. Later entries stay.
  void compact(Index index, std::string state) {
    Config config = bug("snapshot_has_newest_config") ? config_ : config_at(index);
    if (bug("snapshot_loses_config") && config_index_at(index) == 0)
      config = Config::of_founders(host_);
    Position last = position(index);
    if (bug("snapshot_takes_current_term")) last.term = term();
    slots_.erase(slots_.begin(), slots_.end() - static_cast<std::ptrdiff_t>(last_index() - index));
    rewrite({last, config, std::move(state)});
  }

  // The leader's snapshot replaces the whole log.
  void install(Snapshot snapshot) {
    if (bug("install_keeps_config")) snapshot.config = config_;
    if (bug("install_reverts_term")) standing_ = {snapshot.last.term, 0};
    slots_.clear();
    rewrite(std::move(snapshot));
    find_config(last_index());
  }

 private:
  struct Standing {
    Term term = 0;
    Node vote = 0;
    auto fields() { return std::tie(term, vote); }
  };
  struct Truncation {
    Index last_kept = 0;
    auto fields() { return std::tie(last_kept); }
  };
  using Record = std::variant<Standing, Entry, Truncation, Snapshot>;

  struct Slot {
    Entry entry;
    std::uint64_t append = 0;  // the number that Host::append() gave it
  };

  void recover(Standing standing) { standing_ = standing; }
  void recover(Entry& entry) { slots_.push_back({std::move(entry)}); }
  void recover(Truncation cut) { slots_.resize(cut.last_kept - snapshot_.last.index); }
  void recover(Snapshot& snapshot) { snapshot_ = std::move(snapshot); }

  std::uint64_t store(const Record& record) { return host_.append(encoded(record)); }

  void rewrite(Snapshot snapshot) {
    snapshot_ = std::move(snapshot);
    std::vector<std::string> records{encoded<Record>(standing_), encoded<Record>(snapshot_)};
    for (const Slot& slot : slots_) records.push_back(encoded<Record>(slot.entry));
    host_.replace_log(records);
  }

  // Returns the index of the newest configuration up to `index`; 0 if that is the snapshot's.
  Index config_index_at(Index index) const {
    for (; index > snapshot_.last.index; --index)
      if (std::holds_alternative<Config>(at(index).content)) return index;
    return 0;
  }
  void find_config(Index up_to) {
    config_index_ = config_index_at(up_to);
    config_ = config_at(up_to);
  }

  quorate::Host& host_;
  Standing standing_;
  Snapshot snapshot_;
  std::vector<Slot> slots_;
  Config config_;
  Index config_index_ = 0;
  std::uint64_t vote_append_ = 0;
  std::uint64_t durable_appends_ = 0;
};

}  // namespace raft
