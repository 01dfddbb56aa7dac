// The nodes that `init` is given: by one command, by pasted lines, or by a Procfile. Each function
// throws BadInput or ScenarioError.
#pragma once

#include <filesystem>
#include <map>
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

}  // namespace quorate::cli
