#include "sim/harness/history/foreign_file.h"

#include <algorithm>
#include <array>

#include "sim/support/json/scenario_error.h"

namespace quorate::cli {

namespace {

struct Signature {
  std::string_view bytes;
  std::string_view what;
  std::string_view remedy;
  std::size_t offset = 0;
};

constexpr std::string_view kBeside = "check the history.edn in the same folder";
constexpr std::string_view kExtract = "extract the history from it first";
constexpr std::string_view kGiveEvents = "a history is JSON, EDN, or Jepsen's history.txt or log";

constexpr auto kSignatures = std::to_array<Signature>({
    {{"JEPSEN\0", 7}, "Jepsen's binary store (test.jepsen)", kBeside},
    {"PK\3\4", "a zip archive", kExtract},
    {{"ustar\0", 6}, "a tar archive", kExtract, 257},
    {{"ustar  \0", 8}, "a tar archive", kExtract, 257},
    {"\x1F\x8B", "compressed with gzip twice", "zcat FILE | quorate check - reads it"},
    {"\x28\xB5\x2F\xFD", "compressed with zstd", "zstdcat FILE | quorate check - reads it"},
    {"\3757zXZ", "compressed with xz", "xzcat FILE | quorate check - reads it"},
    {"1AY&SY", "compressed with bzip2", "bzcat FILE | quorate check - reads it", 4},
    {"\x04\x22\x4D\x18", "compressed with lz4", "lz4cat FILE | quorate check - reads it"},
    {"\x89PNG", "a picture", kGiveEvents},
    {"<", "HTML or XML, such as a drawing of a history", kGiveEvents},
});

}  // namespace

void refuse_foreign_file(Input& input) {
  const auto refuse = [&input](std::string_view what, std::string_view remedy) {
    throw sim::ScenarioError(input.name() + ": this is " + std::string(what) + "; " +
                             std::string(remedy));
  };
  const std::string_view start = input.ahead();
  for (const Signature& signature : kSignatures)
    if (start.substr(std::min(signature.offset, start.size())).starts_with(signature.bytes))
      refuse(signature.what, signature.remedy);
  // No text begins with 0xC0, and a map of Fressian does. Its other values have no signature.
  if (start.starts_with('\xC0') || input.name().ends_with(".fressian"))
    refuse("Fressian, Jepsen's binary format", kBeside);
  const std::string_view line = first_line_of(start);
  if (line.find_first_of("{[(:#") == line.npos && line.find_first_of(",;\t") != line.npos &&
      !line.starts_with(';') && line.contains("process"))
    refuse("a table with a header, such as CSV", kGiveEvents);
}

}  // namespace quorate::cli
