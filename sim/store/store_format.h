// The store's scenario files: the key `profile`, the timers and sizes of its nodes, and its probes.
#pragma once

#include <string>
#include <string_view>

#include "sim/harness/scenario/scenario_json.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"

namespace quorate::sim {

const ScenarioFormat& store_format();

// These throw ScenarioError.
inline Scenario read_scenario_text(std::string_view text, const std::string& name) {
  return read_scenario(store_format(), text, name);
}
inline Scenario read_scenario_file(const std::string& path) {
  return read_scenario_text(reading::read_text_file(path), path);
}

inline std::string write_scenario(const Scenario& scenario) {
  return write_scenario(store_format(), scenario);
}

// Returns the key of a timeout that does not exceed `heartbeat_ms`, or an empty string. With such a
// timeout, even a fault-free cluster breaks its own connections or holds one election after the
// other.
std::string_view shorter_than_a_heartbeat(const Scenario& scenario);

}  // namespace quorate::sim
