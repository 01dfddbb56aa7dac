// A folder in which tests compile C programs and put them under `quorate`.
#pragma once

#include <doctest/doctest.h>

#include <string>

#include "sim/commands/shell_fixture.h"

class Programs : public Shell {
 public:
  // A node that is alone, and that no client reaches: only its trace matters.
  static constexpr const char* kAlone =
      "$Q replay calm --nodes 1 --client resp://{address}:1 --trace ";

  // `source` is below sim/program, or else in this folder.
  void compile(const std::string& name, const std::string& source, const std::string& flags = "") {
    const bool is_ours = source.find('/') != std::string::npos;
    const std::string file =
        is_ours ? "'" QUORATE_SOURCE_ROOT "/sim/program/" + source + "'" : source;
    const int code = run("cc -w -pthread -o " + name + ' ' + file + ' ' + flags);
    REQUIRE_MESSAGE(code == 0, err);
  }
  void compile_main(const std::string& body) {
    write("node.c",
          "#define _GNU_SOURCE\n#include <fcntl.h>\n#include <stdio.h>\n#include <stdlib.h>\n"
          "#include <unistd.h>\nint main(int argc, char** argv) {" +
              body + "}\n");
    compile("node", "node.c");
  }
  void copy_example(const std::string& name) {
    REQUIRE(run("cp '" QUORATE_SOURCE_ROOT "/sim/program/examples/" + name + "' .") == 0);
  }
  bool says(const std::string& part) const {
    const bool is_there = (out + err).find(part) != std::string::npos;
    if (!is_there) MESSAGE(out.substr(0, 4000), err);
    return is_there;
  }
};
