// Runs that end well, and runs whose process does not.
#include "sim/support/workers/workers.h"

#include <doctest/doctest.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <mutex>
#include <stdexcept>
#include <vector>

#include "sim/harness/run/packed_result.h"
#include "sim/support/workers/process_fixture.h"
#include "sim/support/workers/shared_memory.h"

using namespace quorate;
using namespace quorate::sim;

namespace {

std::vector<JobResult> all(std::uint64_t count, const Job& play,
                           const WorkerSettings& settings = {}) {
  std::vector<JobResult> outcomes;
  run_in_workers(
      count, play,
      [&](JobResult&& outcome) {
        outcomes.push_back(std::move(outcome));
        return true;
      },
      settings);
  return outcomes;
}

WorkerSettings jobs(unsigned count) {
  WorkerSettings settings;
  settings.jobs = count;
  return settings;
}

}  // namespace

TEST_CASE(
    "workers: outcomes come in the order of their items, for any number "
    "of jobs") {
  const auto square = [](std::uint64_t item) { return std::to_string(item * item); };
  for (const unsigned count : {1U, 2U, 5U}) {
    const std::vector<JobResult> outcomes = all(500, square, jobs(count));
    REQUIRE(outcomes.size() == 500);
    for (std::uint64_t i = 0; i < 500; ++i) {
      CHECK(outcomes[i].item == i);
      CHECK(outcomes[i].answer == square(i));
      CHECK_FALSE(outcomes[i].death);
    }
  }
}

TEST_CASE("workers: whoever has seen enough, gets no more") {
  std::uint64_t seen = 0;
  run_in_workers(
      1'000'000'000, [](std::uint64_t) { return std::string(); },
      [&](JobResult&& outcome) {
        CHECK(outcome.item == seen);
        return ++seen < 20;
      },
      jobs(2));
  CHECK(seen == 20);
}

TEST_CASE("workers: an answer may be long") {
  const auto play = [](std::uint64_t item) { return std::string(1'000'000 + item, 'x'); };
  const std::vector<JobResult> outcomes = all(4, play, jobs(2));
  REQUIRE(outcomes.size() == 4);
  for (const JobResult& outcome : outcomes) CHECK(outcome.answer == play(outcome.item));
}

