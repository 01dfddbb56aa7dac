#include "sim/suite/lone_machine.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>

#include <algorithm>
#include <csignal>

#include "sim/harness/run/run_again.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/scheduler/launcher.h"
#include "sim/linux/scheduler/scheduler.h"

namespace quorate::sim::program {

FileSystem lone_disk(const SystemCommand& command, const std::string& folder,
                     std::vector<std::string> others) {
  others.push_back(project_of(folder));
  add_folders_of(command.path, others);
  for (const std::string& word : command.words)
    if (const auto file = std::filesystem::path(folder) / word; host::is_file(file))
      add_folders_of(file, others);
  return private_disk("node-1", "127.0.0.1 localhost\n127.0.1.1 node-1\n", others, {folder});
}

void LoneMachine::start(const SystemCommand& command, FileSystem disk) {
  claim_processor();
  kernel_.attach(hooks());
  kernel_.choice = Choice(lone_.seed);
  kernel_.settings.memory_bytes = lone_.memory_mib << 20;
  kernel_.settings.follows_daemons = false;
  kernel_.settings.most_open_files = 0;  // the command has the limits of its caller
  kernel_.network.nodes = 1;
  kernel_.network.is_drawn = true;
  kernel_.counting_loops = exchanged_.counting_loops;
  machine_ = &kernel_.add_machine(1, std::move(disk));
  const Command once{command.path, command.words, command.environment, /*is_unique=*/true};
  Process& process = machine_->processes.at(Launcher().start(kernel_, *machine_, once, {}).pid);
  process.directory = {make_folder(machine_->disk, lone_.folder)};
  for (int descriptor = STDIN_FILENO; descriptor <= STDERR_FILENO; ++descriptor) {
    const std::uint64_t number = ++machine_->numbers_given;
    Pipe& pipe = *(pipes_[descriptor] = &machine_->pipes[number]);
    pipe.readers = pipe.writers = 1;
    kernel_.close(*machine_, process, descriptor);
    OpenFile& file =
        kernel_.open(*machine_, PipeEnd{number}, descriptor == STDIN_FILENO ? O_RDONLY : O_WRONLY);
    kernel_.install(*machine_, process, file, false);
    if (descriptor == STDIN_FILENO) input_ = file.number;
  }
  process.limits[RLIMIT_NOFILE] = {lone_.open_files.soft, lone_.open_files.hard};
}

LoneMachine::Image LoneMachine::image() {
  machine_->disk.sync_all(kernel_.now());
  Image made{Snapshot::of(kernel_), gaps()};
  for (const auto& [number, pipe] : machine_->pipes)
    for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO})
      if (&pipe == pipes_[descriptor]) made.pipes[descriptor] = number;
  return made;
}

void LoneMachine::resume(const Image& image) {
  kernel_ = image.snapshot.restore();
  kernel_.attach(hooks());
  kernel_.choice = Choice(lone_.seed);
  kernel_.counting_loops = exchanged_.counting_loops;
  kernel_.calls = kernel_.counted_passes = 0;
  take_over(image.gaps);
  machine_ = &kernel_.machines.at(1);
  for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO})
    pipes_[descriptor] = &machine_->pipes.at(image.pipes[descriptor]);
}

Time LoneMachine::next_at() {
  feed();
  return kernel_.agenda.next_at();
}

void LoneMachine::advance() try {
  step(kernel_);
  drain(STDOUT_FILENO);
  drain(STDERR_FILENO);
} catch (const CountingLoop& loop) {
  exchanged_.counting_loops[loop.slice] = loop.address;
  throw RunAgain();
}

bool LoneMachine::waits_for_input(const Thread& thread) const {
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
      const Epoll* const epoll = file == machine_->files.end() ? nullptr : file->second.as<Epoll>();
      return epoll != nullptr && std::ranges::any_of(epoll->interests, [&](const auto& interest) {
               return interest.first.second == input_;
             });
    }
    default: return false;
  }
}

void LoneMachine::feed() {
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

void LoneMachine::drain(int descriptor) {
  Pipe& pipe = *pipes_[descriptor];
  if (pipe.bytes.empty()) return;
  const std::string_view bytes = as_text(pipe.bytes.bytes());
  hear(descriptor, bytes);
  std::uint64_t& told = exchanged_.output[descriptor];
  const std::size_t old = std::min(bytes.size(), told - drained_[descriptor]);
  if (!lone_.write(descriptor, bytes.substr(old))) status_ = SIGPIPE;
  told += bytes.size() - old;
  drained_[descriptor] += bytes.size();
  pipe.bytes.consume(bytes.size());
  ++pipe.news;
  kernel_.agenda.stir(machine_->party);
}

}  // namespace quorate::sim::program
