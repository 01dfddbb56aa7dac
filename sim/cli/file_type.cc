#include "sim/cli/file_type.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "reports/model/result.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/support/json/input_file.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

FileType type_of_object(const sim::reading::JsonObject& object) {
  const auto has_any = [&object](sim::StringList keys) {
    return std::ranges::any_of(keys, [&object](auto key) { return find(object, key) != nullptr; });
  };
  if (has_any({"run", "node-1", "roles", "image"})) return FileType::system;
  if (has_any({"test"}) && has_any({"speed", "variables"})) return FileType::failure_of_test;
  if (has_any({"verdict"})) return FileType::other;  // a result, which may name its `command`
  const bool is_scenario = has_any({"cluster", "faults", "random_faults"});
  return has_any({"client", "finally", "ready", "command"}) && !is_scenario
             ? FileType::faulty_system
             : FileType::other;
}

}  // namespace

FileType type_of_file(const std::string& path) {
  std::error_code none;
  if (!std::filesystem::is_regular_file(path, none)) return FileType::other;
  if (sim::is_pack(path)) return FileType::pack;
  std::string bytes;
  try {
    bytes = sim::reading::InputFile(path).read(sim::reading::kLargestText + 1);
    if (sim::starts_with_any(bytes, {"\177ELF", "#!"})) return FileType::executable;
    if (const auto kept = sim::read_if_failure_file(path)) {
      if (kept->check == reports::kTestCheck) return FileType::failure_of_test;
      return kept->build_ids.empty() ? FileType::other : FileType::failure_of_system;
    }
    const sim::reading::JsonValue whole = sim::reading::parse_json(bytes, path);
    return whole.object() == nullptr ? FileType::other : type_of_object(*whole.object());
  } catch (const sim::ScenarioError&) {
    const bool is_system =
        looks_like_yaml(path, bytes) && sim::contains_any(bytes, {"services:", "image:", "run:"});
    if (is_system) return FileType::system;
    return sim::contains_any(bytes, {R"("run")", R"("roles")"}) ? FileType::faulty_system
                                                                : FileType::other;
  }
}

bool looks_like_yaml(const std::string& path, const std::string& bytes) {
  if (path.ends_with(".yaml") || path.ends_with(".yml")) return true;
  std::istringstream lines(sim::reading::with_plain_lines(bytes));
  for (std::string line; std::getline(lines, line);)
    if (const std::size_t at = line.find_first_of("#:{[/\""); at != line.npos && line[at] != '#')
      return line[at] == ':';
  return false;
}

}  // namespace quorate::cli
