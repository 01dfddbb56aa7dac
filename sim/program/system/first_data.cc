#include "sim/program/system/first_data.h"

#include <algorithm>

#include "sim/harness/world/choice.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {
namespace {

std::uint64_t length_of_value(const FirstData& data, std::int64_t nth) {
  constexpr std::uint64_t kDoublings = 11;
  static_assert(FirstData::kShortestValue << (kDoublings - 1) == FirstData::kLongestValue);
  const std::uint64_t length = FirstData::kShortestValue
                               << Choice().below(kDoublings, Purpose::value_length, nth, 0);
  return std::min<std::uint64_t>(length, data.longest_value);
}

}  // namespace

std::string FirstData::value(std::int64_t nth) const {
  std::string letters(length_of_value(*this, nth), 'a');
  for (std::uint64_t at = 0; char& letter : letters)
    letter = static_cast<char>('a' + Choice().below(26, Purpose::value_length, nth, ++at));
  return letters;
}

std::string FirstData::words() const {
  std::uint64_t bytes = 0;
  for (std::int64_t nth = 0; nth < keys; ++nth) bytes += length_of_value(*this, nth);
  const std::uint64_t kb = (bytes + 999) / 1000;
  const std::string size =
      kb < 1000 ? std::to_string(kb) + " kB"
                : std::to_string(kb / 1000) + '.' + std::to_string(kb / 100 % 10) + " MB";
  return size + " of data in " + reports::counted(keys, "key");
}

}  // namespace quorate::sim::program
