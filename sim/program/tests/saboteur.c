// The subject of the tests of sabotage: a small, sound store, in which one gross bug can be
// switched on.
//
//   saboteur serve BUG      speaks RESP and HTTP on port 7000
//   saboteur forward ADDRESS passes both on to that store, and answers with errors without it
//   saboteur client ADDRESS is a client of quorate's line protocol
//   saboteur ping ADDRESS   ends once a read is answered
//   saboteur test ADDRESS ID checks by itself that it reads what it has written
//
// The variable OLD_BUG adds an unrelated failure. TIMER lets the server wake up while it is idle.
// NOISY lets it log harmless lines that look like crashes. PLANTED names a bug that strikes
// PLANTED_MS after each start, or with LATER only after a restart. FOLLOWS makes it refuse RESP.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <assert.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// The first run of a sweep makes three writes, and would refuse a server that fails in those.
enum { kPort = 7000, kWord = 64, kLine = 4096, kMostEntries = 20000, kSoundEntries = 4 };

static struct Entry { char key[kWord], value[kWord]; } entries[kMostEntries];
static int count, log_file;
static const char* bug;
static time_t started_at;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static int is(const char* one, const char* other) { return one != NULL && strcmp(one, other) == 0; }

static void fail_assertion(const char* message) {
  FILE* const out = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "a");
  fprintf(
      out,
      "{\"antithesis_assert\": {\"assert_type\": \"always\", \"hit\": true, \"condition\": false, "
      "\"message\": \"%s\", \"location\": {\"file\": \"wrapper.c\", \"begin_line\": 1}}}\n",
      message);
  fclose(out);
}

static void segfault(void) { *(volatile int*)NULL = 0; }
static void on_sigterm(int number) { assert(number == 0); }

static void* strike_later(void* planted) {
  usleep(1000 * atoi(getenv("PLANTED_MS")));
  if (is(planted, "segfaults") || (is(planted, "child_segfaults") && fork() == 0)) segfault();
  if (is(planted, "aborts")) abort();
  if (is(planted, "exits")) exit(1);
  if (is(planted, "fails_assertion")) fail_assertion("no job is lost");
  if (is(planted, "freezes")) pthread_mutex_lock(&mutex);
  return NULL;
}

static void plant_bug(void) {
  if (getenv("NOISY") != NULL)
    fputs("net.c:40: ERROR: connection refused, retrying\npanic: recovered, all is well\n", stderr);
  if (getenv("PLANTED") == NULL) return;
  const int was_restarted = access("started", F_OK) == 0;
  fsync(open("started", O_WRONLY | O_CREAT, 0644));
  pthread_t thread;
  if (was_restarted || getenv("LATER") == NULL)
    pthread_create(&thread, NULL, strike_later, getenv("PLANTED"));
}

static int listen_on_port(void) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in place = {AF_INET, htons(kPort)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, &place, sizeof place) != 0) exit(3);
  listen(listener, SOMAXCONN);
  return listener;
}

// Returns -1 if it fails.
static int dial(const char* address, int timeout_us) {
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in place = {AF_INET, htons(kPort), {inet_addr(address)}};
  for (int option = SO_RCVTIMEO; option <= SO_SNDTIMEO; ++option)
    setsockopt(server, SOL_SOCKET, option, &(struct timeval){0, timeout_us},
               sizeof(struct timeval));
  if (connect(server, &place, sizeof place) == 0) return server;
  close(server);
  return -1;
}

// ---- the store

static void append(const char* key, const char* value) {
  struct Entry* const entry = &entries[count++];
  snprintf(entry->key, kWord, "%s", key);
  snprintf(entry->value, kWord, "%s", is(bug, "garbles") && count > kSoundEntries ? "0" : value);
  if (write(log_file, entry, sizeof *entry) != sizeof *entry) exit(3);
  if (!is(bug, "skips_sync") && fsync(log_file) != 0) exit(3);
  if (count % (2 * kSoundEntries) != 0) return;
  if (is(bug, "segfaults") || (is(bug, "child_segfaults") && fork() == 0)) segfault();
  if (is(bug, "aborts")) abort();
  if (is(bug, "fails_assertion")) fail_assertion("no money is lost");
  wait(NULL);
}

