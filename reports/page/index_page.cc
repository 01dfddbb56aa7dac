#include "reports/page/index_page.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "reports/formats/xml.h"
#include "reports/model/summary.h"
#include "reports/page/page_files.h"
#include "reports/text/failure_screen.h"
#include "reports/text/screen.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

// All text goes through text(), prose() or link(), which escape it.
namespace index_html {

constexpr std::string_view kHead = R"(<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="generator" content="quorate">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy"
      content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
)";

std::string element(const std::string& tag, const std::string& markup,
                    std::string_view style = "") {
  return '<' + tag + (style.empty() ? "" : xml::attribute("class", style)) + '>' + markup + "</" +
         tag + ">\n";
}

std::string text(const std::string& tag, std::string_view words, std::string_view style = "") {
  return element(tag, xml::escaped(words), style);
}

// Like text(), but sets the words between backticks as code.
std::string prose(const std::string& tag, std::string_view words, std::string_view style = "") {
  std::string markup;
  for (;;) {
    const std::size_t open = words.find('`'), close = words.find('`', open + 1);
    if (close == std::string_view::npos) return element(tag, markup + xml::escaped(words), style);
    markup += xml::escaped(words.substr(0, open)) + "<code>" +
              xml::escaped(words.substr(open + 1, close - open - 1)) + "</code>";
    words.remove_prefix(close + 1);
  }
}

std::string link(const std::string& file, std::string_view words) {
  return "<a" + xml::attribute("href", "./" + file) + '>' + xml::escaped(words) + "</a>";
}

std::string section(std::string_view title, const std::string& markup) {
  return markup.empty() ? "" : element("section", text("h2", title) + markup);
}

std::string command(const std::string& line) {
  return line.empty() ? "" : element("p", text("code", shown_command(line)), "command");
}

// A result may have only the fingerprint of a system file, so `merge` may not know its name.
std::string system_name(const SweepResult& sweep, ShellCommand system) {
  if (!sweep.system.arguments.empty()) return sweep.program + ' ' + sweep.system.arguments;
  if (sweep.system.fingerprint.empty())
    return sweep.program == "quorate" ? "the built-in store" : sweep.program;
  std::erase(system.words, "--system");
  if (!system.words.empty()) return system.line();
  return sweep.subject.empty() ? "the system " + sweep.system.fingerprint : sweep.subject;
}

// A single failure's cause ends the conclusion, but here it has a heading of its own.
std::string_view without_cause(const Summary& summary) {
  std::string_view conclusion = summary.conclusion;
  if (summary.failures.empty()) return conclusion;
  const std::string cause = ": " + summary.failures.front().cause;
  if (conclusion.ends_with(cause)) conclusion.remove_suffix(cause.size());
  return conclusion;
}

// A test may have run only together with others.
bool was_not_run(const SweptScenario& scenario) {
  return scenario.runs == 0 && scenario.together.state == RunTogether::State::unknown;
}

std::string header(const SweepResult& sweep, const Summary& summary, const std::string& name) {
  const char* const tone = summary.verdict == SweepVerdict::passed     ? "passed"
                           : summary.verdict == SweepVerdict::violated ? "failed"
                                                                       : "doubtful";
  std::string facts;
  if (!sweep.mistake.empty()) facts += text("li", "with the mistake " + sweep.mistake);
  if (!sweep.commit.empty()) facts += text("li", "commit " + sweep.commit);
  if (sweep.stopped_early && std::ranges::any_of(sweep.scenarios, was_not_run))
    facts += text("li", "stopped early");
  if (sweep.shards.count > 1)
    facts += text("li", grouped(sweep.shards.included.size()) + " of " +
                            counted(sweep.shards.count, "shard"));
  facts += text("li", wall_time(sweep.seconds)) + text("li", "digest " + hex16(sweep.digest));
  return element("header", text("strong", summary.word, tone) + text("h1", name) +
                               prose("p", without_cause(summary)) + element("ul", facts));
}

// Returns what the sentence of a failure adds to its cause.
std::string_view beyond_cause(std::string_view sentence, const FailureSummary& found) {
  if (sentence.starts_with(found.cause + ": ")) return sentence.substr(found.cause.size() + 2);
  const bool quotes_program = !found.run->violations.front().finding.message.empty();
  return quotes_program || sentence == found.cause ? "" : sentence;
}

