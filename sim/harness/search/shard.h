// One of several equal parts of a sweep, and how a command line or a batch engine names it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace quorate::sim {

struct Shard {
  std::uint64_t number = 1;  // from 1 to `count`
  std::uint64_t count = 1;
  friend bool operator==(const Shard&, const Shard&) = default;
};

// The value of an environment variable, or null: getenv.
using Environment = std::function<const char*(const char* name)>;

// Parses "3/16". "auto/16" reads the shard's number from the batch engine's environment variables,
// and "auto" reads the count as well. Throws BadInput.
Shard parse_shard(const std::string& text, const Environment& environment);

}  // namespace quorate::sim
