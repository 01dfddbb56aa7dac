// What came out, for a program?
//
// One JSON value and a line feed, in UTF-8. The keys are the members of result.h, in their order;
// a digest is a string of 16 lower-case hexadecimal digits, since not every reader of JSON keeps 64
// bits; what was not found or did not happen is null. Bytes that are not UTF-8 become U+FFFD, and a
// number that is not finite becomes null: a writer never throws for its input.
#pragma once

#include <iosfwd>
#include <string>

#include "reports/model/result.h"
#include "reports/model/sweep_result.h"

namespace quorate::sim {
class JsonMapping;
}

namespace quorate::reports {

// An object, whose `trace` is empty.
void write_json(std::ostream& out, const ReplayResult& run);
// The same object in pieces, with a `trace` that comes first: one or more lines, and then the rest.
std::string json_trace_line(const std::string& line, bool is_first);
std::string json_after_trace(const ReplayResult& run);

// An object. `first` of a scenario is an object as of a replay, or null when nothing broke.
void write_json(std::ostream& out, const SweepResult& sweep);
// Reads it back, without the titles of clauses. Throws ScenarioError.
SweepResult read_sweep(const sim::JsonMapping& json);

// An array, with an object for each scenario.
void write_json(std::ostream& out, const ScenariosResult& listed);

// The rest is in the library cli_reports, which users' programs do not link.

// An array, with an object for each mistake: name, rule, about, source; after a search also
// found_after_seeds, check, sentence, seed and repro, all five null where nothing was found; then
// median_seeds, null where it is beyond what was searched, and the array seeds_by_start, with null
// for a starting seed from which nothing was found; median_seconds and seconds_by_start, the
// processor time that was spent, in vain or not.
void write_json(std::ostream& out, const MistakesResult& mistakes);

// An object.
void write_json(std::ostream& out, const BenchResult& bench);
void write_json(std::ostream& out, const SystemBenchResult& bench);

// An object, with an array of `cases`.
void write_json(std::ostream& out, const RealBenchResult& bench);

// An object; `failure` is null when all came out as it must.
void write_json(std::ostream& out, const DemoResult& demo);

// An object; `failure` and `folder` are null when nothing was broken.
void write_json(std::ostream& out, const StressResult& stress);

// An object. Of a fault, `made_by` or `why_not` is null; and so are `parting` and `waited_for`
// where there was none.
void write_json(std::ostream& out, const RealReplayResult& replay);

// An object; `linearizable` is true, false, or null when it could not be decided.
void write_json(std::ostream& out, const CheckResult& check);

}  // namespace quorate::reports
