// `meson install` into a folder of the test's own, and what is there afterwards: what belongs to
// the program. The libraries are not built for it.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/commands/shell_fixture.h"

namespace installed_test {
namespace {

namespace fs = std::filesystem;

std::string text_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  REQUIRE_MESSAGE(file.is_open(), path.string());
  return {std::istreambuf_iterator<char>(file), {}};
}

// An installation below its folder, made once for all tests of this file.
class Installation : public Shell {
 public:
  Installation() {
    const int code =
        run("DESTDIR=\"$PWD/root\" meson install --quiet --no-rebuild --tags runtime -C "
            "'" QUORATE_BUILD_ROOT "'");
    REQUIRE_MESSAGE(code == 0, out, err);
    for (const auto& entry : fs::recursive_directory_iterator(path() / "root"))
      if (!entry.is_directory()) files_.push_back(entry.path());
  }

  // The one file whose path ends so.
  fs::path file(const std::string& end) const {
    std::vector<fs::path> found;
    for (const fs::path& file : files_)
      if (file.string().ends_with(end)) found.push_back(file);
    REQUIRE_MESSAGE(found.size() == 1, found.size(), " files end with ", end);
    return found.front();
  }
  const std::vector<fs::path>& files() const { return files_; }

 private:
  std::vector<fs::path> files_;
};

const Installation& installation() {
  static const Installation one;
  return one;
}

// What bash offers for the last of these words; the empty word stands for a Tab after a space.
std::string completions(const std::vector<std::string>& words) {
  Shell shell;
  std::string typed;
  for (const std::string& word : words) typed += " '" + word + "'";
  shell.run(
      "bash -c 'source \"$1\"; shift; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _quorate; "
      "echo \" ${COMPREPLY[*]} \"' bash '" +
      installation().file("/completions/quorate.bash").string() + "'" + typed);
  CHECK(shell.err == "");
  return shell.out;
}

}  // namespace

TEST_CASE("an installation has the program, scenarios, schema, pages, manual and licence") {
  for (const char* end :
       {"/bin/quorate", "/share/quorate/scenarios/five_records.json",
        "/share/quorate/scenarios/schema/system.schema.json",
        "/share/quorate/scenarios/schema/scenario.schema.json", "/share/doc/quorate/README.md",
        "/share/doc/quorate/sim/docs/scenarios.md", "/share/doc/quorate/LICENSE",
        "/share/man/man1/quorate.1", "/site-functions/_quorate"})
    CHECK(fs::file_size(installation().file(end)) > 0);
  for (const fs::path& file : installation().files())
    if (file.string().find("/share/doc/") == std::string::npos)
      CHECK_MESSAGE(file.filename().string().find("_test.") == std::string::npos, file.string());
}

// Meson lists those files as it configures, so a new link needs `meson setup --reconfigure`.
TEST_CASE("an installed page links only to files that are installed, too") {
  int links = 0;
  for (const fs::path& page : installation().files()) {
    if (page.extension() != ".md") continue;
    const std::string text = text_of(page);
    for (std::size_t at = text.find("]("); at != std::string::npos; at = text.find("](", at + 1)) {
      const fs::path target = text.substr(at + 2, text.find_first_of(")#", at) - at - 2);
      if (target.string().find(' ') != std::string::npos) continue;  // a lambda's parameters
      if (target.string().starts_with("https://")) continue;
      CHECK_MESSAGE(fs::exists(page.parent_path() / target), page.string(), ": ", target.string());
      ++links;
    }
  }
  CHECK(links > 5);
}

TEST_CASE("each command line that an installed quorate prints runs from an empty folder") {
  Shell shell;
  shell.has_details = true;
  const std::string on_path =
      "PATH='" + installation().file("/bin/quorate").parent_path().string() + "':\"$PATH\"; ";
  const auto needs_program = [](const std::string& line) {  // the manual's walk-throughs have these
    return line.starts_with("  quorate init ") || line.starts_with("  quorate test ") ||
           line.ends_with(" system.json");
  };
  std::vector<std::string> printed;
  for (const char* typed :
       {"--help", "scenarios quorum", "replay five_records --mistake ok_before_quorum",
        "sweep slow_ack_500ms --seeds 9 --mistake quorum_is_one"}) {
    shell.run(on_path + "quorate " + typed);
    std::istringstream lines(shell.out + shell.err);
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with("  quorate ") && !needs_program(line))
        printed.push_back(line.substr(2, line.find("   ", 2) - 2));
  }
  CHECK(printed.size() >= 6);
  for (const std::string& command : printed) {
    const int code = shell.run(on_path + command);
    CHECK_MESSAGE(code < 2, command, ": ", code, "\n", shell.err);  // 1: a violation, shown again
  }
}

TEST_CASE("the man page tells each command and each option that --help does") {
  const std::string page = text_of(installation().file("/quorate.1"));
  Shell shell;
  CHECK(shell.run("$Q --help") == 0);
  std::istringstream help(shell.out);
  int commands = 0;
  for (std::string line; std::getline(help, line) && line != "Options:";) {
    if (!line.starts_with("  ") || line.starts_with("   ")) continue;
    const std::string name = line.substr(2, line.find(' ', 2) - 2);
    CHECK_MESSAGE(page.find("\n.SS quorate " + name + " ") != std::string::npos, name);
    ++commands;
  }
  CHECK(commands >= 11);
  CHECK(page.find("\n\\fB\\-\\-seeds\\fR \\fISEEDS\\fR\n") != std::string::npos);
  if (shell.run("command -v groff") != 0) MESSAGE("skipped: groff is not installed");
  CHECK(shell.run("command -v groff || exit 0; groff -man -ww -Tascii '" +
                  installation().file("/quorate.1").string() + "' >/dev/null") == 0);
  CHECK(shell.err == "");
}

TEST_CASE("bash completes commands, options, mistakes, scenarios and files") {
  CHECK(completions({"quorate", "sh"}) == " shrink \n");
  CHECK(completions({"quorate", "replay", "--pic"}) == " --picture \n");
  CHECK(completions({"quorate", "sweep", "--mistake", "skips_cr"}) == " skips_crc \n");
  CHECK(completions({"quorate", "manual", "b"}) == " bash \n");
  CHECK(completions({"quorate", "sweep", "--jobs", ""}) == "  \n");
  CHECK(completions({"quorate", "check", "/bin/bas"}).find(" /bin/bash ") != std::string::npos);
}

}  // namespace installed_test
