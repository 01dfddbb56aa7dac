// quorate manual [man|bash|zsh]
#include "sim/cli/commands.h"
#include "sim/cli/completion.h"
#include "sim/cli/man_page.h"
#include "sim/harness/commands/cli.h"
#include "sim/support/system/installation.h"

namespace quorate::cli {

std::string place_of_manual() {
  return "The manual begins at sim/docs/README.md: in quorate's sources, or if it is\n"
         "installed, below " +
         sim::manual_folder() + '.';
}

void add_manual(Program& program) {
  Command& command = program.add(
      "manual", "Say where the manual is, or print the man page or the completion for a shell");
  auto& form = command.calls<std::string>([&program](const std::string& wanted) {
    const std::string text = wanted == "man"    ? man_page(program)
                             : wanted == "bash" ? bash_completion(program)
                             : wanted == "zsh"  ? zsh_completion(program)
                                                : place_of_manual() + '\n';
    return exit_code(kFine, print(text));
  });
  command.add("FORM", &form, "man, bash or zsh").one_of({"man", "bash", "zsh"});
  command.footer = "For completion without installing quorate: eval \"$(quorate manual bash)\"";
}

}  // namespace quorate::cli
