#include "sim/harness/run/sanitize.h"

#include <utility>

#include "sim/support/text/rune.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// printable() writes a '?' as well, so this changes the place of no failure.
void make_utf8(std::string& text) {
  for (std::size_t at = 0; at < text.size();) {
    const Rune rune = first_rune(std::string_view(text).substr(at));
    if (!rune.sound) text.replace(at, rune.bytes, 1, '?');
    at += rune.sound ? rune.bytes : 1;
  }
}

// An address such as app:password@db.local:5432 looks like a line of source. The name of a real
// file is public, and must identify a failure even where a password is a part of it.
bool is_address(const std::string& file) { return file.find_first_of(":@") != file.npos; }

class Sanitizer {
 public:
  explicit Sanitizer(const Secrets& secrets) : secrets_(secrets) {}

  void clean(std::string& text, const std::vector<std::string>& public_names = {}) const {
    if (!secrets_.empty()) text = secrets_.hidden_in(text, public_names);
    make_utf8(text);
  }

  void clean(Violated& violated) const {
    // These checks quote what a program has answered, and name their anomalies themselves.
    const bool is_own = (!violated.clause.empty() || !violated.requests.empty()) &&
                        !violated.finding.signature.is_named() && violated.events.empty();
    if (!is_own) clean(violated.anomaly);
    const std::string sentence = violated.sentence;
    clean_failure(violated.sentence, violated.finding);
    if (is_own) make_utf8(violated.sentence = secrets_.hidden_in_own_words(sentence));
    clean(violated.subject);
    for (NamedEvent& event : violated.events) clean(event.line);
    clean(violated.detail);
    clean(violated.remedy);
    for (FurtherFailure& one : violated.also) clean_failure(one.sentence, one.finding);
    for (reports::CycleStep& step : violated.cycle) {
      clean(step.words);
      clean(step.reason);
    }
  }

  void clean(FailureDetails& details) const {
    for (HeldThread& hold : details.holds) clean(hold.words);
    for (ThreadWait& wait : details.waits) clean(wait.words);
    for (reports::Clue& clue : details.trail) clean(clue.words);
    for (reports::ShortStory::Node& node : details.nodes) clean(node.last_line);
    for (reports::Difference& one : details.differences) {
      clean(one.subject);
      clean(one.text);
    }
    if (details.output)
      for (std::string& line : *details.output) clean(line);
  }

  void clean(Coverage& coverage) const {
    using enum Observation::Kind;
    for (const auto& [raw, count] : std::exchange(coverage.observations, {})) {
      Observation observation = raw;
      if (raw.kind != assertion && raw.kind != site) clean(observation.text);
      clean(observation.last_words);
      clean(observation.abort_message);
      coverage.observations[observation] += count;
    }
    for (auto& [promise, evidence] : coverage.evidence) {
      clean(evidence.why_none);
      for (auto& [settings, part] : evidence.by_settings) clean(part.why_none);
    }
    for (std::string& error : coverage.excused_errors) clean(error);
    if (coverage.skip_reason) clean(*coverage.skip_reason);
    for (reports::RunTogether& test : coverage.tests) clean(test.skip_reason);
  }

 private:
  void clean_failure(std::string& sentence, endings::Finding& finding) const {
    endings::Signature& signature = finding.signature;
    std::vector<std::string> names = signature.functions;
    names.insert(names.end(), {signature.program, signature.role});
    for (const std::string& file : {signature.file, finding.source ? finding.source->file : ""})
      if (!is_address(file)) names.insert(names.end(), {file, without_folder(file)});
    clean(sentence, names);
    for (std::string* const text : {&signature.subtest, &signature.kind, &signature.message,
                                    &signature.origin, &signature.ending})
      clean(*text);
    if (is_address(signature.file)) clean(signature.file);
    make_utf8(signature.file);
    // A message that has a copy with its secrets is hidden already.
    if (std::string hidden = secrets_.hidden_in(finding.message);
        finding.secret_message.empty() && hidden != finding.message)
      finding.secret_message = std::exchange(finding.message, std::move(hidden));
    make_utf8(finding.message);
    if (const auto& source = finding.source;
        source && is_address(source->file) && secrets_.hidden_in(source->file) != source->file)
      finding.source.reset();
  }

  const Secrets& secrets_;
};

}  // namespace

RunResult sanitized(RunResult result, const Secrets& secrets) {
  const Sanitizer sanitizer(secrets);
  if (auto* const failed = std::get_if<RunResult::Failed>(&result.outcome)) {
    sanitizer.clean(failed->first);
    for (Violated& further : failed->further) sanitizer.clean(further);
  }
  if (auto* const aborted = std::get_if<RunResult::Aborted>(&result.outcome))
    sanitizer.clean(aborted->reason);
  sanitizer.clean(result.coverage);
  sanitizer.clean(result.failure_details);
  return result;
}

RunEvent sanitized(RunEvent event, const Secrets& secrets) {
  using enum RunEvent::Type;
  const bool is_message = event.type == send || event.type == receive || event.type == loss;
  const bool is_own =
      event.type == fault || event.type == up || event.type == down || event.type == lead;
  for (std::string* const text :
       {&event.text, &event.caption, &event.detail, &event.printed, &event.value}) {
    if (!secrets.empty())
      *text = is_message ? secrets.hidden_in_fragment(*text, event.is_damaged)
              : is_own   ? secrets.hidden_in_own_words(*text)
                         : secrets.hidden_in(*text);
    make_utf8(*text);
  }
  if (!secrets.empty()) event.bytes = secrets.hidden_in(event.bytes);
  return event;
}

}  // namespace quorate::sim
