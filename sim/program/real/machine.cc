#include "sim/program/real/machine.h"

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>

#include "core/base/parse_number.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/linux/interface/process_ids.h"
#include "sim/program/output/command_kinds.h"
#include "sim/program/real/call_trap.h"
#include "sim/program/real/sandbox.h"
#include "sim/support/system/argv.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

namespace {

constexpr uid_t kProgramsUser = 1000;
constexpr int kFirstFree = STDERR_FILENO + 1;
// That of the PID namespace of the process that uses the file.
constexpr const char* kLastPidFile = "/proc/sys/kernel/ns_last_pid";

struct PipeEnds {
  PipeEnds() {
    std::array<int, 2> ends{};
    must(::pipe2(ends.data(), O_CLOEXEC), "make a pipe");
    reader = Fd(ends[0]);
    writer = Fd(ends[1]);
    ::fchmod(ends[0], 0666);  // any user of an image may open /dev/stderr
  }

  Fd reader, writer;
};

Fd without_waits(Fd& end) {
  ::fcntl(end.get(), F_SETFL, O_NONBLOCK);
  return std::move(end);
}

void join(const Fd& owner, int spaces) { must(::setns(owner.get(), spaces), "enter a namespace"); }

// Forks into the PID namespace that has just been chosen. The child's exception goes to `errors`.
pid_t fork_into_machine(Fd errors, const std::function<void()>& child) {
  const pid_t pid = must(::fork(), "start a process");
  if (pid != 0) {
    join(handle_of(::getpid()), CLONE_NEWPID);
    return pid;
  }
  ::dup2(errors.get(), STDERR_FILENO);
  try {
    child();
  } catch (const std::exception& error) {
    std::fputs(error.what(), stderr);
  }
  ::_exit(127);
}

// Only the parent can give it more users than its own, so it stops until that has.
void become_user_of(const Container& container) {
  ::raise(SIGSTOP);
  const ImageUser& user = container.user;
  const std::string action = "become the user " + std::to_string(user.ids.user);
  must(::setgroups(user.further_groups.size(), user.further_groups.data()), action);
  must(::setgid(user.ids.group), action);
  std::error_code removed;
  fs::current_path(container.folder, removed);
  must(::setuid(user.ids.user), action);
  ::prctl(PR_SET_DUMPABLE, 1L);  // or the parent could not take its listener
}

void give_all_users(pid_t stopped) {
  int status = 0;
  ::waitpid(stopped, &status, WUNTRACED);
  if (!WIFSTOPPED(status)) return;
  // A range must lie within one of the sandbox's own.
  for (const char* const map : {"uid_map", "gid_map"})
    put_text(proc_of(stopped) / map, "0 0 1\n1 1 " + std::to_string(kUsersOfSandbox - 1));
  ::kill(stopped, SIGCONT);
}

// The sandbox's /proc is the working folder meanwhile, as the machine's own is read-only.
void become_program(const Fd& init, const Fd& network, const Container* container,
                    const Project* project) {
  const Fd self(::open("/proc/self", O_RDONLY));
  join(network, CLONE_NEWNET);
  join(init, CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWUTS);
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  must(::unshare(CLONE_NEWUSER), "make a user namespace (see the sysctl user.max_user_namespaces)");
  if (container != nullptr) {
    become_user_of(*container);
  } else {
    must(::fchdir(self.get()), "enter /proc");
    map_user(".", kProgramsUser, user, group);
    fs::current_path(project != nullptr ? project->folder : kDataFolder);
  }
  ::setpgid(0, 0);
  ::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L);
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  for (int number = 1; number < NSIG; ++number) std::signal(number, SIG_DFL);
}

}  // namespace

