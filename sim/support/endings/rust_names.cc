#include "sim/support/endings/rust_names.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "core/base/parse_number.h"

namespace quorate::sim::endings {

namespace {

// Takes a symbol apart from its beginning. Throws Damaged.
class SymbolText {
 public:
  struct Damaged {};

  explicit SymbolText(std::string_view text) : text_(text) {}

  char peek() const { return at < text_.size() ? text_[at] : '\0'; }
  bool skip(char wanted) { return peek() == wanted && take() == wanted; }
  char take() { return take(1).front(); }
  std::string_view take(std::size_t count) {
    if (at > text_.size() || count > text_.size() - at) throw Damaged();
    return text_.substr(std::exchange(at, at + count), count);
  }
  std::string_view take_until(char end) {
    const std::string_view part = take(text_.find(end, at) - at);
    take();
    return part;
  }

  std::size_t decimal() {
    if (skip('0')) return 0;  // a digit after it belongs to the next number
    std::size_t number = 0;
    const auto [end, error] = std::from_chars(text_.data() + at, text_.end(), number);
    if (error != std::errc()) throw Damaged();
    at = static_cast<std::size_t>(end - text_.data());
    return number;
  }

  // "_" is 0, and "0_" is 1.
  std::uint64_t base_62() {
    constexpr std::string_view kDigits =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    const std::string_view digits = take_until('_');
    std::uint64_t number = 0;
    for (const char digit : digits) {
      if (!kDigits.contains(digit)) throw Damaged();
      number = number * kDigits.size() + kDigits.find(digit);
    }
    return digits.empty() ? 0 : number + 1;
  }

  std::size_t at = 0;

 private:
  std::string_view text_;
};

// What follows "_ZN": parts with their lengths, of which the last is the hash.
std::optional<std::string> legacy_rust_name(SymbolText symbol) {
  constexpr std::size_t kHashBytes = 17;  // "h" and 16 digits
  for (std::string name;;) {
    const std::string_view part = symbol.take(symbol.decimal());
    if (!symbol.skip('E')) {
      name.append(name.empty() ? "" : "::").append(part);
      continue;
    }
    const bool is_hash = part.size() == kHashBytes && part.starts_with('h') &&
                         part.find_first_not_of("0123456789abcdef", 1) == part.npos;
    return is_hash ? std::optional(without_rust_escapes(name)) : std::nullopt;
  }
}

// What follows "_R". Each function reads one production of the grammar, and returns its text.
class RustV0Reader {
 public:
  explicit RustV0Reader(SymbolText symbol) : in_(symbol) {}

  std::string path() {
    count_step();
    switch (in_.take()) {
      case 'C': return identifier();
      case 'N': return nested_path();
      case 'M': return skip_impl_path(), type();
      case 'X': skip_impl_path(); [[fallthrough]];
      case 'Y': {
        const std::string self = type();
        return '<' + self + " as " + path() + '>';
      }
      case 'I': {
        std::string generic = path();
        while (!in_.skip('E')) skip_argument();
        return generic;
      }
      case 'B': return referred(&RustV0Reader::path);
      default: throw SymbolText::Damaged();
    }
  }

 private:
  // References may form a circle, or double the text at each level. This limit also bounds the
  // depth of the recursion. All symbols that the compiler itself exports stay below it.
  void count_step() {
    constexpr int kMostSteps = 2000;
    if (++steps_ > kMostSteps) throw SymbolText::Damaged();
  }

  void skip_number_after(char tag) {
    if (in_.skip(tag)) in_.base_62();
  }

  // A name that is not ASCII stays in Punycode.
  std::string identifier() {
    skip_number_after('s');
    in_.skip('u');
    const std::size_t size = in_.decimal();
    in_.skip('_');
    return std::string(in_.take(size));
  }

  std::string nested_path() {
    const char space = in_.take();
    const std::string parent = path(), name = identifier();
    if (space == 'C') return parent + "::{{closure}}";  // as in the legacy scheme
    if (space == 'S') return parent + "::{{shim}}";
    return name.empty() ? parent : parent + "::" + name;
  }

  // The module that has the `impl`.
  void skip_impl_path() {
    skip_number_after('s');
    unshown(&RustV0Reader::path);
  }

  void skip_argument() {
    if (in_.skip('L'))
      in_.base_62();
    else
      unshown(in_.skip('K') ? &RustV0Reader::constant : &RustV0Reader::type);
  }

  using Production = std::string (RustV0Reader::*)();

