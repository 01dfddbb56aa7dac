#include "sim/program/swarms.h"

#include <algorithm>

#include "sim/json/json_text.h"

namespace quorate::sim::program {

namespace {

using reading::JsonList;
using reading::JsonObject;

class Swarms {
 public:
  explicit Swarms(const System& system) : system_(system) {}

  std::vector<Swarm> all() {
    JsonObject calm = scenario("A few requests, and no faults.");
    calm.push_back({"workload", system_.has_registers()
                                    ? JsonObject{{"writes", 3}, {"value_bytes", 1}}
                                    : JsonObject{{"writes", 10}}});
    calm.push_back({"reads_at_end", reading::JsonValue{true}});
    swarms_.push_back({"calm", reading::json_text(calm)});
    if (!system_.has_registers()) add("contention", "Many clients at once, and no faults.", {});
    if (system_.nodes.size() > 1)
      add("partitions",
          "Partitions that last from a quarter of a failover to three, and slow links.",
          {{"partition", fault(100, 3, 25, 300)},
           {"black_hole", fault(30, 2, 25, 300)},
           {"delay", with(fault(50, 4, 50, 300), "by_us", range(100, 1000, 1))},
           {"cut", instant(30, 4)}});
    add("crashes", "Kills and power losses of single nodes, many right after a write or a message.",
        {{"crash", fault(100, 4, 1, 200)}, {"pause", fault(30, 2, 25, 300)}}, 50);
    add("power_cuts", "All machines lose power at once.", {{"power_cut", fault(100, 2, 1, 100)}},
        50);
    add("early_crashes", "Crashes while the nodes start, and then again and again.",
        {{"crash", fault(100, 8, 0, 10)}}, 70, 20);
    add("crashes_in_repairs",
        "Leaders are cut off, and nodes crash as they rename, remove or shorten files.",
        {{"churn", with(fault(100, 1, 600, 1200), "by_us", range(1000, 3000, 1))},
         {"crash", after({"truncation"}, fault(100, 12, 0, 10))}},
        0, 1200);
    add("bad_disks", "Slow and full disks, and failed syncs.",
        {{"slow_disk", with(fault(60, 2, 50, 300), "by_us", range(100, 2000, 1))},
         {"disk_full",
          with(fault(50, 1, 25, 200), "room_bytes", JsonObject{{"min", 0}, {"max", 200}})},
         {"fail_sync", fault(40, 1, 1, 100)},
         {"crash", fault(30, 1, 1, 100)}});
    add("mixed", "Each seed draws its own mix of all faults and actions, many close together.",
        {{"bunched_percent", 40},
         {"crash", fault(60, 4, 1, 200)},
         {"partition", fault(60, 3, 25, 300)},
         {"pause", fault(30, 2, 25, 300)},
         {"delay", with(fault(30, 4, 50, 300), "by_us", range(100, 1000, 1))},
         {"churn", with(fault(20, 1, 300, 800), "by_us", range(300, 2000, 1))},
         {"power_cut", fault(15, 1, 1, 100)},
         {"clock_step", with(instant(20, 4), "by_us", range(100, 5000, 1))},
         {"action", instant(60, 6)}},
        30, 600, unusual_days());
    if (system_.nodes.size() > 2)
      add("quorums",
          "Two majorities take turns, and a write that is confirmed too early is stranded.",
          {{"seesaw", with(fault(60, 1, 600, 1200), "by_us", range(1000, 4000, 1))},
           {"strand", fault(100, 2, 300, 600)}},
          0, 300);
    if (system_.survives_minority && system_.nodes.size() > 2)
      add("leader_gone", "The leader is cut off or slow, and then gone for good.",
          {{"bunched_percent", 60},
           {"crash", with(fault(100, 1, 1, 100), "leader_gone_percent", 100)},
           {"partition", fault(80, 3, 100, 300)},
           {"corrupt", instant(system_.corrupts ? 50 : 0, 6)}});
    if (system_.corrupts && system_.nodes.size() > 1)
      add("damaged_bytes", "Bits change on their way between the nodes.",
          {{"corrupt", instant(100, 8)}, {"crash", fault(30, 1, 1, 100)}});
    return std::move(swarms_);
  }

 private:
  // From `least` to `most` times the failover's milliseconds, divided by `per`.
  JsonObject range(std::int64_t least, std::int64_t most, std::int64_t per = 100) const {
    const auto part = [&](std::int64_t of) {
      return std::max(std::min<std::int64_t>(of, 1), system_.failover_ms * of / per);
    };
    return {{"min", part(least)}, {"max", part(most)}};
  }
  static JsonObject counts(std::int64_t most) { return {{"min", 1}, {"max", most}}; }
  static JsonObject with(JsonObject object, const char* key, reading::JsonValue value) {
    object.push_back({key, std::move(value)});
    return object;
  }
  static JsonObject after(JsonList events, JsonObject fault) {
    return with(std::move(fault), "after", std::move(events));
  }
  static JsonObject instant(int chance_percent, int most) {
    return {{"chance_percent", chance_percent}, {"count", counts(most)}};
  }
  // It lasts from `shortest` to `longest` percent of a failover.
  JsonObject fault(int chance_percent, int most, int shortest, int longest) const {
    return with(instant(chance_percent, most), "for_ms", range(shortest, longest));
  }
  static JsonObject variation(const char* name, int chance_percent, const char* key,
                              JsonObject value) {
    return {{"name", name}, {"chance_percent", chance_percent}, {key, std::move(value)}};
  }

