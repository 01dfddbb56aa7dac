// The program `quorate`, without its main function.
#pragma once

namespace quorate::cli {

// Takes what main() was given, and returns the exit code.
int run(int argc, char** argv);

}  // namespace quorate::cli
