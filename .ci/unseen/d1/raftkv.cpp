// raftkv: a small replicated key-value store on Raft.
//
// One mutex guards all Raft state. There is a thread per incoming connection,
// a thread per peer (votes and replication) and a ticker for timeouts.

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <format>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <print>
#include <random>
#include <ranges>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Millis = std::chrono::milliseconds;
using Lock = std::unique_lock<std::mutex>;
using std::optional;
using std::string;
using std::string_view;
using u64 = std::uint64_t;

constexpr Millis kHeartbeat = 75ms;
constexpr Millis kElectionMin = 500ms;
constexpr Millis kElectionMax = 1000ms;
constexpr Millis kRpcTimeout = 500ms;
constexpr Millis kSnapshotTimeout = 5s;
constexpr Millis kRequestTimeout = 3s;
constexpr u64 kSnapshotEvery = 200;
constexpr size_t kMaxBatchBytes = 1 << 20;
constexpr size_t kMaxValue = 1 << 20;
constexpr size_t kMaxBody = 1 << 30;
constexpr size_t kLargeMessage = 1 << 16;
constexpr int kMaxRequests = 200;

// BUGS is a comma-separated list of the original bugs that are switched on.
static bool bug(string_view name) {
    const char* list = std::getenv("BUGS");
    return list && std::format(",{},", list).contains(std::format(",{},", name));
}
static const bool kBugParentUnsynced = bug("parent_unsynced");
static const bool kBugSilentTransfer = bug("silent_transfer");
static const bool kBugRequestPileup = bug("request_pileup");

[[noreturn]] static void die(const string& what) {
    std::println(stderr, "fatal: {} (errno: {})", what, std::strerror(errno));
    _exit(1);
}

// ---------------------------------------------------------------- encoding

struct Writer {
    string out;
    Writer& num(u64 v) {
        for (int i = 0; i < 8; i++) out.push_back(char(v >> (8 * i)));
        return *this;
    }
    Writer& str(string_view s) {
        num(s.size());
        out += s;
        return *this;
    }
};

struct Reader {
    string_view in;
    string_view take(u64 n) {
        if (n > in.size()) throw std::runtime_error("short message");
        auto s = in.substr(0, n);
        in.remove_prefix(n);
        return s;
    }
    u64 num() {
        auto s = take(8);
        u64 v = 0;
        for (int i = 0; i < 8; i++) v |= u64(std::uint8_t(s[i])) << (8 * i);
        return v;
    }
    string str() { return string(take(num())); }
};

static std::uint32_t crc32(string_view s) {
    static constexpr auto table = [] {
        std::array<std::uint32_t, 256> t{};
        for (std::uint32_t i = 0; i < 256; i++) {
            auto c = i;
            for (int k = 0; k < 8; k++) c = c & 1 ? 0xEDB88320u ^ (c >> 1) : c >> 1;
            t[i] = c;
        }
        return t;
    }();
    std::uint32_t c = ~0u;
    for (unsigned char b : s) c = table[(c ^ b) & 0xFF] ^ (c >> 8);
    return ~c;
}

static string frame(string_view payload) { return Writer().num(crc32(payload)).str(payload).out; }

static optional<string> unframe(Reader& r) {
    if (r.in.size() < 16) return {};
    u64 crc = r.num(), len = r.num();
    if (len == 0 || len > r.in.size()) return {};
    auto payload = r.take(len);
    if (crc32(payload) != crc) return {};
    return string(payload);
}

static optional<u64> parseNum(string_view s) {
    u64 v;
    auto [end, ec] = std::from_chars(s.data(), s.data() + s.size(), v);
    if (ec != std::errc() || end != s.data() + s.size()) return {};
    return v;
}

// ------------------------------------------------------------------- files

static bool writeAll(int fd, string_view s) {
    while (!s.empty()) {
        ssize_t n = write(fd, s.data(), s.size());
        if (n < 0 && errno == EINTR) continue;
        if (n <= 0) return false;
        s.remove_prefix(n);
    }
    return true;
}

