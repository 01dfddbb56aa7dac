// A test folder with a busybox root file system in ./root, for running shell scripts in containers.
#pragma once

#include "sim/program/tests/programs_fixture.h"

// Requires busybox.
inline void make_busybox_root(Shell& shell) {
  REQUIRE(shell.run(R"(mkdir -p root/bin root/etc root/srv && busybox=$(command -v busybox) &&
        cp $busybox root/bin && for library in $(ldd $busybox | grep -o '/[^ ]*'); do
          cp -L --parents $library root; done &&
        for name in sh cat chown echo id ln ls mkdir mv rm sleep stat su sync test touch true; do
          ln -s /bin/busybox root/bin/$name; done)") == 0);
  shell.write("root/etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:70:71::/srv:/bin/sh\n");
  shell.write("root/etc/group", "root:x:0:\napp:x:71:\nstaff:x:50:app\n");
}

class Images : public Programs {
 public:
  Images() {
    make_busybox_root(*this);
    write("s.json", R"({"about": "A test."})");
  }

  // Runs `script` as the `setup` of a one-node system with these `keys`, and returns the exit code.
  // Shows the output if it fails.
  int check(const std::string& keys, const std::string& script, const std::string& options = "") {
    write("check.sh", "set -ex\n" + script);
    write(
        "system.json",
        R"({"nodes": 1, "run": "sleep 9999", "finally": "true", "setup": "sh {here}/check.sh", )" +
            keys + '}');
    const int code = run("QUORATE_CACHE=cache $Q replay s.json system.json " + options);
    if (code != 0) MESSAGE(out, err);
    return code;
  }
};
