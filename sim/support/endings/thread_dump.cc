#include "sim/support/endings/thread_dump.h"

#include <algorithm>

#include "sim/support/endings/origins.h"

namespace quorate::sim::endings {

namespace {

// Returns the calls below that line, from the innermost one of the user's code, if there is any.
std::vector<CodeAddress> dumped_calls(const Output& output, std::size_t at) {
  std::vector<CodeAddress> calls;
  while (output.is_indented(++at))
    if (output[at].starts_with("\tat "))
      calls.push_back({.file = {},
                       .function = between(output[at], "at ", "("),
                       .place = between(output[at], "(", ")")});
  const auto own = std::ranges::find(calls, Origin::user, [](const CodeAddress& call) {
    return origin_of(call.function, call.place);
  });
  if (own != calls.end()) calls.erase(calls.begin(), own);
  return calls;
}

}  // namespace

ThreadDump thread_dump_in(const Output& output) {
  const std::optional<std::size_t> cycle = output.find(0, {"Found one Java-level deadlock:"});
  Causes threads, suspects;
  bool may_go_on = false;
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string name = between(output[at], "\"", "\" #"),
                      state = between(output[at + 1], "java.lang.Thread.State: ");
    if (state.empty() ||
        starts_with_any(name, {"Reference Handler", "Finalizer", "Common-Cleaner", "Cleaner-"}))
      continue;
    Cause thread{.headline = "Java's thread \"" + name + "\" is " + state,
                 .frames = dumped_calls(output, at)};
    if (thread.frames.empty()) continue;
    may_go_on = may_go_on || !starts_with_any(state, {"WAITING", "BLOCKED"});
    const bool is_suspect =
        state.starts_with("BLOCKED") || (cycle && output.find(*cycle, {'"' + name + "\":"}));
    (is_suspect ? suspects : threads).push_back(std::move(thread));
  }
  threads.insert(threads.end(), suspects.begin(), suspects.end());
  return {threads, cycle.has_value(), !threads.empty() && !may_go_on};
}

}  // namespace quorate::sim::endings
