// The Test Anything Protocol, which Node's test runner also prints.
#include "sim/endings/readers.h"

namespace quorate::sim::endings {

namespace {

// Of the block of YAML that follows a result. A value of several lines gives its first.
std::string tap_field(const Output& output, std::size_t result, const std::string& key) {
  if (output.text(result + 1) != "---") return {};
  for (std::size_t at = result + 2; output.is_indented(at) && output.text(at) != "..."; ++at) {
    if (!output.text(at).starts_with(key + ": ")) continue;
    const std::string value = between(output[at], ": ");
    if (value.starts_with('|')) return output.text(at + 1);
    return value.starts_with('\'') ? value.substr(1, value.rfind('\'') - 1) : value;
  }
  return {};
}

}  // namespace

void read_tap(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    std::string_view name = trimmed(output[at]);
    if (!name.starts_with("not ok ") || has_any(name, {"# TODO"})) continue;
    name.remove_prefix(std::string_view("not ok ").size());
    const std::size_t words = name.find_first_not_of("0123456789 -");
    if (words == 0 || tap_field(output, at, "failureType") == "subtestsFailed") continue;
    // The number changes with each new test, so it names only a test without words.
    if (words != name.npos) name.remove_prefix(words);
    const std::string message = output.text(at + 1).starts_with("# ")
                                    ? between(output[at + 1], "# ")
                                    : tap_field(output, at, "error");
    found.push_back(failed_check(std::string(name), "", message, at));
    found.back().summary = at;
  }
}

}  // namespace quorate::sim::endings