// Writes the answer as in RESP. Returns the key's value before the request, or the empty text.
static const char* execute(char words[][kWord], char* answer) {
  pthread_mutex_lock(&mutex);
  if (is(getenv("OLD_BUG"), "crash") && time(NULL) < started_at - 30) segfault();
  const int seen = is(bug, "stale") && count > kSoundEntries ? kSoundEntries : count;
  const char* value = "";
  char* end = answer + sprintf(answer, "+");
  for (int i = 0; i < seen; ++i) {
    if (!is(entries[i].key, words[1])) continue;
    value = entries[i].value;
    if (i >= atoi(words[2]) && end < answer + kLine / 2)
      end += sprintf(end, "%s%d:%s", end > answer + 1 ? " " : "", i, value);
  }
  if (is(words[0], "poll")) {
    sprintf(end, end > answer + 1 ? "" : "OK");
  } else if (is(words[0], "GET")) {
    sprintf(answer, *value ? "$%zu\r\n%s" : "$-1", strlen(value), value);
  } else if (is(words[0], "DEL")) {
    sprintf(answer, ":%d", *value != 0);
    append(words[1], "");
  } else if (is(words[0], "CAS")) {
    sprintf(answer, ":%d", is(value, words[2]));
    if (is(value, words[2])) append(words[1], words[3]);
  } else {
    sprintf(answer, is(words[0], "send") ? ":%d" : "+OK", count);
    append(words[1], words[2]);
  }
  pthread_mutex_unlock(&mutex);
  return value;
}

static void* talk(void* connection) {
  FILE* const in = connection;
  char words[4][kWord] = {""}, answer[kLine], form[kWord];
  int size = 0, got = 0;
  while (got == size && fscanf(in, " *%d", &size) == 1) {
    for (got = 0; got < size && fscanf(in, " $%*d %63s", words[got]) == 1 && getc(in) == '\r';)
      ++got;
    if (got < size) break;
    getenv("FOLLOWS") != NULL ? strcpy(answer, "-NOTLEADER") : execute(words, answer);
    dprintf(fileno(in), "%s\r\n", answer);
  }
  if (size == 0 &&
      fscanf(in, "%63s /%63[^/]/%63[^/]/%63s", words[0], form, words[1], words[2]) == 4 &&
      getc(in) == ' ') {
    while (fgets(answer, kLine, in) != NULL && !is(answer, "\r\n")) continue;
    const char* const value = execute(words, answer);
    size = sprintf(answer, is(form, "json") ? "{\"value\": \"%s\"}" : "%s", value);
    dprintf(fileno(in), "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", size, answer);
  }
  fclose(in);
  return NULL;
}

// Writes the log again, as after a failed sync its pages may be only in the cache.
static void recover(void) {
  log_file = open("log", O_RDWR | O_CREAT | (is(bug, "forgets") ? O_TRUNC : 0), 0644);
  const long size = read(log_file, entries, sizeof entries);
  while (count < size / (long)sizeof *entries && *entries[count].key) ++count;
  const long whole = count * (long)sizeof *entries;
  lseek(log_file, 0, SEEK_SET);
  if (write(log_file, entries, whole) != whole || ftruncate(log_file, whole) != 0 ||
      fsync(log_file) != 0 || fsync(open(".", O_RDONLY)) != 0)
    exit(3);
}

