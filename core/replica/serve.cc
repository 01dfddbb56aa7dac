#include <quorate/serve.h>

#include <random>
#include <stdexcept>
#include <string>

#include "core/posix/member_file.h"
#include "core/posix/poll_loop.h"
#include "core/posix/posix_error.h"
#include "core/posix/process.h"
#include "core/replica/replica_server.h"

namespace quorate {

namespace {

PollLoopSettings loop_settings(const ServeSettings& settings) {
  if (settings.self == 0 || settings.self > settings.nodes.size())
    throw std::invalid_argument("serve(): there is no node " + std::to_string(settings.self) +
                                ", only 1 to " + std::to_string(settings.nodes.size()));
  if (settings.founders > settings.nodes.size())
    throw std::invalid_argument("serve(): there are more founders than nodes");
  PollLoopSettings loop;
  for (const ServeSettings::Node& node : settings.nodes) loop.peers.emplace_back(node.peers);
  loop.listen_peers = parse_address(settings.nodes[settings.self - 1].peers);
  loop.listen_clients = parse_address(settings.nodes[settings.self - 1].clients);
  loop.disk.folder = settings.folder;
  return loop;
}

// Requires that the folder is locked. The number of nodes is not stored, since a cluster may grow.
void claim_served_folder(const std::string& folder, NodeId self) {
  const MemberFile file = read_member_file(folder);
  if (file.state == MemberFile::State::missing) {
    // On a full disk the node starts all the same, and its next start tries again.
    write_member_file(folder, self, kServedCluster);
    return;
  }
  const std::string node = "node " + std::to_string(self.value());
  if (file.state != MemberFile::State::intact)
    throw PosixError("serve(): the file " + folder +
                     "/member is corrupted, or of a newer release. If the folder belongs to " +
                     node + ", remove the file and start again");
  const bool is_served = file.claim.cluster == kServedCluster;
  if (is_served && file.claim.id == self) return;
  const std::string owner =
      is_served ? "node " + std::to_string(file.claim.id.value()) : "`quorate node`";
  throw PosixError("serve(): the data folder " + folder + " belongs to " + owner + ", not to " +
                   node + ". Start each node with its own folder");
}

std::uint64_t new_seed() {
  std::random_device device;
  return (std::uint64_t{device()} << 32) | device();
}

}  // namespace

Served serve(const std::function<std::unique_ptr<Replica>()>& make, const ServeSettings& settings) {
  const ServerMaker make_server = [&make](const ServerSettings& about) {
    return std::make_unique<ReplicaServer>(make(), about, nullptr, nullptr);
  };
  return serve(make_server, settings);
}

Served serve(const ServerMaker& make, const ServeSettings& settings) {
  PollLoop loop(loop_settings(settings));
  ignore_write_signals();
  claim_served_folder(settings.folder, NodeId(settings.self));
  stop_on_signals(loop.stop_fd());
  TestHooks no_test;
  const auto members = static_cast<std::uint32_t>(settings.nodes.size());
  const std::unique_ptr<Server> made = make({NodeId(settings.self), members, new_seed(), &no_test,
                                             settings.founders == 0 ? members : settings.founders});
  Server& server = *made;
  Env env = loop.env();
  server.start(env);
  while (!server.halted() && !loop.is_stopped()) {
    for (const Happening& happening : loop.wait(server.next_deadline())) {
      deliver(server, env, happening);
      if (server.halted()) break;
    }
    if (!server.halted() && env.clock.now() >= server.next_deadline()) server.time_passed(env);
  }
  keep_signals();
  auto* const of_replica = dynamic_cast<ReplicaServer*>(&server);
  if (of_replica != nullptr && !server.halted()) of_replica->exit_orderly();
  return server.halted() ? Served::stopped : Served::interrupted;
}

}  // namespace quorate
