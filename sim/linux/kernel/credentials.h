// The user and groups of a process. Only on a machine with a container image can a process be root,
// or become another user.
//
// Linux keeps this for each thread, but the C library and Go change all threads together.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

struct Credentials {
  struct Ids {
    std::uint32_t real = kUser, effective = kUser, saved = kUser;

    bool has(std::uint32_t id) const { return id == real || id == effective || id == saved; }
  };

  Ids user, group;
  std::vector<std::uint32_t> further_groups;
  bool is_privileged = false;    // has the capabilities of a container's root; false: has none
  bool keeps_privilege = false;  // stays privileged after a change of user: PR_SET_KEEPCAPS

  FileOwner owner() const { return {user.effective, group.effective}; }
  bool is_in(std::uint32_t id) const {
    return id == group.effective || std::ranges::contains(further_groups, id);
  }
  // Returns whether `mode` grants all of `wanted`, which is made of R_OK, W_OK and X_OK.
  bool may(int wanted, FileOwner file, std::uint32_t mode) const {
    const int shift = file.user == user.effective ? 6 : is_in(file.group) ? 3 : 0;
    return is_privileged || (static_cast<int>(mode >> shift) & wanted) == wanted;
  }
  // Updates the saved ids and the privilege, as execve() does.
  void renew() {
    user.saved = user.effective;
    group.saved = group.effective;
    is_privileged = user.effective == 0;
    keeps_privilege = false;
  }
};

}  // namespace quorate::sim::program
