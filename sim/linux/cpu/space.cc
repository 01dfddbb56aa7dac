#include "sim/linux/cpu/space.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/digest.h"
#include "sim/linux/cpu/copied_code.h"
#include "sim/linux/cpu/idle_pass.h"
#include "sim/linux/cpu/low_memory.h"
#include "sim/linux/cpu/memory_use.h"
#include "sim/linux/cpu/processor.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kLargestFarReserve = 512 * kGiB;

// What a window of this process holds from space to space. An image mostly finds its mappings and
// patches there, and only has to copy the pages that can be written.
struct Leftover {
  Regions regions;
  CallSites call_sites;
  unsigned restores = 0;
  Space* user = nullptr;  // while there is one, it has the regions and the call sites
};

Leftover& leftover_in(Window window) {
  static std::vector<Leftover> all(Window::kCount);
  return all[window.number];
}

LowMemory low_memory;

std::uint64_t next_version() {
  static std::uint64_t last = 0;
  return ++last;
}

// Two images of one program then find each other's code and relocations in their window.
constexpr std::uint64_t kByContents = std::uint64_t{1} << 63;
std::uint64_t version_by_contents(const Region& region, std::uint64_t digest_of_changes) {
  Digest digest;
  for (const std::uint64_t number :
       {region.end, region.offset, std::uint64_t(region.protection), digest_of_changes,
        std::uint64_t{region.is_pristine}, std::uint64_t{region.traps != nullptr}})
    digest.add(number);
  digest.add(as_bytes(region.path));
  return digest.value() | kByContents;
}

void renew_version(Address at, Region& region) {
  region.version = region.is_pristine && !region.has_switch_points ? version_by_contents(region, at)
                                                                   : next_version();
}

bool is_writable(const Region& region) { return (region.protection & PROT_WRITE) != 0; }

// Whether a region may take much memory, although no image can take it over. A sweep uses about a
// hundred windows, and each would keep the heap of its last process.
bool is_dead_weight(Address at, const Region& region) {
  constexpr std::uint64_t kLeastSize = 2 << 20;
  return at >= kLowEnd && region.end - at >= kLeastSize && region.path.empty() &&
         is_writable(region) && !region.is_borrowed && region.version < kByContents;
}

// Far regions are neither in low memory nor in a window. Several spaces can have theirs in this
// process as long as they do not overlap, where a call costs a twentieth of one in a helper.
std::set<unsigned> windows_with_far_regions;

bool is_far(Address at) { return at >= kLowEnd && !touches_windows(at, 1); }

// An image would take too long to look through a sanitizer's shadow memory.
bool can_be_far(Address at, const Region& region) {
  const std::uint64_t size = region.end - at;
  return !touches_windows(at, size) && region.shared == 0 &&
         size <= (region.protection == PROT_NONE ? kLargestFarReserve : 4 * kGiB);
}

void drop_far_leftovers(Window window, Address from, Address to) {
  std::erase_if(leftover_in(window).regions, [&](const auto& one) {
    const auto& [at, region] = one;
    return is_far(at) && at < to && region.end > from &&
           RealMemory().call(SYS_munmap, at, region.end - at) == 0;
  });
}

void advise_far_regions(int advice, const Space* except) {
  for (const unsigned number : windows_with_far_regions) {
    const Leftover& there = leftover_in({number});
    if (there.user == except) continue;
    for (const auto& [at, region] : there.user != nullptr ? there.user->regions() : there.regions)
      if (is_far(at)) RealMemory().call(SYS_madvise, at, region.end - at, advice);
  }
}

}  // namespace

void list_code_in(const Regions& regions, std::set<std::string>& to) {
  for (const auto& [at, region] : regions)
    if ((region.protection & PROT_EXEC) != 0 && region.shared == 0 && !region.path.empty())
      to.insert(region.path);
}

Space::Space(Window window, Mechanics mechanics)
    : heap_end(window.heap()), window_(window), mechanics_(mechanics) {
  if (mechanics.shares_process) {
    low_memory.send_home(window);
    drop_far_leftovers(window, 0, UINT64_MAX);
    leftover_in(window) = {};
    leftover_in(window).user = this;
  } else {
    memory_ = fork_memory();
  }
  memory_.call(SYS_munmap, window.begin(), Window::kSize);
}

