// Short labels for the messages and log lines of unknown programs, with the distinctive part first.
#pragma once

#include <string>
#include <string_view>

namespace quorate::reports {

// Returns a label for a message, depending on its format:
// - RESP: `SET k1 a`, `-ERR no`.
// - HTTP: the method and path, or the status, and then the body.
// - JSON: the value of a key such as "type" or "msg", and then `key=value` for the others.
// - Binary data: only its size.
// Other text stays as it is. The bytes may be only a part of a message. A label omits what may be
// a password: the headers of HTTP, and the arguments of AUTH.
std::string message_label(std::string_view bytes);

// Returns a label for a log line. A line of JSON is labelled as in message_label(), without its
// timestamp and source location. Any other line stays as it is.
std::string log_label(std::string_view line);

// Returns `line` without the escape sequences that set colours on a terminal. Call it where a
// program's output enters, so that patterns, readers and reports all see the same text.
std::string without_colours(std::string_view line);

// Returns whether `word` is the short name of a month or a weekday. Such words differ between a
// real run and a simulated one, and after a clock was set back.
bool is_part_of_date(std::string_view word);

}  // namespace quorate::reports
