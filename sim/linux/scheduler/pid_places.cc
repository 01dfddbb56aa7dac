#include "sim/linux/scheduler/pid_places.h"

#include <sys/mman.h>

#include <algorithm>

namespace quorate::sim::program {

namespace {

// Returns the byte that `place` has if it is part of an aligned int with that id.
char byte_of(int pid, std::uint64_t place) {
  return static_cast<char>(pid >> 8 * (place % sizeof pid));
}

// Adds the places of the id's bytes, counted from `origin`. Returns false if anything else differs.
// Each byte counts by itself, since reused memory may have only the rest of a copy.
bool add_places(std::string_view first, std::string_view second, std::uint64_t origin,
                std::vector<std::uint64_t>& to) {
  if (first == second) return true;
  for (std::size_t at = 0; at < first.size(); ++at) {
    if (first[at] == second[at]) continue;
    if (first[at] != byte_of(kTrialPids[0], at) || second[at] != byte_of(kTrialPids[1], at))
      return false;
    to.push_back(origin + at);
  }
  return true;
}

// Returns the bytes of the struct, with zeros for its padding.
std::string bytes_of_registers(const Registers& registers) {
  std::string bytes = as_string(registers);
  constexpr std::size_t kPaddingAt = sizeof(GeneralRegisters) + sizeof registers.fs;
  std::fill(bytes.begin() + kPaddingAt, bytes.end() - sizeof(VectorRegisters), '\0');
  return bytes;
}

}  // namespace

std::optional<ProcessContents> ProcessContents::of(const Space& space, const Registers& registers) {
  constexpr std::uint64_t kMostBytes = kGiB, kRedZone = 128;
  const std::string zeros(kPage, '\0');
  ProcessContents all{bytes_of_registers(registers), {}};
  std::string page = zeros;
  std::uint64_t bytes = 0;
  for (const auto& [at, region] : space.regions()) {
    if ((region.protection & PROT_WRITE) == 0) continue;
    if ((bytes += region.end - at) > kMostBytes) return {};
    // Functions that have returned may have left anything below the stack pointer.
    const bool is_stack =
        at == space.window().stack() && is_within(registers.rsp, 1, at + kRedZone, region.end);
    const Address live = is_stack ? registers.rsp - kRedZone : at;
    for (Address next = page_down(live); next < region.end; next += kPage) {
      if (!space.read(next, page)) return {};
      if (next < live) std::fill_n(page.begin(), live - next, '\0');
      if (page != zeros) all.pages.emplace(next, page);
    }
  }
  return all;
}

std::optional<PidPlaces> PidPlaces::between(const ProcessContents& first,
                                            const ProcessContents& second) {
  PidPlaces places;
  const auto differ_only_in_id = [&places](const auto& one, const auto& other) {
    return one.first == other.first &&
           add_places(one.second, other.second, one.first, places.in_memory_);
  };
  if (!add_places(first.registers, second.registers, 0, places.in_registers_) ||
      !std::ranges::equal(first.pages, second.pages, differ_only_in_id))
    return {};
  return places;
}

void PidPlaces::fill(int pid, const Space& space, Registers& registers) const {
  for (const std::uint64_t offset : in_registers_)
    reinterpret_cast<char*>(&registers)[offset] = byte_of(pid, offset);
  for (const Address at : in_memory_) space.write(at, as_string(byte_of(pid, at)));
}

}  // namespace quorate::sim::program