static optional<string> readFile(const string& path) {
    int fd = open(path.c_str(), O_RDONLY);
    if (fd < 0) {
        if (errno == ENOENT) return {};
        die("open " + path);
    }
    string data;
    char buf[65536];
    for (ssize_t n; (n = read(fd, buf, sizeof buf)) != 0;) {
        if (n > 0) data.append(buf, n);
        else if (errno != EINTR) die("read " + path);
    }
    close(fd);
    return data;
}

static void syncDir(const string& dir) {
    int fd = open(dir.c_str(), O_RDONLY | O_DIRECTORY);
    if (fd < 0 || fsync(fd) != 0) die("sync " + dir);
    close(fd);
}

static void replaceFile(const string& dir, const string& name, string_view data) {
    string path = dir + "/" + name, tmp = path + ".tmp";
    int fd = open(tmp.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (fd < 0 || !writeAll(fd, data) || fsync(fd) != 0) die("write " + tmp);
    close(fd);
    if (rename(tmp.c_str(), path.c_str()) != 0) die("rename " + tmp);
    syncDir(dir);
}

static optional<string> readFramed(const string& path) {
    auto data = readFile(path);
    if (!data) return {};
    Reader r{*data};
    auto payload = unframe(r);
    if (!payload) die(path + " is corrupt");
    return payload;
}

// -------------------------------------------------------------------- HTTP

struct Address {
    string text;
    sockaddr_in sa;
};

static Address resolve(const string& text) {
    auto colon = text.rfind(':');
    addrinfo hints{}, *res;
    hints.ai_family = AF_INET;
    hints.ai_socktype = SOCK_STREAM;
    if (colon == string::npos ||
        getaddrinfo(text.substr(0, colon).c_str(), text.c_str() + colon + 1, &hints, &res) != 0)
        die("bad address " + text);
    Address a{text, *reinterpret_cast<sockaddr_in*>(res->ai_addr)};
    freeaddrinfo(res);
    return a;
}

struct Message {
    string firstLine, body;
    std::map<string, string> headers;  // lower-cased
};

struct Response {
    int status;
    string body = "";
};

class Conn {
public:
    explicit Conn(int fd = -1) : fd_(fd) {}
    Conn(const Conn&) = delete;
    ~Conn() { reset(); }

    void configure(Millis timeout) {
        timeval tv{timeout.count() / 1000, timeout.count() % 1000 * 1000};
        int one = 1;
        setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof tv);
        setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof tv);
        setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    }

    bool dial(const Address& to) {
        if (fd_ >= 0) return true;
        fd_ = socket(AF_INET, SOCK_STREAM, 0);
        if (fd_ < 0) return false;
        int flags = fcntl(fd_, F_GETFL);
        fcntl(fd_, F_SETFL, flags | O_NONBLOCK);
        bool ok = connect(fd_, reinterpret_cast<const sockaddr*>(&to.sa), sizeof to.sa) == 0;
        if (!ok && errno == EINPROGRESS) {
            pollfd p{fd_, POLLOUT, 0};
            int err = 0;
            socklen_t len = sizeof err;
            ok = poll(&p, 1, kRpcTimeout.count()) == 1 &&
                 getsockopt(fd_, SOL_SOCKET, SO_ERROR, &err, &len) == 0 && err == 0;
        }
        if (ok) fcntl(fd_, F_SETFL, flags);
        else reset();
        return ok;
    }

    bool send(string_view data) { return writeAll(fd_, data); }

    // progress gets the first line and the body so far, while more of it is awaited.
    optional<Message> receive(const std::function<void(string_view, string_view)>& progress = {}) {
        Message m;
        auto line = readLine();
        if (!line) return {};
        m.firstLine = *line;
        while ((line = readLine()) && !line->empty()) {
            for (char& c : *line) c = std::tolower(static_cast<unsigned char>(c));
            auto colon = line->find(':');
            if (colon == string::npos || m.headers.size() > 100) return {};
            auto start = line->find_first_not_of(" \t", colon + 1);
            m.headers[line->substr(0, colon)] = start == string::npos ? "" : line->substr(start);
        }
        if (!line) return {};
        if (m.headers["expect"] == "100-continue") send("HTTP/1.1 100 Continue\r\n\r\n");
        auto len = m.headers.contains("content-length") ? parseNum(m.headers["content-length"]) : 0;
        if (!len || *len > kMaxBody) return {};
        while (buf_.size() < *len) {
            if (progress) progress(m.firstLine, buf_);
            if (!fill()) return {};
        }
        m.body = buf_.substr(0, *len);
        buf_.erase(0, *len);
        return m;
    }

    // One request and its response. The connection is dropped on any failure.
    optional<Response> call(const Address& to, string_view path, string_view body, Millis timeout) {
        if (!dial(to)) return {};
        configure(timeout);
        if (send(std::format("POST {} HTTP/1.1\r\nHost: {}\r\nContent-Length: {}\r\n\r\n{}", path,
                             to.text, body.size(), body)))
            if (auto m = receive(); m && m->firstLine.size() >= 12)
                if (auto status = parseNum(m->firstLine.substr(9, 3)))
                    return Response{int(*status), std::move(m->body)};
        reset();
        return {};
    }

