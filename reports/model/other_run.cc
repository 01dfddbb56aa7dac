#include "reports/model/other_run.h"

#include <algorithm>

#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

std::string cause_of(const OtherRun& run) {
  constexpr std::size_t kMostNames = 5;
  const std::size_t count = run.other_builds.size(), named = std::min(count, kMostNames);
  std::string files;
  for (std::size_t nth = 0; nth < named; ++nth)
    files += (nth == 0 ? "" : ", ") + printable(run.other_builds[nth]);
  if (count > named) files += " and " + grouped(count - named) + " more";
  if (count > 0) return files + (count == 1 ? " is another build" : " are other builds");
  if (!run.other_version.empty())
    return "quorate " + printable(run.other_version) + " has saved it";
  return "the code, its input or its options have changed";
}

}  // namespace

std::string other_run_text(const OtherRun& run) {
  const std::string fact = "this is another run than the saved one, since " + cause_of(run);
  if (run.outcome == OtherRun::Outcome::fails) return fact;
  if (run.outcome == OtherRun::Outcome::fails_nearby)
    return fact + "; it passes, but a similar run has the saved failure, and takes its place";
  if (run.similar_runs == 0) return "passed, but " + fact;
  return "passed, but " + fact + "; " + counted(run.similar_runs, "similar run") +
         " did not have the saved failure either. A sweep would also show a partial fix";
}

}  // namespace quorate::reports
