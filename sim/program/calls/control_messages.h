// What sendmsg() and recvmsg() carry beside the bytes of a Unix socket: descriptors and
// credentials.
#pragma once

#include <sys/socket.h>

#include "sim/program/calls/call.h"

namespace quorate::sim::program {

// The files that the message passes. If it has credentials, they must be the caller's.
std::vector<FileNumber> get_passed_files(const Call& call, const msghdr& message);

// Gives the process descriptors for the files that the message has room for, and closes the others.
// Sets its msg_controllen and MSG_CTRUNC. `sender` is a pid, or 0 for no credentials.
void put_control_messages(const Call& call, msghdr& message, int sender,
                          const std::vector<FileNumber>& files, bool closes_at_exec);

// Of a process of the caller's machine.
ucred credentials_of(const Call& call, int pid);

}  // namespace quorate::sim::program