Space::Space(const Image& image, Mechanics mechanics)
    : heap_end(image.heap_end), window_(image.window), mechanics_(mechanics) {
  if (image.parked.is_here()) {
    restore(image);
    leftover_in(window_).user = this;
  } else {
    memory_ = image.parked.fork(window_, true);
    regions_ = image.regions;
  }
}

Space::Space(const Space& other, RealMemory memory)
    : heap_end(other.heap_end),
      has_new_code(other.has_new_code),
      window_(other.window_),
      mechanics_(other.mechanics_),
      memory_(std::move(memory)),
      regions_(other.regions_),
      call_sites_(other.call_sites_),
      switch_points_(other.switch_points_),
      has_had_switch_points_(other.has_had_switch_points_) {}

Space::~Space() {
  if (!memory_.is_here()) return;
  loop_traps_.clear(memory_);
  std::erase_if(regions_, [this](const auto& one) {
    const auto& [at, region] = one;
    return is_dead_weight(at, region) && memory_.call(SYS_munmap, at, region.end - at) == 0;
  });
  leftover_in(window_).user = nullptr;
  leftover_in(window_).regions = std::move(regions_);
  leftover_in(window_).call_sites = std::move(call_sites_);
}

bool Space::is_pristine(Address at) const {
  const auto region = region_at(at);
  return region != regions_.end() && region->second.is_pristine;
}

LoopTraps& Space::traps_for(std::span<const Address> loops) const {
  if (!has_low() || !memory_.is_here()) return loop_traps_;
  const auto is_shared = [this](Address at) { return at < kLowEnd && is_pristine(at); };
  const bool are_shared = !loops.empty() && std::ranges::all_of(loops, is_shared);
  (are_shared ? loop_traps_ : low_memory.loop_traps).clear(memory_);
  return are_shared ? low_memory.loop_traps : loop_traps_;
}

RealMemory Space::fork_memory() const {
  clear_loop_traps();
  if (!memory_.is_here()) return memory_.fork(window_, has_low());
  if (has_low()) low_memory.bring(window_, regions_);
  advise_far_regions(MADV_DONTFORK, this);
  RealMemory copy = memory_.fork(window_, has_low());
  advise_far_regions(MADV_DOFORK, this);
  return copy;
}

void Space::move_to_helper() {
  memory_ = fork_memory();
  leftover_in(window_) = {regions_, call_sites_};
}

// Any other space that has some of those addresses leaves this process.
void Space::claim_far(Address at, Address end) const {
  windows_with_far_regions.insert(window_.number);
  for (const unsigned number : windows_with_far_regions) {
    if (number == window_.number) continue;
    Space* const other = leftover_in({number}).user;
    if (other != nullptr && !other->is_free(at, end - at)) other->move_to_helper();
    drop_far_leftovers({number}, at, end);
  }
}

// A fork of this process must go through the mappings of all programs. So a parent that does little
// but fork moves to a helper, which saves 7 % of a sweep of PostgreSQL.
std::unique_ptr<Space> Space::fork() {
  constexpr std::uint64_t kFewSlices = 32, kManyHelpers = 8;
  if (std::exchange(slices_since_fork_, 0) < kFewSlices && memory_.is_here() &&
      RealMemory::helpers() >= kManyHelpers)
    move_to_helper();
  return std::unique_ptr<Space>(new Space(*this, fork_memory()));
}

Stop Space::run(Registers& registers, ClockReadings& clock, std::uint64_t most_bytes,
                std::span<const Address> loops) {
  if (has_low() && memory_.is_here()) low_memory.bring(window_, regions_);
  ++slices_since_fork_;
  Stop stop;
  LoopTraps& traps = traps_for(loops);
  if (loops.empty()) traps.clear(memory_);
  if (loops.empty()) stop = memory_.run(registers, clock, kTicksBeforeLoops);
  if (!loops.empty() || stop.kind == Stop::Kind::interrupted)
    stop = run_watching_loops(memory_, regions_, registers, clock, loops, traps, [&] {
      return MemoryUse::is_due() &&
             MemoryUse::exceeds(std::array<const Space*, 1>{this}, most_bytes);
    });
  for (const Address at : loops)  // other code may be shared with another space, or be rewritten
    if (!is_pristine(at) || (at < kLowEnd && memory_.is_here())) loop_traps_.clear(memory_);
  if (stop.was_trapped && mechanics_.patches_calls) patch_call(registers);
  if (stop.kind == Stop::Kind::fault && stop.signal == SIGSEGV && stop.code == SEGV_ACCERR &&
      region_at(stop.address) == regions_.end())
    stop.code = SEGV_MAPERR;  // it has hit a page of the simulator's
  if (stop.kind == Stop::Kind::fault && stop.signal == SIGSEGV && stop.code == SI_KERNEL &&
      !take_trap(registers.rip, stop))
    return run(registers, clock, most_bytes, loops);
  return stop;
}

