// The commit and the build that a sweep tests, and the seeds that belong to a commit.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim {

// Returns HEAD of the git repository that contains the working directory, or else the commit in
// GitHub's or GitLab's environment variables. Empty if unknown.
std::string current_commit();

// A fingerprint of the executable of this process; 0 if that can't be read.
std::uint64_t current_build();

// Returns the first seed for `commit`. It is a multiple of 10^9, so that two commits hardly ever
// run the same seeds, and below 2^53, so that readers of JSON that have only doubles keep every
// digit. Returns 0 for an unknown commit.
std::uint64_t first_seed_of(const std::string& commit);

}  // namespace quorate::sim
