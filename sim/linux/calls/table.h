// The table of system calls. Each family of calls has a source file, which ends with its rows.
//
//   long sys_dup(Call& call, int descriptor);
//   row<sys_dup>(SYS_dup)
//
// A row converts the registers to the arguments that its function declares. A call counts as fully
// supported unless its row is wrapped in partial() or with_gaps(), or only returns ENOSYS.
// sim/docs/reference/calls.md is generated from the rows.
//
// To add a system call: write its function and its row in its family's file in sim/linux/calls. If
// it does less than Linux's, wrap the row in partial() or with_gaps(). Then use the call, and
// provoke its errors, in a program of sim/linux/conformance. That program must print the same in
// the simulator as on the real kernel.
#pragma once

#include <sys/syscall.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

struct CallRow {
  enum class Support : std::uint8_t { complete, with_gaps, partial, refused };

  long number = 0;
  long (*perform)(Call&) = nullptr;
  std::size_t arguments = 0;
  unsigned paths = 0;  // a bit for each argument that is a Path
  Support support = Support::complete;
  const char* note = "";  // how the call differs from Linux's, unless `support` is `complete`
};
inline constexpr long kCallNumbers = 512;
using CallRows = std::vector<CallRow>;

inline std::uint64_t argument_of(const Registers& registers, std::size_t nth) {
  using R = GeneralRegisters;
  return registers.*std::array{&R::rdi, &R::rsi, &R::rdx, &R::r10, &R::r8, &R::r9}[nth];
}

template <auto kFunction>
CallRow row(long number) {
  return []<class... Arguments>(long of, long (*)(Call&, Arguments...)) {
    return [of]<std::size_t... kNth>(std::index_sequence<kNth...>) {
      const auto perform = [](Call& call) {
        return kFunction(call, static_cast<Arguments>(argument_of(call.thread.registers, kNth))...);
      };
      return CallRow{of, perform, sizeof...(kNth),
                     ((unsigned{std::is_same_v<Arguments, Path>} << kNth) | ... | 0U)};
    }
    (std::index_sequence_for<Arguments...>());
  }(number, kFunction);
}

inline CallRow partial(CallRow of, const char* note) {
  of.support = CallRow::Support::partial;
  of.note = note;
  return of;
}

// Marks a call whose usual forms are fully supported. Its function reports any other form with
// Call::lacks().
inline CallRow with_gaps(CallRow of, const char* note) {
  of.support = CallRow::Support::with_gaps;
  of.note = note;
  return of;
}

// Implements a call that only returns `kResult`: it has nothing to do in the simulator, or Linux
// may lack it too, so that programs do without it.
template <long kResult>
long returns(Call& call) {
  call.is_idle = true;
  return kResult;
}

template <>
inline CallRow row<returns<-ENOSYS>>(long number) {
  return {number, returns<-ENOSYS>, 0, 0, CallRow::Support::refused, "fails with ENOSYS"};
}

CallRows aio_calls();
CallRows descriptor_calls();
CallRows file_calls();
CallRows memory_calls();
CallRows message_calls();
CallRows name_calls();
CallRows option_calls();
CallRows poll_calls();
CallRows process_calls();
CallRows shared_memory_calls();
CallRows signal_calls();
CallRows socket_calls();
CallRows system_calls();
CallRows time_calls();
CallRows transfer_calls();
CallRows user_calls();
CallRows watch_calls();

const CallRow* row_of_call(long number);  // returns null if the call has no row
// Tries the call whose number is in the thread's rax. Returns its result or -errno, or one of the
// constants of call.h. No call reaches the real kernel: one without a row is reported, and fails.
long perform(Call& call);
std::string name_of_call(long number);
// Returns text such as `openat(-100, "wal", 66, 420)`. Call it before perform().
std::string words_of_call(const Call& call);

}  // namespace quorate::sim::program
