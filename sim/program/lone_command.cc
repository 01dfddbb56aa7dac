#include "sim/program/lone_command.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>

#include "sim/program/cpu/processor.h"
#include "sim/program/kernel/fresh_disk.h"
#include "sim/program/simulated/gaps.h"
#include "sim/program/simulated/launcher.h"
#include "sim/program/simulated/scheduler.h"
#include "sim/program/system/system_command.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

// What has passed between the command and the real world. An attempt after a CountingLoop is the
// same run: it gets the same input, and does not repeat the output.
struct Exchanged {
  std::vector<std::string> input;
  std::array<std::uint64_t, 3> output{};  // bytes, by descriptor
};

class LoneMachine final : public GapCollector {
 public:
  LoneMachine(const LoneCommand& lone, Exchanged& exchanged) : lone_(lone), exchanged_(exchanged) {}

  LoneResult run(const SystemCommand& command, const std::map<std::uint64_t, Address>& loops) {
    kernel_.counting_loops = loops;
    const int pid = start(command);
    // A child that it leaves behind is no daemon to wait for.
    while (!status_ && machine_->processes.contains(pid)) {
      feed();
      if (kernel_.agenda.next_at() == Time::never())
        throw CannotRun("all threads of the command wait, and nothing will wake them" +
                        gaps().caveat());
      step(kernel_);
      drain(STDOUT_FILENO);
      drain(STDERR_FILENO);
      kernel_.calls = 0;  // it may take as long as it likes
    }
    LoneResult result{status_.value_or(0),
                      {gaps().missing_calls.begin(), gaps().missing_calls.end()}};
    result.missing.insert(result.missing.end(), gaps().missing_paths.begin(),
                          gaps().missing_paths.end());
    return result;
  }

  void exited(Party /*machine*/, const Exit& exit) override { status_ = exit.status; }
  // So that output and errors keep their order.
  bool interrupts(Time /*at*/) const override {
    return !pipes_[STDOUT_FILENO]->bytes.empty() || !pipes_[STDERR_FILENO]->bytes.empty();
  }

 private:
  int start(const SystemCommand& command) {
    kernel_.attach(*this);
    kernel_.choice = Choice(lone_.seed);
    kernel_.settings.memory_bytes = lone_.memory_mib << 20;
    kernel_.network.nodes = 1;
    std::vector<std::string> folders{lone_.folder};
    add_folders_of(command.path, folders);
    std::error_code none;
    for (const std::string& word : command.words)
      if (const auto file = std::filesystem::path(lone_.folder) / word;
          std::filesystem::is_regular_file(file, none))
        add_folders_of(file, folders);
    machine_ = &kernel_.add_machine(
        1, fresh_disk("node-1", "127.0.0.1 localhost\n127.0.1.1 node-1\n", folders));
    const InodeId folder = make_folder(machine_->disk, lone_.folder);
    const int pid = Launcher()
                        .start(kernel_, *machine_,
                               {command.path, command.words, command.environment}, Exit::kAction)
                        .pid;
    Process& process = machine_->processes.at(pid);
    process.directory = {folder};
    for (int descriptor = STDIN_FILENO; descriptor <= STDERR_FILENO; ++descriptor) {
      const std::uint64_t number = ++machine_->numbers_given;
      Pipe& pipe = *(pipes_[descriptor] = &machine_->pipes[number]);
      pipe.readers = pipe.writers = 1;
      kernel_.close(*machine_, process, descriptor);
      OpenFile& file = kernel_.open(*machine_, PipeEnd{number},
                                    descriptor == STDIN_FILENO ? O_RDONLY : O_WRONLY);
      kernel_.install(*machine_, process, file, false);
      if (descriptor == STDIN_FILENO) input_ = file.number;
    }
    return pid;
  }

