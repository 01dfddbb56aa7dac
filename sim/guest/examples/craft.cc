// C-Raft as a distribution ships it (libraft), in the simulator: whole clusters with slow disks,
// cut cables and power failures, and each run repeats by its seed.
//
// Here is what the library leaves to its users: a disk and a network (raft_io), and a state machine
// (raft_fsm). The test takes snapshots, changes members, transfers leadership and looks for leaks.
//
// With libraft-dev installed, `meson compile -C build example_craft` builds it. In C-Raft 0.15.0,
// `example_craft sweep short_reigns` finds a write that is confirmed while only one of three nodes
// has it, and is then lost. The fork cowsql/raft has had the fix since 0.20.0. With snapshots, the
// sweep also finds a crash when a follower is sent entries that it has compacted, and a leak when
// the library is closed while it installs a snapshot.
#include <quorate/memory.h>
#include <quorate/registers.h>
#include <quorate/test.h>

#include <cstdlib>
#include <cstring>
#include <deque>
#include <sstream>

extern "C" {
#include <raft.h>
}

using namespace quorate;

namespace {

// Zeroed, since the library stores and sends configurations with padding that it has not set.
raft_heap heap{.malloc = [](void*, std::size_t size) { return Memory::allocate_zeroed(1, size); },
               .free = [](void*, void* block) { Memory::free(block); },
               .calloc = [](void*, std::size_t count,
                            std::size_t size) { return Memory::allocate_zeroed(count, size); },
               .realloc = [](void*, void* block,
                             std::size_t size) { return Memory::reallocate(block, size); }};

// On the disk are log entries, and these, with a number in place of the term. The last two hold the
// message that would install the snapshot.
enum : unsigned short { kTerm = 100, kVote, kTruncate, kSnapshotTaken, kSnapshotInstalled };

void put(std::string& bytes, std::uint64_t number) {
  bytes.append(reinterpret_cast<const char*>(&number), sizeof(number));
}

std::uint64_t take(std::string_view& bytes) {
  std::uint64_t number = 0;
  std::memcpy(&number, bytes.data(), sizeof(number));
  bytes.remove_prefix(sizeof(number));
  return number;
}

std::string_view text_of(const raft_buffer& buffer) {
  return {static_cast<const char*>(buffer.base), buffer.len};
}

void put(std::string& bytes, const raft_entry& entry) {
  const std::uint64_t head[] = {entry.term, entry.type, entry.buf.len};
  bytes.append(reinterpret_cast<const char*>(head), sizeof(head)).append(text_of(entry.buf));
}

// Its buffer points into `bytes`.
raft_entry take_entry(std::string_view& bytes) {
  raft_entry entry{take(bytes), static_cast<unsigned short>(take(bytes))};
  entry.buf.len = take(bytes);
  entry.buf.base = const_cast<char*>(bytes.data());
  bytes.remove_prefix(entry.buf.len);
  return entry;
}

template <class T>  // for the library, which frees it
T* copy_of(const T* items, std::size_t count = 1) {
  void* const copy = raft_malloc(count * sizeof(T));
  return static_cast<T*>(count == 0 ? copy : std::memcpy(copy, items, count * sizeof(T)));
}

raft_buffer buffer_of(std::string_view text) {
  return {copy_of(text.data(), text.size()), text.size()};
}

// The library frees together what has come together: a batch.
raft_entry* entries_in(std::string_view bytes, std::size_t count) {
  if (count == 0) return nullptr;
  auto* const entries = static_cast<raft_entry*>(raft_malloc(count * sizeof(raft_entry)));
  const raft_buffer batch = buffer_of(bytes);
  bytes = text_of(batch);
  for (raft_entry& entry : std::span(entries, count)) {
    entry = take_entry(bytes);
    entry.batch = batch.base;
  }
  return entries;
}

void add_server(raft_configuration& to, raft_id id, int role) {
  raft_configuration_add(&to, id, std::to_string(id).c_str(), role);
}

// Calls visit() with each number of a message. To copy the struct whole would send pointers, and
// the same run would not repeat.
void each_number(auto& message, const auto& visit) {
  const auto all = [&visit](auto&... numbers) { (visit(numbers), ...); };
  visit(message.type);
  switch (message.type) {
    case RAFT_IO_APPEND_ENTRIES: {
      auto& of = message.append_entries;
      return all(of.term, of.prev_log_index, of.prev_log_term, of.leader_commit, of.n_entries);
    }
    case RAFT_IO_APPEND_ENTRIES_RESULT: {
      auto& of = message.append_entries_result;
      return all(of.term, of.rejected, of.last_log_index);
    }
    case RAFT_IO_REQUEST_VOTE: {
      auto& of = message.request_vote;
      return all(of.term, of.candidate_id, of.last_log_index, of.last_log_term, of.disrupt_leader,
                 of.pre_vote);
    }
    case RAFT_IO_REQUEST_VOTE_RESULT: {
      auto& of = message.request_vote_result;
      return all(of.term, of.vote_granted, of.pre_vote);
    }
    case RAFT_IO_INSTALL_SNAPSHOT: {
      auto& of = message.install_snapshot;
      return all(of.term, of.last_index, of.last_term, of.conf_index);
    }
    default: {
      auto& of = message.timeout_now;
      return all(of.term, of.last_log_index, of.last_log_term);
    }
  }
}

void put(std::string& bytes, const raft_message& message) {
  std::uint64_t head[8], *end = head;
  each_number(message, [&end](auto number) { *end++ = static_cast<std::uint64_t>(number); });
  bytes.append(reinterpret_cast<char*>(head), reinterpret_cast<char*>(end));
  if (message.type == RAFT_IO_APPEND_ENTRIES)
    for (const raft_entry& entry :
         std::span(message.append_entries.entries, message.append_entries.n_entries))
      put(bytes, entry);
  if (message.type != RAFT_IO_INSTALL_SNAPSHOT) return;
  const raft_install_snapshot& install = message.install_snapshot;
  put(bytes, install.conf.n);
  for (const raft_server& server : std::span(install.conf.servers, install.conf.n)) {
    put(bytes, server.id);
    put(bytes, static_cast<std::uint64_t>(server.role));
  }
  bytes += text_of(install.data);
}

// Only its numbers, which it takes from the front of `bytes`.
raft_message take_head(std::string_view& bytes) {
  raft_message message{};
  each_number(message, [&bytes](auto& number) {
    number = static_cast<std::remove_reference_t<decltype(number)>>(take(bytes));
  });
  return message;
}

raft_message message_in(std::string_view bytes) {
  raft_message message = take_head(bytes);
  if (message.type == RAFT_IO_APPEND_ENTRIES)
    message.append_entries.entries = entries_in(bytes, message.append_entries.n_entries);
  if (message.type != RAFT_IO_INSTALL_SNAPSHOT) return message;
  for (std::uint64_t left = take(bytes); left > 0; --left) {
    const raft_id id = take(bytes);
    add_server(message.install_snapshot.conf, id, static_cast<int>(take(bytes)));
  }
  message.install_snapshot.data = buffer_of(bytes);
  return message;
}

raft_snapshot* snapshot_in(std::string_view bytes) {
  const raft_install_snapshot of = message_in(bytes).install_snapshot;
  const raft_snapshot snapshot{of.last_index, of.last_term,      of.conf,
                               of.conf_index, copy_of(&of.data), 1};
  return copy_of(&snapshot);
}

class Node final : public Replica {
 public:
  void start(Host& host, std::span<const Text> records) override {
    host_ = &host;
    records_ = records;
    turn([&] {
      raft_init(&raft_, &io_, &fsm_, host.self(), "");
      raft_set_election_timeout(&raft_, 150);
      raft_set_heartbeat_timeout(&raft_, 30);
      raft_set_install_snapshot_timeout(&raft_, 300);
      raft_set_snapshot_threshold(&raft_, kNever);
      raft_set_snapshot_trailing(&raft_, 2);
      raft_set_pre_vote(&raft_, host.random() % 2 == 0);
      if (raft_start(&raft_) != 0) std::abort();
    });
    host.wake_after(kTick);
  }

