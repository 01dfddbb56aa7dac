#include "sim/support/system/tool.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include <sys/prctl.h>
#include "core/base/fd.h"
#include "sim/support/system/argv.h"
#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

// Unlike a pipe, a file never fills up, so the caller need not read while the tool runs. O_APPEND
// keeps the tool's processes from overwriting each other's output.
Fd memory_file(const char* name) {
  Fd file(::memfd_create(name, MFD_CLOEXEC));
  if (file) ::fcntl(file.get(), F_SETFL, O_APPEND);
  return file;
}

std::string text_in_memory_file(const Fd& file) {
  const off_t size = ::lseek(file.get(), 0, SEEK_END);
  std::string text(static_cast<std::size_t>(std::max<off_t>(size, 0)), '\0');
  const ssize_t count = ::pread(file.get(), text.data(), text.size(), 0);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return text;
}

}  // namespace

std::string ToolResult::complaint() const {
  constexpr std::size_t kLongestComplaint = 300;
  for (const std::string& line : split_lines(errors))
    if (!line.empty() && !contains_ignoring_case(line, "level=warning"))
      return reading::shown(line, kLongestComplaint);
  return {};
}

ToolResult run_tool(std::vector<std::string> words, const ToolOptions& options) {
  const Fd input = memory_file("input");
  const Fd output = memory_file("output");
  const Fd errors = memory_file("errors");
  if (!input || !output || !errors) return {.start_error = errno};
  for (std::string_view rest = options.input; !rest.empty();) {
    const ssize_t written = ::write(input.get(), rest.data(), rest.size());
    if (written < 0) return {.start_error = errno};
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  ::lseek(input.get(), 0, SEEK_SET);

  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  const auto redirect = [&actions](int stream, int to) {
    ::posix_spawn_file_actions_adddup2(&actions, to, stream);
  };
  if (options.streams != ToolStreams::output_only) redirect(STDIN_FILENO, input.get());
  redirect(STDOUT_FILENO, output.get());
  if (options.streams == ToolStreams::separate) redirect(STDERR_FILENO, errors.get());
  if (options.streams == ToolStreams::merged) redirect(STDERR_FILENO, STDOUT_FILENO);
  const std::vector<char*> argv = argv_of(words);
  pid_t pid = 0;
  // A process that simulates programs traps rdtsc. The tool would inherit that, and crash.
  int counter_mode = PR_TSC_ENABLE;
  ::prctl(PR_GET_TSC, &counter_mode);
  ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
  const int error = ::posix_spawnp(&pid, argv.front(), &actions, nullptr, argv.data(), environ);
  ::prctl(PR_SET_TSC, counter_mode);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return {.start_error = error};

  int status = -1;
  do {
    if (const int signal = DeferredInterrupts::arrived(); signal != 0) ::kill(pid, signal);
  } while (::waitpid(pid, &status, 0) < 0 && errno == EINTR);
  return {.has_succeeded = status == 0,
          .output = text_in_memory_file(output),
          .errors = text_in_memory_file(errors)};
}

}  // namespace quorate::sim
