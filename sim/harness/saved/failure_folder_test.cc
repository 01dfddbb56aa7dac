// Somebody edits the folder while a sweep runs.
#include "sim/harness/saved/failure_folder.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "sim/harness/saved/kept_entries.h"
#include "sim/support/system/temp_folder.h"

namespace quorate::sim::failure_folder_test {

bool save(const std::string& path, const std::string& text) {
  return static_cast<bool>(std::ofstream(path) << text);
}

struct RunningSweep {
  RunningSweep() {
    result.grouping = FailureFile::kPresentGrouping;
    result.scenarios.emplace_back().file = "swarm";
  }

  // The folder has a file whose run passes, so the sweep will mark it as fixed.
  void begin_with_fixed_file() {
    file = folder.path() + "/a.json";
    save(file, R"({"check": "c", "place": "p", "grouping": 9, "scenario": "swarm", "seed": 1})");
    failures = FailureFolder(folder.path());
    result.kept = kept_entries(failures.files());
    result.kept.at(0).outcome = reports::KeptOutcome::passes;
  }
  void find(const std::string& place) {
    result.failures = {{.check = "c", .place = place, .broken = {{0, 1, {1}}}}};
    result.failures[0].first.emplace();
    result.scenarios[0].runs += 10;
    file = folder.path() + '/' + reports::failure_id("c", place) + ".json";
  }
  void record() {
    reports::SweepResult so_far = result;
    REQUIRE(failures.record(so_far, save));
  }
  void mark_known() const {
    FailureFile edited = read_failure_file(file);
    edited.is_known = true;
    edited.other_keys = R"({"ticket": 17})";
    save(file, failure_file_text(edited));
  }
  static bool is_marked(const std::string& path) {
    const FailureFile now = read_failure_file(path);
    return now.is_known && now.other_keys == R"({"ticket": 17})";
  }

  TempFolder folder{"failure_folder"};
  FailureFolder failures{folder.path()};
  reports::SweepResult result;
  std::string file;
};

TEST_CASE_FIXTURE(RunningSweep, "folder: a new file keeps an edit, and gets the later rates") {
  find("p");
  record();
  mark_known();
  for (const std::uint64_t runs : {20U, 30U}) {
    find("p");
    record();
    CHECK(is_marked(file));
    CHECK(read_failure_file(file).rates.at("swarm").runs == runs);
  }
}

TEST_CASE_FIXTURE(RunningSweep, "folder: an earlier file keeps an edit when it becomes fixed") {
  begin_with_fixed_file();
  mark_known();
  record();
  CHECK((is_marked(file) && read_failure_file(file).is_mended));
}

TEST_CASE_FIXTURE(RunningSweep, "folder: a file that is deleted or half edited stays so") {
  begin_with_fixed_file();
  SUBCASE("deleted") {
    std::filesystem::remove(file);
    record();
    CHECK_FALSE(std::filesystem::exists(file));
  }
  SUBCASE("half edited") {
    save(file, "{");
    record();
    CHECK(std::filesystem::file_size(file) == 1);
  }
}

TEST_CASE_FIXTURE(RunningSweep, "folder: the file of a replaced form goes only if it is unedited") {
  find("p");
  record();
  const std::string unedited = file;
  find("q");
  record();
  CHECK_FALSE(std::filesystem::exists(unedited));
  mark_known();
  const std::string edited = file;
  find("r");
  record();
  CHECK(is_marked(edited));
}

TEST_CASE_FIXTURE(RunningSweep, "folder: a file that has appeared meanwhile is not replaced") {
  find("p");
  save(file, "mine");
  record();
  CHECK(std::filesystem::file_size(file) == 4);
  CHECK(std::filesystem::exists(folder.path() + '/' + reports::failure_id("c", "p") + "_2.json"));
}

}  // namespace quorate::sim::failure_folder_test