std::string failure(const FailureSummary& found, const std::set<std::string>& neighbours) {
  constexpr std::size_t kLongestSentence = 500;
  const ReplayResult* const run = found.run;
  const std::string page = run == nullptr ? "" : run->page.substr(run->page.rfind('/') + 1);
  std::string markup = text("span", (found.is_known ? "known, " : "") + found.rate, "rate");
  markup +=
      neighbours.contains(page) ? element("h3", link(page, found.cause)) : text("h3", found.cause);
  if (run != nullptr && !run->violations.empty()) {
    const std::optional<ShortStory>& story = run->short_story;
    const std::string& sentence = story ? story->sentence : run->violations.front().sentence;
    if (const std::string_view more = beyond_cause(sentence, found); !more.empty())
      markup += text("p", fitted(more, kLongestSentence));
    std::string origin =
        found.check + "; found in " + run->scenario + ", seed " + std::to_string(run->seed);
    if (story) origin += remark_on_shrinking(*story, run->seed);
    markup += text("p", origin, "aside") + command(story ? story->replay : run->repro);
  }
  if (found.kept != nullptr && !found.kept->known_reason.empty())
    markup += prose("p", found.kept->known_reason, "aside");
  return element("article", markup, found.is_known ? "known" : "failed");
}

std::string warning(const Warning& raised) {
  const std::string name = std::string(to_text(raised.name)) + (raised.is_denied ? ", denied" : "");
  return element("article",
                 text("span", name, "rate") + prose("p", raised.text) +
                     (raised.advice.empty() ? "" : prose("p", raised.advice, "aside")) +
                     command(raised.command),
                 "doubtful");
}

std::string coverage(const Summary& summary) {
  std::string markup;
  const auto add = [&markup](std::string_view term, const std::vector<std::string>& phrases) {
    if (!phrases.empty()) markup += text("dt", term);
    for (const std::string& phrase : phrases) markup += prose("dd", phrase);
  };
  add("checked", summary.checked);
  add("tolerated", summary.tolerated);
  add("aborted", summary.aborts);
  std::vector<std::string> waivers;
  for (const Waiver& waiver : summary.waivers) waivers.push_back(waiver.sentence());
  add("not checked", waivers);
  add("not tested", summary.not_tested);
  return markup.empty() ? "" : element("dl", markup);
}

// Those with a new failure come first. The table has as many rows as the conclusion counts, and
// the scenarios that were not run are folded away below it.
std::string scenarios(const SweepResult& sweep) {
  std::string failed, others, not_run;
  for (std::size_t i = 0; i < sweep.scenarios.size(); ++i) {
    const SweptScenario& scenario = sweep.scenarios[i];
    if (was_not_run(scenario)) {
      not_run += element("tr", text("td", scenario.file) + prose("td", scenario.about, "aside"));
      continue;
    }
    const std::uint64_t known = known_runs(sweep, i);
    const bool has_failed = scenario.violations > known;
    std::string count = grouped(scenario.violations);
    if (known > 0) count += has_failed ? " (" + grouped(known) + " known)" : " known";
    (has_failed ? failed : others) +=
        element("tr",
                text("td", scenario.file) + text("td", grouped(scenario.runs), "count") +
                    text("td", count, "count") + prose("td", scenario.about, "aside"),
                has_failed ? "failed" : "");
  }
  const std::string head = text("th", sweep.scenario_noun) + text("th", "runs", "count") +
                           text("th", "failed", "count") + text("th", "about");
  std::string markup = element("table", element("tr", head) + failed + others);
  if (not_run.empty()) return markup;
  const auto count =
      static_cast<std::uint64_t>(std::ranges::count_if(sweep.scenarios, was_not_run));
  return markup +
         element("details", text("summary", "Not run: " + counted(count, sweep.scenario_noun)) +
                                element("table", not_run));
}

}  // namespace index_html

}  // namespace

void write_index(std::ostream& out, const SweepResult& sweep, const ShellCommand& system,
                 const std::set<std::string>& neighbours) {
  using namespace index_html;
  const Summary summary = summarize(sweep);
  std::string failures, objections, warnings;
  for (const FailureSummary& found : summary.failures) failures += failure(found, neighbours);
  for (const Objection& objection : summary.objections)
    objections += prose("article", objection.text, "doubtful");
  for (const Warning& raised : summary.warnings) warnings += warning(raised);
  put(out, std::string(kHead) + text("title", summary.word + ": " + summary.conclusion) +
               element("style", std::string(kPageColours).append(kIndexStyle)) +
               header(sweep, summary, system_name(sweep, system)) + section("Failures", failures) +
               section("Unmet requirements", objections) + section("Warnings", warnings) +
               section("What was covered", coverage(summary) + scenarios(sweep)) +
               element("script", std::string(kCopyScript)) + "</html>\n");
}

}  // namespace quorate::reports
