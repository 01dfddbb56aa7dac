// Splits a request into words, and joins words into a request. Blanks separate the words. A word
// that contains a blank is quoted, as in redis-cli: SET greeting "good morning".
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <quorate/build_check.h>

namespace quorate {

// Splits `request`. Within double quotes, a backslash begins \n, \r, \t or \xHH, or else escapes
// the next character.
std::vector<std::string> words(std::string_view request);

// Joins `words` into a request, with quotes where needed. It is the inverse of words().
std::string request_of(const std::vector<std::string>& words);
std::string request_of(std::initializer_list<std::string_view> words);
// Adds one word at the end of a request.
void append_word(std::string& request, std::string_view word);

// `ONCE 7 3 SET k v` is write 3 of client 7, and each retry of it has the same numbers. A client
// has one write outstanding at a time, and its serials increase: a request with an older serial is
// a duplicate that nobody waits for.
struct OnceRequest {
  std::uint64_t client = 0;  // 0: the request has no such prefix
  std::uint64_t serial = 0;
  std::string_view command;  // the request without the prefix
};
OnceRequest split_once(std::string_view request);

}  // namespace quorate
