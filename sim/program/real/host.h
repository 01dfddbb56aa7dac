// Helpers that call the real kernel and its tools. They throw CannotRun if that fails.
#pragma once

#include <poll.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fd.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim::program::real {

namespace fs = std::filesystem;

// Returns `result`. If it is negative, throws CannotRun with "can't ACTION" and the text of errno.
int must(long result, const std::string& action);

// These three return an empty value if the file can't be read, as a process may have just ended.
std::string text_of_file(const fs::path& file);
std::string target_of(const fs::path& link);
std::vector<int> numbers_in(const fs::path& folder);

// Writes the file, and creates any missing folders above it.
void put_text(const fs::path& file, std::string_view text);

// Makes a recursive bind mount.
void bind_at(const fs::path& from, const fs::path& to);

inline fs::path proc_of(int task) { return "/proc/" + std::to_string(task); }
// Returns the path in /proc of one of this process's descriptors.
inline fs::path path_to(const Fd& own) {
  return proc_of(::getpid()) / "fd" / std::to_string(own.get());
}
// A pidfd; none if the process is gone.
Fd handle_of(pid_t process);
// A copy of another process's descriptor; none if that is closed.
Fd descriptor_of(pid_t process, int number);

// Runs a program, preferably from the system's folders, and returns all that it has printed. If the
// program is missing, the error names the Debian `package`.
std::string run_system_tool(std::vector<std::string> words, const std::string& package,
                            const std::string& input = {});

Time real_now();

// A set of descriptors to poll once, each with its handler.
class Poller {
 public:
  // `handler` gets the events that have occurred.
  void add(const Fd& file, short events, std::function<void(short)> handler);
  void wait(Duration longest);

 private:
  std::vector<pollfd> files_;
  std::vector<std::function<void(short)>> handlers_;
};

}  // namespace quorate::sim::program::real
