#include "sim/support/endings/thread_dump.h"

#include <algorithm>
#include <cstdlib>

#include "core/base/parse_number.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/origins.h"

namespace quorate::sim::endings {

namespace {

// Returns the calls below that line.
std::vector<CodeAddress> dumped_calls(const Output& output, std::size_t at) {
  std::vector<CodeAddress> calls;
  while (output.is_indented(++at))
    if (output[at].starts_with("\tat "))
      calls.push_back({.file = {},
                       .function = between(output[at], "at ", "("),
                       .place = between(output[at], "(", ")")});
  return calls;
}

bool calls_any(const std::vector<CodeAddress>& frames, StringList parts) {
  return std::ranges::any_of(
      frames, [parts](const CodeAddress& call) { return contains_any(call.function, parts); });
}

WaitKind kind_in_java(const std::string& state, const std::vector<CodeAddress>& frames) {
  if (state.starts_with("TIMED_WAITING")) return WaitKind::idle;
  const bool is_parked_at_lock =
      state.starts_with("WAITING") &&
      calls_any(frames, {"locks.ReentrantLock.", "locks.ReentrantReadWrite", "locks.StampedLock."});
  if (state.starts_with("BLOCKED") || is_parked_at_lock) return WaitKind::lock;
  return calls_any(frames, {"Queue.put"}) ? WaitKind::handover : WaitKind::other;
}

// Before Go 1.20, every wait in the package sync has the state "semacquire".
std::string words_in_go(const std::string& state, WaitKind kind) {
  if (kind == WaitKind::lock) return "waits for a lock";
  if (state == "IO wait") return kind == WaitKind::handover ? "waits to write" : "waits to read";
  return starts_with_any(state, {"running", "runnable"}) ? "is running" : "waits in " + state;
}

}  // namespace

ThreadDump thread_dump_in(const Output& output) {
  const std::optional<std::size_t> cycle = output.find(0, {"Found one Java-level deadlock:"});
  std::vector<DumpedThread> threads, suspects;
  bool may_go_on = false;
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string name = between(output[at], "\"", "\" #"),
                      state = between(output[at + 1], "java.lang.Thread.State: ");
    if (state.empty() ||
        starts_with_any(name, {"Reference Handler", "Finalizer", "Common-Cleaner", "Cleaner-"}))
      continue;
    DumpedThread thread{.words = "Java's thread \"" + name + "\" is " + state,
                        .frames = dumped_calls(output, at)};
    if (thread.frames.empty()) continue;
    may_go_on = may_go_on || !starts_with_any(state, {"WAITING", "BLOCKED"});
    const bool is_in_cycle = cycle && output.find(*cycle, {'"' + name + "\":"});
    thread.kind = is_in_cycle ? WaitKind::lock : kind_in_java(state, thread.frames);
    thread.id = std::strtoull(between(output[at], " nid=", " ").c_str(), nullptr, 0);
    const auto own = std::ranges::find(thread.frames, Origin::user, origin_of_frame);
    if (own != thread.frames.end()) thread.frames.erase(thread.frames.begin(), own);
    (thread.kind == WaitKind::lock ? suspects : threads).push_back(std::move(thread));
  }
  threads.insert(threads.end(), suspects.begin(), suspects.end());
  return {threads, cycle.has_value(), !threads.empty() && !may_go_on};
}

WaitKind wait_kind_of(const Cause& goroutine) {
  const std::string& state = goroutine.headline;
  const std::vector<CodeAddress>& frames = goroutine.frames;
  if (starts_with_any(state, {"select", "sleep", "idle"}) ||
      calls_any(frames, {"poll.(*FD).Accept", "poll.(*FD).ReadFrom", "poll.(*FD).ReadMsg"}))
    return WaitKind::idle;
  if (calls_any(frames, {"sync.(*Mutex).Lock", "sync.(*RWMutex)."})) return WaitKind::lock;
  return state.starts_with("chan send") || calls_any(frames, {"poll.(*FD).Write"})
             ? WaitKind::handover
             : WaitKind::other;
}

std::vector<DumpedThread> go_threads_in(const Output& output) {
  std::vector<DumpedThread> threads;
  for (Cause& goroutine : goroutines_in(output)) {
    const std::string state = between(goroutine.headline, "", ",");  // without its minutes
    WaitKind kind = wait_kind_of(goroutine);
    // It may just be passing through a write or a lock. If a call blocks, its thread shows that.
    if (kind != WaitKind::idle && starts_with_any(state, {"running", "runnable", "syscall"}))
      kind = WaitKind::other;
    std::erase_if(goroutine.frames, [](const CodeAddress& code) {
      return is_in_runtime(code) || code.function.starts_with("created by ");
    });
    threads.push_back({words_in_go(state, kind), std::move(goroutine.frames), kind});
  }
  return threads;
}

std::vector<DumpedThread> python_threads_in(const Output& output) {
  std::vector<DumpedThread> threads;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (!starts_with_any(output[at], {"Thread 0x", "Current thread 0x"})) continue;
    DumpedThread thread{
        .id = parse_number<std::uint64_t>(between(output[at], "0x", " "), 16).value_or(0)};
    while (output[at + 1].starts_with("  File \"")) {
      const std::string rest = between(output[++at], "\", line ");  // "12 in load"
      thread.frames.push_back(
          {.file = {},
           .function = between(rest, " in "),
           .place = between(output[at], "\"", "\", line ") + ':' + between(rest, "", " ")});
    }
    if (thread.frames.empty()) continue;
    // A lock has no frame of its own. Conditions, queues and join() wait within the library.
    const CodeAddress& innermost = thread.frames.front();
    if (origin_of_frame(innermost) < Origin::library || innermost.function == "__enter__")
      thread.kind = WaitKind::lock;
    threads.push_back(std::move(thread));
  }
  return threads;
}

}  // namespace quorate::sim::endings
