/* Primary/backup key-value store.
 *
 * A majority elects the primary of each view, and only votes for a node whose
 * history is at least as recent as its own. Updates are applied to the table as
 * they are logged; an answer is held back until a majority has stored all that
 * it depends on and has confirmed the view. A backup that has diverged, or is
 * too far behind, is given the primary's whole state.
 *
 * The data file is one checkpoint followed by updates.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

typedef uint64_t u64;

constexpr int MAX_NODES = 9;
constexpr int MAX_CONNS = 512;
constexpr int BUCKETS = 1 << 14;
constexpr int HEARTBEAT_MS = 100;
constexpr int ELECTION_MS = 700;
constexpr int RECONNECT_MS = 200;
constexpr int LINK_MS = 3000;
constexpr int REQUEST_MS = 3000;
constexpr int IDLE_MS = 30000;
constexpr u64 CHECKPOINT_EVERY = 128;
constexpr u64 HISTORY = 256;
constexpr size_t MAX_HEAD = 8192;
constexpr size_t MAX_VALUE = 1 << 20;
constexpr size_t MAX_BATCH = 1 << 20;
constexpr unsigned char PEER_MAGIC = 0xfe;

#define note(fmt, ...) fprintf(stderr, "[%d] " fmt "\n", self + 1 __VA_OPT__(,) __VA_ARGS__)

[[noreturn]] static void die(const char *what) { perror(what); exit(1); }

/* The variable BUGS lists the bugs that are on; see bugs.tsv. */
static bool bug_ping_livelock;

static bool bug(const char *name) {
    size_t n = strlen(name);
    for (const char *p = getenv("BUGS"); p && *p; p += *p == ',') {
        size_t len = strcspn(p, ",");
        if (len == n && !memcmp(p, name, n)) return true;
        p += len;
    }
    return false;
}

static u64 now_ms() {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000ull + t.tv_nsec / 1000000;
}

/* ---- buffers and encoding ---- */

typedef struct { char *p; size_t n, cap; } Buf;
typedef struct { const char *p; size_t n; bool bad; } Slice;

static void put(Buf *b, const void *p, size_t n) {
    if (b->n + n + 1 > b->cap) {
        b->cap = (b->n + n) * 3 / 2 + 32;
        if (!(b->p = realloc(b->p, b->cap))) die("realloc");
    }
    if (n) memcpy(b->p + b->n, p, n);
    b->n += n;
    b->p[b->n] = 0;
}
static void put64(Buf *b, u64 v) { v = htole64(v); put(b, &v, 8); }
static void putstr(Buf *b, Slice s) { put64(b, s.n); put(b, s.p, s.n); }
static void consume(Buf *b, size_t n) { if (n) { b->n -= n; memmove(b->p, b->p + n, b->n + 1); } }
static void release(Buf *b) { free(b->p); *b = (Buf){}; }
static Slice slice(const Buf *b) { return (Slice){b->p, b->n, false}; }

static Slice take(Slice *s, u64 n) {
    if (s->bad || n > s->n) { s->bad = true; return (Slice){.bad = true}; }
    Slice r = {s->p, n, false};
    s->p += n;
    s->n -= n;
    return r;
}
static u64 get64(Slice *s) {
    u64 v = 0;
    Slice r = take(s, 8);
    if (!r.bad) memcpy(&v, r.p, 8);
    return le64toh(v);
}
static Slice getstr(Slice *s) { return take(s, get64(s)); }

static u64 hash(Slice s) {
    u64 h = 14695981039346656037ull;
    for (size_t i = 0; i < s.n; i++) h = (h ^ (unsigned char)s.p[i]) * 1099511628211ull;
    return h;
}
static void put_record(Buf *b, Slice s) { put64(b, hash(s)); putstr(b, s); }
static Slice get_record(Slice *s) {
    u64 sum = get64(s);
    Slice r = getstr(s);
    if (hash(r) != sum) r.bad = true;
    return r;
}

/* ---- state ---- */

typedef struct Item { struct Item *next; Buf key, value; } Item;
typedef struct { u64 view, seq; } Stamp;
typedef struct { u64 seq, prev_view; Buf data; } Update;