static void serve(void) {
  recover();
  started_at = time(NULL);
  if (is(getenv("OLD_BUG"), "assertion")) fail_assertion("the banner has no typo");
  if (is(bug, "aborts_at_sigterm"))
    sigaction(SIGTERM, &(struct sigaction){.sa_handler = on_sigterm}, NULL);
  if (is(bug, "exits_at_restart") && count > 0) exit(1);
  struct pollfd listener = {listen_on_port(), POLLIN};
  fputs("serves\n", stderr);
  plant_bug();
  if (is(bug, "never_serves_again") && count > 0) listener.events = 0;
  for (pthread_t thread;;) {
    if (poll(&listener, 1, getenv("TIMER") != NULL ? 100 : -1) <= 0) continue;
    pthread_create(&thread, NULL, talk, fdopen(accept(listener.fd, NULL, NULL), "r"));
    pthread_detach(thread);
  }
}

// ---- a service in front of it

static const char* store_address;

static void* relay(void* connection) {
  enum { kPatienceMs = 150 };
  struct pollfd ends[] = {{fileno(connection), POLLIN}, {-1, POLLIN}};
  char bytes[kLine], first = 0;
  int is_waiting = 0;
  pthread_mutex_lock(&mutex);  // for the bug "freezes"
  pthread_mutex_unlock(&mutex);
  while (poll(ends, 2, is_waiting ? kPatienceMs : -1) > 0) {
    const int from = ends[1].revents != 0;
    const int size = (int)read(ends[from].fd, bytes, sizeof bytes);
    if (size <= 0) break;
    is_waiting = from == 0;
    if (first == 0) {
      first = bytes[0];
      ends[1].fd = dial(store_address, 1000 * kPatienceMs);
    }
    int sent = 0, more = 1;
    while (sent < size && (more = (int)write(ends[!from].fd, bytes + sent, size - sent)) > 0)
      sent += more;
    if (sent < size) break;
  }
  if (is_waiting)
    dprintf(ends[0].fd, first == '*' ? "-ERR no store\r\n"
                                     : "HTTP/1.1 502 No Store\r\nContent-Length: 0\r\n\r\n");
  close(ends[1].fd);
  fclose(connection);
  return NULL;
}

static void forward(const char* address) {
  store_address = address;
  const int listener = listen_on_port();
  plant_bug();
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, NULL, relay, fdopen(accept(listener, NULL, NULL), "r"));
}

// ---- its clients

// Returns the body of the answer, or null if there is none.
static const char* ask(const char* address, const char* method, const char* key,
                       const char* value) {
  static char answer[kLine];
  const int server = dial(address, 300000);
  memset(answer, 0, kLine);
  if (server >= 0 && dprintf(server, "%s /text/%s/%s HTTP/1.1\r\n\r\n", method, key, value) > 0)
    recv(server, answer, kLine - 1, MSG_WAITALL);
  close(server);
  const char* const body = strstr(answer, "\r\n\r\n");
  if (body == NULL || strstr(answer, " 200 ") == NULL) return NULL;
  return atoi(strchr(answer, ':') + 1) == strlen(body + 4) ? body + 4 : NULL;
}

static void be_client(const char* address) {
  for (char line[kLine], key[kWord], value[kLine] = "-"; fgets(line, kLine, stdin) != NULL;
       fflush(stdout)) {
    const int writes = sscanf(line, "%*s %63s %s", key, value) == 2;
    const char* const body = ask(address, writes ? "PUT" : "GET", key, value);
    printf(body == NULL ? "unknown\n" : writes ? "ok\n" : "ok %s\n", body);
  }
}

static int be_test(const char* address, const char* id) {
  if (ask(address, "PUT", id, id) == NULL) return 0;
  usleep(150000);
  const char* const body = ask(address, "GET", id, "-");
  if (body == NULL || is(body, id)) return 0;
  puts("a write is lost");
  return 1;
}

static int ping(const char* address) {
  while (ask(address, "GET", "k", "-") == NULL) sleep(1);
  return 0;
}

int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_IGN);
  if (argc == 4) return be_test(argv[2], argv[3]);
  if (is(argv[1], "ping")) return ping(argv[2]);
  if (is(argv[1], "forward")) forward(argv[2]);
  bug = argv[2];
  is(argv[1], "serve") ? serve() : be_client(argv[2]);
}
