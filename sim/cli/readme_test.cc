// Keeps README.md and the pages of sim/docs true. Their `quorate` commands in sh and console blocks
// are run, and must give the exit codes and the output that the page states. Before them, a file
// that a page shows by `$ cat` is written, and a diff that names its file is applied. Every other
// command, and every option, link, anchor and path of the tree that a page names, must exist.
#include <doctest/doctest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/commands/shell_fixture.h"
#include "sim/harness/scenario/schema_fixture.h"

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

// README.md and every page in sim/docs, relative to the root.
const std::vector<fs::path>& pages() {
  static const std::vector<fs::path> all = [] {
    std::vector<fs::path> found{"README.md"};
    for (const auto& entry : fs::recursive_directory_iterator(kRoot / "sim/docs"))
      if (entry.path().extension() == ".md")
        found.push_back(entry.path().lexically_relative(kRoot));
    std::sort(found.begin(), found.end());
    return found;
  }();
  return all;
}

// The lines of a page, divided into those outside and inside its code blocks.
struct Parts {
  Lines prose;
  Lines code;
};

Parts parts_of(const fs::path& page) {
  Parts parts;
  bool in_block = false;
  for (const std::string& line : lines_of(text_of(kRoot / page))) {
    if (line.starts_with("```"))
      in_block = !in_block;
    else
      (in_block ? parts.code : parts.prose).push_back(line);
  }
  return parts;
}

// The contents of a page's `code spans`, which may continue over a line break.
Lines spans_of(const fs::path& page) {
  std::string prose;
  for (const std::string& line : parts_of(page).prose) prose += line + ' ';
  Lines spans;
  std::istringstream in(prose);
  for (std::string before, span; std::getline(in, before, '`') && std::getline(in, span, '`');)
    spans.push_back(span);
  return spans;
}

Lines words_of(const std::string& text) {
  std::istringstream in(text);
  return {std::istream_iterator<std::string>(in), {}};
}

bool contains(const Lines& lines, const std::string& line) {
  return std::find(lines.begin(), lines.end(), line) != lines.end();
}

// One command line of a page, or one change to a file.
struct Example {
  enum class Kind { command, file, diff } kind = Kind::command;
  std::string arguments;  // what follows the name of the program; or the name of the file
  int exit_code = 0;      // as `# exit code 1` at its end says
  Lines quoted = {};      // the output, where "..." stands for any lines; the file; the diff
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

// The only change to an example: a sweep that a user gives minutes gets a moment here.
void shorten_duration(std::string& arguments) {
  constexpr std::string_view kOption = "--for ";
  const std::size_t at = arguments.find(kOption);
  if (at == std::string::npos) return;
  const std::size_t from = at + kOption.size();
  arguments.replace(from, arguments.find(' ', from) - from, "200ms");
}

Example example_of(std::string arguments) {
  Example example;
  constexpr std::string_view kMark = "# exit code ";
  const std::size_t mark = arguments.find(kMark);
  if (mark != std::string::npos) {
    example.exit_code = std::stoi(arguments.substr(mark + kMark.size()));
    arguments.erase(mark);
  }
  shorten_duration(arguments);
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
      else if (line.starts_with("cat "))
        found.push_back({Example::Kind::file, line.substr(4)});
      else
        block = "of another program";
    } else if (block == "diff" && line.starts_with("--- ")) {
      found.push_back({Example::Kind::diff, line.substr(4)});
      block = "diff of a file";
    } else if (block == "console" || block == "diff of a file") {
      REQUIRE_FALSE(found.empty());
      found.back().quoted.push_back(line);
    }
  }
  return found;
}

// scenarios/ is there, and the servers of the walk-through.
class Folder : public Shell {
 public:
  Folder() {
    fs::create_directory_symlink(kRoot / "scenarios", path() / "scenarios");
    for (const char* server : {"store.py", "replicated.py"})
      fs::copy(kRoot / "sim/program/examples" / server, path());
  }
  // As somebody types it who has quorate on the PATH, and no version manager such as pyenv.
  int play(const std::string& arguments) {
    return run("PATH=\"${Q%/*}:/usr/bin:$PATH\" quorate " + arguments);
  }
  void change(const Example& example) {
    std::string before, after;
    for (const std::string& line : example.quoted) {
      if (example.kind == Example::Kind::file) {
        after += line + '\n';
        continue;
      }
      if (!line.starts_with('+')) before += line.substr(1) + '\n';
      if (!line.starts_with('-')) after += line.substr(1) + '\n';
    }
    std::string text = text_of(example.arguments);
    REQUIRE(text.find(before) != std::string::npos);
    write(example.arguments, text.replace(text.find(before), before.size(), after));
  }
  // Whether this machine has the programs that the command tests.
  bool has_subject(const fs::path& page, const Example& example) {
    if (example.arguments.starts_with("sweep etcd.json"))
      return play("run -- etcd --version") == 0 && out.starts_with("etcd Version: 3.4.23\n");
    return page.filename() != "walkthrough.md" || play("run -- python3 --version") == 0;
  }
};

