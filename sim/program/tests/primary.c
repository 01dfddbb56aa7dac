// A primary (node 1) with two backups, for one host. usage: primary ID FIRST_PORT [TRAIT...]
//
// Each connection has one request: "set KEY VALUE" or "get KEY", or those words as a path in HTTP,
// which always gets the status 200. The traits:
//   joins    a backup asks once to be added, which fails in the primary's first second
//   deaf     node 3 never answers a client
//   stale    backups answer reads, but keep nothing
//   greets   each node waits for the next one's answer before it serves
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static int id, first_port, has_joined[4];
static char values[1000][99], **traits;
static time_t started_at;

static int has(const char* trait) {
  for (char** one = traits; *one != NULL; ++one)
    if (strcmp(*one, trait) == 0) return 1;
  return 0;
}

static struct sockaddr_in address_of(int node) {
  return (struct sockaddr_in){AF_INET, htons(first_port + node - 1), {htonl(INADDR_LOOPBACK)}};
}

static void call_peer(int node, const char* verb) {
  const struct sockaddr_in to = address_of(node);
  const int peer = socket(AF_INET, SOCK_STREAM, 0);
  char answer[99];
  if (connect(peer, (const void*)&to, sizeof to) == 0 && dprintf(peer, "%s %d\n", verb, id) > 0)
    read(peer, answer, sizeof answer);
  close(peer);
}

// Returns the value to answer with, or null for a refusal.
static const char* execute(const char* verb, const char* key, const char* value) {
  char* const stored = values[*key == 'k' ? atoi(key + 1) + 2 : *key == 'm'];
  if (strcmp(verb, "join") == 0) has_joined[atoi(key)] = time(NULL) > started_at;
  if (strcmp(verb, "get") == 0 && (id == 1 || has("stale"))) return stored;
  if (strcmp(verb, "set") != 0 || id != 1) return NULL;
  strcpy(stored, value);
  for (int node = 2; node <= 3; ++node)
    if (has_joined[node] || !has("joins")) call_peer(node, "copy");
  return "";
}

static void serve(int client) {
  FILE* const in = fdopen(client, "r");
  char line[999] = "", verb[99] = "", key[99] = "", value[99] = "";
  fgets(line, sizeof line, in);
  const int is_http = sscanf(line, "GET /%3[gset]/%98[^/ ]/%98s", verb, key, value) >= 2;
  if (!is_http && strchr(line, '\n') != NULL) sscanf(line, "%98s %98s %98s", verb, key, value);
  while (is_http && fgets(line, sizeof line, in) != NULL && *line != '\r') continue;
  if (id == 3 && has("deaf") && strcmp(verb, "copy") != 0) return;
  const char* const result = execute(verb, key, value);
  if (is_http) dprintf(client, "HTTP/1.0 200 OK\r\n\r\n");
  if (result == NULL)
    dprintf(client, is_http ? "{\"error\": \"%s\"}" : "%s\n", "not the leader");
  else
    dprintf(client, is_http ? "{\"value\": \"%s\"}" : *result ? "ok %s\n" : "ok%s\n", result);
  fclose(in);
}

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  id = atoi(argv[1]);
  first_port = atoi(argv[2]);
  traits = argv + 3;
  started_at = time(NULL);
  signal(SIGPIPE, SIG_IGN);
  const struct sockaddr_in own = address_of(id);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (const void*)&own, sizeof own) != 0 || listen(listener, 99) != 0) return 1;
  usleep(10000);
  if (has("joins") && id != 1) call_peer(1, "join");
  if (has("greets")) call_peer(id % 3 + 1, "hello");
  for (;;) serve(accept(listener, NULL, NULL));
}
