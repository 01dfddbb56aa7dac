// A witness for tests: it records one line for each applied command and each failure.
#pragma once

#include <string>
#include <vector>

#include "core/replica/witness.h"

namespace quorate {

struct Heard final : Witness {
  void call_begins(NodeId, const char*, std::uint32_t, std::string_view) override {}
  void call_ends(NodeId) override {}
  void applied(NodeId, std::uint64_t index, std::string_view command) override {
    lines.push_back(std::to_string(index) + " " + std::string(command));
  }
  void noted(NodeId, std::string_view) override {}
  void reached(std::string_view) override {}
  void broken(NodeId, std::string_view why) override { lines.emplace_back(why); }
  void threw(NodeId, std::string_view what) override { lines.emplace_back(what); }
  std::vector<std::string> lines;
};

}  // namespace quorate
