#include "core/base/bytes.h"

namespace quorate {

void append_bytes(Bytes& to, ByteSpan from) {
  constexpr std::size_t kFirstBytes = 128;  // instead of growing with each small piece
  if (to.data() == nullptr) to.reserve(kFirstBytes);
  to.insert(to.end(), from.begin(), from.end());
}

}  // namespace quorate