  void on_timer(Host& host) override {
    turn([&] { tick_(&io_); });
    host.wake_after(kTick);
  }

  void on_message(Host&, Replica::Node from, Text bytes) override {
    turn([&] {
      raft_message message = message_in(bytes);
      message.server_id = from;
      message.server_address = "";
      receive_(&io_, &message);
    });
  }

  void on_request(Host& host, const RequestId& id, Text command) override {
    const auto done = [](struct raft_apply* request, int status, void* answer) {
      const Asked& one = *static_cast<Asked*>(request->data);
      if (status != 0) return one.host->answer_unknown(one.id);
      static_cast<Registers::Answer*>(answer)->send(*one.host, one.id);
    };
    if (raft_.state != RAFT_LEADER || raft_.transfer != nullptr) return host.answer_elsewhere(id);
    turn([&] {
      Asked& asked = asked_.emplace_back(Asked{{}, &host, id});
      asked.request.data = &asked;
      const raft_buffer buffer = buffer_of(command);
      if (raft_apply(&raft_, &asked.request, &buffer, 1, done) != 0) std::abort();
    });
  }

  // The library refuses what it can't do now, as an operator would find.
  void on_action(Host&, const Action& action) override {
    const auto ignore = [](raft_change*, int) {};
    const Text name = action.name;
    const raft_id node = action.node;
    turn([&] {
      raft_change* const change = &changes_.emplace_back();
      if (name == "add") raft_add(&raft_, change, node, std::to_string(node).c_str(), ignore);
      if (name == "promote") raft_assign(&raft_, change, node, RAFT_VOTER, ignore);
      if (name == "remove") raft_remove(&raft_, change, node, ignore);
      if (name == "transfer") raft_transfer(&raft_, &transfers_.emplace_back(), node, nullptr);
      if (name == "snapshot") raft_set_snapshot_threshold(&raft_, 1);
    });
  }

