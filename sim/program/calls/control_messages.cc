#include "sim/program/calls/control_messages.h"

#include <algorithm>

namespace quorate::sim::program {

// One that has ended is taken to have had the caller's.
ucred credentials_of(const Call& call, int pid) {
  const auto found = call.machine.processes.find(pid);
  const FileOwner ids =
      (found == call.machine.processes.end() ? call.process : found->second).credentials.owner();
  return {pid, ids.user, ids.group};
}

std::vector<FileNumber> get_passed_files(const Call& call, const msghdr& message) {
  constexpr std::size_t kMostFiles = 253, kLargestControl = 20480;  // SCM_MAX_FD, optmem_max
  require(message.msg_controllen <= kLargestControl, ENOBUFS);
  const auto control = reinterpret_cast<Address>(message.msg_control);
  std::vector<FileNumber> files;
  for (std::size_t at = 0; at + sizeof(cmsghdr) <= message.msg_controllen;) {
    const auto header = call.get<cmsghdr>(control + at);
    require(header.cmsg_len >= sizeof header && header.cmsg_len <= message.msg_controllen - at,
            EINVAL);
    const std::size_t count = (header.cmsg_len - sizeof header) / sizeof(int);
    if (header.cmsg_level == SOL_SOCKET && header.cmsg_type == SCM_RIGHTS)
      for (const int descriptor : call.get<int>(control + at + sizeof header, count))
        files.push_back(call.file(descriptor).number);
    if (header.cmsg_level == SOL_SOCKET && header.cmsg_type == SCM_CREDENTIALS) {
      require(header.cmsg_len == CMSG_LEN(sizeof(ucred)), EINVAL);
      const auto claim = call.get<ucred>(control + at + sizeof header);
      const Credentials& own = call.process.credentials;
      require(claim.pid == call.process.pid && own.user.has(claim.uid) && own.group.has(claim.gid),
              EPERM);
    }
    at += CMSG_ALIGN(header.cmsg_len);
  }
  require(files.size() <= kMostFiles, EINVAL);
  return files;
}

void put_control_messages(const Call& call, msghdr& message, int sender,
                          const std::vector<FileNumber>& files, bool closes_at_exec) {
  std::string control;
  const auto room = [&] {
    return message.msg_controllen -
           std::min(message.msg_controllen, control.size() + sizeof(cmsghdr));
  };
  const auto add = [&](int type, const std::string& data) {
    control += as_string(cmsghdr{CMSG_LEN(data.size()), SOL_SOCKET, type}) + data;
    control.resize(std::min(CMSG_ALIGN(control.size()), message.msg_controllen));
  };
  if (sender != 0 && room() < sizeof(ucred))
    message.msg_flags |= MSG_CTRUNC;
  else if (sender != 0)
    add(SCM_CREDENTIALS, as_string(credentials_of(call, sender)));
  std::string descriptors;
  for (const FileNumber file : files) {
    try {
      require(descriptors.size() + sizeof(int) <= room(), EMSGSIZE);
      descriptors += as_string(call.kernel.install(call.machine, call.process,
                                                   call.machine.files.at(file), closes_at_exec));
    } catch (const CallFails&) {
      message.msg_flags |= MSG_CTRUNC;
    }
    call.kernel.release(call.machine, file);
  }
  if (!descriptors.empty()) add(SCM_RIGHTS, descriptors);
  message.msg_controllen = control.size();
  if (!control.empty()) call.write(reinterpret_cast<Address>(message.msg_control), control);
}

}  // namespace quorate::sim::program
