#include "sim/support/endings/signature.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <span>
#include <sstream>
#include <utility>

#include "sim/support/endings/groups.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

using Names = std::vector<std::string>;

// What a lambda is called if the debug information does not name its owner.
constexpr std::string_view kLambda = "operator()";

Names words_of_pattern(const std::string& pattern) {
  std::istringstream text(pattern);
  Names words;
  for (std::string word; text >> word;) words.push_back(word);
  return words;
}

// Stands for a placeholder without a value. No signature has a control character.
constexpr char kAnyValue = '\1';

// Returns the length of the $NAME or {secret:NAME} with which `text` begins, or 0.
std::size_t length_of_placeholder(std::string_view text) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (text.starts_with("{secret:")) return text.find('}') + 1;
  if (!text.starts_with('$')) return 0;
  const auto length =
      static_cast<std::size_t>(std::ranges::find_if_not(text.substr(1), is_in_name) - text.begin());
  return length > 1 ? length : 0;
}

// Returns the words of `pattern`, with value_of(placeholder) for each one that `other` lacks. With
// `has_stars`, those values get a * for each word that varies, like the rest of a pattern.
Names words_with_values(const std::string& pattern, const std::string& other, bool has_stars,
                        const auto& value_of) {
  std::string text;
  for (const std::string& word : words_of_pattern(pattern)) {
    std::string filled;
    for (std::size_t at = 0; at < word.size();) {
      const std::size_t length = length_of_placeholder(std::string_view(word).substr(at));
      const std::string part = word.substr(at, std::max<std::size_t>(length, 1));
      filled += length == 0 || contains_any(other, {part}) ? part : value_of(part);
      at += part.size();
    }
    text += ' ' + (has_stars && filled != word ? without_numbers(filled) : filled);
  }
  Names words = words_of_pattern(text);
  const auto are_stars = [](const auto& one, const auto& next) {
    return one == "*" && next == "*";
  };
  words.erase(std::unique(words.begin(), words.end(), are_stars), words.end());
  return words;
}

// Returns whether `words` are `saved`, with some text for each kAnyValue.
bool may_be_word(const std::string& saved, std::span<const std::string> words) {
  if (!saved.contains(kAnyValue)) return words.size() == 1 && saved == words[0];
  const std::string before = saved.substr(0, saved.find(kAnyValue)),
                    after = saved.substr(saved.rfind(kAnyValue) + 1), &first = words.front(),
                    &last = words.back();
  // If the value is an absolute folder, without_numbers() leaves only the file's name.
  if (words.size() == 1 && after.starts_with('/') && first == before + without_folder(after))
    return true;
  return (first == "*" || first.starts_with(before)) && (last == "*" || last.ends_with(after)) &&
         (words.size() > 1 || first == "*" || first.size() > before.size() + after.size());
}

bool may_be_words(const Names& saved, std::span<const std::string> seen) {
  std::set<std::size_t> starts{0};  // where in `seen` the next saved word may begin
  for (const std::string& word : saved)
    for (const std::size_t from : std::exchange(starts, {}))
      for (std::size_t to = from + 1; to <= seen.size(); ++to) {
        if (!may_be_word(word, seen.subspan(from, to - from))) continue;
        starts.insert(to);
        // A * replaces all words with digits in a row, and so matches several placeholders.
        if (seen[to - 1] == "*") starts.insert(to - 1);
      }
  return starts.contains(seen.size());
}

// A value is hidden only while a variable or a secret has it.
Likeness compare_patterns(const std::string& saved, const std::string& seen,
                          const Secrets* values) {
  if (saved == seen) return Likeness::identical;
  if (values == nullptr) return Likeness::related;
  for (const bool has_stars : {false, true}) {
    bool is_guess = false;
    // A value that is still hidden would show as a placeholder, so no * replaces it.
    const auto saved_value = [&](const std::string& placeholder) {
      const std::string value = values->value_of(placeholder);
      is_guess = is_guess || value.empty();
      if (value.empty()) return std::string(1, kAnyValue);
      return has_stars && values->hidden_in(value) != value ? std::string("{hidden}") : value;
    };
    const auto seen_value = [&](const std::string& placeholder) {
      const std::string value = values->value_of(placeholder);
      return value.empty() ? placeholder : value;
    };
    if (may_be_words(words_with_values(saved, seen, has_stars, saved_value),
                     words_with_values(seen, saved, has_stars, seen_value)))
      return is_guess ? Likeness::guessed : Likeness::moved;
  }
  return Likeness::related;
}

// In the name of a type, a $ is no placeholder: Java writes "Outer$Inner".
Likeness compare_names(const std::string& saved, const std::string& seen, const Secrets* values) {
  return compare_patterns(saved, seen, contains_any(saved + seen, {"{secret:"}) ? values : nullptr);
}

// Returns whether one of the names is the other with further parts in front.
bool extends_other(const std::string& one, const std::string& other, const std::string& separator) {
  return one.ends_with(separator + other) || other.ends_with(separator + one);
}

// A file has no name without debug information, and no folder where the source is not at hand.
Likeness compare_files(const std::string& one, const std::string& other) {
  if (one == other) return Likeness::identical;
  return one.empty() || other.empty() || extends_other(one, other, "/") ? Likeness::moved
                                                                        : Likeness::related;
}

Likeness compare_lines(const Signature& one, const Signature& other) {
  if (one.line == other.line) return Likeness::identical;
  return !one.wording.empty() && one.wording == other.wording ? Likeness::moved : Likeness::related;
}

