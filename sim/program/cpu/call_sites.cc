#include "sim/program/cpu/call_sites.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <cstring>

#include "sim/program/cpu/processor.h"
#include "sim/program/cpu/real_memory.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kJumpSize = 5;
constexpr std::uint64_t kStubSize = 32;

bool write_code(Address at, const void* code, std::size_t size) {
  const auto first = static_cast<long>(page_down(at));
  const auto length = static_cast<long>(page_up(at + size)) - first;
  if (real_call(SYS_mprotect, first, length, PROT_READ | PROT_WRITE) != 0) return false;
  std::memcpy(pointer_to(at), code, size);
  return real_call(SYS_mprotect, first, length, PROT_READ | PROT_EXEC) == 0;
}

// movabs $next, %rcx; movabs $call_entry, %r11; jmp *%r11. A `syscall` changes both registers, too.
bool write_stub(Address stub, Address site) {
  std::array<std::uint8_t, 23> code{0x48, 0xb9};
  const Address next = site + 2, entry = call_entry();
  std::memcpy(&code[2], &next, sizeof next);
  std::memcpy(&code[10], "\x49\xbb", 2);
  std::memcpy(&code[12], &entry, sizeof entry);
  std::memcpy(&code[20], "\x41\xff\xe3", 3);
  return write_code(stub, code.data(), code.size());
}

}  // namespace

void CallSites::patch(Address site) {
  std::array<std::uint8_t, kJumpSize> jump{};
  std::memcpy(jump.data(), pointer_to(site), jump.size());
  // A neighbour's patch would change where this jump goes.
  for (std::size_t i = 2; i < jump.size(); ++i)
    if (jump[i] == 0x0f && (i + 1 == jump.size() || jump[i + 1] == 0x05)) return;
  jump[0] = 0xe9;
  jump[1] = 0;
  std::int32_t distance = 0;
  std::memcpy(&distance, &jump[1], sizeof distance);
  const Address lowest = site + kJumpSize + distance;
  const Address stub = place_stub(lowest, site);
  if (stub == 0 || !write_stub(stub, site)) return;
  jump[1] = static_cast<std::uint8_t>(stub - lowest);
  write_code(site, jump.data(), 2);
}

// Returns 0 if there is no room.
Address CallSites::place_stub(Address lowest, Address site) {
  for (Address stub = (lowest + kStubSize - 1) / kStubSize * kStubSize; stub < lowest + 256;
       stub += kStubSize) {
    if (stub / Window::kSlot != site / Window::kSlot) return 0;
    const auto taken = stubs_.find(stub);
    if (taken != stubs_.end() && taken->second != site) continue;
    const Address page = page_down(stub);
    if (!pages_.contains(page) &&
        real_call(SYS_mmap, static_cast<long>(page), kPage, PROT_NONE,
                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1) < 0)
      return 0;
    pages_.insert(page);
    stubs_[stub] = site;
    return stub;
  }
  return 0;
}

void CallSites::undo(Address at, std::string& copy) const {
  for (const auto& [stub, site] : stubs_) {
    if (site < at || site + 2 > at + copy.size()) continue;
    std::int32_t distance = 0;
    std::memcpy(&distance, pointer_to(site + 1), sizeof distance);
    if (copy[site - at] == '\xe9' && site + kJumpSize + distance == stub)
      copy.replace(site - at, 2, "\x0f\x05");
  }
}

void CallSites::forget(Address from, Address to) {
  stubs_.erase(stubs_.lower_bound(from), stubs_.lower_bound(to));
  pages_.erase(pages_.lower_bound(from), pages_.lower_bound(to));
}

}  // namespace quorate::sim::program