typedef struct {
    struct sockaddr_in addr;
    int fd; /* our outgoing link; the peer answers on its own */
    bool connected;
    Buf out;
    u64 retry_at, progress_at;
    /* as primary: */
    bool known, waiting;
    Stamp at;
    u64 sent_round, awaited_round, acked_round, sent_at, resend_at, heard_at;
} Peer;

typedef struct {
    int fd;
    bool peer, closing, keep_alive, continued, is_put;
    enum { READING, QUEUED, WAITING } state;
    Buf in, out, key, value;
    u64 request, deadline, active_at, retry_at;
} Conn;

/* An answer that the primary may give once seq and round are acknowledged. */
typedef struct Held {
    struct Held *next;
    int origin, status;
    u64 request, seq, round;
    Buf body;
} Held;

enum { M_POLL, M_POLL_OK, M_ELECT, M_VOTE, M_SYNC, M_ACK, M_REQUEST, M_ANSWER };
enum { SYNC_PING, SYNC_UPDATES, SYNC_STATE };
constexpr int NOT_PRIMARY = 421;

static int self, nodes, primary = -1, dir_fd, data_fd = -1;
static enum { BACKUP, POLLING, CANDIDATE, PRIMARY } role;
static u64 view, voted; /* durable; voted is a node index + 1 */
static Stamp last;
static u64 since_checkpoint, sync_round, wanted_round, election_at, primary_heard_at, next_request;
static unsigned votes;
static bool dirty;
static Item *table[BUCKETS];
static Update history[HISTORY];
static Peer peers[MAX_NODES];
static Conn conns[MAX_CONNS];
static Held *held, **held_tail = &held;

static int majority() { return nodes / 2 + 1; }
static bool same(Stamp a, Stamp b) { return a.view == b.view && a.seq == b.seq; }
static bool older(Stamp a, Stamp b) { return a.view != b.view ? a.view < b.view : a.seq < b.seq; }
static void put_stamp(Buf *b, Stamp s) { put64(b, s.view); put64(b, s.seq); }
static Stamp get_stamp(Slice *s) { u64 v = get64(s); return (Stamp){v, get64(s)}; }

static Item **find(Slice key) {
    Item **p = &table[hash(key) % BUCKETS];
    while (*p && ((*p)->key.n != key.n || memcmp((*p)->key.p, key.p, key.n))) p = &(*p)->next;
    return p;
}

static void set(Slice key, Slice value) {
    Item **p = find(key);
    if (!*p) {
        if (!(*p = calloc(1, sizeof **p))) die("calloc");
        put(&(*p)->key, key.p, key.n);
    }
    (*p)->value.n = 0;
    put(&(*p)->value, value.p, value.n);
}

static void encode_state(Buf *b) {
    put_stamp(b, last);
    for (int i = 0; i < BUCKETS; i++)
        for (Item *it = table[i]; it; it = it->next) {
            putstr(b, slice(&it->key));
            putstr(b, slice(&it->value));
        }
}

static void load_state(Slice s) {
    for (int i = 0; i < BUCKETS; i++)
        while (table[i]) {
            Item *it = table[i];
            table[i] = it->next;
            release(&it->key);
            release(&it->value);
            free(it);
        }
    for (u64 i = 0; i < HISTORY; i++) history[i].seq = 0;
    last = get_stamp(&s);
    while (s.n) {
        Slice key = getstr(&s), value = getstr(&s);
        if (s.bad) { note("malformed state"); exit(1); }
        set(key, value);
    }
}

/* An update is a stamp, a key and a value. An empty key opens a view. */
static void apply(Slice update) {
    Slice s = update;
    Stamp at = get_stamp(&s);
    Slice key = getstr(&s), value = getstr(&s);
    if (s.bad || at.seq != last.seq + 1) { note("malformed update"); exit(1); }
    if (key.n) set(key, value);
    Update *u = &history[at.seq % HISTORY];
    u->seq = at.seq;
    u->prev_view = last.view;
    u->data.n = 0;
    put(&u->data, update.p, update.n);
    last = at;
    since_checkpoint++;
}

/* ---- disk ---- */

