#include "sim/harness/search/shard.h"

#include <optional>
#include <string_view>

#include "core/base/bad_input.h"
#include "core/base/parse_number.h"
#include "reports/model/sweep_result.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

struct Engine {
  enum Counts { from_zero, from_one, from_either };

  const char* index;
  const char* count;  // null: it does not say
  Counts counts;
  bool hosts_others = false;  // another engine that is started within its jobs goes before it
};

constexpr Engine kEngines[] = {
    {"SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", Engine::from_either},
    {"PARALLEL_SEQ", nullptr, Engine::from_one},           // GNU parallel
    {"JOB_COMPLETION_INDEX", nullptr, Engine::from_zero},  // Kubernetes
    {"CI_NODE_INDEX", "CI_NODE_TOTAL", Engine::from_one},  // GitLab
    {"CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL", Engine::from_zero, true},
    {"BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT", Engine::from_zero, true},
};

[[noreturn]] void refuse_shard(const std::string& why) { throw BadInput("--shard: " + why); }

std::optional<std::uint64_t> shard_number(std::string_view text) {
  return parse_number<std::uint32_t>(text);
}

std::optional<std::uint64_t> number_in(const char* variable, const Environment& environment) {
  const char* const value = variable == nullptr ? nullptr : environment(variable);
  if (value == nullptr || *value == '\0') return {};
  const std::optional<std::uint64_t> number = shard_number(value);
  if (!number) refuse_shard(variable + (" is " + reading::in_quotes(value)) + ", not a number");
  return number;
}

const Engine& engine_of(const Environment& environment) {
  const Engine* found = nullptr;
  reading::Words variables;
  for (const Engine& engine : kEngines) {
    variables.emplace_back(engine.index);
    if (!number_in(engine.index, environment)) continue;
    if (found != nullptr && engine.hosts_others && !found->hosts_others) break;
    if (found != nullptr)
      refuse_shard(std::string("both ") + found->index + " and " + engine.index +
                   " are set; give the number yourself, like 3/16");
    found = &engine;
  }
  if (found == nullptr)
    refuse_shard("none of " + reading::joined(variables) +
                 " is set; give the number yourself, like 3/16");
  return *found;
}

// Of a Slurm array like 0-30:2 or 101-116 that has one task for each shard: the place of this task
// in it, from 1. The tasks of any other array are named by their shards.
std::optional<std::uint64_t> place_in_array(std::uint64_t task, std::uint64_t shards,
                                            const Environment& environment) {
  const std::uint64_t first = number_in("SLURM_ARRAY_TASK_MIN", environment).value_or(0);
  const std::uint64_t step = number_in("SLURM_ARRAY_TASK_STEP", environment).value_or(1);
  const bool is_whole =
      shards > 1 && number_in("SLURM_ARRAY_TASK_COUNT", environment) == shards &&
      number_in("SLURM_ARRAY_TASK_MAX", environment) == first + (shards - 1) * step;
  if (!is_whole || step == 0 || (first <= 1 && step == 1)) return {};
  if (task < first || (task - first) % step != 0) return {};
  return (task - first) / step + 1;
}

Shard shard_of_engine(std::optional<std::uint64_t> count, const Environment& environment) {
  const Engine& engine = engine_of(environment);
  if (!count) count = number_in(engine.count, environment);
  if (!count)
    refuse_shard(engine.index + std::string(" does not tell how many shards there are; add their "
                                            "count, like auto/16"));
  const std::uint64_t index = *number_in(engine.index, environment);
  Shard shard{engine.counts == Engine::from_zero ? index + 1 : index, *count};
  // So the arrays 0-15 and 1-16 both cover all shards, and shard N is repeated as task N.
  if (engine.counts == Engine::from_either)
    shard.number = place_in_array(index, *count, environment).value_or(index == 0 ? *count : index);
  if (shard.number > shard.count)
    refuse_shard(engine.index + (" is " + std::to_string(index)) + ", but the count of shards is " +
                 std::to_string(shard.count) + "; give the count of the whole sweep, like auto/16");
  return shard;
}

}  // namespace

Shard parse_shard(const std::string& text, const Environment& environment) {
  const std::size_t slash = text.find('/');
  const std::string head = text.substr(0, slash);
  const std::optional<std::uint64_t> number = shard_number(head);
  const std::optional<std::uint64_t> count =
      slash == std::string::npos ? std::nullopt : shard_number(text.substr(slash + 1));
  if (text != "auto" && !(count && (number || head == "auto")))
    refuse_shard(reading::in_quotes(text) + " is not a shard like 3/16, auto/16 or auto");
  const Shard shard = number ? Shard{*number, *count} : shard_of_engine(count, environment);
  if (shard.count == 0 || shard.count > reports::Shards::kMost)
    refuse_shard("a sweep has 1 to " + std::to_string(reports::Shards::kMost) + " shards");
  if (shard.number == 0 || shard.number > shard.count)
    refuse_shard("there is no shard " + std::to_string(shard.number) +
                 ": they are numbered from 1 to " + std::to_string(shard.count));
  return shard;
}

}  // namespace quorate::sim
