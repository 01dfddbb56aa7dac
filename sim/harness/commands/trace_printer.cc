#include "sim/harness/commands/trace_printer.h"

#include "reports/formats/json_report.h"
#include "sim/support/text/utf8.h"

namespace quorate::cli {

void TracePrinter::add(const std::string& line) {
  constexpr std::size_t kBatchBytes = std::size_t{64} << 10;
  pending_ += report_ == Report::json ? reports::json_trace_line(line, !has_lines_)
                                      : reports::printable(line) + '\n';
  has_lines_ = true;
  if (pending_.size() >= kBatchBytes) flush();
}

bool TracePrinter::finish(const reports::ReplayResult& result) {
  if (!has_lines_) return print_result(result, report_, details_);
  if (report_ == Report::json) {
    pending_ += reports::json_after_trace(result);
    return flush();
  }
  pending_ += '\n';
  return flush() && print_result(result, report_, details_);
}

bool TracePrinter::flush() {
  is_written_ = is_written_ && print_as(report_, pending_);
  pending_.clear();
  return is_written_;
}

}  // namespace quorate::cli
