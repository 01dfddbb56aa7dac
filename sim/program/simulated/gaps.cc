#include "sim/program/simulated/gaps.h"

#include "sim/json/wording.h"
#include "sim/program/calls/table.h"

namespace quorate::sim::program {

std::string Gaps::caveat() const {
  if (missing_calls.empty()) return {};
  return "; the programs have asked for what the simulator lacks: " +
         reading::joined(reading::Words(missing_calls.begin(), missing_calls.end()));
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
  for (const std::string& call : missing_calls) all[{missing_call, call}] = 1;
  for (const std::string& limit : limits()) all[{known_limit, limit}] = 1;
}

void GapCollector::misses_path(const std::string& path) {
  constexpr std::size_t kMostPaths = 100;
  if (gaps_.missing_paths.size() < kMostPaths) gaps_.missing_paths.insert(path);
}

}  // namespace quorate::sim::program
