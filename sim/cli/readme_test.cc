// README.md and its pages: their command lines that call quorate are run as they stand, in a folder
// where scenarios/ is. The exit codes that they name and the output that they quote must come out,
// and what they link to must be there.
#include <doctest/doctest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "sim/commands/shell_fixture.h"

namespace readme_test {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

const fs::path kRoot = QUORATE_SOURCE_ROOT;

std::string text_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  REQUIRE_MESSAGE(file.is_open(), path.string());
  return {std::istreambuf_iterator<char>(file), {}};
}

Lines lines_of(const std::string& text) {
  Lines lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// What stands in parentheses after "](", as the page has it.
Lines links_of(const std::string& text) {
  Lines links;
  for (std::size_t at = text.find("]("); at != std::string::npos; at = text.find("](", at + 1)) {
    const std::string link = text.substr(at + 2, text.find(')', at) - at - 2);
    if (link.find(' ') == std::string::npos) links.push_back(link);  // else it is a lambda
  }
  return links;
}

// README.md and the pages that it links to.
const std::vector<fs::path>& pages() {
  static const std::vector<fs::path> all = [] {
    std::vector<fs::path> found{"README.md"};
    for (const std::string& link : links_of(text_of(kRoot / "README.md")))
      if (link.ends_with(".md")) found.emplace_back(link);
    return found;
  }();
  return all;
}

// One command line of a page.
struct Example {
  std::string arguments;  // what follows the name of the program
  int exit_code = 0;      // as `# exit code 1` at its end says
  Lines quoted;           // of a ```console block: the output, where "..." stands for any lines
};

// Does this line call quorate? Then what follows its name is left in `line`.
bool calls_quorate(std::string& line) {
  line.erase(0, line.find_first_not_of(' '));
  for (const std::string_view name : {"quorate ", "build/sim/cli/quorate "}) {
    if (!line.starts_with(name)) continue;
    line.erase(0, name.size());
    return true;
  }
  return false;
}

// What takes minutes, or many seeds, for a user is done in a moment here.
void shorten(std::string& arguments, const std::string& option, const std::string& value) {
  const std::size_t at = arguments.find(option + " ");
  if (at == std::string::npos) return;
  const std::size_t from = at + option.size() + 1;
  arguments.replace(from, arguments.find(' ', from) - from, value);
}

Example example_of(std::string arguments) {
  Example example;
  constexpr std::string_view kMark = "# exit code ";
  const std::size_t mark = arguments.find(kMark);
  if (mark != std::string::npos) {
    example.exit_code = std::stoi(arguments.substr(mark + kMark.size()));
    arguments.erase(mark);
  }
  shorten(arguments, "--for", "200ms");
  shorten(arguments, "--seeds", "0..4");
  example.arguments = arguments;
  return example;
}

std::vector<Example> examples_of(const fs::path& page) {
  std::vector<Example> found;
  std::string block;
  for (std::string line : lines_of(text_of(kRoot / page))) {
    if (line.starts_with("```")) {
      block = block.empty() ? line.substr(3) : "";
    } else if (block == "sh") {
      if (calls_quorate(line)) found.push_back(example_of(line));
    } else if (block == "console" && line.starts_with("$ ")) {
      line.erase(0, 2);
      if (calls_quorate(line))
        found.push_back(example_of(line));
      else
        block = "of another program";
    } else if (block == "console") {
      REQUIRE_FALSE(found.empty());
      found.back().quoted.push_back(line);
    }
  }
  return found;
}

// scenarios/ is there.
class Folder : public Shell {
 public:
  Folder() { fs::create_directory_symlink(kRoot / "scenarios", path() / "scenarios"); }
  // As somebody types it who has quorate on the PATH.
  int play(const std::string& arguments) {
    return run("PATH=\"${Q%/*}:$PATH\" quorate " + arguments);
  }
};

// The first quoted line that is not in the output where it should be; empty if all are.
std::string missing_line(const Lines& quoted, const Lines& output) {
  std::size_t at = 0;
  bool may_skip = false;
  for (const std::string& line : quoted) {
    if (line == "...") {
      may_skip = true;
      continue;
    }
    while (may_skip && at < output.size() && output[at] != line) ++at;
    if (at == output.size() || output[at] != line) return line;
    ++at;
    may_skip = false;
  }
  return {};
}

void check_examples(const fs::path& page) {
  Folder folder;
  for (const Example& example : examples_of(page)) {
    CAPTURE(page);
    CAPTURE(example.arguments);
    const int code = folder.play(example.arguments);
    INFO(folder.out, folder.err);  // a violation says how to see it again
    CHECK(code == example.exit_code);
    CHECK(!(folder.out + folder.err).empty());  // it says something
    CHECK(missing_line(example.quoted, lines_of(folder.out)) == "");
  }
}

std::string after(const std::string& text, const std::string& begin, const std::string& end) {
  const std::size_t from = text.find(begin);
  REQUIRE(from != std::string::npos);
  return text.substr(from + begin.size(), text.find(end, from) - from - begin.size());
}

// "#who-leads-after-neptunes-crash", as a page's headings are linked to.
std::string anchor_of(const std::string& heading) {
  std::string anchor = "#";
  for (const char c : heading.substr(heading.find(' ') + 1)) {
    if (c == ' ') anchor += '-';
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_')
      anchor += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return anchor;
}

}  // namespace

TEST_CASE("the command lines of README.md end as it says and print what it quotes") {
  CHECK(examples_of("README.md").size() >= 2);
  check_examples("README.md");
}

TEST_CASE("the command lines of each page end as it says and print what it quotes") {
  int examples = 0;
  for (const fs::path& page : pages()) {
    if (page == "README.md") continue;
    examples += static_cast<int>(examples_of(page).size());
    check_examples(page);
  }
  CHECK(examples >= 30);
}

TEST_CASE("the picture in README.md is the one that its command draws") {
  Folder folder;
  int pictures = 0;
  for (const Example& example : examples_of("README.md")) {
    const std::size_t option = example.arguments.find("--picture ");
    if (option == std::string::npos || example.quoted.empty()) continue;
    std::istringstream rest(example.arguments.substr(option));
    std::string name;
    rest >> name >> name;
    folder.play(example.arguments);
    CHECK(folder.text_of(name) == text_of(kRoot / "scenarios/pictures" / name));
    ++pictures;
  }
  CHECK(pictures == 1);
}

TEST_CASE("the packages that README.md installs are among those that CI installs") {
  const std::string text = text_of(kRoot / "README.md");
  std::string ci = " " + after(text_of(kRoot / ".ci/run"), "packages=(", ")") + " ";
  std::replace(ci.begin(), ci.end(), '\n', ' ');
  std::istringstream words(after(text, "--no-install-recommends ", "&&"));
  int count = 0;
  for (std::string package; words >> package;) {
    if (package == "\\") continue;
    CAPTURE(package);
    ++count;
    CHECK(ci.find(" " + package + " ") != std::string::npos);
  }
  CHECK(count >= 8);
}

TEST_CASE("the files, folders and headings that a page links to are there") {
  CHECK(pages().size() >= 8);
  for (const fs::path& page : pages()) {
    const std::string text = text_of(kRoot / page);
    Lines anchors;
    for (const std::string& line : lines_of(text))
      if (line.starts_with("#")) anchors.push_back(anchor_of(line));
    for (const std::string& link : links_of(text)) {
      CAPTURE(page);
      CAPTURE(link);
      if (link.starts_with("https://")) continue;
      if (link.starts_with("#"))
        CHECK(std::find(anchors.begin(), anchors.end(), link) != anchors.end());
      else
        CHECK(fs::exists(kRoot / page.parent_path() / link.substr(0, link.find('#'))));
    }
  }
}

TEST_CASE("the page for who changes the code names each folder of it") {
  const std::string text = text_of(kRoot / "core/README.md");
  int folders = 0;
  for (const char* top : {"core", "reports", "sim"}) {
    for (const auto& entry : fs::recursive_directory_iterator(kRoot / top)) {
      if (entry.path().filename() != "meson.build") continue;
      const std::string folder = entry.path().parent_path().lexically_relative(kRoot).string();
      CHECK_MESSAGE(text.find('`' + folder + '`') != std::string::npos, folder);
      ++folders;
    }
  }
  CHECK(folders > 15);
}

TEST_CASE("the table of mistakes has a row with seeds and a check for each") {
  std::vector<std::string> told;
  for (const std::string& line : lines_of(text_of(kRoot / "sim/mistakes/README.md"))) {
    if (!line.starts_with("| `")) continue;
    told.push_back(line.substr(3, line.find('`', 3) - 3));
    CAPTURE(line);
    CHECK(line.find(" | `", line.find("` | ") + 4) != std::string::npos);
  }
  std::vector<std::string> known;
  Folder folder;
  CHECK(folder.play("mistakes --json") == 0);
  const std::string key = "    \"name\": \"";
  for (const std::string& line : lines_of(folder.out))
    if (line.starts_with(key))
      known.push_back(line.substr(key.size(), line.find('"', key.size()) - key.size()));
  CHECK(known.size() > 80);
  CHECK(told == known);
}

}  // namespace readme_test
