#include "sim/program/suite/test_command.h"

#include <unistd.h>

#include <fstream>
#include <sstream>

#include "core/base/bad_input.h"
#include "reports/sweep_result.h"
#include "reports/words.h"
#include "sim/json/wording.h"
#include "sim/program/kernel/fresh_disk.h"
#include "sim/program/lone_machine.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// Shells, terminals, gdb and `meson test` change these by themselves.
// clang-format off
constexpr std::string_view kUnsteadyVariables[] = {
    "_", "SHLVL", "PWD", "OLDPWD", "LINES", "COLUMNS", "PS1", "WINDOWID", "TMUX_PANE", "GPG_TTY",
    "SSH_TTY", "SSH_CLIENT", "SSH_CONNECTION", "SSH_AUTH_SOCK", "XDG_SESSION_ID", "TERM_SESSION_ID",
    "GNOME_TERMINAL_SCREEN", "QUORATE_DEBUG_TURN", "MALLOC_PERTURB_", "MESON_TEST_ITERATION"};
constexpr const char* kProjectMarks[] = {
    ".git", ".hg", "go.mod", "go.work", "Cargo.toml", "CMakeLists.txt", "meson.build", "Makefile",
    "pyproject.toml", "setup.py", "pytest.ini", "package.json", "pom.xml"};
// clang-format on

std::string contents_of(const fs::path& file) {
  return (std::ostringstream() << std::ifstream(file).rdbuf()).str();
}

// Not /tmp itself, for example, which many programs share.
bool may_show(const fs::path& folder) {
  return std::distance(folder.begin(), folder.end()) > 2 &&
         std::ranges::count(reading::Words{"proc", "sys", "dev"},
                            std::next(folder.begin())->string()) == 0;
}

fs::path project_of(const fs::path& folder) {
  fs::path project = folder;
  std::error_code none;
  for (fs::path above = folder; above != "/" && above != "/tmp"; above = above.parent_path())
    for (const char* const mark : kProjectMarks)
      if (fs::exists(above / mark, none)) project = above;
  return project;
}

// `go test` builds in a folder with a random name, and removes it. A replay needs the program, at
// the same path, so the latest one of each package is kept.
void adopt_from_go_test(TestCommand& test) try {
  const char *const cache = std::getenv("XDG_CACHE_HOME"), *const home = std::getenv("HOME");
  const fs::path built = test.shown.front();
  const fs::path kept =
      (cache != nullptr && *cache == '/' ? cache
                                         : fs::path(home != nullptr ? home : "/") / ".cache") /
      "quorate" / reports::hex16(reports::fingerprint_of(test.folder)).substr(8) / built.filename();
  if (contents_of(kept) != contents_of(built)) {
    const std::string draft = kept.string() + '.' + std::to_string(::getpid());
    fs::create_directories(kept.parent_path());
    fs::copy_file(built, draft, fs::copy_options::overwrite_existing);
    fs::rename(draft, kept);
  }
  test.shown.front() = kept;
  test.has_moved = true;
  std::erase(test.shown, "-test.timeout=10m0s");  // its default is not the user's limit
  test.variables.erase("GOCOVERDIR");
  std::string& path = test.variables["PATH"];  // to which it has added GOROOT/bin
  if (fs::exists(path.substr(0, path.find(':')) + "/../pkg/tool"))
    path.erase(0, path.find(':') + 1);
} catch (const fs::filesystem_error& error) {
  throw BadInput(std::string("can't keep the test program; XDG_CACHE_HOME says where: ") +
                 error.what());
}

}  // namespace

TestCommand::TestCommand(Arguments words, bool is_whole)
    : folder(fs::current_path()), shown(std::move(words)) {
  std::error_code none;
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string both = *one, name = both.substr(0, both.find('=')),
                      value = both.substr(both.find('=') + 1);
    if (name == "PWD") has_moved = !fs::equivalent(value, folder, none);
    if (std::ranges::count(kUnsteadyVariables, name) == 0) variables[name] = value;
  }
  if (fs::path(shown.front())
          .parent_path()
          .parent_path()
          .filename()
          .string()
          .starts_with("go-build"))
    adopt_from_go_test(*this);
  cover_profile = take_option(shown, "-test.coverprofile");
  counts_coverage = !(take_option(shown, "-test.gocoverdir") + cover_profile).empty();
  TextsByName all = variables;
  all["PWD"] = folder;
  command = find_command(shown, all, {}, folder, reading::Place("the command line").key("test"));
  const std::string contents = contents_of(command.path);
  if (!is_whole) framework = framework_of(command.words, contents);
  // Before Go 1.20, -cover alone adds no argument.
  counts_coverage = counts_coverage || contents.find("main.coverRegisterFile") != contents.npos;
}

FileSystem TestCommand::disk() const {
  std::vector<std::string> folders{project_of(folder)};
  std::error_code none;
  for (const auto& [name, value] : variables) {  // such as a PYTHONPATH below /tmp
    std::istringstream paths(name == "TMPDIR" || name == "XDG_RUNTIME_DIR" ? "" : value);
    for (std::string path; std::getline(paths, path, ':');)
      if (path.starts_with('/') && fs::is_directory(path, none) &&
          may_show(fs::canonical(path, none)))
        folders.push_back(fs::canonical(path, none));
  }
  std::ranges::sort(folders);  // a folder must show before those within it
  FileSystem made = lone_disk(command, folder, folders);
  for (const char* const name : {"TMPDIR", "XDG_RUNTIME_DIR", "HOME"})
    if (variables.contains(name) && variables.at(name).starts_with('/'))
      make_private(made, fs::weakly_canonical(variables.at(name), none));
  make_private(made, project_of(folder));
  return made;
}

std::string TestCommand::fingerprint() const {
  std::string all;
  for (const auto& [name, value] : variables) all += name + '=' + value + '\0';
  return reports::hex16(mix(reports::fingerprint_of(all))).substr(0, 4);
}

std::string TestCommand::without_values(std::string text) const {
  constexpr std::size_t kShortest = 8;
  std::multimap<std::size_t, std::string, std::greater<>> longest_first;
  for (const auto& [name, value] : variables)
    if (value.size() >= kShortest) longest_first.emplace(value.size(), name);
  for (const auto& [size, name] : longest_first)
    for (std::size_t at = 0; (at = text.find(variables.at(name), at)) != text.npos;
         at += name.size() + 1)
      text.replace(at, size, '$' + name);
  return text;
}

}  // namespace quorate::sim::program
