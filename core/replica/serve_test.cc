// serve() on real data folders.
#include <doctest/doctest.h>
#include <quorate/serve.h>
#include <quorate/server.h>

#include <filesystem>
#include <fstream>

#include "core/posix/cluster_fixture.h"
#include "core/posix/small_file.h"

namespace serve_test {

using namespace quorate;

// Appends its node's number to the log, and halts.
class Signer final : public Server {
 public:
  explicit Signer(const ServerSettings& settings) : name_(std::to_string(settings.id.value())) {}
  void start(Env& env) override { REQUIRE(env.disk.append(as_bytes(name_))); }
  void accepted_peer(Env&, SocketId) override {}
  void accepted_client(Env&, SocketId) override {}
  void dialed(Env&, SocketId, bool) override {}
  void readable(Env&, SocketId) override {}
  void writable(Env&, SocketId) override {}
  void synced(Env&, bool) override {}
  bool halted() const override { return true; }

 private:
  std::string name_;
};

void serve_as(Host::Node self, const std::string& folder, std::size_t nodes = 2) {
  ServeSettings settings{.self = self, .folder = folder, .nodes = {}};
  while (settings.nodes.size() < nodes)
    settings.nodes.push_back({local(free_port()), local(free_port())});
  serve<Signer>(settings);
}

std::string log_in(const TempFolder& folder) { return head_of(folder.path() + "/log", 100); }

TEST_CASE("serve: a folder stays with its node, also when nodes are added") {
  const TempFolder folder;
  serve_as(1, folder.path());
  CHECK_THROWS_WITH_AS(serve_as(2, folder.path()), doctest::Contains("node 1, not to node 2"),
                       std::runtime_error);
  serve_as(1, folder.path(), 3);
  CHECK(log_in(folder) == "11");
}

TEST_CASE("serve: the folder of an earlier release opens, and then belongs to that node") {
  const TempFolder folder;
  std::ofstream(folder.path() + "/log") << "old";
  serve_as(2, folder.path());
  CHECK_THROWS_AS(serve_as(1, folder.path()), std::runtime_error);
  CHECK(log_in(folder) == "old2");
}

TEST_CASE("serve: a damaged file `member` is refused until it is removed") {
  const TempFolder folder;
  std::ofstream(folder.path() + "/member") << "node 1 cluster 0 crc 7\n";
  CHECK_THROWS_WITH(serve_as(1, folder.path()), doctest::Contains("remove the file"));
  std::filesystem::remove(folder.path() + "/member");
  serve_as(1, folder.path());
  CHECK(log_in(folder) == "1");
}

TEST_CASE("serve: the store and a user's node refuse each other's folders") {
  MemberCluster cluster;
  cluster.start(1);
  cluster.stop(1);
  CHECK_THROWS_WITH(serve_as(1, cluster.config(1).folder), doctest::Contains("quorate node"));
  serve_as(2, cluster.config(2).folder);
  CHECK_THROWS_AS(Member(cluster.config(2)), PosixError);
}

}  // namespace serve_test
