#include "sim/store/bench.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <new>
#include <numeric>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/crc32.h"
#include "core/log/record_codec.h"
#include "sim/harness/world/event_queue.h"
#include "sim/store/bench_replica.h"
#include "sim/store/each_core.h"
#include "sim/store/general_swarm.h"
#include "sim/store/store_runner.h"
#include "sim/support/workers/kept_memory.h"

namespace {

std::uint64_t allocations = 0;

void* counted_malloc(std::size_t size) {
  ++allocations;
  return std::malloc(size == 0 ? 1 : size);
}

void* counted_new(std::size_t size) {
  if (void* memory = counted_malloc(size)) return memory;
  throw std::bad_alloc();
}

}  // namespace

// Every allocation of the process is counted, so that a run's can be told. The cost is one
// increment. All forms stand here: a library's own would not fit the delete (std::stable_sort asks
// for memory with nothrow).
void* operator new(std::size_t size) { return counted_new(size); }
void* operator new[](std::size_t size) { return counted_new(size); }
void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  return counted_malloc(size);
}
void* operator new[](std::size_t size, const std::nothrow_t&) noexcept {
  return counted_malloc(size);
}
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete[](void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, std::size_t) noexcept { std::free(memory); }
void operator delete[](void* memory, std::size_t) noexcept { std::free(memory); }
void operator delete(void* memory, const std::nothrow_t&) noexcept { std::free(memory); }
void operator delete[](void* memory, const std::nothrow_t&) noexcept { std::free(memory); }

namespace quorate::sim {

namespace {

using Clock = std::chrono::steady_clock;

double us_since(Clock::time_point began) {
  return std::chrono::duration<double, std::micro>(Clock::now() - began).count();
}

// What a work takes that is played again and again: of each of its pieces the least time, added up.
// Every round does the same, so whatever a piece took longer than another time was not its work but
// the machine's.
class LeastTimes {
 public:
  void begin_round() {
    cores_.go_on();
    piece_ = 0;
    began_ = Clock::now();
  }
  void end_piece() {
    const double us = us_since(began_);
    if (piece_ == least_.size()) least_.push_back(us);
    least_[piece_] = std::min(least_[piece_], us);
    ++piece_;
    began_ = Clock::now();
  }
  double us() const { return std::accumulate(least_.begin(), least_.end(), 0.0); }

