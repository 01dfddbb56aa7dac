// The words of a request. They are divided by blanks; a word with a blank in it stands in quotes,
// as in redis-cli: SET greeting "good morning".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <quorate/build_check.h>

namespace quorate {

// A backslash within double quotes begins \n, \r, \t, \xHH, or stands for what follows it.
std::vector<std::string> words(std::string_view request);

// The request that words() divides into these.
std::string request_of(const std::vector<std::string>& words);

}  // namespace quorate
