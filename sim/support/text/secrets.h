// Named values that no result may show, and their replacement by {secret:NAME} or $NAME.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim {

// A shorter value is all over a report by chance, and is never replaced.
inline constexpr std::size_t kShortestSecret = 4;
// A value of this many bytes is seldom in a text by chance, so its source alone makes it a secret.
inline constexpr std::size_t kLongValueBytes = 8;

// Returns whether `value` is a word that many projects use as a switch or a default password, such
// as "true" or "root". Hiding it protects nothing, and makes messages unreadable.
bool is_well_known(std::string_view value);

// A name may have several values. The password of a URL is also hidden alone, as NAME.password.
class Secrets {
 public:
  // Adds a value that the user has declared to be a secret.
  void add(const std::string& name, const std::string& value);
  // Adds a value that may be a secret or a setting, as those of a file .env.
  void add_found(const std::string& name, const std::string& value);
  // Adds a value that is not hidden. It is kept, since saved failures may have its placeholder.
  void add_ordinary(const std::string& name, const std::string& value);
  // Adds an environment variable. Its lines of kLongValueBytes or more are hidden, as $NAME.
  void add_variable(const std::string& name, const std::string& value);

  bool empty() const { return lines_.empty(); }
  const std::set<std::string>& names() const { return names_; }  // of add() and add_found()
  const std::set<std::string>& declared_names() const { return declared_; }  // of add()
  // Returns the name of each hidden value, by that value.
  const std::map<std::string, std::string>& names_by_value() const { return names_by_value_; }
  // Returns the present value of "{secret:NAME}" or "$NAME", or "" if it has none.
  std::string value_of(std::string_view placeholder) const;

  // Returns `text` with a placeholder for each line of a secret value, even one that was quoted,
  // wrapped, or shortened with "...". Lines of fewer than four characters are not replaced, and
  // existing placeholders stay as they are. So do the `public_names`, such as a source file's, of
  // which a value may be a part.
  std::string hidden_in(std::string_view text, std::vector<std::string> public_names = {}) const;
  // Like hidden_in(), for the label of a message. It also replaces six or more consecutive
  // characters of a value where the network may have split it, and anywhere in a damaged message.
  // Those of a declared secret are always replaced, but of a URL only its password's.
  std::string hidden_in_fragment(std::string_view text, bool is_damaged = false) const;
  // Like hidden_in(), for a sentence of quorate's own. Outside of double quotes, it leaves a value
  // that is a short number or a plain word, since that is there by chance.
  std::string hidden_in_own_words(std::string_view text) const;
  // Returns the placeholder if the text is exactly one value, however short; otherwise the text.
  std::string hidden_as_whole(const std::string& text) const;
  // Replaces each {secret:NAME} with its value.
  std::string revealed_in(std::string text) const;

 private:
  enum class Source : std::uint8_t { program, message, damaged_message, quorate };
  struct Line {
    std::string placeholder;
    bool hides_each_piece = false;
  };

  void add_hidden(const std::string& name, const std::string& placeholder,
                  const std::string& value);
  std::string hide(std::string_view text, Source source,
                   const std::vector<std::string>& public_names = {}) const;

  std::map<std::string, std::string, std::less<>> values_;  // the first of each placeholder
  std::map<std::string, Line> lines_;  // by a hidden value's line, without quotes and blanks
  std::map<std::string, std::string> names_by_value_;
  std::set<std::string> names_, declared_;
};

}  // namespace quorate::sim
