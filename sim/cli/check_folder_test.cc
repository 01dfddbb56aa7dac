// quorate check FOLDER, on the folders of real members and on damaged copies of them.
#include <doctest/doctest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "core/base/instrumented.h"
#include "core/base/mix.h"
#include "core/log/newer_fixture.h"
#include "core/posix/cluster_fixture.h"
#include "core/protocol/founding.h"
#include "sim/harness/commands/shell_fixture.h"
#include "sim/store/real/folder_check.h"

namespace check_folder_test {

using namespace quorate;
using Json = nlohmann::json;
namespace fs = std::filesystem;

// The folder d has a log of ten synced records, of 50 bytes each.
class DataFolder : public Shell {
 public:
  DataFolder() {
    fs::create_directory(folder);
    for (int key = 0; key < 10; ++key) add(Op::set, std::to_string(key), "ab");
    store();
    write_member_file(folder, NodeId(2), (std::uint64_t{3} << 32) | 7);
  }
  void add(Op op, std::string_view key, std::string_view value) {
    wal.append(Generation(1), ClientId(), 0, op, key, value);
  }
  void store() const {
    write("d/log", std::string(as_text(wal.bytes(ByteCount(), wal.end()))));
    DurableMark(folder).store(wal.mark({}));
  }
  void overwrite(int offset, std::string_view bytes) const {
    std::fstream(folder + "/log").seekp(offset) << bytes;
  }
  // Returns the exit code and the findings, as in "1 lost_tail@450".
  std::string check(const std::string& arguments = "d") {
    std::string result = std::to_string(run("$Q check --json " + arguments));
    REQUIRE(err == "");
    json = Json::parse(out);
    for (const Json& finding : json["findings"])
      result += ' ' + finding["name"].get<std::string>() +
                (finding["offset"].is_null() ? "" : '@' + finding["offset"].dump());
    return result;
  }

