// The main() of a user's test program.
#include <quorate/test.h>

#include "sim/commands/commands.h"
#include "sim/guest/guest_kind.h"

namespace quorate {

int test_main(int argc, char** argv, const Testing& testing) {
  return cli::run_test_program(sim::GuestKind(testing, argc > 0 ? argv[0] : "test"), argc, argv);
}

}  // namespace quorate
