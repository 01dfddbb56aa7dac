// The lesson "Ack & Quorum Lite" as a student might solve it: one leader and two followers, with
// blocking sockets, poll(2) and a write-ahead log. Nothing in it knows of quorate.
//
//   lesson leader [MISTAKE]
//   lesson follower LEADER_ADDRESS [MISTAKE]
//
// Clients send SET and GET in RESP2 to port 6379, one client at a time. The mistakes:
//   hasty       the leader says OK before the quorum has answered
//   counts_crc  the leader counts an ack that reports a CRC failure
//   no_reship   the leader does not ship a record again after a CRC failure
//   restarts    the timeout starts again with each poll()
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { FOLLOWERS = 2, MOST_RECORDS = 4096, REPL_PORT = 7000, CLIENT_PORT = 6379, TIMEOUT_MS = 100 };
enum { ACK_OK, ACK_BAD_CRC };

struct record {
  uint32_t lsn;
  char key[28], value[28];
  uint32_t crc;
};

// `lsn` is the last record that the follower has on its disk.
struct repl_ack {
  uint32_t lsn, status, crc;
};

struct repl_config {
  int listener, quorum;
  struct follower {
    int fd;
    uint32_t acked, shipped;
  } followers[FOLLOWERS];
};

static const char* mistake = "";
static struct record records[MOST_RECORDS];  // by LSN
static uint32_t last_lsn;
static int wal;
static pthread_mutex_t wal_lock = PTHREAD_MUTEX_INITIALIZER;

static int makes(const char* name) { return strcmp(mistake, name) == 0; }

static void check(int holds, const char* what) {
  if (holds) return;
  perror(what);
  exit(1);
}

static uint32_t crc32(const void* data, size_t size) {
  uint32_t crc = ~0U;
  for (const unsigned char* byte = data; size-- > 0; ++byte) {
    crc ^= *byte;
    for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc;
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int listen_on(int port) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(port)};
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  check(bind(fd, (const struct sockaddr*)&any, sizeof any) == 0 && listen(fd, 64) == 0, "listen");
  return fd;
}

static void give_up_after(int fd, int ms) {
  const struct timeval limit = {ms / 1000, ms % 1000 * 1000};
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
}

// ---- the write-ahead log

static int is_sound(const struct record* record) {
  return record->crc == crc32(record, offsetof(struct record, crc));
}

// After a kill the log may be only in the page cache, so it is synced before anything is promised.
static void wal_open(void) {
  const int folder = open(".", O_RDONLY);
  wal = open("wal", O_RDWR | O_CREAT | O_APPEND, 0644);
  struct record next;
  while (read(wal, &next, sizeof next) == sizeof next && is_sound(&next) &&
         next.lsn == last_lsn + 1)
    records[++last_lsn] = next;
  check(ftruncate(wal, last_lsn * sizeof next) == 0 && fsync(wal) == 0 && fsync(folder) == 0,
        "wal");
}

static void wal_append(const struct record* record) {
  check(record->lsn < MOST_RECORDS, "the log is full");
  check(write(wal, record, sizeof *record) == sizeof *record && fsync(wal) == 0, "wal");
  pthread_mutex_lock(&wal_lock);
  records[++last_lsn] = *record;
  pthread_mutex_unlock(&wal_lock);
}

// ---- the leader

static void drop(struct follower* follower) {
  close(follower->fd);
  follower->fd = -1;
}

static void ship(struct follower* follower) {
  const ssize_t size = (last_lsn - follower->shipped) * sizeof(struct record);
  if (size > 0 && write(follower->fd, &records[follower->shipped + 1], size) != size)
    drop(follower);
  follower->shipped = last_lsn;
}

static void read_ack(struct follower* follower) {
  struct repl_ack ack;
  if (recv(follower->fd, &ack, sizeof ack, MSG_WAITALL) != sizeof ack ||
      ack.crc != crc32(&ack, offsetof(struct repl_ack, crc)) || ack.lsn > last_lsn) {
    drop(follower);
    return;
  }
  follower->acked = ack.status == ACK_BAD_CRC && makes("counts_crc") ? ack.lsn + 1 : ack.lsn;
  if (ack.status == ACK_BAD_CRC && !makes("no_reship")) follower->shipped = follower->acked;
  if (follower->shipped > last_lsn) follower->shipped = follower->acked;  // its first ack
}

// A follower is known by the last bit of its address.
static void accept_follower(struct repl_config* config) {
  struct sockaddr_in from;
  const int fd = accept(config->listener, (struct sockaddr*)&from, &(socklen_t){sizeof from});
  struct follower* const follower = &config->followers[ntohl(from.sin_addr.s_addr) & 1];
  drop(follower);
  give_up_after(fd, 10);
  *follower = (struct follower){fd, 0, UINT32_MAX};
}

