// A small cluster for tests. Node 1 is the fixed leader, and streams its synced log to the others.
//
//   follow ID LEADER_ADDRESS VARIANT
//
//   sound          no mistake
//   keeps_half     a follower keeps half a record when its connection breaks
//   stays_frozen   the leader takes no more writes after a handover has failed
//   patient        no mistake, but a follower waits 60 s for a silent leader
//   one_send       no mistake, but a follower expects a new socket to take its whole greeting
//   forwards       no mistake, and followers pass writes on to the leader
//   dials_once     likewise, but a follower never replaces the connection that it uses for that
//   stops_at_end   a follower that comes back gets the records that it lacks, but no later ones
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kPort = 6379, kMostWords = 3, kMostRecords = 100000, kLongestRecord = 1 << 17 };

static const char* variant;
static const char* leader;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t log_has_grown = PTHREAD_COND_INITIALIZER;
static char* records[kMostRecords];  // each is "KEY VALUE"
static int count;
static int log_fd = -1;  // only the leader has a log
static _Atomic int is_frozen;
static char partial[kLongestRecord];  // the beginning of the next record
static size_t partial_size;

static int is(const char* one, const char* other) { return strcmp(one, other) == 0; }

// Returns a connection whose reads time out, or -1.
static int dial(const char* address, int timeout_s) {
  const struct sockaddr_in to = {AF_INET, htons(kPort), {inet_addr(address)}};
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){1}, sizeof(struct timeval));
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){timeout_s}, sizeof(struct timeval));
  if (connect(fd, &to, sizeof to) == 0) return fd;
  close(fd);
  return -1;
}

// Appends a record for each whole line until the input ends. Returns the size of those lines.
static off_t read_records(int fd) {
  off_t total = 0;
  for (;;) {
    const ssize_t got = read(fd, partial + partial_size, sizeof partial - partial_size);
    if (got <= 0) return total;
    partial_size += got;
    for (const char* end; (end = memchr(partial, '\n', partial_size));) {
      const size_t size = end + 1 - partial;
      pthread_mutex_lock(&mutex);
      if (size > 1) records[count++] = strndup(partial, size - 1);
      pthread_mutex_unlock(&mutex);
      total += size;
      partial_size -= size;
      memmove(partial, end + 1, partial_size);
    }
  }
}

static void* follow(void* unused) {
  for (;; usleep(100000)) {
    const int fd = dial(leader, is(variant, "patient") ? 60 : 2);
    if (fd < 0) continue;
    if (!is(variant, "keeps_half")) partial_size = 0;
    char greeting[32];
    const int size = sprintf(greeting, "*2\r\n$4\r\nFROM\r\n$6\r\n%06d\r\n", count);
    const int sent = send(fd, greeting, size, is(variant, "one_send") ? MSG_DONTWAIT : 0);
    if (sent > 0 && sent < size) abort();
    read_records(fd);
    close(fd);
  }
}

// Sends the log from record `next` on, until the connection breaks. An empty line is a heartbeat.
static void ship(int fd, int next) {
  const int end = next > 0 && is(variant, "stops_at_end") ? count : kMostRecords;
  for (int is_open = 1; is_open;) {
    pthread_mutex_lock(&mutex);
    if (next >= count || next >= end)
      pthread_cond_timedwait(&log_has_grown, &mutex, &(struct timespec){time(NULL) + 1});
    char* line;
    const int size = asprintf(&line, "%s\n", next < count && next < end ? records[next++] : "");
    pthread_mutex_unlock(&mutex);
    is_open = write(fd, line, size) == size;
    free(line);
  }
}

// The first step of a handover: writes stop until the other node has answered.
static void offer_lead(int fd, const char* other) {
  is_frozen = 1;
  const int peer = dial(other, 1);
  char reply[8];
  const int has_answered =
      dprintf(peer, "*2\r\n$3\r\nGET\r\n$1\r\n-\r\n") > 0 && read(peer, reply, sizeof reply) > 0;
  close(peer);
  if (has_answered || !is(variant, "stays_frozen")) is_frozen = 0;
  dprintf(fd, has_answered ? "+OK\r\n" : "-ERR no answer\r\n");
}

