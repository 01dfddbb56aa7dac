// The clients of a run, as the runner sees them. Clients (clients.h) are those of most kinds.
#pragma once

#include <initializer_list>

#include "sim/client/script.h"
#include "sim/world/world.h"

namespace quorate::sim {

class ClientGroup {
 public:
  // The world's alarms from this number on are theirs.
  static constexpr std::uint32_t kAlarms = 1u << 24;

  virtual ~ClientGroup() = default;

  // The world and the listeners must stay until the run is over. Null listeners are skipped.
  virtual void begin(World& world, const ClientsSettings& settings,
                     std::initializer_list<ClientListener*> listeners) = 0;
  // Requires an event of a client's pipe, or one of their alarms.
  virtual void happened(const Happening& event) = 0;

  // For Manners::grows_patient: when the faults are over, and how long a try may take from then on.
  // `must_recover`: enough nodes are left for the cluster to serve again.
  void be_patient(Time from, Duration longest, bool must_recover) {
    patient_from_ = from;
    longest_try_ = longest;
    must_recover_ = must_recover;
  }

  virtual bool all_done() const = 0;
  virtual bool draw_writes() const = 0;
  // One more write, by the first client. Requires all_done() and draw_writes().
  virtual void write_once_more() = 0;
  // One more read, likewise. Requires all_done() and draw_reads().
  virtual bool draw_reads() const { return false; }
  virtual void read_once_more() {}
  // The run would end now. True: they have begun to ask something more.
  virtual bool ask_at_end() { return false; }

 protected:
  Time patient_from_ = Time::never();
  Duration longest_try_;
  bool must_recover_ = false;
};

}  // namespace quorate::sim
