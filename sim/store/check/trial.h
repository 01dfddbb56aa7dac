// For tests of the checks: a world in which the test scripts every event.
//
// No node runs unless the test starts it. The test supplies disk writes, messages, decisions,
// requests and answers, and the checker receives them as in a simulated run:
//   Trial().ask(1).all_hold(1).tell("+OK").verdict() == ""
//   Trial(elected(3)).hold(1, "a@1").hold(2, "a@1").cut_log(2, 0).verdict() != ""
#pragma once

#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "core/log/record_codec.h"
#include "core/wire/frame.h"
#include "sim/store/check/store_checker.h"
#include "sim/store/nodes/live_world.h"

namespace quorate::sim {

inline constexpr NodeId kFirst{2}, kSecond{3};  // followers of kLeader

struct TrialCluster {
  Features kind = kFixedLeader;
  std::uint32_t members = 3;
  QuorumRule rule = QuorumRule::followers_majority;
  bool hides_damage = false;
};
inline TrialCluster elected(std::uint32_t members = 3) { return {kElectedLeader, members}; }

// The content of a record. By default LSN n is the nth request of client 0: SET k v<n>.
struct What {
  std::string key = "k";
  std::string value = "";  // "": v and the LSN
  std::uint64_t generation = 1;
  Op op = Op::set;
  std::uint64_t sequence = 0;  // the request's sequence number; 0: use the LSN
};

// The reply to a get ("": there is no such key), and to a del or cas.
inline RespReply value_reply(std::string_view value) {
  return {value.empty() ? RespKind::nil : RespKind::bulk, value};
}
inline RespReply count_reply(bool changed) { return {RespKind::integer, {}, changed ? 1 : 0}; }

class Trial : public StoreWorld {
 public:
  static constexpr Duration kTimeout = milliseconds(300);
  static constexpr std::uint64_t kRequestBytes = 100;  // the size of every request

  struct Who : NodeId {  // a node, or its number
    Who(NodeId node) : NodeId(node) {}
    Who(std::uint32_t number) : NodeId(number) {}
  };

  explicit Trial(const TrialCluster& cluster = {}, const Rules& rules = sound_rules()) {
    LiveSettings settings = calm_settings(cluster.members - 1);
    settings.node.quorum = cluster.rule;
    settings.node.write_timeout = kTimeout;
    settings.hides_damage = cluster.hides_damage;
    if (cluster.kind != kFixedLeader) settings.node.profile = Profile::replicated_log;
    reset(settings, rules, checker, 2);
    checker.begin(world, servers, 2, 8);
  }

  // ---- disks

