// quorate manual man|bash|zsh
#include <memory>

#include "sim/cli/commands.h"
#include "sim/cli/completion.h"
#include "sim/cli/man_page.h"
#include "sim/commands/cli.h"

namespace quorate::cli {

Command add_manual(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("manual", "Print the man page, or the completion for a shell");
  const auto form = std::make_shared<std::string>();
  command->add_option("FORM", *form, "man, bash or zsh")
      ->required()
      ->check(CLI::IsMember({"man", "bash", "zsh"}));
  command->footer("To have completion without an installation: eval \"$(quorate manual bash)\"");
  return [form, &app] {
    const std::string text = *form == "man"    ? man_page(app)
                             : *form == "bash" ? bash_completion(app)
                                               : zsh_completion(app);
    return exit_code(kFine, print(text));
  };
}

}  // namespace quorate::cli
