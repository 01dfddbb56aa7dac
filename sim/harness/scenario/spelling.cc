#include "sim/harness/scenario/spelling.h"

#include <algorithm>
#include <utility>

#include "sim/harness/scenario/guesses.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/scenario/scenario_sense.h"
#include "sim/harness/scenario/time_units.h"

namespace quorate::sim::reading {

namespace {

bool is_among(const Words& words, std::string_view word) {
  return std::ranges::contains(words, word);
}

// Returns null if the object has no key with that spelling.
const KeyShape* key_spelt(std::string_view name, const Shape& object) {
  if (const auto key = std::ranges::find(object.keys, name, &KeyShape::key);
      key != object.keys.end())
    return &*key;
  for (const KeyShape& key : object.keys)
    if (std::ranges::contains(other_spellings(key, object), name)) return &key;
  return nullptr;
}

JsonValue* value_in(JsonObject& object, std::string_view key) {
  const auto member = std::ranges::find(object, key, &JsonMember::key);
  return member == object.end() ? nullptr : &member->value;
}

std::string suggestion(const std::string& json) { return "; did you mean " + json + '?'; }

class SpellChecker {
 public:
  SpellChecker(const ScenarioFormat& format, const Scenario& defaults)
      : format_(format), offers_(defaults.offers), features_(format.features(defaults)) {}

  // The words at the top level, such as a profile, decide which other keys are accepted.
  // Returns whether all of them could be read.
  bool settle_features(JsonObject& whole, const Place& at, Scenario scenario) {
    bool is_settled = true;
    for (const AnyField& field : format_.keys().fields) {
      JsonValue* const word = value_in(whole, field.key.key);
      if (word == nullptr || field.key.shape.kind != ShapeKind::word) continue;
      const Place here = at.key(field.key.key);
      check(*word, field.key.shape, here);
      if (word->text() != nullptr && is_among(field.key.shape.words, *word->text()))
        field.read(*word, here, &scenario);
      else
        is_settled = false;
    }
    features_ = format_.features(scenario);
    if (!is_settled) features_ |= kFixedLeader | kElectedLeader;
    return is_settled;
  }

  // A value of the wrong type is left to the tables.
  void check(JsonValue& value, const Shape& shape, const Place& at,
             const std::string& whose = "") const {
    if (auto* const word = std::get_if<std::string>(&value.held)) {
      if (shape.kind == ShapeKind::word && !is_among(shape.words, *word))
        correct_word(*word, accepted_words(shape), at);
    } else if (auto* const list = std::get_if<JsonList>(&value.held)) {
      if (shape.kind != ShapeKind::list || !within(shape.limits, std::ssize(*list))) return;
      for (std::size_t i = 0; i < list->size(); ++i)
        check((*list)[i], shape.items.front(), at.item(i));
    } else if (auto* const object = std::get_if<JsonObject>(&value.held)) {
      if (shape.kind == ShapeKind::object) check_object(*object, shape, at, whose);
      if (shape.kind == ShapeKind::variants) check_variant(*object, shape, at);
    }
  }

 private:
  // ---- what these nodes accept

  bool is_offered(std::string_view word) const {
    const std::optional<FaultKind> fault = from_text<FaultKind>(word);
    return !fault || offers_.has_fault(*fault);
  }

  // A key without a description exists only to be refused with a reason.
  bool accepts(const KeyShape& key) const {
    return has_all(features_, key.use.scope) && !key.use.about.empty() &&
           (key.shape.family.empty() || is_offered(key.key));
  }

  Words accepted_keys(const Shape& object) const {
    Words names;
    for (const KeyShape& key : object.keys)
      if (accepts(key)) names.push_back(key.key);
    return names;
  }

  Words accepted_words(const Shape& shape) const {
    if (shape.words == words_of<Moment>() && !has_all(features_, kRecords))
      return visible_events(features_);
    if (shape.kind != ShapeKind::variants) return shape.words;
    Words kinds;
    for (std::size_t i = 0; i < shape.words.size(); ++i)
      if (accepts(shape.variants[i].keys.front()) && is_offered(shape.words[i]))
        kinds.push_back(shape.words[i]);
    return kinds;
  }

