// The address space of one process of a program: its mappings, access to them, and snapshots.
//
// A space lives in the simulator's process if possible, and otherwise moves to a helper process
// (real_memory.h). The program can't tell the difference. Addresses and sizes are whole pages,
// except in read() and write(). Functions throw CannotRun if a real system call fails.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/linux/cpu/call_sites.h"
#include "sim/linux/cpu/loops.h"
#include "sim/linux/cpu/real_memory.h"
#include "sim/linux/cpu/saved_pages.h"

namespace quorate::sim::program {

class IdlePass;

// Options that affect only the speed of a run, never its result.
struct Mechanics {
  bool patches_calls = true;
  bool shares_process = true;  // false: each space has a helper process
};

// Adds the paths of the real files whose code is mapped.
void list_code_in(const Regions& regions, std::set<std::string>& to);

// A snapshot of a Space, without the contents of its shared regions.
struct Image {
  Window window;
  Regions regions;
  Address heap_end = 0;
  SavedPages saved;
  RealMemory parked;  // for a space in a helper process: a fork of it, in place of `saved`
};

class Space {
 public:
  // An empty space. With `shares_process`, no other space in this process may have that window.
  Space(Window window, Mechanics mechanics);
  Space(const Image& image, Mechanics mechanics);
  Space(const Space&) = delete;
  Space& operator=(const Space&) = delete;
  ~Space();

  std::unique_ptr<Space> fork();
  // Takes a snapshot. With `lends`, spaces that are made from the image borrow its large regions
  // (saved_pages.h), and no image can be made of those spaces.
  Image image(bool lends) const;
  // Runs a thread until it stops. `loops` are its known loops (loops.h). A thread that takes more
  // memory than `most_bytes` counts as spinning.
  Stop run(Registers& registers, ClockReadings& clock, std::uint64_t most_bytes,
           std::span<const Address> loops = {});
  // Runs a thread one instruction at a time, and adds each to `pass`, until it makes a call or
  // reaches one of `loops`. After a fault, call run(), which meets that fault again. Returns
  // nothing if `pass` refuses an instruction.
  std::optional<Stop> follow(Registers& registers, ClockReadings& clock,
                             std::span<const Address> loops, IdlePass& pass);

  Window window() const { return window_; }
  ProcessFiles real_files() const { return memory_.files(); }
  const Regions& regions() const { return regions_; }
  Regions::const_iterator region_at(Address at) const;  // regions().end(): none
  bool is_free(Address at, std::uint64_t size) const;
  // Whether the space has a region that is neither in its window nor in low memory.
  bool has_strayed() const;
  // Whether the whole range is mapped, with at least `protection`.
  bool allows(Address at, std::uint64_t size, int protection) const;

  // These return false, and copy nothing, if a part of the range does not allow the access.
  bool read(Address from, std::span<char> to) const;
  bool write(Address to, std::span<const char> from) const;

  // The lowest free address for a mapping of that size. 0: there is none.
  Address find_room(std::uint64_t size, bool is_library) const;
  Address first_fit(Address from, Address end, std::uint64_t size) const;  // 0: there is no room
  // Maps `region` at `at`, replacing any mapping there. Requires is_for_programs().
  void map(Address at, Region region);
  void unmap(Address at, std::uint64_t size);
  // These three require that the whole range is mapped.
  void protect(Address at, std::uint64_t size, int protection);
  void discard(Address at, std::uint64_t size);  // MADV_DONTNEED
  void move(Address from, std::uint64_t size, Address to);
  // Maps the shared regions again. Call it after their files have been replaced by copies.
  void map_shared_again();

  // A switch point is a one-shot breakpoint at which the scheduler may switch threads: a trap that
  // replaces the first byte of an instruction, in a region with Region::is_pristine. It stops the
  // first thread that reaches it, and is then lifted. A fork inherits the points; do not make an
  // image of a space that has any. Stores to such code do not fault. If the program copies the
  // code, run() removes the traps from the copy.
  void set_switch_point(Address at, char first_byte);
  // Sets or lifts the switch point at `at`. Returns false if there is none, or nothing changes.
  bool toggle_switch_point(Address at, bool is_set);
  // Removes all switch points. Nodes then share their code in low memory again, so it need not be
  // moved whenever another node runs.
  void remove_switch_points();
  std::int64_t stops_at(Address point) const { return switch_points_.at(point).stops; }

  Address heap_end = 0;       // the program break
  bool has_new_code = false;  // map() sets this when it maps code; the scheduler clears it

 private:
  Space(const Space& other, RealMemory memory);

  bool has_low() const { return !regions_.empty() && regions_.begin()->first < kLowEnd; }
  // Return the real address of `at`, for a change of its mapping or for a copy of its bytes.
  Address to_change(Address at) const;
  Address to_copy(Address at, std::uint64_t size) const;
  // Returns the owner of the breakpoints at `loops`, and clears all others that the space can meet.
  LoopTraps& traps_for(std::span<const Address> loops) const;
  void clear_loop_traps() const { traps_for({}).clear(memory_); }
  bool is_pristine(Address at) const;
  RealMemory fork_memory() const;
  void move_to_helper();
  void claim_far(Address at, Address end) const;
  void unprotect(Address at, const Region& code);
  // Handles a trap at `at`. Returns false if the thread has only met a copy of a switch point,
  // which has now been repaired.
  bool take_trap(Address at, Stop& stop);
  bool repair_copy(Address trap);
  void forget_switch_points(Address from, Address to);
  void patch_call(const Registers& registers);
  void map_really(Address at, const Region& region, int protection);
  void give_up_patches(Address at, Region& region);
  void split_at(Address at);
  void restore(const Image& image);
  void restore_region(Address at, const Region& region, const SavedPages& saved);

  Window window_;
  Mechanics mechanics_;
  RealMemory memory_;
  Regions regions_;
  // A cache of the regions that allows() has found. Any change of a mapping clears it.
  struct Recent {
    Address at = 0, end = 0;
    int protection = 0;
  };
  mutable std::array<Recent, 16> recent_{};
  // The address and size of an inaccessible mapping, if creating it was the last change to real
  // memory. The real mapping is kept when the program unmaps it: Go maps and unmaps such a range
  // 128 times, which otherwise takes a fifth of the time of an empty test.
  mutable std::pair<Address, std::uint64_t> reserve_;
  CallSites call_sites_;
  struct SwitchPoint {
    char first_byte = 0;
    bool is_set = false;
    std::int64_t stops = 0;
  };
  std::map<Address, SwitchPoint> switch_points_;
  bool has_had_switch_points_ = false;
  mutable LoopTraps loop_traps_;
  std::uint64_t slices_since_fork_ = 0;
  int traps_ = 0;                     // counts the trapped calls, if the space is in a helper
  std::map<Address, int> low_traps_;  // counts the trapped calls in low memory, by site
};

}  // namespace quorate::sim::program
