"""A replicated key-value store in memory: PUT /KEY and GET /KEY at any node.

    replicated.py PORT PEER_PORT,...

Each request goes to a majority, by UDP.
It has a bug, which sim/docs/walkthrough.md finds and fixes.
"""
import itertools
import json
import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

Copy = tuple[int, str]  # a version, and the value, which breaks ties between concurrent writes
UNWRITTEN: Copy = (0, "")
PORT, PEERS = int(sys.argv[1]), [int(port) for port in sys.argv[2].split(",")]
MAJORITY, TIMEOUT_S = (len(PEERS) + 1) // 2 + 1, 0.1
copies: dict[str, Copy] = {}
numbers = itertools.count()  # tell a late answer from that to the present offer
lock = threading.Lock()


def keep_newer(key: str, copy: Copy) -> Copy:
    with lock:
        copies[key] = max(copy, copies.get(key, UNWRITTEN))
        return copies[key]


def serve_peers(link: socket.socket) -> None:
    while True:
        offer, peer = link.recvfrom(65536)
        number, key, version, value = json.loads(offer)
        link.sendto(json.dumps([number, *keep_newer(key, (version, value))]).encode(), peer)


def exchange(key: str, copy: Copy) -> Copy:
    """Offers the copy to all nodes, and returns the newest one that a majority then has."""
    number, answers = next(numbers), {PORT: keep_newer(key, copy)}
    with socket.socket(type=socket.SOCK_DGRAM) as link:
        link.settimeout(TIMEOUT_S)
        for peer in PEERS:
            link.sendto(json.dumps([number, key, *copy]).encode(), ("127.0.0.1", peer))
        while len(answers) < MAJORITY:
            try:
                answer, (_, peer) = link.recvfrom(65536)
            except TimeoutError:
                break  # the other nodes are down
            answered, version, value = json.loads(answer)
            if answered == number:
                answers[peer] = (version, value)
    return max(answers.values())


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        size = int(self.headers["Content-Length"])
        body = self.rfile.read(size)
        if len(body) == size:  # otherwise the client has gone
            version, _ = exchange(self.path, UNWRITTEN)
            exchange(self.path, (version + 1, body.decode()))
            self.answer(200, "")

    def do_GET(self) -> None:
        version, value = exchange(self.path, UNWRITTEN)
        exchange(self.path, (version, value))  # so that no later read finds an older copy
        self.answer(200 if version else 404, value)

    def answer(self, status: int, body: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())


peers = socket.socket(type=socket.SOCK_DGRAM)
peers.bind(("127.0.0.1", PORT))
threading.Thread(target=serve_peers, args=(peers,)).start()
ThreadingHTTPServer(("127.0.0.1", PORT), Handler).serve_forever()
