#include "sim/program/system/system.h"

#include <fnmatch.h>
#include <sys/wait.h>

#include <algorithm>
#include <utility>

#include "sim/linux/interface/machine_paths.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

SystemCommand System::client_command(Party node) const {
  if (!client_takes_node()) return client_program().command;
  return filled_late(filled_late(client_program().command, "node", to_text(address_of(node))),
                     "server", to_text(nodes[node - 1].server));
}

bool System::is_log_file(Party node, const std::string& path) const {
  return std::ranges::any_of(nodes[node - 1].log_files, [&path](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
  });
}

std::string System::own_name_of(Party machine) const {
  const bool has_own = !is_client(machine) && !nodes[machine - 1].host_name.empty();
  if (has_own) return nodes[machine - 1].host_name;
  return shares_localhost && project_on(machine) != nullptr ? kSharedHostName : name_of(machine);
}

bool RoleSettings::is_ok_exit(int status) const {
  if (!ok_exits) return status == 0;
  return WIFEXITED(status) && std::ranges::contains(*ok_exits, WEXITSTATUS(status));
}

TextsByName System::files_of(Party machine) const {
  TextsByName all = is_client(machine) ? TextsByName() : nodes[machine - 1].files;
  all.emplace(kHostsFile, is_client(machine) ? client_hosts : hosts);
  all.emplace("/etc/hostname", own_name_of(machine) + '\n');
  all.emplace("/etc/host.conf", "multi on\n");  // or glibc finds only the first machine of a role
  all.emplace("/etc/resolv.conf", "");
  return all;
}

System System::resized(std::int64_t count, std::int64_t with_spares,
                       const TextsByName& values) const {
  if (count + spares == std::ssize(nodes) && with_spares == spares &&
      with_first_values(choices, values) == chosen)
    return *this;
  System other = read_again(count, with_spares, values);
  other.read_command = read_command;
  other.offers = offers;  // a caller may have changed these
  for (std::size_t nth = 0; nth < roles.size(); ++nth) other.roles[nth].offers = roles[nth].offers;
  other.why_always_warm = why_always_warm;
  other.fsync_keeps_name = fsync_keeps_name;
  return other;
}

System System::with_harmless_signs(std::vector<std::uint64_t> signs) const {
  System other = *this;
  if (auto* const http = std::get_if<HttpClient>(&other.client))
    http->statuses.harmless_signs = std::move(signs);
  return other;
}

System System::at_first_start() const {
  System cold = *this;
  cold.warm_up_ms = 0;
  cold.starts_early = false;
  cold.skips_warm_up = true;
  return cold;
}

std::string System::why_no_data() const {
  if (!has_client() || !has_registers()) return "the system has no client of registers";
  if (max_writes < 2 * FirstData::kMostKeys) return "`max_writes` is below 2,000";
  return {};
}

System System::with_data(FirstData data) const {
  System loaded = *this;
  loaded.first_data = data;
  if (!std::exchange(loaded.starts_early, true))
    loaded.why_always_warm = "the run begins with data";
  return loaded;
}

std::set<std::string> hints_for(const System& system, const std::string& report) {
  std::set<std::string> hints = system.hints;
  if (contains_any(report, {"ModuleNotFoundError", "ImportError", "SyntaxError", "LoadError",
                            "Cannot find module", "UnsupportedClassVersionError"}))
    hints.insert(system.hints_on_versions.begin(), system.hints_on_versions.end());
  if (!system.project && !system.has_containers() && contains_ignoring_case(report, "no such file"))
    hints.insert(R"(Commands start in an empty /data. With "project": "." they start beside the )"
                 "system file, and can write anywhere.");
  return hints;
}

}  // namespace quorate::sim::program