private:
    void reset() {
        if (fd_ >= 0) close(fd_);
        fd_ = -1;
        buf_.clear();
    }
    bool fill() {
        char tmp[16384];
        ssize_t n;
        do n = read(fd_, tmp, sizeof tmp);
        while (n < 0 && errno == EINTR);
        if (n > 0) buf_.append(tmp, n);
        return n > 0;
    }
    optional<string> readLine() {
        size_t end;
        while ((end = buf_.find("\r\n")) == string::npos)
            if (buf_.size() > 16384 || !fill()) return {};
        string line = buf_.substr(0, end);
        buf_.erase(0, end + 2);
        return line;
    }
    int fd_;
    string buf_;
};

// -------------------------------------------------------------------- Raft

struct Entry {
    u64 term;
    string key, value;  // an empty key is a no-op
    void encode(Writer& w) const { w.num(term).str(key).str(value); }
    static Entry decode(Reader& r) { return Entry{r.num(), r.str(), r.str()}; }
};

class Raft {
public:
    Raft(u64 id, std::vector<Address> addrs, string dir)
        : id_(id), addrs_(std::move(addrs)), dir_(std::move(dir)) {
        for (u64 i = 1; i <= addrs_.size(); i++)
            if (i != id_) peers_.push_back(Peer{.id = i});
        recover();
        resetElectionTimer();
    }

    void start() {
        for (auto& p : peers_) std::thread([this, &p] { peerLoop(p); }).detach();
        std::thread([this] { tickLoop(); }).detach();
    }

    // Heartbeats queue behind a long message, so its bytes count as heartbeats.
    void onPartial(string_view line, string_view body) {
        if (kBugSilentTransfer || body.size() < 16) return;
        if (!line.starts_with("POST /raft/append ") && !line.starts_with("POST /raft/snapshot ")) return;
        Reader r{body};
        u64 term = r.num(), from = r.num();
        Lock lock(mu_);
        acceptLeader(term, from);
    }

    Response handle(const string& method, const string& path, const string& body) {
        // A waiting request holds descriptors, and the disk code must not run out of them.
        bool waits = method != "POST" || path == "/raft/forward";
        struct Slot {
            std::atomic<int>& count;
            int n;
            ~Slot() { count -= n; }
        } slot{requests_, waits};
        if ((requests_ += slot.n) > kMaxRequests && waits && !kBugRequestPileup) return {503, "busy\n"};
        if (method == "POST") {
            Reader r{body};
            Lock lock(mu_);
            if (path == "/raft/vote") return {200, onVote(r)};
            if (path == "/raft/append") return {200, onAppend(r)};
            if (path == "/raft/snapshot") return {200, onSnapshot(r)};
            if (path != "/raft/forward") return {405};
            bool isPut = r.num();
            string key = r.str(), value = r.str();
            return execute(lock, isPut, key, value, Clock::now() + kRequestTimeout);
        }
        if (method != "GET" && method != "PUT") return {405};
        if (path.size() < 2 || path[0] != '/') return {400, "missing key\n"};
        if (body.size() > kMaxValue) return {413, "value too large\n"};
        return route(method == "PUT", path.substr(1), body);
    }

private:
    enum class Role { Follower, Candidate, Leader };
    static constexpr int kNotLeader = 421;  // nothing was done, so a retry is safe

