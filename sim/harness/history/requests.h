// Turns the events of a history of transactions, or of a log, into its workload's requests.
//
// history_file pairs the events. sim/docs/reference/histories.md describes the formats.
//
// Kafka tests mark no poll as final, so a confirmed value that no poll returns may be lost, or just
// not read yet. It is a skipped offset if some poll returns a higher one, and the file has the
// result of every poll. Otherwise the history is undecided. A transaction counts as its individual
// sends and polls; if it fails, none of its values may appear.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "core/base/text_numbers.h"
#include "sim/harness/history/history_file.h"
#include "sim/harness/workload/catalogue.h"
#include "sim/harness/workload/text_workload.h"
#include "sim/support/json/place.h"

namespace quorate::cli {

// Creates the workload `name`. Requires that it is a TextWorkload, and supports `promises`.
std::shared_ptr<sim::workload::TextWorkload> text_workload(std::string_view name,
                                                           const sim::workload::Promises& promises);

// Fills in `requests`, `keys` and `notes` of a file whose `workload` is set. Throws ScenarioError.
class RequestReader {
 public:
  explicit RequestReader(HistoryFile& file)
      : file_(file), workload_(text_workload(file.workload, {})) {}

  // Call begin() and end() after the event has been added to the file's `history` and `told`.
  void begin(const sim::reading::JsonObject& event, const sim::reading::Place& at);
  void end(const sim::reading::JsonObject& event, sim::linear::OpId id,
           const sim::reading::Place& at);
  void finish();

 private:
  // A Kafka consumer's position, which its polls do not state. It is known only while a consumer
  // with assigned topics polls without a failure. A subscription can move it between any two
  // operations.
  struct Consumer {
    bool is_assigned = false;
    bool began_at_zero = false;
    std::map<std::string, std::uint64_t> offsets = {};  // by topic: where the next poll starts
  };
  // A poll whose consumer had no known position.
  struct LoosePoll {
    std::size_t index = 0;  // in `polls_`
    std::string topic;
    std::uint64_t first_offset = 0;
  };
  struct Process {
    std::string f, asked;  // the `f` and the request of the open operation
    bool is_jepsens = false;
    Consumer consumer;
  };

  const sim::reading::JsonList& steps_of(const sim::reading::JsonObject& event, std::string_view f,
                                         const sim::reading::Place& at) const;
  void add(std::string request, const sim::reading::Place& at);
  void answer(sim::workload::Operation& request, std::string text,
              const sim::reading::Place& at) const;
  static void reassign(Process& process, const sim::reading::JsonObject& event,
                       const sim::reading::Place& at);
  void infer_starts();
  void add_polls(const sim::reading::JsonValue& topics, const ToldOperation& told,
                 const sim::reading::Place& at);

  HistoryFile& file_;
  const bool is_log_ = file_.workload == "log";
  std::shared_ptr<sim::workload::TextWorkload> workload_;
  std::map<std::uint64_t, Process> processes_;
  TextNumbers keys_, writes_;
  std::vector<std::uint64_t> lines_of_writes_;
  sim::workload::History polls_;  // Kafka's polls, whose topics are known only when they end
  std::vector<LoosePoll> loose_polls_;
  std::map<std::string, std::set<std::uint64_t>> polled_;  // offsets, by topic
  std::uint64_t unseen_polls_ = 0;  // polls whose entries are not in the file
  std::uint64_t bare_polls_ = 0;    // how many of `unseen_polls_` succeeded
  bool has_kafka_transaction_ = false;
};

}  // namespace quorate::cli
