#include "sim/program/output/assertions.h"

#include <utility>

#include "core/base/bad_input.h"
#include "reports/model/sweep_result.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using reading::shown;

// The message as one short line, which still differs where the messages do.
std::string name_of(const Assertion& one) {
  constexpr std::size_t kLongest = 200;
  if (one.message.empty()) return reports::printable(shown("unnamed " + one.place, kLongest));
  return reports::printable(shown(one.message, kLongest)) +
         (one.message.size() > kLongest ? reports::hex16(reports::fingerprint_of(one.message))
                                        : "");
}

}  // namespace

std::string Assertions::read(std::string_view line, const std::string& process,
                             const std::string& host) {
  constexpr std::uint64_t kMostLines = 250'000, kMostBytes = 64 << 20;
  const std::string writer = shown(process, 16) + " on " + host;
  bytes_ += line.size();
  if (++lines_ > kMostLines || bytes_ > kMostBytes)
    throw CannotRun(writer +
                    " exceeds the limit of 250,000 lines or 64 MiB of assertions in a run");
  std::string news;
  try {
    for (const Assertion& one : assertions_in(line))
      if (const std::string more = add(one, writer); !more.empty())
        news += (news.empty() ? "" : "; ") + more;
  } catch (const BadInput& error) {
    news = std::string("writes an assertion that can't be read: ") + error.what() + ": " +
           shown(line, 200);
    if (unreadable_.empty()) unreadable_ = writer + ' ' + news;
  }
  return news;
}

std::string Assertions::add(const Assertion& one, const std::string& writer) {
  constexpr std::size_t kMostCounted = 10'000;
  const std::string name = name_of(one);
  const bool is_always = one.type == "always";
  const bool is_unreachable = one.type == "reachability" && !one.must_hit;
  if (one.is_hit && (is_unreachable || (is_always && !one.condition))) {
    if (!failed_messages_.insert(name).second) return {};
    std::string what = (one.place.empty() ? "" : shown(one.place, 500) + ": ") +
                       (is_always ? "an assertion fails: " : "unreachable code is reached: ") +
                       name;
    const std::string details = one.details.empty() ? "" : "; details: " + shown(one.details, 500);
    failures_.push_back({.check = kAssertionsHold.name,
                         .clause = {},
                         .sentence = what + " (" + writer + details + ')',
                         .at = {},
                         .anomaly = name,
                         .finding = {.message = name, .source = reports::source_at(one.place)}});
    return what;
  }
  if (!one.must_hit) return {};
  const Observation met{Observation::Kind::assertion, name};
  if (observations.size() >= kMostCounted && !observations.contains(met)) {
    observations[{Observation::Kind::remark, "only 10,000 different assertions are counted"}] = 1;
    return {};
  }
  const bool is_met = one.is_hit && (one.condition || one.type == "reachability");
  return (observations[met] += is_met ? 1 : 0) == 1 && is_met ? "meets the assertion: " + name : "";
}

void Assertions::report(Verdict& to, Time now) {
  for (Violated& failed : std::exchange(failures_, {})) {
    failed.at = now;
    to.assertion_fails(std::move(failed));
  }
  if (const std::string why = std::exchange(unreadable_, {}); !why.empty() && to.sound())
    throw CannotRun(why);
}

}  // namespace quorate::sim::program
