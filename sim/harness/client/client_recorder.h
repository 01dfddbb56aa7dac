// What the clients of a run asked and got, as the lines of a file that `quorate check` reads.
//
// A process of the file has one operation at a time. Client n (counted from 0) is process n; where
// it has several requests open, those beside the first are process n + 64, n + 128, ...
#pragma once

#include <string>

#include "reports/formats/history_lines.h"
#include "sim/harness/workload/request.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

// The beginning of a request (`answer` is null), or its end.
reports::HistoryEvent history_event(const Request& request, const Answer* answer, Time at);

class ClientRecorder final : public ClientListener {
 public:
  // The world whose clock counts. It must outlive this.
  explicit ClientRecorder(const World& world) : world_(world) {}

  const std::string& lines() const { return lines_; }

  void began(const Request& request) override {
    append_history_line(lines_, history_event(request, nullptr, world_.now()));
  }
  void ended(const Request& request, const Answer& answer) override {
    append_history_line(lines_, history_event(request, &answer, world_.now()));
  }

 private:
  const World& world_;
  std::string lines_;
};

}  // namespace quorate::sim
