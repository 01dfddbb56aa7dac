#include "sim/harness/commands/sweep_progress.h"

#include <optional>
#include <utility>

#include "reports/text/progress.h"
#include "sim/harness/commands/cli.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/utf8.h"

namespace quorate::cli {

SweepProgress::SweepProgress(bool is_reticent, std::function<std::int64_t()> wall_us)
    : wall_us_(std::move(wall_us)),
      is_reticent_(is_reticent),
      is_live_(shows_progress()),
      began_us_(wall_us_()) {}

void SweepProgress::ran(std::uint64_t runs, std::uint64_t total, std::uint64_t violations) {
  constexpr int kLogColumns = 200;
  const std::int64_t now_us = wall_us_();
  if (runs == 1) first_run_us_ = now_us;
  if (!is_due(now_us)) return;
  if (!named_.empty() && std::exchange(owes_hint_, false)) {
    end_progress();
    complain("the sweep goes on to look for more; Ctrl-C explains what it has found now");
  }
  const std::string left = time_left();
  const int columns = is_live_ ? terminal_columns() - 1 : kLogColumns;
  show(reports::progress_line(runs, total, static_cast<double>(now_us - first_run_us_) / 1e6,
                              violations, columns - static_cast<int>(left.size())) +
       left);
}

void SweepProgress::doing(const std::string& what) {
  if (is_due(wall_us_())) show(reports::printable(what) + time_left());
}

void SweepProgress::found(const reports::SweepResult& result) {
  // In a terminal, a sweep that fails this soon has its whole report a moment later.
  constexpr std::int64_t kSoonUs = 500'000;
  if (is_reticent_ || (is_live_ && wall_us_() - began_us_ < kSoonUs)) return;
  const auto name = [this](const auto& failure, const std::optional<reports::ReplayResult>& story) {
    if (!story || story->violations.empty()) return;
    if (!named_.insert(reports::failure_id(failure.check, failure.place)).second) return;
    const reports::Violation& violation = story->violations.front();
    const std::string what = violation.check == reports::kTestCheck ? "a failure" : violation.check;
    const std::string& command = story->saved_repro.empty() ? story->repro : story->saved_repro;
    end_progress();
    complain(reports::printable("found " + what + " in " + story->scenario + ", seed " +
                                std::to_string(story->seed) + ": " + violation.sentence) +
             (command.empty() ? "" : "\n  " + reports::shown_command(command)));
  };
  for (const reports::KeptFailure& kept : result.kept)
    if (kept.fails_sweep()) name(kept, kept.story);
  for (const reports::Failure& failure : result.failures)
    if (!is_accepted(failure)) name(failure, failure.first);
}

std::string SweepProgress::time_left() const {
  const std::optional<std::int64_t> us = deadline_ != nullptr ? deadline_->left_us() : std::nullopt;
  if (!us) return {};
  return *us <= 0 ? ", the time is up" : reports::time_left_text(static_cast<double>(*us) / 1e6);
}

bool SweepProgress::is_due(std::int64_t now_us) {
  if (!is_live_) return !is_reticent_ && log_lines_.is_due(now_us - began_us_);
  if (now_us - shown_us_ < 100'000) return false;
  shown_us_ = now_us;
  return true;
}

void SweepProgress::show(const std::string& line) const {
  if (is_live_)
    show_progress(line);
  else
    complain(line);
}

WaitProgress::~WaitProgress() { end_progress(); }

}  // namespace quorate::cli
