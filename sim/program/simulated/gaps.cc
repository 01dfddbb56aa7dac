#include "sim/program/simulated/gaps.h"

#include <algorithm>

#include "sim/linux/calls/call.h"
#include "sim/linux/calls/table.h"
#include "sim/support/endings/formats.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// Bounds each list of paths, ports or addresses, which every run copies from its warm-up.
constexpr std::size_t kMostSubjects = 100;

// A program that gives up needs fewer calls and less time to print a stack and to clean up.
constexpr int kCallsToGiveUp = 300;
constexpr Duration kTimeToGiveUp = milliseconds(100);
// Nor does it start anything new.
constexpr long kCallsThatBuildUp[] = {SYS_clone, SYS_clone3, SYS_listen, SYS_accept, SYS_accept4};

// `ls` and `cp` read attributes wherever they go, but only a program that needs one sets it. And
// glibc calls rseq() before any code of the program.
bool is_refusal(long call) {
  return (row_of_call(call)->support == CallRow::Support::refused && call != SYS_rseq) ||
         (call >= SYS_setxattr && call <= SYS_fsetxattr);
}

// A command's main process may exit with 0 because it gives up, or skips a test.
bool shows_progress(Gaps::Refusal& refusal, const Call& call, long number) {
  if (call.machine.party != refusal.machine || call.process.pid != refusal.pid) return false;
  if (call.now() >= refusal.at + kTimeToGiveUp) return true;
  if (call.process.status == 0 && call.process.parent != Process::kInit) return true;
  return call.thread.id == refusal.thread && (++refusal.later_calls > kCallsToGiveUp ||
                                              std::ranges::contains(kCallsThatBuildUp, number));
}

// A process that only asks again has made no progress.
void merge_repeated(std::vector<Gaps::Refusal>& open, const Call& call) {
  if (open.empty() || open.back().machine != 0) return;
  for (Gaps::Refusal& one : open)
    if (one.what == open.back().what && one.machine == call.machine.party &&
        one.pid == call.process.pid) {
      one.later_calls = 0;
      return open.pop_back();
    }
}

}  // namespace

bool Gaps::is_open(const std::string& what) const {
  return std::ranges::contains(open_refusals, what, &Refusal::what);
}

std::set<std::string> Gaps::refused_calls() const {
  std::set<std::string> all = missing_calls;
  for (const long call : limited_calls)
    if (is_refusal(call)) all.insert(name_of_call(call));
  return all;
}

bool Gaps::may_need_more(Party machine) const {
  return std::ranges::any_of(open_refusals, [&](const Refusal& one) {
    return one.machine == machine && missing_calls.contains(one.what);
  });
}

std::string Gaps::caveat() const {
  reading::Words names;
  for (const std::string& name : missing_calls)
    if (is_open(name)) names.emplace_back(name);
  std::string text;
  if (!names.empty())
    text = "; the programs have asked for what the simulator lacks: " + reading::joined(names);
  if (const std::optional<std::string> limit = limit_met()) text += "; " + *limit;
  return text;
}

std::vector<std::string> Gaps::lacking() const {
  std::set<std::string> all;
  for (const Refusal& one : open_refusals) all.insert(one.what);
  return {all.begin(), all.end()};
}

std::optional<std::string> Gaps::limit_met() const {
  reading::Words limits;
  for (const std::string& limit : exceeded_limits)
    if (has_crashed_at_limit || is_open(limit)) limits.emplace_back(limit);
  if (limits.empty()) return {};
  return "a program has asked for " + reading::joined(limits) +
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
    all[{.kind = missing_call, .text = call, .is_minor = !is_open(call)}] = 1;
  for (const std::string& limit : limits()) all[{known_limit, limit}] = 1;
  for (const std::string& limit : exceeded_limits) all[{known_limit, limit + ": is denied"}] = 1;
}

void GapCollector::misses_path(const std::string& path) {
  if (gaps_.missing_paths.size() >= kMostSubjects) return;
  gaps_.missing_paths.insert(path);
  refuse(path);
}

void GapCollector::meets_read_only(const std::string& path) {
  // Python tries to store bytecode beside each module that it imports.
  if (gaps_.read_only_paths.size() < kMostSubjects && !path.contains("/__pycache__"))
    gaps_.read_only_paths.try_emplace(path.substr(0, path.rfind('/')), path);
}

void GapCollector::misses_entry(const std::string& entry, std::string_view rest) {
  if (gaps_.paths_in_empty_folders.size() >= kMostSubjects) return;
  const auto [known, is_new] = gaps_.paths_in_empty_folders.try_emplace(entry);
  const bool is_lost = !is_new && known->second.empty() && !rest.empty();
  if (is_new || is_lost) known->second = entry + std::string(rest);
  if (is_lost && gaps_.lost_paths.size() < kMostSubjects) gaps_.lost_paths.insert(known->second);
}

void GapCollector::changes_entry(const std::string& entry) {
  if (const auto found = gaps_.paths_in_empty_folders.find(entry);
      found != gaps_.paths_in_empty_folders.end())
    found->second.clear();
}

void GapCollector::refused(Party machine, const Endpoint& to) {
  if (gaps_.refused_ports.size() < kMostSubjects && !gaps_.bound_ports.contains(to.port))
    gaps_.refused_ports.emplace(to.port, machine);
}

// An Endpoint does not keep a foreign address of IPv6.
void GapCollector::leaves_network(const Endpoint& to) {
  if (gaps_.outside_addresses.size() < kMostSubjects)
    gaps_.outside_addresses.insert(to.versions == IpVersions::six ? "An address of IPv6"
                                                                  : to_text(to.ip));
}

void GapCollector::meets_limit(long call) {
  gaps_.limited_calls.insert(call);
  if (is_refusal(call)) refuse(name_of_call(call));
}

void GapCollector::misses(const std::string& call) {
  gaps_.missing_calls.insert(call);
  refuse(call);
}

void GapCollector::exceeds(const std::string& limit) {
  gaps_.exceeded_limits.insert(limit);
  refuse(limit);
}

void GapCollector::refuse(const std::string& what) {
  gaps_.open_refusals.push_back({what});
  follows_refusal = true;
}

void GapCollector::goes_on(const Call& call, long number) {
  const std::size_t known = gaps_.outlived.size();
  merge_repeated(gaps_.open_refusals, call);
  bool has_new = false;
  for (Gaps::Refusal& one : gaps_.open_refusals) {
    if (one.machine == 0) {
      one = {one.what,       call.machine.party,        call.process.pid,
             call.thread.id, call.process.command_line, call.now()};
      has_new = true;
    } else if (shows_progress(one, call, number)) {
      gaps_.outlived.emplace(one.program, one.what);
    }
  }
  // If its machine goes on for long, a process that has given up was not needed.
  std::erase_if(gaps_.open_refusals, [&](const Gaps::Refusal& one) {
    return (one.machine == call.machine.party && call.now() >= one.at + kTimeToGiveUp) ||
           ((has_new || gaps_.outlived.size() > known) &&
            gaps_.outlived.contains({one.program, one.what}));
  });
  follows_refusal = !gaps_.open_refusals.empty();
}

void GapCollector::take_over(const Gaps& earlier) {
  gaps_ = earlier;
  follows_refusal = !gaps_.open_refusals.empty();
}

void GapCollector::crashes_at(const std::string& limit) {
  exceeds(limit);
  gaps_.has_crashed_at_limit = true;
}

bool GapCollector::is_diagnostic(std::string_view bytes) const {
  return bytes.starts_with(endings::kSummaryOfSanitizer);
}

}  // namespace quorate::sim::program
