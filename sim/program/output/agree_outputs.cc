#include "sim/program/output/agree_outputs.h"

#include <algorithm>
#include <string>
#include <utility>

namespace quorate::sim::program {

std::size_t first_difference(const System& system, Party of_one, std::string_view one,
                             Party of_other, std::string_view other) {
  if (one == other) return std::string_view::npos;
  if (system.settings_of(NodeId(of_one)).agrees_exactly)
    return std::ranges::mismatch(one, other).in1 - one.begin();
  const std::pair<std::string, std::string> own[] = {
      {to_text(address_of(of_one)), to_text(address_of(of_other))},
      {system.name_of(of_one), system.name_of(of_other)}};
  const auto begins_with = [](std::string_view text, const std::string& name) {
    return text.starts_with(name) && text.substr(name.size(), 1).find_first_of("0123456789") != 0;
  };
  for (std::string_view rest = one; !rest.empty() || !other.empty();) {
    if (rest.substr(0, 1) != other.substr(0, 1)) return one.size() - rest.size();
    const auto* const names = std::ranges::find_if(own, [&](const auto& both) {
      return begins_with(rest, both.first) && begins_with(other, both.second);
    });
    rest.remove_prefix(names == std::end(own) ? 1 : names->first.size());
    other.remove_prefix(names == std::end(own) ? 1 : names->second.size());
  }
  return std::string_view::npos;
}

}  // namespace quorate::sim::program