  const std::string folder = path() / "d";
  Wal wal;
  Json json;
};

// One elected member that takes a snapshot after every few writes.
class Snapshotter : public MemberCluster {
 public:
  Snapshotter() : MemberCluster(1) {
    config().node.profile = Profile::replicated_log;
    config().node.snapshot_bytes = ByteCount(4000);
    config().node.log_kept_bytes = ByteCount(1000);
    config().sync = [](int) { return 0; };
    start(1);
  }
  void write(int count) const {
    RawClient client(port(1));
    for (int nth = 0; nth < count; ++nth)
      CHECK(client.ask_until_served({"SET", std::to_string(nth % 5), std::string(200, 'v')}) ==
            "+OK");
  }
};

TEST_CASE_FIXTURE(DataFolder,
                  "check: several folders get the worst verdict, and a file names its folder") {
  CHECK(run("cp -r d e && $Q check d e") == 0);
  overwrite(120, "x");
  CHECK(run("$Q check d e") == 1);
  CHECK(run("$Q check e d") == 1);
  CHECK(run("$Q check d/log") == 2);
  CHECK(err.ends_with("check the whole folder, d\n"));
}

TEST_CASE_FIXTURE(DataFolder, "check folder: it says whose folder it is, and what it holds") {
  CHECK(check() == "0");
  CHECK(json["member"]["name"] == "follower-1");
  CHECK((json["member"]["cluster"] == 7 && json["member"]["members"] == 3));
  CHECK((json["contents"]["first_lsn"] == 1 && json["contents"]["last_lsn"] == 10));
  CHECK(json["contents"]["last_generation"] == 1);
  CHECK((json["log_bytes"] == 500 && json["synced_bytes"] == 500));
  CHECK(run("rm d/member && $Q check d") == 0);
  CHECK(out.starts_with("passed: d\n"));
}

TEST_CASE_FIXTURE(DataFolder, "check folder: a broken end is torn only beyond the mark") {
  overwrite(499, "x");
  CHECK(check() == "1 lost_tail@450");
  DurableMark(folder).store({ByteCount(450)});
  CHECK(check() == "0 torn_tail@450");
  fs::resize_file(folder + "/log", 400);
  CHECK(check() == "1 lost_tail@400");
}

TEST_CASE_FIXTURE(DataFolder, "check folder: a log ends at its break, whatever follows") {
  overwrite(449, "x");
  CHECK(check() == "1 damaged_log@400");
  CHECK(json["contents"]["last_lsn"] == 8);
  CHECK(json["gaps"] == Json::parse(R"([{"offset": 400, "bytes": 50, "kind": "broken"}])"));
  DurableMark(folder).store({ByteCount(400)});
  CHECK(check() == "0 torn_tail@400");
}

TEST_CASE_FIXTURE(DataFolder, "check folder: a loss that an earlier start has noted still counts") {
  DurableMark mark(folder);
  for (const auto& [loss, result] : {std::pair{Loss(), "0"},
                                     {{TailLoss::unknown, true}, "4 missing_mark"},
                                     {{TailLoss::unknown, true, true}, "4 catching_up"},
                                     {{TailLoss::certain}, "1 unfinished_repair"}}) {
    mark.store(wal.mark(loss));
    CHECK(check() == result);
  }
}

TEST_CASE_FIXTURE(DataFolder, "check folder: a member that is still empty is catching up") {
  std::filesystem::resize_file(std::filesystem::path(folder) / "log", 0);
  DurableMark(folder).store({ByteCount(), {TailLoss::unknown, true}});
  CHECK(check() == "4 catching_up");
}

TEST_CASE_FIXTURE(DataFolder, "check folder: each file that is damaged, gone or newer is named") {
  for (const auto& [command, result] : {std::pair{"echo >>member", "1 damaged_member"},
                                        {"echo >durable", "1 damaged_mark"},
                                        {"rm durable", "4 missing_mark"},
                                        {"rm log", "1 missing_log"}}) {
    REQUIRE(run("rm -rf e && cp -r d e && cd e && " + std::string(command)) == 0);
    CHECK(check("e --details") == result);
  }
  overwrite(500, as_text(newer_record(11)));
  CHECK(check() == "4 newer_format@500");
}

TEST_CASE_FIXTURE(DataFolder,
                  "check folder: other folders, and options of histories, are refused") {
  for (const std::string command :
       {"true", "seq 99 >log", "mkfifo log", "mkfifo durable", "mkdir member"}) {
    CHECK(run("rm -rf e && mkdir e && cd e && " + command + " && $Q check .") == 2);
    CHECK(err.find("not the data folder") != std::string::npos);
  }
  CHECK(run("$Q check d --page p.html") == 2);
  CHECK(run("$Q check d --details >/dev/full") == 2);
  write_member_file(folder, NodeId(1), kServedCluster);
  CHECK(run("$Q check d") == 2);
}

TEST_CASE_FIXTURE(DataFolder, "check folder: it changes nothing, and needs no right to write") {
  overwrite(500, "half of a record");
  const std::string state = "stat -c '%n %s %y %z' d d/*";
  REQUIRE(run("chmod -R a-w d && " + state) == 0);
  const std::string before = out;
  CHECK(check("d --details") == "0 torn_tail@500");
  REQUIRE(run(state + " && chmod u+w d") == 0);
  CHECK(out == before);
}

TEST_CASE_FIXTURE(DataFolder, "check folder: --details lists each record, and escapes its bytes") {
  Bytes cas;
  encode_cas({"ab", "\x1b[2J"}, cas);
  add(Op::cas, "3", as_text(cas));
  wal.enter(Generation(2), NodeId(3));
  store();
  overwrite(99, "x");
  CHECK(check("d --details") == "1 damaged_log@50");
  REQUIRE(json["records"].size() == 12);
  CHECK(json["records"][1]["kind"] == "broken");
  CHECK(json["records"][10] == Json::parse(R"({"offset": 500, "bytes": 59, "kind": "cas",
      "generation": 1, "lsn": 11, "key": "3", "from": "ab", "value": "\u001b[2J"})"));
  CHECK(json["records"][11]["voted_for"] == 3);
  CHECK(run("$Q check d --details") == 1);
  CHECK(out.find(R"(cas key="3" from="ab" value="\x1b[2J")") != std::string::npos);
}

TEST_CASE_FIXTURE(DataFolder, "check folder: the intact folders of all releases pass") {
  int folders = 0;
  for (const auto& file :
       fs::recursive_directory_iterator(QUORATE_SOURCE_ROOT "/core/posix/released")) {
    if (file.path().filename() != "log") continue;
    const fs::path released = file.path().parent_path();
    const bool is_damaged =
        released.filename() == "2" && released.string().find("_in_repair") != std::string::npos;
    const std::string found = check("'" + released.string() + "'");
    CHECK_MESSAGE((is_damaged ? found.starts_with("1 damaged_log") : found == "0"), released);
    CHECK(released.string().find(json["member"]["profile"].get<std::string>()) !=
          std::string::npos);
    CHECK(json["contents"]["last_lsn"] >= 10);
    ++folders;
  }
  CHECK(folders >= 12);
}

TEST_CASE_FIXTURE(DataFolder, "check folder: its memory does not grow with the records" *
                                  doctest::skip(kInstrumented)) {
  while (wal.last_lsn() < Lsn(300'000)) add(Op::noop, "", "");  // An index would take 19 MB.
  store();
  CHECK(run("ulimit -d 8192; $Q check d") == 0);
}

TEST_CASE_FIXTURE(DataFolder, "check folder: it finds the identity in the log, and in a snapshot") {
  const Snapshotter member;
  RawClient client(member.port(1));
  REQUIRE(client.ask_until_served({"GET", kIdentityKey}) == "$16");
  const std::string identity = client.line();
  for (const int writes : {0, 100}) {
    member.write(writes);
    check(member.config(1).folder);
    CHECK(json["contents"]["snapshot"].is_null() == (writes == 0));
    CHECK(json["contents"]["identity"] == identity);
  }
}

TEST_CASE("check folder: a running member that drops its log's head is not damaged") {
  Snapshotter member;
  member.write(1);
  std::atomic<bool> is_done = false;
  const std::jthread writer([&] {
    member.write(2000);
    is_done = true;
  });
  while (!is_done)
    for (const cli::FolderFinding& finding : cli::check_folder(member.config(1).folder).findings)
      REQUIRE(finding.name == "torn_tail");
}

TEST_CASE_FIXTURE(DataFolder, "check folder: it and the member report a covered break") {
  Snapshotter member;
  member.write(30);
  member.stop(1);
  const std::string data = member.config(1).folder;
  const SyncMark mark = DurableMark(data).read(ByteCount(fs::file_size(member.log(1)))).mark;
  const auto start = static_cast<std::streamoff>(mark.start.value());
  std::fstream(member.log(1)).seekp(start + 100) << '?';
  CHECK(check(data) == "0 covered_break@" + std::to_string(start));
  member.start(1);
  CHECK(member.decides(1, FactKind::covered_break));
  member.write(1);
  member.stop(1);
  CHECK(check(data) == "0");
}

// Damages the log's last bytes, and may set the mark back, as a power loss does.
void damage_by_seed(const std::string& folder, std::uint64_t seed) {
  const std::string log = folder + "/log";
  const std::uint64_t size = fs::file_size(log), at = size - 1 - mix(seed) % 5000;
  const auto overwrite = [&](std::uint64_t offset, const std::string& bytes) {
    std::fstream(log).seekp(static_cast<std::streamoff>(offset)) << bytes;
  };
  if (seed % 3 == 0) overwrite(at, "?");
  if (seed % 3 == 1) overwrite(at / 512 * 512, std::string(512, 0));
  if (seed % 3 == 2) fs::resize_file(log, at);
  if (seed % 2 != 0) return;
  SyncMark mark = DurableMark(folder).read(ByteCount(size)).mark;
  mark.offset = ByteCount(seed % 10 == 0 ? 0 : at - 800);
  DurableMark(folder).store(mark);
}

TEST_CASE_FIXTURE(Shell, "check folder: it judges a damaged log as the recovery of a member does") {
  Snapshotter member;
  member.write(100);
  member.stop(1);
  const std::string copy = path() / "copy";
  int damaged = 0, torn = 0;
  for (std::uint64_t seed = 0; seed < 90; ++seed) {
    CAPTURE(seed);
    REQUIRE(run("rm -rf copy && cp -r " + member.config(1).folder +
                " copy --sparse=" + (seed % 7 == 0 ? "never" : "always")) == 0);
    damage_by_seed(copy, seed);
    const cli::FolderCheck check = cli::check_folder(copy);
    FileDisk disk({copy, true, {}, {}, [] { return SyncMark(); }});
    WalRecovery found;
    const Wal wal = Wal::recover(disk.read().value(), found, disk.begin(), disk.found_mark().mark);
    const bool is_damaged = found.is_corrupt;
    CHECK((check.verdict() == cli::FolderVerdict::damaged) == is_damaged);
    CHECK(check.findings.empty() == !(is_damaged || found.torn() || found.covered_break));
    CHECK((check.contents->last == wal.last_lsn() && check.contents->snapshot == wal.snapshot()));
    damaged += is_damaged;
    torn += !is_damaged && found.torn();
  }
  CHECK((damaged > 0 && torn > 0));
}

}  // namespace check_folder_test
