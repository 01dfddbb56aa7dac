#include "core/base/text_places.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/base/crc32.h"
#include "core/base/mix.h"

namespace quorate {

namespace {

constexpr std::size_t kFewestSlots = 64;
constexpr std::size_t kLong = 64;  // bytes: from there on a CRC is sooner done

}  // namespace

std::uint32_t TextPlaces::hash_of_long(std::string_view text) {
  constexpr std::size_t kWord = sizeof(std::uint64_t);
  const Byte* const at = as_bytes(text).data();
  const std::size_t size = text.size();
  if (size > kLong) return crc32(as_bytes(text));
  std::uint64_t hash = size;
  for (std::size_t done = 0; done + kWord < size; done += kWord)
    hash = mix(hash ^ load_le<std::uint64_t>(at + done));
  return static_cast<std::uint32_t>(mix(hash ^ load_le<std::uint64_t>(at + size - kWord)));
}

void TextPlaces::add(std::uint32_t hash, std::uint32_t place) {
  if ((count_ + 1) * 2 > slots_.size()) grow();
  put({place + 1, hash});
  ++count_;
}

void TextPlaces::put(const Slot& slot) {
  std::size_t at = slot.hash & mask();
  while (slots_[at].taken_by != 0) at = (at + 1) & mask();
  slots_[at] = slot;
}

void TextPlaces::grow() {
  std::vector<Slot> before(std::max(kFewestSlots, slots_.size() * 2));
  before.swap(slots_);
  for (const Slot& slot : before)
    if (slot.taken_by != 0) put(slot);
}

std::size_t TextPlaces::slot_of(std::uint32_t hash, std::uint32_t place) const {
  std::size_t at = hash & mask();
  while (slots_[at].taken_by != place + 1 || slots_[at].hash != hash) at = (at + 1) & mask();
  return at;
}

// What was put behind it because it was there moves up.
void TextPlaces::remove(std::uint32_t hash, std::uint32_t place) {
  std::size_t free = slot_of(hash, place);
  for (std::size_t at = (free + 1) & mask(); slots_[at].taken_by != 0; at = (at + 1) & mask()) {
    const std::size_t from_home = (at - slots_[at].hash) & mask();
    if (from_home < ((at - free) & mask())) continue;
    slots_[free] = slots_[at];
    free = at;
  }
  slots_[free] = {};
  --count_;
}

void TextPlaces::clear() {
  if (count_ == 0) return;
  slots_.assign(std::max(kFewestSlots, std::bit_ceil(count_ * 2)), {});
  count_ = 0;
}

}  // namespace quorate
