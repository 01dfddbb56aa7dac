// Describes the store's frames, requests and answers in a few words, for a trace or a picture.
#pragma once

#include <string>

#include "core/base/bytes.h"
#include "sim/harness/run/run_event.h"
#include "sim/harness/workload/request.h"

namespace quorate::sim {

// Returns the size of the frame at the start of `bytes`, or 0 if it is incomplete. Malformed bytes
// all count as one frame.
std::size_t frame_size(ByteSpan bytes);
MessageWords frame_words(ByteSpan bytes);

// Returns a phrase such as "asks to set k0 to c1.0".
std::string asks_words(const Request& request);
// Returns a phrase such as "gets OK after 0.512 ms: k0 is set".
std::string gets_words(const Request& request, const Answer& answer, Duration took);

}  // namespace quorate::sim
