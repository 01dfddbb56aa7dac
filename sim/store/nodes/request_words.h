// What the store's clients ask and get, in the words of a trace.
#pragma once

#include <string>

#include "sim/client/request.h"

namespace quorate::sim {

// "asks to set k0 to c1.0"
std::string asks_words(const Request& request);
// "gets OK after 0.512 ms: k0 is set"
std::string gets_words(const Request& request, const Answer& answer, Duration took);

}  // namespace quorate::sim
