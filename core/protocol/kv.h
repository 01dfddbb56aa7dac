// What do the applied records add up to? The state machine: keys and their values.
//
// It sees data records in LSN order and nothing else, so two nodes that applied the same log hold
// the same state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/text_places.h"
#include "core/log/record_codec.h"

namespace quorate {

class Kv {
 public:
  struct Entry {
    std::string key;
    std::string value;
    std::uint32_t hash = 0;  // of the key
  };

  // Applies a set, del or cas. Returns its answer, where that is a number: how many keys
  // a del removed, how many a cas wrote (0 or 1; 0 for all others).
  int apply(const RecordView& record);
  void set(std::string_view key, std::string_view value);
  void append(std::string_view key, std::string_view suffix);
  // The value, or nullptr where the key is unknown. Good until the next change.
  const std::string* find(std::string_view key) const;
  std::size_t size() const { return size_; }
  // By the bytes of their keys. Good until the next change.
  std::vector<const Entry*> in_order() const;
  bool operator==(const Kv& other) const;
  // Keeps its memory, but for that of long texts: new entries take it.
  void clear();
  // Frees up to `count` entries of a state that is no longer used. Returns whether any are left.
  bool discard(std::size_t count);

  // Begins a walk over the entries as they are now. Writes may go on: an entry that the walk has
  // not reached is copied before it changes.
  void begin_walk();
  // The next entry of the walk, in no particular order; nullptr at its end. Good until the next
  // change.
  const Entry* walk();
  void end_walk();

 private:
  // A hash table doubles in one go, so from kSplitAt keys on the index is many tables, each of
  // which doubles at its own time.
  static constexpr std::size_t kSplitAt = std::size_t{1} << 14;
  static constexpr int kShardBits = 8;

  std::span<const Entry> entries() const { return {entries_.data(), size_}; }
  std::uint32_t place_of(std::string_view key, std::uint32_t hash) const;
  // The key's value, to be changed. That of a new key is still to be set.
  std::string& writable(std::string_view key);
  // Returns the place of the new entry, whose value is still to be set.
  [[gnu::noinline]] std::uint32_t add(std::string_view key, std::uint32_t hash);
  [[gnu::noinline]] void remove(std::uint32_t place);
  // Saves an unwalked entry for the walk and moves it among the walked. Returns its new place.
  [[gnu::noinline]] std::uint32_t preserve(std::uint32_t place);
  void split_index();
  const TextPlaces& index(std::uint32_t hash) const {
    return shards_.empty() ? places_ : shards_[hash >> (32 - kShardBits)];
  }
  TextPlaces& index(std::uint32_t hash) {
    return shards_.empty() ? places_ : shards_[hash >> (32 - kShardBits)];
  }

  std::vector<Entry> entries_;  // the first size_ of them; the others are free
  std::size_t size_ = 0;
  TextPlaces places_;  // until there are shards
  std::vector<TextPlaces> shards_;
  std::uint32_t unwalked_ = 0;  // the walk goes from the last place down
  std::vector<Entry> preserved_;
  std::size_t preserved_walked_ = 0;
};

}  // namespace quorate