  void unshown(Production read) {
    const bool was_shown = std::exchange(is_shown_, false);
    (this->*read)();
    is_shown_ = was_shown;
  }

  std::string referred(Production read) {
    const std::size_t target = in_.base_62();
    if (!is_shown_) return {};
    const std::size_t next = std::exchange(in_.at, target);
    std::string text = (this->*read)();
    in_.at = next;
    return text;
  }

  // Only integers, characters and booleans, as stable Rust has no other constant arguments.
  std::string constant() {
    count_step();
    if (in_.skip('B')) return referred(&RustV0Reader::constant);
    if (in_.take() != 'p') in_.take_until('_');
    return "_";
  }

  std::string type() {
    // By their letters, from a to z.
    constexpr std::string_view kBasicTypes[] = {
        "i8",    "bool", "char", "f64", "str",  "f32",  "",    "u8", "isize",
        "usize", "",     "i32",  "u32", "i128", "u128", "_",   "",   "",
        "i16",   "u16",  "()",   "...", "",     "i64",  "u64", "!"};
    count_step();
    const char tag = in_.take();
    if (tag >= 'a' && tag <= 'z') return std::string(kBasicTypes[tag - 'a']);
    switch (tag) {
      case 'R': return skip_number_after('L'), '&' + type();
      case 'Q': return skip_number_after('L'), "&mut " + type();
      case 'P': return "*const " + type();
      case 'O': return "*mut " + type();
      case 'S': return '[' + type() + ']';
      case 'A': {
        const std::string item = type();
        return '[' + item + "; " + constant() + ']';
      }
      case 'T': return '(' + types() + ')';
      case 'F': return function_type();
      case 'D': return trait_object();
      case 'B': return referred(&RustV0Reader::type);
      default: return --in_.at, path();
    }
  }

  std::string types() {
    std::string list;
    while (!in_.skip('E')) list.append(list.empty() ? "" : ", ").append(type());
    return list;
  }

  std::string function_type() {
    skip_number_after('G');
    in_.skip('U');
    if (in_.skip('K') && !in_.skip('C')) identifier();  // its ABI
    const std::string parameters = types(), result = type();
    return "fn(" + parameters + ')' + (result == "()" ? "" : " -> " + result);
  }

  std::string trait_object() {
    skip_number_after('G');
    std::string traits;
    while (!in_.skip('E')) {
      traits.append(traits.empty() ? "" : " + ").append(path());
      while (in_.skip('p')) identifier(), unshown(&RustV0Reader::type);  // an associated type
    }
    skip_number_after('L');
    return "dyn " + traits;
  }

  SymbolText in_;
  int steps_ = 0;
  bool is_shown_ = true;
};

// Of the code between two $. Nothing: it is no escape.
std::optional<char> escaped_character(std::string_view code) {
  constexpr std::pair<std::string_view, char> kNamed[] = {{"SP", '@'}, {"BP", '*'}, {"RF", '&'},
                                                          {"LT", '<'}, {"GT", '>'}, {"LP", '('},
                                                          {"RP", ')'}, {"C", ','}};
  for (const auto& [name, character] : kNamed)
    if (code == name) return character;
  if (!code.starts_with('u')) return {};
  const auto ascii = parse_number<signed char>(code.substr(1), 16);
  if (!ascii || *ascii < ' ') return {};
  return static_cast<char>(*ascii);
}

}  // namespace

std::optional<std::string> rust_name_of(std::string_view symbol) try {
  if (symbol.starts_with("_ZN")) return legacy_rust_name(SymbolText(symbol.substr(3)));
  if (symbol.starts_with("_R")) return RustV0Reader(SymbolText(symbol.substr(2))).path();
  return {};
} catch (const SymbolText::Damaged&) {
  return {};
}

std::string without_rust_escapes(std::string_view text) {
  if (!text.contains('$')) return std::string(text);
  std::string plain;
  while (!text.empty()) {
    // A part that would begin with an escape has a _ before it.
    if (text.starts_with("_$") && (plain.empty() || plain.ends_with("::"))) text.remove_prefix(1);
    const std::size_t end = text.starts_with('$') ? text.find('$', 1) : text.npos;
    if (const auto one =
            end == text.npos ? std::nullopt : escaped_character(text.substr(1, end - 1))) {
      plain += *one;
      text.remove_prefix(end + 1);
    } else if (text.starts_with("..")) {
      plain += "::";
      text.remove_prefix(2);
    } else {
      plain += text.front();
      text.remove_prefix(1);
    }
  }
  return plain;
}

}  // namespace quorate::sim::endings
