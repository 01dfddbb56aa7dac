// The paths that every machine has.
#pragma once

#include <array>
#include <string_view>
#include <utility>

namespace quorate::sim::program {

inline constexpr std::string_view kDataFolder = "/data";
inline constexpr std::string_view kHostsFile = "/etc/hosts";
// {shared}: a folder that has the same contents on each machine that mounts it.
inline constexpr std::string_view kSharedFolder = "/dev/shm/shared";
// The value of the placeholder {here} on a machine with a container image.
inline constexpr std::string_view kHereFolder = "/here";
// A device: what is written to it is read as assertions, and never reaches the disk.
inline constexpr const char* kAssertionsFile = "/dev/antithesis/sdk.jsonl";

inline constexpr std::array kDiskFolders{"/data", "/tmp", "/var/lib", "/var/log", "/var/tmp"};
// On Linux, only root may change these.
inline constexpr std::array kSystemFolders{"/bin",   "/boot",  "/etc", "/home", "/lib",
                                           "/lib64", "/media", "/mnt", "/opt",  "/root",
                                           "/run",   "/sbin",  "/srv", "/usr",  "/var"};
inline constexpr std::array kMemoryFolders{"/run", "/dev/shm"};

inline constexpr std::pair<std::string_view, std::string_view> kSettingsFiles[] = {
    {"/etc/passwd", "root:x:0:0::/root:/bin/sh\nquorate:x:1000:1000::/data:/bin/sh\n"},
    {"/etc/group", "root:x:0:\nquorate:x:1000:\n"},
    // Without `dns`, Go asks no resolver, not even the program's own. With `files` last, glibc
    // reports an unknown name as not found, rather than as a temporary failure.
    {"/etc/nsswitch.conf",
     "passwd: files\ngroup: files\nhosts: files dns files\nservices: files\n"},
    {"/etc/resolv.conf", ""},
    {"/etc/host.conf", ""},
    {"/etc/gai.conf", ""},
    {"/etc/ld.so.preload", ""},
};

inline constexpr std::pair<std::string_view, std::string_view> kMachineLinks[] = {
    {"/var/run", "/run"},
    {"/dev/fd", "/proc/self/fd"},
    {"/dev/stdin", "/proc/self/fd/0"},
    {"/dev/stdout", "/proc/self/fd/1"},
    {"/dev/stderr", "/proc/self/fd/2"},
    {"/proc/mounts", "self/mounts"},
};

}  // namespace quorate::sim::program
