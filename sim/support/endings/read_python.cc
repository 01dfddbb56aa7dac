// Python: tracebacks, unittest and pytest.
#include <map>
#include <set>

#include "sim/support/endings/log_lines.h"
#include "sim/support/endings/origins.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// It may follow an unfinished line.
bool is_traceback(const Output& output, std::size_t at) {
  return output[at].starts_with("Traceback (most recent call last)") ||
         (output[at].ends_with("Traceback (most recent call last):") &&
          output[at + 1].starts_with("  File \""));
}

// `File "a.py", line 3, in f`, the outermost first, and then the exception.
Cause traceback(const Output& output, std::size_t at) {
  const bool is_logged = is_warning(output[at - 1]) || is_warning(output[at]);
  Cause raised{.certainty = is_logged ? Certainty::possible : Certainty::likely,
               .is_of_thread = output[at - 1].starts_with("Exception in thread ")};
  while (output.is_indented(++at)) {
    const std::string_view call = output[at];
    if (!call.starts_with("  File \"") || !contains_any(call, {", in "})) continue;
    raised.frames.insert(raised.frames.begin(), {.file = {},
                                                 .function = between(call, ", in "),
                                                 .place = between(call, "\"", "\"") + ':' +
                                                          between(call, "\", line ", ",")});
  }
  raised.headline = output.text(at);
  if (raised.headline.starts_with("AssertionError"))
    raised.kind = Cause::Kind::assertion;
  else
    raised.type = between(raised.headline, "", ":");
  raised.line = at;
  raised.end = at + 1;
  return raised;
}

// Its source is the innermost frame in the user's code, or else the innermost of all.
Cause python_check(const std::string& test, const std::vector<CodeAddress>& frames,
                   const std::string& message, std::size_t line) {
  const auto own = std::ranges::min_element(frames, {}, [](const CodeAddress& code) {
    return origin_of("", code.place.substr(0, code.place.rfind(':')));
  });
  Cause check = failed_check(test, own == frames.end() ? "" : own->place, message, line);
  if (own != frames.begin()) check.frames = frames;
  return check;
}

// "bank.Money.test_sum/(i=1)" of "FAIL: test_sum (bank.Money.test_sum) (i=1)". Before Python 3.11
// the parentheses have only the class.
std::string unittest_name(std::string_view heading) {
  const std::string method = between(heading, ": ", " ("), subtest = between(heading, ") ");
  std::string test = between(heading, " (", ")");
  if (!test.ends_with('.' + method)) test += (test.empty() ? "" : ".") + method;
  return subtest.empty() ? test : test + '/' + subtest;
}

// A test of pytest, and one of its subtests, such as "[a message] (i=1)".
struct PytestPart {
  std::string test, subtest;

  std::string name() const { return subtest.empty() ? test : test + '/' + subtest; }
};

// Of a heading's "TestBank.test_sum[a b] (i=1)".
PytestPart part_in_title(const std::string& title) {
  std::size_t blank = title.find(' ');
  if (title.find('[') < blank) {
    blank = std::min(title.find("] ["), title.find("] ("));
    if (blank != title.npos) ++blank;
  }
  if (blank == title.npos || !starts_with_any(title.substr(blank), {" [", " ("}))
    return {title, ""};
  return {title.substr(0, blank), title.substr(blank + 1)};
}

// Of a test that has failed only in its subtests, pytest says "contains 2 failed subtests".
constexpr std::string_view kCountOfSubtests = "contains ";

// The ids of the tests that pytest reports as failed, in its short summary or else with -v.
class PytestIds {
 public:
  explicit PytestIds(const Output& output) {
    const bool has_summary = output.find(0, {"= short test summary info ="}).has_value();
    for (std::size_t at = 0; at < output.size(); ++at)
      for (const std::string word : {"FAILED", "ERROR", "SUBFAILED"}) {
        if (has_summary && starts_with_any(output[at], {word + ' ', word + '(', word + '['}))
          add(word, part_in_summary(output[at]).test);
        if (!has_summary && contains_any(output[at], {' ' + word}))
          add(word, between(output[at], "", ' ' + word));
      }
  }

  // Of "FAILED a.py::test_b[x - y] - message", or "SUBFAILED(i=1) a.py::test_b - message".
  static PytestPart part_in_summary(std::string_view line) {
    constexpr std::string_view kWord = "SUBFAILED";
    if (!line.starts_with(kWord)) return {id_after_blank(line), ""};
    std::size_t blank = line.find(".py::");
    do blank = line.rfind(' ', blank - 1);
    while (blank != line.npos && line[blank - 1] != ')' && line[blank - 1] != ']');
    if (blank == line.npos) return {};
    return {id_after_blank(line.substr(blank)),
            std::string(line.substr(kWord.size(), blank - kWord.size()))};
  }

  // The next with that name, as a heading has it: "TestBank.test_sum[1]". Tests of one name in
  // different files are in the same order in both places.
  std::string take(const std::string& word, const std::string& name) {
    const auto [next, end] = ids_.equal_range({word, name});
    if (next != end) return ids_.extract(next).mapped();
    const PytestPart part = part_in_title(name);
    if (part.subtest.empty()) return name;
    return PytestPart{take("SUBFAILED", part.test), part.subtest}.name();
  }

 private:
  static std::string id_after_blank(std::string_view line) {
    const std::string id = between(line, " ", " - ");
    if (!contains_any(id, {"["}) || id.ends_with(']')) return id;
    const std::string longer = between(line, " ", "] - ");
    return contains_any(line, {"] - "}) ? longer + ']' : longer;
  }

