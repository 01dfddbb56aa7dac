#include "sim/program/system.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "sim/json/place.h"
#include "sim/json/read_value.h"
#include "sim/json/wording.h"
#include "sim/program/line_pattern.h"
#include "sim/scenario/scenario_keys.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

constexpr std::int64_t kMostNodes = 7, kLongestSystemMs = 600'000;

void check_known(const JsonValue& value, const Place& at, const Words& known) {
  if (value.object() == nullptr) at.complain("this must be an object, not " + what_it_is(value));
  for (const JsonMember& member : *value.object())
    if (std::ranges::count(known, member.key) == 0)
      at.complain("there is no key " + in_quotes(member.key) + did_you_mean(member.key, known));
}

// One text, or a list of them.
std::vector<std::string> texts_of(const JsonValue& value, const Place& at) {
  std::vector<std::string> texts;
  for (const JsonValue& one : value.list() != nullptr ? *value.list() : JsonList{value}) {
    if (one.text() == nullptr) at.complain("this must be text, not " + what_it_is(one));
    texts.push_back(*one.text());
  }
  return texts;
}

// Split at blanks; quotes of either kind keep a word together.
std::vector<std::string> split_command(const std::string& line, const Place& at) {
  std::vector<std::string> words;
  char quote = 0;
  bool is_in_word = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char letter = line[i];
    const bool is_blank = quote == 0 && (letter == ' ' || letter == '\t' || letter == '\n');
    if (!std::exchange(is_in_word, !is_blank) && !is_blank) words.emplace_back();
    if (is_blank) continue;
    if (quote == 0 && letter == '\\' && i + 1 < line.size())
      words.back() += line[++i];
    else if (letter == quote || (quote == 0 && (letter == '"' || letter == '\'')))
      quote = quote == 0 ? letter : '\0';
    else
      words.back() += letter;
  }
  if (quote != 0) at.complain("a quote is not closed in " + in_quotes(line));
  if (words.empty()) at.complain("the command is empty");
  return words;
}

bool is_executable(const fs::path& path) {
  std::error_code none;
  return fs::is_regular_file(path, none) && ::access(path.c_str(), X_OK) == 0;
}

// The shims of version managers such as pyenv are shell scripts, which are slow to start here.
std::string find_on_path(const std::string& name) {
  const char* const variable = std::getenv("PATH");
  std::istringstream folders(std::string(variable == nullptr ? "" : variable) +
                             ":/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin");
  std::string shim;
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (!folder.starts_with('/') || !is_executable(fs::path(folder) / name)) continue;
    if (!folder.ends_with("/shims")) return fs::path(folder) / name;
    if (shim.empty()) shim = fs::path(folder) / name;
  }
  return shim;
}

class SystemReader {
 public:
  SystemReader(const JsonValue& whole, const std::string& name, const std::string& folder)
      : whole_(whole), at_(name), folder_(fs::weakly_canonical(fs::absolute(folder))) {}

