#include "sim/program/simulated/log_paths.h"

#include <fnmatch.h>

namespace quorate::sim::program {

namespace {

bool has_file_like(const FileSystem& disk, const std::string& pattern) {
  for (InodeId file = disk.end(); file-- > FileSystem::kRoot;)
    if (disk.at(file).is_stored() &&
        ::fnmatch(pattern.c_str(), disk.path_of(file).c_str(), FNM_PATHNAME | FNM_PERIOD) == 0)
      return true;
  return false;
}

}  // namespace

void add_log_paths(const System& system, const Kernel& kernel, reports::Observations& to) {
  const NodeSet heirs = nodes_where(system.roles, [&system](const Role& role) {
    return system.role_settings.at(role.name).log_lines.is_inherited;
  });
  for (const auto& [party, machine] : kernel.machines) {
    if (is_client(party)) continue;
    const Role& role = role_of(system.roles, NodeId(party));
    const bool is_inherited = contains(heirs, NodeId(party));
    const std::string key = "log_lines.files" + (is_inherited ? "" : " of the role " + role.name);
    const std::vector<std::string>& paths = system.nodes[party - 1].log_files;
    // Placeholders make a path differ between the nodes, so it is named as on the first one.
    const std::vector<std::string>& names =
        system.nodes[first_of(is_inherited ? heirs : role.nodes).value() - 1].log_files;
    for (std::size_t nth = 0; nth < paths.size(); ++nth) {
      std::uint64_t& has_matched =
          to[{reports::Observation::Kind::log_path, key + ": " + names.at(nth)}];
      if (has_matched == 0 && has_file_like(machine.disk, paths[nth])) has_matched = 1;
    }
  }
}

}  // namespace quorate::sim::program