static void write_record(int fd, Slice s) {
    Buf b = {};
    put_record(&b, s);
    for (size_t off = 0; off < b.n;) {
        ssize_t n = write(fd, b.p + off, b.n - off);
        if (n < 0 && errno != EINTR) die("write");
        if (n > 0) off += n;
    }
    release(&b);
}

/* Atomically replaces a file by one record; returns it open for appending. */
static int replace_file(const char *name, Slice s) {
    char tmp[32];
    snprintf(tmp, sizeof tmp, "%s.tmp", name);
    int fd = openat(dir_fd, tmp, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0644);
    if (fd < 0) die(tmp);
    write_record(fd, s);
    if (fsync(fd) || renameat(dir_fd, tmp, dir_fd, name) || fsync(dir_fd)) die(name);
    return fd;
}

static bool read_file(const char *name, Buf *b) {
    int fd = openat(dir_fd, name, O_RDONLY);
    if (fd < 0 && errno == ENOENT) return false;
    if (fd < 0) die(name);
    char chunk[65536];
    ssize_t n;
    while ((n = read(fd, chunk, sizeof chunk)) > 0) put(b, chunk, n);
    if (n < 0) die(name);
    close(fd);
    return true;
}

static void save_view() {
    Buf b = {};
    put64(&b, view);
    put64(&b, voted);
    close(replace_file("view", slice(&b)));
    release(&b);
}

static void checkpoint() {
    Buf b = {};
    encode_state(&b);
    if (data_fd >= 0) close(data_fd);
    data_fd = replace_file("data", slice(&b));
    release(&b);
    since_checkpoint = 0;
    dirty = false;
}

static void log_update(Slice update) {
    apply(update);
    write_record(data_fd, update);
    dirty = true;
}

/* Runs before anything leaves this node. */
static void make_durable() {
    if (since_checkpoint >= CHECKPOINT_EVERY) checkpoint();
    if (dirty && fdatasync(data_fd)) die("fdatasync");
    dirty = false;
}

static void recover(const char *dir) {
    if (mkdir(dir, 0755) && errno != EEXIST) die(dir);
    if ((dir_fd = open(dir, O_RDONLY | O_DIRECTORY)) < 0) die(dir);
    int parent = openat(dir_fd, "..", O_RDONLY | O_DIRECTORY);
    if (parent < 0 || fsync(parent)) die("parent directory");
    close(parent);

    Buf b = {};
    if (read_file("view", &b)) {
        Slice s = slice(&b), r = get_record(&s);
        view = get64(&r);
        voted = get64(&r);
        if (r.bad) { note("view file is corrupt"); exit(1); }
    }
    release(&b);
    if (read_file("data", &b)) {
        Slice s = slice(&b), r = get_record(&s);
        if (r.bad) { note("checkpoint is corrupt"); exit(1); }
        load_state(r);
        while (!(r = get_record(&s)).bad) apply(r);
    }
    release(&b);
    checkpoint(); /* also discards a torn tail */
    note("recovered view %lu, seq %lu", view, last.seq);
}

/* ---- sending ---- */

static Buf message(int type) {
    Buf b = {};
    put64(&b, type);
    put64(&b, self);
    put64(&b, view);
    return b;
}

/* Queues and frees m. It is lost if the link is down. */
static void send_to(int to, Buf *m) {
    Peer *p = &peers[to];
    if (p->fd >= 0) {
        if (!p->out.n) p->progress_at = now_ms();
        putstr(&p->out, slice(m));
    }
    release(m);
}

static void respond(Conn *c, int status, Slice body) {
    const char *text = status == 200 ? "OK" : status == 404 ? "Not Found"
                     : status == 503 ? "Service Unavailable" : "Bad Request";
    char head[160];
    int n = snprintf(head, sizeof head, "HTTP/1.1 %d %s\r\nContent-Length: %zu\r\nConnection: %s\r\n\r\n",
                     status, text, body.n, c->keep_alive ? "keep-alive" : "close");
    put(&c->out, head, n);
    put(&c->out, body.p, body.n);
    c->state = READING;
    c->closing = !c->keep_alive;
}

