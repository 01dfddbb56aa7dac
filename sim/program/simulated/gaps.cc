#include "sim/program/simulated/gaps.h"

#include <algorithm>

#include "sim/linux/calls/table.h"
#include "sim/support/endings/formats.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// The beginnings of what runtimes ask for at each start. Many real machines lack it, too.
constexpr std::string_view kProbes[] = {
    // glibc and libuv
    "rseq", "io_uring_setup",
    // V8, the JVM and allocators
    "pkey_alloc", "get_mempolicy", "mbind", "set_mempolicy",
    // the JVM and Go
    "/proc/PID/coredump_filter", "/proc/cgroups", "/sys/devices/system/cpu/", "/sys/fs/cgroup/",
    "/sys/kernel/mm/"};

bool is_probe(const std::string& name) {
  return std::ranges::any_of(kProbes, [&](auto probe) { return name.starts_with(probe); });
}

// `ls` and `cp` read attributes wherever they go, but only a program that needs one sets it.
bool is_refusal(long call) {
  return row_of_call(call)->support == CallRow::Support::refused ||
         (call >= SYS_setxattr && call <= SYS_fsetxattr);
}

}  // namespace

std::string Gaps::caveat() const {
  reading::Words names;
  for (const std::string& name : missing_calls)
    if (blames_probes || !is_probe(name)) names.emplace_back(name);
  std::string text;
  if (!names.empty())
    text = "; the programs have asked for what the simulator lacks: " + reading::joined(names);
  if (const std::optional<std::string> limit = limit_met()) text += "; " + *limit;
  return text;
}

std::vector<std::string> Gaps::lacking() const {
  std::set<std::string> all = missing_calls;
  for (const long call : limited_calls)
    if (is_refusal(call)) all.insert(name_of_call(call));
  all.insert(missing_paths.begin(), missing_paths.end());
  all.insert(exceeded_limits.begin(), exceeded_limits.end());
  std::erase_if(all, is_probe);
  return {all.begin(), all.end()};
}

std::optional<std::string> Gaps::limit_met() const {
  if (exceeded_limits.empty()) return {};
  return "a program has asked for " +
         reading::joined(reading::Words(exceeded_limits.begin(), exceeded_limits.end())) +
         ", which is beyond the simulator's limits";
}

std::vector<std::string> Gaps::limits() const {
  std::vector<std::string> all;
  all.reserve(limited_calls.size() + missing_paths.size());
  for (const long call : limited_calls)
    all.push_back(name_of_call(call) + ": " + row_of_call(call)->note);
  for (const std::string& path : missing_paths)
    all.push_back(reading::shown(path, 100) + ": is not there");
  return all;
}

void Gaps::add_to(reports::Observations& all) const {
  using enum reports::Observation::Kind;
  for (const std::string& call : missing_calls)
    if (blames_probes || !is_probe(call))
      all[{missing_call, call}] = 1;
    else
      all[{known_limit, call + ": fails with ENOSYS"}] = 1;
  for (const std::string& limit : limits()) all[{known_limit, limit}] = 1;
  for (const std::string& limit : exceeded_limits) all[{known_limit, limit + ": is denied"}] = 1;
}

void GapCollector::misses_path(const std::string& path) {
  constexpr std::size_t kMostPaths = 100;
  if (gaps_.missing_paths.size() < kMostPaths) gaps_.missing_paths.insert(path);
}

void GapCollector::crashes_at(const std::string& limit) {
  exceeds(limit);
  gaps_.has_crashed_at_limit = true;
}

bool GapCollector::is_diagnostic(std::string_view bytes) const {
  return bytes.starts_with(endings::kSummaryOfSanitizer);
}

}  // namespace quorate::sim::program
