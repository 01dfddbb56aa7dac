// A test framework: how its programs list their tests, run one alone, and say which ones have run.
//
// A Framework only rewrites commands and parses their output and report files. sim/support/endings
// finds out why a test failed.
//
// To add a test framework: add it to sim/program/system/known_frameworks.h, derive from this class,
// and return that from framework_of(). Its failed checks need a format of output, too.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/suite/frameworks/arguments.h"
#include "sim/support/endings/output.h"

namespace quorate::sim::program {

// On the simulated machine: where quorate and a framework leave files for each other.
inline const std::string kExchangeFolder = "/run/quorate";
inline std::string exchange_path(const std::string& name) { return kExchangeFolder + '/' + name; }

// How a test program is started.
struct Launch {
  std::string path;
  Arguments words;
  std::map<std::string, std::string> variables = {};
  std::map<std::string, std::string> files = {};  // by their names in kExchangeFolder
};

// What a test program has left behind.
struct Outputs {
  int status = 0;  // as wait() gives it
  endings::Lines lines = {};
  std::map<std::string, std::string> files = {};  // as in Launch
  std::string tap = {};  // its standard output alone, if it is declared to print TAP

  // Returns the contents of the file `name`, or an empty string.
  std::string_view file(const std::string& name) const;
};

struct ListedTest {
  std::string name;              // as the framework reports it: any bytes, and perhaps not unique
  std::string selector = {};     // for Framework::select(), if the name is not enough
  std::string skip_reason = {};  // if the list already says that it will not run
  bool has_failed = false;       // it failed in the run that produced the list
};

struct TestResult {
  enum class State : std::uint8_t { skipped, passed, running, failed };  // in rising severity

  std::string name;  // empty: the framework has only counted it
  State state = State::passed;
  std::string skip_reason = {};
  // It has taken more simulated time than a test that only computes. Only for Progress::none.
  bool has_waited = false;
  std::string selector = {};  // for ListedTest, if a run lists the tests
};

struct TestResults {
  std::vector<TestResult> tests;  // without subtests
  bool is_complete = false;       // the framework ran to completion

  // Returns the result of the test `name`. If there is none, adds one in the state `running`.
  TestResult& operator[](const std::string& name);
  // Applies a count from the framework's summary: adds nameless tests until `count` are in `state`,
  // or removes all tests in `state` if `count` is 0. Call it after all other changes.
  void set_count(TestResult::State state, std::uint64_t count);
  // Adds one part of a test, such as a row of a table. The most severe part is the test's result.
  void add_part(const TestResult& part);

 private:
  std::map<std::string, std::size_t> index_;
};

struct FrameworkTraits {
  // A kept failure may refer to the whole command as one test, named after its program.
  bool was_one_test = false;
  bool may_be_empty = false;  // its build tool also starts programs that have no tests
  int failure_exit_code = 1;  // the exit code if only checks have failed; 0: it may be any
  // Selecting a test by name may also run other tests. results() then includes all of them.
  bool selects_by_pattern = false;
  // The exit codes that mean "bad arguments", provided that no test has started.
  std::vector<int> usage_exit_codes = {};
  int nothing_ran_exit_code = 0;       // the exit code if all selected tests were skipped
  std::string_view hidden_bytes = {};  // bytes that mark lines for results(), hidden from users
  // A run of all tests gives their names, and select() needs only a name. Framework::list() is then
  // only for a command whose run does not get through all tests.
  bool lists_by_running = false;
  // Whether the framework supports Framework::wait_for_choice().
  bool can_wait = false;

  // What the framework reports while its tests run, such that results() can read any part of it.
  // With `ends`, the main thread starts a thread for each test.
  enum class Progress : std::uint8_t { none, starts, ends };
  Progress progress = Progress::none;
  const char* progress_file = nullptr;  // in kExchangeFolder; null: the progress is in the output
};

class Framework {
 public:
  // Runs `launch` without holding any thread. Throws BadInput if it fails, unless `may_fail`.
  using Lister = std::function<Outputs(const Launch& launch, bool may_fail)>;

  explicit Framework(FrameworkTraits its_traits = {}) : traits(std::move(its_traits)) {}
  virtual ~Framework() = default;

  // The tests that the user's arguments select.
  virtual std::vector<ListedTest> list(Launch launch, const Lister& run) const = 0;
  // Changes the command so that it writes what results() needs. It still runs the same tests.
  virtual void ask_for_results(Launch& launch) const = 0;
  // Narrows the command to one of the listed tests, and disables any measuring of coverage that its
  // arguments or variables ask for. Call it after ask_for_results().
  virtual void select(Launch& launch, const ListedTest& test) const = 0;
  virtual TestResults results(const Outputs& outputs) const = 0;

  // In place of select(): the process stops itself when it has loaded all tests. Before SIGCONT it
  // must be given the files that select() adds. With `switches_often`, its runtime lets another
  // thread run as soon as one wants to.
  virtual void wait_for_choice(Launch& /*launch*/, bool /*switches_often*/) const {}
  // Returns whether select() needs ListedTest::selector to stay within the user's selection. Only
  // for FrameworkTraits::lists_by_running.
  virtual bool needs_selector(const Arguments& /*words*/) const { return false; }
  // Returns whether the user's arguments ask only for the list of tests.
  virtual bool only_lists(const Arguments& /*words*/) const { return false; }

  const FrameworkTraits traits;

 protected:
  // For a framework that can't list its tests: runs the whole command, and returns those that it
  // reports. `launch` must keep the tests' own code from running.
  std::vector<ListedTest> list_by_running(Launch launch, const Lister& run) const;
};

// Returns the command's framework, or null. `contents` are the bytes of the executed file.
const Framework* framework_of(const Launch& launch, std::string_view contents);

}  // namespace quorate::sim::program
