// The subject of request_kinds_test.cc: a sound store in memory for all three workloads, which
// refuses one kind of request.
//
//   refuser KIND SECONDS    from that many seconds after its start, by the wall clock
//
// KIND is the first word of a request; for a transaction it is "reader" or "writer".
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { kWord = 32, kMostWords = 64, kLine = 1 << 14, kMostEntries = 20000 };

static struct Entry { char key[kWord], value[kWord]; } entries[kMostEntries];
static int count;
static const char* refused;
static time_t refuses_from;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static int is(const char* one, const char* other) { return strcmp(one, other) == 0; }

static void append(const char* key, const char* value) {
  strcpy(entries[count].key, key);
  strcpy(entries[count++].value, value);
}

static const char* last_value(const char* key) {
  for (int i = count; i-- > 0;)
    if (is(entries[i].key, key)) return entries[i].value;
  return "";
}

static const char* kind_of(char words[][kWord], int size) {
  for (int i = 1; i < size; ++i)
    if (is(words[i], "append")) return "writer";
  return is(words[0], "txn") ? "reader" : words[0];
}

// These two append to `end`, and begin each word with a blank.
static void transact(char words[][kWord], int size, char* end) {
  for (int at = 1; at < size; at += is(words[at], "read") ? 2 : 3) {
    if (is(words[at], "append")) {
      append(words[at + 1], words[at + 2]);
      continue;
    }
    const char* const list = end;
    for (int i = 0; i < count; ++i)
      if (is(entries[i].key, words[at + 1]))
        end += sprintf(end, "%c%s", end == list ? ' ' : ',', entries[i].value);
    if (end == list) end += sprintf(end, " -");
  }
}

static void poll_topic(const char* topic, int from, char* end) {
  for (int i = from; i < count; ++i)
    if (is(entries[i].key, topic)) end += sprintf(end, " %d:%s", i, entries[i].value);
}

static void execute(char words[][kWord], int size, char* answer) {
  const char* const value = last_value(words[1]);
  strcpy(answer, "+OK");
  if (is(kind_of(words, size), refused) && time(NULL) >= refuses_from) {
    strcpy(answer, "-ERR not now");
  } else if (is(words[0], "txn") || is(words[0], "poll")) {
    is(words[0], "txn") ? transact(words, size, answer)
                        : poll_topic(words[1], atoi(words[2]), answer);
    *answer = '+';
  } else if (is(words[0], "GET")) {
    sprintf(answer, *value ? "$%zu\r\n%s" : "$-1", strlen(value), value);
  } else if (is(words[0], "CAS")) {
    const int swaps = is(value, words[2]);
    sprintf(answer, ":%d", swaps);
    if (swaps) append(words[1], words[3]);
  } else {
    if (!is(words[0], "SET")) sprintf(answer, ":%d", count);
    append(words[1], is(words[0], "DEL") ? "" : words[2]);
  }
}

static void* talk(void* connection) {
  FILE* const in = connection;
  char words[kMostWords][kWord], answer[kLine];
  for (int size, got; fscanf(in, " *%d", &size) == 1; dprintf(fileno(in), "%s\r\n", answer)) {
    for (got = 0; got < size && fscanf(in, " $%*d %31s", words[got]) == 1 && getc(in) == '\r';)
      ++got;
    if (got < size) break;
    pthread_mutex_lock(&mutex);
    execute(words, size, answer);
    pthread_mutex_unlock(&mutex);
  }
  fclose(in);
  return NULL;
}

int main(int argc, char** argv) {
  refused = argv[1];
  refuses_from = time(NULL) + atoi(argv[2]);
  signal(SIGPIPE, SIG_IGN);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in place = {AF_INET, htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (const struct sockaddr*)&place, sizeof place) != 0) return 3;
  listen(listener, SOMAXCONN);
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, NULL, talk, fdopen(accept(listener, NULL, NULL), "r"));
}
