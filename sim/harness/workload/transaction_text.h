// The text of a transaction: the request `txn read k1 append k2 7 read k2`, and the answer `1,4 7`,
// which has a list for each read. Keys and values are words; a value has no comma and is not `-`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::workload::txn {

struct Step {
  bool is_append = false;
  std::string_view key;
  std::string_view text;  // the appended value, or the list that was read: "1,4", or ""
};

// Replaces `steps` by those of the request. False if it is not a transaction.
bool parse_request(std::string_view request, std::vector<Step>& steps);
// Gives each read its list. False if the answer is not one list for each read.
bool parse_answer(std::string_view answer, std::vector<Step>& steps);
// Removes the first value from a list, and returns it.
std::string_view take_value(std::string_view& list);

// Make a word or a list printable and short, for reports. A long list keeps its end.
std::string shown_word(std::string_view word);
std::string shown_list(std::string_view list);

}  // namespace quorate::sim::workload::txn
