// Prints the trace of a run as it happens, and then its report, so that a long trace takes no
// memory.
#pragma once

#include <string>

#include "reports/model/result.h"
#include "sim/harness/commands/print_result.h"

namespace quorate::cli {

class TracePrinter {
 public:
  TracePrinter(Report report, bool details) : report_(report), details_(details) {}

  void add(const std::string& line);
  // Prints the report. Returns false if any output could not be written; see print().
  bool finish(const reports::ReplayResult& result);

 private:
  bool flush();

  Report report_;
  bool details_;
  std::string pending_;
  bool has_lines_ = false;
  bool is_written_ = true;
};

}  // namespace quorate::cli
