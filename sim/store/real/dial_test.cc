
#include <doctest/doctest.h>
#include <sys/time.h>

#include <csignal>

#include "sim/store/real/loopback.h"

using namespace quorate;
using namespace quorate::cli;

TEST_CASE("dial: a signal does not make it fail") {
  const OwnPort port;
  const Address address = parse_address(port.address());
  const Listener listener(address, "a test");
  struct sigaction action {};
  struct sigaction before {};
  action.sa_handler = [](int) {};
  ::sigaction(SIGALRM, &action, &before);
  const itimerval often{{0, 200}, {0, 200}}, never{};
  ::setitimer(ITIMER_REAL, &often, nullptr);
  int connected = 0;
  for (int n = 0; n < 100; ++n) connected += dial_loopback(address) ? 1 : 0;
  ::setitimer(ITIMER_REAL, &never, nullptr);
  ::sigaction(SIGALRM, &before, nullptr);
  CHECK(connected == 100);
}
