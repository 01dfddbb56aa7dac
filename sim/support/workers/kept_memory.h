// Tunes malloc for worker processes. If the C library is not glibc, the tuning has no effect.
#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate::sim {

// Stops malloc from returning freed memory to the kernel. A long run frees megabytes at its end,
// and the next run would get them back one page fault at a time, each page filled with zeros. That
// costs a tenth of such a run's time. Call it once, before many runs.
void keep_freed_memory();

// Calls keep_freed_memory(), and grows the heap so far that most runs need no more.
void reserve_heap();

// Prefaults the range, if the kernel supports that. This is faster than a fault for each page.
void map_pages(void* begin, std::size_t bytes);

// The address range at the end of the heap that has no data, not even malloc's metadata.
struct UnusedHeap {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};
UnusedHeap unused_heap();

// Returns the pages of the heap's holes to the kernel, and fills the holes for the lifetime of this
// object. New blocks then come from the heap's end, so the old pages are not written, and need not
// be restored after a run.
class HeapPlugs {
 public:
  HeapPlugs();
  ~HeapPlugs();
  HeapPlugs(const HeapPlugs&) = delete;
  HeapPlugs& operator=(const HeapPlugs&) = delete;

 private:
  void* first_ = nullptr;  // each block points to the next
};

// Makes later allocations return different addresses than they otherwise would, and memory that is
// not zero. Each `layout` from 1 to 9 gives different addresses and contents.
void disturb_heap(int layout);

}  // namespace quorate::sim
