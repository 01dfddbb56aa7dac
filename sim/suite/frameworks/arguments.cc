#include "sim/suite/frameworks/arguments.h"

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

Arguments::iterator end_of_options(Arguments& words) { return std::ranges::find(words, "--"); }

void add_options(Arguments& words, const Arguments& options) {
  words.insert(end_of_options(words), options.begin(), options.end());
}

std::string take_option(Arguments& words, const std::string& name) {
  std::string value;
  for (auto word = words.begin() + 1; word != words.end() && *word != "--";) {
    const std::string option = word->substr(word->starts_with("--") ? 1 : 0);
    const int count = option.starts_with(name + '=')              ? 1
                      : option == name && word + 1 != words.end() ? 2
                                                                  : 0;
    if (count > 0) value = count == 1 ? option.substr(name.size() + 1) : word[1];
    word = count == 0 ? word + 1 : words.erase(word, word + count);
  }
  return value;
}

void remove_positionals(Arguments& words, StringList valued) {
  for (;;) {
    const auto word = words.begin() + static_cast<std::ptrdiff_t>(first_positional(words, valued));
    if (word >= end_of_options(words)) return;
    words.erase(word);
  }
}

}  // namespace quorate::sim::program
