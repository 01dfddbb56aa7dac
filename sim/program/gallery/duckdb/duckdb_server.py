"""DuckDB as a server in RESP, for the workload `transactions`. Each list is a row of text.

duckdb_server.py [SETTING=VALUE]...
"""
import os
import socketserver
import sys

import duckdb  # type: ignore

# quorate's keys and values have only letters and digits, so they need no escapes.
READ = "SELECT coalesce(max(list), '-') FROM lists WHERE name = '{}'"
APPEND = "INSERT INTO lists VALUES ('{0}', '{1}') ON CONFLICT DO UPDATE SET list = list || ',{1}'"


def transact(words: list[str]) -> str:
    steps, lists, failure = iter(words), [], "-READONLY"  # which tells quorate: it did not happen
    try:
        with database.cursor() as session:
            session.begin()
            for verb in steps:
                if verb == "read":
                    lists.append(session.execute(READ.format(next(steps))).fetchall()[0][0])
                else:
                    session.execute(APPEND.format(next(steps), next(steps)))
            failure = "-ERR"
            session.commit()
        return "+" + " ".join(lists)
    except duckdb.FatalException as error:  # after which DuckDB demands a restart
        print(error, file=sys.stderr)
        os._exit(1)
    except duckdb.Error as error:
        return f"{failure} {str(error).splitlines()[0]}"


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for head in self.rfile:
            lines = [self.rfile.readline().decode() for _ in range(2 * int(head[1:]))]
            if lines[-1].endswith("\n"):
                self.wfile.write(f"{transact([line.strip() for line in lines[3::2]])}\r\n".encode())


database = duckdb.connect("lists.db", config=dict(word.split("=") for word in sys.argv[1:]))
database.execute("CREATE TABLE IF NOT EXISTS lists (name text PRIMARY KEY, list text)")
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer.request_queue_size = 64
socketserver.ThreadingTCPServer(("", 6379), Handler).serve_forever()
