#include "sim/cli/init_nodes.h"

#include <iterator>
#include <set>
#include <sstream>
#include <utility>

#include "core/base/bad_input.h"
#include "core/base/parse_number.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/project.h"
#include "sim/program/system/dotenv.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/hidden_arguments.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/private_files.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

// Drops what only serves a terminal: the prompt, and the means to run in the background. Output is
// not redirected, since reports quote it. And a stop would end `tee` first, and so break its pipe.
std::string in_foreground(std::string line) {
  static const sim::LinePattern start(R"(^\s*(\$ +)?(nohup +)?)");
  static const sim::LinePattern end(
      R"((\s+[12&]?>>?(&[12]| *[^ '"&|;()`]+)|\s*\|&? *tee( +[^ '"&|;()`]+)*)*(\s+&)?\s*$)");
  for (std::size_t at = 0; (at = line.find(" \\\n", at)) != line.npos;)
    line.replace(at, line.find_first_not_of(" \t", at + 3) - at, " ");
  line.erase(0, start.match_in(line).size());
  return line.substr(0, line.size() - end.match_in(line).size());
}

}  // namespace

GivenNodes nodes_of_command(const std::vector<std::string>& words, std::size_t count) {
  static const sim::LinePattern plain("^([-A-Za-z0-9_./:=,]|[{](id|address|addresses)[}])+$");
  std::string line;
  for (const std::string& word : words)
    line += (line.empty() ? "" : " ") + (plain.is_in(word) ? word : reports::shell_word(word));
  if (count == 0)
    count = sim::contains_any(line, {"{id}", "{address", "{each:", "{others"}) ? 3 : 1;
  return {std::vector(count, GivenNodes::Node{line})};
}

// Further words in some commands often mean that those nodes join the first.
GivenNodes pasted_nodes(const std::vector<std::string>& lines) {
  GivenNodes nodes;
  std::set<std::ptrdiff_t> lengths;
  for (const std::string& line : lines) {
    nodes.all.push_back({in_foreground(line)});
    std::istringstream words(nodes.all.back().run);
    lengths.insert(std::distance(std::istream_iterator<std::string>(words), {}));
  }
  const bool are_alike = lengths.size() == 1;
  if (lines.size() > 1) nodes.orders = {!are_alike, are_alike};
  return nodes;
}

GivenNodes nodes_of_procfile(const std::string& file) {
  constexpr std::size_t kFirstPort = 5000, kPortsApart = 100;  // as in foreman
  static const sim::LinePattern process("^[A-Za-z0-9_.-]+:");
  GivenNodes nodes{{}, std::filesystem::absolute(file).parent_path()};
  const std::filesystem::path dotenv = nodes.folder / ".env";
  nodes.has_env_file = sim::program::host::is_file(dotenv);
  if (nodes.has_env_file)
    nodes.variables = sim::program::parse_dotenv(sim::reading::read_text_file(dotenv),
                                                 sim::program::DotenvDialect::foreman,
                                                 sim::program::host::variable)
                          .environment();
  const std::size_t port = parse_number<std::size_t>(nodes.variables["PORT"]).value_or(kFirstPort);
  nodes.variables.erase("PORT");
  int number = 0;
  for (const std::string& whole : sim::split_lines(sim::reading::read_text_file(file))) {
    const std::string line(sim::trimmed(whole)),
        place = file + ", line " + std::to_string(++number);
    if (line.empty() || line.starts_with('#')) continue;
    if (!process.is_in(line)) throw BadInput(place + ": write NAME: COMMAND");
    nodes.all.push_back({in_foreground(line.substr(line.find(':') + 1)),
                         std::to_string(port + kPortsApart * nodes.all.size())});
  }
  if (nodes.all.empty()) throw BadInput(file + ": it has no process");
  if (nodes.all.size() > 1) nodes.orders.push_back(true);
  return nodes;
}

std::map<std::string, std::string> take_ignored_values(GivenNodes& nodes,
                                                       const std::filesystem::path& folder,
                                                       const std::set<std::string>& not_secret) {
  using namespace sim::program;
  const std::string start = host::resolved(nodes.folder);
  std::set<std::string> files;
  for (const FoundValue& found : values_around(start)) files.insert(found.file);
  if (files.empty()) return {};
  sim::Secrets ignored;
  TextsByName sources, used;
  for (const std::string& file : sim::ignored_files_among({files.begin(), files.end()},
                                                          project_of(start, host::home_folder()))) {
    for (const auto& [name, value] :
         parse_dotenv(sim::reading::with_plain_lines(host::contents_of(file)),
                      DotenvDialect::compose, host::variable)
             .environment()) {
      if (not_secret.contains(name) || !is_hidden_value(name, value)) continue;
      std::string free = name;
      while (!sources.emplace(free, std::filesystem::relative(file, folder).string() + '#' + name)
                  .second)
        free += '_';
      ignored.add_found(free, value);
    }
    // Other readers get other values from a line, to which `secrets` can't refer.
    for (const auto& [place, name, value] : values_around(start))
      if (place == file && !not_secret.contains(name) && is_hidden_value(name, value) &&
          !ignored.names_by_value().contains(value))
        ignored.add_found(name + ".literal", value);
  }
  for (GivenNodes::Node& node : nodes.all)
    for (const auto& [text, name] : parts_of_argument(std::exchange(node.run, {}), ignored))
      if (!name.empty() && !sources.contains(name))
        throw BadInput("init: the command has a secret of " + name.substr(0, name.find('.')) +
                       ", from a file that git ignores; give that secret a line of its own there, "
                       "as NAME='VALUE', or give --not-secret " +
                       name.substr(0, name.find('.')));
      else
        node.run +=
            name.empty() ? text : "{secret:" + used.insert(*sources.find(name)).first->first + '}';
  return used;
}

}  // namespace quorate::cli