Machine::Machine(const System& system, Party of, bool can_lose_power)
    : party(of),
      name(system.name_of(of)),
      disk(fs::path(kWorkFolder) / std::to_string(of) / "disk", can_lose_power,
           system.container_of(of) == nullptr && !system.project ? "" : kChangedFiles),
      root(system, of, disk.folder().parent_path() / "root", disk.folder()),
      host_name_(system.own_name_of(of)),
      container_(system.container_of(of)),
      project_(system.project_on(of)),
      has_shared_folder_(system.has_shared_folder) {
  const fs::path pipe = root.outside(kAssertionsFile);
  fs::create_directories(pipe.parent_path());
  must(::mkfifo(pipe.c_str(), 0666), "make a pipe");
  fs::permissions(pipe, fs::perms(0666));
  assertions.in = Fd(::open(pipe.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
}

// Returns the pid after which the machine's next PID namespace must continue. Each of the machine's
// pids has also taken one of the sandbox's, so those tell how many it can have used.
int Machine::skip_used_pids(bool starts_node) {
  const int of_sandbox =
      parse_number<int>(between(text_of_file(kLastPidFile), "", "\n")).value_or(0);
  const int last = std::max(pids_ahead_ ? of_sandbox + *pids_ahead_ : 0,
                            starts_node ? pid_before_start(starts_++) : 1);
  pids_ahead_ = last - of_sandbox;
  return last;
}

void Machine::boot(CommandId first) {
  const bool keeps_pids = container_ == nullptr && !is_client(party);
  const int last_pid = keeps_pids ? skip_used_pids(first.is_of_node()) : 0;
  PipeEnds errors;
  must(::unshare(CLONE_NEWPID), "make a PID namespace");
  init = fork_into_machine(std::move(errors.writer), [&] {
    must(::unshare(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWUTS), "make a machine's namespaces");
    must(::sethostname(host_name_.data(), host_name_.size()), "name a machine");
    if (keeps_pids) put_text(kLastPidFile, std::to_string(last_pid));
    root.enter(has_shared_folder_ && first.kind == CommandKind::test);
    std::signal(SIGCHLD, SIG_IGN);  // which reaps orphans
    ::syscall(SYS_close_range, 0, ~0U, 0);
    for (;;) ::pause();
  });
  Stream complaint{party, std::move(errors.reader)};
  complaint.receive();
  if (!complaint.received.empty()) throw CannotRun(complaint.received);
}

Machine::Command& Machine::start(const SystemCommand& command, CommandId id, const Fd& network,
                                 const std::set<long>& trapped) {
  if (init == 0) boot(id);
  const bool has_input = id.traits.has_input_channel || (project_ != nullptr && id.is_of_node()),
             has_channel = id.traits.has_output_channel;
  PipeEnds input, output, log;
  const Fd spaces = handle_of(init);
  join(spaces, CLONE_NEWPID);
  const pid_t pid = fork_into_machine(std::move(log.writer), [&] {
    become_program(spaces, network, container_, project_);
    ::dup2(has_input ? input.reader.get() : ::open("/dev/null", O_RDONLY), STDIN_FILENO);
    ::dup2(has_channel ? output.writer.get() : STDERR_FILENO, STDOUT_FILENO);
    ::syscall(SYS_close_range, kFirstFree, ~0U, 0);
    SystemCommand own = command;
    const std::vector<char*> words = argv_of(own.words);
    const std::vector<char*> variables = argv_of(own.environment);
    install_trap(trapped);
    must(::execve(own.path.c_str(), words.data(), variables.data()), "execute " + own.path);
  });
  Command& started = commands.emplace_back();
  started.log.in = without_waits(log.reader);
  if (container_ != nullptr) give_all_users(pid);
  int status = 0;
  ::waitpid(pid, &status, WUNTRACED);
  if (!WIFSTOPPED(status)) {
    started.log.receive();
    throw CannotRun(started.log.received);
  }
  started.pid = pid;
  started.user_space = target_of(proc_of(pid) / "ns/user");
  started.listener = descriptor_of(pid, kFirstFree);
  must(started.listener.get(), "watch a program (see the sysctl kernel.yama.ptrace_scope)");
  started.exit.command = id;
  started.exit.name = fs::path(command.path).filename();
  if (has_channel)
    started.channel = std::make_shared<Stream>(
        Stream{party, without_waits(output.reader), without_waits(input.writer)});
  else if (has_input)
    started.input = std::move(input.writer);
  ::kill(pid, SIGCONT);
  return started;
}

std::vector<pid_t> Machine::processes(bool only_own) const {
  if (commands.empty()) return {};
  std::vector<pid_t> all = numbers_in("/proc");
  std::erase_if(all, [&](pid_t pid) {
    const Command* const command = command_of(pid);
    return command == nullptr || (only_own && !command->exit.command.is_of_node());
  });
  return all;
}

const Machine::Command* Machine::command_of(pid_t process) const {
  const auto found =
      std::ranges::find(commands, target_of(proc_of(process) / "ns/user"), &Command::user_space);
  return found == commands.end() ? nullptr : &*found;
}

void Machine::signal(int number, bool only_own) const {
  for (const pid_t pid : processes(only_own)) ::kill(pid, number);
}

void Machine::ask_to_stop() const {
  if (container_ == nullptr) return signal(SIGTERM, /*only_own=*/true);
  for (const Command& command : commands)
    if (command.pid != 0 && command.exit.command.is_of_node())
      ::kill(command.pid, container_->image->stop_signal);
}

bool Machine::is_busy(const std::set<pid_t>& held) const {
  for (const pid_t pid : processes())
    for (const pid_t thread : numbers_in(proc_of(pid) / "task")) {
      const std::string stat =
          text_of_file(proc_of(pid) / "task" / std::to_string(thread) / "stat");
      const char state = stat.empty() ? 'X' : stat[stat.rfind(')') + 2];
      if ((state == 'R' || state == 'D') && !held.contains(thread)) return true;
    }
  return false;
}

}  // namespace quorate::sim::program::real
