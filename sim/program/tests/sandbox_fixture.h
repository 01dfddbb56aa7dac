// Whether this machine lets tests make real runs. If not, they say that they are skipped.
#pragma once

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>

// Asks another program, so that a bug in quorate can't skip its tests.
inline bool can_make_namespaces() {
  const bool can = std::system("unshare -rnpf --mount-proc true 2>/dev/null") == 0;
  if (!can) MESSAGE("skipped: no privilege to make namespaces");
  return can;
}

inline bool can_mount_images() {
  const bool can = ::access("/dev/loop-control", W_OK) == 0 && std::system("unshare -m true") == 0;
  if (!can) MESSAGE("skipped: no privilege to mount a loop device");
  return can && can_make_namespaces();
}
