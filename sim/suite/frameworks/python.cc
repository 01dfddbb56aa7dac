// pytest and unittest. An adapter in the test's process lists and selects the tests, so their
// arguments stay as they are: see quorate_exchange.py.
#include <algorithm>
#include <utility>

#include "sim/suite/frameworks/adapter_events.h"
#include "sim/suite/frameworks/adapters.h"
#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

bool ignores_python_path(const std::string& option) {
  return option.starts_with('-') && option.find_first_not_of("-bBEIOPqsSuv") == option.npos &&
         option.find_first_of("EI") != option.npos;
}

class PythonTests : public Framework {
 public:
  explicit PythonTests(FrameworkTraits its_traits) : Framework(std::move(its_traits)) {}

  std::vector<ListedTest> list(Launch launch, const Lister& run) const override {
    ask_for_results(launch);
    launch.files[kChoice] = R"("none")";
    const Outputs outputs = run(launch, /*may_fail=*/true);
    AdapterEvents events(outputs);
    if (!events.results.is_complete) run(launch, false);
    return std::move(events.listed);
  }
  void select(Launch& launch, const ListedTest& test) const override {
    launch.files[kChoice] = test.selector;
  }
  void wait_for_choice(Launch& launch, bool switches_often) const override {
    launch.files[kChoice] = switches_often ? R"("wait and switch")" : R"("wait")";
  }
  TestResults results(const Outputs& outputs) const override {
    return AdapterEvents(outputs).results;
  }

 protected:
  static constexpr int kNoTestsExitCode = 5;

  static void add_exchange(Launch& launch) {
    launch.files["quorate_exchange.py"] = kExchangeAdapter;
    launch.files[kChoice] = R"("all")";
  }

 private:
  static constexpr const char* kChoice = "choice";
};

class Pytest final : public PythonTests {
 public:
  Pytest()
      : PythonTests({.usage_exit_codes = {2, 3, 4},
                     .nothing_ran_exit_code = kNoTestsExitCode,
                     .can_wait = true,
                     .progress = FrameworkTraits::Progress::starts,
                     .progress_file = AdapterEvents::kFile}) {}

  // The plugin takes itself out of both variables again.
  void ask_for_results(Launch& launch) const override {
    add_exchange(launch);
    launch.files["quorate_pytest.py"] = kPytestAdapter;
    const auto prepend = [&launch](const char* name, const std::string& value, char separator) {
      const auto [entry, is_new] = launch.variables.try_emplace(name, value);
      if (!is_new) entry->second.insert(0, value + separator);
    };
    prepend("PYTHONPATH", kExchangeFolder, ':');
    prepend("PYTEST_PLUGINS", "quorate_pytest", ',');

    // pipx writes "#!/.../python -E".
    const std::string line = between(text_of_script(launch, launch.path), "#!");
    const std::size_t blank = line.rfind(' ');
    if (blank == line.npos || !ignores_python_path(line.substr(blank + 1))) return;
    launch.words.front() = std::exchange(launch.path, line.substr(0, blank));
    launch.words.insert(launch.words.begin(), launch.path);
  }
};

class Unittest final : public PythonTests {
 public:
  Unittest()
      : PythonTests({.was_one_test = true,
                     .nothing_ran_exit_code = kNoTestsExitCode,
                     .can_wait = true,
                     .progress = FrameworkTraits::Progress::starts,
                     .progress_file = AdapterEvents::kFile}) {}

  void ask_for_results(Launch& launch) const override {
    add_exchange(launch);
    launch.files[kRunner] = kUnittestAdapter;
    launch.words = with_module_apart(launch.words);
    const auto end = static_cast<std::ptrdiff_t>(end_of_python_options(launch.words));
    launch.words.insert(launch.words.begin() + end, exchange_path(kRunner));
  }

 private:
  static constexpr const char* kRunner = "quorate_unittest.py";
};

}  // namespace

const Framework* pytest_for(const Arguments& words) {
  static const Pytest kPytest;
  const auto end = words.begin() + static_cast<std::ptrdiff_t>(end_of_python_options(words));
  const bool is_interpreter = !starts_with_any(without_folder(words[0]), {"pytest", "py.test"});
  return is_interpreter && std::any_of(words.begin(), end, ignores_python_path) ? nullptr
                                                                                : &kPytest;
}

const Framework* unittest_tests() {
  static const Unittest kUnittest;
  return &kUnittest;
}

}  // namespace quorate::sim::program