  bool waits_for_input(const Thread& thread) const {
    if (thread.state != Thread::State::waits) return false;
    const Process& process = machine_->processes.at(thread.pid);
    const auto file_of = [&](std::uint32_t descriptor) {
      return descriptor < process.descriptors.size() ? process.descriptors[descriptor].file : 0;
    };
    const auto read = [&]<class Value>(Address at, Value value) {
      process.space->read(at, {reinterpret_cast<char*>(&value), sizeof value});
      return value;
    };
    const std::uint64_t first = thread.registers.rdi, second = thread.registers.rsi;
    switch (thread.registers.rax) {
      case SYS_read:
      case SYS_readv:
      case SYS_splice: return file_of(static_cast<std::uint32_t>(first)) == input_;
      case SYS_select:
      case SYS_pselect6: return file_of(0) == input_ && (read(second, 0) & 1) != 0;
      case SYS_poll:
      case SYS_ppoll:
        for (std::uint64_t n = 0; n < second; ++n)
          if (file_of(read(first + n * sizeof(pollfd), pollfd{}).fd) == input_) return true;
        return false;
      case SYS_epoll_wait:
      case SYS_epoll_pwait: {
        const auto file = machine_->files.find(file_of(static_cast<std::uint32_t>(first)));
        const Epoll* const epoll =
            file == machine_->files.end() ? nullptr : file->second.as<Epoll>();
        return epoll != nullptr && std::ranges::any_of(epoll->interests, [&](const auto& interest) {
                 return interest.first.second == input_;
               });
      }
      default: return false;
    }
  }

  void feed() {
    Pipe* const pipe = pipes_[STDIN_FILENO];
    const auto waits = [this](const auto& entry) { return waits_for_input(entry.second); };
    if (pipe == nullptr || !pipe->bytes.empty() ||
        !(lone_.is_input_at_hand || std::ranges::any_of(machine_->threads, waits)))
      return;
    if (pieces_fed_ == exchanged_.input.size()) exchanged_.input.push_back(lone_.read());
    const std::string& piece = exchanged_.input[pieces_fed_++];
    pipe->bytes.append(as_bytes(piece));
    ++pipe->news;
    kernel_.agenda.stir(machine_->party);
    if (!piece.empty()) return;
    pipe->writers = 0;
    pipes_[STDIN_FILENO] = nullptr;  // it goes with its last reader now
  }

  void drain(int descriptor) {
    Pipe& pipe = *pipes_[descriptor];
    if (pipe.bytes.empty()) return;
    const std::string_view bytes = as_text(pipe.bytes.bytes());
    std::uint64_t& told = exchanged_.output[descriptor];
    const std::size_t old = std::min(bytes.size(), told - drained_[descriptor]);
    if (!lone_.write(descriptor, bytes.substr(old))) status_ = SIGPIPE;
    told += bytes.size() - old;
    drained_[descriptor] += bytes.size();
    pipe.bytes.consume(bytes.size());
    ++pipe.news;
    kernel_.agenda.stir(machine_->party);
  }

  const LoneCommand& lone_;
  Exchanged& exchanged_;
  Kernel kernel_;
  Machine* machine_ = nullptr;
  std::array<Pipe*, 3> pipes_{};  // by descriptor; it holds their other ends
  std::array<std::uint64_t, 3> drained_{};
  FileNumber input_ = 0;
  std::size_t pieces_fed_ = 0;
  std::optional<int> status_;
};

}  // namespace

LoneResult run_alone(const LoneCommand& lone) {
  const SystemCommand command = find_command(lone.words, {{"PWD", lone.folder}}, {}, lone.folder,
                                             reading::Place("the command line").key("run"));
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  claim_processor();
  Exchanged exchanged;
  for (std::map<std::uint64_t, Address> loops;;) {
    try {
      return LoneMachine(lone, exchanged).run(command, loops);
    } catch (const CountingLoop& loop) {
      loops[loop.slice] = loop.address;
    }
  }
}

}  // namespace quorate::sim::program
