#include "sim/harness/saved/migration.h"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "reports/model/sweep_result.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/origins.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// ---- the renames

// An old name beside a failure of today.
struct Renaming {
  Signature& old;
  const Signature& seen;
  const OldName& name;
  const Violated& failure;
  const Scenario& scenario;
};

// One name covered every failure with that sentence, or with that line in its sentence.
void was_named_by_sentence(const Renaming& its) {
  Signature& old = its.old;
  const std::string cause = old.cause_of_loss.empty() ? "" : " (" + old.cause_of_loss + ')';
  const std::optional<reports::SourceLine> source = reports::source_line_in(its.failure.sentence);
  const bool is_that_line = source && its.name.grouping == 1 && old.line == source->line &&
                            without_folder(old.file) == without_folder(source->file);
  if (!is_that_line &&
      its.name.place != sentence_pattern(its.failure.sentence, its.scenario) + cause)
    return;
  const std::string cause_of_loss = old.cause_of_loss;
  old = its.seen;
  old.cause_of_loss = cause_of_loss;
}

// One name covered every failure of a test under CTest.
void was_named_by_ctest(const Renaming& its) {
  if (its.old.role == its.seen.role && its.name.place.ends_with("Errors while running CTest"))
    its.old = its.seen;
}

void had_no_role(const Renaming& its) {
  if (its.old.role.empty()) its.old.role = its.seen.role;
  if (its.old.program.empty()) its.old.program = its.seen.program;
}

// A failed check was its line alone. A crash was its message, and at most one function.
void had_other_parts(const Renaming& its) {
  Signature& old = its.old;
  if (old.line != 0 && old.message.empty()) old.message = its.seen.message;
  if (its.seen.message.empty() && !its.seen.functions.empty() && old.kind == its.seen.kind &&
      contains_any(endings::without_numbers(its.seen.wording), {old.message}))
    old.message.clear();
  if (old.functions.empty()) old.functions = its.seen.functions;
}

// With a cause, compare() takes a lost write and a stale read for one failure.
void had_no_cause_of_loss(const Renaming& its) {
  constexpr int kFirstWithCause = 3;  // A stale read got its cause later.
  if (its.name.grouping >= kFirstWithCause && its.name.place == "a lost write") return;
  const bool was_wrong_read = its.old.kind == its.seen.kind || its.name.place == "a lost write" ||
                              (its.old.kind == "a stale read" && its.seen.kind == "a lost write");
  if (!was_wrong_read || !its.old.cause_of_loss.empty() || its.seen.cause_of_loss.empty()) return;
  its.old.cause_of_loss = its.seen.cause_of_loss;
}

// The disks were searched only if the history itself suggested a loss.
void was_stale_read(const Renaming& its) {
  if (its.old.kind != "a stale read" || !its.old.cause_of_loss.empty() ||
      its.seen.kind != "a lost write" || its.failure.is_loss)
    return;
  its.old.cause_of_loss = its.seen.cause_of_loss;
}

void had_sentence_as_wording(const Renaming& its) {
  if (its.old.wording == endings::wording_of(its.failure.sentence))
    its.old.wording = its.seen.wording;
}

// At first no name had the stuck threads. Then only outages and commands that did not end had them.
void had_no_waits(const Renaming& its) {
  constexpr int kFirstWithWaits = 5;
  const Violated& failure = its.failure;
  const bool was_named_by_waits = !failure.is_overdue() || failure.check == "eventually_serves" ||
                                  failure.check == "eventually_every_node_serves" ||
                                  failure.check == "always_answers_in_time" ||
                                  contains_any(failure.sentence, {"` does not end"});
  if (!its.old.waiting.empty() || (its.name.grouping >= kFirstWithWaits && was_named_by_waits))
    return;
  its.old.waiting = its.seen.waiting;
  its.old.waits_for_lock = its.seen.waits_for_lock;
}

// The stack of a panic began with the handlers that had raised it again. The exit of a program that
// was built as PIE had no stack, or only the runtime's last frame.
void had_other_stack_of_go(const Renaming& its) {
  Signature& old = its.old;
  if (!its.name.version.starts_with("0.") || !its.seen.file.ends_with(".go") ||
      its.seen.functions.empty())
    return;
  const auto first = std::ranges::find(old.functions, its.seen.functions.front());
  if (old.functions.empty() || old.functions == std::vector<std::string>{"runtime"}) {
    old.functions = its.seen.functions;
  } else if (first != old.functions.end() && old.wording == its.seen.wording &&
             contains_any(old.wording, {"[recovered"})) {
    old.functions.erase(old.functions.begin(), first);
  } else {
    return;
  }
  if (old.line == 0) old.file = its.seen.file;
}

