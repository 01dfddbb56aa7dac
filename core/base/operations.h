// The operations that a client can ask for, with their names and properties, in one table.
//
// Scenarios, clients, histories and the store all use this enumeration. Its numbers are never
// stored or sent; the store's byte for each operation is in core/log/record_format.h.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace quorate {

enum class OperationKind : std::uint8_t { get, set, del, cas, incr, append };

struct OperationRow {
  enum class Effect : std::uint8_t {
    reads,
    writes,   // writes the request's value, or deletes the key
    updates,  // writes a value that it computes from the old one
  };
  enum class Argument : std::uint8_t { none, value, amount };  // the request's last word
  enum class Reply : std::uint8_t { value, ok, count };        // the type of a successful reply

  OperationKind kind;
  std::string_view word;          // in scenarios and messages
  std::string_view verb;          // in RESP; SETNX and INCR are short forms of CAS and INCRBY
  OperationKind recorded_as;      // in a history, where a delete is a write of null
  std::string_view history_word;  // the value of "f" in a history
  Effect effect;
  Argument argument;
  Reply reply;
};

// In the order of the enumeration.
inline constexpr auto kOperations = [] {
  using enum OperationKind;
  using enum OperationRow::Effect;
  using Argument = OperationRow::Argument;
  using Reply = OperationRow::Reply;
  // clang-format off
  return std::to_array<OperationRow>({
      {get,    "get",    "GET",    get,    "read",   reads,   Argument::none,   Reply::value},
      {set,    "set",    "SET",    set,    "write",  writes,  Argument::value,  Reply::ok},
      {del,    "del",    "DEL",    set,    "write",  writes,  Argument::none,   Reply::count},
      {cas,    "cas",    "CAS",    cas,    "cas",    writes,  Argument::value,  Reply::count},
      {incr,   "incr",   "INCRBY", incr,   "incr",   updates, Argument::amount, Reply::count},
      {append, "append", "APPEND", append, "append", updates, Argument::value,  Reply::count}});
  // clang-format on
}();

constexpr const OperationRow& row_of(OperationKind kind) {
  return kOperations[static_cast<std::size_t>(kind)];
}

// Returns the operation's name, or "?" if `kind` is out of range.
constexpr std::string_view to_text(OperationKind kind) {
  return static_cast<std::size_t>(kind) < kOperations.size() ? row_of(kind).word : "?";
}

constexpr bool is_write(OperationKind kind) {
  return row_of(kind).effect != OperationRow::Effect::reads;
}
constexpr bool is_update(OperationKind kind) {
  return row_of(kind).effect == OperationRow::Effect::updates;
}
constexpr bool has_value(OperationKind kind) {
  return row_of(kind).argument == OperationRow::Argument::value;
}

}  // namespace quorate
