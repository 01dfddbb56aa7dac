#include "sim/harness/workload/transaction_text.h"

#include <algorithm>

#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::workload::txn {
namespace {

constexpr std::size_t kShownBytes = 40;

std::string_view take_until(char separator, std::string_view& text) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return taken;
}

std::string_view take_word(std::string_view& text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  return take_until(' ', text);
}

}  // namespace

bool parse_request(std::string_view request, std::vector<Step>& steps) {
  steps.clear();
  if (take_word(request) != "txn") return false;
  for (std::string_view verb; !(verb = take_word(request)).empty();) {
    Step& step = steps.emplace_back(Step{verb == "append", take_word(request), {}});
    if (verb == "read" && !step.key.empty()) continue;
    step.text = take_word(request);
    const bool is_value = !step.text.empty() && step.text != "-" && !step.text.contains(',');
    if (!step.is_append || !is_value) return false;
  }
  return true;
}

bool parse_answer(std::string_view answer, std::vector<Step>& steps) {
  if (answer.contains(",,")) return false;
  for (Step& step : steps) {
    if (step.is_append) continue;
    const std::string_view list = take_word(answer);
    if (list.empty() || list.starts_with(',') || list.ends_with(',')) return false;
    if (list != "-") step.text = list;
  }
  return take_word(answer).empty();
}

std::string_view take_value(std::string_view& list) { return take_until(',', list); }

std::string shown_word(std::string_view word) {
  return reports::printable(reading::shown(word, kShownBytes));
}

std::string shown_list(std::string_view list) {
  if (list.size() <= kShownBytes) return list.empty() ? "-" : shown_word(list);
  const std::size_t comma = std::min(list.find(',', list.size() - kShownBytes), list.rfind(','));
  return comma == list.npos ? shown_word(list) : "..." + shown_word(list.substr(comma));
}

}  // namespace quorate::sim::workload::txn