  void on_durable(Host&, std::uint64_t appends) override {
    durable_ = appends;
    turn([&] { end_writes(appends, 0); });
  }

  void on_orderly_exit(Host& host) override {
    turn([&] { raft_close(&raft_, nullptr); });
    memory_.expect_empty(host);
  }

  std::string state() const override { return registers_.save(); }
  std::vector<Host::Node> reported_voters() const override {
    std::vector<Host::Node> voters;
    for (const raft_server& server : std::span(raft_.configuration.servers, raft_.configuration.n))
      if (server.role == RAFT_VOTER) voters.push_back(static_cast<Host::Node>(server.id));
    return voters;
  }
  std::uint64_t leads() const override {
    return raft_.state == RAFT_LEADER ? raft_.current_term : 0;
  }
  std::string describe() const override {
    std::ostringstream text;
    text << (leads() != 0 ? "leads" : "is") << " in term " << raft_.current_term << ", stored "
         << raft_.last_stored << ", committed " << raft_.commit_index;
    return text.str();
  }
  std::string explain(Text bytes) const override {
    const raft_message message = take_head(bytes);
    std::ostringstream text;
    switch (message.type) {
      case RAFT_IO_APPEND_ENTRIES:
        text << "append: after " << message.append_entries.prev_log_index << " (of term "
             << message.append_entries.prev_log_term << "), " << message.append_entries.n_entries
             << " entries, commit " << message.append_entries.leader_commit;
        break;
      case RAFT_IO_APPEND_ENTRIES_RESULT:
        text << "answer: rejected " << message.append_entries_result.rejected << ", last "
             << message.append_entries_result.last_log_index;
        break;
      case RAFT_IO_REQUEST_VOTE:
        text << (message.request_vote.pre_vote ? "asks for a pre-vote" : "asks for a vote");
        break;
      case RAFT_IO_REQUEST_VOTE_RESULT:
        text << (message.request_vote_result.vote_granted ? "votes for it"
                                                          : "does not vote for it");
        break;
      case RAFT_IO_INSTALL_SNAPSHOT:
        text << "snapshot up to " << message.install_snapshot.last_index;
        break;
      default: text << "hands over";
    }
    return text.str();
  }

 private:
  static constexpr std::chrono::milliseconds kTick{20};
  static constexpr unsigned kNever = 1'000'000;  // entries between two snapshots

