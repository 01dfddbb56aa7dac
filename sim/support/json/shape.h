// A description, as data, of the values that are allowed at one place of a JSON file.
//
// The reader is driven by it (read_value, fields); schema and reference page are generated from it.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::reading {

enum class ShapeKind {
  whole,     // a whole number within the limits
  seed,      // a whole number, all 64 bits of it
  range,     // a whole number, or {"min": .., "max": ..}, each within the limits
  delay,     // a range, in its object form with a "distribution" perhaps
  word,      // one of `words`
  text,      // a string of `form`, its bytes within the limits
  flag,      // true or false
  list,      // of `items`, their number within the limits
  object,    // of `keys`
  variants,  // an object whose key `by` says which of `variants` it is
  map,       // an object with any keys, whose values are `items`
  either,    // one of `variants`, which are a text, a list or an object
  any,
};

inline constexpr std::int64_t kUnlimited = INT64_MAX;

struct Limits {
  std::int64_t min = 0;
  std::int64_t max = 0;
};

enum class TextForm {
  any,
  sentence,  // one line, not blank
  node,      // leader, follower-1, node-1, ... or a name; whether there is one is checked later
  name,      // of a node: a capital letter, and letters and digits
  digest,    // 16 lower-case hexadecimal digits
  probe,     // the name of one; whether it is known is checked later
};

enum class Need { optional, required };

// The conditions under which a key has a meaning, one bit each; the format defines them. Where one
// does not hold, the key must keep its default.
using Scope = unsigned;

// What a key is for. A row writes "sentence", {"sentence", scope} or {"sentence", need}.
struct KeyUse {
  KeyUse(Need needed = Need::optional) : need(needed) {}
  KeyUse(const char* sentence) : about(sentence) {}
  KeyUse(std::string_view sentence, Scope where) : about(sentence), scope(where) {}
  KeyUse(std::string_view sentence, Need needed, Scope where = 0)
      : about(sentence), need(needed), scope(where) {}

  std::string_view about;
  Need need = Need::optional;
  Scope scope = 0;
};

struct KeyShape;

struct Shape {
  ShapeKind kind = ShapeKind::whole;
  Limits limits;
  TextForm form = TextForm::any;
  Words words;  // of a text: the known ones, if its reader checks that later
  std::vector<Shape> items;  // one, of a list or a map
  std::span<const KeyShape> keys;
  Words exactly_one_of;    // keys of an object: one of them is needed, two are too many
  Words at_most_one_of;    // keys of an object; without any, the first one's default applies
  std::string_view alone;  // a key of an object that no other may stand beside ...
  Words beside;            // ... but these
  std::string_view by;
  std::string_view by_default;  // the variant when `by` is not given; "": it must be given
  std::vector<Shape> variants;  // an object for each of `words`
  std::string_view family;      // objects of one family share their keys' documentation
  // Tables copy shapes many times over. That they share their keys saves each process 1 MB.
  std::shared_ptr<const std::vector<KeyShape>> held_keys;

  void set_keys(std::vector<KeyShape> all);
};

struct KeyShape {
  std::string_view key;
  Shape shape;
  KeyUse use;
  JsonValue by_default = {};  // null: none
};

Shape whole(std::int64_t min, std::int64_t max);
Shape range(std::int64_t min, std::int64_t max);
Shape delay(std::int64_t min, std::int64_t max);
Shape text(std::int64_t min_bytes, std::int64_t max_bytes, TextForm form = TextForm::any);
Shape list(const Shape& item, std::int64_t min_items, std::int64_t max_items);
Shape words(Words words);
Shape map_of(const Shape& item);
Shape either(std::vector<Shape> variants);
Shape of_kind(ShapeKind kind);  // with nothing more to say: seed, flag, object

// "from 0 to 100"
std::string from_to(Limits limits);
bool within(Limits limits, std::int64_t number);

// Complains: "must be a whole number from 0 to 100, not a list".
[[noreturn]] void complain_of_kind(const JsonValue& value, const Place& at, const Shape& shape);

// The object or the list that `value` must be (a list with as many items as it may have).
const JsonObject& need_object(const JsonValue& value, const Place& at, const Shape& shape);
const JsonList& need_list(const JsonValue& value, const Place& at, const Shape& shape);

// The index of the variant that the object is.
std::size_t variant_of(const JsonObject& object, const Place& at, const Shape& shape);

// The word at that place, one of the shape's words.
const std::string& read_word(const JsonValue& value, const Place& at, const Shape& shape);

// `whose` says in a message whose keys they are: "" or `fault "crash"`.
std::string no_such_key(const std::string& whose);

// Reports the keys that `shape` (an object's) doesn't have, that are missing, and that exclude each
// other.
void check_keys(const JsonObject& object, const Place& at, const Shape& shape,
                const std::string& whose);

// Complains unless texts, lists, objects and their keys are where the shape has them, at any depth.
// Other values are left to read_value().
void check_structure(const JsonValue& value, const Place& at, const Shape& shape);

}  // namespace quorate::sim::reading
