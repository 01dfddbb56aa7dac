#include "sim/suite/build_tool.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <set>

#include "core/base/bad_input.h"
#include "sim/program/output/output_tail.h"
#include "sim/program/system/known_frameworks.h"
#include "sim/support/json/json_text.h"
#include "sim/support/system/argv.h"
#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/system/temp_folder.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/packing.h"

namespace quorate::sim::program {

void members(Packing& each, Invocation& of) {
  each(of.words, of.folder, of.variables, of.has_moved, of.is_of_build_tool);
}

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kDoctestsName = "doctests";

struct ToolWords {
  std::size_t program = 0;  // after `env` and NAME=VALUE
  std::size_t options = 0;  // after "test"; 0: it is no build tool
  bool is_go = false;
};

ToolWords tool_words(const Arguments& words) {
  ToolWords found;
  while (found.program + 1 < words.size() &&
         (words[found.program] == "env" || words[found.program].contains('=')))
    ++found.program;
  const std::string name = fs::path(words[found.program]).filename();
  found.is_go = name == "go";
  if (!found.is_go && name != "cargo") return found;
  std::size_t at = found.program + 1;
  while (at < words.size() && starts_with_any(words[at], {"-", "+"}))
    at += std::set<std::string>{"-C", "-Z", "--config", "--color"}.contains(words[at]) ? 2 : 1;
  if (at < words.size() && (words[at] == "test" || words[at] == "t")) found.options = at + 1;
  if (found.is_go && found.options > 0 && at + 2 < words.size() && words[at + 1] == "-C")
    found.options += 2;  // which must come first
  return found;
}

std::size_t count_notes(const std::string& notes, std::string_view extension) {
  return std::ranges::count_if(fs::directory_iterator(notes), [&](const auto& entry) {
    return entry.path().extension() == extension;
  });
}

Arguments with_runner(Arguments words, const std::string& notes) {
  const ToolWords tool = tool_words(words);
  const Arguments runner{fs::read_symlink("/proc/self/exe"), "test", "--note-in", notes, "--"};
  const auto has = [&words](const std::string& option) {
    Arguments rest = words;
    return !take_option(rest, option).empty();
  };
  Arguments added;
  if (tool.is_go) {
    for (const char* const option : {"-exec", "-coverprofile"})
      if (has(option))
        throw BadInput(std::string("with ") + option +
                       ", let `go test` start quorate: go test -exec 'quorate test --' ...");
    std::string& line = added.emplace_back("-exec=");
    for (const std::string& word : runner) line += '"' + word + "\" ";
    if (!has("-ldflags")) added.emplace_back("-ldflags=-s=false -w=false");  // for gdb
  } else {
    added = {"--config", "target.'cfg(all())'.runner=" + reading::json_line(runner)};
  }
  words.insert(words.begin() + static_cast<std::ptrdiff_t>(tool.options), added.begin(),
               added.end());
  if (tool.program > 0 && words.front() != "env") words.insert(words.begin(), "env");
  return words;
}

// The folder of a package of Go, or the package and target of Cargo.
std::string prefix_of(const Invocation& program, const Invocation& tool) {
  const auto package = program.variables.find("CARGO_PKG_NAME");
  if (tool_words(tool.words).is_go || package == program.variables.end()) {
    const std::string folder = fs::path(program.folder).lexically_relative(tool.folder);
    return folder == "." ? "" : folder + '.';
  }
  std::string target = fs::path(program.words.front()).filename(), crate = package->second;
  target = target.substr(0, target.rfind('-'));  // without its hash
  std::ranges::replace(crate, '-', '_');
  return (target == crate ? crate : crate + '/' + target) + "::";
}

// Quotes rustdoc's report of failures from its beginning, as a long backtrace may follow the panic.
// Empty if there is no such report.
std::string failed_doctest_in(const std::string& output) {
  constexpr std::size_t kMostLines = 20, kLongestQuotedLine = 240;
  const std::size_t begin = output.find("\nfailures:\n");
  if (begin == std::string::npos) return {};
  std::string text;
  for (std::size_t count = 0; const std::string& line : split_lines(output.substr(begin)))
    if (!line.empty() && ++count <= kMostLines)
      text += "\n  | " + reading::shown(line, kLongestQuotedLine);
  return text;
}

}  // namespace

