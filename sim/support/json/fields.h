// Tables that map the keys of a JSON object to the members of a struct. A table is the object's
// reader, its writer and its description.
//
//   const Fields<DiskSpec> disk{{field("sync", &DiskSpec::sync, delay(0, kLongestUs), "about")}};
//
// A member whose key is not given keeps its default, and a member with its default is not written.
//
// The templates only check types. The work is done by AnyField and AnyFields, which take the struct
// as void*, so that it is compiled once and not for each struct.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "sim/support/json/read_value.h"
#include "sim/support/json/write_value.h"

namespace quorate::sim::reading {

// The three functions of a Field, with the struct's type erased. Three std::function objects
// instead would take about 30 % of the time to compile sim/harness/scenario.
struct FieldAccess {
  virtual ~FieldAccess() = default;
  virtual void read(const JsonValue& value, const Place& at, void* into) const = 0;
  virtual std::optional<JsonValue> write(const void* from, bool always) const = 0;
  virtual void copy(const JsonValue& given, const void* from, void* into) const = 0;
};

struct AnyField {
  void read(const JsonValue& value, const Place& at, void* into) const;
  std::optional<JsonValue> write(const void* from, bool always) const;
  void copy(const JsonValue& given, const void* from, void* into) const;

  KeyShape key;
  std::shared_ptr<const FieldAccess> access = {};
  std::ptrdiff_t offset = 0;  // in bytes; added to the struct's address before calling `access`
};

struct AnyFields {
  // `whose` is as for check_keys().
  void read(const JsonValue& value, const Place& at, const Shape& shape, const std::string& whose,
            void* into) const;
  JsonObject write(const void* from) const;
  // Copies from `from` to `into` the members whose keys are in the JSON object `given`.
  void copy(const JsonValue& given, const void* from, void* into) const;
  const AnyField* find(std::string_view key) const;

  std::vector<AnyField> fields;
  Words exactly_one_of;    // as in Shape
  Words at_most_one_of;    // as in Shape
  std::string_view alone;  // as in Shape
  Words beside;            // as in Shape
};

Shape shape_of(const AnyFields& table);

template <class Owner>
struct Field : AnyField {
  // Requires a field that was made for an Owner.
  explicit Field(AnyField field) : AnyField(std::move(field)) {}

  // read(value, place, Owner& into) reads the key's value.
  // write(const Owner& from, bool always) gives nothing for a default value, unless `always`.
  // copy(given, const Owner& from, Owner& into) copies the members that read() sets for the JSON
  // value `given`. Only the variations of a scenario need it.
  template <class Read, class Write, class Copy = std::nullptr_t>
  Field(KeyShape described, Read read, Write write, Copy copy = {})
      : AnyField{std::move(described)} {
    struct Typed : FieldAccess {
      Typed(Read& r, Write& w, Copy& c) : reads(r), writes(w), copies(c) {}
      void read(const JsonValue& value, const Place& at, void* into) const override {
        reads(value, at, *static_cast<Owner*>(into));
      }
      std::optional<JsonValue> write(const void* from, bool always) const override {
        return writes(*static_cast<const Owner*>(from), always);
      }
      void copy(const JsonValue& given, const void* from, void* into) const override {
        if constexpr (!std::is_null_pointer_v<Copy>)
          copies(given, *static_cast<const Owner*>(from), *static_cast<Owner*>(into));
      }
      Read reads;
      Write writes;
      Copy copies;
    };
    access.reset(static_cast<FieldAccess*>(new Typed(read, write, copy)));
  }
};

template <class Owner>
struct Fields : AnyFields {
  Fields() = default;
  Fields(std::initializer_list<Field<Owner>> all) {
    for (const Field<Owner>& field : all) add(field);
  }