static void answer(int origin, u64 request, int status, Slice body) {
    if (origin != self) {
        Buf m = message(M_ANSWER);
        put64(&m, request);
        put64(&m, status);
        putstr(&m, body);
        send_to(origin, &m);
        return;
    }
    for (Conn *c = conns; c < conns + MAX_CONNS; c++) {
        if (c->fd < 0 || c->state != WAITING || c->request != request) continue;
        if (status == NOT_PRIMARY) { /* never executed, so safe to try again */
            c->state = QUEUED;
            c->retry_at = now_ms() + 50;
        } else {
            respond(c, status, body);
        }
    }
}

static void answer_first_held(bool ok) {
    Held *h = held;
    if (!(held = h->next)) held_tail = &held;
    answer(h->origin, h->request, ok ? h->status : 503, ok ? slice(&h->body) : (Slice){});
    release(&h->body);
    free(h);
}

/* ---- views ---- */

static void reset_election() { election_at = now_ms() + ELECTION_MS + random() % ELECTION_MS; }

static void become_backup() {
    if (role == PRIMARY) {
        note("no longer primary");
        reset_election();
    }
    while (held) answer_first_held(false);
    role = BACKUP;
    primary = -1;
}

static void originate(Slice key, Slice value) {
    Buf b = {};
    put_stamp(&b, (Stamp){view, last.seq + 1});
    putstr(&b, key);
    putstr(&b, value);
    log_update(slice(&b));
    release(&b);
}

static void canvass(int type) {
    votes = 0;
    reset_election();
    for (int i = 0; i < nodes; i++) {
        if (i == self) continue;
        Buf m = message(type);
        put_stamp(&m, last);
        send_to(i, &m);
    }
}

static void count_vote(int from) {
    votes |= 1u << from;
    if (__builtin_popcount(votes) < majority()) return;
    if (role == POLLING) {
        role = CANDIDATE;
        view++;
        voted = self + 1;
        save_view();
        canvass(M_ELECT);
        count_vote(self);
        return;
    }
    note("primary of view %lu at seq %lu", view, last.seq);
    role = PRIMARY;
    primary = self;
    for (Peer *p = peers; p < peers + nodes; p++) {
        p->known = p->waiting = false;
        p->at = (Stamp){};
        p->acked_round = p->sent_at = 0;
        p->heard_at = now_ms();
    }
    originate((Slice){}, (Slice){});
}

/* ---- replication ---- */

static void execute(int origin, u64 request, bool is_put, Slice key, Slice value) {
    if (role != PRIMARY) { answer(origin, request, NOT_PRIMARY, (Slice){}); return; }
    Held *h = calloc(1, sizeof *h);
    if (!h) die("calloc");
    *h = (Held){.origin = origin, .request = request, .status = 200};
    if (is_put) {
        originate(key, value);
    } else {
        Item *it = *find(key);
        if (it) put(&h->body, it->value.p, it->value.n);
        else h->status = 404;
    }
    h->seq = last.seq;
    h->round = wanted_round = sync_round + 1;
    *held_tail = h;
    held_tail = &h->next;
}

static void sync_backup(int to) {
    Peer *p = &peers[to];
    u64 now = now_ms();
    if (!p->connected || p->out.n) return;
    if (p->waiting) {
        if (now < p->resend_at) return;
        p->known = false;
    } else if (same(p->at, last) && p->acked_round >= wanted_round && now < p->sent_at + HEARTBEAT_MS) {
        return;
    }
    Buf m = message(M_SYNC);
    put64(&m, p->sent_round = ++sync_round);
    Update *u = &history[(p->at.seq + 1) % HISTORY];
    p->resend_at = now + 2 * HEARTBEAT_MS;
    if (!p->known || same(p->at, last)) {
        put64(&m, SYNC_PING);
    } else if (u->seq == p->at.seq + 1 && u->prev_view == p->at.view) {
        put64(&m, SYNC_UPDATES);
        put_stamp(&m, p->at);
        for (u64 seq = u->seq; seq <= last.seq && m.n < MAX_BATCH; seq++)
            putstr(&m, slice(&history[seq % HISTORY].data));
    } else {
        note("sending state to node %d", to + 1);
        put64(&m, SYNC_STATE);
        encode_state(&m);
    }
    if (!p->waiting) p->awaited_round = p->sent_round;
    p->waiting = true;
    p->sent_at = now;
    send_to(to, &m);
}