 private:
  EachCore cores_;
  std::vector<double> least_;
  std::size_t piece_ = 0;
  Clock::time_point began_;
};

constexpr std::uint64_t kPiece = 2'000;  // happenings: about half a millisecond

constexpr std::uint64_t kSeed = 2;  // of a calm run

constexpr std::size_t kRecord = 128;  // bytes, about a record with a value of 64

// One leader, two followers, one write at a time, nothing goes wrong.
Scenario calm(std::int64_t writes) {
  Scenario scenario;
  scenario.file = "bench";
  scenario.about = "One leader, two followers, one client, one write at a time.";
  scenario.workload.writes = {writes, writes};
  scenario.workload.keys = {8, 8};
  scenario.workload.value_bytes = {64, 64};
  return scenario;
}

// The same size, 50 writes, in the general swarm's worlds, with its faults of every kind thinned
// out to so many of a hundred.
Scenario stormy(const Scenario& swarm, std::int64_t percent) {
  Scenario scenario = swarm;
  scenario.file = "bench";
  scenario.cluster = ClusterSpec();
  scenario.workload = calm(50).workload;
  for (RandomFault& fault : scenario.random_faults.faults)
    fault.chance_percent = fault.chance_percent * percent / 100;
  return scenario;
}

// What a write costs at the least: as many happenings pushed and popped as a run has, with a copy
// of a few hundred bytes and a CRC over a record for each.
double floor_us(double happenings_per_write, const BenchEffort& effort) {
  const auto pieces = static_cast<std::uint64_t>(
      std::ceil(happenings_per_write * static_cast<double>(effort.writes) / kPiece));
  EventQueue queue;
  std::array<Byte, 256> from{};
  std::array<Byte, 256> to{};
  for (std::size_t i = 0; i < from.size(); ++i) from[i] = static_cast<Byte>(i * 7);
  for (int i = 0; i < 12; ++i) queue.push(Time(i * 100), EventKind::arrival, 0);
  std::uint64_t sum = 0;
  LeastTimes times;
  for (int round = 0; round < effort.rounds; ++round) {
    times.begin_round();
    for (std::uint64_t i = 0; i < pieces * kPiece; ++i) {
      const Event event = queue.pop();
      std::memcpy(to.data(), from.data(), to.size());
      to[i % to.size()] ^= static_cast<Byte>(event.at.us());
      sum += crc32(ByteSpan(to).first(kRecord));
      queue.push(event.at + microseconds(100 + static_cast<std::int64_t>(sum % 512)),
                 EventKind::arrival, 0);
      if ((i + 1) % kPiece == 0) times.end_piece();
    }
  }
  QUORATE_CHECK(sum != 1, "the floor's work is looked at, so that it is done");
  return times.us() / static_cast<double>(pieces * kPiece) * happenings_per_write;
}

// Three nodes that elect their leader, one client with a session that asks whoever leads, or any
// node, which may have to pass on what it is asked; its history is judged at the end.
enum class Asks { leader, any };

Scenario elected(Scenario scenario, Asks asks) {
  scenario.elects = true;
  scenario.workload.asks_leader_percent = asks == Asks::leader ? 100 : 0;
  return scenario;
}

// The cluster is set up as usual. Most faults strike while a leader is looked for; of the others
// some come amid the writes, and some behind them.
Scenario elected_storm() {
  Scenario scenario = stormy(elected_swarm(ElectionRule::most_up_to_date), 40);
  scenario.random_faults.window_ms = {100, 600};
  return elected(scenario, Asks::leader);
}

struct WriteCost {
  double us = 0;
  double allocations = 0;
  double happenings = 0;
};

// What a run of that scenario takes at the least, and what came of it.
std::pair<double, RunResult> timed(Runner& runner, const Scenario& scenario, int rounds) {
  LeastTimes times;
  for (int round = 0; round < rounds; ++round) {
    times.begin_round();
    for (bool goes_on = runner.begin(scenario, kSeed); goes_on; times.end_piece())
      goes_on = runner.advance(kPiece);
    runner.end();
    times.end_piece();
  }
  const RunResult outcome = runner.result();
  QUORATE_CHECK(!outcome.violated(), "a calm run is sound");
  return {times.us(), outcome};
}

WriteCost cost_of_a_write(const NodeKind& kind, const Scenario& few, const Scenario& many,
                          int rounds) {
  Runner runner(kind);
  const auto allocated_by = [&runner](const Scenario& scenario) {
    const std::uint64_t before = allocations;
    runner.run(scenario, kSeed);
    return static_cast<double>(allocations - before);
  };
  const auto [long_us, long_run] = timed(runner, many, rounds);
  const auto [short_us, short_run] = timed(runner, few, rounds);
  // The start of a cluster is no part of a write: take the difference.
  const auto writes = static_cast<double>(long_run.answers.ok - short_run.answers.ok);
  return {(long_us - short_us) / writes, (allocated_by(many) - allocated_by(few)) / writes,
          static_cast<double>(long_run.happenings - short_run.happenings) / writes};
}

void measure_writes(reports::BenchResult& result, const BenchEffort& effort) {
  constexpr std::int64_t kFew = 100;
  const std::int64_t many = effort.writes + kFew;
  // Such a run is over in milliseconds, and what disturbs a machine lasts longer.
  const int rounds = effort.rounds * 10;
  const StoreKind store;
  const WriteCost cost = cost_of_a_write(store, calm(kFew), calm(many), rounds);
  result.us_per_committed_write = cost.us;
  result.allocations_per_committed_write = cost.allocations;
  result.happenings_per_committed_write = cost.happenings;
  result.writes = static_cast<std::uint64_t>(effort.writes);
  const auto elected_cost = [&](Asks asks) {
    return cost_of_a_write(store, elected(calm(kFew), asks), elected(calm(many), asks), rounds);
  };
  const WriteCost direct = elected_cost(Asks::leader);
  const WriteCost forwarded = elected_cost(Asks::any);
  QUORATE_CHECK(forwarded.happenings > direct.happenings + 2,
                "with the bench's seed, the node that is asked by chance is a follower");
  result.elected_us_per_committed_write = direct.us;
  result.forwarded_us_per_committed_write = forwarded.us;
  const WriteCost replica = cost_of_a_write(*bench_replica_kind(), elected(calm(kFew), Asks::any),
                                            elected(calm(many), Asks::any), rounds);
  result.replica_us_per_committed_write = replica.us;
  result.replica_floor_us_per_committed_write = floor_us(replica.happenings, effort);
}

// Seeds a second, and faults a seed.
std::pair<double, double> seeds_of(const Scenario& scenario, const BenchEffort& effort) {
  StoreRunner runner;
  LeastTimes times;
  std::uint64_t struck = 0;
  for (int round = 0; round < effort.rounds; ++round) {
    struck = 0;
    times.begin_round();
    for (std::uint64_t seed = 0; seed < effort.seeds; ++seed) {
      struck += runner.run(scenario, seed, sound_rules()).faults;
      times.end_piece();
    }
  }
  const auto seeds = static_cast<double>(effort.seeds);
  return {seeds / (times.us() / 1e6), static_cast<double>(struck) / seeds};
}

void measure_seeds(reports::BenchResult& result, const BenchEffort& effort) {
  std::tie(result.seeds_per_second_per_core, result.faults_per_seed) =
      seeds_of(stormy(general_swarm(), 60), effort);
  std::tie(result.elected_seeds_per_second_per_core, result.elected_faults_per_seed) =
      seeds_of(elected_storm(), effort);
  result.seeds = effort.seeds;
}

void measure_snapshot(reports::BenchResult& result) {
  constexpr int kCopies = 200;
  const Scenario scenario = calm(50);
  StoreRunner runner;
  runner.run(scenario, 1, sound_rules());
  std::uint64_t sum = 0;
  const Clock::time_point began = Clock::now();
  for (int i = 0; i < kCopies; ++i) {
    const World copy = runner.world();
    sum += copy.happenings();
  }
  QUORATE_CHECK(sum > 0, "the copies are looked at");
  result.snapshot_us = us_since(began) / kCopies;
}

void measure_crc(reports::BenchResult& result) {
  constexpr int kTimes = 1'000'000;
  std::array<Byte, kRecord> record{};
  std::uint64_t sum = 0;
  const Clock::time_point began = Clock::now();
  for (int i = 0; i < kTimes; ++i) {
    record[static_cast<std::size_t>(i) % kRecord] ^= static_cast<Byte>(sum);
    sum += crc32(record);
  }
  QUORATE_CHECK(sum != 1, "the CRCs are looked at");
  result.crc_ns_per_record = us_since(began) * 1000 / kTimes;
  result.record_bytes = kRecord;
}

}  // namespace

reports::BenchResult bench(const BenchEffort& effort) {
  keep_freed_memory();
  reports::BenchResult result;
  measure_writes(result, effort);
  result.floor_us_per_committed_write = floor_us(result.happenings_per_committed_write, effort);
  result.ratio_to_floor = result.us_per_committed_write / result.floor_us_per_committed_write;
  measure_seeds(result, effort);
  measure_snapshot(result);
  measure_crc(result);
  return result;
}

}  // namespace quorate::sim
