// The main function of the tests, compiled once. A test file only includes
// <doctest/doctest.h>. A run whose filters leave no test case has failed: nothing was tested.
//
// Skipped cases are written to the file $QUORATE_SKIPS, for list_skips. A case is skipped by a
// decorator, or skips a part of itself with MESSAGE("skipped: WHY").
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/thorough_fixture.h"

namespace {

unsigned chosen = 0;    // the cases that have run
unsigned matching = 0;  // the cases that the last listing has found
std::filesystem::path skips;

struct Counter final : doctest::IReporter {
  explicit Counter(const doctest::ContextOptions&) {}
  void test_run_end(const doctest::TestRunStats& run) override {
    chosen = run.numTestCasesPassingFilters;
  }
  // Gets the cases that pass the filters, the skipped ones included: see list_cases().
  void report_query(const doctest::QueryData& query) override {
    matching = query.num_data;
    for (const doctest::TestCaseData* test : std::span(query.data, query.num_data)) {
      if (!test->m_skip) continue;
      note(test->m_name,
           test->m_description == nullptr
               ? "skipped: not for this build or machine"
               : "skipped: not installed: " + std::string(test->m_description));
    }
  }
  void test_run_start() override {
    const char* const file = std::getenv("QUORATE_SKIPS");
    if (file == nullptr) return;
    skips = file;
    std::filesystem::create_directories(skips.parent_path());
    std::filesystem::remove(skips);
  }
  void test_case_start(const doctest::TestCaseData& test) override { running = test.m_name; }
  void test_case_reenter(const doctest::TestCaseData&) override {}
  void test_case_end(const doctest::CurrentTestCaseStats&) override {}
  void test_case_exception(const doctest::TestCaseException&) override {}
  void subcase_start(const doctest::SubcaseSignature&) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData&) override {}
  void log_message(const doctest::MessageData& message) override {
    const std::string_view text = message.m_string.c_str();
    if (text.starts_with("skipped")) note(running, text);
  }
  void test_case_skipped(const doctest::TestCaseData&) override {}

  void note(const char* name, std::string_view why) const {
    std::ofstream(skips, std::ios::app) << name << " (" << why << ")\n";
  }

  const char* running = "";
};
REGISTER_LISTENER("counter", 1, Counter);

// Returns how many cases pass the filters of that command line, and notes the skipped ones.
unsigned list_cases(std::vector<const char*> words, bool with_thorough) {
  words.insert(words.end(), {"--list-test-cases", "--no-skip", "--quiet"});
  doctest::Context listing(static_cast<int>(words.size()), words.data());
  if (!with_thorough) listing.addFilter("test-suite-exclude", "thorough");
  listing.run();
  return matching;
}

}  // namespace

int main(int count, char** words) {
  doctest::Context context(count, words);
  if (!is_thorough()) context.addFilter("test-suite-exclude", "thorough");
  const int result = context.run();
  if (context.shouldExit()) return result;
  const unsigned listed = list_cases({words, words + count}, is_thorough() || chosen == 0);
  if (result != 0 || chosen > 0) return result;
  constexpr int kSkipped = 77;  // as Meson understands it
  return listed > 0 ? kSkipped : 1;
}
