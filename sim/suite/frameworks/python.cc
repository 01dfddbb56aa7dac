// pytest and unittest. An adapter in the test's process lists and selects the tests, so their
// arguments stay as they are: see quorate_exchange.py.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/suite/frameworks/adapter_events.h"
#include "sim/suite/frameworks/adapters.h"
#include "sim/suite/frameworks/recognisers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Where the options of the interpreter end: at "-m", "-c" or a script.
std::size_t end_of_python_options(const Arguments& words) {
  const std::size_t end = first_positional(words, {"-W", "-X", "--check-hash-based-pycs"});
  return words[end - 1] == "-m" || words[end - 1] == "-c" ? end - 1 : end;
}

bool ignores_python_path(const std::string& option) {
  return option.starts_with('-') && option.find_first_not_of("-bBEIOPqsSuv") == option.npos &&
         option.find_first_of("EI") != option.npos;
}

bool calls_unittest_main(const std::string& script) {
  return std::ranges::any_of(split_lines(script), [](const std::string& line) {
    return line.find("unittest.main(") < line.find_first_of("#`");
  });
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
    const auto end = static_cast<std::ptrdiff_t>(end_of_python_options(launch.words));
    launch.words.insert(launch.words.begin() + end, exchange_path(kRunner));
  }

 private:
  static constexpr const char* kRunner = "quorate_unittest.py";
};

}  // namespace

const Framework* as_python(const Launch& launch) {
  static const Pytest kPytest;
  static const Unittest kUnittest;
  const Arguments& words = launch.words;
  const std::string program = std::filesystem::path(words.front()).filename();
  if (starts_with_any(program, {"pytest", "py.test"})) return &kPytest;
  const std::size_t end = end_of_python_options(words);
  if (!starts_with_any(program, {"python", "pypy"}) || end == words.size()) return nullptr;
  if (words[end] != "-m")
    return calls_unittest_main(text_of_script(launch, words[end])) ? &kUnittest : nullptr;
  const std::string module = end + 1 < words.size() ? words[end + 1] : "";
  if (module == "unittest") return &kUnittest;
  const bool finds_plugin = std::none_of(
      words.begin(), words.begin() + static_cast<std::ptrdiff_t>(end), ignores_python_path);
  return module == "pytest" && finds_plugin ? &kPytest : nullptr;
}

}  // namespace quorate::sim::program