std::optional<Stop> Space::follow(Registers& registers, ClockReadings& clock,
                                  std::span<const Address> loops, IdlePass& pass) {
  if (has_low() && memory_.is_here()) low_memory.bring(window_, regions_);
  clear_loop_traps();
  while (pass.add_instruction(*this, registers)) {
    const Stop stop = memory_.run(registers, clock, kOneInstruction);
    if (stop.kind != Stop::Kind::interrupted) return stop;
    if (std::ranges::contains(loops, registers.rip)) return Stop{.kind = Stop::Kind::loops};
  }
  return {};
}

void Space::patch_call(const Registers& registers) {
  constexpr int kTrapsOfShortLife = 100;  // a patch in a helper costs as much as ten
  if (!memory_.is_here() && traps_ < kTrapsOfShortLife && ++traps_ > 0) return;
  // A patch in low memory costs several traps, and most sites of a short test are used once or
  // twice. To wait saves a tenth of the time of a small test in Go.
  constexpr int kTrapsBeforeLowPatch = 4;
  const Address site = registers.rip - 2;
  if (site < kLowEnd && ++low_traps_[site] < kTrapsBeforeLowPatch) return;
  clear_loop_traps();
  const auto code = region_at(site);
  if (code != regions_.end() && code->second.is_pristine &&
      (site < kLowEnd || is_within(site, 2, window_.begin(), window_.mappings())))
    call_sites_.patch(memory_, {code->first, code->second.end}, site, registers.rax);
}

// ---- switch points

// To write the points through /proc instead would take a quarter of a sweep of Go's tests.
void Space::unprotect(Address at, const Region& code) {
  need(memory_.call(SYS_mprotect, to_change(at), code.end - at, code.protection | PROT_WRITE),
       "unprotect");
}

// The region gets a version of its own, so no other space and no later run takes it over.
void Space::set_switch_point(Address at, char first_byte) {
  auto& [begin, code] = *std::prev(regions_.upper_bound(at));
  if (!std::exchange(code.has_switch_points, true)) {
    unprotect(begin, code);
    renew_version(begin, code);
  }
  has_had_switch_points_ = true;
  switch_points_[at].first_byte = first_byte;
  toggle_switch_point(at, true);
}

bool Space::toggle_switch_point(Address at, bool is_set) {
  const auto point = switch_points_.find(at);
  if (point == switch_points_.end() || std::exchange(point->second.is_set, is_set) == is_set)
    return false;
  clear_loop_traps();
  memory_.write(to_copy(at, 1), {is_set ? kTrap.data() : &point->second.first_byte, 1});
  return true;
}

void Space::remove_switch_points() {
  for (auto& [at, code] : regions_) {
    if (!std::exchange(code.has_switch_points, false)) continue;
    map_really(at, code, code.protection);
    renew_version(at, code);
  }
}

bool Space::take_trap(Address at, Stop& stop) {
  if (toggle_switch_point(at, false)) {
    ++switch_points_[at].stops;
    stop.kind = Stop::Kind::switch_point;
  } else if (char byte = 0; has_had_switch_points_ && read(at, {&byte, 1}) && byte == kTrap[0] &&
                            region_at(at)->second.traps == nullptr) {
    return !repair_copy(at);
  }
  return true;
}

