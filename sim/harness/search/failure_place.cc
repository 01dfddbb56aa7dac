#include "sim/harness/search/failure_place.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <sstream>
#include <vector>

#include "sim/harness/check/deadline_words.h"
#include "sim/support/endings/source_line.h"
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

std::string pattern_of(const std::string& sentence, const Scenario& scenario) {
  // After this many words, a colon begins the details; before, it only ends "node-1 in on_timer:".
  constexpr int kClauseWords = 6;
  constexpr int kMostWords = 24;
  std::istringstream words(without_data(reports::printable(sentence)));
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

std::string place_without_cause(const Violated& violated, const Scenario& scenario) {
  if (is_expectation(violated.check))
    return reports::printable(std::filesystem::path(scenario.file).stem().string());
  if (!violated.anomaly.empty()) return reports::printable(violated.anomaly);
  const std::optional<reports::SourceLine> source = violated.source();
  if (!source) return pattern_of(as_with_faults(violated.sentence), scenario);
  std::string file = project_path(source->file);
  while (file.starts_with("../")) file.erase(0, 3);  // a compiler names it from the build folder
  return reports::printable(file) + ':' + std::to_string(source->line);
}

}  // namespace

std::string failure_place(const Violated& violated, const Scenario& scenario) {
  return place_without_cause(violated, scenario) +
         (violated.cause_of_loss.empty() ? "" : " (" + violated.cause_of_loss + ')');
}

std::vector<Violated> failures_in(const Violated& violated) {
  Violated one = violated;
  one.also.clear();
  std::vector<Violated> all{one};
  for (const FurtherFailure& further : violated.also) {
    one.anomaly = further.anomaly;
    one.sentence = further.sentence;
    one.test = further.test;
    one.finding = further.finding;
    one.waiting_stacks.clear();
    all.push_back(one);
  }
  return all;
}

std::optional<Violated> as_formerly_kept(const Violated& failure) {
  const endings::Finding& finding = failure.finding;
  if (finding.former_group.empty() && finding.former_sentence.empty()) return {};
  Violated former = failure;
  if (!finding.former_group.empty()) former.anomaly = finding.former_group;
  if (!finding.former_sentence.empty()) former.sentence = finding.former_sentence;
  if (!finding.secret_message.empty()) former.finding.message = finding.secret_message;
  return former;
}

std::string project_path(const std::string& path) {
  const std::string normal = std::filesystem::path(path).lexically_normal().string();
  std::error_code error;
  const std::string folder = (std::filesystem::current_path(error) / "").string();
  return !error && normal.starts_with(folder) ? normal.substr(folder.size()) : normal;
}

std::string plain_path(const std::string& path) {
  std::error_code error;
  const std::string inner = project_path(std::filesystem::absolute(path, error).string());
  return error || inner.starts_with('/') ? project_path(path) : inner;
}

}  // namespace quorate::sim
