// Writes System::first_data at the end of a warm-up, through the system's own client.
//
// Both functions throw CannotRun if the system does not take the writes.
#pragma once

#include "sim/program/machines/first_start.h"

namespace quorate::sim::program {

// Writes until all is stored, `is_enough` returns true, or a node has failed. It writes in batches,
// waits for the replicas after each, and stops early if they are slow. Returns what was written.
FirstData write_first_data(FirstStart& machines, const std::function<bool()>& is_enough);

// Checks that the keys of a run are still free, and that there is room for its writes. It fills
// that room, so the machines are of no further use. It stops if a node fails, or at a key that is
// not free; it then returns a WarmUp::wrong_answer.
std::string check_room_for_run(FirstStart& machines, const FirstData& stored);

}  // namespace quorate::sim::program
