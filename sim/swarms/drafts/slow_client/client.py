"""A client of ../rust_quorum that is slow on long values: it reads without a buffer.

Each byte of a request and of an answer costs a system call, as it does in a shell's `read`.
"""
import encodings.idna  # noqa: F401 (or each start's first connection would import it)
import socket
import sys

HOST, PORT = sys.argv[1].split(":")


def ask(method: str, key: str, value: str = "") -> tuple[str, str]:
    """Returns the status and the body of the answer."""
    with socket.create_connection((HOST, int(PORT))) as server:
        server.sendall(f"{method} /kv/{key} HTTP/1.1\r\nConnection: close\r\n"
                       f"Content-Length: {len(value)}\r\n\r\n{value}".encode())
        stream = server.makefile("rb", buffering=0)
        status, length = stream.readline().split()[1].decode(), -1
        while line := stream.readline().strip():
            if line.lower().startswith(b"content-length:"):
                length = int(line.split(b":")[1])
        body = stream.readline(length)
    if len(body) != length:
        raise OSError("the answer is cut off")
    return status, body.decode()


def answer(verb: str, key: str, value: str = "") -> str:
    try:
        status, body = ask("PUT" if verb == "write" else "GET", key, value)
    except (OSError, IndexError, ValueError) as error:
        return f"unknown {error}"
    if verb == "read" and status in ("200", "404"):
        return f"ok {body}" if status == "200" else "ok"
    return "ok" if status.startswith("2") else f"unknown status {status}"


with open(0, "rb", buffering=0) as requests:
    for request in requests:
        print(answer(*request.decode().split()), flush=True)