  void add(const std::string& word, const std::string& id) {
    std::string name = between(id, "::");
    for (std::size_t at = 0; (at = name.find("::")) < name.find('[');) name.replace(at, 2, ".");
    if (!name.empty()) ids_.emplace(std::pair(word, name), id);
  }

  std::multimap<std::pair<std::string, std::string>, std::string> ids_;  // by word and name
};

// Of a line such as "slow ones/test_a.py:2: in helper".
std::string pytest_source(std::string_view line) {
  const std::size_t ending = line.find(".py:");
  if (ending == line.npos || starts_with_any(line, {" ", "E ", "> "}) ||
      contains_any(line.substr(0, ending), {" = "}))
    return {};
  const std::size_t number = ending + 4, end = line.find_first_not_of("0123456789", number);
  return end == number ? "" : std::string(line.substr(0, end));
}

// "____ test_sum ____", but not the "_ _ _ _" between two frames.
bool is_pytest_heading(std::string_view line) {
  return line.starts_with('_') && line.ends_with('_') && !line.starts_with("_ _") &&
         contains_any(line, {"_ "});
}

// The exception that was raised last.
Cause pytest_failure(const Output& output, std::size_t heading, PytestIds& ids) {
  std::string raised;
  std::vector<CodeAddress> frames;
  std::size_t line = heading;
  for (std::size_t at = heading + 1; at < output.size() && !is_pytest_heading(output[at]) &&
                                     !starts_with_any(output[at], {"-----", "====="});
       ++at) {
    if (output[at].starts_with("E  ") && !output[at - 1].starts_with("E "))
      raised = between(output[line = at], "E");
    if (const std::string named = pytest_source(output[at]); !named.empty())
      frames.insert(frames.begin(), {"", 0, between(output[at], ": in "), named});
  }
  const std::string_view rest = output[heading].substr(output[heading].find(' '));
  const std::string title(trimmed(rest.substr(0, rest.rfind(' '))));
  if (!title.starts_with("ERROR at "))
    return python_check(ids.take("FAILED", title), frames, raised, line);
  Cause error = python_check(ids.take("ERROR", between(title, " of ")), frames, raised, line);
  error.headline += " (" + title + ')';  // in a fixture's setup or teardown
  return error;
}

// With --tb=no there is only the short summary. It cuts or omits a message that does not fit.
void read_pytest_summary(const Output& output, Causes& found) {
  std::set<std::string> with_subtests;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (!starts_with_any(output[at], {"FAILED ", "ERROR ", "SUBFAILED"}) ||
        !contains_any(output[at], {".py::"}))
      continue;
    const PytestPart part = PytestIds::part_in_summary(output[at]);
    const std::string message = between(output[at], part.test + " - ");
    const std::string shown =
        message.substr(0, std::min(message.find("..."), kCountOfSubtests.size()));
    if (!part.subtest.empty())
      with_subtests.insert(part.test);
    else if (with_subtests.contains(part.test) && kCountOfSubtests.starts_with(shown))
      continue;
    found.push_back(failed_check(part.name(), "", message, at));
  }
}

}  // namespace

void read_tracebacks(const Output& output, Causes& found) {
  std::string origin;
  for (std::size_t at = 0; at < output.size(); ++at) {
    if (!is_traceback(output, at)) continue;
    Cause raised = traceback(output, at);
    if (contains_any(output[at - 2], {"The above exception was", "of the above exception,"}))
      raised.origin = origin;
    else
      origin = raised.headline.substr(0, raised.headline.find(':'));
    if (!raised.headline.empty()) found.push_back(std::move(raised));
  }
}

// A rule of "=", "FAIL: test_sum (a.B.test_sum) (i=1)", a rule of "-", and tracebacks.
void read_unittest(const Output& output, Causes& found) {
  for (std::size_t at = 1; at < output.size(); ++at) {
    if (!starts_with_any(output[at], {"FAIL: ", "ERROR: ", "UNEXPECTED SUCCESS: "}) ||
        !output[at - 1].starts_with("====="))
      continue;
    Cause raised{.headline = output[at].starts_with('U') ? "unexpected success" : ""};
    for (std::size_t more = at; more < output.size() && !output[more].starts_with("====="); ++more)
      if (is_traceback(output, more)) raised = traceback(output, more);
    found.push_back(python_check(unittest_name(output[at]), raised.frames, raised.headline, at));
    found.back().summary = output.find(at, {"FAILED ("});
  }
}

void read_pytest(const Output& output, Causes& found) {
  const std::size_t first = found.size();
  if (const std::optional<std::size_t> begin = output.find(0, {"= FAILURES =", "= ERRORS ="})) {
    PytestIds ids(output);
    bool are_failures = true;
    for (std::size_t at = *begin; at < output.size(); ++at) {
      if (contains_any(output[at], {"= FAILURES =", "= ERRORS ="})) are_failures = true;
      if (contains_any(output[at], {"PASSES =", "= XFAILURES ="})) are_failures = false;
      if (!are_failures || !is_pytest_heading(output[at])) continue;
      Cause failure = pytest_failure(output, at, ids);  // this also uses up its id
      if (!output[at + 1].starts_with(kCountOfSubtests)) found.push_back(std::move(failure));
    }
  }
  if (found.size() == first) read_pytest_summary(output, found);
  // It prints its failures only after the last test.
  for (std::size_t nth = first; nth < found.size(); ++nth) found[nth].summary = output.size() - 1;
}

}  // namespace quorate::sim::endings
