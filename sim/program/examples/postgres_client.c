// quorate's client of PostgreSQL, for the workload `transactions`. Each list is a row of text.
//
//   cc -o postgres_client postgres_client.c -lpq
//   postgres_client HOST 'REPEATABLE READ'
//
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

static PGconn* server;
static PGresult* result;  // of the last statement

static bool run(const char* statement, const char* key, const char* value) {
  const char* const parameters[] = {key, value};
  PQclear(result);
  result = PQexecParams(server, statement, (key != NULL) + (value != NULL), NULL, parameters, NULL,
                        NULL, 0);
  return PQresultStatus(result) == PGRES_COMMAND_OK || PQresultStatus(result) == PGRES_TUPLES_OK;
}

// `request` is like "txn read k1 append k2 7". Each read adds a word to `lists`.
static bool run_steps(char* request, FILE* lists) {
  strtok(request, " \n");
  for (const char* verb; (verb = strtok(NULL, " \n")) != NULL;) {
    const char* const key = strtok(NULL, " \n");
    if (strcmp(verb, "append") == 0) {
      if (!run(kAppend, key, strtok(NULL, " \n"))) return false;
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
  if (argc != 3) return fputs("usage: postgres_client HOST LEVEL\n", stderr), 2;
  char begin[100], *request = NULL, *text = NULL;
  snprintf(begin, sizeof begin, "BEGIN ISOLATION LEVEL %s", argv[2]);
  for (size_t room = 0, size = 0; getline(&request, &room, stdin) > 0; fflush(stdout)) {
    if (PQstatus(server) != CONNECTION_OK) {
      PQfinish(server);
      server = PQsetdbLogin(argv[1], NULL, NULL, NULL, "postgres", "quorate", NULL);
    }
    FILE* const lists = open_memstream(&text, &size);
    const bool is_ready =
        PQstatus(server) == CONNECTION_OK && run(begin, NULL, NULL) && run_steps(request, lists);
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
