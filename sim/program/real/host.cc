#include "sim/program/real/host.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cstring>

#include "sim/json/wording.h"
#include "sim/run/cannot_run.h"
#include "sim/workers/wall_clock.h"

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
    if (const int number = std::atoi(entry->path().filename().c_str())) numbers.push_back(number);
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

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

std::string run_tool(std::vector<std::string> words, const std::string& package,
                     const std::string& input) {
  constexpr int kNotFound = 127;
  const Fd in(::memfd_create("input", MFD_CLOEXEC)), out(::memfd_create("output", MFD_CLOEXEC));
  put_text(path_to(in), input);
  const pid_t tool = must(::fork(), "start " + words.front());
  if (tool == 0) {
    ::dup2(in.get(), STDIN_FILENO);
    for (const int number : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(out.get(), number);
    for (const char* const folder : {"/usr/sbin/", "/sbin/", "/usr/bin/", ""})
      ::execvp((folder + words.front()).c_str(), pointers_to(words).data());
    ::_exit(kNotFound);
  }
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(tool, &status, 0));
  const std::string output = text_of_file(path_to(out));
  if (WEXITSTATUS(status) == kNotFound)
    throw CannotRun("there is no `" + words.front() + "`; install the package " + package);
  if (status != 0) throw CannotRun(words.front() + " fails: " + reading::shown(output, 300));
  return output;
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