// A library's line named the failures of all its callers, and under `quorate test` it had no
// message. A header without an extension had no line, but its templates in the message.
void was_named_by_library(const Renaming& its) {
  Signature& old = its.old;
  const Signature& seen = its.seen;
  const std::string said =
      endings::without_numbers(old.message.empty() ? old.wording : old.message);
  if (its.name.has_passed || !seen.kind.empty() || seen.message.empty()) return;
  const bool had_templates = said != seen.message && said.ends_with(seen.message) &&
                             seen.message.starts_with("Assertion '");
  if (seen.line != 0) {  // as in a stripped program
    const std::optional<reports::SourceLine>& source = its.failure.finding.source;
    if (!source || endings::is_users_file(source->file)) return;
    if (old.message.empty() || said == seen.message) old.message = seen.message;
    if (!had_templates || old.line != 0) return;
  } else {
    if (seen.functions.empty() || !said.ends_with(seen.message)) return;
    if (!(had_templates && old.functions == std::vector{seen.functions.front()}) &&
        (old.line == 0 || !old.functions.empty()))
      return;
  }
  old.file = seen.file;
  old.line = seen.line;
  old.message = seen.message;
  old.functions = seen.functions;
  old.wording = seen.wording;
}

// All contracts of a function were one abort.
void was_abort_of_contract(const Renaming& its) {
  if (its.name.has_passed || !its.seen.message.starts_with("contract violation: ") ||
      !contains_any(its.old.wording, {"terminate called without"}) ||
      its.old.functions != endings::own_functions(its.failure.finding.frames) ||
      its.old.role != its.seen.role)
    return;
  its.old = its.seen;
}

// After a lost rename, the cause was whatever happened to the temporary file.
void was_named_by_leftover(const Renaming& its) {
  constexpr std::string_view kFates[] = {"still in a file", "lost with a rename",
                                         "its file was removed", "its file was truncated",
                                         "overwritten"};
  const std::string& cause = its.old.cause_of_loss;
  if (!its.name.has_passed && its.seen.cause_of_loss == "its directory was not synced" &&
      (cause.empty() ? its.old.kind == "a stale read" : std::ranges::contains(kFates, cause)))
    its.old.cause_of_loss = its.seen.cause_of_loss;
}

struct Rename {
  int last_grouping;  // the last one whose files need it
  void (*apply)(const Renaming&);
};

constexpr int kLastWithSentences = 5;

// They are applied in this order.
constexpr Rename kRenames[] = {
    {kLastWithSentences, was_named_by_sentence},
    {4, was_named_by_ctest},
    {2, had_no_role},
    {8, was_named_by_library},
    {3, had_other_parts},
    {4, had_sentence_as_wording},
    {4, had_no_cause_of_loss},
    {5, had_no_waits},
    {6, had_other_stack_of_go},
    {7, was_stale_read},
    {8, was_abort_of_contract},
    {8, was_named_by_leftover},
};

struct Rewording {
  int last_grouping;
  std::string_view then, now;
};

constexpr Rewording kRewordings[] = {
    {5, "leads generation", "leads term"},
    {5, "of that generation", "of that term"},
    {6, "; it has said:", "; last output:"},
};

// ---- files without a signature

constexpr int kLastWithoutRole = 3, kLastWithoutSignature = 4;

bool strip_prefix(std::string& text, const std::string& prefix) {
  const bool has_it = text.starts_with(prefix);
  if (has_it) text.erase(0, prefix.size());
  return has_it;
}

bool strip_suffix(std::string& text, const std::string& suffix) {
  const bool has_it = text.ends_with(suffix);
  if (has_it) text.resize(text.size() - suffix.size());
  return has_it;
}

