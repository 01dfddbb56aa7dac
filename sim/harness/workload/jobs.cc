#include "sim/harness/workload/jobs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/base/parse_number.h"
#include "sim/harness/workload/transaction_text.h"

namespace quorate::sim::workload {

namespace {

constexpr std::string_view kSubmit = "submit ", kJobPrefix = "job-";

// Blanks or commas are between them.
std::vector<std::string_view> jobs_in(std::string_view answer) {
  std::vector<std::string_view> jobs;
  for (std::size_t at = 0; (at = answer.find_first_not_of(" ,", at)) != answer.npos;
       at += jobs.back().size())
    jobs.push_back(answer.substr(at, answer.find_first_of(" ,", at) - at));
  return jobs;
}

bool is_job_name(std::string_view word) {
  return word.starts_with(kJobPrefix) &&
         parse_number<std::uint64_t>(word.substr(kJobPrefix.size()));
}

class JobChecker {
 public:
  explicit JobChecker(const History& history) : history_(history) {
    for (std::uint32_t id = 0; id < history.size(); ++id) {
      const Operation& operation = history[id];
      if (const std::string_view job = Jobs::submitted_by(operation.request); !job.empty())
        submits_.emplace(job, id);
      else if (operation.fate == Fate::ok)
        lists_.push_back(id);
      if (!operation.is_final)
        final_lists_.clear();
      else if (operation.fate == Fate::ok)
        final_lists_.push_back(id);
    }
  }

  std::optional<Finding> check_lists(bool at_most_once) const {
    for (const std::uint32_t list : lists_) {
      std::set<std::string_view> seen;
      const std::vector<std::string_view> jobs = jobs_in(history_[list].answer);
      for (const std::string_view job : jobs) {
        if (std::optional<Finding> finding = check_origin(job, list)) return finding;
        if (!at_most_once || seen.insert(job).second) continue;
        return found("always_at_most_once", "repeated job", job,
                     "was done " + std::to_string(std::ranges::count(jobs, job)) + " times, as " +
                         name(list) + " shows",
                     {submits_.at(job), list});
      }
    }
    return {};
  }

  // What was confirmed or listed must be in a final list.
  std::optional<Finding> check_losses() const {
    std::map<std::string_view, std::uint32_t> listed;  // with the last list that has it
    for (const std::uint32_t list : lists_)
      for (const std::string_view job : jobs_in(history_[list].answer)) listed[job] = list;
    for (std::uint32_t submit = 0; submit < history_.size(); ++submit) {
      const std::string_view job = Jobs::submitted_by(history_[submit].request);
      const auto list = listed.find(job);
      const bool was_listed = list != listed.end();
      if (job.empty() || (!was_listed && history_[submit].fate != Fate::ok)) continue;
      if (final_lists_.empty())
        return Finding{.sentence = "a lost job can't be ruled out: no final list was answered",
                       .is_undecided = true};
      if (was_listed && list->second >= final_lists_.front()) continue;
      const std::uint32_t witness = was_listed ? list->second : submit;
      Finding finding =
          found("eventually_at_least_once", was_listed ? "lost result" : "lost job", job,
                (was_listed ? "is in " : "was accepted by ") + name(witness) + ", but the final " +
                    name(final_lists_.back()) + " lacks it",
                {witness, final_lists_.back()});
      finding.is_loss = true;
      return finding;
    }
    return {};
  }

 private:
  std::optional<Finding> check_origin(std::string_view job, std::uint32_t list) const {
    constexpr const char* kCheck = "always_jobs_were_submitted";
    const auto submit = submits_.find(job);
    if (submit == submits_.end() || history_[submit->second].began > history_[list].ended)
      return found(kCheck, "job that nobody submitted", job, "is in " + name(list), {list});
    if (history_[submit->second].fate != Fate::failed) return {};
    return found(kCheck, "refused job", job,
                 "is in " + name(list) + ", although " + name(submit->second) + " has failed",
                 {submit->second, list});
  }

  std::string name(std::uint32_t id) const {
    return (history_[id].request == "list" ? "list (" : "the submit (") + history_[id].origin() +
           ')';
  }
  static Finding found(const char* check, const std::string& anomaly, std::string_view job,
                       const std::string& text, const std::set<std::uint32_t>& ids) {
    return {.check = check,
            .name = anomaly,
            .sentence = anomaly + ": " + txn::shown_word(job) + ' ' + text,
            .operations = {ids.begin(), ids.end()},
            .missed_value = std::string(job)};
  }

  const History& history_;
  std::map<std::string_view, std::uint32_t> submits_;  // by job
  std::vector<std::uint32_t> lists_;                   // that were answered
  std::vector<std::uint32_t> final_lists_;             // those after all other requests
};

}  // namespace

std::string_view Jobs::submitted_by(std::string_view request) {
  const bool is_submit =
      request.starts_with(kSubmit) && is_job_name(request.substr(kSubmit.size()));
  return is_submit ? request.substr(kSubmit.size()) : "";
}

std::vector<std::string> Jobs::listed_in(std::string_view answer) {
  const std::vector<std::string_view> jobs = jobs_in(answer);
  return {jobs.begin(), jobs.end()};
}

void Jobs::start(const Draw& /*draw*/, std::uint32_t /*clients*/) { last_job_ = 0; }

std::string Jobs::next(const Draw& draw, std::uint32_t /*client*/, bool must_write) {
  constexpr std::uint64_t kRequestsPerList = 8;  // a list gives the workers nothing to do
  if (!must_write && draw(kRequestsPerList) == 0) return "list";
  return std::string(kSubmit).append(kJobPrefix) + std::to_string(++last_job_);
}

std::string Jobs::expected(std::string_view request, std::string_view answer) const {
  if (is_write(request) || std::ranges::all_of(jobs_in(answer), is_job_name)) return {};
  return "the names of the jobs that were done, with blanks between them, as in `ok job-2 job-1`";
}

std::vector<std::string> Jobs::final_requests(const History& /*history*/) const { return {"list"}; }

std::string Jobs::follow_up(const History& history, const Operation& last) const {
  return at_least_once_ && JobChecker(history).check_losses() ? last.request : "";
}

Finding Jobs::check(const History& history, bool is_whole) const {
  const JobChecker checker(history);
  std::optional<Finding> finding = checker.check_lists(at_most_once_);
  if (!finding && is_whole && at_least_once_) finding = checker.check_losses();
  return finding.value_or(Finding());
}

std::vector<Promise> Jobs::promises() const {
  constexpr const char* kNone = "no final list has shown a job";
  std::vector<Promise> all;
  if (at_least_once_) all.push_back({kAtLeastOnce, "final list", kNone});
  if (at_most_once_) all.push_back({kAtMostOnce, "final list", kNone});
  return all;
}

bool Jobs::tests(const Promise& /*promise*/, const Request& request, const Answer& answer) const {
  return request.is_final && !jobs_in(answer.line()).empty();
}

}  // namespace quorate::sim::workload
