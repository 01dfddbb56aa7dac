// Registers in a table of PostgreSQL. Writes go to the primary, and reads to the given node.
//
//   cc -o register_client register_client.c -lpq
//   register_client PRIMARY NODE
#include <postgresql/libpq-fe.h>
#include <stdio.h>
#include <string.h>

static const char READ[] = "SELECT v FROM kv WHERE k = $1";
static const char WRITE[] = "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = $2";

struct server {
  const char* host;
  PGconn* connection;
};

static void execute(struct server* server, const char* query, int count, const char** parameters) {
  if (PQstatus(server->connection) != CONNECTION_OK) {
    PQfinish(server->connection);
    server->connection = PQsetdbLogin(server->host, NULL, NULL, NULL, "postgres", "quorate", NULL);
  }
  if (PQstatus(server->connection) != CONNECTION_OK) {
    puts("fail no connection");
    return;
  }
  PGresult* const result =
      PQexecParams(server->connection, query, count, NULL, parameters, NULL, NULL, 0);
  const ExecStatusType status = PQresultStatus(result);
  if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK) {
    const char* const why = PQerrorMessage(server->connection);
    printf("unknown %.*s\n", (int)strcspn(why, "\n"), why);
  } else if (PQntuples(result) > 0) {
    printf("ok %s\n", PQgetvalue(result, 0, 0));
  } else {
    puts("ok");
  }
  PQclear(result);
}

int main(int argc, char** argv) {
  if (argc != 3) {
    fputs("usage: register_client PRIMARY NODE\n", stderr);
    return 2;
  }
  struct server primary = {argv[1], NULL}, node = {argv[2], NULL};
  char* line = NULL;
  for (size_t room = 0; getline(&line, &room, stdin) > 0; fflush(stdout)) {
    const char* const verb = strtok(line, " \n");
    const char* key_and_value[2];
    for (int i = 0; i < 2; ++i) key_and_value[i] = strtok(NULL, " \n");
    if (strcmp(verb, "read") == 0) {
      execute(&node, READ, 1, key_and_value);
    } else {
      execute(&primary, WRITE, 2, key_and_value);
    }
  }
}