bool is_build_tool(const Arguments& words) { return tool_words(words).options > 0; }

Built build_tests(const Invocation& tool) {
  const DeferredInterrupts interrupts;
  const TempFolder notes("quorate");  // private, as the notes have the values of variables
  const Arguments words = with_runner(tool.words, notes.path());
  // The user sees the compilers' messages, but not the output, which would call the tests "ok".
  const ToolResult result = run_tool(words, {.streams = ToolStreams::output_only});
  if (result.start_error != 0)
    throw BadInput("can't start " + words.front() + ": " + std::strerror(result.start_error));
  if (!result.has_succeeded) {
    if (const std::string doctest = failed_doctest_in(result.output);
        !doctest.empty() && count_notes(notes.path(), ".native") > 0)
      throw BadInput(
          "a doctest fails outside of the simulator, where rustdoc runs it; `cargo test --tests` "
          "skips the doctests" +
          doctest);
    OutputTail tail;
    for (const std::string& line : split_lines(result.output)) tail.hear("", line);
    throw BadInput("the command fails outside of the simulator, where it only builds the tests" +
                   tail.text());
  }
  // Cargo starts one program after the other, so those with the same prefix keep their order.
  std::map<std::pair<std::string, std::string>, Invocation> sorted;
  for (const fs::directory_entry& note : fs::directory_iterator(notes.path()))
    if (note.path().extension() == ".program") {
      auto program = unpacked<Invocation>(contents_of(note));
      sorted[{prefix_of(program, tool), note.path()}] = std::move(program);
    }
  Built built;
  if (const std::size_t doctests = count_notes(notes.path(), ".native"); doctests > 0)
    built.not_swept =
        reports::counted(doctests, "doctest") +
        " that rustdoc builds separately; each has run once, outside of the simulator";
  if (sorted.empty() && built.not_swept.empty() &&
      contains_any(result.output, {"test result: ok. "}) && !tool_words(tool.words).is_go)
    throw BadInput(
        "Cargo has run the tests by itself, since its configuration has a runner; set "
        "CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER='quorate test --' instead");
  std::map<std::string, int> uses;
  for (auto& [key, program] : sorted) {
    const int use = ++uses[key.first];
    built.programs.push_back(
        {use == 1 ? key.first : key.first + std::to_string(use) + "::", std::move(program)});
  }
  return built;
}

void note_program(const std::string& notes, const Arguments& words) {
  Invocation program = Invocation::here(words);
  const std::size_t earlier = count_notes(notes, ".program");
  const std::string note = notes + '/' + reports::hex16(earlier) + '-' + std::to_string(::getpid());
  if (fs::path(words.front()).parent_path().filename().string().starts_with("rustdoctest")) {
    // Before the edition 2024 each is a nameless program, and only rustdoc knows how it should end.
    if (framework_in_program(contents_of(words.front())) != KnownFramework::rust) {
      std::ofstream(note + ".native").put('\n');
      run_natively(words);
    }
    program.keep_program(std::string(kDoctestsName) + '-' + std::to_string(earlier));
  }
  if (!(std::ofstream(note + ".program") << packed(program)).flush())
    throw BadInput("--note-in: can't write to " + notes);
}

void run_natively(const Arguments& words) {
  Arguments copy = words;
  ::execvp(copy.front().c_str(), argv_of(copy).data());
  throw BadInput("can't start " + words.front() + ": " + std::strerror(errno));
}

}  // namespace quorate::sim::program
