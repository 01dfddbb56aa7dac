"""quorate's client: reads one request a line, and answers each with one line.

Fill in write() and read(). They need no timeouts and no retries.
Arguments: tcp or udp, and the HOST:PORT of the node that quorate has chosen. Ask only that node.
"""
import encodings.idna  # noqa: F401 (or each start's first connection would import it)
import socket
import sys
from typing import Optional

HOST, PORT = sys.argv[2].split(":")


class Refused(Exception):
    """The request did not happen, and never will. Any other exception leaves that open."""


def write(key: str, value: str) -> None:
    """Returns only if the server has confirmed the write."""
    # FILL IN, for example:
    #   reply = ask(f"set {key} {value}")
    #   if reply == "not the leader":
    #       raise Refused(reply)
    #   if reply != "ok":
    #       raise OSError(reply)
    # Or with your project's own library, which you import at the top:
    #   kv.Client(HOST, int(PORT)).put(key, value)
    raise NotImplementedError("write() is not filled in")


def read(key: str) -> Optional[str]:
    """Returns the key's value, or None if it has none. Raises an exception for any other reply."""
    # FILL IN, for example:
    #   reply = ask(f"get {key}")
    #   if not reply.startswith("ok"):
    #       raise OSError(reply)
    #   return reply[3:] or None
    raise NotImplementedError("read() is not filled in")


def ask(line: str) -> str:
    """Sends one line to the node, and returns the line or the datagram that it replies."""
    is_udp = sys.argv[1] == "udp"
    with socket.socket(type=socket.SOCK_DGRAM if is_udp else socket.SOCK_STREAM) as server:
        if server.connect_ex((HOST, int(PORT))) != 0:
            raise Refused("no connection")
        server.sendall(f"{line}\n".encode())
        reply = server.recv(65536) if is_udp else server.makefile("rb").readline()
    if not is_udp and not reply.endswith(b"\n"):
        raise OSError(f"the reply is cut off: {reply!r}")
    return reply.decode().rstrip("\r\n")


def answer(verb: str, key: str, *values: str) -> str:
    if verb not in ("write", "read"):
        return f"fail this client has no {verb} yet"
    try:
        if verb == "write":
            write(key, values[0])
            return "ok"
        return f"ok {read(key) or ''}"
    except Refused as error:
        return f"fail {error}"
    except Exception as error:
        return f"unknown {type(error).__name__}: {error}"


for request in sys.stdin:
    print(answer(*request.split()).replace("\n", " ").strip(), flush=True)
