#include "sim/program/simulated/wait_choice.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "sim/support/endings/origins.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using endings::Origin;
using endings::WaitKind;

constexpr int kMostThreadsPerNode = 6;  // a large server has dozens that wait for work

struct AlikeWaits {
  SeenWait first;
  std::size_t count = 0;
  NodeSet nodes = 0;
};

bool has_frame_of(const CodeStack& stack, Origin origin) {
  return std::ranges::contains(stack, origin, endings::origin_of_frame);
}

// A deadlock within a package that the user has installed is still a deadlock.
bool qualifies(const SeenWait& seen) {
  const CodeStack& stack = seen.wait.stack;
  if (seen.kind == WaitKind::hopeless || seen.kind == WaitKind::remark) return true;
  if (seen.kind == WaitKind::lock && has_frame_of(stack, Origin::package)) return true;
  return seen.kind != WaitKind::idle && has_frame_of(stack, Origin::user);
}

// A wait on a condition or a channel may be a hang, or a worker's rest. It counts as a rest if
// several nodes have it, unless the check names them all.
bool awaits_work(const AlikeWaits& group, NodeSet named) {
  return group.first.kind == WaitKind::other && count_of(group.nodes) > 1 &&
         (group.nodes & ~named) != 0;
}

// A server in Go has goroutines that wait for each of its peers, and those differ between the
// nodes after any fault. Goroutines that are stuck pile up instead, as the clients try again. But
// on a node that the check blames, a single one may hold up all others.
bool serves_peers(const AlikeWaits& group, NodeSet named, Roles roles) {
  if (contains(named, NodeId(group.first.node))) return false;
  const bool is_goroutine = group.first.pid == 0 && group.first.kind == WaitKind::other;
  return is_goroutine && group.count < count_of(role_of(roles, NodeId(group.first.node)).nodes);
}

std::vector<AlikeWaits> group_alike(std::vector<SeenWait> seen) {
  std::vector<AlikeWaits> groups;
  for (SeenWait& one : seen) {
    const NodeId node(one.node);
    auto group = std::ranges::find_if(
        groups, [&one](const AlikeWaits& other) { return are_alike(one, other.first); });
    if (group == groups.end()) group = groups.insert(group, AlikeWaits{std::move(one)});
    ++group->count;
    group->nodes |= bit(node);
  }
  return groups;
}

// Keeps only the user's frames, if there are any, since a short report has room for few.
ThreadWait shown_wait(const AlikeWaits& group, Roles roles) {
  ThreadWait wait = group.first.wait;
  wait.kind = group.first.kind;
  if (has_frame_of(wait.stack, Origin::user))
    std::erase_if(wait.stack, [](const CodeAddress& code) {
      return endings::origin_of_frame(code) != Origin::user;
    });
  wait.words = host_name_of(group.first.node, roles) + ": " + wait.words;
  if (group.count == 1) return wait;
  std::vector<std::string> others;
  for (const NodeId node : EachOf{group.nodes & ~bit(NodeId(group.first.node))})
    others.push_back(host_name_of(node.value(), roles));
  wait.words += " (and " + reports::grouped(group.count - 1) + " like it" +
                (others.empty() ? "" : ", also on " + join(others, ", ")) + ')';
  return wait;
}

// Returns the line of the user's innermost frame, if the stack itself has one.
std::string users_place_in(const CodeStack& stack) {
  for (const CodeAddress& code : stack)
    if (!code.place.empty() && endings::origin_of_frame(code) == Origin::user) return code.place;
  return {};
}

// For a goroutine in a system call, its thread tells more. Other threads belong to the scheduler.
void add_goroutines_of(const RuntimeDump& dump, std::vector<SeenWait>& to) {
  std::set<std::string> places_of_threads;
  for (SeenWait& seen : to) {
    if (seen.node != dump.machine || seen.pid != dump.pid) continue;
    if (std::string place = users_place_in(seen.wait.stack); !place.empty())
      places_of_threads.insert(std::move(place));
    else if (seen.kind > WaitKind::hopeless)
      seen.kind = WaitKind::idle;
  }
  for (endings::DumpedThread& one : endings::go_threads_in(endings::Output(dump.lines))) {
    if (one.kind == WaitKind::other && places_of_threads.contains(users_place_in(one.frames)))
      continue;
    const std::string words = "a goroutine of " + dump.process + ' ' + one.words;
    to.push_back({dump.machine, {words, 0, std::move(one.frames)}, one.kind, words});
  }
}

void describe_in_java(const endings::DumpedThread& dumped, SeenWait& seen) {
  seen.wait.stack = dumped.frames;
  if (!seen.is_in_futex) return;  // the kernel knows more about sockets and files
  seen.kind = dumped.kind;
  seen.wait.words = dumped.words;
}

void describe_in_python(const endings::DumpedThread& dumped, SeenWait& seen) {
  seen.wait.stack = dumped.frames;
  if (!seen.is_in_futex || seen.kind != WaitKind::other) return;
  seen.kind = dumped.kind;
  if (seen.kind == WaitKind::lock) seen.wait.words += ", for a lock";
}

}  // namespace

bool are_alike(const SeenWait& one, const SeenWait& other) {
  const auto place = [](const CodeAddress& code) { return std::tie(code.address, code.place); };
  return one.kind == other.kind && one.state == other.state &&
         std::ranges::equal(one.wait.stack, other.wait.stack, {}, place, place);
}

void add_dump(const RuntimeDump& dump, std::vector<SeenWait>& to) {
  const endings::Output output(dump.lines);
  if (dump.runtime == Runtime::go) return add_goroutines_of(dump, to);
  const bool is_java = dump.runtime == Runtime::java;
  for (const endings::DumpedThread& one :
       is_java ? endings::thread_dump_in(output).threads : endings::python_threads_in(output)) {
    const auto seen = std::ranges::find_if(to, [&](const SeenWait& thread) {
      return thread.node == dump.machine && thread.pid == dump.pid &&
             (is_java ? std::cmp_equal(thread.thread, one.id) : thread.pthread == one.id);
    });
    if (seen != to.end()) (is_java ? describe_in_java : describe_in_python)(one, *seen);
  }
}

void choose_waits(std::vector<SeenWait> seen, NodeSet named, Roles roles, FailureDetails& to) {
  std::ranges::stable_sort(seen, {}, [named](const SeenWait& one) {
    return std::tuple(one.kind != WaitKind::lock, !contains(named, NodeId(one.node)), one.kind);
  });
  std::map<Party, int> threads_shown;
  for (const AlikeWaits& group : group_alike(std::move(seen))) {
    const SeenWait& first = group.first;
    if (qualifies(first) && !awaits_work(group, named) && !serves_peers(group, named, roles) &&
        (first.kind == WaitKind::remark || ++threads_shown[first.node] <= kMostThreadsPerNode))
      to.waits.push_back(shown_wait(group, roles));
    if (!first.wait.stack.empty()) to.all_stacks.push_back(first.wait.stack);
  }
}

}  // namespace quorate::sim::program
