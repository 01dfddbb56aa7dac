// Runs the samples of each format through the whole table.
//
// A sample in samples/NAME.txt is a title after "#### ", a line after "=> " for each cause that the
// table must find, and then the output of the program.
#include "sim/support/endings/formats.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "sim/support/endings/last_words.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings::formats_test {

struct Sample {
  std::string title;
  std::string expected = {};
  Lines lines = {};
};

const std::string kFolder = QUORATE_SOURCE_ROOT "/sim/support/endings/samples/";

std::vector<Sample> samples_of(std::string_view name) {
  std::ifstream file(kFolder + std::string(name) + ".txt");
  std::vector<Sample> samples;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("#### "))
      samples.push_back({line});
    else if (line.starts_with("=> "))
      samples.back().expected += line + '\n';
    else
      samples.back().lines.push_back(reports::without_colours(line));
  }
  return samples;
}

std::string described(const Causes& causes) {
  constexpr const char* kCertainties[] = {"possible", "likely", "certain"};
  constexpr const char* kKinds[] = {"error", "assertion", "memory fault", "failed check"};
  std::string text;
  for (const Cause& cause : causes) {
    text += std::string("=> ") + kCertainties[static_cast<int>(cause.certainty)] + ' ' +
            kKinds[static_cast<int>(cause.kind)] + (cause.test.empty() ? "" : " of " + cause.test) +
            " | " + cause.headline;
    if (!cause.frames.empty())
      text += " | " + cause.frames.front().function + " at " +
              without_folder(cause.frames.front().place);
    text += '\n';
  }
  return text;
}

TEST_CASE("formats: the table finds in each sample what it must, and nothing else") {
  for (const Format& format : formats()) {
    INFO(std::string(format.name));
    Causes of_its_reader;
    for (const Sample& sample : samples_of(format.name)) {
      const Output output(sample.lines, kFolder);
      CHECK_MESSAGE(described(causes_in(output)) == sample.expected, sample.title);
      format.read(output, of_its_reader);
    }
    CHECK_FALSE(of_its_reader.empty());
  }
}

TEST_CASE("formats: the end of a framework's report is no further error") {
  for (const Format& format : formats())
    for (const Sample& sample : samples_of(format.name))
      CHECK_MESSAGE(
          last_words(Output(sample.lines), {.exit_code = 1}, Speaker::test).later_error == "",
          sample.title);
}

TEST_CASE("formats: a sample may be cut off anywhere, at either end") {
  for (const Format& format : formats())
    for (const Sample& sample : samples_of(format.name))
      for (auto cut = sample.lines.begin(); cut != sample.lines.end(); ++cut)
        for (const Lines& part : {Lines(sample.lines.begin(), cut), Lines(cut, sample.lines.end())})
          for (const Cause& cause : causes_in(Output(part)))
            REQUIRE_MESSAGE(cause.line < part.size(), sample.title);
}

TEST_CASE("formats: the filtered failures of a long TAP suite are tests") {
  for (const std::string dash : {"", "- "}) {
    const Lines lines{"not ok 150 " + dash + "orders", "not ok 470 " + dash + "stock"};
    CHECK(causes_in(Output(lines)).size() == 2);
  }
}

}  // namespace quorate::sim::endings::formats_test
