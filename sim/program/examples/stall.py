"""A primary and its backup, with a bug that stalls them. sim/docs/debugging.md finds it."""

import http.client
import http.server
import pathlib
import sys
import threading

IS_PRIMARY = sys.argv[1] == "1"
order = threading.Lock()  # both nodes must apply the writes in the same order


def copy_to_backup(key: str, value: bytes) -> None:
    backup = http.client.HTTPConnection("node-2", timeout=0.2)
    backup.request("PUT", f"/{key}", value)
    backup.getresponse().close()


def store(key: str, value: bytes) -> bool:
    order.acquire()
    try:
        if IS_PRIMARY:
            copy_to_backup(key, value)
    except OSError:
        return False
    pathlib.Path("draft").write_bytes(value)
    pathlib.Path("draft").replace(key)
    order.release()
    return True


class Handler(http.server.BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200 if store(self.path[1:], value) else 500)

    def do_GET(self) -> None:
        file = pathlib.Path(self.path[1:])
        self.answer(200, file.read_bytes() if file.exists() else b"")

    def answer(self, status: int, body: bytes = b"") -> None:
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(body)


print("serving as the", "primary" if IS_PRIMARY else "backup")
http.server.ThreadingHTTPServer(("", 80), Handler).serve_forever()
