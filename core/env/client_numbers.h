// The limit on the number of a client that sends ONCE.
//
// A session must be numbered above all that were ever dropped (protocol/sessions.h), so one number
// that is far too high would lock out all other clients. Clients therefore number themselves by the
// clock, and a node refuses a number from the future. Only the node that is asked decides that,
// before anything is logged: what a log means never depends on a clock.
#pragma once

#include <quorate/units.h>

#include <string>

#include "core/base/ids.h"
#include "core/protocol/node.h"

namespace quorate {

// Returns the error for that client's write, or an empty string if the node may take the write.
// `wall_clock` is the time since 1970.
std::string refusal_of_client(ClientId client, Duration wall_clock, const Node& node);

}  // namespace quorate
