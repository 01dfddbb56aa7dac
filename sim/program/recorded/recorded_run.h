// A recorded simulated run: the events whose order a real run tries to repeat.
//
// Times are those of the run's World, and each list is sorted by time.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/program/machines/machines.h"
#include "sim/program/recorded/call_class.h"
#include "sim/program/recorded/start_logs.h"

namespace quorate::sim::program {

struct FileDamage {
  std::string path = {};  // empty: there was nothing to damage
  std::uint64_t offset = 0;
  std::string bytes = {};    // the first few bytes at `offset` before the damage
  std::uint64_t amount = 0;  // the mask of a flipped bit, or the size of a zeroed block
  std::string words = {};
};

// A file that has lost unsynced changes in a power loss.
struct HarmedFile {
  std::string path;
  // The offsets of the unsynced overwrites that survived.
  std::vector<std::uint64_t> kept_pages = {};
  std::uint64_t grown_to = 0;  // its size, if that exceeds its synced size; otherwise 0
  // The offsets of the surviving pages that were appended since its last sync, except holes.
  std::vector<std::uint64_t> appended_pages = {};
};
using HarmedFiles = std::vector<HarmedFile>;

// Counts a client's requests, and the turns that it and the nodes take in its present try.
struct Dialogue {
  void begin_try(const Request& request) {
    if (std::exchange(number, request.number) != request.number) ++requests;
    turns = 0;
  }
  // Records a message, and returns whether it begins a new turn. The client has the first turn.
  // Consecutive messages in one direction form one turn, since a network may split and join them.
  bool begins_turn(Party sender) {
    if (is_client(sender) != (turns % 2 == 0)) return false;
    ++turns;
    return true;
  }

  std::uint32_t number = UINT32_MAX, requests = 0;
  std::size_t turns = 0;
};

// The end of a process. If this were nested in RecordedRun, clang would refuse an optional of it.
struct RecordedEnd {
  Time at;
  int status = 0;  // as wait() gives it
  bool is_of_child = false;
  std::string words = {};  // the steady_part() of its last message
  // Its own last message has gone to a file or a pipe, where a real run does not see it.
  bool has_hidden_words = false;
};

struct RecordedRun {
  struct Try {
    Party client = 0;
    std::uint32_t request = 0;  // the request's number within its client, from 1
    std::string words;
    Time began, ended = Time::never();
    TryEnd end = TryEnd::abandoned;
    std::vector<Time> turns = {};
    Request asked = {};
    std::string answer = {}, value = {};  // as in Reply: its `literal` and `text`
    std::uint64_t calls_before = 0;       // see Call::serial

    // Returns when the node sent its answer, which may arrive after a crash. Requires an answer.
    Time answered_at() const {
      return turns.size() % 2 == 0 && !turns.empty() ? turns.back() : ended;
    }
  };
  using End = RecordedEnd;
  // One execution of `test`, `finally`, or an action.
  struct Command {
    Party machine = 0;
    CommandId id;
    SystemCommand command;
    Time began;
    std::uint64_t calls_before = 0;
    std::optional<End> exit = {};
  };
  // A node's commands from one start to their end. The start may have been in the warm-up.
  struct Life {
    enum class Ending : std::uint8_t { kill, stop, own };

    Party node = 0;
    Time began, ended = Time::never();
    std::uint64_t calls_before = 0;
    bool is_from_warm_up = false;
    Ending ending = Ending::kill;
    std::optional<End> exit = {};  // the last recorded exit of one of its processes
    LogLines log = {};
  };
  // A node's system call, recorded when it returns.
  struct Call {
    Time at;
    Party node = 0;
    CallClass what;
    long result = 0;
    std::string file = {};  // see file_of_call()
    int thread = 0;
    std::uint64_t serial = 0;  // the number of the nodes' calls before it
  };
  // A call that the fault `fail_call` has hit. With a result above 0, it is a short write.
  struct FailedCall : Call {
    CallError error = CallError::eio;
  };
  // A call after which its thread was held. It is the node's `nth` call of this class after
  // `since`, which is when the latest try of any client began.
  struct HeldCall : Call {
    Time since;
    std::uint32_t nth = 0;
    Duration lasts;
    bool is_whole = false;  // the other threads of its process are held too
  };
  struct Change {
    enum class Kind : std::uint8_t {
      start,
      power_loss,
      damage,
      disturbance,
      lost_process,
      torn_write
    };

    Kind kind = Kind::start;
    Time at;
    Party machine = 0;
    HarmedFiles harmed = {};
    FileDamage damage = {};
    Time until = {};           // for a `disturbance`: when the client's fault ends
    std::string process = {};  // for a `lost_process`: its name
    std::size_t calls_before = 0;
  };

