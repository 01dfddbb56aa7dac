// The Debian package, made from this build and unpacked into a folder of the test's own.
#include <doctest/doctest.h>

#include <string>

#include "sim/harness/commands/shell_fixture.h"

namespace package_test {
namespace {

constexpr const char* kMake =
    "'" QUORATE_SOURCE_ROOT "/sim/cli/make_package' '" QUORATE_BUILD_ROOT "' ";

void check_control(Shell& shell) {
  CHECK(shell.run("test \"$(dpkg-deb --field *.deb Version)\" = \"$($Q --version)\"") == 0);
  CHECK(shell.run("ldd $Q | grep -q statically || dpkg-deb --field *.deb Depends | "
                  "grep 'libc6 (>= '") == 0);
  CHECK(shell.run("dpkg-deb --contents *.deb >contents") == 0);
  CHECK(shell.run("grep -vE ' root/root .* \\./(usr/.*)?$' contents") == 1);
  CHECK(shell.run("dpkg-deb --info *.deb md5sums | (cd root && md5sum --check --quiet)") == 0);
}

void check_files(Shell& shell) {
  CHECK(shell.run("nm root/usr/bin/quorate 2>&1 | grep 'no symbols'") == 0);
  CHECK(shell.run("grep -F -e '" QUORATE_SOURCE_ROOT "/scenarios' -e '" QUORATE_BUILD_ROOT
                  "/..' root/usr/bin/quorate") == 1);
  CHECK(shell.run("cd root/usr/share && grep 'MIT License' doc/quorate/copyright && "
                  "zcat man/man1/quorate.1.gz | grep -x /usr/share/quorate/scenarios && "
                  "grep /usr/share/quorate/scenarios bash-completion/completions/quorate.bash && "
                  "grep /usr/share/quorate/scenarios zsh/vendor-completions/_quorate && "
                  "test -f doc/quorate/sim/program/examples/lesson.c") == 0);
  CHECK(shell.run("export PKG_CONFIG_PATH=$(dirname $(find root -name quorate.pc)) && "
                  "test -f $(pkg-config --variable=libdir quorate)/libquorate.a && "
                  "test -f $(pkg-config --variable=includedir quorate)/quorate/replica.h") == 0);
}

// Without /usr/share/doc, as in many container images.
void check_use(Shell& shell) {
  const std::string usr = (shell.path() / "root/usr").string();
  REQUIRE(shell.run("rm -r root/usr/share/doc") == 0);
  CHECK(shell.run("root/usr/bin/quorate scenarios --all") == 0);
  CHECK(shell.out.find(" in " + usr + "/share/") != std::string::npos);
  CHECK(shell.run("root/usr/bin/quorate manual") == 0);
  CHECK(shell.out.find(" below " + usr + "/share/doc/quorate.") != std::string::npos);
  CHECK(shell.run("root/usr/bin/quorate manual bash") == 0);
  CHECK(shell.out.find(usr + "/share/quorate/scenarios") != std::string::npos);
  CHECK(shell.run("root/usr/bin/quorate sweep general_swarm --seeds 5") == 0);
  CHECK(shell.run("COLUMNS=999 root/usr/share/quorate/gallery/run --help") == 0);
  CHECK(shell.out.find("default: " + usr + "/bin/quorate") != std::string::npos);
  CHECK(shell.run("cd root/usr/share/quorate/gallery && for file in $(grep -oh "
                  "'\\.\\./\\.\\./[^\"]*' */findings.json); do ls etcd/$file || exit; done") == 0);
  CHECK_FALSE(shell.out.empty());
}

}  // namespace

TEST_CASE("the Debian package is complete, works where it is unpacked, and is reproducible") {
  Shell shell;
  if (shell.run("command -v dpkg-shlibdeps") != 0) {
    MESSAGE("skipped: dpkg-dev is not installed");
    return;
  }
  REQUIRE_MESSAGE(shell.run(kMake + std::string(". && dpkg-deb -x *.deb root")) == 0, shell.err);
  check_control(shell);
  check_files(shell);
  check_use(shell);
  CHECK(shell.run(std::string("mkdir again && umask 077 && ") + kMake +
                  "again && cmp *.deb again/*.deb") == 0);
}

}  // namespace package_test
