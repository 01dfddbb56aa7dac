// Whether this machine lets tests make real runs. If not, they say that they are skipped.
#pragma once

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

inline bool has_system_tool(const std::string& name) {
  const bool has =
      std::system(("PATH=$PATH:/usr/sbin:/sbin; command -v " + name + " >/dev/null").c_str()) == 0;
  if (!has) MESSAGE("skipped: ", name, " is not installed");
  return has;
}

// Asks another program, so that a bug in quorate can't skip its tests.
inline bool can_make_namespaces() {
  const bool can = std::system("unshare -rnpf --mount-proc true 2>/dev/null") == 0;
  if (!can) MESSAGE("skipped: no privilege to make namespaces");
  return can && has_system_tool("ip");
}

inline bool can_mount_images() {
  const bool can = ::access("/dev/loop-control", W_OK) == 0 && std::system("unshare -m true") == 0;
  if (!can) MESSAGE("skipped: no privilege to mount a loop device");
  return can && can_make_namespaces() && has_system_tool("mkfs.ext4");
}