    struct Peer {
        u64 id;
        u64 next = 1, match = 0;
        u64 askedTerm = 0, grantedTerm = 0;
        u64 ackedRound = 0;
        Clock::time_point lastAck{}, heartbeatAt{};
    };

    u64 lastIndex() const { return snapIndex_ + log_.size(); }
    const Entry& at(u64 i) const { return log_[i - snapIndex_ - 1]; }
    u64 termAt(u64 i) const { return i == snapIndex_ ? snapTerm_ : at(i).term; }
    bool leading(u64 term) const { return role_ == Role::Leader && term_ == term; }

    // Whether this node and the peers that satisfy pred make a majority.
    bool quorum(auto pred) const {
        return size_t(1 + std::ranges::count_if(peers_, pred)) > addrs_.size() / 2;
    }

    // ---- persistence

    void recover() {
        if (auto meta = readFramed(dir_ + "/meta")) {
            Reader r{*meta};
            term_ = r.num();
            votedFor_ = r.num();
        }
        if (auto snap = readFramed(dir_ + "/snapshot")) loadSnapshot(std::move(*snap));
        string data = readFile(dir_ + "/log").value_or("");
        Reader file{data};
        while (auto rec = unframe(file)) {  // stops at a torn tail
            Reader r{*rec};
            u64 index = r.num();
            Entry e = Entry::decode(r);
            // We crashed while installing a snapshot that supersedes this log.
            if (index == snapIndex_ && e.term != snapTerm_) break;
            if (index <= snapIndex_) continue;
            if (index != lastIndex() + 1) die("gap in log");
            log_.push_back(std::move(e));
        }
        rewriteLog();
    }

    void saveMeta() { replaceFile(dir_, "meta", frame(Writer().num(term_).num(votedFor_).out)); }

    string records(u64 from) const {
        string data;
        for (u64 i = from; i <= lastIndex(); i++) {
            Writer w;
            at(i).encode(w.num(i));
            data += frame(w.out);
        }
        return data;
    }

    void persistFrom(u64 from) {
        if (!writeAll(logFd_, records(from)) || fdatasync(logFd_) != 0) die("append to log");
    }

    void rewriteLog() {
        replaceFile(dir_, "log", records(snapIndex_ + 1));
        if (logFd_ >= 0) close(logFd_);
        logFd_ = open((dir_ + "/log").c_str(), O_WRONLY | O_APPEND);
        if (logFd_ < 0) die("open log");
    }

    void loadSnapshot(string blob) {
        Reader r{blob};
        u64 index = r.num(), term = r.num();
        std::map<string, string> kv;
        for (u64 n = r.num(); n > 0; n--) {
            string key = r.str();
            kv[key] = r.str();
        }
        kv_ = std::move(kv);
        commit_ = snapIndex_ = index;
        snapTerm_ = term;
        snapshot_ = std::move(blob);
    }

    void takeSnapshot() {
        u64 term = termAt(commit_);
        Writer w;
        w.num(commit_).num(term).num(kv_.size());
        for (auto& [k, v] : kv_) w.str(k).str(v);
        snapshot_ = std::move(w.out);
        replaceFile(dir_, "snapshot", frame(snapshot_));
        log_.erase(log_.begin(), log_.begin() + (commit_ - snapIndex_));
        snapIndex_ = commit_;
        snapTerm_ = term;
        rewriteLog();
    }

    // ---- state changes

    void resetElectionTimer() {
        std::uniform_int_distribution<long> d(kElectionMin.count(), kElectionMax.count());
        electionAt_ = Clock::now() + Millis(d(rng_));
    }

    void stepDown(u64 term) {
        if (role_ == Role::Leader) resetElectionTimer();
        role_ = Role::Follower;
        leader_ = 0;
        if (term > term_) {
            term_ = term;
            votedFor_ = 0;
            saveMeta();
        }
        cv_.notify_all();
    }

    void startElection() {
        role_ = Role::Candidate;
        leader_ = 0;
        term_++;
        votedFor_ = id_;
        saveMeta();
        resetElectionTimer();
        countVotes();
        cv_.notify_all();
    }

