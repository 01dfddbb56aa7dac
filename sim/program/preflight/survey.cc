#include "sim/program/preflight/survey.h"

#include <algorithm>
#include <map>
#include <utility>

#include "core/base/bad_input.h"
#include "core/wire/resp.h"
#include "reports/text/differences_text.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/clients/http_interpreter.h"
#include "sim/program/preflight/build_advice.h"
#include "sim/program/preflight/node_answers.h"
#include "sim/program/preflight/node_keys.h"
#include "sim/program/system/date.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

constexpr Duration kLongestStart = milliseconds(60'000);
constexpr Duration kSettling = milliseconds(5000);         // for further ports, and for an election
constexpr Duration kTimeToReplicate = milliseconds(200);   // between a write and its read
constexpr Duration kTimeForRoutes = milliseconds(20'000);  // of one port
constexpr Duration kTimeToAnswer = milliseconds(2000);
constexpr Duration kFirstTimeout = milliseconds(20);  // of a write, unless writes take longer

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
  std::ranges::stable_sort(bound, {}, [](const Socket* one) { return one->local.port; });
  return bound;
}

// Returns the system with that client, and without a warm-up.
System system_with(const Survey& survey, JsonObject keys, const JsonValue& client) {
  value_for(keys, "client") = client;
  value_for(keys, "warm_up_ms") = 0;
  return read_system(keys, survey.file, survey.folder);
}

// Its machines share 127.0.0.1, unless the commands have their addresses.
System bare_system(const Survey& survey) {
  const bool has_addresses = contains_any(json_line(survey.keys), {"{address"});
  return system_with(survey, survey.keys,
                     has_addresses ? "resp://{address}:1" : "resp://127.0.0.1:1");
}

class Surveyor {
 public:
  Surveyor(Survey& survey, System system, CalmCluster& cluster, Duration timeout = kFirstTimeout)
      : survey_(survey), system_(std::move(system)), cluster_(cluster), least_timeout_(timeout) {}

  Duration least_timeout() const { return least_timeout_; }

  std::optional<Survey::Port> find_client() {
    cluster_.wait(kLongestStart,
                  [this] { return !cluster_.exits.empty() || nodes_with_ports(true) == asked_; });
    cluster_.wait(kSettling, [this] { return !cluster_.exits.empty(); });
    refuse_exits();
    const NodeSet listening =
        nodes_with_ports(true) != 0 ? nodes_with_ports(true) : nodes_with_ports(false);
    survey_.portless = listening == 0 ? 0 : asked_ & ~listening;
    if (survey_.portless != 0) return {};
    std::vector<Survey::Port> ports =
        has_server(survey_.keys) ? std::vector{given_port()} : reachable_ports();
    if (system_.nodes.size() == 1 && ports.size() > 2)
      survey_.say("This is one node, with " + places_of_first() +
                  ". If the command starts a whole cluster, give each member with --node.");
    for (Survey::Port& port : ports) {
      JsonObject keys = survey_.keys;
      if (!finds_client_at(port, keys)) continue;
      survey_.keys = std::move(keys);
      return port;
    }
    Survey::Port port =
        std::ranges::min(ports, {}, [](const Survey::Port& one) { return one.protocol.empty(); });
    if (ports.size() > 1)
      survey_.say("It has several ports: " + places_of_first() + ". The client will ask " +
                  port.servers.front() +
                  R"(. To choose another, put it into "server", )"
                  R"(remove "client", and run `init --measure`.)");
    if (port.is_for_peers)
      survey_.say("Clients will ask " + join(port.servers, ", ") +
                  ", but nodes connect there, too. If one of those is only for replication, "
                  R"(make the address for clients the only "server".)");
    const reports::Differences differences = cluster_.differences(kFirstClient);
    if (!differences.empty()) survey_.say("No usual request has written a value.");
    for (const std::string& line : reports::difference_lines(differences, /*needs_faults=*/false))
      survey_.quote(system_.all_secrets.values.hidden_in(line));
    return port;
  }

  // Returns nothing if `may_repeat`, and the start must be measured again with least_timeout().
  std::optional<std::string> measure(bool may_repeat) {
    constexpr std::uint64_t kCallsOfSlowStart = 400;  // less than Python, Node and Java make
    constexpr std::int64_t kSlowStartMs = 200;
    const Time start = cluster_.now();
    cluster_.wait(kLongestStart,
                  [this] { return !cluster_.exits.empty() || nodes_with_ports(true) != 0; });
    const std::int64_t listens_ms =
        nodes_with_ports(true) != 0 ? (cluster_.now() - start).us() / 1000 : 0;
    const std::uint64_t calls = cluster_.calls() / system_.nodes.size();
    refuse_exits();
    const std::int64_t write_ms = ms_until_write();
    refuse_exits();
    if (write_ms < 0) give_up(kFirstClient, why_no_write());
    if (raises_timeout() && may_repeat) return {};
    survey_.say("A write was confirmed, and read back.");
    ready_ms_ = listens_ms + write_ms;
    if (ready_ms_ >= kSlowStartMs || calls >= kCallsOfSlowStart) {
      JsonValue& warm_up = value_for(survey_.keys, "warm_up_ms");  // the user may want a longer one
      warm_up = std::max(warm_up.number() != nullptr ? warm_up.number()->as_int64().value_or(0) : 0,
                         (ready_ms_ * 3 / 2 / 1000 + 1) * 1000);
      survey_.say("It is ready after " + std::to_string(ready_ms_) + " simulated ms and " +
                  reports::grouped(calls) + " system calls, so most runs begin after a warm-up.");
    }
    std::string choices;
    try {
      choices = compare_nodes();
      watch_storage();
      measure_failover();
    } catch (const CannotRun&) {  // as when a node spins without its peer, which a sweep will show
    }
    add_leader();
    propose_log_lines();
    return choices;
  }

 private:
  // ---- ports

  std::vector<const Socket*> ports_of(NodeId node, bool of_tcp) const {
    std::vector<const Socket*> all = bound_sockets(cluster_, node.value());
    std::erase_if(all, [&](const Socket* one) {
      return one->is_unix || one->is_stream != of_tcp || one->local.versions == IpVersions::six;
    });
    return all;
  }
  NodeSet nodes_with_ports(bool of_tcp) const {
    NodeSet nodes = 0;
    for (const NodeId node : EachOf{asked_})
      nodes |= ports_of(node, of_tcp).empty() ? 0 : bit(node);
    return nodes;
  }
  std::string places_of_first() const {
    std::vector<std::string> places;
    for (const Socket* one : bound_sockets(cluster_, first_))
      places.push_back(shown(to_text(one->local), 100));
    return places.empty() ? "no port" : join(places, ", ");
  }

  [[noreturn]] void give_up(Party machine, const std::string& problem,
                            const std::string& hint = {}) const {
    const std::string message = cluster_.explained(machine, problem) + hint;
    if (reports::lacks_group_traffic(cluster_.differences(machine))) throw CannotRun(message);
    throw BadInput(message);
  }

  void refuse_exits() const {
    for (const auto& [node, words] : cluster_.exits)
      give_up(node, "a server must keep running, but " + words, hint_on_date(system_));
  }

  // Matches a port of the first node with one of each other node: the same port, or else the one
  // with the same rank among as many ports, or else the nearest.
  std::optional<Survey::Port> port_like(const std::vector<const Socket*>& models,
                                        std::size_t rank) const {
    const Socket& model = *models[rank];
    std::vector<const Socket*> all;
    std::set<std::uint16_t> numbers;
    for (const NodeId node : EachOf{asked_}) {
      const std::vector<const Socket*> own = ports_of(node, model.is_stream);
      if (own.empty()) return {};
      const Socket* const nearest = std::ranges::min(
          own, {}, [&](const Socket* one) { return std::abs(one->local.port - model.local.port); });
      const bool goes_by_rank =
          nearest->local.port != model.local.port && own.size() == models.size();
      numbers.insert(all.emplace_back(goes_by_rank ? own[rank] : nearest)->local.port);
    }
    Survey::Port port{{}, model.is_stream};
    for (const Socket* one : all) {
      // Some servers, such as Redis, trust only clients that come from 127.0.0.1.
      const bool is_local = system_.shares_localhost && numbers.size() == all.size() &&
                            (one->local.ip == Ip::localhost || one->local.ip == Ip::any);
      if (!is_local && one->local.ip != Ip::any && one->local.ip != address_of(one->machine))
        return {};
      port.servers.push_back((is_local ? "127.0.0.1:" : "{address}:") +
                             std::to_string(one->local.port));
      for (const Socket* other : cluster_.sockets_of(one->machine))
        if (numbers.contains(other->remote.port) && other->remote_machine != other->machine)
          port.is_for_peers = true;
    }
    return port;
  }

  static bool has_server(JsonObject keys) {
    return find(keys_of_servers(keys), "server") != nullptr;
  }

  Survey::Port given_port() const {
    const System given = system_with(survey_, survey_.keys, "resp://{server}");
    Survey::Port port{{}, /*is_tcp=*/false};
    for (const NodeId node : EachOf{asked_}) {
      const Endpoint& server = given.nodes[node.value() - 1].server;
      port.servers.push_back(server.ip == address_of(node.value())
                                 ? "{address}:" + std::to_string(server.port)
                                 : to_text(server));
      for (const Socket* const one : ports_of(node, /*of_tcp=*/true))
        port.is_tcp = port.is_tcp || one->local.port == server.port;
    }
    return port;
  }

  // Those that are most likely meant for clients come first.
  std::vector<Survey::Port> reachable_ports() const {
    std::vector<Survey::Port> ports;
    for (const bool of_tcp : {true, false}) {
      const std::vector<const Socket*> models = ports_of(NodeId(first_), of_tcp);
      for (std::size_t rank = 0; rank < models.size(); ++rank)
        if (const std::optional<Survey::Port> port = port_like(models, rank))
          ports.push_back(*port);
    }
    if (ports.empty())
      throw BadInput(cluster_.explained(
          first_,
          "it listens on " + places_of_first() +
              ", but clients run on other machines: let it listen on 0.0.0.0 or {address}"));
    std::ranges::stable_sort(ports, {}, [](const Survey::Port& port) {
      return std::pair(!port.is_tcp, port.is_for_peers);
    });
    return ports;
  }

  // ---- requests

  // A server may end at a request in a protocol that it does not know.
  void revive() {
    if (!cluster_.revive()) return;
    has_revived_ = true;
    cluster_.wait(milliseconds(ready_ms_) + kSettling);
  }
  static bool is_resp(std::string_view bytes) {
    RespReply reply;
    return scan_reply(as_bytes(bytes), reply).status == RespStatus::whole;
  }
  std::string ask_resp(const Endpoint& server, const Words& words) {
    std::string request = '*' + std::to_string(words.size()) + "\r\n";
    for (const std::string_view word : words)
      request += '$' + std::to_string(word.size()) + "\r\n" + std::string(word) + "\r\n";
    return cluster_.ask(server, request, is_resp);
  }
  HttpResponse ask_http(HttpRequest request, bool is_write = false, std::string_view key = "k1") {
    for (int redirects = 0;; ++redirects) {
      HttpResponse response;
      const auto is_whole = [&](std::string_view in) { return response.read(in, false); };
      if (!response.read(cluster_.ask(request.server, request.bytes(key, value_), is_whole), true))
        return {};
      const std::optional<HttpRequest> next =
          response.redirect_of(request, is_write, system_.client_hosts);
      if (!next || redirects == kMostRedirects) return response;
      request = *next;
    }
  }

  // Writes `value_` to the key, or reads it, with the system's client.
  Reply ask(NodeId id, bool is_write, const std::string& key = "k1") {
    revive();
    const System::Node& node = system_.nodes[id.value() - 1];
    if (system_.speaks_http()) {
      const HttpResponse response =
          ask_http(is_write ? node.http_write : node.http_read, is_write, key);
      if (response.status == 0) return {Reply::Kind::unknown};
      Reply reply = HttpInterpreter(system_.http_client()).meaning_of(response, is_write, key);
      if (!reply.ambiguity.empty()) reply.kind = Reply::Kind::ok;  // only the read will tell
      return reply;
    }
    std::string line =
        system_.speaks_resp()
            ? ask_resp(node.server, is_write ? Words{"SET", key, value_} : Words{"GET", key})
            : cluster_.ask_client(id.value(),
                                  is_write ? "write " + key + ' ' + value_ : "read " + key);
    line.erase(line.find_last_not_of(" \r\n") + 1);
    if (line == "ok" || line == "$-1") return {.literal = line};
    return {
        .kind = starts_with_any(line, {"ok", "+", "$"}) ? Reply::Kind::ok : Reply::Kind::unknown,
        .text = line.substr(line.find_last_of("+ \n") + 1),
        .literal = line};
  }

  // While a client is guessed, adds the key `value` to it if it needs that.
  bool has_value(const Reply& read) try {
    if (read.kind != Reply::Kind::ok || !read.text) return false;
    // A write that has timed out may take effect after the confirmed one, and a confirmed one late.
    if (const auto earlier = confirmations_.find(*read.text); earlier != confirmations_.end()) {
      confirmed_at_ = std::min(confirmed_at_, earlier->second);
      return true;
    }
    if (read.text == value_) return true;
    if (guess_ == nullptr) return false;
    const std::optional<std::string> path = path_to(value_, parse_json(*read.text, "the answer"));
    if (path) guess_->push_back({"value", path->empty() ? "/" : *path});
    return path.has_value();
  } catch (const ScenarioError&) {
    return false;
  }

  // A server may apply a write long after confirming it. That wait is not repeated if it is in
  // vain.
  bool reads_back(NodeId writer) {
    cluster_.timeout = kTimeToAnswer;
    for (const Duration pause : {Duration(), patience_}) {
      cluster_.wait(pause);
      for (const NodeId node : EachOf{pause == Duration() ? bit(writer) : asked_}) {
        const Reply read = ask(reader_ = node, /*is_write=*/false);
        if (has_value(read)) return true;
        if (pause == Duration()) last_answers_[writer] += ", but a read then gets: " + read.literal;
      }
    }
    patience_ = kTimeToReplicate;
    return false;
  }

  // Writes a new value at one node after the other, until one is confirmed and read back.
  bool stores_value(Duration timeout) {
    for (const NodeId node : EachOf{asked_}) {
      value_ = 'v' + std::to_string(++writes_);
      cluster_.timeout = timeout;
      cluster_.moments.clear();
      const Reply write = ask(node, /*is_write=*/true);
      last_answers_[node] = write.literal.empty() ? "no answer" : write.literal;
      confirmed_at_ = cluster_.now();
      if (guess_ == nullptr && (write.kind == Reply::Kind::ok || write.literal.empty()))
        confirmations_[value_] = write.kind == Reply::Kind::ok ? confirmed_at_ : Time::never();
      was_synced_ = cluster_.moments.contains(Moment::sync);
      const bool is_ambiguous = guess_ != nullptr && write.ambiguous_status != 0;
      if ((write.kind != Reply::Kind::ok && !is_ambiguous) || !reads_back(node)) continue;
      if (is_ambiguous) guess_->push_back({"confirmed", std::vector{write.ambiguous_status}});
      writer_ = node;
      return true;
    }
    return false;
  }

  // Negative if no write is read back. The timeout grows with the time that has passed, so the
  // result is about equally precise for fast and for slow systems.
  std::int64_t ms_until_write() {
    constexpr std::int64_t kTimeoutDivisor = 8;
    confirmations_.clear();
    const Time start = cluster_.now();
    for (Duration past; past < kLongestStart; past = cluster_.now() - start) {
      const Duration growth = microseconds(past.us() / kTimeoutDivisor);
      if (stores_value(least_timeout_ + growth)) return (confirmed_at_ - start).us() / 1000;
      cluster_.wait(kFirstTimeout + growth);
    }
    return -1;
  }

  // Times one more write, now that writes work. If it takes longer than the first timeout, then
  // ms_until_write() has abandoned attempts that would have succeeded, and its result is too high.
  bool raises_timeout() {
    const Time start = cluster_.now();
    cluster_.timeout = kLongestStart;
    if (ask(writer_, /*is_write=*/true).kind != Reply::Kind::ok) return false;
    const Duration took = cluster_.now() - start;
    if (took <= least_timeout_) return false;
    least_timeout_ = took + microseconds(took.us() / 4);
    return true;
  }

  // Has a line for each node, since a follower's refusal would hide that the leader is silent.
  std::string why_no_write() const {
    std::string text =
        "no write is confirmed and read back within a simulated minute. The last answers:";
    for (const auto& [node, answer] : last_answers_)
      text += "\n  " + (system_.aims_clients() ? system_.name_of(node.value()) + ": " : "") +
              shown(system_.all_secrets.values.hidden_in(answer), 300);
    return text + '\n' + system_.name_of(first_) + " listens on " + places_of_first() +
           ". To see what the nodes do, run: quorate replay calm " + survey_.file + " --trace";
  }

  // ---- the client

  std::string protocol_at(const Endpoint& server) {
    cluster_.on_error = nullptr;  // these requests provoke errors
    const std::string answer = ask_resp(server, {"SET", "k1", "v0"});
    revive();
    const bool is_http =
        !is_resp(answer) && (answer.starts_with("HTTP/") ||
                             ask_http({"GET", "", to_text(server), "/", server}).status != 0);
    revive();
    cluster_.on_error = survey_.on_error;
    return is_resp(answer) ? "RESP" : is_http ? "HTTP" : "";
  }

  // Sets the port's protocol, and the key `client`.
  bool finds_client_at(Survey::Port& port, JsonObject& keys) {
    const std::string authority = authority_for(port, keys);
    JsonValue& client = value_for(keys, "client") = "resp://" + authority;
    system_ = system_with(survey_, keys, client);
    if (port.is_tcp) port.protocol = protocol_at(system_.nodes[first_ - 1].server);
    survey_.say("It listens on " + port.servers.front() +
                (!port.protocol.empty() ? ", and speaks " + port.protocol + " there."
                 : !port.is_tcp         ? ", for UDP."
                 : port.is_for_peers    ? ", for the other nodes."
                                        : "."));
    if (port.protocol != "HTTP") return port.protocol == "RESP" && ms_until_write() >= 0;
    const Time end = cluster_.now() + kTimeForRoutes;
    const bool is_found = std::ranges::any_of(http_clients(authority), [&](const JsonValue& shape) {
      guess_ = &std::get<JsonObject>((client = shape).held);
      system_ = system_with(survey_, keys, client);
      return cluster_.now() < end && stores_value(kTimeToAnswer);
    });
    if (is_found) add_missing_status();
    guess_ = nullptr;
    return is_found;
  }

  // A wrong `missing` would turn each error into a stale read, so only the user may declare a
  // server error, or a status that a written key gets as well.
  void add_missing_status() {
    const HttpResponse absent = ask_http(system_.nodes[reader_.value() - 1].http_read, false, "k2");
    if (HttpInterpreter(system_.http_client()).meaning_of(absent, false, "k2").kind ==
        Reply::Kind::ok)
      return;
    cluster_.wait(kSettling);  // until the write has reached each replica
    bool is_clear = absent.status / 100 == 4;
    for (const NodeId node : EachOf{asked_}) {
      const HttpResponse present = ask_http(system_.nodes[node.value() - 1].http_read);
      is_clear = is_clear && present.status != absent.status;
      if (present.status == absent.status && present.body == absent.body)
        return survey_.say("A key without a value gets status " + std::to_string(absent.status) +
                           ", but " + system_.name_of(node.value()) +
                           " gives the same answer for a key that has one. Before a sweep, let the "
                           "server tell them apart, as with status 404.");
    }
    if (is_clear) return guess_->push_back({"missing", std::vector{absent.status}});
    const std::string body(trimmed(absent.body.substr(0, absent.body.find('\n'))));
    survey_.say(
        "A read of a key without a value looks like an error. Before a sweep, give the client "
        R"("missing": [)" +
        std::to_string(absent.status) +
        R"(], and in "missing_body" some words that only this answer has. It was: )" +
        in_quotes(system_.all_secrets.values.hidden_in(body)) + '.');
  }

  // ---- measurements

  // Shows what the nodes answer. Returns choices_in() that.
  std::string compare_nodes() {
    cluster_.wait(kSettling);
    if (ms_until_write() < 0) return {};
    cluster_.wait(kSettling);
    std::vector<NodeAnswers> all;
    for (const NodeId node : EachOf{asked_}) {
      const Endpoint& server = system_.nodes[node.value() - 1].server;
      const bool is_same = !system_.aims_clients() ||
                           (server.is_set() && server == system_.nodes[first_ - 1].server);
      if (all.empty() || !is_same)
        all.push_back({node, {}, ask(node, false), ask(node, false, "k2")});
    }
    for (NodeAnswers& one : all)
      one.write = ask(one.node, true, 'k' + std::to_string(2 + one.node.value()));
    for (const std::string& line : split_lines(table_of(system_, all))) survey_.quote(line);
    return choices_in(system_, all);
  }

  void watch_storage() {
    cluster_.wait(kSettling);
    if (ms_until_write() < 0) return;
    cluster_.wait(kSettling);
    if (const std::string note = cluster_.leftovers(); !note.empty())
      survey_.say("Note that " + note + '.');
    const bool is_written = was_synced_ || cluster_.moments.contains(Moment::append);
    const Offers& offers = system_.asked_role().offers;
    const std::string file = cluster_.open_data_file();
    if (!offers.has_fault(FaultKind::crash)) {
      if (is_written)
        survey_.say(R"(It writes to its disk, but "without" disables crashes. Is that intended?)");
    } else if (!is_written) {
      survey_.say(
          (file.empty()
               ? "It wrote nothing to its disk for that write"
               : "It holds " + shown(file, 100) + " open, but that write did not reach it") +
          R"(, so a crash may lose the write. If that is intended, add "without": "crash".)");
    } else if (!was_synced_ && offers.has_power_losses) {
      survey_.say(
          "It confirmed that write before any sync, so a power loss may lose it. If "
          R"(that is intended, add "without": "power_loss".)");
    }
  }

  void note_leader() {
    if (const NodeId leader = cluster_.guess.leader(); !leader.is_none())
      leaders_.push_back({cluster_.lines.size(), leader.value()});
  }

  struct Outage {
    std::int64_t ms = -1;         // until a write; negative if none works
    bool is_too_high = false;     // see raises_timeout()
    std::vector<NodeLine> lines;  // of the other nodes
  };

  // Kills the nodes, waits for a write, and starts them again if there is one. With
  // `restarts_others`, a write must also work after the others have restarted without them.
  Outage outage_of(NodeSet nodes, bool restarts_others = false) {
    revive();
    has_revived_ = false;
    const std::size_t earlier_lines = cluster_.lines.size();
    for (const NodeId node : EachOf{nodes}) cluster_.kill(node.value());
    Outage outage{.ms = ms_until_write(), .lines = {}};
    if (outage.ms < 0) return outage;
    outage.lines = telling_lines(std::span(cluster_.lines).subspan(earlier_lines));
    cluster_.guess.confirmed_write(writer_, cluster_.now());
    note_leader();
    outage.is_too_high = raises_timeout();
    if (restarts_others) {
      for (const NodeId node : EachOf{asked_ & ~nodes}) cluster_.kill(node.value());
      for (const NodeId node : EachOf{asked_ & ~nodes}) cluster_.start(node.value());
      if (ms_until_write() < 0) return {};
    }
    for (const NodeId node : EachOf{nodes}) cluster_.start(node.value());
    cluster_.wait(milliseconds(ready_ms_) + kSettling);
    note_leader();
    return outage;
  }

  // Each node is killed in turn, so one of the kills hits the leader. Writes may take longer while
  // a node is down, as with a client that waits for it; then the kills begin again, once.
  void measure_failover(bool may_repeat = true) {
    constexpr std::int64_t kLeastMs = 100, kMostMs = 60'000;
    if (count_of(asked_) == 1) return;
    cluster_.on_error = nullptr;
    note_leader();
    Outage longest;
    bool have_others_exited = false;
    for (const NodeId node : EachOf{asked_}) {
      survey_.say("Killing " + system_.name_of(node.value()) + ", to measure a failover.");
      Outage outage = outage_of(bit(node));
      if (outage.ms < 0)
        return survey_.say("No write works without " + system_.name_of(node.value()) + '.');
      if (outage.is_too_high && outage.ms >= kLeastMs && may_repeat) return measure_failover(false);
      have_others_exited = have_others_exited || has_revived_;  // then that was no failover
      if (outage.ms > longest.ms && !has_revived_) longest = std::move(outage);
    }
    if (longest.ms >= kLeastMs) {
      value_for(survey_.keys, "failover_ms") = std::min((longest.ms + 99) / 100 * 100, kMostMs);
      survey_.say("With one node killed, a write took up to " + std::to_string(longest.ms) +
                  " ms." + (longest.lines.empty() ? "" : " Meanwhile the others printed:"));
      for (const auto& [node, line] : longest.lines)
        survey_.quote(system_.name_of(node) + "  " + line);
    }
    survey_.serves_without_minority = !have_others_exited && serves_without_minorities();
  }

  // Kills each minority, since shards may depend on one. A sweep also restarts the others
  // meanwhile, which some sound stores do not survive, since they wait for all peers at their
  // start.
  bool serves_without_minorities() {
    constexpr std::uint32_t kMostNodes = 7;  // they have 35 minorities
    const std::uint32_t size = count_of(asked_), minority = (size - 1) / 2;
    if (minority == 0 || size > kMostNodes || system_.has_roles ||
        !system_.asked_role().offers.has_fault(FaultKind::crash))
      return false;
    for (NodeSet nodes = 0; nodes < asked_; ++nodes) {
      if ((nodes & ~asked_) != 0 || count_of(nodes) != minority) continue;
      std::vector<std::string> names;
      for (const NodeId node : EachOf{nodes}) names.push_back(system_.name_of(node.value()));
      survey_.say("Killing " + join(names, " and ") + ", and restarting the others.");
      if (outage_of(nodes, /*restarts_others=*/true).ms >= 0 && !has_revived_) continue;
      survey_.say("The others do not go on, so they get no promise `serves_without_minority`.");
      return false;
    }
    return true;
  }

  void add_leader() const {
    if (system_.settings_of(NodeId(first_)).announces_lead()) return;
    const std::string pattern = propose_leader(cluster_.lines, leaders_);
    if (pattern.empty()) return;
    keys_of_servers(survey_.keys).push_back({"leader", pattern});
    survey_.say("Each new leader printed a line with " + in_quotes(pattern) +
                ", so the key `leader` aims faults by it.");
  }

  void propose_log_lines() const {
    if (count_of(asked_) == 1) return;
    JsonObject patterns;
    if (const std::string leads = propose_leads(cluster_.lines);
        !leads.empty() && !system_.has_log_lines(LogKind::leads)) {
      survey_.say(
          "If only a node that has itself become leader prints such a line, add `leads`. "
          "quorate then checks that no term has two leaders.");
      patterns.push_back({"leads", leads});
    }
    if (const std::string applied = propose_applied(cluster_.lines);
        !applied.empty() && !system_.has_log_lines(LogKind::applied)) {
      survey_.say(
          "If a node prints such a line for each committed entry, add `applied`. "
          "quorate then checks that every member catches up.");
      if (!applied.contains("{entry}"))
        survey_.say("To compare the entries, too, mark their place in that pattern with {entry}.");
      patterns.push_back({"applied", applied});
    }
    if (!patterns.empty()) survey_.quote(R"("log_lines": )" + json_line(patterns));
  }

  Survey& survey_;
  System system_;  // with the client that is being tried
  CalmCluster& cluster_;
  Duration least_timeout_;  // of a write
  const NodeSet asked_ = system_.asked_role().founders;
  const Party first_ = first_of(asked_).value();
  JsonObject* guess_ = nullptr;  // the HTTP client that is being tried, unless it is the user's
  std::map<NodeId, std::string> last_answers_;  // to a write, by the node that was asked
  Duration patience_ = kSettling;               // see reads_back()
  // The writes of ms_until_write(), by their values. Time::never() if one had no answer.
  std::map<std::string, Time> confirmations_;
  std::int64_t ready_ms_ = 0;
  bool has_revived_ = false;
  std::vector<SeenLeader> leaders_;
  int writes_ = 0;
  // The last write: its value, its confirmation, and the nodes that have taken and returned it.
  std::string value_;
  Time confirmed_at_;
  bool was_synced_ = false;
  NodeId writer_, reader_;
};

}  // namespace

