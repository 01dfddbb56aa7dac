// One of the user's test programs: its tests, and how a run of each begins.
#pragma once

#include <exception>
#include <memory>

#include "sim/suite/frameworks/framework.h"
#include "sim/suite/invocation.h"
#include "sim/suite/test_machine.h"

namespace quorate::sim::program {

class TestProgram;

// What a scenario runs.
struct Test {
  enum class Scope : std::uint8_t {
    selected,  // one of several tests
    only,      // the only test in the list; the command needs no narrowing
    together,  // the whole command, in addition to its single tests
    whole,     // the whole command, whose tests are not known
  };

  std::string name;  // the scenario's name: printable, and unique
  Scope scope = Scope::whole;
  const TestProgram* program = nullptr;
  ListedTest listed = {};
  bool is_assumed = false;  // the user has named it, and no list has shown that it exists

  bool is_listed() const { return scope == Scope::selected || scope == Scope::only; }
  // Returns the number of tests if the scope is `together`, and otherwise 0.
  std::uint64_t together_of() const;
  // Returns whether the framework reports this test under the name `reported`.
  bool is_reported_as(const std::string& reported) const {
    return listed.name.starts_with(reported) &&
           (listed.name.size() == reported.size() || listed.name[reported.size()] == '/');
  }
};

// The inputs that distinguish the runs of a test, apart from their timing.
struct DatedSeed {
  std::uint64_t seed = 0;
  std::string date;  // as TestKind::date_of() gives it
  auto operator<=>(const DatedSeed&) const = default;
};

// Seeds that differ by a multiple of this number begin at the same checkpoint.
inline constexpr std::uint64_t kPeriodOfCheckpoints = std::uint64_t{1} << 32;

class TestProgram {
 public:
  // `prefix` begins the name of each test. `options` must outlive this object. Throws
  // ScenarioError.
  TestProgram(Invocation invocation, std::string prefix, const TestOptions& options);
  TestProgram(const TestProgram&) = delete;
  TestProgram& operator=(const TestProgram&) = delete;

  // Each of these five sets tests(). They throw BadInput and CannotRun.
  void take_as_one_test();
  // `runs_one_together` gives even fewer than two tests the one that runs them together.
  void take_listed(const std::vector<ListedTest>& all, bool runs_one_together = false);
  // Takes only the test of that name, without a list. Returns false if the name does not tell which
  // test that is. Requires FrameworkTraits::lists_by_running.
  bool take_named(const std::string& name);
  // tests() stays empty if a build tool has started a program without tests. With
  // `may_select_none`, it also stays empty if the user's filter selects none.
  void list_tests(bool may_select_none);
  // Like list_tests(), for one of several programs. If it fails to list its tests, it becomes one
  // test, whose runs show why, and the error is returned.
  std::exception_ptr list_tests_if_possible(bool may_select_none);

  // Returns the listed tests, followed by the one that runs them together, if there is one.
  const std::vector<Test>& tests() const { return tests_; }
  const Framework* framework() const { return framework_; }  // null: only its exit status is known
  const Invocation& invocation() const { return invocation_; }
  const std::string& prefix() const { return prefix_; }
  std::string file_name() const;
  // Returns the whole program's limit: the default of `go test`, or the one that CTest declares.
  std::optional<Duration> time_limit() const { return time_limit_; }
  // Returns the scenario's name for the test `reported`, even if it is missing from the list.
  std::string name_of(const std::string& reported) const;
  const FileSystem& disk() const;

  // Returns a machine on which the test is about to run. Requires that no other machine exists.
  std::unique_ptr<TestMachine> start(const Test& test, const DatedSeed& run, const Speed& speed,
                                     Exchanged& exchanged) const;

  // Returns whether this run begins at a checkpoint that an earlier seed has, too. Then it has the
  // same random data from the test's imports.
  bool repeats_imports(const Test& test, std::uint64_t seed) const;

  // Like start(), but shows no output, and always uses the usual speed and the same seed.
  std::unique_ptr<TestMachine> start_quietly(const Test& test, const std::string& date,
                                             Exchanged& exchanged) const;

  // Returns the profile that `go test -cover` expects, or an empty string if it expects none.
  // Returns nullopt without -cover.
  const std::optional<std::string>& cover_profile() const { return cover_profile_; }
  // Runs the whole command without thread holds, in a new process, with `first` before its
  // arguments.
  Outputs run_calmly_with(const std::string& first) const;
  // Returns whether the whole command exits with 0 in such a run, without a further argument.
  bool passes_calmly() const { return run_calmly(launch_).status == 0; }

 private:
  bool can_take_named() const;
  std::string name_for(const std::string& listed) const;
  std::vector<ListedTest> list(const Launch& launch) const;
  bool has_tests_without_list(bool may_select_none) const;
  Outputs run_calmly(const Launch& launch) const;
  std::unique_ptr<TestMachine> run_plainly(const Launch& launch, const DatedSeed& run,
                                           bool is_for_image, Exchanged& exchanged) const;
  std::unique_ptr<TestMachine> make_machine(const Test& test, const DatedSeed& run,
                                            Exchanged& exchanged) const;
  std::unique_ptr<TestMachine> new_machine(const DatedSeed& run, Exchanged& exchanged) const;
  void add_unlisted_tests();
  bool starts_from_image(const Test& test, std::uint64_t seed) const;
  const TestImage* image_for(const DatedSeed& run) const;

  Invocation invocation_;
  std::string prefix_;
  const TestOptions& options_;
  Secrets passwords_;
  SystemCommand command_;
  Launch launch_;  // the command as the user typed it
  const Framework* framework_ = nullptr;
  std::optional<std::string> cover_profile_;
  std::optional<Duration> time_limit_;
  std::vector<Test> tests_;
  mutable std::optional<FileSystem> disk_;
  mutable std::map<DatedSeed, std::optional<TestImage>> images_;
};

}  // namespace quorate::sim::program
