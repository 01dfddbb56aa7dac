// quorate manual man|bash|zsh
#include "sim/cli/commands.h"
#include "sim/cli/completion.h"
#include "sim/cli/man_page.h"
#include "sim/harness/commands/cli.h"

namespace quorate::cli {

void add_manual(Program& program) {
  Command& command = program.add("manual", "Print the man page, or the completion for a shell");
  auto& form = command.calls<std::string>([&program](const std::string& wanted) {
    const std::string text = wanted == "man"    ? man_page(program)
                             : wanted == "bash" ? bash_completion(program)
                                                : zsh_completion(program);
    return exit_code(kFine, print(text));
  });
  command.add("FORM", &form, "man, bash or zsh").required().one_of({"man", "bash", "zsh"});
  command.footer = "For completion without installing quorate: eval \"$(quorate manual bash)\"";
}

}  // namespace quorate::cli