  System read() {
    Words known{"about",
                "run",
                "setup",
                "files",
                "client",
                "nodes",
                "env",
                "restarts",
                "cas",
                "corrupts",
                "fsync_keeps_name",
                "max_clients",
                "leader",
                "failover_ms",
                "warm_up_ms",
                "promises",
                "answers_within_ms",
                "actions"};
    std::int64_t count = 3;
    if (whole_.object() != nullptr) number("nodes", count, 1, kMostNodes);
    const Words nodes{"node-1", "node-2", "node-3", "node-4", "node-5", "node-6", "node-7"};
    known.insert(known.end(), nodes.begin(), nodes.begin() + count);
    check_known(whole_, at_, known);
    system_.nodes.resize(count);
    system_.folders.push_back(folder_);
    for (int id = 1; id <= count; ++id) read_node(id);
    read_client();
    read_actions();
    read_environment();
    read_promises();
    flag("restarts", system_.restarts);
    flag("cas", system_.has_cas);
    flag("corrupts", system_.corrupts);
    if (given("fsync_keeps_name") != nullptr)
      flag("fsync_keeps_name", system_.fsync_keeps_name.emplace());
    number("max_clients", system_.max_clients, 1, 64);
    number("failover_ms", system_.failover_ms, 10, 60'000);
    number("warm_up_ms", system_.warm_up_ms, 0, kLongestSystemMs);
    number("answers_within_ms", system_.answers_within_ms, 1, kLongestSystemMs);
    if (given("leader") != nullptr) system_.leader = text("leader");
    if (const std::string problem = LinePattern(system_.leader).problem(); !problem.empty())
      at_.key("leader").complain("this is no POSIX extended regular expression: " + problem);
    system_.shares_localhost = !names_addresses_;
    return system_;
  }

 private:
  const JsonValue* given(std::string_view key) const { return find(*whole_.object(), key); }
  void number(std::string_view key, std::int64_t& to, std::int64_t least, std::int64_t most) const {
    if (given(key) != nullptr) read_value(*given(key), at_.key(key), whole(least, most), to);
  }
  void flag(std::string_view key, bool& to) const {
    if (given(key) != nullptr) read_value(*given(key), at_.key(key), of_kind(ShapeKind::flag), to);
  }
  std::string text(std::string_view key) const {
    if (given(key) == nullptr) at_.complain("the key " + in_quotes(key) + " is missing");
    if (given(key)->text() == nullptr) at_.key(key).complain("this must be one text");
    return *given(key)->text();
  }

  // Other braces stay as they are.
  std::string filled(std::string_view text, int id, const Place& at) {
    std::string result;
    for (std::size_t open = 0; (open = text.find('{')) != text.npos;) {
      std::size_t close = open + 1;
      for (int depth = 1; close < text.size() && depth > 0; ++close)
        depth += text[close] == '{' ? 1 : text[close] == '}' ? -1 : 0;
      const std::optional<std::string> value =
          text[close - 1] == '}' ? value_of(text.substr(open + 1, close - open - 2), id, at)
                                 : std::nullopt;
      result.append(text.substr(0, open)).append(value.value_or("{"));
      text.remove_prefix(value ? close : open + 1);
    }
    result += text;
    for (const char* address : {"127.0.1.", "node-"})
      names_addresses_ = names_addresses_ || result.find(address) != result.npos;
    return result;
  }

  std::optional<std::string> value_of(std::string_view name, int id, const Place& at) {
    const auto count = static_cast<int>(system_.nodes.size());
    if (name == "id") return std::to_string(id);
    if (name == "data") return "/data";
    if (name == "address") return "127.0.1." + std::to_string(id);
    if (subject_ != 0 && name == "subject") return value_of("id", subject_, at);
    if (subject_ != 0 && name == "address:subject") return value_of("address", subject_, at);
    if (name == "addresses") return value_of("each:{address}", id, at);
    if (name.starts_with("address:")) {
      if (name.size() != 9 || name.back() < '1' || name.back() > '0' + count)
        at.complain(in_quotes('{' + std::string(name) + '}') + ": the nodes are 1 to " +
                    std::to_string(count));
      return value_of("address", name.back() - '0', at);
    }
    if (!name.starts_with("each:")) return {};
    std::string all;
    for (int one = 1; one <= count; ++one)
      all += (one > 1 ? "," : "") + filled(name.substr(5), one, at);
    return all;
  }

  SystemCommand command_of(const std::string& line, int id, const Place& at) {
    SystemCommand command{{}, split_command(filled(line, id, at), at)};
    std::error_code none;
    for (std::string& word : command.words) {
      const bool is_program = &word == &command.words.front();
      const bool is_near = word.starts_with("./") || word.starts_with("../") ||
                           (is_program && word.find('/') != word.npos);
      const fs::path real = (folder_ / word).lexically_normal();
      if ((!is_near && !word.starts_with('/')) || !fs::is_regular_file(real, none) ||
          system_.nodes[id - 1].files.contains((fs::path("/data") / word).lexically_normal()))
        continue;
      word = real;
      show_folder_of(real);
    }
    const std::string& name = command.words.front();
    command.path = name.find('/') == name.npos ? find_on_path(name) : name;
    if (!is_executable(command.path) &&
        !system_.nodes[id - 1].files.contains((fs::path("/data") / name).lexically_normal()))
      at.complain("there is no executable file " + in_quotes(name) +
                  (name.find('/') == name.npos ? " on the PATH; ./NAME is one in " : " in ") +
                  folder_.string());
    if (command.path.empty()) command.path = name;
    if (command.path.starts_with('/')) show_folder_of(command.path);
    return command;
  }

  // A program in `bin` has its libraries beside that, as in a venv or a conda environment.
  void show_folder_of(const fs::path& file) {
    std::error_code none;
    for (const fs::path& one : {file, fs::weakly_canonical(file, none)}) {
      const fs::path folder = fs::weakly_canonical(one.parent_path(), none);
      const bool is_in_prefix = (folder.filename() == "bin" || folder.filename() == "sbin") &&
                                std::distance(folder.begin(), folder.end()) > 3;
      system_.folders.push_back(is_in_prefix ? folder.parent_path() : folder);
    }
  }

  void read_files(const JsonValue& files, int id, const Place& at) {
    if (files.object() == nullptr) at.complain("this must be an object of names and texts");
    for (const auto& [name, value] : *files.object()) {
      const fs::path path = (fs::path("/data") / filled(name, id, at)).lexically_normal();
      if (!path.has_filename()) at.complain(in_quotes(name) + " is not the name of a file");
      std::string& text = system_.nodes[id - 1].files[path] = {};
      for (const std::string& line : texts_of(value, at.key(name)))
        text += filled(line, id, at.key(name)) + (value.list() != nullptr ? "\n" : "");
    }
  }

  void read_node(int id) {
    const std::string key = "node-" + std::to_string(id);
    const JsonValue* const own = given(key);
    if (own != nullptr) check_known(*own, at_.key(key), {"run", "setup", "files"});
    const auto of_node = [&](const char* part) {
      return own == nullptr ? nullptr : find(*own->object(), part);
    };
    if (given("files") != nullptr) read_files(*given("files"), id, at_.key("files"));
    if (of_node("files") != nullptr) read_files(*of_node("files"), id, at_.key(key).key("files"));
    System::Node& node = system_.nodes[id - 1];
    for (const auto& [part, to] : {std::pair{"setup", &node.setup}, {"run", &node.run}}) {
      const JsonValue* const value = of_node(part) != nullptr ? of_node(part) : given(part);
      const Place at = of_node(part) != nullptr ? at_.key(key).key(part) : at_.key(part);
      if (value == nullptr) continue;
      for (const std::string& line : texts_of(*value, at)) to->push_back(command_of(line, id, at));
    }
    if (node.run.empty()) at_.complain(key + " has nothing to run: the key \"run\" is missing");
  }

  void read_client() {
    const Place at = at_.key("client");
    const std::string client = text("client");
    if (!client.starts_with("resp://")) {
      if (client.substr(0, client.find(' ')).find("://") != client.npos)
        at.complain("only resp:// is built in; other protocols need a client program");
      system_.client = command_of(client, 1, at);
      return;
    }
    for (int id = 1; id <= std::ssize(system_.nodes); ++id) {
      const std::string place = filled(client.substr(7), id, at);
      const std::size_t colon = place.rfind(':');
      const long port = colon == place.npos ? 0 : std::strtol(&place[colon + 1], nullptr, 10);
      std::string host = place.substr(0, colon);
      if (host == "localhost") host = "127.0.0.1";
      if (host.starts_with("node-")) host.replace(0, 5, "127.0.1.");
      if (port < 1 || port > UINT16_MAX || !host.starts_with("127."))
        at.complain("write resp://{address}:PORT, or a port of 127.0.0.1");
      system_.nodes[id - 1].resp_host = host;
      system_.nodes[id - 1].resp_port = static_cast<std::uint16_t>(port);
    }
  }

  SystemCommand action_of(const JsonValue& value, int id, const Place& at) {
    if (value.text() != nullptr) return command_of(*value.text(), id, at);
    check_known(value, at, {"request"});
    const JsonValue* const request = find(*value.object(), "request");
    if (request == nullptr || request->text() == nullptr)
      at.complain(R"(this must be a command, or {"request": TEXT})");
    if (!system_.client.words.empty()) at.complain("a request needs a resp:// client");
    return {{}, split_command(filled(*request->text(), id, at), at)};
  }

  void read_actions() {
    const JsonValue* const all = given("actions");
    if (all == nullptr) return;
    if (all->object() == nullptr)
      at_.key("actions").complain("this must be an object of names and commands");
    const auto count = static_cast<int>(system_.nodes.size());
    for (const auto& [name, value] : *all->object()) {
      const Place at = at_.key("actions").key(name);
      std::string checked;
      read_value(name, at, reading::text(1, kLongestAction, TextForm::sentence), checked);
      if (name == "add" || name == "promote" || name == "remove")
        at.complain("the members of a system are fixed: quorate can't tell which programs vote");
      for (int id = 1; id <= count; ++id)
        for (subject_ = 1; subject_ <= count; ++subject_)
          system_.nodes[id - 1].actions[name].push_back(action_of(value, id, at));
    }
    subject_ = 0;
  }

  // LD_BIND_NOW moves the linker's work into the image from which each start begins.
  void read_environment() {
    std::map<std::string, std::string> all{
        {"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
        {"HOME", "/data"},
        {"USER", "quorate"},
        {"TZ", "UTC0"},
        {"LD_BIND_NOW", "1"},
        {"PYTHONUNBUFFERED", "1"},
        {"PYTHONDONTWRITEBYTECODE", "1"},
        {"ASAN_OPTIONS", "detect_leaks=0"}};
    if (const JsonValue* const more = given("env")) {
      if (more->object() == nullptr) at_.key("env").complain("this must be an object of texts");
      for (const auto& [name, value] : *more->object()) {
        if (value.text() == nullptr) at_.key("env").key(name).complain("this must be one text");
        all[name] = *value.text();
      }
    }
    for (const auto& [name, value] : all) system_.environment.push_back(name + '=' + value);
  }

  void read_promises() {
    if (given("promises") == nullptr) return;
    const Words known{"linearizable", "keeps_writes", "survives_minority",
                      "serves_without_minority"};
    const std::vector<std::string> all = texts_of(*given("promises"), at_.key("promises"));
    for (const std::string& word : all)
      if (std::ranges::count(known, word) == 0)
        at_.key("promises")
            .complain("there is no promise " + in_quotes(word) + did_you_mean(word, known) +
                      " (promises: " + joined(known) + ")");
    const auto has = [&](const char* word) { return std::ranges::count(all, word) > 0; };
    system_.serves_without_minority = has("serves_without_minority");
    system_.survives_minority = has("survives_minority") || system_.serves_without_minority;
    system_.keeps_writes =
        !has("linearizable") && (has("keeps_writes") || has("survives_minority"));
  }

  const JsonValue& whole_;
  const Place at_;
  const fs::path folder_;
  System system_;
  bool names_addresses_ = false;
  int subject_ = 0;  // of the action that is being read
};

}  // namespace

System read_system(const JsonValue& whole, const std::string& name, const std::string& folder) {
  return SystemReader(whole, name, folder).read();
}

}  // namespace quorate::sim::program