static void get(int fd, const char* key) {
  const size_t size = strlen(key);
  const char* value = NULL;
  pthread_mutex_lock(&mutex);
  for (int i = 0; i < count; ++i)
    if (strncmp(records[i], key, size) == 0 && records[i][size] == ' ')
      value = records[i] + size + 1;
  pthread_mutex_unlock(&mutex);
  if (value)
    dprintf(fd, "$%zu\r\n%s\r\n", strlen(value), value);
  else
    dprintf(fd, "$-1\r\n");
}

static void forward(int fd, const char* key, const char* value) {
  static pthread_mutex_t in_use = PTHREAD_MUTEX_INITIALIZER;
  static int upstream = -1, has_failed;
  char reply[sizeof "+OK\r\n"] = "";
  pthread_mutex_lock(&in_use);
  if (upstream < 0 && !(has_failed && is(variant, "dials_once"))) upstream = dial(leader, 1);
  dprintf(upstream, "*3\r\n$3\r\nSET\r\n$%zu\r\n%s\r\n$%zu\r\n%s\r\n", strlen(key), key,
          strlen(value), value);
  recv(upstream, reply, sizeof reply - 1, MSG_WAITALL);
  const int is_confirmed = is(reply, "+OK\r\n");
  if (!is_confirmed) {
    close(upstream);
    upstream = -1;
    has_failed = 1;
  }
  pthread_mutex_unlock(&in_use);
  dprintf(fd, is_confirmed ? "+OK\r\n" : "-ERR no leader\r\n");
}

static void set(int fd, const char* key, const char* value) {
  if (log_fd < 0 && (is(variant, "forwards") || is(variant, "dials_once")))
    return forward(fd, key, value);
  pthread_mutex_lock(&mutex);
  const int takes_writes = log_fd >= 0 && !is_frozen;
  if (takes_writes) {
    if (asprintf(&records[count], "%s %s", key, value) < 0) exit(1);
    if (dprintf(log_fd, "%s\n", records[count++]) < 0 || fsync(log_fd) != 0) exit(1);
    pthread_cond_broadcast(&log_has_grown);
  }
  pthread_mutex_unlock(&mutex);
  dprintf(fd, takes_writes ? "+OK\r\n" : "-READONLY\r\n");
}

// Reads a request in RESP. Returns the number of its words, or 0 if it is incomplete.
static int read_request(FILE* in, char** words) {
  int size;
  if (fscanf(in, " *%d", &size) != 1 || size > kMostWords) return 0;
  for (int i = 0; i < size; ++i)
    if (fscanf(in, " $%*d %ms", &words[i]) != 1 || getc(in) != '\r') return 0;
  return size;
}

static void* talk(void* connection) {
  const int fd = (long)connection;
  FILE* const in = fdopen(fd, "r");
  char* words[kMostWords];
  for (int size; (size = read_request(in, words)) > 0;) {
    if (is(words[0], "FROM")) ship(fd, atoi(words[1]));
    if (is(words[0], "OFFER")) offer_lead(fd, words[1]);
    if (is(words[0], "GET")) get(fd, words[1]);
    if (is(words[0], "SET")) set(fd, words[1], words[2]);
    while (size > 0) free(words[--size]);
  }
  fclose(in);
  return NULL;
}

int main(int argc, char** argv) {
  if (argc != 4) return 2;
  leader = argv[2];
  variant = argv[3];
  signal(SIGPIPE, SIG_IGN);
  pthread_t thread;
  if (atoi(argv[1]) == 1) {
    log_fd = open("log", O_RDWR | O_CREAT | O_APPEND, 0644);
    if (ftruncate(log_fd, read_records(log_fd)) != 0 || fsync(log_fd) != 0) return 1;
  } else {
    pthread_create(&thread, NULL, follow, NULL);
  }
  const struct sockaddr_in address = {AF_INET, htons(kPort)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, &address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (;;) {
    const long fd = accept(listener, NULL, NULL);
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the argument only carries the descriptor
    if (fd >= 0 && pthread_create(&thread, NULL, talk, (void*)fd) == 0) pthread_detach(thread);
  }
}
