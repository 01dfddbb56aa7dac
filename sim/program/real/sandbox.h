// A process with PID, mount and network namespaces of its own, in which a real run takes place.
//
// Real machines can only exist inside it. The host's files are read-only there. When that process
// ends, the kernel kills its descendants and frees their mounts, interfaces and loop devices. It
// ends with its parent, so nothing needs cleaning up.
#pragma once

#include <atomic>

#include "sim/program/real/host.h"

namespace quorate::sim::program::real {

// A tmpfs in the sandbox. It is mounted over a folder that every host has, and that holds no
// programs.
inline constexpr const char* kWorkFolder = "/sys/fs";

// The number of user ids, and of group ids, in a sandbox with `has_users`.
inline constexpr std::uint32_t kUsersOfSandbox = 65'536;

// Runs `job` in a new sandbox and returns its result, or nullopt if it is interrupted or exceeds
// `limit`. An exception from the job becomes a CannotRun. Requires that this process has one
// thread.
std::optional<std::string> run_in_sandbox(const std::function<std::string()>& job, Duration limit,
                                          const std::atomic<bool>* interrupted = nullptr,
                                          bool has_users = false);

// In a new user namespace: makes this process the user and group `id`. `self` is its folder in
// /proc.
void map_user(const fs::path& self, uid_t id, uid_t outer_user, gid_t outer_group);

}  // namespace quorate::sim::program::real