static void on_sync(int from, u64 their_view, Slice s) {
    u64 round = get64(&s), kind = get64(&s);
    if (s.bad) return;
    if (their_view == view) {
        role = BACKUP;
        primary = from;
        if (kind == SYNC_UPDATES) {
            if (same(get_stamp(&s), last))
                while (s.n && !s.bad) log_update(getstr(&s));
        } else if (kind == SYNC_STATE) {
            Slice peek = s;
            if (older(last, get_stamp(&peek))) {
                load_state(s);
                checkpoint();
            }
        }
        primary_heard_at = now_ms();
        reset_election();
    }
    Buf m = message(M_ACK);
    put64(&m, their_view);
    put64(&m, round);
    put_stamp(&m, last);
    send_to(from, &m);
}

static void on_ack(Peer *p, Slice s) {
    u64 for_view = get64(&s), round = get64(&s);
    Stamp at = get_stamp(&s);
    if (s.bad || role != PRIMARY || for_view != view || round <= p->acked_round) return;
    p->at = at;
    p->known = true;
    p->acked_round = round;
    p->heard_at = now_ms();
    /* The pings that were sent meanwhile need not be answered first. */
    if (bug_ping_livelock ? round == p->sent_round : round >= p->awaited_round) p->waiting = false;
}

static void on_message(Slice s) {
    u64 type = get64(&s), from = get64(&s), their_view = get64(&s);
    if (s.bad || from >= (u64)nodes || from == (u64)self) return;
    if (their_view > view) {
        become_backup();
        view = their_view;
        voted = 0;
        save_view();
    }
    switch (type) {
    case M_POLL: { /* would we vote? Keeps a cut-off node from forcing new views. */
        Stamp at = get_stamp(&s);
        if (role == PRIMARY || now_ms() < primary_heard_at + ELECTION_MS || older(at, last)) break;
        Buf m = message(M_POLL_OK);
        send_to(from, &m);
        break;
    }
    case M_POLL_OK:
        if (role == POLLING && their_view == view) count_vote(from);
        break;
    case M_ELECT: {
        Stamp at = get_stamp(&s);
        if (their_view != view || (voted && voted != from + 1) || older(at, last)) break;
        become_backup();
        voted = from + 1;
        save_view();
        reset_election();
        Buf m = message(M_VOTE);
        send_to(from, &m);
        break;
    }
    case M_VOTE:
        if (role == CANDIDATE && their_view == view) count_vote(from);
        break;
    case M_SYNC:
        on_sync(from, their_view, s);
        break;
    case M_ACK:
        on_ack(&peers[from], s);
        break;
    case M_REQUEST:
    case M_ANSWER: {
        u64 request = get64(&s), code = get64(&s);
        Slice first = getstr(&s), second = type == M_REQUEST ? getstr(&s) : (Slice){};
        if (s.bad) break;
        if (type == M_REQUEST) execute(from, request, code, first, second);
        else answer(self, request, code, first);
        break;
    }
    }
}

static void protocol_step() {
    if (role != PRIMARY && now_ms() >= election_at) {
        role = POLLING;
        primary = -1;
        canvass(M_POLL);
        count_vote(self);
    }
    make_durable();
    if (role != PRIMARY) return;
    while (held) {
        int acks = 1;
        for (int i = 0; i < nodes; i++) {
            Peer *p = &peers[i];
            acks += i != self && p->at.view == view && p->at.seq >= held->seq && p->acked_round >= held->round;
        }
        if (acks < majority()) break;
        answer_first_held(true);
    }
    int alive = 1;
    for (int i = 0; i < nodes; i++) {
        if (i == self) continue;
        sync_backup(i);
        alive += now_ms() < peers[i].heard_at + 2 * ELECTION_MS;
    }
    if (alive < majority()) become_backup();
}

/* ---- connections ---- */

