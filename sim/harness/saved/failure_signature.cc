#include "sim/harness/saved/failure_signature.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <sstream>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/check/always_applied_alike.h"
#include "sim/harness/check/always_repeats.h"
#include "sim/harness/check/always_understood.h"
#include "sim/harness/check/deadline_words.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/support/endings/source_line.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// What stands in quotes or parentheses is data.
std::string without_data(const std::string& sentence) {
  std::string text;
  bool is_quoted = false;
  int depth = 0;
  for (std::size_t i = 0; i < sentence.size(); ++i) {
    const char c = sentence[i];
    if (c == '"') {
      is_quoted = !is_quoted;
      if (is_quoted && depth == 0) text += '*';
    } else if (is_quoted) {
      if (c == '\\') ++i;
    } else if (c == '(' || (c == ')' && depth > 0)) {
      depth += c == '(' ? 1 : -1;
    } else if (depth == 0) {
      text += c;
    }
  }
  return text;
}

bool varies(const std::string& word, const Scenario& scenario) {
  const std::vector<std::string>& names = scenario.cluster.names;
  const bool is_command =
      word.size() > 2 &&
      std::all_of(word.begin(), word.end(), [](unsigned char c) { return std::isupper(c) != 0; });
  return is_command || word.find_first_of("0123456789*") != std::string::npos ||
         std::find(names.begin(), names.end(), word) != names.end();
}

// Returns the same path in every checkout, and from every folder of one.
std::string portable_path(const std::string& file) {
  if (std::optional<std::string> path = repository_path(file)) return std::move(*path);
  std::string path = project_path(file);
  while (path.starts_with("../")) path.erase(0, 3);  // a compiler names it from the build folder
  return path.starts_with('/') ? without_folder(path) : path;
}

// The other checks report what the user's code has said or done, in its own words.
bool has_own_wording(const Violated& violated) {
  return !violated.clause.empty() || violated.check == AlwaysAppliedAlike::kAbout.name ||
         violated.check == AlwaysRepeats::kAbout.name ||
         violated.check == AlwaysUnderstood::kAbout.name;
}

void name_by_sentence(const std::string& sentence, const Scenario& scenario, Signature& signature) {
  if (const std::optional<reports::SourceLine> source = reports::source_line_in(sentence)) {
    signature.file = portable_path(source->file);
    signature.line = source->line;
  } else {
    signature.message = sentence_pattern(sentence, scenario);
  }
}

}  // namespace

Signature signature_of(const Violated& violated, const Scenario& scenario) {
  const endings::Finding& finding = violated.finding;
  Signature signature = finding.signature;
  signature.check = violated.check;
  signature.cause_of_loss = violated.cause_of_loss;
  signature.wording = finding.message.empty() ? violated.sentence : finding.message;
  if (reports::is_expectation(violated.check))
    signature.kind = std::filesystem::path(scenario.file).stem().string();
  else if (!violated.anomaly.empty())
    signature.kind = violated.anomaly;
  else if (!signature.is_named() && !has_own_wording(violated))
    name_by_sentence(violated.sentence, scenario, signature);
  else if (signature.line == 0 && !signature.file.empty())
    signature.file = portable_path(signature.file);
  for (std::string* const text : {&signature.program, &signature.role, &signature.subtest,
                                  &signature.kind, &signature.message, &signature.origin,
                                  &signature.ending, &signature.file, &signature.wording})
    *text = reports::printable(*text);
  for (std::vector<std::string>* const functions : {&signature.functions, &signature.waiting})
    for (std::string& function : *functions) function = reports::printable(function);
  signature.wording = endings::wording_of(signature.wording);
  return signature;
}

std::string sentence_pattern(const std::string& sentence, const Scenario& scenario) {
  // After this many words, a colon begins the details; before, it only ends "node-1 in on_timer:".
  constexpr int kClauseWords = 6;
  constexpr int kMostWords = 24;
  std::istringstream words(without_data(reports::printable(as_with_faults(sentence))));
  std::string pattern;
  int fixed_words = 0;
  bool is_after_count = false;
  for (std::string word; fixed_words < kMostWords && words >> word;) {
    const char last = word.back();
    const bool ends_clause = last == ':' || last == ';';
    if (ends_clause || last == ',') word.pop_back();
    if (is_after_count && word.size() > 3 && word.ends_with('s')) word.pop_back();  // 1 ack, 2 acks
    is_after_count = std::isdigit(static_cast<unsigned char>(last)) != 0 &&
                     word.find_first_not_of("0123456789,") == std::string::npos;
    if (varies(word, scenario)) {
      if (pattern.ends_with("* and")) {  // a list is one * however long it is
        pattern.resize(pattern.size() - 4);
        --fixed_words;
      }
      if (!pattern.ends_with('*')) pattern += " *";
    } else if (!word.empty()) {
      pattern += ' ' + word;
      ++fixed_words;
    }
    if (ends_clause && fixed_words >= kClauseWords) break;
    if (ends_clause && !pattern.empty()) pattern += last;
  }
  return pattern.empty() ? "*" : pattern.substr(1);
}

std::vector<Violated> failures_in(const Violated& violated) {
  Violated one = violated;
  one.also.clear();
  std::vector<Violated> all{one};
  for (const FurtherFailure& further : violated.also) {
    one.sentence = further.sentence;
    one.test = further.test;
    one.finding = further.finding;
    one.waiting_stacks.clear();
    all.push_back(one);
  }
  return all;
}

}  // namespace quorate::sim
