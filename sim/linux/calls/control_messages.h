// What sendmsg() and recvmsg() carry beside the bytes: descriptors, credentials, and the address to
// which a datagram has come.
#pragma once

#include <sys/socket.h>

#include "sim/linux/calls/transfer.h"

namespace quorate::sim::program {

// Returns the files that the message passes with SCM_RIGHTS. Fails with EPERM if the message has
// credentials that are not the caller's.
std::vector<FileNumber> get_passed_files(const Call& call, const Socket& socket,
                                         const msghdr& message);

// Gives the process descriptors for the files that the message has room for, and closes the others.
// Sets its msg_controllen and MSG_CTRUNC. Adds what the socket's options ask for.
void put_control_messages(const Call& call, const Socket& socket, msghdr& message,
                          const Receipt& receipt, bool closes_at_exec);

// Returns the credentials of process `pid` on the caller's machine. If that process is gone, uses
// the caller's user and group.
ucred credentials_of(const Call& call, int pid);

}  // namespace quorate::sim::program