static void parse_http(Conn *c) {
    char *end = memmem(c->in.p, c->in.n, "\r\n\r\n", 4);
    if (!end && c->in.n < MAX_HEAD) return;
    size_t head_len = end ? (size_t)(end - c->in.p) + 4 : MAX_HEAD;
    char head[MAX_HEAD] = "", method[8] = "", path[1025] = "";
    int minor = 0;
    if (head_len < MAX_HEAD) memcpy(head, c->in.p, head_len);
    char *field = strcasestr(head, "\r\nContent-Length:");
    u64 length = field ? strtoull(field + 17, nullptr, 10) : 0;
    if (sscanf(head, "%7s /%1024[^ ] HTTP/1.%d", method, path, &minor) != 3 || length > MAX_VALUE ||
        (strcmp(method, "GET") && strcmp(method, "PUT")) || strcasestr(head, "\r\nTransfer-Encoding:")) {
        c->keep_alive = false;
        respond(c, 400, (Slice){});
        return;
    }
    if (c->in.n < head_len + length) {
        if (!c->continued && strcasestr(head, "\r\nExpect: 100-continue"))
            put(&c->out, "HTTP/1.1 100 Continue\r\n\r\n", 25);
        c->continued = true;
        return;
    }
    c->continued = false;
    c->keep_alive = minor >= 1 && !strcasestr(head, "\r\nConnection: close");
    c->is_put = method[0] == 'P';
    c->key.n = c->value.n = 0;
    put(&c->key, path, strlen(path));
    put(&c->value, c->in.p + head_len, length);
    consume(&c->in, head_len + length);
    c->state = QUEUED;
    c->retry_at = 0;
    c->deadline = now_ms() + REQUEST_MS;
}

static void serve_client(Conn *c) {
    if (c->state == READING && c->in.n && !c->closing) parse_http(c);
    if (c->state != READING && now_ms() >= c->deadline) respond(c, 503, (Slice){});
    if (c->state != QUEUED || primary < 0 || now_ms() < c->retry_at) return;
    if (primary != self && !peers[primary].connected) return;
    c->state = WAITING;
    c->request = next_request++;
    if (primary == self) {
        execute(self, c->request, c->is_put, slice(&c->key), slice(&c->value));
        return;
    }
    Buf m = message(M_REQUEST);
    put64(&m, c->request);
    put64(&m, c->is_put);
    putstr(&m, slice(&c->key));
    putstr(&m, slice(&c->value));
    send_to(primary, &m);
}

static void close_conn(Conn *c) {
    close(c->fd);
    release(&c->in);
    release(&c->out);
    release(&c->key);
    release(&c->value);
    *c = (Conn){.fd = -1};
}

static void read_conn(Conn *c) {
    char chunk[65536];
    ssize_t n = read(c->fd, chunk, sizeof chunk);
    if (n < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (n <= 0) { close_conn(c); return; }
    put(&c->in, chunk, n);
    c->active_at = now_ms();
    if (!c->peer && (unsigned char)c->in.p[0] == PEER_MAGIC) {
        c->peer = true;
        consume(&c->in, 1);
    }
    while (c->peer) {
        Slice s = slice(&c->in), m = getstr(&s);
        if (m.bad) break;
        on_message(m);
        consume(&c->in, 8 + m.n);
    }
}

/* Returns the bytes sent, or -1 if the connection is broken. */
static ssize_t flush(int fd, Buf *b) {
    ssize_t n = b->n ? write(fd, b->p, b->n) : 0;
    if (n < 0) return errno == EAGAIN || errno == EINTR ? 0 : -1;
    consume(b, n);
    return n;
}

static void tune(int fd) {
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){LINK_MS}, sizeof(int));
}

static void drop_link(Peer *p) {
    close(p->fd);
    release(&p->out);
    p->fd = -1;
    p->connected = false;
    p->retry_at = now_ms() + RECONNECT_MS;
}

static void maintain_link(Peer *p) {
    if (p->fd < 0) {
        if (now_ms() < p->retry_at) return;
        if ((p->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)) < 0) return;
        tune(p->fd);
        put(&p->out, &PEER_MAGIC, 1);
        p->progress_at = now_ms();
        if (connect(p->fd, (struct sockaddr *)&p->addr, sizeof p->addr) && errno != EINPROGRESS) drop_link(p);
        return;
    }
    ssize_t n = p->connected ? flush(p->fd, &p->out) : 0;
    if (n > 0) p->progress_at = now_ms();
    if (n < 0 || (p->out.n && now_ms() > p->progress_at + LINK_MS)) drop_link(p);
}

