// The store's frames in a few words, for a picture.
#pragma once

#include "core/base/bytes.h"
#include "sim/run/run_event.h"

namespace quorate::sim {

// Of the frame with which these bytes begin; 0: it is not whole yet. What is no frame counts as
// one.
std::size_t frame_size(ByteSpan bytes);
MessageWords frame_words(ByteSpan bytes);

}  // namespace quorate::sim
