// quorate's client of PostgreSQL, for the workload `transactions`. Each list is a row of text.
//
//   cc -o postgres_client postgres_client.c -lpq
//   postgres_client 'REPEATABLE READ' PRIMARY [STANDBY]
//
// With a standby, every second read-only transaction goes there.
// A transaction has failed for certain if its COMMIT was never sent, or was refused for a conflict.
#include <postgresql/libpq-fe.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char kRead[] = "SELECT list FROM lists WHERE name = $1";
static const char kAppend[] =
    "INSERT INTO lists VALUES ($1, $2) "
    "ON CONFLICT (name) DO UPDATE SET list = lists.list || ',' || $2";

static PGconn* server;    // of this transaction
static PGresult* result;  // of the last statement

static bool use(PGconn** connection, const char* host) {
  if (PQstatus(*connection) != CONNECTION_OK) {
    PQfinish(*connection);
    *connection = PQsetdbLogin(host, NULL, NULL, NULL, "postgres", "quorate", NULL);
  }
  server = *connection;
  return PQstatus(server) == CONNECTION_OK;
}

static bool run(const char* statement, const char* key, const char* value) {
  const char* const parameters[] = {key, value};
  PQclear(result);
  result = PQexecParams(server, statement, (key != NULL) + (value != NULL), NULL, parameters, NULL,
                        NULL, 0);
  return PQresultStatus(result) == PGRES_COMMAND_OK || PQresultStatus(result) == PGRES_TUPLES_OK;
}

// With -DUPDATES, odd values first try other paths of the server: a plain UPDATE and INSERT.
static bool append(const char* key, const char* value) {
#ifdef UPDATES
  const char* const update = "UPDATE lists SET list = list || ',' || $2 WHERE name = $1";
  if (strtol(value, NULL, 10) % 2 == 0) return run(kAppend, key, value);
  if (!run(update, key, value)) return false;
  if (*PQcmdTuples(result) != '0') return true;
  if (!run("SAVEPOINT s", NULL, NULL)) return false;
  if (run("INSERT INTO lists VALUES ($1, $2)", key, value)) return run("RELEASE s", NULL, NULL);
  if (!run("ROLLBACK TO s", NULL, NULL) || !run(update, key, value)) return false;
  if (*PQcmdTuples(result) != '0') return true;
#endif
  return run(kAppend, key, value);
}

// `request` is like "txn read k1 append k2 7". Each read adds a word to `lists`.
static bool run_steps(char* request, FILE* lists) {
  strtok(request, " \n");
  for (const char* verb; (verb = strtok(NULL, " \n")) != NULL;) {
    const char* const key = strtok(NULL, " \n");
    if (strcmp(verb, "append") == 0) {
      if (!append(key, strtok(NULL, " \n"))) return false;
    } else {
      if (!run(kRead, key, NULL)) return false;
      fprintf(lists, " %s", PQntuples(result) > 0 ? PQgetvalue(result, 0, 0) : "-");
    }
  }
  return true;
}

static bool is_conflict(void) {
  const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  return state != NULL && strcmp(state, "40001") == 0;  // serialization_failure
}

static void give_up(const char* outcome) {
  const char* const why = PQerrorMessage(server);
  printf("%s %.*s\n", outcome, (int)strcspn(why, "\n"), why);
  if (PQtransactionStatus(server) == PQTRANS_INERROR) run("ROLLBACK", NULL, NULL);
}

int main(int argc, char** argv) {
  if (argc < 3 || argc > 4)
    return fputs("usage: postgres_client LEVEL PRIMARY [STANDBY]\n", stderr), 2;
  PGconn *primary = NULL, *standby = NULL;
  char begin[100], *request = NULL, *text = NULL;
  snprintf(begin, sizeof begin, "BEGIN ISOLATION LEVEL %s", argv[1]);
  unsigned read_only = 0;
  for (size_t room = 0, size = 0; getline(&request, &room, stdin) > 0; fflush(stdout)) {
    const bool is_for_standby = argc == 4 && !strstr(request, " append ") && ++read_only % 2 == 0;
    const bool is_connected = is_for_standby ? use(&standby, argv[3]) : use(&primary, argv[2]);
    FILE* const lists = open_memstream(&text, &size);
    const bool is_ready = is_connected && run(begin, NULL, NULL) && run_steps(request, lists);
    fclose(lists);
    if (!is_ready)
      give_up("fail");
    else if (!run("COMMIT", NULL, NULL))
      give_up(is_conflict() ? "fail" : "unknown");
    else
      printf("ok%s\n", text);
    free(text);
  }
}