// False: the trap is the program's own.
bool Space::repair_copy(Address trap) {
  constexpr std::uint64_t kReach = 2 << 20;  // to either side; V8 copies a little less than that
  auto& [begin, region] = *std::prev(regions_.upper_bound(trap));
  const Address from = trap - std::min(trap - begin, kReach);
  std::string bytes(std::min(region.end, trap + kReach) - from, '\0');
  const bool is_private = region.shared == 0 && region.path.empty();
  const std::optional<CopiedCode> copy =
      is_private && read(from, bytes) ? find_original(regions_, bytes, trap - from) : std::nullopt;
  if (!copy) throw CannotRun("a program runs a copy of its own code; test it without `preemption`");
  if (copy->original[trap - from - copy->at] == kTrap[0]) return false;
  clear_loop_traps();
  memory_.files().write(to_copy(from + copy->at, copy->original.size()), copy->original);
  renew_version(begin, region);
  return true;
}

void Space::forget_switch_points(Address from, Address to) {
  switch_points_.erase(switch_points_.lower_bound(from), switch_points_.lower_bound(to));
}

// ---- access

Regions::const_iterator Space::region_at(Address at) const {
  const auto next = regions_.upper_bound(at);
  return next != regions_.begin() && at < std::prev(next)->second.end ? std::prev(next)
                                                                      : regions_.end();
}

bool Space::is_free(Address at, std::uint64_t size) const {
  const auto next = regions_.lower_bound(at + size);
  return next == regions_.begin() || std::prev(next)->second.end <= at;
}

bool Space::has_strayed() const {
  return !is_free(kLowEnd, window_.begin() - kLowEnd) || !is_free(window_.end(), ~window_.end());
}

