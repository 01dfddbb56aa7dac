// A command with the folder and environment in which the user or a build tool started it.
#pragma once

#include <optional>

#include "sim/linux/interface/system_command.h"
#include "sim/suite/frameworks/arguments.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim::program {

// What CTest or Meson declares about one of its tests.
struct DeclaredTest {
  std::string name;
  std::string project;  // the source folder, made visible since the test may be built outside it
  bool should_fail = false;
  bool speaks_tap = false;                      // its output is in the Test Anything Protocol
  int skip_exit_code = 0;                       // 0: it has none
  std::vector<std::string> skip_patterns = {};  // the test is skipped if a line of output matches
  std::uint32_t timeout_ms = 0;                 // 0: it has none
};

struct Invocation {
  // Returns `words` with the folder and the variables of this process. Throws BadInput.
  static Invocation here(Arguments words);

  // Copies the program into the cache as `name`, and makes `words` refer to the copy. Its build
  // tool will remove the original, and a replay needs the same path. Throws BadInput.
  void keep_program(const std::string& name);
  // Keeps the variables that say where files are or choose the locale, and those in `also`.
  // Replaces each other one by a filler of the same size, so that the program's memory layout is
  // unchanged. Returns the names of those that are kept.
  std::vector<std::string> hide_variables(const std::vector<std::string>& also);
  // Returns a short hash of the variables, which shows a change without revealing their values.
  std::string fingerprint() const;
  // Adds the variables, except Cargo's about the package, and the values of the project's files
  // .env, which the command may read by itself.
  void add_secrets(Secrets& to) const;
  // Returns only those of them that have a password. The name of a test is stored, so it must not
  // depend on a machine's other settings.
  Secrets passwords() const;
  // Returns `text` without all those values. sanitized() can't recognise one after a text was cut
  // or made a pattern, so call this before.
  std::string without_values(std::string_view text) const;

  Arguments words;
  std::string folder;
  TextsByName variables = {};
  bool has_moved = false;         // a build tool has started it outside the user's working folder
  bool is_of_build_tool = false;  // `go test` or Cargo
  std::optional<DeclaredTest> declared = {};
  TextsByName packed_secrets = {};  // see TestKind::secrets_in_arguments()
};

// Whether shells and tools change that variable by themselves. Tests do not inherit these.
bool is_unsteady_variable(std::string_view name);

std::string contents_of(const std::filesystem::path& file);

}  // namespace quorate::sim::program
