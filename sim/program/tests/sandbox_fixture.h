// Checks whether this machine allows real runs. If it does not, each function reports a skip.
#pragma once

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>
#include <initializer_list>
#include <string>

// Reports a skip for each tool that is missing.
inline bool has_system_tools(std::initializer_list<std::string> names) {
  bool has_all = true;
  for (const std::string& name : names) {
    const std::string lookup = "PATH=$PATH:/usr/sbin:/sbin; command -v " + name + " >/dev/null";
    if (std::system(lookup.c_str()) == 0) continue;
    MESSAGE("skipped: ", name, " is not installed");
    has_all = false;
  }
  return has_all;
}

// Probes with unshare(1), so that a bug in quorate can't cause its own tests to be skipped.
inline bool can_make_namespaces() {
  const bool can = std::system("unshare -rnpf --mount-proc true 2>/dev/null") == 0;
  if (!can) MESSAGE("skipped: no privilege to make namespaces");
  return can && has_system_tools({"ip"});
}

// An image has users of its own, for which anyone but root needs subordinate ids.
inline bool can_run_real_images() {
  const bool can =
      ::geteuid() == 0 ||
      std::system("command -v newuidmap >/dev/null && grep -qs ^$(id -un): /etc/subuid") == 0;
  if (!can) MESSAGE("skipped: no privilege to have further users");
  return can && can_make_namespaces();
}

inline bool can_mount_images() {
  const bool can = ::access("/dev/loop-control", W_OK) == 0 && std::system("unshare -m true") == 0;
  if (!can) MESSAGE("skipped: no privilege to mount a loop device");
  return can && has_system_tools({"ip", "mkfs.ext4"}) && can_make_namespaces();
}