    void countVotes() {
        if (role_ != Role::Candidate || !quorum([&](auto& p) { return p.grantedTerm == term_; })) return;
        std::println(stderr, "node {}: leader in term {}", id_, term_);
        role_ = Role::Leader;
        leader_ = id_;
        for (auto& p : peers_) {
            p.next = lastIndex() + 1;
            p.match = p.ackedRound = 0;
            p.lastAck = p.heartbeatAt = Clock::now();
        }
        termStart_ = propose("", "");
    }

    u64 propose(const string& key, const string& value) {
        log_.push_back({term_, key, value});
        u64 index = lastIndex();
        persistFrom(index);
        advanceCommit();
        cv_.notify_all();
        return index;
    }

    void advanceCommit() {
        for (u64 n = lastIndex(); n > commit_ && termAt(n) == term_; n--)
            if (quorum([&](auto& p) { return p.match >= n; })) return commitTo(n);
    }

    // Entries are applied as soon as they commit, so commit_ is also the applied index.
    void commitTo(u64 index) {
        while (commit_ < index) {
            const Entry& e = at(++commit_);
            if (!e.key.empty()) kv_[e.key] = e.value;
        }
        if (commit_ - snapIndex_ >= kSnapshotEvery) takeSnapshot();
        cv_.notify_all();
    }

    void tickLoop() {
        for (;;) {
            std::this_thread::sleep_for(20ms);
            Lock lock(mu_);
            auto now = Clock::now();
            if (role_ != Role::Leader) {
                if (now >= electionAt_) startElection();
            } else if (!quorum([&](auto& p) { return now - p.lastAck < 2 * kElectionMax; })) {
                stepDown(term_);
            }
        }
    }

    // ---- incoming RPCs; every reply is (term, ok, index)

    string reply(bool ok, u64 index = 0) const { return Writer().num(term_).num(ok).num(index).out; }

    bool acceptLeader(u64 term, u64 leader) {
        if (term < term_ || leader < 1 || leader > addrs_.size()) return false;
        if (term > term_ || role_ != Role::Follower) stepDown(term);
        leader_ = leader;
        resetElectionTimer();
        return true;
    }

    string onVote(Reader& r) {
        u64 term = r.num(), from = r.num(), index = r.num(), logTerm = r.num();
        if (term > term_) stepDown(term);
        bool upToDate = std::pair(logTerm, index) >= std::pair(termAt(lastIndex()), lastIndex());
        if (term < term_ || !upToDate || (votedFor_ != 0 && votedFor_ != from)) return reply(false);
        votedFor_ = from;
        saveMeta();
        resetElectionTimer();
        return reply(true);
    }

    string onAppend(Reader& r) {
        u64 term = r.num(), from = r.num(), prev = r.num(), prevTerm = r.num(), commit = r.num();
        std::vector<Entry> entries;
        while (!r.in.empty()) entries.push_back(Entry::decode(r));
        if (!acceptLeader(term, from)) return reply(false);

        if (prev > lastIndex()) return reply(false, lastIndex() + 1);
        if (prev >= snapIndex_ && termAt(prev) != prevTerm) {
            u64 first = prev;
            while (first > commit_ + 1 && termAt(first - 1) == termAt(prev)) first--;
            return reply(false, first);
        }
        u64 index = prev, oldLast = lastIndex();
        bool truncated = false;
        for (auto& e : entries) {
            if (++index <= snapIndex_) continue;
            if (index <= lastIndex()) {
                if (termAt(index) == e.term) continue;
                log_.resize(index - snapIndex_ - 1);
                truncated = true;
            }
            log_.push_back(std::move(e));
        }
        if (truncated) rewriteLog();
        else if (lastIndex() > oldLast) persistFrom(oldLast + 1);
        commitTo(std::min(commit, index));
        resetElectionTimer();
        return reply(true, index);
    }

    string onSnapshot(Reader& r) {
        u64 term = r.num(), from = r.num();
        string blob = r.str();
        if (!acceptLeader(term, from)) return reply(false);
        Reader head{blob};
        u64 index = head.num(), lastTerm = head.num();
        if (index <= commit_) return reply(true, index);
        if (index <= lastIndex() && termAt(index) == lastTerm) {
            commitTo(index);
            return reply(true, index);
        }
        loadSnapshot(std::move(blob));
        log_.clear();
        replaceFile(dir_, "snapshot", frame(snapshot_));
        rewriteLog();
        resetElectionTimer();
        return reply(true, index);
    }

