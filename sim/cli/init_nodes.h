// The nodes that `init` is given: by one command, by pasted lines, or by a Procfile. Each function
// throws BadInput or ScenarioError.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace quorate::cli {

struct GivenNodes {
  struct Node {
    std::string run;        // a line for a shell
    std::string port = {};  // the variable PORT; empty: none
  };

  std::vector<Node> all;
  std::filesystem::path folder = ".";                 // where the user would start them
  std::map<std::string, std::string> variables = {};  // from .env
  bool has_env_file = false;
  // Whether each try to start them is one after the other, rather than together.
  std::vector<bool> orders{false};
};

// If `count` is 0, the command's placeholders decide how many nodes there are.
GivenNodes nodes_of_command(const std::vector<std::string>& words, std::size_t count);
GivenNodes pasted_nodes(const std::vector<std::string>& lines);
GivenNodes nodes_of_procfile(const std::string& file);

// Replaces each value of a file .env that git ignores by {secret:NAME} in the nodes' commands,
// unless `not_secret` names it. Returns the key `secrets` for a system file in `folder`.
std::map<std::string, std::string> take_ignored_values(GivenNodes& nodes,
                                                       const std::filesystem::path& folder,
                                                       const std::set<std::string>& not_secret);

}  // namespace quorate::cli
