#include "core/protocol/kv.h"

#include <algorithm>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/push.h"

namespace quorate {

namespace {

void forget(std::string& text) {
  constexpr std::size_t kLong = 1024;  // bytes
  if (text.capacity() > kLong) std::string().swap(text);
}

}  // namespace

int Kv::apply(const RecordView& record) {
  switch (record.op) {
    case Op::set: set(record.key, record.value); return 0;
    case Op::del: {
      const std::uint32_t place = place_of(record.key, TextPlaces::hash_of(record.key));
      if (place == TextPlaces::kNowhere) return 0;
      remove(place);
      return 1;
    }
    case Op::cas: {
      const auto cas = read_cas(record.value);
      QUORATE_CHECK(cas.has_value(), "a cas that was not checked reached the state machine");
      const std::string* const is = find(record.key);
      if ((is != nullptr) != cas->from.has_value() || (is != nullptr && *is != *cas->from))
        return 0;
      set(record.key, cas->to);
      return 1;
    }
    default: return 0;
  }
}

std::uint32_t Kv::place_of(std::string_view key, std::uint32_t hash) const {
  return index(hash).find(hash, [&](std::uint32_t place) { return entries_[place].key == key; });
}

const std::string* Kv::find(std::string_view key) const {
  const std::uint32_t place = place_of(key, TextPlaces::hash_of(key));
  return place == TextPlaces::kNowhere ? nullptr : &entries_[place].value;
}

inline std::string& Kv::writable(std::string_view key) {
  const std::uint32_t hash = TextPlaces::hash_of(key);
  std::uint32_t place = place_of(key, hash);
  if (place == TextPlaces::kNowhere)
    place = add(key, hash);
  else if (place < unwalked_)
    place = preserve(place);
  return entries_[place].value;
}

void Kv::append(std::string_view key, std::string_view suffix) {
  if (find(key) == nullptr) return set(key, suffix);
  writable(key).append(suffix);
}

void Kv::set(std::string_view key, std::string_view value) {
  std::string& held = writable(key);
  if (held.size() == value.size())
    value.copy(held.data(), value.size());
  else
    held.assign(value);
}

std::uint32_t Kv::add(std::string_view key, std::uint32_t hash) {
  const auto place = static_cast<std::uint32_t>(size_++);
  if (place == entries_.capacity()) [[unlikely]]
    make_room(entries_);
  if (place == entries_.size()) entries_.emplace_back();
  entries_[place].key.assign(key);
  entries_[place].hash = hash;
  index(hash).add(hash, place);
  if (size_ == kSplitAt && shards_.empty()) split_index();
  return place;
}

// The last one takes its place.
void Kv::remove(std::uint32_t place) {
  if (place < unwalked_) place = preserve(place);
  Entry& gone = entries_[place];
  Entry& last = entries_[--size_];
  index(gone.hash).remove(gone.hash, place);
  if (&gone != &last) {
    index(last.hash).move(last.hash, static_cast<std::uint32_t>(size_), place);
    std::swap(gone, last);
  }
  forget(last.key);
  forget(last.value);
}

void Kv::clear() {
  for (; size_ > 0; --size_) {
    forget(entries_[size_ - 1].key);
    forget(entries_[size_ - 1].value);
  }
  places_.clear();
  shards_.clear();
  end_walk();
}

bool Kv::discard(std::size_t count) {
  entries_.resize(entries_.size() - std::min(count, entries_.size()));
  return !entries_.empty();
}

void Kv::split_index() {
  shards_.resize(std::size_t{1} << kShardBits);
  for (std::uint32_t place = 0; place < size_; ++place)
    index(entries_[place].hash).add(entries_[place].hash, place);
  places_ = {};
}

void Kv::begin_walk() {
  end_walk();
  unwalked_ = static_cast<std::uint32_t>(size_);
}

const Kv::Entry* Kv::walk() {
  if (preserved_walked_ < preserved_.size()) return &preserved_[preserved_walked_++];
  preserved_.clear();
  preserved_walked_ = 0;
  return unwalked_ == 0 ? nullptr : &entries_[--unwalked_];
}

void Kv::end_walk() {
  unwalked_ = 0;
  preserved_.clear();
  preserved_walked_ = 0;
}

std::uint32_t Kv::preserve(std::uint32_t place) {
  Entry& entry = entries_[place];
  Entry& next = entries_[--unwalked_];
  preserved_.push_back(entry);
  if (place != unwalked_) {
    index(entry.hash).move(entry.hash, place, unwalked_);
    index(next.hash).move(next.hash, unwalked_, place);
    std::swap(entry, next);
  }
  return unwalked_;
}

std::vector<const Kv::Entry*> Kv::in_order() const {
  std::vector<const Entry*> sorted;
  sorted.reserve(size_);
  for (const Entry& entry : entries()) sorted.push_back(&entry);
  std::ranges::sort(sorted, {}, &Entry::key);
  return sorted;
}

bool Kv::operator==(const Kv& other) const {
  return size_ == other.size_ && std::ranges::all_of(entries(), [&](const Entry& entry) {
           const std::uint32_t place = other.place_of(entry.key, entry.hash);
           return place != TextPlaces::kNowhere && other.entries_[place].value == entry.value;
         });
}

}  // namespace quorate