  // ---- words

  // `key` is given for the word that chooses a variant. `refusal` is given for a known word.
  static void correct_word(std::string& word, const Words& accepted, const Place& at,
                           std::string_view key = {}, const std::string& refusal = "") {
    const Meant meant = probably_meant(word, accepted);
    const std::string cause = refusal.empty() ? "there is no " + in_quotes(word) : refusal;
    if (meant.word.empty())
      return at.report(refusal.empty() ? cause + " (known: " + joined(accepted) + ')' : cause);
    at.report(cause + suggestion(meant.with.empty()
                                     ? in_quotes(meant.word)
                                     : in_quotes(key) + ": " + in_quotes(meant.word) + ", " +
                                           std::string(meant.with)));
    word = meant.word;
  }

  // Returns null if the object does not say which variant it is.
  const Shape* choose_variant(JsonObject& object, const Shape& shape, const Place& at) const {
    const auto variant = [&shape](std::string_view word) -> const Shape* {
      const auto nth = std::ranges::find(shape.words, word) - shape.words.begin();
      return nth < std::ssize(shape.words) ? shape.variants.data() + nth : nullptr;
    };
    JsonValue* const kind = value_in(object, shape.by);
    if (kind == nullptr && !shape.by_default.empty()) return variant(shape.by_default);
    auto* const word = kind == nullptr ? nullptr : std::get_if<std::string>(&kind->held);
    if (word == nullptr) {
      at.key(shape.by).report("must be one of the words " + joined(accepted_words(shape)));
      return nullptr;
    }
    const Shape* const known = variant(*word);
    const Features missing = known == nullptr ? 0 : known->keys.front().use.scope & ~features_;
    if (known == nullptr || missing != 0)
      correct_word(*word, accepted_words(shape), at.key(shape.by), shape.by,
                   missing == 0 ? "" : format_.refusal(missing));
    return variant(*word);
  }

  void check_variant(JsonObject& object, const Shape& shape, const Place& at) const {
    if (find(object, shape.by) == nullptr) {
      const auto guess = std::ranges::find_if(object, [&shape](const JsonMember& member) {
        return !probably_meant(member.key, {shape.by}).word.empty();
      });
      if (guess != object.end()) correct_key(*guess, std::string(shape.by), at, "");
    }
    const Shape* const variant = choose_variant(object, shape, at);
    if (variant == nullptr) return at.silence();
    check_object(
        object, *variant, at,
        std::string(shape.by) + ' ' + in_quotes(variant->keys.front().shape.words.front()));
  }

  // ---- keys

  static void rename(JsonMember& member, std::string_view key, const Place& object) {
    object.key(member.key).moved_to(object.key(key));
    member.key = key;
  }

  static void correct_key(JsonMember& member, const std::string& meant, const Place& object,
                          const std::string& whose) {
    object.key(member.key).report(no_such_key(whose) + suggestion(in_quotes(meant)));
    rename(member, meant, object);
  }

  // Only a key that the object lacks can have been meant. Returns nothing if none is likely.
  std::string meant_key(std::string_view written, const JsonObject& given,
                        const Shape& shape) const {
    std::vector<std::string> names;
    for (const KeyShape& key : shape.keys) {
      std::vector<std::string> spellings = other_spellings(key, shape);
      spellings.emplace_back(key.key);
      const auto is_given = [&given](const auto& name) { return find(given, name) != nullptr; };
      if (accepts(key) && std::ranges::none_of(spellings, is_given))
        names.insert(names.end(), spellings.rbegin(), spellings.rend());
    }
    return probably_meant(written, {names.begin(), names.end()}).word;
  }