// Without libdw, an inlined function may lack its owner.
bool may_be_same_function(const std::string& one, const std::string& other) {
  return one == other || extends_other(one, other, "::") || one == kLambda || other == kLambda;
}

// With other flags, a compiler leaves out callers that end with their call, or brings them back.
Likeness compare_functions(const Names& one, const Names& other) {
  const auto naming = [](const Names& all) {
    return std::span(all).first(std::min<std::size_t>(all.size(), 2));
  };
  if (std::ranges::equal(naming(one), naming(other))) return Likeness::identical;
  if (one.empty() || other.empty() || !may_be_same_function(one.front(), other.front()))
    return Likeness::related;
  const auto has_caller_of = [](const Names& all, const Names& others) {
    return others.size() < 2 || std::ranges::any_of(all, [&](const std::string& function) {
             return may_be_same_function(function, others[1]);
           });
  };
  return has_caller_of(one, other) || has_caller_of(other, one) ? Likeness::moved
                                                                : Likeness::related;
}

// The seed decides which further threads get stuck. Any thread may queue at a lock that is never
// released, so there one common function is enough.
Likeness compare_waits(const Signature& one, const Signature& other) {
  const Names &left = one.waiting, &right = other.waiting;
  if (one.waits_for_lock != other.waits_for_lock || left.empty() != right.empty())
    return Likeness::related;
  const bool is_one_hang =
      one.waits_for_lock ? std::ranges::find_first_of(left, right) != left.end()
                         : std::ranges::includes(left, right) || std::ranges::includes(right, left);
  return is_one_hang ? Likeness::identical : Likeness::related;
}

Likeness compare_wordings(const std::string& one, const std::string& other) {
  if (one == other) return Likeness::identical;
  return without_numbers(one) == without_numbers(other) ? Likeness::same : Likeness::reworded;
}

std::string waits_text(const Signature& signature) {
  if (signature.waiting.empty()) return {};
  return signature.waits_for_lock ? ", waiting for a lock in " + signature.waiting.front()
                                  : ", waiting in " + join(signature.waiting, " and ");
}

// Returns whether the word is like "src/log.cc:17:" or "(log.rs:17:5)".
bool is_place_in_source(const std::string& word) {
  const std::optional<reports::SourceLine> source = reports::source_at(word);
  const std::size_t dot = source ? source->file.rfind('.') : std::string::npos;
  return dot != std::string::npos && ascii_lower(source->file[dot + 1]) >= 'a';
}

}  // namespace

Likeness compare(const Signature& one, const Signature& other, const Secrets* values) {
  if (one.check != other.check || one.cause_of_loss != other.cause_of_loss)
    return Likeness::different;
  if (one.program != other.program || one.role != other.role) return Likeness::related;
  // A missing value is identified by its cause. Chance decides whether a final read is the first to
  // miss it, and so whether it counts as a lost write.
  const Likeness of_kinds = compare_names(one.kind, other.kind, values);
  return std::max({one.cause_of_loss.empty() ? of_kinds : std::min(of_kinds, Likeness::reworded),
                   compare_names(one.origin, other.origin, values),
                   compare_patterns(one.subtest, other.subtest, values),
                   compare_patterns(one.message, other.message, values),
                   compare_patterns(one.ending, other.ending, values),
                   compare_files(one.file, other.file), compare_lines(one, other),
                   compare_functions(one.functions, other.functions), compare_waits(one, other),
                   compare_wordings(one.wording, other.wording)});
}

std::vector<std::string> unset_placeholders(std::string_view text, const Secrets& values) {
  Names unset;
  for (; !text.empty(); text.remove_prefix(1))
    if (const std::string one(text.substr(0, length_of_placeholder(text)));
        !one.empty() && values.value_of(one).empty() && !std::ranges::contains(unset, one))
      unset.push_back(one);
  return unset;
}

std::string place_text(const Signature& signature) {
  const auto joined = [](Names parts) {
    std::erase(parts, "");
    return join(parts, ": ");
  };
  const auto around = [](const char* before, const std::string& text, const char* after = "") {
    return text.empty() ? text : before + text + after;
  };
  const std::string who =
      signature.program.empty() ? signature.role : signature.program + " (" + signature.role + ')';
  const std::string where =
      signature.file + (signature.line == 0 ? "" : ':' + std::to_string(signature.line));
  const std::string what =
      around("", signature.ending, "; after ") + joined({where, signature.kind, signature.message});
  return joined({who, signature.subtest, what.empty() ? signature.check : what}) +
         in_functions(signature.functions) + waits_text(signature) +
         around("; from ", signature.origin) + around(" (", signature.cause_of_loss, ")");
}

std::string wording_of(std::string_view message) {
  constexpr std::size_t kEnough = 200;  // reports cut a message later, at a byte that may shift
  std::string wording;
  Names words = words_of_pattern(std::string(message));
  // assert() begins with the name of the program, and a team may link its code into several.
  if (words.size() > 1 && words[0].ends_with(':') && is_place_in_source(words[1]))
    words.erase(words.begin());
  for (std::string& word : words) {
    if (is_place_in_source(word)) continue;
    for (std::size_t at = 0; (at = word.find("0x", at)) != word.npos;) {
      at += 2;
      word.erase(at, word.find_first_not_of("0123456789abcdefABCDEF", at) - at);
    }
    if (!wording.empty() && wording.size() + word.size() > kEnough) break;
    wording += (wording.empty() ? "" : " ") + word;
  }
  return wording;
}

}  // namespace quorate::sim::endings
