// What the simulated kernel reports about its programs. The defaults ignore it all.
#pragma once

#include <string>
#include <string_view>

#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/pipe.h"
#include "sim/linux/interface/addresses.h"
#include "sim/linux/interface/exit.h"

namespace quorate::sim::program {

class Call;      // sim/linux/calls/call.h
struct Machine;  // kernel.h
struct Process;  // process.h

// The names by which KernelObserver::misses() reports datagrams for many receivers.
inline constexpr const char* kMulticast = "multicast";
inline constexpr const char* kBroadcast = "broadcast";

class KernelObserver {
 public:
  virtual ~KernelObserver() = default;

  // A machine has sent that many bytes to another one.
  virtual void sent(Party /*from*/, Party /*to*/, std::size_t /*size*/) {}
  // Reports disk activity. Moment::append: the machine has changed a file or a name.
  // Moment::truncation, in addition: it has renamed, removed or shortened a file. Moment::syncing:
  // a sync has begun. Moment::sync: a sync is complete.
  virtual void did(Party /*machine*/, Moment /*what*/) {}
  // A fault has paused a thread. If `hold` follows a system call, that is the machine's latest one.
  virtual void held(Party /*machine*/, const Hold& /*hold*/) {}
  virtual void printed(Party /*machine*/, CommandId /*command*/, std::string_view /*process*/,
                       std::string_view /*line*/) {}
  // A server has written a complete line to its standard output or error, or to a log file. Unlike
  // printed(), this never gets a part of a line. Called only if `watches_logs`.
  // `file` is the log file's name without its folder, and empty for the two streams.
  virtual void logged(Party /*machine*/, std::string_view /*file*/, const std::string& /*line*/) {}
  // Returns whether logged() is to get the lines of the file with that absolute path.
  virtual bool is_log_file(Party /*machine*/, const std::string& /*path*/) const { return false; }
  // A process has written a line to kAssertionsFile.
  virtual void asserted(Party /*machine*/, const std::string& /*process*/,
                        std::string_view /*line*/) {}
  virtual void exited(Party /*machine*/, const Exit& /*exit*/) {}
  // A process other than a command's main process has crashed, or has exited with an error.
  virtual void child_failed(Party /*machine*/, const Exit& /*exit*/) {}
  // A direct child of a command's main process has ended, in any way.
  virtual void direct_child_ended(const Exit& /*exit*/) {}
  // Any process has ended, in any way. Called before exited() and child_failed().
  virtual void ended(const Machine& /*machine*/, const Process& /*process*/) {}
  // Nothing listens where a program has tried to connect.
  virtual void refused(Party /*machine*/, const Endpoint& /*to*/) {}
  // A program has bound a TCP socket to this port. If it has done so by connecting, this is called
  // only before refused().
  virtual void bound(std::uint16_t /*port*/) {}
  // A program has bound a socket of TCP or UDP to a port that Linux usually keeps for root.
  virtual void bound_low_port(std::uint16_t /*port*/) {}
  // A program has tried to reach an address beyond the simulated network.
  virtual void leaves_network(const Endpoint& /*to*/) {}
  // Returns whether these bytes, which a server writes to a regular file, may explain its end. The
  // kernel then adds them to Exit::own_words, as if they had gone to standard error.
  virtual bool is_diagnostic(std::string_view /*bytes*/) const { return false; }
  // A command with CommandTraits::notes_missing_files has looked for a file that does not exist.
  virtual void file_not_found(const std::string& /*path*/) {}
  // A call has returned. Called only if `watches_calls`.
  virtual void called(const Call& /*call*/, long /*number*/, long /*result*/) {}
  // A program has made a system call that the table of calls marks as partial or refused.
  virtual void meets_limit(long /*call*/) {}
  // A program has used an unsupported system call, or an unsupported form of one. It gets an error.
  virtual void misses(const std::string& /*call*/) {}
  // The simulator lacks this path below /proc or /sys. A process's number is written as "PID".
  virtual void misses_path(const std::string& /*path*/) {}
  // A program may not change `path`, because the simulator keeps that folder read-only.
  virtual void meets_read_only(const std::string& /*path*/) {}
  // `entry` is missing from a folder for which starts_empty() is true. `rest` follows it in the
  // path that the program has given.
  virtual void misses_entry(const std::string& /*entry*/, std::string_view /*rest*/) {}
  // A program tries to create or remove an entry of such a folder.
  virtual void changes_entry(const std::string& /*entry*/) {}
  // A program has been denied what Linux would have given, and continues. `limit` says what it has
  // asked for, as in "more than 15 TiB of addresses". Limits that end the run are in limits.h.
  virtual void exceeds(const std::string& /*limit*/) {}
  // Like exceeds(), but the program gets a fatal signal, and no error that it could handle.
  virtual void crashes_at(const std::string& /*limit*/) {}

  // A call has returned, or has begun to wait. Called only if `follows_refusal`.
  virtual void goes_on(const Call& /*call*/, long /*number*/) {}

  bool follows_refusal = false;
  bool watches_calls = false;
  bool watches_logs = false;
};

}  // namespace quorate::sim::program
