// quorate's client of MariaDB, for the workload `transactions`. Each list is a row of text.
//
//   cc -o mariadb_client mariadb_client.c -lmariadb
//   mariadb_client HOST 'REPEATABLE READ'
//
// A transaction has failed for certain if its COMMIT was never sent.
#include <mariadb/mysql.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// quorate's keys and values have only letters and digits, so they need no escapes.
static const char kRead[] = "SELECT list FROM lists WHERE name = '%s'";
static const char kAppend[] =
    "INSERT INTO lists VALUES ('%s', '%s') "
    "ON DUPLICATE KEY UPDATE list = CONCAT(list, ',', VALUES(list))";

static MYSQL* server;

static bool run(const char* format, ...) {
  char statement[300];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(statement, sizeof statement, format, arguments);
  va_end(arguments);
  return mysql_query(server, statement) == 0;
}

static bool connect_to(const char* host, const char* level) {
  server = mysql_init(NULL);
  return mysql_real_connect(server, host, "quorate", "", "test", 0, NULL, 0) != NULL &&
         run("SET SESSION TRANSACTION ISOLATION LEVEL %s", level);
}

// `request` is like "txn read k1 append k2 7". Each read adds a word to `lists`.
static bool run_steps(char* request, FILE* lists) {
  strtok(request, " \n");
  for (const char* verb; (verb = strtok(NULL, " \n")) != NULL;) {
    const char* const key = strtok(NULL, " \n");
    if (strcmp(verb, "append") == 0) {
      if (!run(kAppend, key, strtok(NULL, " \n"))) return false;
    } else {
      MYSQL_RES* const rows = run(kRead, key) ? mysql_store_result(server) : NULL;
      if (rows == NULL) return false;
      fprintf(lists, " %s", mysql_num_rows(rows) > 0 ? mysql_fetch_row(rows)[0] : "-");
      mysql_free_result(rows);
    }
  }
  return true;
}

// An error may undo only its statement. The end of the connection undoes the whole transaction.
static void give_up(const char* outcome) {
  printf("%s %s\n", outcome, mysql_error(server));
  mysql_close(server);
  server = NULL;
}

int main(int argc, char** argv) {
  if (argc != 3) return fputs("usage: mariadb_client HOST LEVEL\n", stderr), 2;
  char *request = NULL, *text = NULL;
  for (size_t room = 0, size = 0; getline(&request, &room, stdin) > 0; fflush(stdout)) {
    FILE* const lists = open_memstream(&text, &size);
    const bool is_ready = (server != NULL || connect_to(argv[1], argv[2])) && run("BEGIN") &&
                          run_steps(request, lists);
    fclose(lists);
    if (!is_ready)
      give_up("fail");
    else if (!run("COMMIT"))
      give_up("unknown");
    else
      printf("ok%s\n", text);
    free(text);
  }
}