TEST_CASE(
    "workers: a death is the outcome of its item, with call, message and "
    "last words") {
  const auto play = [](std::uint64_t item) -> std::string {
    call_site->enter(2, 12'345, "on_message", "vote 3", 1);
    if (item == 7) {
      std::fputs("t: log.cc:12: void f(): Assertion `n > 0' failed.\n", stderr);
      std::abort();
    }
    if (item == 11) std::exit(3);
    if (item == 12) throw std::out_of_range("no such entry");
    call_site->leave();
    return "fine";
  };
  for (const unsigned count : {1U, 3U}) {
    const std::vector<JobResult> outcomes = all(21, play, jobs(count));
    REQUIRE(outcomes.size() == 21);
    for (const JobResult& outcome : outcomes) {
      const bool dies = outcome.item == 7 || outcome.item == 11 || outcome.item == 12;
      CHECK(outcome.death.has_value() == dies);
      CHECK_FALSE(outcome.died_after_others);
      CHECK(outcome.answer == (dies ? "" : "fine"));
    }
    CHECK(words(*outcomes[7].death) ==
          "node-2 in on_message(\"vote 3\" from node-1) at 12.345 ms: t: "
          "log.cc:12: void f(): "
          "Assertion `n > 0' failed. [killed by signal 6 (Aborted)]");
    CHECK(outcomes[11].death->cause == Death::Cause::exit);
    CHECK(outcomes[11].death->code == 3);
    CHECK(says(words(*outcomes[12].death), "uncaught 'std::out_of_range': no such entry"));
  }
}

TEST_CASE("workers: a run without an end, ends when its CPU time is used up") {
  WorkerSettings settings;
  settings.cpu_ms = 50;
  const auto play = [](std::uint64_t item) {
    for (volatile bool again = item == 1; again;) {
    }
    return std::string("fine");
  };
  const std::vector<JobResult> outcomes = all(3, play, settings);
  REQUIRE(outcomes.size() == 3);
  REQUIRE(outcomes[1].death);
  CHECK(outcomes[1].death->cause == Death::Cause::endless);
  CHECK(words(*outcomes[1].death) == "no end after 50 ms of CPU time");
  CHECK(outcomes[2].answer == "fine");
}

TEST_CASE("workers: a run that waits for the real world, ends after a while") {
  WorkerSettings settings;
  settings.asleep_ms = 50;
  const std::optional<JobResult> outcome = in_worker(
      [] {
        while (true) ::poll(nullptr, 0, 2);  // it never gets up for long
        return std::string();
      },
      settings);
  REQUIRE(outcome);
  REQUIRE(outcome->death);
  CHECK(outcome->death->cause == Death::Cause::asleep);
}

TEST_CASE("workers: a lone thread's deadlock is ended long before the limit") {
  const WorkerSettings settings;
  const std::optional<JobResult> outcome = in_worker(
      [] {
        std::mutex once;
        once.lock();
        once.lock();
        return std::string();
      },
      settings);
  REQUIRE((outcome && outcome->death));
  CHECK(outcome->death->cause == Death::Cause::asleep);
  CHECK(outcome->death->after_ms < settings.asleep_ms);
}

TEST_CASE("workers: a death that earlier runs have caused, is told apart") {
  static int runs = 0;
  const auto play = [](std::uint64_t) -> std::string {
    if (++runs == 3) std::abort();
    return "fine";
  };
  const std::vector<JobResult> outcomes = all(4, play);
  REQUIRE(outcomes.size() == 4);
  CHECK(outcomes[2].death);
  CHECK(outcomes[2].died_after_others);
  CHECK(outcomes[2].answer == "fine");
  CHECK_FALSE(outcomes[3].death);
}

TEST_CASE("workers: with its image put back, a process makes many runs that all begin alike") {
  static std::vector<int> seen{7};
  WorkerSettings settings;
  settings.restores_image = true;
  const auto play = [](std::uint64_t item) {
    seen.resize(seen.size() + 1000, ++seen[0]);
    if (item == 5) ::dup(STDOUT_FILENO);  // that can't be put back
    return std::to_string(seen.size()) + ' ' + std::to_string(seen[0]) + ' ' +
           std::to_string(::getpid());
  };
  const std::vector<JobResult> outcomes = all(10, play, settings);
  for (const JobResult& outcome : outcomes) CHECK(outcome.answer.starts_with("1001 8 "));
  CHECK((outcomes.at(0).answer == outcomes.at(5).answer) == !kInstrumented);
  CHECK(outcomes.at(5).answer != outcomes.at(6).answer);
}

TEST_CASE("workers: a job whose process is killed from outside is run again, trusted or not") {
  for (const bool is_trusted : {false, true}) {
    const SharedMemory<std::atomic<int>> signals;
    const auto play = [&signals](std::uint64_t item) {
      if (item == 50 && ++*signals <= 2) std::raise(*signals == 1 ? SIGKILL : SIGTERM);
      return std::to_string(item);
    };
    WorkerSettings settings = jobs(2);
    settings.is_trusted = is_trusted;
    const std::vector<JobResult> outcomes = all(10'000, play, settings);
    REQUIRE(outcomes.size() == 10'000);
    CHECK(std::ranges::all_of(
        outcomes, [](const JobResult& one) { return one.answer == std::to_string(one.item); }));
    CHECK(outcomes[50].killed_by == SIGTERM);
  }
}

TEST_CASE("workers: a run that advances, but takes too long, is not judged") {
  WorkerSettings settings;
  settings.cpu_ms = 30;
  const auto long_run = []() -> std::string {
    while (true) call_site->enter(1, std::clock(), "on_timer");
  };
  const RunResult result = result_of(in_worker(long_run, settings).value());
  CHECK(result.is_given_up());
}

TEST_CASE("workers: long output loses only whole lines") {
  const auto print_much = [] {
    for (int nth = 0; nth < 10'000; ++nth) std::puts("test.cc:12: no");
    return std::string();
  };
  CHECK(in_worker(print_much).value().output.starts_with("test.cc:12: no\n"));
}

TEST_CASE("workers: what a run prints, belongs to its outcome") {
  const auto play = [](std::uint64_t item) {
    if (item == 1) std::printf("one");
    if (item == 2) std::cerr << "two\n";
    return std::string();
  };
  const std::vector<JobResult> outcomes = all(4, play);
  REQUIRE(outcomes.size() == 4);
  CHECK(outcomes[0].output.empty());
  CHECK(outcomes[1].output == "one");
  CHECK(outcomes[2].output == "two\n");
  CHECK(outcomes[3].output.empty());
}

TEST_CASE("workers: an interrupted sweep gives up") {
  std::atomic<bool> interrupted = false;
  WorkerSettings settings;
  settings.interrupted = &interrupted;
  std::uint64_t seen = 0;
  run_in_workers(
      1'000'000'000, [](std::uint64_t) { return std::string(); },
      [&](JobResult&&) {
        interrupted = ++seen >= 5;
        return true;
      },
      settings);
  CHECK(seen >= 5);
  CHECK(seen < 1'000'000'000);
  CHECK_FALSE(in_worker([] { return std::string(); }, settings));
}

TEST_CASE("workers: what a run sends ahead, outlives its process") {
  std::string parts;
  WorkerSettings settings;
  settings.on_part = [&parts](std::string_view part) { parts += part; };
  const auto dies = [](std::uint64_t) -> std::string {
    send_part("one, ");
    send_part("two");
    std::abort();
  };
  bool has_died = false;
  const auto take = [&has_died](JobResult&& played) { return has_died = played.death.has_value(); };
  run_in_workers(1, dies, take, settings);
  CHECK(has_died);
  CHECK(parts == "one, two");
}

TEST_CASE("workers: a slow run whose virtual time advances is not taken for an endless one") {
  WorkerSettings settings;
  settings.cpu_ms = 100;
  const auto slow = [] {
    while (std::clock() < CLOCKS_PER_SEC * 3 / 10) call_site->enter(1, std::clock(), "on_timer");
    return std::string("done");
  };
  CHECK(in_worker(slow, settings)->answer == "done");
}