// Within a quoted line, "..." stands for any text.
bool matches(std::string_view quoted, std::string_view line) {
  const std::size_t gap = quoted.find("...");
  if (gap == std::string_view::npos) return quoted == line;
  if (!line.starts_with(quoted.substr(0, gap))) return false;
  for (std::size_t rest = gap; rest <= line.size(); ++rest)
    if (matches(quoted.substr(gap + 3), line.substr(rest))) return true;
  return false;
}

// The first quoted line that is not in the output where it should be; empty if all are.
std::string missing_line(const Lines& quoted, const Lines& output) {
  std::size_t at = 0;
  bool may_skip = false;
  for (const std::string& line : quoted) {
    if (line == "...") {
      may_skip = true;
      continue;
    }
    while (may_skip && at < output.size() && !matches(line, output[at])) ++at;
    if (at == output.size() || !matches(line, output[at])) return line;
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
    if (example.kind != Example::Kind::command) {
      folder.change(example);
      continue;
    }
    if (!folder.has_subject(page, example)) {
      MESSAGE("skipped: a program is missing for ", page, ": quorate ", example.arguments);
      continue;
    }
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

Lines anchors_of(const fs::path& page) {
  Lines anchors;
  for (const std::string& line : parts_of(page).prose)
    if (line.starts_with("#")) anchors.push_back(anchor_of(line));
  return anchors;
}

// Whether the word is a path from the root of the tree. One with `*` or NAME is only a pattern.
bool is_tree_path(const std::string& word) {
  if (word.find('*') != std::string::npos || word.find("NAME") != std::string::npos) return false;
  const std::size_t slash = word.find('/');
  return slash != std::string::npos &&
         contains({".ci", "core", "reports", "scenarios", "sim"}, word.substr(0, slash));
}

// The call of quorate in a code span or a line of code: its command, then its long options.
// Empty if there is none.
Lines call_in(const std::string& code) {
  const Lines words = words_of(code);
  auto word = std::find_if(words.begin(), words.end(), [](const std::string& each) {
    return each == "quorate" || each.ends_with("'quorate") || each.ends_with("/cli/quorate");
  });
  if (word == words.end() || ++word == words.end()) return {};
  if (std::islower(static_cast<unsigned char>(word->front())) == 0) return {};
  if (*word == "has") return {};  // a sentence of a report, such as "quorate has waited"
  Lines call{*word};
  for (; word != words.end() && !contains({"#", "|", "||", "&&", "--", "--'"}, *word); ++word)
    if (word->starts_with("--")) call.push_back(*word);
  return call;
}

// Returns {0, 4, 0} for "0.4.0". The word may have only digits and dots.
std::vector<int> numbers_of(std::string word) {
  std::ranges::replace(word, '.', ' ');
  std::istringstream in(word);
  return {std::istream_iterator<int>(in), {}};
}

// Returns the versions of the form X.Y.Z in `text` that are lower than `current`.
Lines earlier_releases_in(std::string text, const std::string& current) {
  std::ranges::replace_if(
      text, [](char c) { return c != '.' && (c < '0' || c > '9'); }, ' ');
  Lines found;
  for (std::string word : words_of(text)) {
    if (word.ends_with('.')) word.pop_back();
    const std::vector<int> version = numbers_of(word);
    if (version.size() != 3 || (version[0] == 0 && version[1] > 9)) continue;  // 1.0 followed 0.9
    if (version < numbers_of(current)) found.push_back(word);
  }
  return found;
}

}  // namespace

TEST_CASE("the command lines of each page end as it says and print what it quotes") {
  int examples = 0;
  for (const fs::path& page : pages()) {
    if (page == "README.md") continue;  // first_steps_test.py pastes its examples
    examples += static_cast<int>(examples_of(page).size());
    check_examples(page);
  }
  CHECK(examples >= 30);
}

TEST_CASE("the diagrams of the manual are those that their commands draw" *
          doctest::test_suite("smoke")) {
  Folder folder;
  for (const auto& [page, name] : std::multimap<std::string, std::string>{
           {"README.md", "stale.svg"}, {"sim/docs/lesson.md", "late.svg"},
           {"sim/docs/lesson.md", "book.svg"}}) {
    for (const Example& example : examples_of(page))
      if (example.arguments.find("--picture " + name) != std::string::npos)
        folder.play(example.arguments);
    quorate::sim::reading::check_generated("sim/docs/pictures/" + name, folder.text_of(name));
  }
}

TEST_CASE("the tests end with one command that installs what the skipped cases lack") {
  Shell shell;
  const std::string list = "'" + (kRoot / "core/base/testing/list_skips").string() + "' skips";
  CHECK(shell.run("mkdir skips && " + list) == 0);
  shell.write("skips/some",
              "a node crashes (skipped: go is not installed)\n"
              "sockets (skipped: /bin/ss is not installed)\n"
              "sockets (skipped: not installed: /usr/sbin/nginx, tini)\n"
              "disks (skipped: no privilege to mount a loop device)\n");
  CHECK(shell.run(list) == 77);
  CHECK(shell.out.find("2 of them:\n") != std::string::npos);
  CHECK(shell.out.ends_with(
      " apt-get install --no-install-recommends golang-go iproute2 nginx tini\n"));
}

TEST_CASE("a skipped case names each program that it lacks") {
  doctest::TestCaseData test{};
  for (const char* program : {"/no/first", "sh", "/no/second"}) Needs{program}.fill(test);
  CHECK(test.m_skip);
  CHECK(std::string(test.m_description) == "/no/first, /no/second");
}

TEST_CASE("sim/setup installs each library that the build looks for, the optional ones too") {
  const std::string packages = after(text_of(kRoot / "sim/setup"), "packages=(", ")");
  const std::string text =
      text_of(kRoot / "meson.build") + text_of(kRoot / "core/base/testing/meson.build");
  constexpr std::string_view kCall = "dependency('";
  int count = 0;
  for (std::size_t at = 0; (at = text.find(kCall, at)) != std::string::npos; ++count) {
    at += kCall.size();
    std::string library = text.substr(at, text.find('\'', at) - at);
    for (char& letter : library)
      letter = letter == '_' ? '-' : static_cast<char>(std::tolower(letter));
    if (library == "libpcre2-8") library = "libpcre2-dev";  // one package has all its widths
    CAPTURE(library);
    const bool is_in_libc = library == "threads" || library == "dl";
    CHECK((is_in_libc || packages.find(library) != std::string::npos));
  }
  CHECK(count >= 6);
}

TEST_CASE("every page is in the index, and README.md links to the index") {
  const fs::path index = "sim/docs/README.md";
  CHECK(contains(links_of(text_of(kRoot / "README.md")), index.string()));
  CHECK(pages().size() >= 18);
  const Lines links = links_of(text_of(kRoot / index));
  for (const fs::path& page : pages()) {
    const std::string link = page.lexically_relative(index.parent_path()).string();
    if (page != index) CHECK_MESSAGE(contains(links, link), page.string());
  }
}

TEST_CASE("the guide, which is the top of the manual, has at most 9,700 words") {
  std::size_t words = 0;
  for (const fs::path& page : pages())
    if (page.parent_path() == "sim/docs") words += words_of(text_of(kRoot / page)).size();
  CHECK(words > 0);
  CHECK(words <= 9'700);
}

TEST_CASE("each page that a message, a comment or a script names exists") {
  Shell shell;
  REQUIRE(shell.run("cd '" + kRoot.string() +
                    "' && grep -rhoIE --exclude='*.md' --exclude-dir=released "
                    "'(sim/docs|reference|store|project)/[a-z_/]+[.]md' "
                    ".ci core meson.build reports scenarios sim") == 0);
  for (const std::string& page : lines_of(shell.out))
    CHECK_MESSAGE(fs::exists(kRoot / (page.starts_with("sim/") ? "" : "sim/docs") / page), page);
}

TEST_CASE("an earlier release is told from this one, from addresses and from other versions") {
  CHECK(earlier_releases_in("Release 0.4.0. In quorate_0.2.1_amd64.deb (0.1.0)", "0.5.0") ==
        Lines{"0.4.0", "0.2.1", "0.1.0"});
  CHECK(earlier_releases_in("0.5.0, C-Raft 0.15.0, 127.0.1.1, 0.0.0.0, 0.4 s", "0.5.0").empty());
  CHECK(earlier_releases_in("0.9.0, C-Raft 0.15.0, 1.0.0", "1.0.0") == Lines{"0.9.0"});
}

TEST_CASE("no page names an earlier release, except for upgrading or as a figure's source") {
  const std::regex source_of_figure(R"(measured\s+with\s+release\s+[0-9.]+)");
  const std::string current = after(text_of(kRoot / "meson.build"), " version: '", "',");
  for (const fs::path& page : pages()) {
    if (page.filename() == "upgrading.md") continue;
    const std::string text = std::regex_replace(text_of(kRoot / page), source_of_figure, "");
    for (const std::string& release : earlier_releases_in(text, current))
      FAIL_CHECK(page.string(), " names ", release);
  }
}

TEST_CASE("no page is outside sim/docs") {
  for (const char* top : {"core", "reports", "scenarios", "sim"}) {
    for (const auto& entry : fs::recursive_directory_iterator(kRoot / top)) {
      if (entry.path().extension() != ".md") continue;
      const std::string page = entry.path().lexically_relative(kRoot).string();
      CHECK_MESSAGE(page.starts_with("sim/docs/"), page);
    }
  }
}

TEST_CASE("the files, folders and headings that a page links to exist") {
  for (const fs::path& page : pages()) {
    for (const std::string& link : links_of(text_of(kRoot / page))) {
      CAPTURE(page);
      CAPTURE(link);
      if (link.starts_with("https://")) continue;
      const std::size_t hash = link.find('#');
      const fs::path target = hash == 0 ? page : page.parent_path() / link.substr(0, hash);
      const bool exists = fs::exists(kRoot / target);
      CHECK(exists);
      if (exists && hash != std::string::npos)
        CHECK(contains(anchors_of(target), link.substr(hash)));
    }
  }
}

TEST_CASE("the paths of the tree that a page names in code spans exist") {
  int paths = 0;
  for (const fs::path& page : pages()) {
    for (const std::string& span : spans_of(page)) {
      for (const std::string& word : words_of(span)) {
        if (!is_tree_path(word)) continue;
        CHECK_MESSAGE(fs::exists(kRoot / word), page.string(), ": ", word);
        ++paths;
      }
    }
  }
  CHECK(paths >= 30);
}

TEST_CASE("each command and option of quorate that a page names is in its help") {
  Folder folder;
  std::map<std::string, Lines> help;  // its words, by command
  for (const fs::path& page : pages()) {
    Lines pieces = spans_of(page);
    for (const std::string& line : parts_of(page).code) pieces.push_back(line);
    for (const std::string& piece : pieces) {
      const Lines call = call_in(piece);
      if (call.empty()) continue;
      CAPTURE(page);
      CAPTURE(piece);
      const std::string& command = call.front();
      if (!help.contains(command)) {
        CHECK(folder.play(command + " --help-all") == 0);
        CHECK(folder.out.find("quorate " + command + " ") != std::string::npos);  // the usage
        help[command] = words_of(folder.out);
      }
      for (auto option = call.begin() + 1; option != call.end(); ++option)
        CHECK_MESSAGE(contains(help[command], *option), *option);
    }
  }
  CHECK(help.size() >= 12);
}

TEST_CASE("the page on changing the code names each folder") {
  const std::string text = text_of(kRoot / "sim/docs/project/hacking.md");
  int folders = 0;
  for (const char* top : {"core", "reports", "sim"}) {
    for (const auto& entry : fs::recursive_directory_iterator(kRoot / top)) {
      if (entry.path().filename() != "meson.build") continue;
      const fs::path folder = entry.path().parent_path().lexically_relative(kRoot);
      fs::path subsystem = top;
      if (subsystem == "sim") subsystem /= *std::next(folder.begin());
      CAPTURE(folder);
      const std::string row = after(text, "| `" + subsystem.string() + "` |", "\n");
      CHECK((folder == subsystem || row.find('`' + folder.filename().string() + '`') != row.npos));
      ++folders;
    }
  }
  CHECK(folders > 15);
}

TEST_CASE("the two commands of README.md and the demo are within its first 30 lines") {
  const Lines lines = lines_of(text_of(kRoot / "README.md"));
  for (const char* command :
       {"sim/setup && build/sim/cli/quorate sweep scenarios/*.json --seeds 20",
        "meson test -C build quorate:", "quorate demo"})
    CHECK_MESSAGE(std::ranges::find(lines, command) - lines.begin() < 30, command);
}

}  // namespace readme_test
