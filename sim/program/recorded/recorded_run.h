// A recorded simulated run: the events whose order a real run tries to repeat.
//
// Times are those of the run's World, and each list is in their order.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/program/machines.h"
#include "sim/program/recorded/call_class.h"

namespace quorate::sim::program {

struct FileDamage {
  std::string path = {};  // empty: there was nothing to damage
  std::uint64_t offset = 0;
  std::string bytes = {};    // the first few that were there
  std::uint64_t amount = 0;  // the mask of a flipped bit, or the size of a zeroed block
  std::string words = {};
};

// A file that has lost unsynced changes in a power loss.
struct HarmedFile {
  std::string path;
  std::vector<std::uint64_t> kept_pages = {};  // the offsets of overwrites that it has not lost
};
using HarmedFiles = std::vector<HarmedFile>;

// Counts a client's requests, and the turns that it and the nodes take in its present try.
struct Dialogue {
  void begin_try(const Request& request) {
    if (std::exchange(number, request.number) != request.number) ++requests;
    turns = 0;
  }
  // The client has the first turn. Messages that follow each other in one direction are one turn,
  // as a network splits and joins them.
  bool begins_turn(Party sender) {
    if (is_client(sender) != (turns % 2 == 0)) return false;
    ++turns;
    return true;
  }

  std::uint32_t number = UINT32_MAX, requests = 0;
  std::size_t turns = 0;
};

struct RecordedRun {
  struct Try {
    Party client = 0;
    std::uint32_t request = 0;  // among those of its client, from 1
    std::string words;
    Time began, ended = Time::never();
    TryEnd end = TryEnd::abandoned;
    std::vector<Time> turns = {};
  };
  // A node's call that has an object, when it returns.
  struct Call {
    Time at;
    Party node = 0;
    CallClass what;
    long result = 0;
  };
  // By the fault `fail_call`. With a result above 0, it is a write that is cut short.
  struct FailedCall : Call {
    CallError error = CallError::eio;
  };
  // A thread is held after its node's nth such call since the latest try of any client began.
  struct HeldCall : Call {
    Time since;
    std::uint32_t nth = 0;
    Duration lasts;
    bool is_whole = false;  // so are the other threads of its process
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
    Time until = {};           // the end of a client's fault, which has just set in
    std::string process = {};  // the name of one that is lost
    std::size_t calls_before = 0;
  };

  std::vector<NodeId> first_leaders;  // as in WarmUp
  std::vector<Try> tries;
  std::vector<Call> calls;
  std::vector<Call> refusals;  // those of them that have found the disk full
  std::vector<FailedCall> failed_calls;
  std::vector<HeldCall> holds;
  std::vector<Change> changes;

  // The first one from that time on, or null.
  const Change* next_change(Change::Kind kind, Party machine, Time from) const;
};

using CallCounts = std::vector<std::pair<CallClass, std::uint32_t>>;  // in the order of first use
// Adds an entry if there is none.
std::uint32_t& count_in(CallCounts& counts, const CallClass& call);

class RunRecorder {
 public:
  void began(Time at, Party client, const Request& request);
  void ended(Time at, Party client, TryEnd end);
  void sent(Time at, Party from, Party to);
  void called(const RecordedRun::Call& call, int thread);
  void changed(const RecordedRun::Change& change) {
    recorded.changes.emplace_back(change).calls_before = recorded.calls.size();
  }
  // The call that is being made finds the disk full.
  void refuses() { is_refused_ = true; }
  // The call that this thread is making fails by `fail_call`.
  void fails(int thread, CallError error) { failing_ = {thread, error}; }
  // After the last call.
  void held(Duration lasts, bool is_whole);

  RecordedRun recorded;

 private:
  std::map<Party, Dialogue> dialogues_;
  std::map<Party, std::size_t> open_tries_;
  std::map<Party, CallCounts> counts_;  // since the latest try began
  RecordedRun::Call last_call_;
  bool is_refused_ = false;
  std::optional<std::pair<int, CallError>> failing_;
};

// For sim/workers/packing.h.
void members(auto& each, CallClass& of) { each(of.number, of.object, of.pattern); }
void members(auto& each, FileDamage& of) {
  each(of.path, of.offset, of.bytes, of.amount, of.words);
}
void members(auto& each, HarmedFile& of) { each(of.path, of.kept_pages); }
void members(auto& each, RecordedRun::Try& of) {
  each(of.client, of.request, of.words, of.began, of.ended, of.end, of.turns);
}
void members(auto& each, RecordedRun::Call& of) { each(of.at, of.node, of.what, of.result); }
void members(auto& each, RecordedRun::FailedCall& of) {
  each(of.at, of.node, of.what, of.result, of.error);
}
void members(auto& each, RecordedRun::HeldCall& of) {
  each(of.at, of.node, of.what, of.since, of.nth, of.lasts, of.is_whole);
}
void members(auto& each, RecordedRun::Change& of) {
  each(of.kind, of.at, of.machine, of.harmed, of.damage, of.until, of.process, of.calls_before);
}
void members(auto& each, RecordedRun& of) {
  each(of.first_leaders, of.tries, of.calls, of.refusals, of.failed_calls, of.holds, of.changes);
}

}  // namespace quorate::sim::program