  struct Asked {
    struct raft_apply request;
    Host* host;
    RequestId id;
  };
  // A request that waits for the disk: one of the two.
  struct Write {
    std::uint64_t appends = 0;
    raft_io_append* entries = nullptr;
    raft_io_snapshot_put* snapshot = nullptr;
  };

  // The library wants to hear what became of its requests, but not before it has returned. After an
  // error it gives up, and its process has to be restarted.
  void turn(const auto& act, const char* call = __builtin_FUNCTION()) {
    memory_.use(call);
    act();
    for (std::size_t i = 0; i < reads_.size(); ++i)  // both lists may grow meanwhile
      reads_[i]->cb(reads_[i], snapshot_in(snapshot_), 0);
    for (std::size_t i = 0; i < sent_.size(); ++i)
      if (sent_[i]->cb != nullptr) sent_[i]->cb(sent_[i], 0);
    reads_.clear();
    sent_.clear();
    if (raft_.state == RAFT_UNAVAILABLE) host_->stop();
  }

  void end_writes(std::uint64_t appends, int status) {
    for (; !writes_.empty() && writes_.front().appends <= appends; writes_.pop_front()) {
      const Write write = writes_.front();
      if (write.entries != nullptr) write.entries->cb(write.entries, status);
      if (write.snapshot != nullptr) write.snapshot->cb(write.snapshot, status);
    }
  }

  void close(raft_io_close_cb done) {
    end_writes(stored_, RAFT_CANCELED);
    done(&io_);
  }

  // The first entry. It is the same on all founders, so none of them needs to store it.
  std::string first_configuration() const {
    raft_configuration founders{};
    for (Host::Node id = 1; id <= host_->founders(); ++id) add_server(founders, id, RAFT_VOTER);
    raft_entry entry{1, RAFT_CHANGE};
    raft_configuration_encode(&founders, &entry.buf);
    std::string record;
    put(record, entry);
    raft_free(entry.buf.base);
    raft_configuration_close(&founders);
    return record;
  }

  int load(raft_term* term, raft_id* vote, raft_snapshot** snapshot, raft_index* first,
           raft_entry** entries, std::size_t* count) {
    const std::string founding = first_configuration();
    std::vector<Text> log;
    if (host_->self() <= host_->founders()) log.emplace_back(founding);
    *term = log.size();
    *first = 1;
    *vote = 0;
    for (const Text record : records_) {
      Text bytes = record;
      const raft_entry entry = take_entry(bytes);
      if (entry.type < kTerm) log.push_back(record);
      if (entry.type == kTerm) *term = entry.term, *vote = 0;
      if (entry.type == kVote) *vote = entry.term;
      if (entry.type == kTruncate) log.resize(entry.term - *first);
      if (entry.type >= kSnapshotTaken) snapshot_ = text_of(entry.buf);
      if (entry.type == kSnapshotInstalled) log.clear(), *first = entry.term + 1;
    }
    bytes_.clear();
    for (const Text record : log) bytes_ += record;
    *entries = entries_in(bytes_, log.size());
    *count = log.size();
    *snapshot = snapshot_.empty() ? nullptr : snapshot_in(snapshot_);
    return 0;
  }

  int listen(unsigned, raft_io_tick_cb tick, raft_io_recv_cb receive) {
    tick_ = tick;
    receive_ = receive;
    return 0;
  }

  int store(const raft_entry& entry) {
    bytes_.clear();
    put(bytes_, entry);
    stored_ = host_->append(bytes_);
    if (entry.type >= kTerm && entry.type <= kTruncate) vowed_ = stored_;
    return 0;
  }
  raft_time time() {
    return static_cast<raft_time>(
        std::chrono::duration_cast<std::chrono::milliseconds>(host_->now()).count());
  }
  int set_term(raft_term term) { return store({term, kTerm, {}, nullptr}); }
  int set_vote(raft_id vote) { return store({vote, kVote, {}, nullptr}); }
  int truncate(raft_index from) { return store({from, kTruncate, {}, nullptr}); }
  int append(raft_io_append* request, const raft_entry* entries, unsigned n,
             raft_io_append_cb done) {
    for (unsigned i = 0; i < n; ++i) store(entries[i]);
    request->cb = done;
    writes_.push_back({stored_, request, nullptr});
    return 0;
  }
  int put_snapshot(unsigned trailing, raft_io_snapshot_put* request, const raft_snapshot* of,
                   raft_io_snapshot_put_cb done) {
    raft_message message{.type = RAFT_IO_INSTALL_SNAPSHOT};
    message.install_snapshot = {
        0, of->index, of->term, of->configuration, of->configuration_index, of->bufs[0]};
    snapshot_.clear();
    put(snapshot_, message);
    store({of->index,
           trailing == 0 ? kSnapshotInstalled : kSnapshotTaken,
           {snapshot_.data(), snapshot_.size()}});
    request->cb = done;
    writes_.push_back({stored_, nullptr, request});
    return 0;
  }
  int get_snapshot(raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
    request->cb = done;
    reads_.push_back(request);
    return 0;
  }