  JsonList unusual_days() const {
    const auto faults = [](const char* name, int chance_percent, const char* kind, JsonObject how) {
      return variation(name, chance_percent, "random_faults", {{kind, std::move(how)}});
    };
    JsonObject alike = variation("identical_machines", 5, "network", {{"delay", 500}});
    alike.push_back({"disk", JsonObject{{"sync", 500}}});
    alike.push_back({"clock", JsonObject{{"drift_ppm", 0}}});
    return {std::move(alike),
            faults("slow_links", 25, "delay",
                   after({"ship"}, with(fault(100, 12, 50, 300), "by_us", range(300, 2000, 1)))),
            faults("stalled_disks", 20, "slow_disk",
                   with(fault(100, 4, 50, 300), "by_us", range(500, 4000, 1))),
            faults("quick_restarts", 15, "crash",
                   after({"ship", "sync", "reply"}, fault(100, 10, 0, 1)))};
  }

  JsonObject scenario(const char* about) const {
    return {
        {"about", about},
        {"cluster",
         JsonObject{{"write_timeout_ms", std::min<std::int64_t>(2 * system_.failover_ms, 60'000)}}},
        {"recover_within_ms", std::clamp<std::int64_t>(40 * system_.failover_ms, 30'000, 600'000)}};
  }

  // However many requests there are, they last about as long as the faults.
  JsonObject workload() const {
    const Range requests = workload::entry_named(system_.workload).requests;
    JsonObject keys{{"clients", counts(system_.max_clients)},
                    {"writes", JsonObject{{"min", requests.min}, {"max", requests.max}}},
                    {"think_us", range(1000, 20'000, requests.max)}};
    if (system_.has_registers())
      keys.insert(keys.end(),
                  {{"keys", counts(system_.is_linearizable ? 2 : 1)},
                   {"value_bytes", 1},
                   {"reads_percent", system_.is_linearizable ? 40 : 0},
                   {"cas_percent", system_.has_cas && system_.is_linearizable ? 20 : 0}});
    return keys;
  }

  // Some of its faults are left, and if each of its seeds is to have a crash, so is that.
  bool has_a_point(const JsonObject& faults) const {
    bool has_any = faults.empty();
    for (const auto& [word, drawn] : faults) {
      const auto row = std::ranges::find(kFaultRows, word, &FaultRow::word);
      if (row == kFaultRows.end()) continue;
      const bool is_left = std::ranges::count(system_.without, row->kind) == 0;
      const bool is_certain = reading::json_line(*find(*drawn.object(), "chance_percent")) == "100";
      if (!is_left && is_certain && row->kind == FaultKind::crash) return false;
      has_any = has_any || is_left;
    }
    return has_any;
  }

  void add(const char* name, const char* about, JsonObject faults, int aimed_percent = 0,
           int window_percent = 600, JsonList variations = {}) {
    variations.emplace_back(variation("pages_in_any_order", 25, "disk", {{"page_sectors", 8}}));
    const bool is_default = has_a_point(faults);
    JsonObject aimed;
    for (const auto& [kind, drawn] : faults)
      if (kind == "crash" || kind == "power_cut")
        aimed.push_back(
            {kind, after({"append", "append", "sync", "ship", "reply"}, *drawn.object())});
    if (aimed_percent > 0)
      variations.insert(variations.begin(),
                        variation("aimed_crashes", aimed_percent, "random_faults", aimed));
    faults.push_back({"window_ms", range(window_percent / 3, window_percent)});
    JsonObject swarm = scenario(about);
    swarm.push_back({"workload", workload()});
    swarm.push_back({"random_faults", std::move(faults)});
    swarm.push_back({"disk", JsonObject{{"sync", JsonObject{{"min", 100}, {"max", 3000}}}}});
    swarm.push_back({"clock", JsonObject{{"drift_ppm", JsonObject{{"min", -500}, {"max", 500}}}}});
    swarm.push_back({"variations", std::move(variations)});
    swarms_.push_back({name, reading::json_text(swarm), is_default});
  }

  const System& system_;
  std::vector<Swarm> swarms_;
};

}  // namespace

std::vector<Swarm> swarms_for(const System& system) { return Swarms(system).all(); }

}  // namespace quorate::sim::program
