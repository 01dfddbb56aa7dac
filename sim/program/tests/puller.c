// A store in memory for tests, whose nodes pull each other's writes in batches of 1 MiB.
//
//   puller ID VARIANT ADDRESS...
//
// In these variants node 1 leads, and the others refuse clients:
//   sound          no mistake
//   skips          a batch omits a record that does not fit, and goes on with smaller ones
//   gives_up       a follower pulls nothing any more after one failure
//   witness        sound, but node 3 prints no entries
//   periodic       sound, but a follower pulls only every three seconds
//   slow           sound, but a batch has four records; /tmp/count says how many a node has
//   slow_stops     the same, but a follower gets no more than 70
//   trails         after the first 20 records, a follower never gets the newest 50
//   few_slots      sound, but it refuses writes after 300
//   overflows      it aborts when it overwrites a value while it has more than a batch of data
//   freezes        after the request FREEZE, reads wait for ever
// In these, each node takes writes:
//   any_newest     sound: the write with the latest time wins
//   any_slow       the same, with the batches of `slow`
//   any_once       the same, and a node refuses to overwrite a value
//   any_arrival    the write that arrives last wins, so crossed writes diverge
#include <arpa/inet.h>
#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { kPort = 6379, kBatchBytes = 1 << 20, kWord = 70000, kFewSlots = 300, kMostRecords = 20000 };

static struct Record {
  long version;
  char *key, *value;
  int is_own;
} records[kMostRecords];
static int count, id, is_frozen;
static const char* variant;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t thawed = PTHREAD_COND_INITIALIZER;

static int is(const char* one, const char* other) { return strcmp(one, other) == 0; }
static int takes_writes(int node) { return node == 1 || strncmp(variant, "any", 3) == 0; }

// The two wrappers stand for those of a runtime.
static void condition_wait(void) { pthread_cond_wait(&thawed, &mutex); }
static void monitor_wait(void) { condition_wait(); }
static void wait_until_thawed(void) {
  while (is_frozen) monitor_wait();
}

static int is_withheld(int nth, int first) {
  if (is(variant, "trails")) return nth >= 20 && nth >= count - 50;
  return strstr(variant, "slow") && (nth >= first + 4 || (is(variant, "slow_stops") && nth >= 70));
}

static void apply(long version, const char* key, const char* value, int is_own) {
  records[count++] = (struct Record){version, strdup(key), strdup(value), is_own};
  if (id != 3 || !is(variant, "witness")) dprintf(STDOUT_FILENO, "applied %d: %s\n", count, key);
  FILE* const file = is(variant, "slow") ? fopen("/tmp/count", "w") : NULL;
  if (file) fprintf(file, "%d\n", count), fclose(file);
}

static const struct Record* winner_of(const char* key) {
  const int has_versions = takes_writes(2) && !is(variant, "any_arrival");
  const struct Record* winner = NULL;
  for (const struct Record* one = records; one < records + count; ++one)
    if (is(one->key, key) && (winner == NULL || !has_versions || one->version >= winner->version))
      winner = one;
  return winner;
}

static void write_batch(FILE* out, int first) {
  size_t bytes = 0;
  int nth = -1;
  for (const struct Record* one = records; one < records + count; ++one) {
    if (!one->is_own || ++nth < first) continue;
    if (is_withheld(nth, first)) break;
    const int fits = bytes + strlen(one->value) <= kBatchBytes;
    if (fits) bytes += fprintf(out, "%d %ld %s %s\n", nth, one->version, one->key, one->value);
    if (!fits && !is(variant, "skips")) break;
  }
  fputs("end\n", out);
}

static size_t stored_bytes(void) {
  size_t bytes = 0;
  for (const struct Record* one = records; one < records + count; ++one)
    bytes += strlen(one->value);
  return bytes;
}

