// Serializes values, to send them from a worker to its parent process.
//
// Both ends are the same program, so there is no format to keep. A struct that can't be copied as
// bytes lists its members once, for both directions:
//
//   void members(auto& each, Thing& thing) { each.all_of(thing, thing.name, thing.parts); }
#pragma once

#include <cstring>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <utility>
#include <variant>
#include "core/base/check.h"

namespace quorate::sim {

// Serializes values, or deserializes them if it was constructed from bytes.
class Packing {
 public:
  Packing() = default;
  explicit Packing(std::string_view bytes) : rest_(bytes), unpacks_(true) {}

  template <class... Values>
  void operator()(Values&... values) {
    (one(values), ...);
  }
  // Does not compile unless `values` are all the members of the aggregate, in their order.
  template <class Aggregate, class... Values>
  void all_of(Aggregate&, Values&... values) {
    static_assert(kInitializes<Aggregate, Values...>, "list the members in their order");
    static_assert(!kLeavesMember<Aggregate, Values...>, "a member is missing from the list");
    (one(values), ...);
  }
  std::string take() { return std::move(packed_); }

 private:
  template <class Aggregate, class... Values>
  static constexpr bool kInitializes = requires(Values&... values) {
    Aggregate{values...};
  };
  template <class Aggregate, class... Values>
  static constexpr bool kLeavesMember = requires(Values&... values) {
    Aggregate{values..., {}};
  };

  void raw(void* at, std::size_t size) {
    if (size == 0) return;
    if (!unpacks_) return void(packed_.append(static_cast<const char*>(at), size));
    QUORATE_CHECK(size <= rest_.size(), "what a worker sends is whole");
    std::memcpy(at, rest_.data(), size);
    rest_.remove_prefix(size);
  }
  std::size_t count(std::size_t size) {
    raw(&size, sizeof(size));
    return size;
  }

  template <class Value>
  void one(Value& value) {
    if constexpr (std::is_empty_v<Value>)
      return;
    else if constexpr (std::is_trivially_copyable_v<Value>)
      raw(&value, sizeof(value));
    else
      members(*this, value);
  }
  void one(std::string& text) {
    text.resize(count(text.size()));
    raw(text.data(), text.size());
  }
  template <class Item>
  void one(std::vector<Item>& items) {
    items.resize(count(items.size()));
    if constexpr (std::is_trivially_copyable_v<Item>)
      raw(items.data(), items.size() * sizeof(Item));
    else
      for (Item& item : items) one(item);
  }
  template <class Value>
  void one(std::optional<Value>& value) {
    if (count(value ? 1 : 0) == 0) return;
    if (!value) value = Value();
    one(*value);
  }
  template <class... Alternatives>
  void one(std::variant<Alternatives...>& value) {
    const std::size_t index = count(value.index());
    std::size_t nth = 0;
    if (unpacks_) ((nth++ == index ? void(value = Alternatives()) : void()), ...);
    std::visit([this](auto& alternative) { this->one(alternative); }, value);
  }
  template <class Item>
  void one(std::set<Item>& items) {
    std::vector<Item> list(items.begin(), items.end());
    one(list);
    items = {list.begin(), list.end()};
  }
  template <class Key, class Value>
  void one(std::map<Key, Value>& map) {
    auto next = map.begin();
    for (std::size_t left = count(map.size()); left > 0; --left) {
      Key key = unpacks_ ? Key() : (next++)->first;
      one(key);
      one(map[key]);
    }
  }

  std::string packed_;
  std::string_view rest_;
  bool unpacks_ = false;
};

template <class Value>
std::string packed(Value value) {
  Packing packing;
  packing(value);
  return packing.take();
}

template <class Value>
Value unpacked(std::string_view bytes) {
  Value value;
  Packing unpacking(bytes);
  unpacking(value);
  return value;
}

}  // namespace quorate::sim
