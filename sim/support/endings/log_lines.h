// What a single line of a log says about itself, by its level and its words.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate::sim::endings {

enum class LogLevel : std::uint8_t { none, routine, warning, error };

// Its level is that of a warning.
bool is_warning(std::string_view line);
// Its level is below that of an error, or it says that the program goes on.
bool is_routine(std::string_view line);
// It has the level of an error, or a word such as "cannot", and is not routine.
bool tells_of_error(std::string_view line);
// It tells of an error only by "no" or "not", as many a harmless line does, or only says that the
// program has failed: "error: startup failed".
bool is_vague(std::string_view line);
// It only says that the program ends: "Exiting JVM with code 1".
bool is_farewell(std::string_view line);
// A story should show it.
bool is_alarming(std::string_view line);

}  // namespace quorate::sim::endings