static int repl_wait_quorum(struct repl_config* config, uint32_t lsn, int timeout_ms) {
  const long deadline = now_ms() + timeout_ms;
  for (;;) {
    struct pollfd fds[FOLLOWERS + 1] = {[FOLLOWERS] = {config->listener, POLLIN, 0}};
    int acks = 0;
    for (int i = 0; i < FOLLOWERS; ++i) {
      struct follower* const follower = &config->followers[i];
      if (follower->fd >= 0 && follower->shipped < last_lsn) ship(follower);
      acks += follower->acked >= lsn;
      fds[i] = (struct pollfd){follower->fd, POLLIN, 0};
    }
    if (acks >= config->quorum) return 1;
    const long left = makes("restarts") ? timeout_ms : deadline - now_ms();
    if (left <= 0 || poll(fds, FOLLOWERS + 1, (int)left) <= 0) return 0;
    for (int i = 0; i < FOLLOWERS; ++i)
      if (fds[i].revents != 0) read_ack(&config->followers[i]);
    if (fds[FOLLOWERS].revents != 0) accept_follower(config);
  }
}

static void set(struct repl_config* config, int client, const char* key, const char* value) {
  struct record record = {.lsn = last_lsn + 1};
  strcpy(record.key, key);
  strcpy(record.value, value);
  record.crc = crc32(&record, offsetof(struct record, crc));
  wal_append(&record);
  if (makes("hasty")) dprintf(client, "+OK\r\n");
  const int has_quorum = repl_wait_quorum(config, record.lsn, TIMEOUT_MS);
  if (!makes("hasty")) dprintf(client, has_quorum ? "+OK\r\n" : "-TIMEOUT no quorum\r\n");
}

// ---- clients

static void get(int client, const char* key) {
  pthread_mutex_lock(&wal_lock);
  uint32_t lsn = last_lsn;
  pthread_mutex_unlock(&wal_lock);
  while (lsn > 0 && strcmp(records[lsn].key, key) != 0) --lsn;
  if (lsn == 0)
    dprintf(client, "$-1\r\n");
  else
    dprintf(client, "$%zu\r\n%s\r\n", strlen(records[lsn].value), records[lsn].value);
}

// False also for a word that does not fit into a record: that ends the connection.
static int read_word(FILE* in, char word[28]) {
  size_t size;
  return fscanf(in, " $%zu %27s", &size, word) == 2 && strlen(word) == size;
}

// `config` is null on a follower.
static void* serve(void* config) {
  for (const int listener = listen_on(CLIENT_PORT);;) {
    const int client = accept(listener, NULL, NULL);
    give_up_after(client, 1000);
    FILE* const in = fdopen(client, "r");
    char verb[8], key[28], value[28];
    for (int words; fscanf(in, " *%d $%*d %7s", &words, verb) == 2 && read_word(in, key);) {
      if (words == 3 && !read_word(in, value)) break;
      if (words == 2)
        get(client, key);
      else if (config != NULL)
        set(config, client, key, value);
      else
        dprintf(client, "-NOTLEADER\r\n");
    }
    fclose(in);
  }
  return NULL;
}

// ---- a follower

static int send_ack(int fd, uint32_t status) {
  struct repl_ack ack = {last_lsn, status, 0};
  ack.crc = crc32(&ack, offsetof(struct repl_ack, crc));
  return write(fd, &ack, sizeof ack) == sizeof ack;
}

static void follow(int fd) {
  struct record record;
  for (uint32_t status = ACK_OK;
       send_ack(fd, status) && recv(fd, &record, sizeof record, MSG_WAITALL) == sizeof record;) {
    status = is_sound(&record) ? ACK_OK : ACK_BAD_CRC;
    if (status == ACK_OK && record.lsn == last_lsn + 1) wal_append(&record);
  }
}

int main(int argc, char** argv) {
  const int is_leader = argc > 1 && strcmp(argv[1], "leader") == 0;
  check(is_leader || argc > 2, "usage: lesson leader | lesson follower ADDRESS");
  if (argc > 3 - is_leader) mistake = argv[3 - is_leader];
  signal(SIGPIPE, SIG_IGN);
  wal_open();
  if (is_leader) {
    puts("leads");
    serve(&(struct repl_config){listen_on(REPL_PORT), FOLLOWERS, {{-1, 0, 0}, {-1, 0, 0}}});
  }
  pthread_create(&(pthread_t){0}, NULL, serve, NULL);
  for (;; usleep(20000)) {
    const struct sockaddr_in leader = {AF_INET, htons(REPL_PORT), {inet_addr(argv[2])}, {0}};
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    give_up_after(fd, 3000);  // a leader that has lost its power says nothing
    if (connect(fd, (const struct sockaddr*)&leader, sizeof leader) == 0) follow(fd);
    close(fd);
  }
}
