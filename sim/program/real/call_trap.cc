// Traps the system calls of real programs.
//
// Stores to mapped files and asynchronous I/O are not trapped, so they are never anchors. A slow
// disk does not delay such stores, or I/O with RWF_NOWAIT. If a program handles a signal without
// SA_RESTART, a trapped call may return EINTR.
#include "sim/program/real/call_trap.h"

// Before glibc 2.36, <sys/mount.h> does not compile after <linux/aio_abi.h>. In a unity build, a
// later file needs it.
// clang-format off
#include <sys/mount.h>
// clang-format on

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include <climits>
#include <csignal>

#include "core/base/parse_number.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/real/router.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

namespace {

class TrappedThread final : public Caller {
 public:
  TrappedThread(const seccomp_notif& call, Party node)
      : call_(call), folder_(proc_of(static_cast<int>(call.pid))), node_(node) {}

  std::uint64_t argument(std::size_t nth) const override { return call_.data.args[nth]; }
  std::string text_at(std::uint64_t address) const override {
    const Fd memory(::open((folder_ / "mem").c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, PATH_MAX + 1> text{};
    const auto at = static_cast<off_t>(address);
    return ::pread(memory.get(), text.data(), PATH_MAX, at) > 0 ? text.data() : "";
  }
  std::string path_of(int descriptor) const override {
    const std::string path = target_of(folder_ / "fd" / std::to_string(descriptor));
    return path.starts_with('/') ? path.substr(0, path.rfind(" (deleted)")) : "";
  }
  Party peer_of(int descriptor) const override {
    return peer_of_socket(descriptor_of(process(), descriptor), node_);
  }
  pid_t process() const {
    return parse_number<pid_t>(between(text_of_file(folder_ / "status"), "\nTgid:")).value_or(0);
  }

 private:
  const seccomp_notif& call_;
  fs::path folder_;
  Party node_;
};

}  // namespace

void install_trap(const std::set<long>& calls) {
  // Once a call is taken, only a kill ends its wait. Older headers lack this flag of Linux 5.19.
  constexpr unsigned kWaitKillable = 1 << 5;
  constexpr sock_filter kAllow = BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW);
  constexpr sock_filter kNotify = BPF_STMT(BPF_RET, SECCOMP_RET_USER_NOTIF);
  const auto load = [](std::uint32_t at) { return sock_filter BPF_STMT(BPF_LD | BPF_ABS, at); };
  std::vector<sock_filter> code{load(offsetof(seccomp_data, nr))};
  for (const long call : calls) {
    if (call == SYS_tkill) continue;
    std::vector<sock_filter> action{kNotify};
    if (call == SYS_open || call == SYS_openat)
      action = {load(call == SYS_open ? offsetof(seccomp_data, args[1])
                                      : offsetof(seccomp_data, args[2])),
                BPF_JUMP(BPF_JMP | BPF_JSET, O_CREAT | O_TRUNC, 0, 1), kNotify, kAllow};
    code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ, static_cast<std::uint32_t>(call), 0,
                            static_cast<std::uint8_t>(action.size())));
    code.insert(code.end(), action.begin(), action.end());
  }
  code.push_back(kAllow);
  const sock_fprog filter{static_cast<std::uint16_t>(code.size()), code.data()};
  const pid_t self = ::getpid();
  const long listener = ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                  SECCOMP_FILTER_FLAG_NEW_LISTENER | kWaitKillable, &filter);
  if (listener >= 0) ::syscall(SYS_tkill, self, SIGSTOP);
  must(listener, "trap system calls, which takes Linux 5.19");
}

std::optional<TrappedCall> TrappedCall::take(const Fd& listener, Party node) {
  seccomp_notif call{};
  if (::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) < 0) return {};
  const TrappedThread caller(call, node);
  if (call.data.nr == SYS_ftruncate &&
      caller.path_of(static_cast<int>(call.data.args[0])) == kAssertionsFile) {
    seccomp_notif_resp success{call.id, 0, 0, 0};
    ::ioctl(listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &success);
    return {};
  }
  return TrappedCall{listener.get(),
                     call.id,
                     static_cast<pid_t>(call.pid),
                     node,
                     classify(call.data.nr, caller),
                     caller.process(),
                     {call.data.args[0], call.data.args[1], call.data.args[2], call.data.args[3]}};
}

void TrappedCall::resume(int error) const {
  seccomp_notif_resp answer{id, 0, -error, 0};
  if (error == 0) answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
}

std::vector<pid_t> TrappedCall::stop_after(bool is_whole) const {
  std::vector<pid_t> threads =
      is_whole ? numbers_in(proc_of(thread) / "task") : std::vector{thread};
  std::erase_if(threads, [](pid_t one) {
    return ::ptrace(PTRACE_SEIZE, one, nullptr, nullptr) < 0 ||
           ::ptrace(PTRACE_INTERRUPT, one, nullptr, nullptr) < 0;
  });
  return threads;
}

bool TrappedCall::write_part(std::size_t most) const {
  if ((what.number != SYS_write && what.number != SYS_pwrite64) || arguments[2] < 2) return false;
  std::string bytes(std::min<std::uint64_t>(most, arguments[2] - 1), '\0');
  const Fd memory(::open((proc_of(thread) / "mem").c_str(), O_RDONLY | O_CLOEXEC));
  if (::pread(memory.get(), bytes.data(), bytes.size(), static_cast<off_t>(arguments[1])) <= 0)
    return false;
  const Fd own = descriptor_of(process, descriptor());
  const ssize_t count = what.number == SYS_write ? ::write(own.get(), bytes.data(), bytes.size())
                                                 : ::pwrite(own.get(), bytes.data(), bytes.size(),
                                                            static_cast<off_t>(arguments[3]));
  if (count <= 0) return false;
  seccomp_notif_resp answer{id, count, 0, 0};
  ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
  return true;
}

bool TrappedCall::waits_for_disk() const {
  if (what.is_write()) {
    const int flags = ::fcntl(descriptor_of(process, descriptor()).get(), F_GETFL);
    return flags >= 0 && (flags & O_DSYNC) != 0;
  }
  if (what.number != SYS_io_submit) return what.is_sync();
  const Fd memory(::open((proc_of(thread) / "mem").c_str(), O_RDONLY | O_CLOEXEC));
  off_t address = 0;
  iocb first{};
  return ::pread(memory.get(), &address, sizeof address, static_cast<off_t>(arguments[2])) > 0 &&
         ::pread(memory.get(), &first, sizeof first, address) > 0 &&
         (first.aio_rw_flags & RWF_NOWAIT) == 0;
}

Fd TrappedCall::file() const {
  const fs::path link = proc_of(thread) / "fd" / std::to_string(descriptor());
  return Fd(::open(link.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
}

bool release_thread(pid_t thread) {
  return ::ptrace(PTRACE_DETACH, thread, nullptr, nullptr) == 0 ||
         ::access(proc_of(thread).c_str(), F_OK) < 0;
}

}  // namespace quorate::sim::program::real
