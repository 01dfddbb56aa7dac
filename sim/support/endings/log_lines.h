// Classifies a single line of a log, by its level and its words, and removes its timestamp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::sim::endings {

enum class LogLevel : std::uint8_t { none, routine, warning, error };

// Returns whether the line's level is that of a warning.
bool is_warning(std::string_view line);
// Returns whether the line's level is below error, or it has a word such as "retrying".
bool is_routine(std::string_view line);
// Returns whether the line has the level error or a word such as "cannot", and is not routine.
bool tells_of_error(std::string_view line);
// Returns whether the line suggests an error only by "no" or "not", as many harmless lines do, or
// says only that the program has failed: "error: startup failed".
bool is_vague(std::string_view line);
// Returns whether the line says only that the program ends: "Exiting JVM with code 1".
bool is_farewell(std::string_view line);
// Returns whether the line has a word such as "error" or "warn", so that a report should show it.
bool is_alarming(std::string_view line);

// Returns `line` without a time at its beginning, or a date and time near its beginning.
std::string without_timestamp(std::string line);

}  // namespace quorate::sim::endings
