// The pages of an address space that differ from their files, or from zero, at one moment.
//
// They are kept in files (page_files.h). A region that maps those files privately is *borrowed*:
// the real kernel then knows which of its pages were written, so only those have to be put back.
#pragma once

#include <functional>

#include "sim/linux/cpu/page_files.h"
#include "sim/linux/cpu/process_files.h"
#include "sim/linux/cpu/region.h"

namespace quorate::sim::program {

// A region is identified by the address that the program sees, and must be in this process. `real`
// is its current real address. Each function throws CannotRun if the host is out of memory.
class SavedPages {
 public:
  SavedPages() = default;
  // Saves the pages of `regions`. Requires that no region is borrowed.
  SavedPages(const Regions& regions, const std::function<Address(Address)>& real);

  std::uint64_t size_of(Address region) const;
  std::uint64_t digest_of(Address region) const;

  // Maps the region's saved pages over a new anonymous mapping, which is at the region's address.
  void lend(Address region, int protection) const;
  // Copies the region's saved pages into a new mapping.
  void fill(Address region, Address real, bool is_anonymous) const;
  // Copies the region's saved pages into a used mapping, and discards all its other pages.
  void refill(Address region, PageRange real) const;
  // Restores the pages that were written in a borrowed region.
  void put_back(Address region, PageRange real, ProcessFiles& files) const;

 private:
  std::span<const Extent> extents_of(Address region) const;

  std::map<Address, std::vector<Extent>> extents_;  // by region, each in order
};

}  // namespace quorate::sim::program
