// Data folders that released versions wrote must open, and answer what they answered then.
//
// released/COMMIT/PROFILE has the folders of three stopped members, by their numbers, and
// expected.txt: a key and its value on each line; "[]" is the empty value, none a deleted key.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "core/log/newer_fixture.h"
#include "core/posix/cluster_fixture.h"
#include "core/posix/log_file.h"
#include "core/posix/posix_error.h"

using namespace quorate;

namespace {

// Asks until there is a leader that serves.
std::string served(RawClient& client, std::initializer_list<std::string_view> words) {
  std::string head = client.ask_until_served(words);
  if (head == "$-1") return "";
  return head.starts_with('$') ? client.line() + (head == "$0" ? "[]" : "") : head;
}

}  // namespace

TEST_CASE("released: a log of a newer release stops the start with a sentence, and stays") {
  MemberCluster cluster;
  const Bytes newer = newer_record(1);
  std::filesystem::create_directories(cluster.config(1).folder);
  std::ofstream(cluster.log(1), std::ios::binary) << as_text(newer);
  CHECK_THROWS_WITH_AS(Member(cluster.config(1)), doctest::Contains("record at byte 0 "),
                       PosixError);
  CHECK(read_log_file(cluster.log(1)).bytes == newer);
}

TEST_CASE("released: the data folders of earlier releases open, and take further writes") {
  std::string commit;
  SUBCASE("format 1") { commit = "9fb4745"; }
  SUBCASE("format 2") { commit = "e8e1cd2"; }
  SUBCASE("format 3") { commit = "0f543a6"; }
  SUBCASE("format 4") { commit = "bb5bc47"; }
  SUBCASE("format 5, after kills") { commit = "927650c"; }
  SUBCASE("each log has a break that was repaired in place") { commit = "6817531_repaired"; }
  SUBCASE("then killed: one in doubt, and one corrupted again") { commit = "6817531_in_repair"; }
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    const auto released = std::filesystem::path(QUORATE_SOURCE_ROOT) / "core/posix/released" /
                          commit / to_text(profile);
    CAPTURE(released);
    MemberCluster cluster;
    cluster.config().node.profile = profile;
    for (const std::uint32_t n : {1U, 2U, 3U}) {
      std::filesystem::copy(released / std::to_string(n), cluster.config(n).folder);
      std::filesystem::permissions(cluster.log(n), std::filesystem::perms::owner_write,
                                   std::filesystem::perm_options::add);
      cluster.start(n);
    }
    RawClient client(cluster.port(1));
    CHECK(served(client, {"SET", "later", "v"}) == "+OK");
    if (profile == Profile::replicated_log)
      for (const std::uint32_t n : {1U, 2U, 3U})
        CHECK(cluster.decides(n, FactKind::identity_settled));
    // Its session knows this request.
    if (profile == Profile::replicated_log && commit == "e8e1cd2")
      CHECK(served(client, {"ONCE", "1766600000", "1", "INCR", "once-count"}) == ":1");
    if (profile == Profile::replicated_log && commit == "9fb4745")
      CHECK(served(client, {"ONCE", "7", "101", "CAS", "once-key", "once-value", "again"}) == ":1");
    std::ifstream expected(released / "expected.txt");
    int keys = 0;
    for (std::string key, value; std::getline(expected, key, ' ') && std::getline(expected, value);
         ++keys)
      CHECK_MESSAGE(served(client, {"GET", key}) == value, key);
    CHECK(keys >= (commit == "0f543a6" || commit == "bb5bc47" ? 7 : 10));
  }
}
