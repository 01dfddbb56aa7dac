#include "sim/program/real/sandbox.h"

#include <pwd.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>
#include <sstream>

#include "core/base/parse_number.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

namespace {

constexpr const char* kMakeNamespaces =
    "make namespaces, which takes Linux 5.19, and either root (in Docker, --privileged) or user "
    "namespaces (see the sysctls user.max_user_namespaces and "
    "kernel.apparmor_restrict_unprivileged_userns)";

bool ends_within(const Fd& process, int ms) {
  pollfd end{process.get(), POLLIN, 0};
  return ::poll(&end, 1, ms) > 0;
}

void furnish_sandbox(const Fd& parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (ends_within(parent, 0)) ::_exit(1);
  ::setsid();  // Ctrl-C is for the parent alone
  ::umask(022);
  std::signal(SIGPIPE, SIG_IGN);
  must(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr), kMakeNamespaces);
  // A struct mount_attr with MOUNT_ATTR_RDONLY, and AT_RECURSIVE: glibc has them only since 2.36.
  const std::uint64_t read_only[4] = {1};
  must(::syscall(SYS_mount_setattr, -1, "/", 0x8000, read_only, sizeof read_only), kMakeNamespaces);
  must(::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr),
       kMakeNamespaces);
  must(::mount("tmpfs", kWorkFolder, "tmpfs", 0, "size=1g"), kMakeNamespaces);
}

// As rootless podman does. `kind` is "uid" or "gid".
void map_further_ids(pid_t child, const std::string& kind, std::uint32_t own) {
  const passwd* const user = ::getpwuid(::geteuid());
  std::istringstream lines(text_of_file("/etc/sub" + kind));
  for (std::string name, first, count;
       std::getline(std::getline(std::getline(lines >> std::ws, name, ':'), first, ':'), count);) {
    if ((name != std::to_string(::geteuid()) && (user == nullptr || name != user->pw_name)) ||
        parse_number<long>(trimmed(count)).value_or(0) < kUsersOfSandbox - 1)
      continue;
    run_system_tool({"new" + kind + "map", std::to_string(child), "0", std::to_string(own), "1",
                     "1", first, std::to_string(kUsersOfSandbox - 1)},
                    "uidmap");
    return;
  }
  throw CannotRun(
      "real runs of images need their users: run as root, or give yourself 65,536 ids "
      "in /etc/subuid and /etc/subgid (usermod --add-subuids and --add-subgids)");
}

// The child waits for the event.
void map_users(pid_t child, const Fd& event) try {
  map_further_ids(child, "uid", ::geteuid());
  map_further_ids(child, "gid", ::getegid());
  ::eventfd_write(event.get(), 1);
} catch (const CannotRun&) {
  ::kill(child, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(child, nullptr, 0));
  throw;
}

void await_users(const Fd& event, const Fd& parent) {
  pollfd ends[] = {{event.get(), POLLIN, 0}, {parent.get(), POLLIN, 0}};
  TEMP_FAILURE_RETRY(::poll(ends, 2, -1));
}

}  // namespace

void map_user(const fs::path& self, uid_t id, uid_t outer_user, gid_t outer_group) {
  put_text(self / "setgroups", "deny");
  put_text(self / "uid_map", std::to_string(id) + ' ' + std::to_string(outer_user) + " 1");
  put_text(self / "gid_map", std::to_string(id) + ' ' + std::to_string(outer_group) + " 1");
}

std::optional<std::string> run_in_sandbox(const std::function<std::string()>& job, Duration limit,
                                          const std::atomic<bool>* interrupted, bool has_users) {
  constexpr int kFlags = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | SIGCHLD;
  const Fd answer(::memfd_create("answer", MFD_CLOEXEC)), parent = handle_of(::getpid());
  must(parent.get(), kMakeNamespaces);
  const Fd is_mapped(::eventfd(0, EFD_CLOEXEC));
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  const auto clone_with = [](long flags) { return ::syscall(SYS_clone, flags, 0L, 0L, 0L, 0L); };
  const long as_root = clone_with(kFlags);
  const pid_t child =
      must(as_root < 0 ? clone_with(kFlags | CLONE_NEWUSER) : as_root, kMakeNamespaces);
  if (child == 0) {
    const auto end_with = [&answer](int code, std::string_view text) {
      ::_exit(::write(answer.get(), text.data(), text.size()) == std::ssize(text) ? code : 1);
    };
    try {
      if (as_root < 0) {
        must(::unshare(CLONE_NEWUTS), kMakeNamespaces);  // AppArmor may withhold all capabilities
        has_users ? await_users(is_mapped, parent) : map_user("/proc/self", 0, user, group);
      }
      furnish_sandbox(parent);
      end_with(0, job());
    } catch (const std::exception& error) {
      end_with(1, error.what());
    }
  }
  if (as_root < 0 && has_users) map_users(child, is_mapped);
  const Fd handle = handle_of(child);
  const Time end = real_now() + limit;
  bool has_ended = false;
  while (!has_ended && real_now() < end && (interrupted == nullptr || !*interrupted))
    has_ended = ends_within(handle, 100);
  ::kill(child, SIGKILL);
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(child, &status, 0));
  if (!has_ended) return {};
  if (WIFSIGNALED(status))
    throw CannotRun("a real run was ended by signal " + std::to_string(WTERMSIG(status)));
  const std::string text = text_of_file(path_to(answer));
  if (status != 0) throw CannotRun(text);
  return text;
}

}  // namespace quorate::sim::program::real
