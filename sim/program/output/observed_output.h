// The last lines of each command of each machine, and the words for a command's end.
#pragma once

#include <map>
#include <optional>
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
  // An end as a violation: the gravest of its failures, and the others.
  struct Failure {
    std::string sentence;  // begins with the cause, if the program has printed one
    std::string group;     // begins with the program and its role: "kv (db): Aborted, in merge"
    endings::Finding finding = {};
    std::vector<FurtherFailure> also = {};
    NodeSet nodes = 0;  // the nodes that have failed

    // With those words before each sentence.
    Failure after(const std::string& words) const;
  };

  // The roles name the machines, and must outlive it. Groups and summaries drop digits, after which
  // no secret could be recognised, so they are made from text without the `secrets`.
  explicit ObservedOutput(Roles roles = {}, Secrets secrets = {})
      : roles_(roles), secrets_(std::move(secrets)) {}

  void hear(Party machine, CommandId command, std::string_view process, std::string_view line);
  void forget(Party machine);
  // Only what the commands of `run` have printed.
  void forget_node(Party machine);

  ProcessEnd process_end(Party machine, const Exit& exit) const;
  // "redis-server on node-1 has exited with code 1; it has said: ..."
  std::string words_of(Party machine, const Exit& exit) const;
  // Only what it has said.
  std::string quote_of(Party machine, const Exit& exit) const {
    return last_words(machine, exit).quote;
  }
  // words_of() without the machine and the numbers, so that a sweep counts like ends together.
  std::string summary_of(Party machine, const Exit& exit) const;
  // Returns quote_of() without its numbers, or summary_of() if the process has printed nothing.
  std::string message_of(Party machine, const Exit& exit) const;
  // Returns whether one of the command's last lines matches.
  bool has_printed(Party machine, CommandId command, const LinePattern& pattern) const;
  // `whose` precedes the name of its process.
  Failure failure_of(Party machine, const Exit& exit, const std::string& whose = {}) const;
  // Of one of the user's checks that does not end, as `sentence` says.
  Failure hang_of(Party machine, CommandId command, const std::string& sentence) const;
  // See endings::reported_failure(). It has no numbers, so that a sweep counts like ones together.
  std::string reported_failure(Party machine, CommandId command) const;
  endings::Causes causes_of_threads(Party machine) const;

 private:
  struct Printed {
    endings::Lines lines;
    std::string speaker;  // the name of the process that has printed the last words
  };

  // Nothing for a child, if the last words are not its own.
  endings::LastWords last_words(Party machine, const Exit& exit) const;
  // Returns "db", "finally" or "ready on db".
  std::string role_name(Party machine, CommandId command) const;

  Roles roles_;
  Secrets secrets_;
  std::map<std::pair<Party, CommandId>, Printed> printed_;
};

// Replaces each number by N, except for a line of source code, as in "client.c:12".
std::string with_numbers_masked(const std::string& words);

// "kv on node-1 has exited with code 1"
std::string end_of(Party machine, const Exit& exit, Roles roles);

}  // namespace quorate::sim::program
