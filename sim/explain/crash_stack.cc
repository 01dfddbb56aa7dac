#include "sim/explain/crash_stack.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "reports/words.h"
#include "sim/json/wording.h"
#include "sim/run/runner.h"
#include "sim/run/runs.h"
#include "sim/workers/shared_memory.h"

namespace quorate::sim {

namespace {

// A worker is a fork, so its addresses are good in the parent.
struct ReturnAddresses {
  static constexpr int kMost = 48;

  std::array<void*, kMost> innermost_first{};
  int count = 0;
};

struct StackFrame {
  std::string function;
  std::string place;  // "log.cc:12"; empty: not known
};

ReturnAddresses* addresses_of_crash = nullptr;

void keep_addresses(int /*signal*/) {
  ReturnAddresses& kept = *addresses_of_crash;
  kept.count = ::backtrace(kept.innermost_first.data(), ReturnAddresses::kMost);
  ::_exit(1);
}

// On a stack of its own, since the node may have used up the usual one.
void catch_crashes(ReturnAddresses& to) {
  constexpr std::size_t kStackBytes = 256 << 10;
  addresses_of_crash = &to;
  ::backtrace(to.innermost_first.data(), 1);  // loads the unwinder, which a handler must not do
  const stack_t stack{.ss_sp = new char[kStackBytes], .ss_flags = 0, .ss_size = kStackBytes};
  ::sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_handler = keep_addresses;
  action.sa_flags = SA_ONSTACK;
  for (const int signal : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP})
    ::sigaction(signal, &action, nullptr);
}

std::vector<std::string> lines_printed_by(const std::string& command) {
  const std::unique_ptr<FILE, int (*)(FILE*)> pipe(::popen(command.c_str(), "r"), ::pclose);
  std::vector<std::string> lines(1);
  for (int c = 0; pipe && (c = std::fgetc(pipe.get())) != EOF;)
    c == '\n' ? void(lines.emplace_back()) : lines.back().push_back(static_cast<char>(c));
  lines.pop_back();
  return lines;
}

std::vector<CodeAddress> in_files(const ReturnAddresses& addresses) {
  constexpr int kOfTheHandler = 2;  // itself, and the kernel's way back from it
  std::vector<CodeAddress> stack;
  for (int i = kOfTheHandler; i < addresses.count; ++i) {
    // All but the first are where a call returns to, which may be in the next line.
    const char* const address =
        static_cast<const char*>(addresses.innermost_first[static_cast<std::size_t>(i)]) -
        (i == kOfTheHandler ? 0 : 1);
    Dl_info symbol{};
    link_map* object = nullptr;
    if (::dladdr1(address, &symbol, reinterpret_cast<void**>(&object), RTLD_DL_LINKMAP) == 0)
      continue;
    std::error_code none;
    stack.push_back({*object->l_name != '\0'
                         ? object->l_name
                         : std::filesystem::read_symlink("/proc/self/exe", none).string(),
                     reinterpret_cast<std::uintptr_t>(address) - object->l_addr});
  }
  return stack;
}

// More than one where calls are inlined. None in a runtime, or outside of files.
std::vector<StackFrame> frames_at(const CodeAddress& code) {
  if (is_in_runtime(code)) return {};
  if (!code.place.empty()) return {{code.function, code.place}};
  const std::filesystem::path file = code.file;
  if (file.empty()) return {};
  const std::string offset = reports::hex_offset(code.address);
  const std::string word = reports::shell_word(file.string());
  const std::vector<std::string> said =
      lines_printed_by("addr2line -Cfise " + word + ' ' + offset + " 2>/dev/null");
  std::vector<StackFrame> frames;
  for (std::size_t i = 0; i + 1 < said.size() && said[i] != "??"; i += 2) {
    const std::string place = said[i + 1].substr(0, said[i + 1].find(" (discriminator"));
    frames.push_back({said[i], place.ends_with('?') || place.ends_with(":0") ? "" : place});
  }
  // In a stripped file addr2line names the nearest exported function, which is mostly another.
  // nm would tell that, too, but takes 40 ms where it loads the linker's plugins.
  const auto is_stripped = [&word] {
    return lines_printed_by("readelf -SW " + word + " 2>/dev/null | grep SYMTAB").empty();
  };
  if (frames.empty() || (frames.front().place.empty() && is_stripped()))
    return {{code.function.empty() ? file.filename().string() + '+' + offset : code.function, ""}};
  return frames;
}

bool is_in_namespace(const StackFrame& frame, std::string_view name) {
  const std::string_view head =
      std::string_view(frame.function).substr(0, frame.function.find_first_of("<("));
  return head.substr(head.rfind(' ') + 1).starts_with(name);
}

}  // namespace

std::vector<std::string> stack_lines(std::span<const CodeAddress> innermost_first,
                                     std::size_t most) {
  constexpr std::size_t kLongestFunction = 90;
  std::vector<std::string> lines;
  bool has_places = false;
  for (const CodeAddress& code : innermost_first) {
    if (lines.size() >= most) break;
    const std::vector<StackFrame> frames = frames_at(code);
    const bool is_simulator = !frames.empty() && is_in_namespace(frames.back(), "quorate::");
    if (is_simulator && !lines.empty()) break;
    for (const StackFrame& frame : frames) {
      if (is_simulator || is_in_namespace(frame, "std::") || frame.function == "_start") continue;
      has_places = has_places || !frame.place.empty();
      lines.push_back(reading::shown(frame.function, kLongestFunction) +
                      (frame.place.empty() ? "" : " at " + frame.place));
    }
  }
  if (!lines.empty() && !has_places && most == kCrashFrames)
    lines.emplace_back("(compile with -g for files and lines)");
  return lines;
}

std::vector<std::string> crash_stack(const NodeKind& kind, const Scenario& scenario,
                                     std::uint64_t seed) {
  const SharedMemory<ReturnAddresses> addresses;
  const auto run = [&](std::uint64_t) {
    catch_crashes(*addresses);
    Runner(kind).run(scenario, seed);
    return std::string();
  };
  WorkerSettings settings = worker_settings(kind, {});
  settings.restores_image = false;
  run_in_workers(
      1, run, [](JobResult&&) { return false; }, settings);
  return stack_lines(in_files(*addresses));
}

}  // namespace quorate::sim
