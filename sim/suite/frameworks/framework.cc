#include "sim/suite/frameworks/framework.h"

#include <algorithm>
#include <filesystem>

#include "sim/linux/host/host_files.h"
#include "sim/suite/frameworks/recognisers.h"

namespace quorate::sim::program {

std::string_view Outputs::file(const std::string& name) const {
  const auto found = files.find(name);
  return found == files.end() ? std::string_view() : found->second;
}

TestResult& TestResults::operator[](const std::string& name) {
  const auto [entry, is_new] = index_.try_emplace(name, tests.size());
  if (is_new) tests.push_back({name, TestResult::State::running});
  return tests[entry->second];
}

void TestResults::set_count(TestResult::State state, std::uint64_t count) {
  constexpr std::uint64_t kMostTests = 100'000;  // a test may print any number
  if (count == 0)
    std::erase_if(tests, [state](const TestResult& one) { return one.state == state; });
  auto have = static_cast<std::uint64_t>(std::ranges::count(tests, state, &TestResult::state));
  for (; have < std::min(count, kMostTests); ++have) tests.push_back({{}, state});
}

void TestResults::add_part(const TestResult& part) {
  const bool is_first = !index_.contains(part.name);
  TestResult& whole = (*this)[part.name];
  const bool has_waited = whole.has_waited || part.has_waited;
  if (is_first || part.state > whole.state) whole = part;
  whole.has_waited = has_waited;
}

std::vector<ListedTest> Framework::list_by_running(Launch launch, const Lister& run) const {
  ask_for_results(launch);
  std::vector<ListedTest> listed;
  for (const TestResult& test : results(run(launch, /*may_fail=*/true)).tests)
    listed.push_back({test.name, test.selector});
  return listed;
}

std::string text_of_script(const Launch& launch, const std::string& word) {
  constexpr std::size_t kMostBytes = 1 << 20;
  const auto folder = launch.variables.find("PWD");
  const std::filesystem::path path =
      std::filesystem::path(folder == launch.variables.end() ? "" : folder->second) / word;
  return host::contents_of(path, kMostBytes);
}

const Framework* framework_of(const Launch& launch, std::string_view contents) {
  const std::optional<KnownFramework> named = framework_in_command(
      launch.words, [&launch](const std::string& word) { return text_of_script(launch, word); });
  // A compiled test may be called `node`, too.
  switch (named && *named != KnownFramework::none ? *named : framework_in_program(contents)) {
    case KnownFramework::pytest: return pytest_for(with_module_apart(launch.words));
    case KnownFramework::unittest: return unittest_tests();
    case KnownFramework::node: return node_tests();
    case KnownFramework::junit: return junit_tests();
    case KnownFramework::go: return go_tests(contents);
    case KnownFramework::rust: return rust_tests();
    case KnownFramework::googletest: return googletest_tests();
    case KnownFramework::doctest: return doctest_tests();
    case KnownFramework::catch2_version_2: return catch2_tests(false);
    case KnownFramework::catch2_version_3: return catch2_tests(true);
    case KnownFramework::go_tool:  // it builds the programs that have the tests
    case KnownFramework::none: break;
  }
  return nullptr;
}

}  // namespace quorate::sim::program
