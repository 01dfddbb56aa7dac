// Checks that each key with a confirmed write can still be read.
//
// A failed read says nothing about the history, and the next write may repair the key. So a key in
// doubt is read until it is answered, and is not written before. A key is in doubt:
//
// - once the faults are over, until it has been read (with `reads_every_key`);
// - if a read of it fails after the faults, or doubt() says so;
// - even during the faults, if a node answers a read of it with an error while all nodes are up,
//   and a fault has endangered the data since the key's last confirmed write. Any other failure
//   then is most likely an outage, in which writes must go on to test anything.
//
// After each failure a key that nobody writes is read, too. If that succeeds, and the key in doubt
// still fails at each node after `recover_within_ms`, its value is unreadable. If it fails as well,
// there is an outage, which EventuallyServes reports. Nothing is in doubt if the cluster need not
// recover.
//
// Writes that wait for reads never meet a store that is still recovering, and such writes have bugs
// of their own. So in most runs a key in doubt holds writes back only once a node has answered its
// read with an error that is no refusal, and only until the key that nobody writes fails, too.
//
// A key that `strand` has hit is not written until a node without the value has answered a read.
//
// With every eighth seed, or if the workload has no reads, the first write of each key after the
// faults also waits for a read.
#pragma once

#include <map>
#include <string>

#include "sim/harness/check/check.h"
#include "sim/harness/client/write_gate.h"

namespace quorate::sim {

struct ReadBacksSettings {
  bool reads_every_key = false;
  bool aims_clients = true;         // otherwise only reached() tells which node a read has gone to
  bool always_holds_writes = true;  // otherwise only after an error
};

class ReadBacks final : public Check, public WriteGate {
 public:
  static constexpr const char* kUnreadable = "an unreadable value";  // the name of the group

  explicit ReadBacks(const ReadBacksSettings& settings) : settings_(settings) {}

  std::string_view key_to_read_before(const Request& write) const override;
  Duration pause_after(const Request& read) const override;

  void on(const event::RequestSent& sent);
  void on(const event::RequestEnded& ended);
  // Asks for a read if a key is still in doubt.
  void on(const event::Settling& settling);
  // Notes that the open try of `request` has reached `node`.
  void reached(const Request& request, NodeId node);
  void try_failed(const Request& read, const ReadError& error);
  // Puts the key of a confirmed write in doubt. Requires that nothing has deleted it since.
  void doubt(const Request& write);

 private:
  // The tries that began after a key's deadline.
  struct LateTries {
    NodeSet nodes = 0;
    std::uint32_t count = 0;
  };
  // The failed reads of a key since it was last served.
  struct Failures {
    Time since = Time::never();  // when the first one began
    bool cast_doubt = false;
    bool holds_writes = false;  // even without `always_holds_writes`
    bool need_control = false;  // the next read is that of the key that nobody writes
    ReadError error = {};
    LateTries late = {};
  };
  struct Key {
    std::uint32_t write = 0;  // the number of the last confirmed write
    std::string value = {};
    Time written_at = {};  // when that write began
    Time served_at = {};   // when the newest successful read or write began
    Failures failures = {};
  };

  // A store may answer the read of a deleted key with an error, so only values are read back.
  struct Deletes {
    std::uint32_t undecided = 0;  // those that are open, or whose outcome is unknown
    Time ended_at{-1};
  };

  // Returns null unless `request` is a read that any node may answer, of a key in `keys_`.
  Key* key_read_by(const Request& request);
  Key& remember(const Request& write);
  bool is_in_doubt(const Key& key) const;
  const KnownValues::Stranded& stranded() const { return world().triggers().known().stranded(); }
  bool is_stranded(std::string_view key) const;
  std::string_view next_read(std::string_view name, const Key& key) const;
  Time faults_over_at() const;
  Time deadline_of(const Key& key) const;
  NodeSet nodes_up() const;
  bool leaves_value(const Request& write, const Answer& answer) const;
  void succeeded(const Request& request, const Answer& answer);
  void failed(const Request& read, Key& key);
  void report(const Request& read, const Key& key);

  ReadBacksSettings settings_;
  std::map<std::string, Key, std::less<>> keys_;   // those with a confirmed write
  std::map<std::uint32_t, LateTries> open_tries_;  // by the number of an open read
  std::map<std::string, Deletes> deletes_;
  Time stranded_read_at_{-1};  // when a read of a stranded key last began that was answered
  Time read_at_{-1};           // when the newest successful read began
  // No read has succeeded, not even that of the key that nobody writes. A user's client need not
  // support reads.
  bool may_lack_reads_ = false;
  event::FinalRead next_;
};

}  // namespace quorate::sim