static void accept_conns(int listener) {
    for (int fd; (fd = accept4(listener, nullptr, nullptr, SOCK_NONBLOCK)) >= 0;) {
        Conn *c = conns;
        while (c < conns + MAX_CONNS && c->fd >= 0) c++;
        if (c == conns + MAX_CONNS) { close(fd); continue; }
        tune(fd);
        *c = (Conn){.fd = fd, .active_at = now_ms()};
    }
}

static void loop_once(int listener) {
    struct pollfd fds[1 + MAX_NODES + MAX_CONNS];
    Conn *polled[MAX_CONNS];
    int count = 0;
    fds[0] = (struct pollfd){listener, POLLIN, 0};
    for (int i = 0; i < nodes; i++)
        fds[1 + i] = (struct pollfd){peers[i].fd, POLLIN | (peers[i].out.n ? POLLOUT : 0), 0};
    for (Conn *c = conns; c < conns + MAX_CONNS; c++) {
        if (c->fd < 0) continue;
        short events = (c->state == READING && !c->closing ? POLLIN : 0) | (c->out.n ? POLLOUT : 0);
        fds[1 + nodes + count] = (struct pollfd){c->fd, events, 0};
        polled[count++] = c;
    }
    if (poll(fds, 1 + nodes + count, 20) < 0 && errno != EINTR) die("poll");

    for (int i = 0; i < nodes; i++) {
        if (fds[1 + i].revents & (POLLIN | POLLERR | POLLHUP)) drop_link(&peers[i]);
        else if (fds[1 + i].revents & POLLOUT) peers[i].connected = true;
    }
    for (int i = 0; i < count; i++)
        if (fds[1 + nodes + i].revents & (POLLIN | POLLERR | POLLHUP)) read_conn(polled[i]);
    if (fds[0].revents) accept_conns(listener);
    for (Conn *c = conns; c < conns + MAX_CONNS; c++)
        if (c->fd >= 0 && !c->peer) serve_client(c);

    protocol_step();

    for (int i = 0; i < nodes; i++)
        if (i != self) maintain_link(&peers[i]);
    for (Conn *c = conns; c < conns + MAX_CONNS; c++)
        if (c->fd >= 0 && (flush(c->fd, &c->out) < 0 || (c->closing && !c->out.n) ||
                           now_ms() > c->active_at + IDLE_MS))
            close_conn(c);
}

static bool resolve(char *text, struct sockaddr_in *out) {
    char *port = strrchr(text, ':');
    if (!port) return false;
    *port++ = 0;
    struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
    if (getaddrinfo(text, port, &hints, &found)) return false;
    memcpy(out, found->ai_addr, sizeof *out);
    freeaddrinfo(found);
    return true;
}

int main(int argc, char **argv) {
    if (argc != 4) {
        fprintf(stderr, "usage: %s ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR\n", argv[0]);
        return 2;
    }
    bug_ping_livelock = bug("ping_livelock");
    self = atoi(argv[1]) - 1;
    for (char *a = strtok(strdup(argv[2]), ","); a; a = strtok(nullptr, ",")) {
        if (nodes == MAX_NODES || !resolve(a, &peers[nodes].addr)) { note("bad address list"); return 2; }
        peers[nodes++].fd = -1;
    }
    if (self < 0 || self >= nodes) { note("bad node id"); return 2; }
    for (int i = 0; i < MAX_CONNS; i++) conns[i].fd = -1;
    signal(SIGPIPE, SIG_IGN);
    int entropy = open("/dev/urandom", O_RDONLY);
    if (entropy < 0 || read(entropy, &next_request, 8) != 8) die("/dev/urandom");
    close(entropy);
    srandom(next_request);

    int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (listener < 0) die("socket");
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&peers[self].addr, sizeof peers[self].addr) || listen(listener, 128))
        die("listen");
    recover(argv[3]);
    reset_election();
    for (;;) loop_once(listener);
}
