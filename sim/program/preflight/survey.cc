#include "sim/program/preflight/survey.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "core/base/bad_input.h"
#include "core/wire/resp.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/clients/http_response.h"
#include "sim/program/clients/transport.h"
#include "sim/program/preflight/calm_cluster.h"
#include "sim/program/preflight/node_errors.h"
#include "sim/program/preflight/node_keys.h"
#include "sim/support/endings/log_lines.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

constexpr Duration kLongestStart = milliseconds(60'000);
constexpr Duration kSettling = milliseconds(5000);        // for further ports, and for an election
constexpr Duration kTimeToReplicate = milliseconds(200);  // between a write and its read
// A server may listen long before it serves. So all clients are tried at least this often, and
// until kLongestStart has passed.
constexpr int kClientRounds = 3;

// The usual shapes of a key-value API, as values of the key `client`.
JsonList http_clients(const std::string& authority) {
  JsonList all;
  const auto add = [&](std::string method, const std::string& write, const std::string& read) {
    all.emplace_back(JsonObject{{"write", std::move(method) + " http://" + authority + write},
                                {"read", "GET http://" + authority + read}});
  };
  for (const char* body : {" {value}", R"( {"value": "{value}"})", " value={value}"})
    for (const std::string path : {"", "/kv", "/key", "/keys", "/store", "/v1/kv", "/v2/keys"})
      for (const char* method : {"PUT", "POST"})
        add(method, path + "/{key}" + body, path + "/{key}");
  for (const std::string path : {"/set", "/put"}) {
    add("POST", path + R"( {"key": "{key}", "value": "{value}"})", "/get?key={key}");
    for (const char* method : {"PUT", "POST", "GET"})
      add(method, path + "?key={key}&value={value}", "/get?key={key}");
  }
  add("POST", R"(/key {"{key}": "{value}"})", "/key/{key}");
  return all;
}

// The client's key `value` for an answer that has that text. Empty: it is the whole answer.
std::optional<std::string> path_to(const std::string& text, const JsonValue& in) {
  if (in.text() != nullptr && *in.text() == text) return "";
  JsonObject parts = in.object() != nullptr ? *in.object() : JsonObject();
  if (in.list() != nullptr && !in.list()->empty()) parts.push_back({"0", in.list()->front()});
  for (const auto& [name, part] : parts)
    if (const auto rest = path_to(text, part)) return '/' + (name == "k1" ? "{key}" : name) + *rest;
  return {};
}

// Returns the sockets at which a node waits for others, by their ports.
std::vector<const Socket*> bound_sockets(CalmCluster& cluster, Party node) {
  std::vector<const Socket*> bound = cluster.sockets_of(node);
  std::erase_if(bound, [](const Socket* one) {
    return !one->local.is_set() || (one->is_stream ? one->state != Socket::State::listening
                                                   : one->local.port == 0 || one->remote.is_set());
  });
  std::ranges::stable_sort(bound, {}, [](const Socket* one) {
    return std::pair(one->local.versions == IpVersions::six, one->local.port);
  });
  return bound;
}

// Returns the socket of `node` that is to it what `model` is to its own node, or null. That is the
// one with the same port, or else with the same rank among as many ports, or else the nearest.
const Socket* counterpart_of(const Socket& model, Party node, CalmCluster& cluster) {
  const auto similar = [&](Party whose) {
    std::vector<const Socket*> all = bound_sockets(cluster, whose);
    std::erase_if(all, [&](const Socket* one) {
      return one->is_unix || one->is_stream != model.is_stream ||
             one->local.versions == IpVersions::six;
    });
    return all;
  };
  const std::vector<const Socket*> models = similar(model.machine), own = similar(node);
  const auto rank = std::ranges::find(models, &model);
  if (own.empty() || rank == models.end()) return nullptr;
  const Socket* const nearest = std::ranges::min(
      own, {}, [&](const Socket* one) { return std::abs(one->local.port - model.local.port); });
  const bool goes_by_rank = nearest->local.port != model.local.port && own.size() == models.size();
  return goes_by_rank ? own.begin()[rank - models.begin()] : nearest;
}

// Returns the system with a client that names no node's address.
System bare_system(JsonObject keys, const std::string& folder, bool is_for_one_host) {
  keys.push_back({"client", "resp://127.0.0.1:1"});
  System system = read_system(keys, "the command line", folder);
  system.shares_localhost = system.shares_localhost || is_for_one_host;
  return system;
}

class Surveyor {
 public:
  Surveyor(const JsonObject& keys, const std::string& folder, System bare, bool is_for_one_host)
      : keys_(keys), folder_(folder), bare_(std::move(bare)), is_for_one_host_(is_for_one_host) {}

  Survey make() {
    CalmCluster::with(bare_, [this](CalmCluster& cluster) {
      cluster_ = &cluster;
      found_ = {};
      started_at_ = cluster.now();
      find_ports();
      for (Survey::Port& port : found_.ports)
        if (port.is_tcp && !port.authority.empty() && found_.client.is_null()) try_clients(port);
    });
    if (found_.client.is_null()) return found_;
    std::stable_partition(
        found_.ports.begin(), found_.ports.end(),
        [this](const Survey::Port& port) { return port.is_tcp && port.place == port_.place; });
    const System system = system_with(found_.client);
    CalmCluster::with(system, [&](CalmCluster& cluster) {
      cluster_ = &cluster;
      found_.ready_ms = std::max(found_.ready_ms, ms_until_write(system));
      watch_writes(system);
    });
    return found_;
  }

  Survey measure() {
    CalmCluster::with(bare_, [this](CalmCluster& cluster) {
      cluster_ = &cluster;
      found_ = {};
      await_port();
      const std::int64_t ms = ms_until_write(bare_);
      refuse_exits();
      if (ms < 0)
        throw BadInput(cluster.explained(
            kFirstClient, "no write is confirmed within a simulated minute. The last answers:" +
                              last_answers() + hint_on_ports() + first_errors()));
      found_.ready_ms += ms;
      watch_writes(bare_);
    });
    return found_;
  }

 private:
  System system_with(const JsonValue& client) const {
    JsonObject keys = keys_;
    if (port_.needs_servers()) set_for_nodes(keys, "server", port_.servers);
    keys.push_back({"client", client});
    return read_system(keys, "the command line", folder_);
  }

  std::vector<const Socket*> sockets() const {
    std::vector<const Socket*> all;
    for (Party node = 1; node <= bare_.nodes.size(); ++node)
      std::ranges::copy(cluster_->sockets_of(node), std::back_inserter(all));
    return all;
  }
  static bool is_tcp_port(const Socket* one) {
    return one->state == Socket::State::listening && !one->is_unix;
  }
  bool has_tcp_port() const { return std::ranges::any_of(sockets(), is_tcp_port); }

  // Some servers, such as Redis, trust only clients that come from 127.0.0.1.
  // `is_own`: no other node has that port.
  std::string authority_of(const Socket& socket, bool is_own) const {
    const Endpoint& local = socket.local;
    if (socket.is_unix || local.versions == IpVersions::six) return {};
    const std::string port = std::to_string(local.port);
    if (bare_.shares_localhost && (local.ip == Ip::localhost || (local.ip == Ip::any && is_own)))
      return "127.0.0.1:" + port;
    return local.ip == Ip::any || local.ip == address_of(socket.machine) ? "{address}:" + port : "";
  }

  // Sets the port's `authority` and `servers`.
  void locate(const Socket& socket, Survey::Port& port) const {
    const std::size_t count = bare_.nodes.size();
    port.authority = authority_of(socket, count == 1);
    std::vector<const Socket*> all;
    std::set<std::uint16_t> numbers;
    for (Party node = 1; node <= count; ++node) {
      if (all.emplace_back(counterpart_of(socket, node, *cluster_)) == nullptr) return;
      numbers.insert(all.back()->local.port);
    }
    std::vector<std::string> servers;
    for (const Socket* one : all) {
      const std::string& server = servers.emplace_back(authority_of(*one, numbers.size() == count));
      if (server.empty() || (numbers.size() < count && !server.starts_with('{'))) return;
    }
    port.authority = is_for_one_host_ ? "{server}" : common_form(servers).value_or("{server}");
    port.servers = std::move(servers);
  }

  void await_port() {
    const Time start = cluster_->now();
    cluster_->wait(kLongestStart, [this] { return !cluster_->exits.empty() || has_tcp_port(); });
    if (has_tcp_port()) found_.ready_ms = (cluster_->now() - start).us() / 1000;
    found_.start_calls = cluster_->calls() / bare_.nodes.size();
  }

  void refuse_exits() const {
    for (const auto& [node, words] : cluster_->exits)
      throw BadInput(
          cluster_->explained(node, "a server must keep running, but " + words) +
          "\n\nIf it lacks a file of yours: it starts in /data, and your folder is {here}.");
  }

  // Looks at each node's counterpart of the port, too, since nobody may have dialed the leader.
  bool is_for_peers(const Socket& port) const {
    std::set<std::uint16_t> numbers{port.local.port};
    for (Party node = 1; node <= bare_.nodes.size(); ++node)
      if (const Socket* const other = counterpart_of(port, node, *cluster_))
        numbers.insert(other->local.port);
    return std::ranges::any_of(sockets(), [&](const Socket* one) {
      return one->remote.port != 0 && one->remote_machine != one->machine &&
             (numbers.contains(one->remote.port) || numbers.contains(one->local.port));
    });
  }

  // Returns a line for each node, since a follower's refusal would hide that the leader is silent.
  std::string last_answers() const {
    std::string lines;
    for (const auto& [node, answer] : last_answers_)
      lines +=
          "\n  " + (bare_.aims_clients() ? bare_.name_of(node) + ": " : "") +
          (answer.empty() ? "no answer" : shown(bare_.all_secrets.values.hidden_in(answer), 200));
    return lines;
  }

  std::string first_errors() const {
    NodeErrors errors;
    for (const auto& [node, line] : cluster_->lines)
      errors.add(node, line, endings::is_alarming(line) ? line : "");
    const std::string text = errors.text(bare_);
    return text.empty() ? "" : "\n\n" + text.substr(0, text.find_last_not_of('\n') + 1);
  }

  // Names the ports of the first asked node, if it has others than the one that the client asks.
  std::string hint_on_ports() const {
    const Party node = first_of(bare_.asked_role().founders).value();
    const Endpoint& asked = bare_.nodes[node - 1].server;
    std::vector<std::string> others;
    for (const Socket* one : bound_sockets(*cluster_, node))
      if (is_tcp_port(one) && one->local.port != asked.port &&
          one->local.versions != IpVersions::six)
        others.push_back(to_text(one->local));
    if (!asked.is_set() || others.empty()) return {};
    return "\nThe client asks " + to_text(asked) + ", but " + bare_.name_of(node) + " listens on " +
           join(others, " and ") + ", which may be meant for clients.";
  }

  void find_ports() {
    await_port();
    cluster_->wait(kSettling, [this] { return !cluster_->exits.empty(); });
    refuse_exits();
    std::vector<const Socket*> bound;
    for (Party node = 1; node <= bare_.nodes.size() && bound.empty(); ++node)
      bound = bound_sockets(*cluster_, node);
    std::string places;
    for (const Socket* one : bound) {
      if (one->local.versions == IpVersions::six && !places.empty()) continue;  // mostly a twin
      found_.ports.push_back({to_text(one->local), "", is_tcp_port(one), is_for_peers(*one)});
      locate(*one, found_.ports.back());
      places += (places.empty() ? "" : ", ") + shown(to_text(one->local), 100);
    }
    std::ranges::stable_sort(found_.ports, {}, [](const Survey::Port& port) {
      return std::tuple(port.authority.empty(), !port.is_tcp, port.is_for_peers);
    });
    if (bound.empty())
      throw BadInput(cluster_->explained(1, "after a simulated minute it listens on no port"));
    if (found_.ports.front().authority.empty())
      throw BadInput(cluster_->explained(
          1, "it listens only on " + places +
                 ", but clients run on other machines: let it listen on 0.0.0.0 or {address}"));
  }

  // A server may end at a request in a protocol that it does not know.
  void revive() {
    if (!cluster_->revive()) return;
    has_revived_ = true;
    cluster_->wait(milliseconds(found_.ready_ms) + kSettling);
  }
  std::string ask(const Endpoint& server, const std::string& request,
                  const std::function<bool(std::string_view)>& is_whole) {
    revive();
    return cluster_->ask(server, request, is_whole);
  }
  static bool is_resp(std::string_view bytes) {
    RespReply reply;
    return scan_reply(as_bytes(bytes), reply).status == RespStatus::whole;
  }
  std::string ask_resp(const Endpoint& server, const Words& words) {
    std::string request = '*' + std::to_string(words.size()) + "\r\n";
    for (const std::string_view word : words)
      request += '$' + std::to_string(word.size()) + "\r\n" + std::string(word) + "\r\n";
    return ask(server, request, is_resp);
  }
  HttpResponse ask_http(HttpRequest request, bool is_write = false, std::string_view key = "k1") {
    for (int redirects = 0;; ++redirects) {
      HttpResponse response;
      const auto is_whole = [&](std::string_view in) { return response.read(in, false); };
      if (!response.read(ask(request.server, request.bytes(key, value_), is_whole), true))
        return {};
      const std::optional<HttpRequest> next = response.redirect_of(request, is_write);
      if (!next || redirects == kMostRedirects) return response;
      request = *next;
    }
  }

  // Whether any node confirms a write. Each has a new value, so no read finds an earlier one.
  bool confirms_write(const System& system) {
    for (const NodeId node : EachOf{system.asked_role().founders})
      if (confirms_write(system, node.value())) return true;
    return false;
  }
  bool confirms_write(const System& system, Party id) {
    const System::Node& node = system.nodes[id - 1];
    std::string& answer = last_answers_[id];
    value_ = 'v' + std::to_string(++writes_);
    if (system.has_client_program()) {
      revive();
      answer = cluster_->ask_client(id, "write k1 " + value_);
      return answer.starts_with("ok");
    }
    if (system.speaks_resp()) {
      answer = ask_resp(node.server, {"SET", "k1", value_});
      return answer.starts_with('+');
    }
    last_write_ = ask_http(node.http_write, true);
    const std::string body =
        last_write_.body.substr(0, last_write_.body.find_last_not_of("\r\n") + 1);
    answer = trimmed(last_write_.status_line + ' ' + body);
    const std::string& wanted = system.http_client().statuses.confirmed_body;
    return (last_write_.status / 100 == 2 || last_write_.is_ambiguous()) &&
           (wanted.empty() || LinePattern(wanted).is_in(body));
  }

  // Adds the key `value` to the client if it needs that.
  bool reads_back(const System::Node& node, JsonValue& client) try {
    cluster_->wait(kTimeToReplicate);
    if (client.object() == nullptr)
      return ask_resp(node.server, {"GET", "k1"}).ends_with(value_ + "\r\n");
    const std::string body = ask_http(node.http_read).body;
    if (body.substr(0, body.find_last_not_of("\r\n") + 1) == value_) return true;
    const std::optional<std::string> path = path_to(value_, parse_json(body, "the answer"));
    if (path) std::get<JsonObject>(client.held).push_back({"value", path->empty() ? "/" : *path});
    return path.has_value();
  } catch (const ScenarioError&) {
    return false;
  }

  // Adds the keys `confirmed` and `missing` to a client whose write `reader` has read back, if it
  // needs them. A wrong `missing` would turn each error into a stale read, so only the user may
  // declare a server error, or a status that a written key gets as well.
  void add_statuses(const System& system, const System::Node& reader, JsonObject& client) {
    if (last_write_.is_ambiguous())
      client.push_back({"confirmed", std::vector{last_write_.status}});
    const HttpResponse absent = ask_http(reader.http_read, false, "k2");
    const int status = absent.status;
    if (status < 400 || status == 404) return;
    cluster_->wait(kSettling);  // until the write has reached each replica
    std::string& doubter = found_.node_with_unclear_status;
    for (Party node = 1; node <= system.nodes.size() && doubter.empty(); ++node)
      if (ask_http(system.nodes[node - 1].http_read).status == status)
        doubter = system.name_of(node);
    if (status < 500 && doubter.empty()) return client.push_back({"missing", std::vector{status}});
    found_.unclear_status = status;
    found_.unclear_body = trimmed(absent.body.substr(0, absent.body.find('\n')));
  }

  void try_clients(Survey::Port& port) {
    port_ = port;
    JsonList clients{"resp://" + port.authority};
    const Endpoint server = system_with(clients.front()).nodes.front().server;
    const std::string answer = ask_resp(server, {"SET", "k1", "v0"});
    const HttpResponse response =
        is_resp(answer) ? HttpResponse() : ask_http({"GET", "", to_text(server), "/", server});
    const bool is_http = response.status != 0 || answer.starts_with("HTTP/");
    port.protocol = is_resp(answer) ? "RESP" : is_http ? "HTTP" : "";
    port.answer = answer.empty() || is_http ? response.status_line
                                            : answer.substr(0, answer.find_first_of("\r\n"));
    if (is_http) clients = http_clients(port.authority);
    if (port.protocol.empty()) return;
    Duration pause = kSettling;
    for (int round = 1; !finds_client(clients, is_http, pause); ++round, pause = pause + pause) {
      const Duration left = started_at_ + kLongestStart - cluster_->now();
      if (round >= kClientRounds && left <= Duration()) return;
      cluster_->wait(std::clamp(left, kSettling, pause));
    }
  }

  // Tries each client once, and keeps the first whose write is read back. A server may confirm a
  // write long before it applies it, so the first confirmed one is read again after `long_wait`.
  bool finds_client(JsonList& clients, bool is_http, Duration long_wait) {
    for (JsonValue& client : clients) {
      const System system = system_with(client);
      if (!confirms_write(system)) continue;
      if (keeps_if_read_back(system, client, is_http)) return true;
      if (long_wait == Duration()) continue;
      cluster_->wait(std::exchange(long_wait, {}));
      if (keeps_if_read_back(system, client, is_http)) return true;
    }
    return false;
  }
  bool keeps_if_read_back(const System& system, JsonValue& client, bool is_http) {
    for (const System::Node& node : system.nodes)
      if (reads_back(node, client)) {
        if (is_http) add_statuses(system, node, std::get<JsonObject>(client.held));
        found_.client = client;
        return true;
      }
    return false;
  }

  // Negative if no write is confirmed. The timeout grows with the time that has passed, so the
  // result is about equally precise for fast and for slow systems.
  std::int64_t ms_until_write(const System& system) {
    constexpr Duration kFirstTimeout = milliseconds(20);
    constexpr std::int64_t kTimeoutDivisor = 8;
    const Time start = cluster_->now();
    for (Duration past; past < kLongestStart; past = cluster_->now() - start) {
      cluster_->timeout = kFirstTimeout + microseconds(past.us() / kTimeoutDivisor);
      if (confirms_write(system)) return (cluster_->now() - start).us() / 1000;
      cluster_->wait(cluster_->timeout);
    }
    return -1;
  }

  void watch_writes(const System& system) try {
    using enum Survey::Storage;
    cluster_->wait(kSettling);
    cluster_->moments.clear();
    if (ms_until_write(system) < 0) return;
    const bool is_synced = cluster_->moments.contains(Moment::sync);
    cluster_->wait(kSettling);
    found_.data_file = cluster_->open_data_file();
    found_.storage = is_synced                                    ? synced
                     : cluster_->moments.contains(Moment::append) ? unsynced
                     : found_.data_file.empty()                   ? memory
                                                                  : buffered;
    // Each node is killed in turn, so one of the kills hits the leader.
    for (const NodeId node : EachOf{system.asked_role().founders}) {
      revive();
      has_revived_ = false;
      const std::size_t earlier_lines = cluster_->lines.size();
      cluster_->kill(node.value());
      std::int64_t ms = ms_until_write(system);
      if (has_revived_ && ms > 0) ms = 0;  // another node has exited, so that was no failover
      if (ms > found_.failover_ms)
        found_.failover_lines = telling_lines(std::span(cluster_->lines).subspan(earlier_lines));
      found_.failover_ms = ms < 0 ? ms : std::max(ms, found_.failover_ms);
      if (ms < 0) break;
      cluster_->start(node.value());
      cluster_->wait(milliseconds(found_.ready_ms) + kSettling);
    }
    found_.leads = propose_leads(cluster_->lines);
  } catch (const CannotRun&) {
    found_.failover_ms = -1;  // as when a node spins without its peer, which a sweep will show
  }

  const JsonObject& keys_;
  const std::string& folder_;
  const System bare_;  // for make(), that of bare_system()
  const bool is_for_one_host_;
  Survey::Port port_;                          // the port at which clients are tried
  std::map<Party, std::string> last_answers_;  // to a write, by the node that was asked
  CalmCluster* cluster_ = nullptr;
  Time started_at_;  // of the cluster at which clients are tried
  Survey found_;
  std::string value_;  // of the last write
  HttpResponse last_write_;
  int writes_ = 0;
  bool has_revived_ = false;
};

}  // namespace

Survey survey(const JsonObject& keys, const std::string& folder, bool is_for_one_host) {
  return Surveyor(keys, folder, bare_system(keys, folder, is_for_one_host), is_for_one_host).make();
}

Survey measure(const JsonObject& keys, const std::string& name, const std::string& folder) {
  JsonObject cold = keys;
  std::erase_if(cold, [](const JsonMember& one) { return one.key == "warm_up_ms"; });
  System system = read_system(cold, name, folder);
  if (!system.has_client() || !system.has_registers())
    throw BadInput(name + R"(: only a system with a "client" of registers can be measured)");
  return Surveyor(cold, folder, std::move(system), /*is_for_one_host=*/false).measure();
}

std::int64_t find_start_apart_ms(const JsonObject& keys, const std::string& folder) {
  std::int64_t seconds = 0;
  CalmCluster::with(bare_system(keys, folder, /*is_for_one_host=*/true), [&](CalmCluster& cluster) {
    cluster.wait(kLongestStart,
                 [&] { return cluster.exits.contains(1) || !bound_sockets(cluster, 1).empty(); });
    seconds = (cluster.now() + kSettling).us() / 1'000'000;
  });
  return seconds * 1000;
}

}  // namespace quorate::sim::program
