// Named values that no result may show, and their replacement by {secret:NAME} or $NAME.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace quorate::sim {

// Returns whether `value` is a word that many projects use as a switch or a default password, such
// as "true" or "postgres". Hiding it protects nothing, and makes messages unreadable.
bool is_well_known(std::string_view value);

// Returns whether `text` is `hidden` with any text in place of each {secret:NAME}, if it has some.
bool reveals(std::string_view text, std::string_view hidden);

class Secrets {
 public:
  // A name may have several values.
  void add(const std::string& name, const std::string& value);
  // Like add(), for a value that the user has not declared, and that no program may have read.
  void add_found(const std::string& name, const std::string& value);
  // Adds a value that is not hidden. It is kept, since saved failures may have its placeholder.
  void add_ordinary(const std::string& name, const std::string& value);
  // Adds an environment variable, which may or may not be a secret. So only lines of eight bytes or
  // more are hidden, as $NAME, and only by hidden_in().
  void add_variable(const std::string& name, const std::string& value);

  bool empty() const { return values_.empty(); }
  std::set<std::string> names() const;
  // Returns the present value of "{secret:NAME}" or "$NAME", or "" if it has none.
  std::string value_of(std::string_view placeholder) const;
  const std::set<std::string>& declared_names() const { return declared_; }  // those of add()

  // Returns `text` with a placeholder for each line of a secret value, even one that was quoted,
  // wrapped, or shortened with "...". Lines of fewer than four characters are not replaced, and
  // existing placeholders stay as they are.
  std::string hidden_in(std::string_view text) const;
  // Like hidden_in(), but also replaces any six or more consecutive characters of a value. Use it
  // for the label of a message, which the network may have split or damaged. Of a URL with a
  // password, only the password's characters count.
  std::string hidden_in_fragment(std::string_view text) const;
  // Like hidden_in(), for a sentence of quorate's own. Outside of double quotes, it leaves a value
  // that is a short number or a plain word, since that is there by chance.
  std::string hidden_in_own_words(std::string_view text) const;
  // Returns the placeholder if the text is exactly one value, however short; otherwise the text.
  std::string hidden_as_whole(const std::string& text) const;
  // Replaces each placeholder with its value.
  std::string revealed_in(std::string text) const;

 private:
  enum class Source : std::uint8_t { program, message, quorate };

  void add_lines(const std::string& value, const std::string& placeholder, std::size_t shortest);
  std::string hide(std::string_view text, Source source) const;

  std::multimap<std::string, std::string> values_;   // by name
  std::map<std::string, std::string> placeholders_;  // by a value's line, without quotes and blanks
  std::multimap<std::string, std::string> ordinary_;  // by name
  std::map<std::string, std::string> variables_;      // by placeholder
  std::set<std::string> declared_;
  std::set<std::string> urls_;  // those with a password
};

}  // namespace quorate::sim
