// The day on which simulated machines start, written as "2027-01-31". All times are in UTC.
#pragma once

#include <array>
#include <cstdint>
#include <ctime>
#include <filesystem>
#include <optional>
#include <string>

namespace quorate::sim::program {

// Nanoseconds since 1970 must fit into 63 bits.
inline constexpr const char* kDateRule = R"(must be a day from 1971 to 2199, such as "2027-01-31")";

inline std::string date_at(std::time_t seconds) {
  std::tm day{};
  std::array<char, 16> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%d", ::gmtime_r(&seconds, &day));
  return text.data();
}

// Returns the day's beginning as time() gives it, or nothing if `date` breaks kDateRule.
inline std::optional<std::int64_t> midnight_of(const std::string& date) {
  std::tm day{};
  ::strptime(date.c_str(), "%Y-%m-%d", &day);
  const std::time_t seconds = ::timegm(&day);
  if (date != date_at(seconds) || date < "1971" || date >= "2200") return {};
  return seconds;
}

// Returns the day after the project's newest file was modified. The result is no later than
// tomorrow, and no earlier than the default date of simulated machines.
std::string date_after_files_in(const std::filesystem::path& project, std::time_t now);

struct System;
// Returns a paragraph for the message that a node can't start, if its project is newer than its
// date.
std::string hint_on_date(const System& system);

}  // namespace quorate::sim::program