  static Bytes record(std::uint64_t lsn, const What& what) {
    const std::string value =
        what.value.empty() && what.op != Op::del ? "v" + std::to_string(lsn) : what.value;
    return encoded({Generation(what.generation), Lsn(lsn), ClientId(socket_of(0).value()),
                    what.sequence == 0 ? lsn : what.sequence, what.op, what.key, value});
  }
  // Encodes a record from a short form. "a@1": k = a, in generation 1. "a@1/2.7": the same, as
  // write 7 of session 2. "+@2": the first entry of the leader of generation 2.
  static Bytes record_of(std::uint64_t lsn, const std::string& word) {
    const auto after = [&word](char mark) {
      const std::size_t found = word.find(mark);
      return found == std::string::npos ? 0 : std::stoull(word.substr(found + 1));
    };
    const bool first = word[0] == '+';
    return encoded({Generation(after('@')), Lsn(lsn), ClientId(after('/')), after('.'),
                    first ? Op::noop : Op::set, first ? "" : "k",
                    first ? "" : word.substr(0, word.find('@'))});
  }
  Trial& append(Who node, const Bytes& bytes) {
    append_bytes(files_[node], bytes);
    world.disk(node).file = files_[node];
    checker.appended(node, bytes);
    return *this;
  }
  Trial& write(Who node, std::uint64_t lsn, const What& what = {}) {
    return append(node, record(lsn, what));
  }
  // Appends a record for each word, as in "a@1 b@1".
  Trial& write(Who node, const std::string& words) {
    std::istringstream in(words);
    for (std::string word; in >> word;) append(node, record_of(log(node).last().value() + 1, word));
    return *this;
  }
  Trial& sync(Who node) {
    const ByteCount size(file_size(node));
    servers.folder(node).store_mark(
        {size, {}, log(node).generation(), votes_[node], size, {}, log(node).covered_below(size)});
    checker.durable(node, size);
    return *this;
  }
  Trial& hold(Who node, std::uint64_t lsn, const What& what = {}) {
    return write(node, lsn, what).sync(node);
  }
  Trial& hold(Who node, const std::string& words) { return write(node, words).sync(node); }
  Trial& all_hold(std::uint64_t lsn, const What& what = {}) {
    for (const NodeId node : evidence().nodes) hold(node, lsn, what);
    return *this;
  }
  Trial& all_hold(const std::string& words) {
    for (const NodeId node : evidence().nodes) hold(node, words);
    return *this;
  }
  // The node enters the generation and votes for node `vote` (0: for nobody), without a sync.
  Trial& enter(Who node, std::uint64_t generation, std::uint32_t vote = 0) {
    votes_[node] = NodeId(vote);
    return append(node, encoded({Generation(generation),
                                 log(node).last(),
                                 ClientId(file_size(node)),
                                 vote,
                                 Op::generation,
                                 {},
                                 {}}));
  }
  Trial& all_enter(std::uint64_t generation, std::uint32_t vote = 0) {
    for (const NodeId node : evidence().nodes) enter(node, generation, vote).sync(node);
    return *this;
  }
  // The node appends a cut record, which removes all records after `keep`.
  Trial& cut_log(Who node, std::uint64_t keep) {
    return append(node, encoded({log(node).generation(), Lsn(keep), ClientId(file_size(node)),
                                 log(node).record(Lsn(keep)).generation.value(), Op::cut, "", ""}));
  }
  Trial& cut_file(Who node, std::size_t bytes) {
    files_[node].resize(bytes);
    world.disk(node).file = files_[node];
    checker.cut(node, ByteCount(bytes));
    return *this;
  }
  // The node loses power and its unsynced bytes, and starts again.
  Trial& crash(Who node) { return crash_with(node, log(node).durable_bytes().value()); }
  Trial& crash_with(Who node, std::size_t bytes_left) {
    files_[node].resize(bytes_left);
    world.disk(node).file = files_[node];
    checker.crashed(node, files_[node], ByteCount(bytes_left));
    checker.started(node);
    return *this;
  }
  Trial& flip(Who node, std::size_t byte) {
    files_[node][byte] ^= 1;
    world.disk(node).file = files_[node];
    checker.damaged(node, files_[node]);
    return *this;
  }
  // Flips a bit, and the node truncates its file at the break.
  Trial& damage(Who node, std::size_t byte) {
    checker.halted(node);
    SyncMark mark = servers.folder(node).mark();
    mark.start = {};
    mark.offset = flip(node, byte).log(node).first_break({});
    mark.loss = {TailLoss::certain};
    mark.covered_below = log(node).covered_below(mark.offset);
    servers.folder(node).store_mark(mark);
    cut_file(node, mark.offset.value());
    checker.started(node);
    checker.durable(node, mark.offset);
    return *this;
  }
  // The node comes back with an empty disk.
  Trial& wipe(Who node) {
    crash(node);
    files_[node].clear();
    world.disk(node).file.clear();
    servers.folder(node).wipe(/*rejoins=*/false);
    checker.damaged(node, files_[node]);
    return *this;
  }
  std::size_t file_size(Who node) const { return files_[node].size(); }

  // ---- the nodes' messages and decisions

  Trial& say(Who from, Who to, std::uint64_t generation, const MessageBody& body,
             const Bytes& records = {}) {
    Bytes frame;
    encode_frame({from, Generation(generation), body}, records, frame);
    checker.said(from, to, tap_frame(frame));
    return *this;
  }
  Trial& would_vote(Who voter, Who candidate, std::uint64_t proposed) {
    return say(voter, candidate, proposed - 1, Vote{Generation(proposed), {}, {}, true, true});
  }
  Trial& ask_votes(Who candidate, Who peer, std::uint64_t generation) {
    return say(candidate, peer, generation, VoteRequest{Generation(generation), {}, {}, false});
  }
  Trial& vote(Who voter, Who candidate, std::uint64_t generation) {
    return say(voter, candidate, generation, Vote{Generation(generation), {}, {}, false, true});
  }
  Trial& ack(Who node, Who leader, std::uint64_t generation, std::uint64_t lsn,
             AckStatus status = AckStatus::success) {
    return say(node, leader, generation, Ack{Lsn(lsn), status});
  }
  Trial& ack(Who node, std::uint64_t lsn, AckStatus status = AckStatus::success) {
    return ack(node, kLeader, 1, lsn, status);
  }
  Trial& confirm(Who leader, Who peer, std::uint64_t generation, std::uint64_t mark = 0) {
    return say(leader, peer, generation, Confirm{1, Lsn(mark)});
  }
  Trial& ship(Who leader, Who peer, std::uint64_t generation, std::uint64_t mark = 0) {
    Ship head;
    head.high_water_mark = Lsn(mark);
    return say(leader, peer, generation, head);
  }
  Trial& ship(Who follower, std::uint64_t lsn) {
    Ship head;
    head.prev_lsn = Lsn(lsn - 1);
    head.records = 1;
    return say(kLeader, follower, 1, head, record(lsn, {}));
  }
  Trial& decide(Who node, FactKind kind, std::uint64_t lsn = 0, NodeId peer = NodeId()) {
    checker.decided(node, {{kind, peer, Lsn(lsn), 0, 0}});
    return *this;
  }
  Trial& apply(Who node, std::uint64_t lsn) { return decide(node, FactKind::applied, lsn); }
  Trial& turn(Who node) {
    checker.decided(node, {});
    return *this;
  }

