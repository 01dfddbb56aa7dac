// A solution of the exercise in sim/docs/own_solution.md. It does only what that page asks for.
// -DMISTAKE=NAME switches on one of the mistakes below.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum mistake {
  NONE,
  OK_BEFORE_QUORUM,
  QUORUM_IS_HALF,
  QUORUM_IS_TWO,
  QUORUM_IS_ALL,
  NO_LSN_CHECK,
  COUNTS_DUPLICATES,
  NO_CRC_CHECK,
  COUNTS_CRC_FAILURE,
  IGNORES_CRC_FAILURE,
  NO_TIMEOUT,
  OK_AT_TIMEOUT,
  TIMEOUT_RESTARTS,
  SUBTRACTS_TIME_TWICE,
  REUSES_LSN,
  FORGETS_VALUES,
};
#ifndef MISTAKE
#define MISTAKE NONE
#endif
static int makes(enum mistake mistake) { return mistake == MISTAKE; }

enum { MOST_FOLLOWERS = 4, MOST_RECORDS = 1024, TIMEOUT_MS = 1000, PEER_PORT = 7000 };
enum { ACK_OK, ACK_BAD_CRC };

// Against the page's advice, four bytes of padding follow the CRC, as they do in many solutions.
struct record {
  uint64_t lsn;
  char key[32], value[32];
  uint32_t crc;
};

struct ack {
  uint64_t lsn, status;
};

static struct record records[MOST_RECORDS];  // by LSN
static uint64_t last_lsn;
static struct pollfd followers[MOST_FOLLOWERS];
static int follower_count;

static void check(int holds, const char* what) {
  if (holds) return;
  perror(what);
  exit(1);
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static uint32_t crc_of(const struct record* record) {
  uint32_t crc = ~0U;
  for (size_t at = 0; at < offsetof(struct record, crc); ++at) {
    crc ^= ((const unsigned char*)record)[at];
    for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc;
}

static void append(const struct record* record) {
  const int wal = open("wal", O_WRONLY | O_CREAT | O_APPEND, 0644);
  check(write(wal, record, sizeof *record) == sizeof *record && fsync(wal) == 0, "wal");
  close(wal);
}

static int listen_on(int port) {
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(port)};
  check(bind(fd, (const struct sockaddr*)&any, sizeof any) == 0 && listen(fd, 8) == 0, "listen");
  return fd;
}

static void ship(int follower) {
  const ssize_t size = sizeof(struct record);
  check(write(followers[follower].fd, &records[last_lsn], size) == size, "ship");
}

static void ship_to_all(void) {
  for (int follower = 0; follower < follower_count; ++follower) ship(follower);
}

static int quorum(void) {
  if (makes(QUORUM_IS_HALF)) return follower_count / 2;
  if (makes(QUORUM_IS_TWO)) return 2;
  return makes(QUORUM_IS_ALL) ? follower_count : follower_count / 2 + 1;
}

// Returns whether the follower's next ack counts for the last record.
static int read_ack(int follower) {
  struct ack ack;
  check(recv(followers[follower].fd, &ack, sizeof ack, MSG_WAITALL) == sizeof ack, "ack");
  if (ack.status == ACK_OK || makes(COUNTS_CRC_FAILURE))
    return ack.lsn == last_lsn || makes(NO_LSN_CHECK);
  if (makes(COUNTS_DUPLICATES))
    ship_to_all();
  else if (!makes(IGNORES_CRC_FAILURE))
    ship(follower);
  return 0;
}

static int wait_for_quorum(void) {
  const long began = now_ms();
  long left = TIMEOUT_MS;
  for (int acks = 0; acks < quorum();) {
    if (!makes(TIMEOUT_RESTARTS))
      left = (makes(SUBTRACTS_TIME_TWICE) ? left : TIMEOUT_MS) - (now_ms() - began);
    if (left <= 0 || poll(followers, follower_count, makes(NO_TIMEOUT) ? -1 : (int)left) <= 0)
      return makes(OK_AT_TIMEOUT);
    for (int follower = 0; follower < follower_count; ++follower)
      if (followers[follower].revents != 0) acks += read_ack(follower);
  }
  return 1;
}

static void set(int client, const char* key, const char* value) {
  check(++last_lsn < MOST_RECORDS, "the log is full");
  struct record* const record = &records[last_lsn];
  record->lsn = last_lsn;
  snprintf(record->key, sizeof record->key, "%s", key);
  snprintf(record->value, sizeof record->value, "%s", value);
  record->crc = crc_of(record);
  append(record);
  ship_to_all();
  const int is_ok = makes(OK_BEFORE_QUORUM) || wait_for_quorum();
  if (!is_ok && makes(REUSES_LSN)) --last_lsn;
  dprintf(client, is_ok ? "+OK\r\n" : "-TIMEOUT\r\n");
}

static void get(int client, const char* key) {
  uint64_t lsn = last_lsn;
  while (lsn > 0 && strcmp(records[lsn].key, key) != 0) --lsn;
  if (lsn == 0 || makes(FORGETS_VALUES))
    dprintf(client, "$-1\r\n");
  else
    dprintf(client, "$%zu\r\n%s\r\n", strlen(records[lsn].value), records[lsn].value);
}

static void lead(void) {
  const int peers = listen_on(PEER_PORT), clients = listen_on(6379);
  for (int follower = 0; follower < follower_count; ++follower)
    followers[follower] = (struct pollfd){accept(peers, NULL, NULL), POLLIN, 0};
  for (;;) {
    const int client = accept(clients, NULL, NULL);
    FILE* const in = fdopen(client, "r");
    check(in != NULL, "accept");
    for (char verb[4], key[32], value[32]; fscanf(in, "%*s %*s %3s %*s %31s", verb, key) == 2;) {
      if (strcmp(verb, "GET") == 0)
        get(client, key);
      else if (fscanf(in, "%*s %31s", value) == 1)
        set(client, key, value);
    }
    fclose(in);
  }
}

static void follow(const char* leader) {
  const struct sockaddr_in address = {AF_INET, htons(PEER_PORT), {inet_addr(leader)}, {0}};
  int fd = -1;
  do {
    close(fd);
    usleep(100000);
    fd = socket(AF_INET, SOCK_STREAM, 0);
    check(fd >= 0, "socket");
  } while (connect(fd, (const struct sockaddr*)&address, sizeof address) != 0);
  for (struct record record; recv(fd, &record, sizeof record, MSG_WAITALL) == sizeof record;) {
    const int is_sound = record.crc == crc_of(&record) || makes(NO_CRC_CHECK);
    if (is_sound) append(&record);
    const struct ack ack = {record.lsn, is_sound ? ACK_OK : ACK_BAD_CRC};
    check(write(fd, &ack, sizeof ack) == sizeof ack, "ack");
  }
}

int main(int argc, char** argv) {
  check(argc == 3, "usage: repl ID ADDRESSES");
  const char* const leader = strtok(argv[2], ",");
  while (follower_count < MOST_FOLLOWERS && strtok(NULL, ",") != NULL) ++follower_count;
  if (strcmp(argv[1], "1") == 0)
    lead();
  else
    follow(leader);
}
