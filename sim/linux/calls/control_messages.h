// The ancillary data of sendmsg() and recvmsg(): descriptors, credentials, and the destination
// address of a datagram.
#pragma once

#include <sys/socket.h>

#include "sim/linux/calls/transfer.h"

namespace quorate::sim::program {

// Returns the files that the message passes with SCM_RIGHTS. Fails with EPERM if the message has
// credentials that are not the caller's.
std::vector<FileNumber> get_passed_files(const Call& call, const Socket& socket,
                                         const msghdr& message);

// Writes the ancillary data of `message`: what the socket's options ask for, and a new descriptor
// for each received file that fits. Closes the other files. Sets msg_controllen, and MSG_CTRUNC if
// anything was left out.
void put_control_messages(const Call& call, const Socket& socket, msghdr& message,
                          const Receipt& receipt, bool closes_at_exec);

// Returns the credentials of process `pid` on the caller's machine. If that process is gone, uses
// the caller's user and group.
ucred credentials_of(const Call& call, int pid);

}  // namespace quorate::sim::program