  // ---- requests on the wire to node 1, of clients 0 and 1

  // Sends the client's nth request on its connection. Request 1 opens a new connection.
  Trial& send(std::uint64_t nth, OperationKind op = OperationKind::set,
              const std::string& key = "k", const std::string& value = "",
              std::uint32_t client = 0) {
    Request& request = begin({.op = op,
                              .key = key,
                              .value = value.empty() ? "v" + std::to_string(nth) : value,
                              .client = client,
                              .place = static_cast<std::uint32_t>(nth)});
    request.pipe = client;
    request.nth = nth;
    request.ends_at = nth * kRequestBytes;
    checker.sent(request);
    return *this;
  }
  // Delivers all requests up to the nth, except for the last `but` bytes.
  Trial& come(std::uint64_t nth, std::uint64_t but = 0, std::uint32_t client = 0) {
    checker.reached(kLeader, {client, client, socket_of(client), nth * kRequestBytes - but},
                    world.now());
    return *this;
  }
  Trial& ask(std::uint64_t nth, OperationKind op = OperationKind::set, const std::string& key = "k",
             const std::string& value = "", std::uint32_t client = 0) {
    return send(nth, op, key, value, client).come(nth, 0, client);
  }
  Trial& get(const std::string& key = "k", std::uint32_t client = 1) {
    return ask(1, OperationKind::get, key, "", client);
  }
  // The node answers: "+OK", ":1", "$2\r\nv1", "$-1", "-TIMEOUT".
  Trial& tell(const std::string& answer, std::uint32_t client = 0) {
    checker.answered(kLeader, client, as_bytes(answer + "\r\n"), true);
    return *this;
  }
  // The node sends these bytes of one or more answers, and then its socket is full.
  Trial& tell_part(const std::string& bytes, std::uint32_t client = 0) {
    checker.answered(kLeader, client, as_bytes(bytes), false);
    return *this;
  }
  // Ends the client's nth request, or its last one if `nth` is 0.
  Trial& end(Outcome outcome, std::uint32_t client = 0, std::uint64_t nth = 0) {
    return end(client + 1, outcome, {}, nth == 0 ? evidence().lines[client].sent : nth);
  }

  // ---- whole requests for the key k, as the clients with sessions 1 and 2 see them

  Trial& open(std::uint32_t session, OperationKind op, std::uint64_t sequence,
              const std::string& value = "", const std::string& from = "",
              std::uint32_t place = 0) {
    begin({.op = op,
           .key = "k",
           .value = value,
           .from = from,
           .session = ClientId(session),
           .sequence = sequence,
           .client = session - 1,
           .place = place});
    return *this;
  }
  Trial& end(std::uint32_t session, Outcome outcome, const RespReply& reply = {},
             std::uint64_t place = 0) {
    checker.ended(requests_.at({session - 1, place}), {outcome, reply});
    return *this;
  }
  Trial& set(std::uint32_t session, std::uint64_t sequence, const std::string& value) {
    return open(session, OperationKind::set, sequence, value);
  }
  Trial& read(std::uint32_t session, const std::string& found) {
    return open(session, OperationKind::get, 0).end(session, Outcome::ok, value_reply(found));
  }

  // ---- time

  Trial& at(Duration since_the_start) {
    world.set_alarm(Time() + since_the_start, 0);
    while (world.now() < Time() + since_the_start) world.step(checker);
    return *this;
  }

  // ---- the violation; "" if there is none

  std::string verdict() const { return violated().check; }
  std::string clause() const { return violated().clause; }
  std::string sentence() const { return violated().sentence; }
  // Ends the run, and returns the verdict. All nodes count as gone, so none has to recover.
  std::string at_the_end() {
    checker.end(~NodeSet());
    return verdict();
  }
  const StoreEvidence& evidence() const { return checker.evidence(); }
  const DiskLog& log(Who node) const { return evidence().logs[node]; }

  StoreChecker checker;

 private:
  static SocketId socket_of(std::uint32_t client) { return SocketId(100 + client); }
  static Bytes encoded(const RecordView& record) {
    Bytes bytes;
    encode_record(record, bytes);
    return bytes;
  }
  Request& begin(const Request& wanted) {
    Request& request = requests_[{wanted.client, wanted.place}] = wanted;
    request.began_at = world.now();
    request.tries = 1;
    request.node = kLeader;
    request.number = begun_++;
    checker.began(request);
    return request;
  }
  Violated violated() const { return checker.verdict().violated().value_or(Violated()); }

  PerPeer<Bytes> files_;
  PerPeer<NodeId> votes_{};
  std::map<std::pair<std::uint32_t, std::uint64_t>, Request> requests_;  // by client and place
  std::uint32_t begun_ = 0;
};

}  // namespace quorate::sim
