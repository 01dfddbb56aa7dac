"""quorate's client of Redis: asks a Sentinel for the master, and stays there until it fails."""
import encodings.idna  # noqa: F401 (or each start's first connection would import it)
import random
import socket
import sys
from typing import Optional, TextIO


def connect(host: str, port: str) -> TextIO:
    return socket.create_connection((host, int(port))).makefile("rw")


def reply(server: TextIO) -> list[str]:
    """The texts of the next reply; none for a nil."""
    line = server.readline().strip()
    if line[:1] in ("", "-"):
        raise OSError(line or "the connection has ended")
    if line[0] == "*":
        return [text for _ in range(int(line[1:])) for text in reply(server)]
    if line[0] == "$":
        return [] if line == "$-1" else [server.readline().strip()]
    return [line[1:]]


def ask(server: TextIO, *words: str) -> list[str]:
    print(*words, file=server, flush=True)
    return reply(server)


def find_master() -> TextIO:
    sentinel = connect(random.choice(sys.argv[1].split(",")), "26379")
    return connect(*ask(sentinel, "SENTINEL get-master-addr-by-name main"))


master: Optional[TextIO] = None
for request in sys.stdin:
    verb, key, *value = request.split()
    try:
        master = master or find_master()
        if verb == "read":
            print("ok", *ask(master, "GET", key), flush=True)
            continue
        ask(master, "SET", key, *value)
        if ask(master, "WAIT 1 300") == ["0"]:
            raise OSError("no replica has it")
        print("ok", flush=True)
    except OSError as error:
        master = None
        print("unknown", error, flush=True)
