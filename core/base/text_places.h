// Where in a list is that text? An index of the texts of a list, which who asks keeps.
//
// A table with linear probing, for what is looked up more often than all else: the branches of a
// tree hang on the keys, and no processor foresees them. It is never gone through, so the order of
// the hashes is nobody's; they have no secret, so whoever may choose the texts can choose slow
// ones.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/mix.h"

namespace quorate {

class TextPlaces {
 public:
  static constexpr std::uint32_t kNowhere = 0xFFFFFFFF;

  // Of all of its bytes, and the same everywhere.
  static std::uint32_t hash_of(std::string_view text) {
    if (text.size() >= sizeof(std::uint64_t)) return hash_of_long(text);
    return static_cast<std::uint32_t>(
        mix(text.size() ^ short_word(as_bytes(text).data(), text.size())));
  }

  // The place of the text with that hash for which lies_at(place) is true, or kNowhere.
  template <class LiesAt>
  std::uint32_t find(std::uint32_t hash, const LiesAt& lies_at) const {
    if (count_ == 0) return kNowhere;
    for (std::size_t at = hash & mask(); slots_[at].taken_by != 0; at = (at + 1) & mask())
      if (slots_[at].hash == hash && lies_at(slots_[at].taken_by - 1))
        return slots_[at].taken_by - 1;
    return kNowhere;
  }
  // Requires that it isn't there, and place < kNowhere.
  void add(std::uint32_t hash, std::uint32_t place);
  // Both require that the text with that hash is there, at that place.
  void remove(std::uint32_t hash, std::uint32_t place);
  void move(std::uint32_t hash, std::uint32_t from, std::uint32_t to) {
    slots_[slot_of(hash, from)].taken_by = to + 1;
  }
  // Keeps room for as many as there were.
  void clear();

 private:
  struct Slot {
    std::uint32_t taken_by = 0;  // place + 1, or 0
    std::uint32_t hash = 0;
  };
  // Those of a text that is shorter than a word; some may be taken twice.
  static std::uint64_t short_word(const Byte* at, std::size_t size) {
    if (size >= 4)
      return load_le<std::uint32_t>(at) |
             (std::uint64_t{load_le<std::uint32_t>(at + size - 4)} << 32);
    if (size == 0) return 0;
    return at[0] | (std::uint64_t{at[size / 2]} << 8) | (std::uint64_t{at[size - 1]} << 16);
  }
  static std::uint32_t hash_of_long(std::string_view text);
  std::size_t mask() const { return slots_.size() - 1; }
  std::size_t slot_of(std::uint32_t hash, std::uint32_t place) const;
  void put(const Slot& slot);
  void grow();

  std::vector<Slot> slots_;  // none, or a power of two; at most half of them are taken
  std::size_t count_ = 0;
};

}  // namespace quorate
