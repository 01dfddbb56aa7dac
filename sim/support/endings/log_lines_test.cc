#include "sim/support/endings/log_lines.h"

#include <doctest/doctest.h>

namespace quorate::sim::endings::log_lines_test {

TEST_CASE("log lines: a line loses its timestamp, but no other time") {
  const std::pair<std::string, std::string> lines[] = {
      {"2026-01-01 00:00:03.000123 I | raft: up", "I | raft: up"},
      {"raft2026/01/01 00:00:03 INFO: up", "raft INFO: up"},
      {"7:M 01 Jan 2026 00:00:03.120 * Ready", "7:M * Ready"},
      {"2026-01-01  0:00:03 0 [Note] InnoDB", "0 [Note] InnoDB"},
      {"2026-01-01 00:00:03.120 UTC [12] LOG: up", "[12] LOG: up"},
      {"[2026-01-01 00:00:03,120] INFO up", "INFO up"},
      {R"(time="2026-01-01T00:00:03+01:00" level=info)", "level=info"},
      {"I0101 00:00:03.000120 a.go:3 up", "I a.go:3 up"},
      {"00:00:03 up", "up"}};
  for (const auto& [line, rest] : lines) CHECK(without_timestamp(line) == rest);
  for (const std::string line : {"next try at 12:00:01 today", "2026-01-01 00:00:03", "",
                                 "the lease of this client ends at 2026-01-01 00:00:03 sharp"})
    CHECK(without_timestamp(line) == line);
}

}  // namespace quorate::sim::endings::log_lines_test
