#include "sim/commands/as_typed.h"

#include <string_view>

#include "reports/words.h"

namespace quorate::cli {

namespace {

constexpr std::string_view kName = "quorate";

std::string typed_program(kName);

// Does a command follow the name that ends there? In a sentence other words do.
bool begins_command(std::string_view rest) {
  for (const std::string_view command :
       {" replay", " sweep", " shrink", " explore", " check", " demo", " mistakes", " bench",
        " node", " stress", " scenarios", " manual", " merge", " --help"})
    if (rest.starts_with(command)) return true;
  return false;
}

}  // namespace

void set_program(const std::string& typed) {
  const bool is_on_the_path = typed.find('/') == std::string::npos;
  typed_program = is_on_the_path ? std::string(kName) : reports::shell_word(typed);
}

std::string as_typed(std::string text) {
  if (typed_program == kName) return text;
  for (std::size_t at = text.find(kName); at != std::string::npos; at = text.find(kName, at)) {
    const bool is_word =
        at == 0 || std::string_view(" \n`'").find(text[at - 1]) != std::string::npos;
    if (is_word && begins_command(std::string_view(text).substr(at + kName.size()))) {
      text.replace(at, kName.size(), typed_program);
      at += typed_program.size();
    } else {
      at += kName.size();
    }
  }
  return text;
}

}  // namespace quorate::cli
