#include "sim/linux/kernel/installed_files.h"

#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/harness/commands/shell_fixture.h"
#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program::installed_files_test {

// A worker is forked, so it knows only what is shared. Its exit code is 2 for a changed file.
int in_worker(const auto& holds) {
  const pid_t worker = ::fork();
  try {
    if (worker == 0) ::_exit(holds() ? 0 : 1);
  } catch (const CannotRunAny&) {
    ::_exit(2);
  }
  int status = 0;
  ::waitpid(worker, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

TEST_CASE("installed files: each worker sees what the first one saw, or learns of the change") {
  const auto shared = InstalledFile::share();
  Shell shell;
  REQUIRE(shell.run("mkdir lib; cd lib; printf a >small; truncate -s 2M large; pwd -P") == 0);
  const std::string path = shell.out.substr(0, shell.out.size() - 1);
  const auto is_as_at_first = [&] {
    const InstalledFile& folder = *InstalledFile::at(path);
    return folder.entries().size() == 2 && folder.find("new") == nullptr &&
           folder.find("small")->items<char>(0, 9) == std::vector{'a'} &&
           folder.find("large")->items<char>(0, 1) == std::vector{'\0'};
  };
  CHECK(in_worker(is_as_at_first) == 0);
  REQUIRE(shell.run("cd lib; printf other >small; ln large new") == 0);
  CHECK(in_worker(is_as_at_first) == 0);
  REQUIRE(shell.run("cd lib; cp -p large copy; mv copy large") == 0);
  CHECK(in_worker(is_as_at_first) == 2);
}

}  // namespace quorate::sim::program::installed_files_test
