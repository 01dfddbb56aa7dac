// One simulated machine with one command, whose standard files lead to the caller.
#pragma once

#include <unistd.h>

#include "sim/linux/interface/system_command.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/linux/scheduler/snapshot.h"
#include "sim/program/simulated/gaps.h"
#include "sim/suite/lone_command.h"

namespace quorate::sim::program {

// What has passed between the command and the real world. An attempt after a CountingLoop is the
// same run: it gets the same input, and does not repeat the output.
struct Exchanged {
  std::vector<std::string> input;
  std::array<std::uint64_t, 3> output{};  // bytes, by descriptor
  std::map<std::uint64_t, Address> counting_loops;
};

// It shows `folder`, those of the files that the command names, and `others`.
FileSystem lone_disk(const SystemCommand& command, const std::string& folder,
                     std::vector<std::string> others = {});

class LoneMachine : public LinkModel,
                    public DiskModel,
                    public TimeModel,
                    public GapCollector,
                    public KernelTrace {
 public:
  // A machine in the middle of its command, whose input has ended.
  struct Image {
    Snapshot snapshot;
    Gaps gaps;
    std::array<std::uint64_t, 3> pipes{};  // the numbers of those of its output, by descriptor
  };

  // `exchanged` must outlive it.
  LoneMachine(LoneCommand lone, Exchanged& exchanged)
      : lone_(std::move(lone)), exchanged_(exchanged) {
    gaps_.blames_probes = false;
  }

  // Throws CannotRun.
  void start(const SystemCommand& command, FileSystem disk);
  // As wait() gives it, once the command has ended. A child that it leaves behind does not count.
  std::optional<int> status() const { return status_; }
  // Requires Snapshot::is_possible(), and that the input has ended. Throws CannotRun.
  Image image();
  // In place of start(). From here on the run draws from its own seed.
  void resume(const Image& image);
  // Gives the command the input that it waits for. Time::never(): nothing will wake any thread.
  Time next_at();
  // Throws CannotRun, and RunAgain if the run must start over on a new machine.
  void advance();

  void exited(Party /*machine*/, const Exit& exit) override { status_ = exit.status; }
  // So that output and errors keep their order.
  bool interrupts(Time /*at*/) const override {
    return !pipes_[STDOUT_FILENO]->bytes.empty() || !pipes_[STDERR_FILENO]->bytes.empty();
  }

  Kernel& kernel() { return kernel_; }
  Machine& machine() const { return *machine_; }

 private:
  // All of its output, in each attempt.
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
  std::array<Pipe*, 3> pipes_{};  // by descriptor; it holds their other ends
  std::array<std::uint64_t, 3> drained_{};
  FileNumber input_ = 0;
  std::size_t pieces_fed_ = 0;
  std::optional<int> status_;
};

}  // namespace quorate::sim::program