bool Space::allows(Address at, std::uint64_t size, int protection) const {
  if (size == 0) return true;
  if (at + size < at) return false;
  const Address end = at + size;
  Recent& recent = recent_[(at >> 20) * 0x9e37'79b9'7f4a'7c15 >> 60];
  if (is_within(at, size, recent.at, recent.end))
    return (recent.protection & protection) == protection;
  for (auto one = region_at(at); one != regions_.end() && one->first <= at; ++one) {
    recent = {one->first, one->second.end, one->second.protection};
    if ((one->second.protection & protection) != protection) return false;
    at = one->second.end;
    if (at >= end) return true;
  }
  return false;
}

Address Space::to_change(Address at) const {
  recent_ = {};
  reserve_ = {};
  loop_traps_.clear(memory_);
  if (at >= kLowEnd || !memory_.is_here()) return at;
  low_memory.send_home(window_);
  return window_.home_of(at);
}

Address Space::to_copy(Address at, std::uint64_t size) const {
  return at >= kLowEnd || !memory_.is_here() ? at : low_memory.reach(window_, at, size);
}

bool Space::read(Address from, std::span<char> to) const {
  // Shared code has its breakpoints only in the copy that happens to be in place.
  if (from < kLowEnd && allows(from, 1, PROT_EXEC)) clear_loop_traps();
  return to.empty() ||
         (allows(from, to.size(), PROT_READ) && memory_.read(to_copy(from, to.size()), to));
}

bool Space::write(Address to, std::span<const char> from) const {
  return from.empty() ||
         (allows(to, from.size(), PROT_WRITE) && memory_.write(to_copy(to, from.size()), from));
}

// ---- changes

Address Space::find_room(std::uint64_t size, bool is_library) const {
  if (is_library && size <= kGiB)
    for (Address slot = window_.begin(); slot < window_.mappings(); slot += Window::kSlot)
      if (is_free(slot, Window::kSlot)) return slot + Window::kSlot / 2;
  const Address in_window = first_fit(window_.first_mapping(), window_.heap(), size);
  if (in_window != 0) return in_window;
  // Nodes that run one program then mostly get different addresses.
  constexpr Address kVast = 0x1100'0000'0000, kPlaces = 29;
  const Address apart =
      first_fit(kVast + window_.number % kPlaces * kLargestFarReserve, Window::kFirst, size);
  return apart != 0 ? apart : first_fit(kVast, Window::kFirst, size);
}

Address Space::first_fit(Address from, Address end, std::uint64_t size) const {
  if (const auto there = region_at(from); there != regions_.end()) from = there->second.end;
  for (auto next = regions_.lower_bound(from); next != regions_.end(); ++next) {
    if (next->first - from >= size) break;
    from = next->second.end;
  }
  return from <= end && size <= end - from ? from : 0;
}

void Space::map_really(Address at, const Region& region, int protection) {
  const std::uint64_t size = region.end - at;
  const Address real = to_change(at);
  call_sites_.forget(at, region.end);
  forget_switch_points(at, region.end);
  const int flags = (region.shared != 0 ? MAP_SHARED : MAP_PRIVATE) |
                    (window_.holds(at, size) || at < kLowEnd ? MAP_FIXED : MAP_FIXED_NOREPLACE);
  need(memory_.map(real, size, protection, flags, region.path, region.offset), "map");
  if (region.traps == nullptr) return;
  ProcessFiles files = memory_.files();
  for (auto trap = region.traps->lower_bound(region.offset);
       trap != region.traps->end() && trap->first + kTrap.size() <= region.offset + size; ++trap)
    files.write(real + (trap->first - region.offset), kTrap);
}

void Space::map(Address at, Region region) {
  constexpr std::uint64_t kLeastHeap = 4 << 20;
  const std::uint64_t size = region.end - at;
  const bool commits_heap = size >= kLeastHeap && region.path.empty() && is_writable(region) &&
                            !is_free(at, size) && !allows(at, size, PROT_READ);
  if (window_.holds(at, size) || at < kLowEnd) {
    split_at(at);
    split_at(region.end);
    regions_.erase(regions_.lower_bound(at), regions_.lower_bound(region.end));
  } else {
    if (memory_.is_here() && !can_be_far(at, region)) move_to_helper();
    if (memory_.is_here()) claim_far(at, region.end);
    unmap(at, size);
  }
  if (is_writable(region)) region.protection |= PROT_READ;  // as on x86
  region.is_pristine = !region.path.empty() && region.shared == 0 && !is_writable(region);
  region.is_borrowed = region.has_switch_points = false;
  has_new_code = has_new_code || region.traps != nullptr;
  const bool is_reserve = region.protection == PROT_NONE && region.path.empty() &&
                          region.shared == 0 &&
                          is_within(at, size, window_.mappings(), window_.end());
  if (!is_reserve || reserve_ != std::pair(at, size)) map_really(at, region, region.protection);
  if (is_reserve) reserve_ = {at, size};
  // As Go and the JVM do in what they have reserved. Large pages spare them most of their faults.
  if (commits_heap) memory_.call(SYS_madvise, to_change(at), size, MADV_HUGEPAGE);
  renew_version(at, region);
  regions_[at] = std::move(region);
}

void Space::map_shared_again() {
  for (const auto& [at, region] : regions_)
    if (region.shared != 0) map_really(at, region, region.protection);
}

void Space::split_at(Address at) {
  const auto found = region_at(at);
  if (found == regions_.end() || found->first == at) return;
  to_change(at);
  Region& lower = regions_[found->first];
  Region upper = lower;
  upper.offset += at - found->first;
  lower.end = at;
  renew_version(at, upper);
  renew_version(found->first, lower);
  regions_[at] = std::move(upper);
}

void Space::unmap(Address at, std::uint64_t size) {
  if (reserve_ == std::pair(at, size)) {
    regions_.erase(at);
    recent_ = {};
    return;
  }
  forget_switch_points(at, at + size);
  split_at(at);
  split_at(at + size);
  for (auto one = regions_.lower_bound(at); one != regions_.end() && one->first < at + size;) {
    need(memory_.call(SYS_munmap, to_change(one->first), one->second.end - one->first), "unmap");
    one = regions_.erase(one);
  }
}

// Their stubs are in no image, and their jumps do not work at another address.
void Space::give_up_patches(Address at, Region& region) {
  if (!region.is_pristine) return;
  if (std::exchange(region.has_switch_points, false) ||
      (at < window_.mappings() && (at < kLowEnd || at >= window_.begin())))
    map_really(at, region, region.protection);
  region.is_pristine = false;
}

void Space::protect(Address at, std::uint64_t size, int protection) {
  if ((protection & PROT_WRITE) != 0) protection |= PROT_READ;
  split_at(at);
  split_at(at + size);
  for (auto one = regions_.find(at); one != regions_.end() && one->first < at + size; ++one) {
    if ((protection & PROT_WRITE) != 0) give_up_patches(one->first, one->second);
    one->second.protection = protection;
    renew_version(one->first, one->second);
  }
  need(memory_.call(SYS_mprotect, to_change(at), size, protection), "protect");
  for (auto one = regions_.find(at); one != regions_.end() && one->first < at + size; ++one)
    if (one->second.has_switch_points) unprotect(one->first, one->second);
}

void Space::discard(Address at, std::uint64_t size) {
  for (const Address end = at + size; at < end;) {
    const auto found = regions_.find(region_at(at)->first);
    Region& region = found->second;
    const Address to = std::min(end, region.end);
    if (region.is_borrowed) {
      map(at, {.end = to, .protection = region.protection});
    } else if (!region.is_pristine) {
      need(memory_.call(SYS_madvise, to_change(at), to - at, MADV_DONTNEED), "discard");
      if (!is_writable(region)) renew_version(found->first, region);
    }
    at = to;
  }
}

void Space::move(Address from, std::uint64_t size, Address to) {
  map(to, {.end = to + size, .protection = PROT_NONE});  // makes sure that the place is ours
  regions_.erase(to);
  split_at(from);
  split_at(from + size);
  for (Address at = from; at < from + size;) {
    Region region = std::move(regions_.extract(at).mapped());
    const std::uint64_t length = region.end - at;
    const Address place = to + (at - from);
    give_up_patches(at, region);
    memory_.move(to_change(at), length, to_change(place));
    at = std::exchange(region.end, place + length);
    renew_version(place, region);
    regions_[place] = std::move(region);
  }
}

// ---- images

Image Space::image(bool lends) const {
  constexpr std::uint64_t kLeastLent = 32 * kPage;
  Image image{window_, regions_, heap_end, {}, {}};
  if (!memory_.is_here()) {
    image.parked = fork_memory();
    return image;
  }
  image.saved = SavedPages(regions_, [this](Address at) { return to_change(at); });
  for (auto& [at, region] : image.regions) {
    region.is_borrowed = lends && at >= kLowEnd && region.path.empty() && is_writable(region) &&
                         image.saved.size_of(at) >= kLeastLent;
    if (region.is_borrowed)
      region.version = next_version();
    else if (region.shared == 0 && region.version < kByContents)
      region.version =
          version_by_contents(region, is_writable(region) ? 0 : image.saved.digest_of(at));
  }
  return image;
}

void Space::restore(const Image& image) {
  constexpr unsigned kRestoresPerTrim = 32;  // or what one run has written would cost all others
  for (const auto& [at, region] : image.regions)
    if (is_far(at)) claim_far(at, region.end);
  Leftover& leftover = leftover_in(window_);
  const bool trims = ++leftover.restores % kRestoresPerTrim == 0;
  low_memory.send_home(window_);
  regions_ = std::move(leftover.regions);
  call_sites_ = std::move(leftover.call_sites);
  std::erase_if(regions_, [&](const auto& one) {
    const auto& [at, region] = one;
    const auto wanted = image.regions.find(at);
    const bool stays = wanted != image.regions.end() && wanted->second.version == region.version &&
                       region.shared == 0 && !(region.is_borrowed && trims);
    if (!stays) memory_.call(SYS_munmap, to_change(at), region.end - at);
    return !stays;
  });
  ProcessFiles files = memory_.files();
  for (const auto& [at, region] : image.regions) {
    const Address real = to_change(at), end = real + (region.end - at);
    if (regions_.try_emplace(at, region).second)
      restore_region(at, region, image.saved);
    else if (region.is_borrowed)
      image.saved.put_back(at, {real, end}, files);
    else if (is_writable(region))
      image.saved.refill(at, {real, end});
  }
}

// Of one that is not mapped.
void Space::restore_region(Address at, const Region& region, const SavedPages& saved) {
  if (region.is_borrowed) {
    map_really(at, region, region.protection);
    return saved.lend(at, region.protection);
  }
  const int filling = saved.size_of(at) == 0 ? region.protection : PROT_READ | PROT_WRITE;
  map_really(at, region, filling);
  saved.fill(at, to_change(at), region.path.empty());
  if (filling != region.protection)
    need(memory_.call(SYS_mprotect, to_change(at), region.end - at, region.protection), "protect");
}

}  // namespace quorate::sim::program
