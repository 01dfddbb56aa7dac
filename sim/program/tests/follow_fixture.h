// A folder with the cluster of follow.c: a fixed leader that streams its log to two followers.
#pragma once

#include <string>

#include "sim/program/tests/programs_fixture.h"

class Followers : public Programs {
 public:
  Followers() { compile("follow", "tests/follow.c"); }

  // Writes system.json for a variant of follow.c. `more_keys` begins with a comma.
  void write_system(const std::string& variant, const std::string& more_keys = "") const {
    write("system.json", R"({"run": "./follow {id} {address:1} )" + variant + R"(",
        "client": "resp://{address}:6379", "failover_ms": 1000, "warm_up_ms": 500,
        "promises": ["keeps_writes", "replicas_agree"], "without": "kept_cache",
        "actions": {"transfer": {"request": "OFFER {address:subject}"}})" +
                             more_keys + '}');
  }
};
