// The signs of refusal in the body of an HTTP response whose status is a success.
//
// An error or a denial in the outermost object is a refusal. Any other sign is ambiguous: a nested
// error, a `false`, or words such as "failed". It may refuse the write, or concern only a part of
// the work, such as one replica. A sound store may even have it in every answer. So a sign is
// harmless if the trial has seen it, with the same path and value, for a write that it read back.
//
// One random id in some thousands has "err" in it. Such a sign only makes its write's outcome
// unknown, and is not reported unless it recurs.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace quorate::sim::program {

// Returns whether the body has a member such as "error" that is set, at any depth.
bool has_error(const std::string& body);
// Returns whether the outermost object has a member such as "success": false.
bool denies(const std::string& body);

struct WriteSigns {
  bool refuses = false;
  std::vector<std::uint64_t> ambiguous = {};  // the digests of the signs that are not harmless
  // If there are any: sentences that give the `confirmed_body` for each of their two meanings.
  std::string ambiguity = {};
  bool may_be_ids = false;  // each of them is in a string that is not made of words
};

// `key` and `value` are those of the write. An echo of them is no part of a sign.
WriteSigns signs_in(std::string_view body, std::string_view key, std::string_view value,
                    std::span<const std::uint64_t> harmless);

}  // namespace quorate::sim::program