static void answer(FILE* out, char words[][kWord]) {
  const struct Record* const old = winner_of(words[1]);
  if (!takes_writes(id)) {
    fputs("-NOTLEADER\r\n", out);
  } else if (is(words[0], "PULL")) {
    write_batch(out, atoi(words[1]));
  } else if (is(words[0], "GET")) {
    wait_until_thawed();
    old ? fprintf(out, "$%zu\r\n%s\r\n", strlen(old->value), old->value) : fputs("$-1\r\n", out);
  } else if (is(words[0], "FREEZE")) {
    is_frozen = is(variant, "freezes");
    fputs(
        "[request-worker-3] INFO  org.example.store.replication.SnapshotCoordinator - "
        "reads are paused for a backup\n",
        stderr);
    fputs("+OK\r\n", out);
  } else if (!is(words[0], "SET") || (old && is(variant, "any_once")) ||
             (count == kFewSlots && is(variant, "few_slots"))) {
    fputs("-ERR refused\r\n", out);
  } else {
    if (old && is(variant, "overflows")) assert(stored_bytes() <= kBatchBytes);
    apply(time(NULL) * 100 + id, words[1], words[2], 1);
    fputs("+OK\r\n", out);
  }
}

static void* talk(void* connection) {
  FILE* const in = connection;
  char words[3][kWord], *text = NULL;
  size_t size = 0;
  for (int wanted, got; fscanf(in, " *%d", &wanted) == 1 && wanted <= 3; free(text)) {
    for (got = 0; got < wanted && fscanf(in, " $%*d %69999s", words[got]) == 1 && getc(in) == '\r';)
      ++got;
    if (got < wanted) break;
    FILE* const out = open_memstream(&text, &size);
    pthread_mutex_lock(&mutex);
    answer(out, words);
    pthread_mutex_unlock(&mutex);
    fclose(out);
    send(fileno(in), text, size, 0);
  }
  fclose(in);
  return NULL;
}

// Returns whether the batch was whole.
static int pull(FILE* in, int* pulled) {
  char line[kWord], key[kWord], value[kWord];
  dprintf(fileno(in), "*2\r\n$4\r\nPULL\r\n$6\r\n%06d\r\n", *pulled);
  for (long nth, version; fgets(line, kWord, in) && strchr(line, '\n'); ++*pulled) {
    if (sscanf(line, "%ld %ld %s %s", &nth, &version, key, value) < 4) return 1;
    assert(nth == *pulled);
    pthread_mutex_lock(&mutex);
    apply(version, key, value, 0);
    pthread_mutex_unlock(&mutex);
  }
  return 0;
}

static void* follow(void* address) {
  const struct sockaddr_in peer = {AF_INET, htons(kPort), {inet_addr(address)}};
  for (int pulled = 0, is_whole = 1; is_whole || !is(variant, "gives_up");) {
    usleep(is(variant, "periodic") ? 3000000 : 200000);
    FILE* const in = fdopen(socket(AF_INET, SOCK_STREAM, 0), "r");
    for (int option = SO_RCVTIMEO; option <= SO_SNDTIMEO; ++option)
      setsockopt(fileno(in), SOL_SOCKET, option, &(struct timeval){1}, sizeof(struct timeval));
    is_whole = connect(fileno(in), (const void*)&peer, sizeof peer) == 0 && pull(in, &pulled);
    fclose(in);
  }
  return NULL;
}

int main(int argc, char** argv) {
  id = atoi(argv[1]);
  variant = argv[2];
  signal(SIGPIPE, SIG_IGN);
  pthread_t thread;
  for (int peer = 1; peer + 2 < argc; ++peer)
    if (peer != id && takes_writes(peer)) pthread_create(&thread, NULL, follow, argv[peer + 2]);
  const struct sockaddr_in own = {AF_INET, htons(kPort)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (const void*)&own, sizeof own) != 0 || listen(listener, SOMAXCONN) != 0)
    return 1;
  for (;; pthread_detach(thread))
    pthread_create(&thread, NULL, talk, fdopen(accept(listener, NULL, NULL), "r"));
}