    // ---- outgoing RPCs

    void peerLoop(Peer& p) {
        Conn conn;
        Lock lock(mu_);
        for (;;) {
            bool reached = true;
            if (role_ == Role::Candidate && p.askedTerm != term_) {
                reached = requestVote(lock, conn, p);
            } else if (role_ != Role::Leader) {
                cv_.wait(lock);
            } else if (p.next <= lastIndex() || p.ackedRound < readRound_ || Clock::now() >= p.heartbeatAt) {
                reached = replicate(lock, conn, p);
            } else {
                cv_.wait_until(lock, Clock::time_point(p.heartbeatAt));
            }
            if (!reached) {
                lock.unlock();
                std::this_thread::sleep_for(kHeartbeat);
                lock.lock();
            }
        }
    }

    struct Reply {
        bool ok;
        u64 index;
    };

    // Drops the lock for the call. Gives nothing if it failed or the term has moved on.
    optional<Reply> rpc(Lock& lock, Conn& conn, Peer& p, string_view path, const Writer& w, Millis timeout) {
        u64 sentTerm = term_;
        lock.unlock();
        auto res = conn.call(addrs_[p.id - 1], path, w.out, timeout);
        lock.lock();
        if (!res || res->status != 200 || res->body.size() != 24) return {};
        Reader r{res->body};
        if (u64 term = r.num(); term > term_) stepDown(term);
        if (term_ != sentTerm) return {};
        return Reply{r.num() != 0, r.num()};
    }

    bool requestVote(Lock& lock, Conn& conn, Peer& p) {
        Writer w;
        w.num(term_).num(id_).num(lastIndex()).num(termAt(lastIndex()));
        auto res = rpc(lock, conn, p, "/raft/vote", w, kRpcTimeout);
        if (!res) return false;
        p.askedTerm = term_;
        if (res->ok) p.grantedTerm = term_;
        countVotes();
        return true;
    }

    bool replicate(Lock& lock, Conn& conn, Peer& p) {
        u64 round = readRound_;
        p.heartbeatAt = Clock::now() + kHeartbeat;
        Writer w;
        w.num(term_).num(id_);
        optional<Reply> res;
        if (p.next <= snapIndex_) {
            res = rpc(lock, conn, p, "/raft/snapshot", w.str(snapshot_), kSnapshotTimeout);
        } else {
            w.num(p.next - 1).num(termAt(p.next - 1)).num(commit_);
            for (u64 i = p.next; i <= lastIndex() && w.out.size() < kMaxBatchBytes; i++) at(i).encode(w);
            bool large = !kBugSilentTransfer && w.out.size() > kLargeMessage;
            res = rpc(lock, conn, p, "/raft/append", w, large ? kSnapshotTimeout : kRpcTimeout);
        }
        if (!res) return false;
        if (role_ != Role::Leader) return true;
        p.lastAck = Clock::now();
        p.ackedRound = round;
        if (res->ok) {
            p.match = std::max(p.match, res->index);
            p.next = p.match + 1;
            advanceCommit();
        } else {
            p.next = std::max(p.match + 1, std::min(res->index, p.next - 1));
        }
        cv_.notify_all();
        return true;
    }

    // ---- client requests

    Response execute(Lock& lock, bool isPut, const string& key, const string& value,
                     Clock::time_point deadline) {
        if (role_ != Role::Leader) return {kNotLeader};
        u64 term = term_;
        if (isPut) {
            u64 index = propose(key, value);
            cv_.wait_until(lock, deadline, [&] { return !leading(term) || commit_ >= index; });
            if (term_ == term && commit_ >= index) return {204};
            return {504, "outcome unknown\n"};
        }
        // Read index: a majority must answer a message sent after the read arrived.
        u64 readIndex = std::max(commit_, termStart_), round = ++readRound_;
        cv_.notify_all();
        bool done = cv_.wait_until(lock, deadline, [&] {
            return !leading(term) ||
                   (commit_ >= readIndex && quorum([&](auto& p) { return p.ackedRound >= round; }));
        });
        if (!leading(term)) return {kNotLeader};
        if (!done) return {503, "no quorum\n"};
        auto it = kv_.find(key);
        return it == kv_.end() ? Response{404} : Response{200, it->second};
    }

