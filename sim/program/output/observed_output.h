// Keeps the last lines of each command on each machine, and describes how a command ended.
#pragma once

#include <map>
#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/spec/roles.h"
#include "sim/harness/world/pipe.h"
#include "sim/program/output/ending.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim::program {

class ObservedOutput {
 public:
  // A command's end as a violation: its most severe failure, with the others in `also`.
  struct Failure {
    std::string sentence;  // begins with the cause, if the program has printed one
    endings::Finding finding = {};
    std::vector<FurtherFailure> also = {};
    NodeSet nodes = 0;        // the nodes that have failed
    std::string detail = {};  // see Violated::detail

    // Returns a copy in which each sentence begins with `words`.
    Failure after(const std::string& words) const;
  };

  // `roles` name the machines, and must outlive this object. The `secrets` are hidden before digits
  // are dropped for group names and summaries, since they could not be recognised afterwards.
  explicit ObservedOutput(Roles roles = {}, Secrets secrets = {})
      : roles_(roles), secrets_(std::move(secrets)) {}

  // Records a line that a process of the command has printed.
  void hear(Party machine, CommandId command, std::string_view process, std::string_view line);
  void forget(Party machine);
  // Forgets only what the node's own commands have printed.
  void forget_node(Party machine);

  ProcessEnd process_end(Party machine, const Exit& exit) const;
  // Returns "redis-server on node-1 has exited with code 1; last output: ...".
  std::string words_of(Party machine, const Exit& exit) const;
  // Returns only the output that words_of() quotes.
  std::string quote_of(Party machine, const Exit& exit) const {
    return last_words(machine, exit).quote;
  }
  // Returns words_of() without the machine and the output's numbers, so that a sweep counts similar
  // ends together.
  std::string summary_of(Party machine, const Exit& exit) const;
  // Returns quote_of() without its numbers, or summary_of() if the process has printed nothing.
  std::string message_of(Party machine, const Exit& exit) const;
  // Returns the command's last few lines, or summary_of() if it has printed nothing.
  std::string answer_of(Party machine, const Exit& exit) const;
  // Returns whether one of the command's last lines matches.
  bool has_printed(Party machine, CommandId command, const LinePattern& pattern) const;
  // Returns whether the last lines of any command contain the text.
  bool contains(std::string_view text) const;
  // Returns the exit as a violation. `whose` is put before the name of the process.
  Failure failure_of(Party machine, const Exit& exit, const std::string& whose = {}) const;
  // Returns the violation for one of the user's checks that does not end. `sentence` describes the
  // hang.
  Failure hang_of(Party machine, CommandId command, const std::string& sentence) const;
  endings::Causes causes_of_threads(Party machine) const;

 private:
  struct Printed {
    endings::Lines lines;
    std::string speaker;  // the name of the process that has printed the last line
  };

  // For a child process, the result is empty unless the child itself has printed the words.
  endings::LastWords last_words(Party machine, const Exit& exit) const;
  // Returns "db", "finally" or "ready on db".
  std::string role_name(Party machine, CommandId command) const;

  Roles roles_;
  Secrets secrets_;
  std::map<std::pair<Party, CommandId>, Printed> printed_;
};

// Replaces each number by N, except for a source line number, as in "client.c:12".
std::string with_numbers_masked(const std::string& words);

// Returns "kv on node-1 has exited with code 1".
std::string end_of(Party machine, const Exit& exit, Roles roles);

}  // namespace quorate::sim::program