// The punctuation of a place is ambiguous, so this takes off the parts that `seen` has, too. What
// remains counts as the message.
Signature fields_of_place(const OldName& name, const Signature& seen) {
  Signature old{.check = name.check, .wording = endings::wording_of(name.sentence)};
  std::string rest = between(name.place, "", "; id ");
  if (strip_suffix(rest, " (" + seen.cause_of_loss + ')')) old.cause_of_loss = seen.cause_of_loss;
  if (strip_suffix(rest, "; from " + seen.origin)) old.origin = seen.origin;
  if (const std::size_t in = rest.rfind(", in "); in != rest.npos && !seen.functions.empty()) {
    const std::string functions = rest.substr(in);
    old.functions = {between(functions, ", in ", ", called by ")};
    if (contains_any(functions, {", called by "}))
      old.functions.push_back(between(functions, ", called by "));
    rest.resize(in);
  }
  if (strip_prefix(rest, seen.program + " (" + seen.role + "): ")) old.program = seen.program;
  if (!old.program.empty() || strip_prefix(rest, seen.role + ": ")) old.role = seen.role;
  if (strip_prefix(rest, seen.subtest + ": ")) old.subtest = seen.subtest;
  if (strip_prefix(rest, seen.ending + "; after ")) old.ending = seen.ending;
  rest += ": ";
  if (const auto source = reports::source_at(rest); source && seen.kind.empty()) {
    old.file = source->file;
    old.line = source->line;
    rest = between(rest, ':' + std::to_string(old.line) + ": ");
  }
  if (!seen.kind.empty() && strip_prefix(rest, seen.kind + ": ")) old.kind = seen.kind;
  strip_suffix(rest, ": ");
  // The kind of a lost value is its whole name, and may differ from run to run.
  (seen.cause_of_loss.empty() || !old.kind.empty() ? old.message : old.kind) = rest;
  if (old.line == 0) old.file = seen.file;  // only a line had a file
  return old;
}

// A place began with "kv (db): " or "TestLog: ".
std::string role_in_place(const FailureFile& file) {
  std::string head = between(file.place, "", ": ");
  if (file.check == reports::kTestCheck)
    return file.place.starts_with(file.scenario + ": ") ? file.scenario : head;
  const bool has_role = file.grouping == kLastWithoutRole && head != file.place &&
                        file.check != reports::kAssertionCheck && head.ends_with(')');
  return has_role ? between(head, " (", ")") : "";
}

// The `about` of a shrunk run is "Shrunk from NAME, seed 7: SENTENCE."
std::string sentence_in(const FailureFile& file) {
  if (!file.message.empty() || file.shrunk.empty()) return file.message;
  const reading::JsonValue shrunk = reading::parse_json(file.shrunk, "the shrunk scenario");
  std::string sentence = between(between(reading::text_member(&shrunk, "about"), ", seed "), ": ");
  strip_suffix(sentence, ".");
  return sentence;
}

void reword(std::string& text, int grouping) {
  for (const auto& [last_grouping, then, now] : kRewordings)
    if (const std::size_t at = text.find(then); at != text.npos && grouping <= last_grouping)
      text.replace(at, then.size(), now);
}

}  // namespace

void reword_old_file(FailureFile& file) {
  if (file.grouping <= kLastWithoutSignature) file.signature.reset();
  if (file.grouping <= kLastWithoutRole) file.role = role_in_place(file);
  reword(file.place, file.grouping);
  if (!file.signature) return;
  file.message.clear();  // it was a copy of the wording
  reword(file.signature->message, file.grouping);
  reword(file.signature->wording, file.grouping);
}

std::optional<OldName> old_name_of(const FailureFile& file) {
  if (file.grouping >= FailureFile::kPresentGrouping) return {};
  OldName name{file.grouping, file.version,   file.check,
               file.place,    file.signature, file.signature ? "" : sentence_in(file)};
  reword(name.sentence, file.grouping);
  return name;
}

Signature as_signature(const OldName& name) {
  return name.signature ? *name.signature : fields_of_place(name, {});
}

Signature renamed(const OldName& name, const Violated& failure, const Scenario& scenario) {
  const Signature seen = signature_of(failure, scenario);
  Signature old = name.signature ? *name.signature : fields_of_place(name, seen);
  for (const auto& [last_grouping, apply] : kRenames)
    if (name.grouping <= last_grouping) apply({old, seen, name, failure, scenario});
  return old;
}

std::string match_to_keep(const OldName& name, const Signature& today) {
  if (today.is_named() || name.grouping > kLastWithSentences || name.place == name.check) return {};
  // sentence_pattern() has dropped punctuation and the plural after a count.
  std::string pattern;
  std::istringstream words(name.place);
  for (std::string word; words >> word;)
    if (word != "*") pattern += (pattern.empty() ? "" : ".*") + LinePattern::literal(word);
  return pattern;
}

}  // namespace quorate::sim
