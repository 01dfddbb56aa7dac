// Follows one value over the nodes' disks, for the report of a write that a read has missed: where
// the value was, whether it was synced, and what removed it.
//
// It looks for the value's bytes (stored_text.h), so it does not see one that is compressed.
//
// A value is lost with the rename of its file, although its bytes stay in the temporary file. What
// happens to those is told, but is not the cause.
//
// A stale read gets a cause only if no later read finds the value, and either its node once had the
// value, or every node has certainly lost it. A lost deletion gets none.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "reports/model/clue.h"
#include "sim/harness/run/failure_details.h"
#include "sim/harness/run/sought_text.h"
#include "sim/harness/run/value_fate.h"
#include "sim/harness/workload/request.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/program/simulated/page_search.h"
#include "sim/program/simulated/stored_text.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Why a value was lost. Sweeps group lost values by words_for(cause), so those must not change.
enum class LossCause : std::uint8_t {
  never_confirmed,  // a read returned the value, but its write was never answered
  never_stored,
  still_stored,
  not_synced,  // this and the next two: lost in a power loss
  failed_sync,
  directory_not_synced,
  renamed_over,  // this and the next three: removed by the program
  removed,
  truncated,
  overwritten,
  damaged,
};
const char* words_for(LossCause cause);

class ValueTrail {
 public:
  enum class Actor : std::uint8_t { program, power_loss, damage };

  // `value` is a value of the workload, or a string that `follow` has matched. `system` must
  // outlive this object.
  ValueTrail(const std::string& value, const System& system);

  // Records that a client tries a request.
  void hear_of(Party client, const Request& request);
  // Records that the client's last try succeeded.
  void hear_of_success(Party client) { is_confirmed_ = is_confirmed_ || writers_.contains(client); }
  // Records that a power loss or a failed sync has damaged `file`.
  void add_loss(Party node, InodeId file, const reports::Clue& event);
  // Looks for the value on the machine's disk, which `event` may have changed. The event's words
  // say what the node has done.
  void look(const Machine& machine, const reports::Clue& event, Actor actor);
  // Adds the value's history to `details`, with the nodes that have or had the value.
  void add_to(FailureDetails& details) const;
  ValueFate fate() const;

 private:
  enum class Held : std::uint8_t { no, unsynced, synced, only_cached };
  struct File {
    // These numbers change whenever the file does.
    std::tuple<std::uint64_t, std::uint64_t, std::size_t, std::uint32_t> stamp;
    Held held = Held::no;
    std::uint64_t offset = 0, size = 0;  // the value's offset, and the file's size
    std::string path;                    // the last under which it had the value
    std::size_t step = 0;                // the step that has led to this state
    // A power loss has undone its rename, and the program has not used it since.
    bool is_leftover = false;

    bool keeps_value() const { return held != Held::no && !is_leftover; }
  };
  struct Gone {
    std::uint64_t nth = 0;  // its position among the losses of all nodes
    LossCause cause = LossCause::never_stored;
    bool may_be_compacted = false;  // see ValueFate
  };
  struct Searches {
    PageSearch of_data, of_durable_data;
  };
  struct Node {
    std::optional<Gone> last_gone;  // the last time that any of the node's files lost the value
    std::map<InodeId, File> files;
    std::map<InodeId, Searches> searches;
    std::vector<reports::Clue> steps;
    // The harm that power losses and failed syncs have done to any file.
    std::vector<std::pair<InodeId, reports::Clue>> losses;
    std::set<InodeId> holders;  // the files that have contained the value
  };

  // If several nodes have lost the value, the first loss counts: the others may be its consequence.
  LossCause cause() const;
  // Returns the steps in the order of their times, and then what each node has in the end.
  std::vector<reports::Clue> clues() const;
  std::optional<std::uint64_t> find(std::string_view bytes) const;
  std::optional<std::uint64_t> find(const Contents& contents, PageSearch& search) const;
  static std::string change_of(const File& before, const File& after, const std::string& action,
                               bool is_power_loss);
  static LossCause cause_of(const File& before, const FileSystem& disk, InodeId id, Actor actor);
  // Sets the fields of `after` that outlast a look.
  static void carry_over(const File& before, File& after, bool is_power_loss);
  File state_of(Node& node, const FileSystem& disk, InodeId id) const;
  File state_at(Node& node, const FileSystem& disk, const std::string& path) const;

  Roles roles_;
  std::string value_;
  std::string whole_value_;
  std::optional<SoughtText> text_;     // nothing for the value of a register
  std::vector<StoredText> encodings_;  // only for that
  bool is_written_ = false, is_confirmed_ = false;
  std::set<Party> writers_;  // the clients whose last try writes the value
  std::uint64_t times_gone_ = 0;
  // The bytes that follow the value in longer values, so that "c1.1" is not found in "c1.12".
  std::string next_bytes_;
  std::map<Party, Node> nodes_;
};

}  // namespace quorate::sim::program
