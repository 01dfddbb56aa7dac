#include "sim/linux/cpu/low_memory.h"

#include <sys/mman.h>

#include "sim/linux/cpu/real_memory.h"

namespace quorate::sim::program {

void LowMemory::swap_in(Window window, const Regions& regions) {
  const RealMemory here;
  current_ = Window::kCount;
  for (auto one = regions.begin(); one != regions.end() && one->first < kLowEnd; ++one) {
    const auto& [at, region] = *one;
    auto place = first_after(at);
    if (place != places_.end() && place->first == at &&
        (place->second.owner.number == window.number || place->second.version == region.version))
      continue;
    while (place != places_.end() && place->first < region.end) place = evict(place);
    const Address home = window.home_of(at), size = region.end - at;
    here.move(home, size, at);
    places_[at] = {region.end, window, region.is_pristine ? region.version : 0};
    // Linux keeps the page tables of a hole that has neighbours. That halves the time of a move.
    if (guarded_.insert(home).second)
      for (const Address guard : {home - kPage, home + size, region.end})
        here.map(guard, kPage, PROT_NONE, MAP_PRIVATE | MAP_FIXED_NOREPLACE, "", 0);
  }
  current_ = window.number;
}

LowMemory::Places::iterator LowMemory::first_after(Address at) {
  const auto next = places_.upper_bound(at);
  return next != places_.begin() && std::prev(next)->second.end > at ? std::prev(next) : next;
}

LowMemory::Places::iterator LowMemory::evict(Places::iterator place) {
  const auto& [at, placed] = *place;
  if (placed.version != 0) loop_traps.clear(RealMemory());
  RealMemory().move(at, placed.end - at, placed.owner.home_of(at));
  return places_.erase(place);
}

void LowMemory::send_home(Window window) {
  current_ = Window::kCount;
  guarded_.erase(guarded_.lower_bound(window.home_of(0)),
                 guarded_.lower_bound(window.home_of(kLowEnd)));
  for (auto place = places_.begin(); place != places_.end();)
    place = place->second.owner.number == window.number ? evict(place) : std::next(place);
}

Address LowMemory::reach(Window window, Address at, std::uint64_t size) {
  for (auto place = first_after(at); place != places_.end() && place->first < at + size; ++place) {
    if (place->second.owner.number != window.number) continue;
    if (place->first <= at && at + size <= place->second.end) return at;
    send_home(window);
    break;
  }
  return window.home_of(at);
}

}  // namespace quorate::sim::program
