// The address space of one process of a program: its mappings, access to them, and its images.
//
// A space is in the simulator's process for as long as it can be (real_memory.h). The program can't
// tell the difference. Addresses and sizes are whole pages, except in read() and write(). Functions
// throw CannotRun if the real kernel refuses them.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/program/cpu/real_memory.h"

namespace quorate::sim::program {

// Neither changes a run, only its speed.
struct Mechanics {
  bool patches_calls = true;
  bool shares_process = true;  // false: each space has a helper process
};

struct Region {
  Address end = 0;
  int protection = 0;
  std::string path = {};      // of a real file; empty: anonymous
  std::uint64_t offset = 0;   // in the file or the shared object
  std::uint64_t shared = 0;   // names the object whose memory all its mappings share; 0: private
  std::uint64_t version = 0;  // differs after each change that is not a write by the program
};
using Regions = std::map<Address, Region>;

// Adds the paths of the real files whose code is mapped.
void list_code_in(const Regions& regions, std::set<std::string>& to);

// A space as it was at one moment. What its shared regions hold is not a part of it.
struct Image {
  struct Pages {
    Address at = 0;
    std::string bytes;
  };

  Window window;
  Regions regions;
  Address heap_end = 0;
  std::vector<Pages> saved;  // by address; all other pages are as they were mapped
  RealMemory parked;         // in place of `saved`, for a space with a helper
};

class Space {
 public:
  // An empty space. With `shares_process`, no other space in this process may have that window.
  Space(Window window, Mechanics mechanics);
  Space(const Image& image, Mechanics mechanics);
  Space(const Space&) = delete;
  Space& operator=(const Space&) = delete;
  ~Space();

  std::unique_ptr<Space> fork() const;
  Image image() const;
  Stop run(Registers& registers);

  Window window() const { return window_; }
  const Regions& regions() const { return regions_; }
  Regions::const_iterator region_at(Address at) const;  // regions().end(): none
  bool is_free(Address at, std::uint64_t size) const;
  // Whether all of it is mapped, with at least that protection.
  bool allows(Address at, std::uint64_t size, int protection) const;

  // False: some of it is not mapped for that, and nothing was copied.
  bool read(Address from, std::span<char> to) const;
  bool write(Address to, std::span<const char> from) const;

  // The lowest free address for a mapping of that size. 0: there is none.
  Address find_room(std::uint64_t size, bool is_library) const;
  Address first_fit(Address from, Address end, std::uint64_t size) const;  // likewise
  // Replaces what is mapped there. Requires is_for_programs().
  void map(Address at, Region region);
  void unmap(Address at, std::uint64_t size);
  // These three require that all of it is mapped.
  void protect(Address at, std::uint64_t size, int protection);
  void discard(Address at, std::uint64_t size);  // MADV_DONTNEED
  void move(Address from, std::uint64_t size, Address to);

  Address heap_end = 0;  // the program break

 private:
  Space(const Space& other, RealMemory memory);

  void leave_process();
  void map_really(Address at, const Region& region, int protection);
  void split_at(Address at);
  void restore(const Image& image);
  void restore_region(Address at, const Region& region, std::span<const Image::Pages> saved);

  Window window_;
  Mechanics mechanics_;
  RealMemory memory_;
  Regions regions_;
};

}  // namespace quorate::sim::program
