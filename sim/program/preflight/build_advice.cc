#include "sim/program/preflight/build_advice.h"

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/go_table.h"

namespace quorate::sim::program {

namespace {

// The data of such programs is moved whenever another node runs (sim/linux/cpu/low_memory.h).
bool is_go_with_fixed_addresses(const SystemCommand& command) try {
  const InstalledFile* const file = InstalledFile::at(command.path);
  if (file == nullptr || !is_go_program(*file)) return false;
  const std::vector<Elf64_Ehdr> header = file->items<Elf64_Ehdr>(0, 1);
  return !header.empty() && header.front().e_type == ET_EXEC;
} catch (const CallFails&) {
  return false;
}

}  // namespace

std::string advice_on_build(const System& system) {
  if (system.nodes.size() == 1) return {};
  for (const System::Node& node : system.nodes)
    if (!node.container && is_go_with_fixed_addresses(node.main()))
      return without_folder(node.main().path) +
             " is a Go program with fixed addresses. Its sweeps are faster if you build it with "
             "-buildmode=pie.";
  return {};
}

}  // namespace quorate::sim::program
