// What do the tests of command lines share? A folder of their own, in which sh runs them as a
// person or a CI job would.
//
// For tests only. What a command line writes does not stay.
#pragma once

#include <doctest/doctest.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>

#include "core/base/thorough_fixture.h"
#include "sim/support/system/temp_folder.h"

// TEST_CASE("..." * Needs{"gdb"}) is skipped unless that program is installed. The
// description of the case lists all programs that it lacks.
struct Needs {
  const char* program;

  void fill(doctest::TestCaseData& test) const {
    if (std::system(("command -v " + std::string(program) + " >/dev/null").c_str()) == 0) return;
    test.m_skip = true;
    static std::set<std::string> descriptions;  // doctest keeps only a pointer
    const std::string others = test.m_description ? test.m_description + std::string(", ") : "";
    test.m_description = descriptions.insert(others + program).first->c_str();
  }
};

class Shell {
 public:
  Shell() {
    // Whoever runs this in the background may have had them ignored, and then they stay so.
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) std::signal(number, SIG_DFL);
    limit_processors();
  }

  // Returns the exit code; $Q is quorate.
  int run(const std::string& command) {
    const std::string line =
        std::string(has_details ? "export QUORATE_DETAILS=1" : "unset QUORATE_DETAILS") + "; cd '" +
        path_.string() + "' && Q='" QUORATE_BINARY "' && { " + command + "\n} >out 2>err";
    const int status = std::system(line.c_str());
    REQUIRE(WIFEXITED(status));
    out = text_of("out");
    err = text_of("err");
    return WEXITSTATUS(status);
  }
  // Like `command | filter`, but returns the exit code of `command`, which a pipe would hide.
  int run_filtered(const std::string& command, const std::string& filter) {
    return run("(" + command + ") >unfiltered; code=$?; (" + filter +
               ") <unfiltered; rm unfiltered; exit $code");
  }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(path_ / name, std::ios::binary) << text;
  }
  std::string text_of(const std::string& name) const {
    std::ifstream file(path_ / name, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  const std::filesystem::path& path() const { return path_; }

  std::string out, err;  // of the last command line
  bool has_details = false;  // true: commands print their full reports, as with --details

 private:
  // quorate starts a job for each processor that it may use, and tests run side by side. Keeping
  // the current processor and the next leaves the tests spread over the machine.
  static void limit_processors() {
    constexpr int kMostJobs = 2;
    cpu_set_t allowed, kept{};
    if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0 || CPU_COUNT(&allowed) <= kMostJobs)
      return;
    for (auto nth = static_cast<std::size_t>(::sched_getcpu()); CPU_COUNT(&kept) < kMostJobs; ++nth)
      if (CPU_ISSET(nth % CPU_SETSIZE, &allowed)) CPU_SET(nth % CPU_SETSIZE, &kept);
    ::sched_setaffinity(0, sizeof kept, &kept);
  }

  quorate::sim::TempFolder folder_{"quorate_shell"};
  std::filesystem::path path_ = folder_.path();
};
