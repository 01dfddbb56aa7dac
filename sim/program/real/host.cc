#include "sim/program/real/host.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstring>

#include "core/base/parse_number.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/wording.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim::program::real {

int must(long result, const std::string& action) {
  if (result < 0) throw CannotRun("can't " + action + ": " + std::strerror(errno));
  return static_cast<int>(result);
}

std::string text_of_file(const fs::path& file) {
  const Fd in(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text;
  std::array<char, 4096> part;
  for (ssize_t size = 0; (size = ::read(in.get(), part.data(), part.size())) > 0;)
    text.append(part.data(), size);
  return text;
}

std::string target_of(const fs::path& link) {
  std::error_code none;
  return fs::read_symlink(link, none);
}

std::vector<int> numbers_in(const fs::path& folder) {
  std::vector<int> numbers;
  std::error_code none;
  for (fs::directory_iterator entry(folder, none), end; entry != end; entry.increment(none))
    if (const int number = parse_number<int>(entry->path().filename().string()).value_or(0))
      numbers.push_back(number);
  return numbers;
}

void put_text(const fs::path& file, std::string_view text) {
  fs::create_directories(file.parent_path());
  const Fd out(::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
                      text.starts_with("#!") ? 0755 : 0644));
  must(out ? ::write(out.get(), text.data(), text.size()) : -1, "write " + file.string());
}

void bind_at(const fs::path& from, const fs::path& to) {
  must(::mount(from.c_str(), to.c_str(), nullptr, MS_BIND | MS_REC, nullptr),
       "mount " + from.string());
}

Fd handle_of(pid_t process) { return Fd(static_cast<int>(::syscall(SYS_pidfd_open, process, 0))); }

Fd descriptor_of(pid_t process, int number) {
  return Fd(static_cast<int>(::syscall(SYS_pidfd_getfd, handle_of(process).get(), number, 0)));
}

std::string run_system_tool(std::vector<std::string> words, const std::string& package,
                            const std::string& input) {
  const std::string name = words.front();
  for (const char* const folder : {"/usr/sbin/", "/sbin/", "/usr/bin/", ""}) {
    words.front() = folder + name;
    const ToolResult result = run_tool(words, {ToolStreams::merged, input});
    if (result.has_succeeded) return result.output;
    if (result.start_error == 0)
      throw CannotRun(name + " fails: " + reading::shown(result.output, 300));
    if (result.start_error != ENOENT && result.start_error != EACCES)
      throw CannotRun("can't start " + name + ": " + std::strerror(result.start_error));
  }
  throw CannotRun("there is no `" + name + "`; install the package " + package);
}

Time real_now() { return Time(wall_us()); }

void Poller::add(const Fd& file, short events, std::function<void(short)> handler) {
  if (!file) return;
  files_.push_back({file.get(), events, 0});
  handlers_.push_back(std::move(handler));
}

void Poller::wait(Duration longest) {
  const std::int64_t us = std::max<std::int64_t>(longest.us(), 0);
  const timespec timeout{us / 1'000'000, us % 1'000'000 * 1000};
  ::ppoll(files_.data(), files_.size(), &timeout, nullptr);
  for (std::size_t nth = 0; nth < files_.size(); ++nth)
    if (files_[nth].revents != 0) handlers_[nth](files_[nth].revents);
}

}  // namespace quorate::sim::program::real
