// Recognises the processes of test frameworks, both for `quorate test` and within a system's `test`
// and `finally`.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

using Arguments = std::vector<std::string>;  // the first one is the program

enum class KnownFramework : std::uint8_t {
  none,
  pytest,
  unittest,
  node,
  junit,
  go_tool,  // `go test`
  go,       // a program that it has built
  rust,
  googletest,
  doctest,
  catch2_version_2,
  catch2_version_3,
};

// Returns nothing if only framework_in_program() can tell. `script` returns the text of the file
// that a word names, or an empty string.
std::optional<KnownFramework> framework_in_command(
    const Arguments& words, const std::function<std::string(const std::string& word)>& script);
// Returns whether the command starts a runner of tests that `quorate test` can't divide into tests
// by itself, such as jest.
bool is_other_test_runner(const Arguments& words);
// `contents` are the bytes of the executed file.
KnownFramework framework_in_program(std::string_view contents);

// Returns the index of the first argument that is not an option, or else words.size(). `valued`:
// the options that take the next word.
std::size_t first_positional(const Arguments& words, StringList valued);
// Returns a command of Python with "-m" as a word of its own, as in "-B -m pytest" for "-Bmpytest".
Arguments with_module_apart(Arguments words);
// Returns where the options of the interpreter end: at "-m", "-c" or a script.
std::size_t end_of_python_options(const Arguments& words);
// Returns the index of the file after which Node reads no options.
std::size_t first_file_of_node(const Arguments& words);
// Returns where the arguments of JUnit's launcher begin, or 0 if the command does not start it.
std::size_t start_of_launcher(const Arguments& words);

}  // namespace quorate::sim::program
