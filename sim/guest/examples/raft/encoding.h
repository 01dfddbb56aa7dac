// Encodes values as bytes, for messages and records. A struct needs a fields() that ties its
// members. The host checks that bytes arrive undamaged, so the reader trusts them.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

namespace raft {

class Writer {
 public:
  template <class Value>
  void put(const Value& value) {
    if constexpr (std::is_scalar_v<Value>) {
      auto rest = static_cast<std::uint64_t>(value);  // seven bits in each byte
      for (; rest >= 0x80; rest >>= 7) bytes += static_cast<char>(rest | 0x80);
      bytes += static_cast<char>(rest);
    } else if constexpr (!std::is_empty_v<Value>) {
      std::apply([this](const auto&... field) { (this->put(field), ...); },
                 const_cast<Value&>(value).fields());
    }
  }
  void put(std::chrono::microseconds time) { put(time.count()); }
  void put(const std::string& text) {
    put(text.size());
    bytes += text;
  }
  template <class Item>
  void put(const std::vector<Item>& items) {
    put(items.size());
    for (const Item& item : items) put(item);
  }
  template <class... Kinds>
  void put(const std::variant<Kinds...>& one) {
    put(one.index());
    std::visit([this](const auto& value) { this->put(value); }, one);
  }

  std::string bytes;
};

class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  template <class Value>
  void get(Value& value) {
    if constexpr (std::is_scalar_v<Value>)
      value = static_cast<Value>(number());
    else if constexpr (!std::is_empty_v<Value>)
      std::apply([this](auto&... field) { (this->get(field), ...); }, value.fields());
  }
  void get(std::chrono::microseconds& time) { time = std::chrono::microseconds(number()); }
  void get(std::string& text) {
    const std::uint64_t size = number();
    text = rest_.substr(0, size);
    rest_ = rest_.substr(size);
  }
  template <class Item>
  void get(std::vector<Item>& items) {
    items.resize(number());
    for (Item& item : items) get(item);
  }
  template <class... Kinds>
  void get(std::variant<Kinds...>& one) {
    std::uint64_t kind = number();
    ((kind-- == 0 ? get(one.template emplace<Kinds>()) : void()), ...);
  }

 private:
  std::uint64_t number() {
    std::uint64_t value = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<std::uint8_t>(rest_.at(0));
      rest_.remove_prefix(1);
      value |= std::uint64_t{byte & 0x7Fu} << shift;
      if (byte < 0x80) return value;
    }
  }

  std::string_view rest_;
};

template <class Value>
std::string encoded(const Value& value) {
  Writer writer;
  writer.put(value);
  return std::move(writer.bytes);
}

template <class Value>
Value decoded(std::string_view bytes) {
  Value value;
  Reader(bytes).get(value);
  return value;
}

}  // namespace raft