std::string authority_for(const Survey::Port& port, JsonObject& keys) {
  if (find(keys_of_servers(keys), "server") != nullptr) return "{server}";
  if (std::ranges::count(port.servers, port.servers.front()) == std::ssize(port.servers))
    return port.servers.front();
  set_for_nodes(keys_of_servers(keys), "server", port.servers);
  return "{server}";
}

std::int64_t Survey::find_start_apart_ms() const {
  std::int64_t seconds = 0;
  CalmCluster::with(bare_system(*this), {}, [&](CalmCluster& cluster) {
    cluster.wait(kLongestStart,
                 [&] { return cluster.exits.contains(1) || !bound_sockets(cluster, 1).empty(); });
    seconds = (cluster.now() + kSettling).us() / 1'000'000;
  });
  return seconds * 1000;
}

std::optional<Survey::Port> Survey::find_client() {
  const System system = bare_system(*this);
  for (const std::string& hint : system.hints) say(hint);
  say("Starting " + reports::counted(system.nodes.size(), "node") + " in the simulator" +
      (system.start_apart_ms > 0 ? ", one after the other." : "."));
  std::optional<Port> port;
  CalmCluster::with(system, on_error, [&](CalmCluster& cluster) {
    port = Surveyor(*this, system, cluster).find_client();
  });
  return port;
}

std::string Survey::measure() {
  const System system = system_with(*this, keys, *find(keys, "client"));
  if (!system.has_registers())
    throw BadInput(file + R"(: only a system with a "client" of registers can be measured)");
  if (const std::string advice = advice_on_build(system); !advice.empty()) say(advice);
  say("Measuring the start, with the client.");
  std::optional<std::string> choices;
  for (Duration timeout = kFirstTimeout; !choices;)
    CalmCluster::with(system, on_error, [&](CalmCluster& cluster) {
      Surveyor surveyor(*this, system, cluster, timeout);
      choices = surveyor.measure(/*may_repeat=*/timeout == kFirstTimeout);
      timeout = surveyor.least_timeout();
    });
  return *choices;
}

}  // namespace quorate::sim::program