  int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
    bytes_.clear();
    put(bytes_, *message);
    // It takes terms and votes for durable at once; for entries it waits by itself.
    const auto to = static_cast<Host::Node>(message->server_id);
    vowed_ > durable_ ? host_->send(to, bytes_) : host_->send_now(to, bytes_);
    request->cb = done;
    sent_.push_back(request);
    return 0;
  }

  static int apply(raft_fsm* fsm, const raft_buffer* buffer, void** answer) {
    Node& node = *static_cast<Node*>(fsm->data);
    const Text command = text_of(*buffer);
    node.host_->applied(node.raft_.last_applied + 1, command);
    if (node.host_->sometimes("snapshot")) raft_set_snapshot_threshold(&node.raft_, 1);
    node.answer_ = node.registers_.apply(command);
    *answer = &node.answer_;
    return 0;
  }

  static int save(raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
    Node& node = *static_cast<Node*>(fsm->data);
    const raft_buffer saved = buffer_of(node.registers_.save());
    *buffers = copy_of(&saved);
    *count = 1;
    raft_set_snapshot_threshold(&node.raft_, kNever);
    return 0;
  }
  static int restore(raft_fsm* fsm, raft_buffer* saved) {
    static_cast<Node*>(fsm->data)->registers_.load(text_of(*saved));
    raft_free(saved->base);
    return 0;
  }

  template <auto Member, class Result, class... Given>
  static Result call(raft_io* io, Given... given) {
    return (static_cast<Node*>(io->impl)->*Member)(given...);
  }

  raft_io io_{.version = 1,
              .impl = this,
              .init = [](raft_io*, raft_id, const char*) { return 0; },
              .close = call<&Node::close>,
              .load = call<&Node::load>,
              .start = call<&Node::listen>,
              .set_term = call<&Node::set_term>,
              .set_vote = call<&Node::set_vote>,
              .send = call<&Node::send>,
              .append = call<&Node::append>,
              .truncate = call<&Node::truncate>,
              .snapshot_put = call<&Node::put_snapshot>,
              .snapshot_get = call<&Node::get_snapshot>,
              .time = call<&Node::time>,
              .random = [](raft_io*, int from, int to) { return from + rand() % (to - from + 1); }};
  raft_fsm fsm_{.version = 1, .data = this, .apply = apply, .snapshot = save, .restore = restore};
  Memory memory_;
  struct raft raft_ {};
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  Host* host_ = nullptr;
  std::span<const Text> records_;
  std::string bytes_;     // of the last record or message
  std::string snapshot_;  // the newest, as a message
  std::vector<raft_io_send*> sent_;
  std::vector<raft_io_snapshot_get*> reads_;
  std::deque<Write> writes_;
  std::uint64_t stored_ = 0, vowed_ = 0, durable_ = 0;  // appends: the last, no entry, durable
  std::deque<Asked> asked_;                             // the library points into these three
  std::deque<raft_change> changes_;
  std::deque<struct raft_transfer> transfers_;
  Registers registers_;
  Registers::Answer answer_;
};

}  // namespace

int main(int argc, char** argv) {
  raft_heap_set(&heap);
  Testing testing = Testing::of<Node>();
  testing.actions = {"add", "promote", "remove", "transfer", "snapshot"};
  return test_main(argc, argv, testing);
}