  // Moves the member into a part of the object, if that has such a key. Returns whether it has.
  bool move_into_part(JsonMember& member, JsonObject& object, const Shape& shape, const Place& at,
                      bool must_be_exact) const {
    if (!shape.family.empty()) return false;
    for (const KeyShape& part : shape.keys) {
      if (!accepts(part) || !part.shape.family.empty()) continue;
      const std::string meant = meant_key(member.key, {}, part.shape);
      if (meant.empty() || (must_be_exact && meant != member.key)) continue;
      at.key(member.key)
          .report(no_such_key("") +
                  suggestion(in_quotes(meant) + " inside " + in_quotes(part.key)));
      if (find(object, part.key) == nullptr)
        object.push_back({std::string(part.key), JsonObject()});
      auto* const inner = std::get_if<JsonObject>(&value_in(object, part.key)->held);
      if (inner == nullptr || find(*inner, meant) != nullptr) return true;
      at.key(member.key).moved_to(at.key(part.key).key(meant));
      inner->push_back({meant, std::move(member.value)});
      return true;
    }
    return false;
  }

  void place_unknown(JsonMember member, JsonObject& object, const Shape& shape, const Place& at,
                     const std::string& whose) const {
    if (move_into_part(member, object, shape, at, /*must_be_exact=*/true)) return;
    if (const std::string meant = meant_key(member.key, object, shape); !meant.empty()) {
      correct_key(member, meant, at, whose);
      object.push_back(std::move(member));
    } else if (!move_into_part(member, object, shape, at, /*must_be_exact=*/false)) {
      at.key(member.key)
          .report(no_such_key(whose) + " (keys: " + joined(accepted_keys(shape)) + ')');
    }
  }

  static void convert_unit(JsonMember& member, const KeyShape& key, const JsonObject& object,
                           const Place& at) {
    const Place here = at.key(member.key);
    if (find(object, key.key) != nullptr)
      return here.report("this time is given twice, in different spellings; omit one");
    here.attempt([&] { member.value = in_own_unit(member.value, here, key, member.key); });
    if (here.has_errors()) at.key(key.key).silence();
    rename(member, key.key, at);
  }

  // A value in an operation's `expect` is meant for `returns`.
  static void check_expected_value(JsonObject& object, const Shape& shape, const Place& at) {
    const JsonValue* const expected = find(object, "expect");
    if (expected == nullptr || key_spelt("returns", shape) == nullptr || expected->is_null())
      return;
    const Words outcomes = words_of<ExpectedOutcome>();
    if (expected->text() == nullptr || probably_meant(*expected->text(), outcomes).word.empty())
      at.key("expect").report("must be one of " + joined(outcomes) +
                              R"(; a value belongs in "returns")");
  }

  void check_object(JsonObject& object, const Shape& shape, const Place& at,
                    const std::string& whose) const {
    JsonObject unknown;
    for (JsonMember& member : std::exchange(object, {}))
      if (find(object, member.key) == nullptr)  // the parser has reported a second one
        (key_spelt(member.key, shape) != nullptr ? object : unknown).push_back(std::move(member));
    for (JsonMember& member : unknown) place_unknown(std::move(member), object, shape, at, whose);
    check_expected_value(object, shape, at);
    for (JsonMember& member : object) {
      const KeyShape& key = *key_spelt(member.key, shape);
      if (member.key != key.key) convert_unit(member, key, object, at);
      check(member.value, key.shape, at.key(member.key),
            key.shape.family.empty() ? "" : "random fault " + in_quotes(key.key));
    }
  }

  const ScenarioFormat& format_;
  const Offers& offers_;
  Features features_;
};

}  // namespace

bool check_spelling(const ScenarioFormat& format, const Scenario& defaults, JsonValue& whole,
                    const Place& at) {
  SpellChecker checker(format, defaults);
  auto* const object = std::get_if<JsonObject>(&whole.held);
  const bool is_settled = object != nullptr && checker.settle_features(*object, at, defaults);
  checker.check(whole, format.shape(), at);
  return is_settled;
}

}  // namespace quorate::sim::reading