    Response route(bool isPut, const string& key, const string& value) {
        auto deadline = Clock::now() + kRequestTimeout;
        for (; Clock::now() < deadline; std::this_thread::sleep_for(50ms)) {
            Lock lock(mu_);
            if (role_ == Role::Leader) {
                auto res = execute(lock, isPut, key, value, deadline);
                if (res.status != kNotLeader) return res;
            } else if (leader_ != 0) {
                const Address& to = addrs_[leader_ - 1];
                lock.unlock();
                Conn conn;
                if (!conn.dial(to)) continue;
                auto res = conn.call(to, "/raft/forward", Writer().num(isPut).str(key).str(value).out,
                                     kRequestTimeout + kRpcTimeout);
                if (!res && isPut) return {504, "outcome unknown\n"};
                if (res && res->status != kNotLeader) return *res;
            }
        }
        return {503, "no leader\n"};
    }

    const u64 id_;
    const std::vector<Address> addrs_;
    const string dir_;

    std::atomic<int> requests_ = 0;
    std::mutex mu_;
    std::condition_variable cv_;
    std::mt19937_64 rng_{std::random_device{}()};
    std::vector<Peer> peers_;
    Role role_ = Role::Follower;
    u64 term_ = 0, votedFor_ = 0, leader_ = 0;
    u64 snapIndex_ = 0, snapTerm_ = 0, commit_ = 0;
    u64 termStart_ = 0, readRound_ = 0;
    Clock::time_point electionAt_;
    std::deque<Entry> log_;
    std::map<string, string> kv_;
    string snapshot_;
    int logFd_ = -1;
};

// ------------------------------------------------------------------ server

static void serve(Raft& raft, int fd) {
    Conn conn(fd);
    conn.configure(60s);
    while (auto m = conn.receive([&](string_view line, string_view body) { raft.onPartial(line, body); })) {
        const string& line = m->firstLine;
        auto a = line.find(' '), b = line.rfind(' ');
        if (a == b) return;
        bool last = m->headers["connection"] == "close" || line.ends_with("HTTP/1.0");
        Response res;
        if (m->headers.contains("transfer-encoding")) {
            res = {411, "Content-Length required\n"};
            last = true;
        } else {
            try {
                res = raft.handle(line.substr(0, a), line.substr(a + 1, b - a - 1), m->body);
            } catch (const std::runtime_error& e) {
                res = {400, e.what()};
            }
        }
        bool sent = conn.send(std::format("HTTP/1.1 {} {}\r\nContent-Length: {}\r\n{}\r\n{}", res.status,
                                          res.status < 300 ? "OK" : "Error", res.body.size(),
                                          last ? "Connection: close\r\n" : "", res.body));
        if (!sent || last) return;
    }
}

int main(int argc, char** argv) {
    if (argc != 4) {
        std::println(stderr, "usage: {} ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR", argv[0]);
        return 2;
    }
    std::signal(SIGPIPE, SIG_IGN);
    std::vector<Address> addrs;
    for (auto part : std::views::split(string_view(argv[2]), ','))
        addrs.push_back(resolve(string(part.begin(), part.end())));
    u64 id = parseNum(argv[1]).value_or(0);
    if (id < 1 || id > addrs.size()) die("bad node id");
    string dir = argv[3];
    if (std::filesystem::create_directories(dir) || !kBugParentUnsynced) syncDir(dir + "/..");

    Raft raft(id, addrs, dir);
    const Address& self = addrs[id - 1];
    int listener = socket(AF_INET, SOCK_STREAM, 0), one = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    if (bind(listener, reinterpret_cast<const sockaddr*>(&self.sa), sizeof self.sa) != 0 ||
        listen(listener, 128) != 0)
        die("listen on " + self.text);
    raft.start();
    for (;;) {
        int fd = accept(listener, nullptr, nullptr);
        if (fd >= 0) std::thread(serve, std::ref(raft), fd).detach();
        else std::this_thread::sleep_for(10ms);
    }
}
