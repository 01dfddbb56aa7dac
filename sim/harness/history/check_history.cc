#include "sim/harness/history/check_history.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "core/base/bad_input.h"
#include "reports/formats/history_lines.h"
#include "sim/harness/history/history_line.h"
#include "sim/harness/history/missing_evidence.h"
#include "sim/harness/history/requests.h"
#include "sim/harness/history/why.h"
#include "sim/harness/linear/judge.h"
#include "sim/harness/workload/transaction_text.h"
#include "sim/harness/workload/version_order.h"
#include "sim/support/json/json_text.h"

namespace quorate::cli {

namespace {

using namespace sim::linear;

reports::CheckedOperation shown(const HistoryFile& file, OpId id, bool is_needed) {
  const Operation& op = file.history.operations[id];
  const ToldOperation& told = file.told[id];
  reports::CheckedOperation shown;
  shown.process = told.process;
  shown.f = row_of(op.kind).history_word;
  shown.value = file.values[op.value];
  if (op.kind == OperationKind::cas) shown.from = file.values[op.from];
  if (op.result != kNull) shown.result = file.values[op.result];
  shown.outcome = op.fate == Fate::unknown           ? "unknown"
                  : op.removed == Removed::something ? "found"
                  : op.removed == Removed::nothing   ? "not_found"
                  : op.kind != OperationKind::cas    ? "ok"
                  : op.swapped                       ? "swapped"
                                                     : "not_swapped";
  shown.begin_line = told.begin_line;
  shown.end_line = told.end_line;
  shown.begin_time = told.begin_time;
  shown.end_time = told.end_time;
  shown.begin_event = told.begin_event;
  shown.end_event = told.end_event;
  shown.is_needed = is_needed;
  return shown;
}

reports::CheckedKey shown(const HistoryFile& file, Key key, Judge& judge) {
  const Contradiction contradiction = judge.contradiction(key);
  std::vector<OpId> of_key;
  for (const Event& event : judge.events_of(key))
    if (!event.is_end) of_key.push_back(event.op);
  const Explanation explanation = why(file, of_key, contradiction);
  reports::CheckedKey shown_key;
  shown_key.key = file.keys[key];
  shown_key.is_minimal = contradiction.is_minimal;
  shown_key.sentence = explanation.sentence;
  shown_key.hint = explanation.hint;
  std::vector<OpId> both;
  std::merge(contradiction.must.begin(), contradiction.must.end(), contradiction.may.begin(),
             contradiction.may.end(), std::back_inserter(both));
  for (const OpId id : both)
    shown_key.operations.push_back(shown(
        file, id, std::binary_search(contradiction.must.begin(), contradiction.must.end(), id)));
  const auto all = std::count_if(of_key.begin(), of_key.end(), [&](OpId op) {
    return file.history.operations[op].fate != Fate::failed;
  });
  shown_key.others = static_cast<std::uint64_t>(all) - both.size();
  return shown_key;
}

// By value. Empty if there are no updates: nothing else looks into a value.
std::vector<std::string> bytes_of_values(const HistoryFile& file) {
  std::vector<std::string> bytes;
  if (std::ranges::none_of(file.history.operations, is_update, &Operation::kind)) return bytes;
  for (const std::string& json : file.values) {
    const sim::reading::JsonValue value = sim::reading::parse_json(json, file.name);
    bytes.push_back(value.text() == nullptr ? json : reports::bytes_of_history_text(*value.text()));
  }
  return bytes;
}

void check_in_turns(const HistoryFile& file, Judge& judge, const CheckOptions& options,
                    reports::CheckResult& result) {
  constexpr std::uint64_t kStepsPerEvent = 8;  // a long history needs more even if it is easy
  std::vector<Key> waiting(judge.keys());
  std::iota(waiting.begin(), waiting.end(), Key{0});
  std::map<Key, reports::CheckedKey> refuted;
  std::uint64_t done = 0;
  for (std::uint64_t round = 1, factor = 1;
       !waiting.empty() && (refuted.empty() || options.all_keys); ++round, factor *= 4) {
    const bool is_alone = round > 1 && waiting.size() == 1;
    for (const Key key : std::exchange(waiting, {})) {
      const std::uint64_t steps =
          is_alone ? kAnyNumber
                   : factor * (options.first_steps + kStepsPerEvent * judge.events_of(key).size());
      const Outcome outcome = judge.judge(key, steps);
      if (outcome == Outcome::undecided && judge.tries(key) >= steps) {
        waiting.push_back(key);
        if (options.on_progress) options.on_progress({file.keys[key], steps, round, done});
        continue;
      }
      ++done;
      if (outcome == Outcome::undecided) result.undecided.push_back(file.keys[key]);
      if (outcome == Outcome::not_linearizable) refuted.emplace(key, shown(file, key, judge));
    }
  }
  for (auto& [key, contradiction] : refuted)
    result.contradictions.push_back(std::move(contradiction));
  for (const Key key : waiting) result.unfinished.push_back(file.keys[key]);
}

// Why transactions without an anomaly do not show that the promises hold. Empty: they do.
std::string missing_reads(const sim::workload::History& history, bool keeps_writes) {
  namespace txn = sim::workload::txn;
  const std::vector<txn::Key> keys = txn::keys_of(history);
  if (std::ranges::all_of(keys, [](const txn::Key& key) { return key.reads.empty(); }))
    return "No read was answered.";
  const auto is_confirmed = [&](const txn::Append& append) {
    return history[append.transaction].fate == Fate::ok;
  };
  const auto is_final = [&](const txn::Read& read) { return history[read.transaction].is_final; };
  for (const txn::Key& key : keys)
    if (keeps_writes && std::ranges::any_of(key.appends, is_confirmed) &&
        std::ranges::none_of(key.reads, is_final))
      return "keeps_writes can't be checked: no read of the key " + txn::shown_word(key.name) +
             " is final, and any other read may be stale.";
  return {};
}

reports::CheckedWorkload check_requests(const HistoryFile& file, sim::workload::Promises promises) {
  if (promises.empty())
    promises.emplace(file.workload == "log"    ? "keeps_writes"
                     : file.workload == "jobs" ? "at_least_once"
                                               : "serializable");
  const sim::workload::Finding found =
      text_workload(file.workload, promises)->check(file.requests, true);
  reports::CheckedWorkload result{std::string(file.workload), {promises.begin(), promises.end()}};
  result.check = found.check;
  result.anomaly = found.name;
  result.sentence = found.sentence;
  result.cycle = found.cycle;
  result.requests = found.operations;
  for (const std::uint32_t id : found.operations) result.lines.push_back(file.requests[id].line);
  if (result.sentence.empty() && found.is_undecided) result.sentence = "The search was given up.";
  if (result.sentence.empty() && file.workload == "transactions")
    result.sentence = missing_reads(file.requests, promises.contains("keeps_writes"));
  if (!std::ranges::contains(file.requests, Fate::ok, &sim::workload::Operation::fate))
    result.sentence = "No request was answered.";
  return result;
}

}  // namespace

reports::CheckResult check_history(const HistoryFile& file, std::uint64_t memory_mib,
                                   const CheckOptions& options) {
  reports::CheckResult result;
  result.file = file.name;
  result.operations = file.told.size();
  result.keys = file.keys.size();
  result.notes = file.notes;
  result.memory_mib = memory_mib;
  for (const Operation& op : file.history.operations) {
    result.unknown += op.fate == Fate::unknown ? 1 : 0;
    result.failed += op.fate == Fate::failed ? 1 : 0;
  }
  const sim::workload::Promises promises(options.promises.begin(), options.promises.end());
  try {
    check_promises(sim::workload::entry_named(file.workload), promises);
  } catch (const BadInput& error) {
    throw BadInput(std::string("--promise: ") + error.what());
  }
  if (file.workload != "registers") {
    result.workload = check_requests(file, promises);
    if (!result.is_violated()) result.missing_evidence = missing_evidence(file);
    return result;
  }
  if (promises.contains("keeps_writes"))
    throw BadInput("--promise: a stored history of registers can only be checked for linearizable");
  Limits limits;
  limits.search_bytes = memory_mib << 20;
  Judge judge(limits);
  const std::vector<std::string> bytes = bytes_of_values(file);
  const Strings strings{[&bytes](Value value) { return std::string_view(bytes[value]); }};
  judge.take(file.history, bytes.empty() ? nullptr : &strings);
  check_in_turns(file, judge, options, result);
  if (!result.is_violated()) result.missing_evidence = missing_evidence(file);
  return result;
}

}  // namespace quorate::cli
