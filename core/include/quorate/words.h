// The words of a request. They are divided by blanks; a word with a blank in it stands in quotes,
// as in redis-cli: SET greeting "good morning".
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <quorate/build_check.h>

namespace quorate {

// A backslash within double quotes begins \n, \r, \t, \xHH, or stands for what follows it.
std::vector<std::string> words(std::string_view request);

// The request that words() divides into these.
std::string request_of(const std::vector<std::string>& words);
std::string request_of(std::initializer_list<std::string_view> words);
// Adds one word at the end of a request.
void append_word(std::string& request, std::string_view word);

// `ONCE 7 3 SET k v` is write 3 of client 7, and each retry of it has the same numbers. A client
// has one write open at a time, and its serials grow: an older one is a copy that nobody waits for.
struct OnceRequest {
  std::uint64_t client = 0;  // 0: the request has no such prefix
  std::uint64_t serial = 0;
  std::string_view command;  // the rest
};
OnceRequest split_once(std::string_view request);

}  // namespace quorate
