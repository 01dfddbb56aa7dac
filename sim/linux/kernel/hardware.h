// The hardware below the simulated kernel: it decides how long things take, and what fails.
//
// The defaults are healthy hardware. A run overrides them with the state of its faults. Times are
// the kernel's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/spec/site.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

class Call;  // sim/linux/calls/call.h

class LinkModel {
 public:
  virtual ~LinkModel() = default;

  virtual Duration delay(Party /*from*/, Party /*to*/) { return microseconds(200); }
  // Returns how much longer than delay() the TCP data takes that is sent now.
  virtual Duration hold(Party /*from*/, Party /*to*/) { return {}; }
  // Returns the delay of TCP data and UDP datagrams within one machine.
  virtual Duration loopback_delay() { return {}; }
  // Returns a delay for each copy of a UDP datagram that arrives: none if it is lost.
  virtual std::vector<Duration> datagram_delays(Party from, Party to) { return {delay(from, to)}; }
  // Returns the time before which the link carries nothing.
  virtual Time blocked_until(Party /*from*/, Party /*to*/) const { return {}; }
  // Returns whether `from` notices that `to` has no power, because its ARP requests get no answer.
  // It does not while it has the address in its cache, or if a router drops the packets in silence.
  virtual bool detects_dead_host(Party /*from*/, Party /*to*/) const { return false; }
  // How many bytes of a write arrive ahead of the rest. 0: all arrive together.
  virtual std::size_t split(Party /*from*/, Party /*to*/, std::size_t /*size*/) { return 0; }
  // Returns the maximum size of a TCP segment, which arrives whole or not at all. 0: no limit.
  virtual std::size_t segment_bytes() const { return 0; }
  // Called when `size` of a connection's `in_flight` bytes are about to arrive. If a fault targets
  // them, returns how many arrive before the fault, and otherwise 0.
  virtual std::size_t tear(Party /*from*/, Party /*to*/, std::size_t /*size*/,
                           std::size_t /*in_flight*/) {
    return 0;
  }
  // Returns how many of `size` bytes a non-blocking write sends, although the socket has room for
  // all. `queued` earlier bytes are still in the socket.
  virtual std::size_t takes(Party /*from*/, Party /*to*/, std::size_t size,
                            std::size_t /*queued*/) {
    return size;
  }
  // Called for all bytes that enter the link. May corrupt them, and returns whether it did.
  virtual bool transmit(Party /*from*/, Party /*to*/, std::string& /*bytes*/) { return false; }
};

class DiskModel {
 public:
  virtual ~DiskModel() = default;

  virtual Duration sync_time(Party /*machine*/) { return microseconds(200); }
  // Returns the extra time that a call takes for each name that it creates or removes.
  virtual Duration name_time() { return {}; }
  // Returns whether a sync that is now ending fails. `is_doomed`: fails_call() chose this sync.
  virtual bool fails_sync(Party /*machine*/, bool /*is_doomed*/) { return false; }
  // Returns whether to inject `error`. Called just before a disk operation for which Linux may
  // return it. This and fails_open() are called only if KernelObserver::watches_calls.
  virtual bool fails_call(const Call& /*call*/, CallError /*error*/) { return false; }
  // Returns whether opening an existing file fails with EIO.
  virtual bool fails_open(const Call& /*call*/) { return false; }
  // Returns whether a part of a write still fits, after fails_call() has chosen it for ENOSPC. If
  // so, the attempt to write the rest fails.
  virtual bool takes_part(const Call& /*call*/) { return false; }
  // These return whether a read or write fails. Called only for files that programs have stored.
  virtual bool fails_read(Party /*machine*/) { return false; }
  virtual bool fails_write(Party /*machine*/) { return false; }
  // The free bytes of a disk that is nearly full.
  virtual std::optional<std::uint64_t> room(Party /*machine*/) { return {}; }
  // Allocates disk space. Returns false if the bytes do not fit; the program then sees a full disk.
  virtual bool takes_room(Party /*machine*/, std::uint64_t /*bytes*/) { return true; }
  virtual void gives_room(Party /*machine*/, std::uint64_t /*bytes*/) {}

  bool may_tear_writes = false;  // if true, machines record Machine::last_write
};

// When a machine may run, and what its wall clock shows.
class TimeModel {
 public:
  virtual ~TimeModel() = default;

  virtual Time paused_until(Party /*machine*/) const { return {}; }
  // Returns how far the machine's wall clock is ahead: its initial offset plus all steps.
  virtual Duration wall_step(Party /*machine*/) const { return {}; }
  // Whether a machine whose time has run ahead to `at` must let others act before its next call.
  virtual bool interrupts(Time /*at*/) const { return false; }
  // Returns whether the simulator may skip time for a thread that busy-waits (idleness.h). False
  // while a time limit is running that skipped time must not use up.
  virtual bool may_skip_time() const { return true; }
};

}  // namespace quorate::sim::program