  std::vector<NodeId> first_leaders;  // as in WarmUp
  std::vector<Try> tries;
  std::vector<Call> calls;
  std::vector<Call> opens;     // calls that name a file but have no object, such as a plain open()
  std::vector<Call> refusals;  // the `calls` that have found the disk full
  std::vector<FailedCall> failed_calls;
  std::vector<HeldCall> holds;
  std::vector<Change> changes;
  std::vector<Command> commands;
  std::vector<Life> lives;
  // The first errors and warnings that nodes printed only after a node had ended or a disk had
  // returned an error.
  LogLines alarms;
  bool has_idled = false;  // the run has reached the quiet period that some seeds end with
  bool has_failed_warm_up = false;
  FirstData first_data;
  std::vector<std::string> changed_paths;  // see changed_host_paths()

  // Returns the machine's first change of `kind` at or after `from`, or null.
  const Change* next_change(Change::Kind kind, Party machine, Time from) const;
  // Returns a power loss between the end of `life` and the next start of its node, or null.
  const Change* power_loss_after(const Life& life) const;
};

using CallCounts = std::vector<std::pair<CallClass, std::uint32_t>>;  // in the order of first use
// Returns the counter for `call`, and creates it if it is missing.
std::uint32_t& count_in(CallCounts& counts, const CallClass& call);

class RunRecorder {
 public:
  void warmed_up(const WarmUp& warm_up, const System& system);
  void began(Time at, Party client, const Request& request);
  void answered(Party client, const std::string& literal, const std::string& value);
  void ended(Time at, Party client, TryEnd end);
  void sent(Time at, Party from, Party to);
  void called(RecordedRun::Call call);
  void changed(const RecordedRun::Change& change);
  void started(Time at, Party machine, const SystemCommand& command, CommandId id);
  void printed(Party machine, CommandId command, std::string_view process, std::string_view line);
  void exited(Time at, Party machine, const Exit& exit);
  void asked_to_stop(Party node);
  void killed(Time at, Party machine);
  // Records that the current call finds the disk full.
  void refuses() { is_refused_ = true; }
  // Records that the fault `fail_call` makes this thread's current call fail.
  void fails(int thread, CallError error) { failing_ = {thread, error}; }
  // Records a hold after the most recent call.
  void held(Duration lasts, bool is_whole);

  RecordedRun recorded;

 private:
  RecordedRun::Life* life_of(Party node);  // the current life; null if the node is down

  std::map<Party, Dialogue> dialogues_;
  std::map<Party, std::size_t> open_tries_;
  std::map<Party, CallCounts> counts_;  // since the latest try began
  RecordedRun::Call last_call_;
  std::uint64_t calls_ = 0;
  ObservedOutput output_;
  std::map<Party, LogLines> logs_of_commands_;
  std::set<std::string> known_alarms_;  // without their digits
  bool has_had_fault_ = false, is_refused_ = false;
  std::optional<std::pair<int, CallError>> failing_;
};

// For sim/support/workers/packing.h.
void members(auto& each, CallClass& of) { each.all_of(of, of.number, of.object, of.pattern); }
void members(auto& each, FirstData& of) { each.all_of(of, of.keys, of.longest_value); }
void members(auto& each, FileDamage& of) {
  each.all_of(of, of.path, of.offset, of.bytes, of.amount, of.words);
}
void members(auto& each, HarmedFile& of) {
  each.all_of(of, of.path, of.kept_pages, of.grown_to, of.appended_pages);
}
void members(auto& each, RecordedRun::Try& of) {
  each(of.client, of.request, of.words, of.began, of.ended, of.end, of.turns, of.asked.op,
       of.asked.key, of.asked.value, of.asked.from, of.asked.expects_absent, of.asked.words,
       of.asked.is_final, of.asked.number, of.asked.node, of.answer, of.value, of.calls_before);
}
void members(auto& each, RecordedRun::Call& of) {
  each.all_of(of, of.at, of.node, of.what, of.result, of.file, of.thread, of.serial);
}
void members(auto& each, RecordedRun::End& of) {
  each.all_of(of, of.at, of.status, of.is_of_child, of.words, of.has_hidden_words);
}
void members(auto& each, RecordedRun::Command& of) {
  each(of.machine, of.id, of.command.path, of.command.words, of.command.environment, of.began,
       of.calls_before, of.exit);
}
void members(auto& each, RecordedRun::Life& of) {
  each.all_of(of, of.node, of.began, of.ended, of.calls_before, of.is_from_warm_up, of.ending,
              of.exit, of.log);
}
void members(auto& each, RecordedRun::FailedCall& of) {
  each(static_cast<RecordedRun::Call&>(of), of.error);
}
void members(auto& each, RecordedRun::HeldCall& of) {
  each(of.at, of.node, of.what, of.since, of.nth, of.lasts, of.is_whole);
}
void members(auto& each, RecordedRun::Change& of) {
  each.all_of(of, of.kind, of.at, of.machine, of.harmed, of.damage, of.until, of.process,
              of.calls_before);
}
void members(auto& each, RecordedRun& of) {
  each.all_of(of, of.first_leaders, of.tries, of.calls, of.opens, of.refusals, of.failed_calls,
              of.holds, of.changes, of.commands, of.lives, of.alarms, of.has_idled,
              of.has_failed_warm_up, of.first_data, of.changed_paths);
}

}  // namespace quorate::sim::program
