#include "sim/guest/throw_site.h"

#include <unwind.h>

#include "sim/guest/refused_calls.h"
#include "sim/support/workers/own_stack.h"

namespace quorate::sim {

namespace {

OwnStack last_throw;

}  // namespace

std::vector<CodeAddress> stack_of_last_throw() { return last_throw.in_files(); }

}  // namespace quorate::sim

// Each `throw` calls this function of the unwinder. It is weak, so that a static unwinder wins.
extern "C" [[gnu::weak, gnu::visibility("default")]] _Unwind_Reason_Code _Unwind_RaiseException(
    _Unwind_Exception* exception) {
  static auto* const real = quorate::sim::next<decltype(_Unwind_RaiseException)>(__func__);
  if (quorate::sim::in_turn()) record_stack(quorate::sim::last_throw);
  return real(exception);
}
