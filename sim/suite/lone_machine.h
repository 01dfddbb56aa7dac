// One simulated machine with one command, whose standard streams are connected to the caller.
#pragma once

#include <unistd.h>

#include "sim/linux/interface/system_command.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/linux/scheduler/snapshot.h"
#include "sim/program/simulated/gaps.h"
#include "sim/suite/lone_command.h"

namespace quorate::sim::program {

// The input and output that the command has exchanged with the caller. If the run starts over after
// a CountingLoop, it gets the same input again, and does not repeat the output.
struct Exchanged {
  std::vector<std::string> input;
  std::array<std::uint64_t, 3> output{};  // bytes, by descriptor
  std::map<std::uint64_t, Address> counting_loops;
};

// Returns a private_disk() that shows the project around `folder`, `others`, and the folders of the
// files that the command names.
FileSystem lone_disk(const SystemCommand& command, const std::string& folder,
                     std::vector<std::string> others = {});

class LoneMachine : public LinkModel,
                    public DiskModel,
                    public TimeModel,
                    public GapCollector,
                    public KernelTrace {
 public:
  // A snapshot of a machine whose command is still running, and whose standard input has ended.
  struct Image {
    Snapshot snapshot;
    Gaps gaps;
    std::array<std::uint64_t, 3> pipes{};  // by descriptor: the numbers of the output pipes
  };

  // `exchanged` must outlive this object.
  LoneMachine(LoneCommand lone, Exchanged& exchanged)
      : lone_(std::move(lone)), exchanged_(exchanged) {}

  // Throws CannotRun.
  void start(const SystemCommand& command, FileSystem disk);
  // Returns the command's wait() status once it has ended, even if a child of it still runs.
  std::optional<int> status() const { return status_; }
  // Requires Snapshot::is_possible(), and that the input has ended. Throws CannotRun.
  Image image();
  // Continues from `image`, in place of start(). From here on the run draws from its own seed.
  void resume(const Image& image);
  // Gives the command any input that it waits for, and returns the time of the next event.
  // Time::never() means that nothing will wake any thread.
  Time next_at();
  // Throws CannotRun, and RunAgain if the run must start over on a new machine.
  void advance();

  void exited(Party /*machine*/, const Exit& exit) override { status_ = exit.status; }
  // Interrupts the machine after each write to standard output or error, to keep the two in order.
  bool interrupts(Time /*at*/) const override {
    return !pipes_[STDOUT_FILENO]->bytes.empty() || !pipes_[STDERR_FILENO]->bytes.empty();
  }

  Kernel& kernel() { return kernel_; }
  Machine& machine() const { return *machine_; }

 private:
  // Receives all of the command's output, including what an earlier attempt has already printed.
  virtual void hear(int /*descriptor*/, std::string_view /*bytes*/) {}
  KernelHooks hooks() {
    return {.links = this, .disks = this, .timing = this, .observer = this, .trace = this};
  }
  bool waits_for_input(const Thread& thread) const;
  void feed();
  void drain(int descriptor);

  const LoneCommand lone_;
  Exchanged& exchanged_;
  Kernel kernel_;
  Machine* machine_ = nullptr;
  std::array<Pipe*, 3> pipes_{};  // by descriptor; this object is at the other end of each
  std::array<std::uint64_t, 3> drained_{};
  FileNumber input_ = 0;
  std::size_t pieces_fed_ = 0;
  std::optional<int> status_;
};

}  // namespace quorate::sim::program
