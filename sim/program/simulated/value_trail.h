// Follows one value over the nodes' disks, for the report of a write that a read has missed: where
// it was, whether it was synced, and what took it.
//
// It looks for the value's bytes, so it does not see one that is stored compressed or encoded.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "reports/clue.h"
#include "sim/program/kernel/kernel.h"
#include "sim/program/system/system.h"
#include "sim/run/sought_text.h"

namespace quorate::sim::program {

class ValueTrail {
 public:
  // A value of the workload, or a text that `follow` has matched. The system must outlive it.
  ValueTrail(const std::string& value, const System& system);

  // A client sends a write: the value of a register, or else the words of the request.
  void hear_of(const std::string& written);
  // A power loss or a failed sync has harmed that file.
  void add_loss(Party node, InodeId file, const reports::Clue& event);
  // The machine's disk may have changed by `event`, whose words say what the node has done.
  void look(const Machine& machine, const reports::Clue& event, bool is_power_loss);
  // In the order of their times, and then what each node has in the end.
  std::vector<reports::Clue> clues() const;

 private:
  enum class Held : std::uint8_t { no, unsynced, synced, only_cached };
  struct File {
    std::tuple<std::uint64_t, std::uint64_t, std::size_t, std::uint32_t> stamp;  // changes with it
    Held held = Held::no;
    std::uint64_t offset = 0;
    std::string path;
    std::size_t step = 0;  // that has made it so
  };
  struct Node {
    std::map<InodeId, File> files;
    std::vector<reports::Clue> steps;
    std::vector<std::pair<InodeId, reports::Clue>>
        losses;                 // of any file, by a power loss or a failed sync
    std::set<InodeId> holders;  // the files that have held it
  };

  std::optional<std::uint64_t> find(std::string_view bytes) const;
  std::optional<std::uint64_t> find(const Contents& contents) const;
  static std::string change_of(const File& before, const File& after, const std::string& deed,
                               bool is_power_loss);
  File state_of(const FileSystem& disk, InodeId id) const;

  Roles roles_;
  std::string value_;
  std::optional<SoughtText> text_;  // unless it is of a register
  bool is_written_ = false;
  std::string sequels_;  // the bytes that follow it in longer values: "c1.1" is not in "c1.12"
  std::map<Party, Node> nodes_;
};

}  // namespace quorate::sim::program
