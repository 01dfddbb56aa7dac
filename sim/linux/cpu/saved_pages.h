// The pages of an address space that differ from their files, or from zero, at one moment.
//
// They are kept in a sparse file. A region that is a private mapping of that file is *borrowed*:
// the real kernel then knows which of its pages were written, so only those have to be put back.
#pragma once

#include <functional>
#include <memory>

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
  // Return the file and the offset from which a saved region can be mapped.
  std::string path() const { return "/proc/self/fd/" + std::to_string(file_.get()); }
  std::uint64_t offset_of(Address region) const { return parts_.at(region).offset; }

  // Copies the region's saved pages into a new mapping.
  void fill(Address region, Address real, bool is_anonymous) const;
  // Copies the region's saved pages into a used mapping, and discards all its other pages.
  void refill(Address region, PageRange real) const;
  // Restores the pages that were written in a borrowed region.
  void put_back(Address region, PageRange real, ProcessFiles& files) const;

 private:
  struct Part {
    std::uint64_t offset = 0;
    std::vector<PageRange> runs;  // the saved ranges, relative to the start of the region
  };

  std::span<const PageRange> runs_of(Address region) const;
  const char* bytes_of(Address region) const { return bytes_.get() + offset_of(region); }

  Fd file_;
  std::shared_ptr<char> bytes_;  // a mapping of the whole file
  std::map<Address, Part> parts_;
};

}  // namespace quorate::sim::program
