#include "sim/harness/commands/sweep_progress.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

namespace quorate::cli::sweep_progress_test {

// What `work` writes to standard error if that is a file.
std::string log_of(const std::function<void()>& work) {
  FILE* const file = std::tmpfile();
  REQUIRE(file != nullptr);
  const int before = ::dup(STDERR_FILENO);
  ::dup2(::fileno(file), STDERR_FILENO);
  work();
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  std::string text(1 << 16, '\0');
  REQUIRE(std::fseek(file, 0, SEEK_SET) == 0);
  text.resize(std::fread(text.data(), 1, text.size(), file));
  std::fclose(file);
  return text;
}

// Of a sweep that makes one run a second.
std::string log_after(std::uint64_t seconds) {
  return log_of([seconds] {
    std::int64_t now_us = 0;
    SweepProgress progress(false, [&now_us] { return now_us; });
    for (std::uint64_t runs = 1; runs <= seconds; ++runs) {
      now_us += 1'000'000;
      progress.ran(runs, 10'000, 0);
    }
  });
}

TEST_CASE("a log gets no progress of a short sweep, and a line each minute of a long one") {
  CHECK(log_after(4).empty());
  CHECK(log_after(5).find(": 5 of 10,000 runs (0%), 1 seeds/s, no violation") != std::string::npos);
  CHECK(std::ranges::count(log_after(4200), '\n') - std::ranges::count(log_after(600), '\n') == 60);
}

TEST_CASE("under --for, each line says how much time is left") {
  const std::string log = log_of([] {
    std::int64_t now_us = 0;
    const auto clock = [&now_us] { return now_us; };
    const sim::Deadline deadline = sim::Deadline(clock).lasting(30'000'000);
    SweepProgress progress(false, clock);
    progress.count_down(deadline);
    now_us = 10'000'000;
    progress.ran(7, 0, 0);
    now_us = 31'000'000;
    progress.doing("shrinking");
  });
  CHECK(log.find("no violation, 20 s left\n") != std::string::npos);
  CHECK(log.ends_with("shrinking, the time is up\n"));
}

TEST_CASE("a sweep that goes on after a failure says once how to get its explanation") {
  reports::SweepResult result;
  result.failures = {{"always_a", "here"}};
  result.failures[0].first.emplace().violations = {{"always_a", "it broke", 0, {}}};
  for (const bool keeps_going : {false, true}) {
    const std::string log = log_of([&] {
      std::int64_t now_us = 0;
      SweepProgress progress(false, [&now_us] { return now_us; });
      if (keeps_going) progress.keep_going();
      for (std::uint64_t runs = 1; runs <= 200; ++runs, now_us += 1'000'000) {
        if (runs == 20) progress.found(result);
        progress.ran(runs, 10'000, runs < 20 ? 0 : 1);
      }
    });
    CHECK((log.find("Ctrl-C") != log.npos) == keeps_going);
    CHECK(log.find("Ctrl-C") == log.rfind("Ctrl-C"));
    CHECK(log.find("Ctrl-C") > log.find("it broke"));
  }
}

TEST_CASE("a log gets each failure once, as plain text") {
  reports::SweepResult result;
  result.failures = {{"always_a", "here"}};
  reports::ReplayResult& story = result.failures[0].first.emplace();
  story.scenario = "small";
  story.seed = 5;
  story.violations = {{"always_a", "it \x1b[2Jbroke", 0, {}}};
  std::int64_t now_us = 0;
  const auto log_until = [&](bool is_reticent, std::int64_t until_us) {
    return log_of([&] {
      now_us = 0;
      SweepProgress progress(is_reticent, [&now_us] { return now_us; });
      for (; now_us <= until_us; now_us += 1'000'000) progress.found(result);
    });
  };
  const std::string log = log_until(false, 0);
  CHECK(log_until(false, 9'000'000) == log);
  CHECK(log_until(true, 9'000'000).empty());
  CHECK(log.find(": found always_a in small, seed 5: it ") != std::string::npos);
  CHECK((std::ranges::count(log, '\n') == 1 && std::ranges::count(log, '\x1b') == 0));
}

}  // namespace quorate::cli::sweep_progress_test