  void add(const Field<Owner>& field) { fields.push_back(field); }
  // Requires that there is such a key.
  Field<Owner> operator[](std::string_view key) const {
    const AnyField* const field = find(key);
    QUORATE_CHECK(field != nullptr, "a table is asked only for keys that it has");
    return Field<Owner>(*field);
  }
};

// An object whose key `by` selects the table. Each table's first field is that key, and allows only
// the word that selects the table.
template <class Owner>
struct Variants {
  std::string_view by;
  std::string_view by_default;
  std::vector<Fields<Owner>> tables;
};

template <class Owner>
Shape shape_of(const Variants<Owner>& variants) {
  Shape shape = of_kind(ShapeKind::variants);
  shape.by = variants.by;
  shape.by_default = variants.by_default;
  for (const Fields<Owner>& table : variants.tables) {
    shape.words.push_back(table.fields.front().key.shape.words.front());
    shape.variants.emplace_back(shape_of(table)).family = variants.by;
  }
  return shape;
}

template <class Owner>
void read_object(const JsonValue& value, const Place& at, const Fields<Owner>& table,
                 const Shape& shape, const std::string& whose, Owner& into) {
  table.read(value, at, shape, whose, &into);
}

template <class Owner>
void read_object(const JsonValue& value, const Place& at, const Variants<Owner>& variants,
                 const Shape& shape, const std::string& /*the variant's own*/, Owner& into) {
  const std::size_t i = variant_of(need_object(value, at, shape), at, shape);
  read_object(value, at, variants.tables[i], shape.variants[i],
              std::string(variants.by) + ' ' + in_quotes(shape.words[i]), into);
}

template <class Owner>
JsonObject write_object(const Owner& owner, const Fields<Owner>& table) {
  return table.write(&owner);
}

template <class Owner>
JsonObject write_object(const Owner& owner, const Variants<Owner>& variants) {
  for (const Fields<Owner>& table : variants.tables) {
    const AnyField& by = table.fields.front();
    if (*by.write(&owner, true)->text() == by.key.shape.words.front()) return table.write(&owner);
  }
  return {};
}

// Returns a field for a value that is not a member of a struct. `usual` is its default.
template <class Value>
Field<Value> value_field(std::string_view key, const Value& usual, const Shape& shape,
                         const KeyUse& use) {
  return {{key, shape, use, write_value(usual)},
          [shape](const JsonValue& value, const Place& at, Value& into) {
            read_value(value, at, shape, into);
          },
          [usual](const Value& from, bool always) -> std::optional<JsonValue> {
            if (!always && from == usual) return {};
            return write_value(from);
          },
          [](const JsonValue&, const Value& from, Value& into) { into = from; }};
}

// Returns a field for a member of any type that read_value() and write_value() support.
template <class Owner, class Member>
Field<Owner> field(std::string_view key, Member Owner::*member, const Shape& shape,
                   const KeyUse& use = {}) {
  const Owner usual = Owner();
  Field<Owner> result(value_field(key, usual.*member, shape, use));
  result.offset =
      reinterpret_cast<const char*>(&(usual.*member)) - reinterpret_cast<const char*>(&usual);
  return result;
}

// Returns a field whose value is validated and then ignored.
template <class Owner>
Field<Owner> unused_field(std::string_view key, const Shape& shape, const KeyUse& use) {
  return {{key, shape, use},
          [shape](const JsonValue& value, const Place& at, Owner&) {
            std::string ignored;
            read_value(value, at, shape, ignored);
          },
          [](const Owner&, bool) { return std::optional<JsonValue>(); }};
}

// Returns a field for a member that is a struct with its own table, or a std::optional of one.
template <class Owner, class Member, class Part>
Field<Owner> part(std::string_view key, Member Owner::*member, const Fields<Part>& table,
                  const KeyUse& use = {}) {
  constexpr bool kIsOptional = !std::is_same_v<Member, Part>;
  const Shape shape = shape_of(table);
  return {{key, shape, use},
          [member, table, shape](const JsonValue& value, const Place& at, Owner& into) {
            if constexpr (kIsOptional)
              read_object(value, at, table, shape, "", (into.*member).emplace());
            else
              read_object(value, at, table, shape, "", into.*member);
          },
          [member, table](const Owner& from, bool) -> std::optional<JsonValue> {
            if (from.*member == Member()) return {};
            if constexpr (kIsOptional)
              return JsonValue{write_object(*(from.*member), table)};
            else
              return JsonValue{write_object(from.*member, table)};
          },
          [=](const JsonValue& given, const Owner& from, Owner& into) {
            if constexpr (kIsOptional)
              into.*member = from.*member;
            else
              table.copy(given, &(from.*member), &(into.*member));
          }};
}

// Returns a field for a list of objects, of one kind (Fields) or of several (Variants). `whose` is
// what error messages call one of the objects.
template <class Owner, class Item, class Table>
Field<Owner> items(std::string_view key, std::vector<Item> Owner::*member, Limits limits,
                   const Table& table, const KeyUse& use = {}, const std::string& whose = "") {
  const Shape shape = list(shape_of(table), limits.min, limits.max);
  return {{key, shape, use},
          [member, table, shape, whose](const JsonValue& value, const Place& at, Owner& into) {
            const JsonList& given = need_list(value, at, shape);
            (into.*member).assign(given.size(), Item{});
            for (std::size_t i = 0; i < given.size(); ++i)
              at.attempt([&] {
                read_object(given[i], at.item(i), table, shape.items.front(), whose,
                            (into.*member)[i]);
              });
          },
          [member, table](const Owner& from, bool always) -> std::optional<JsonValue> {
            if ((from.*member).empty() && !always) return {};
            JsonList list;
            for (const Item& item : from.*member) list.push_back({write_object(item, table)});
            return JsonValue{std::move(list)};
          }};
}

}  // namespace quorate::sim::reading
