#!/usr/bin/env python3
"""A primary/backup key-value store with majority acknowledgement.

Every write has an optime, (term, seq). The primary streams writes to backups
whose last optime is in its backlog; any other backup, lagging or diverged,
gets a full copy. Everything runs on one event loop and disk writes are
synchronous, so state only changes under a coroutine at an await.
"""

import asyncio
import json
import logging
import os
import random
import struct
import sys
import time
import zlib
from dataclasses import dataclass, field
from http import HTTPStatus

HEARTBEAT = 0.1
ELECTION_TIMEOUT = (0.8, 1.6)
STEP_DOWN_AFTER = 2.0
RPC_TIMEOUT = 0.7
RESYNC_TIMEOUT = 10.0
REQUEST_TIMEOUT = 4.0
CHECKPOINT_EVERY = 150
BACKLOG = 100
MAX_BATCH_BYTES = 1 << 20
MAX_VALUE = 1 << 20
MAX_BODY = 1 << 30
CHUNK = 1 << 16
MAX_REQUESTS = 200

# The original bugs that are switched on.
BUGS = frozenset(os.environ.get("BUGS", "").split(","))

NOT_PRIMARY = 421  # nothing was done, so a retry is safe
NET_ERRORS = (OSError, EOFError, ValueError, asyncio.LimitOverrunError)

log = logging.getLogger("primarykv")


# ---------------------------------------------------------------- storage


def frame(obj):
    payload = json.dumps(obj, separators=(",", ":")).encode()
    return struct.pack(">II", len(payload), zlib.crc32(payload)) + payload


def read_frames(path):
    """Return the intact records at the start of a file, or None if it is absent."""
    try:
        with open(path, "rb") as f:
            data = f.read()
    except FileNotFoundError:
        return None
    records, pos = [], 0
    while pos + 8 <= len(data):
        size, crc = struct.unpack_from(">II", data, pos)
        payload = data[pos + 8 : pos + 8 + size]
        if size == 0 or len(payload) < size or zlib.crc32(payload) != crc:
            break
        records.append(json.loads(payload))
        pos += 8 + size
    return records


def sync_dir(path):
    fd = os.open(path, os.O_RDONLY)
    try:
        os.fsync(fd)
    finally:
        os.close(fd)


def disk_failure():
    log.exception("disk failure")
    os._exit(1)


class Store:
    """The vote file and the WAL, whose first record is a checkpoint.

    An op is [term, seq, key, value], with key None for a no-op. `data` only
    reflects committed ops. Values are bytes held as latin-1 strings.
    """

    def __init__(self, directory):
        self.dir = os.path.abspath(directory)
        os.makedirs(self.dir, exist_ok=True)
        sync_dir(os.path.dirname(self.dir))
        self.wal = None
        self.term, self.voted_for = self._load("vote", [0, None])[0]
        checkpoint, *ops = self._load("wal", {"optime": [0, 0], "data": {}})
        self.replace(checkpoint, ops)  # also drops a torn tail

    def _load(self, name, default):
        records = read_frames(os.path.join(self.dir, name))
        if records is None:
            return [default]
        if not records:
            sys.exit(f"{name} is corrupt")
        return records

    def _write_file(self, name, records):
        path = os.path.join(self.dir, name)
        with open(path + ".tmp", "wb") as f:
            f.write(b"".join(map(frame, records)))
            f.flush()
            os.fsync(f.fileno())
        os.replace(path + ".tmp", path)
        sync_dir(self.dir)

    def set_vote(self, term, voted_for):
        try:
            self._write_file("vote", [[term, voted_for]])
        except OSError:
            disk_failure()
        self.term, self.voted_for = term, voted_for

    @property
    def last(self):
        return tuple(self.ops[-1][:2]) if self.ops else self.base

    def optime_at(self, seq):
        if seq == self.base[1]:
            return self.base
        if self.base[1] < seq <= self.last[1]:
            return tuple(self.ops[seq - self.base[1] - 1][:2])
        return None

    def contains(self, optime):
        return self.optime_at(optime[1]) == optime

    def ops_after(self, seq):
        return self.ops[seq - self.base[1] :]

    def dump(self):
        """The committed state, and the ops that follow it."""
        checkpoint = {"optime": self.optime_at(self.committed), "data": self.data}
        return checkpoint, self.ops_after(self.committed)

    def append(self, ops):
        try:
            self.wal.write(b"".join(map(frame, ops)))
            self.wal.flush()
            os.fsync(self.wal.fileno())
        except OSError:
            disk_failure()
        self.ops.extend(ops)

    def commit(self, seq):
        while self.committed < seq:
            _, _, key, value = self.ops[self.committed - self.base[1]]
            if key is not None:
                self.data[key] = value
            self.committed += 1
        if self.committed - self.checkpointed >= CHECKPOINT_EVERY:
            self._rewrite_wal()
            keep_after = max(self.base[1], self.committed - BACKLOG)
            self.base, self.ops = self.optime_at(keep_after), self.ops_after(keep_after)

    def replace(self, checkpoint, ops):
        self.base = tuple(checkpoint["optime"])
        self.data = checkpoint["data"]
        self.committed = self.base[1]
        self.ops = ops
        self._rewrite_wal()

    def _rewrite_wal(self):
        checkpoint, ops = self.dump()
        try:
            self._write_file("wal", [checkpoint, *ops])
            if self.wal:
                self.wal.close()
            self.wal = open(os.path.join(self.dir, "wal"), "ab")
        except OSError:
            disk_failure()
        self.checkpointed = self.committed


# ------------------------------------------------------------------- HTTP


async def read_message(reader, writer, progress=None):
    head = await reader.readuntil(b"\r\n\r\n")
    first, *lines = head[:-4].decode("latin-1").split("\r\n")
    headers = {}
    for line in lines:
        name, _, value = line.lower().partition(":")
        headers[name] = value.strip()
    if headers.get("expect") == "100-continue":
        writer.write(b"HTTP/1.1 100 Continue\r\n\r\n")
    if headers.get("transfer-encoding") == "chunked":
        body = b""
        while size := int((await reader.readline()).split(b";")[0], 16):
            if len(body) + size > MAX_BODY:
                raise ValueError("body too large")
            body += (await reader.readexactly(size + 2))[:-2]
        while (await reader.readline()).strip():
            pass
        return first, headers, body
    size = int(headers.get("content-length", 0))
    if size > MAX_BODY:
        raise ValueError("body too large")
    parts = []
    while progress and size > CHUNK:
        parts.append(await reader.readexactly(CHUNK))
        size -= CHUNK
        progress(first)
    return first, headers, b"".join([*parts, await reader.readexactly(size)])


class NotSent(OSError):
    """The request never left this node."""


class Peer:
    def __init__(self, address):
        self.address = address
        self.host, port = address.rsplit(":", 1)
        self.port = int(port)
        self.idle = []

    async def _connect(self):
        while self.idle:
            reader, writer = self.idle.pop()
            if not reader.at_eof() and not writer.is_closing():
                return reader, writer
            writer.close()
        try:
            async with asyncio.timeout(RPC_TIMEOUT):
                return await asyncio.open_connection(self.host, self.port)
        except OSError as e:
            raise NotSent(str(e)) from e

    async def call(self, name, message, timeout=RPC_TIMEOUT):
        body = json.dumps(message).encode()  # before any await: message may be live state
        head = f"POST /repl/{name} HTTP/1.1\r\nHost: {self.address}\r\nContent-Length: {len(body)}\r\n\r\n"
        reader, writer = await self._connect()
        try:
            async with asyncio.timeout(timeout) as deadline:
                data = head.encode() + body
                if "append_deadline" in BUGS or name == "forward" or len(data) <= CHUNK:
                    writer.write(data)
                    await writer.drain()
                else:  # a long message may take any time while it keeps moving
                    for start in range(0, len(data), CHUNK):
                        if not deadline.expired():
                            deadline.reschedule(asyncio.get_running_loop().time() + RESYNC_TIMEOUT)
                        writer.write(data[start : start + CHUNK])
                        await writer.drain()
                first, _, answer = await read_message(reader, writer)
            if first.split()[1:2] != ["200"]:
                raise ValueError(first)
            result = json.loads(answer)
        except BaseException:
            writer.transport.abort()
            while self.idle and "stale_pool" not in BUGS:  # they have probably died with it
                self.idle.pop()[1].close()
            raise
        if len(self.idle) < 8:
            self.idle.append((reader, writer))
        else:
            writer.close()
        return result


# ------------------------------------------------------------ replication


@dataclass
class Backup:
    """What the primary knows about a backup during one term."""

    position: tuple | None = None  # its last optime, once it has told us
    acked: int = 0
    read_round: int = 0
    heard: float = field(default_factory=time.monotonic)


class Node:
    def __init__(self, node_id, addresses, directory):
        self.id = node_id
        self.me = Peer(addresses[node_id - 1])
        self.peers = {i: Peer(a) for i, a in enumerate(addresses, 1) if i != node_id}
        self.majority = len(addresses) // 2 + 1
        self.store = Store(directory)
        self.primary = None
        self.heard_primary = float("-inf")
        self.backups = {}
        self.term_start = 0
        self.read_round = 0
        self.queue = []  # ops waiting for the next group commit
        self.changed = asyncio.Event()
        self.tasks = set()
        self.requests = 0
        self.reset_timer()

    def spawn(self, coro):
        task = asyncio.create_task(coro)
        self.tasks.add(task)
        task.add_done_callback(self.task_done)
        return task

    def task_done(self, task):
        self.tasks.discard(task)
        if not task.cancelled() and task.exception():
            log.critical("background task failed", exc_info=task.exception())
            os._exit(1)

    def notify(self):
        self.changed.set()
        self.changed = asyncio.Event()

    async def wait_for(self, condition, timeout):
        try:
            async with asyncio.timeout(timeout):
                while not condition():
                    await self.changed.wait()
        except TimeoutError:
            pass

    def reset_timer(self):
        self.election_at = time.monotonic() + random.uniform(*ELECTION_TIMEOUT)

    def is_primary(self, term):
        return self.primary == self.id and self.store.term == term

    def quorum(self, condition):
        return 1 + sum(map(condition, self.backups.values())) >= self.majority

    def forget_primary(self):
        if self.primary == self.id:
            log.info("stepping down")
            self.reset_timer()
        self.primary = None
        self.queue = []
        self.notify()

    def observe_term(self, term):
        if term > self.store.term:
            self.store.set_vote(term, None)
            self.forget_primary()

    # ---- elections

    async def monitor(self):
        while True:
            await asyncio.sleep(0.025)
            now = time.monotonic()
            if self.primary == self.id:
                if not self.quorum(lambda b: now - b.heard < STEP_DOWN_AFTER):
                    self.forget_primary()
            elif now >= self.election_at:
                self.forget_primary()
                self.reset_timer()
                await self.run_election()

    async def run_election(self):
        term = self.store.term + 1
        won = await self.collect_votes(term, dry_run=True)
        if not won or self.store.term != term - 1 or self.primary is not None:
            return
        self.store.set_vote(term, self.id)
        self.reset_timer()
        won = await self.collect_votes(term, dry_run=False)
        if not won or self.store.term != term or self.primary is not None:
            return
        log.info("primary in term %d", term)
        self.primary = self.id
        self.backups = {i: Backup() for i in self.peers}
        self.term_start = self.enqueue(None, None)
        self.flush()
        for i, backup in self.backups.items():
            self.spawn(self.replicate(term, self.peers[i], backup))

    async def collect_votes(self, term, dry_run):
        request = {"term": term, "from": self.id, "last": self.store.last, "dry_run": dry_run}

        async def ask(peer):
            try:
                reply = await peer.call("vote", request)
            except NET_ERRORS:
                return False
            self.observe_term(reply["term"])
            return reply["granted"]

        votes = 1
        pending = {self.spawn(ask(p)) for p in self.peers.values()}
        while pending and votes < self.majority:
            done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
            votes += sum(task.result() for task in done)
        return votes >= self.majority

    def on_vote(self, msg):
        store = self.store
        granted = tuple(msg["last"]) >= store.last
        if msg["dry_run"]:
            quiet = time.monotonic() - self.heard_primary >= ELECTION_TIMEOUT[0]
            granted = granted and msg["term"] > store.term and quiet and self.primary != self.id
        else:
            self.observe_term(msg["term"])
            granted = granted and msg["term"] == store.term and store.voted_for in (None, msg["from"])
            if granted:
                store.set_vote(store.term, msg["from"])
                self.reset_timer()
        return {"term": store.term, "granted": granted}

    # ---- primary

    def enqueue(self, key, value):
        if not self.queue:
            asyncio.get_running_loop().call_soon(self.flush)
        seq = self.store.last[1] + len(self.queue) + 1
        self.queue.append([self.store.term, seq, key, value])
        return seq

    def flush(self):
        if self.queue:
            ops, self.queue = self.queue, []
            self.store.append(ops)
            self.advance_commit()

    def advance_commit(self):
        acked = [self.store.last[1], *(b.acked for b in self.backups.values())]
        seq = sorted(acked, reverse=True)[self.majority - 1]
        if seq >= self.term_start:  # older ops only commit along with one of this term
            self.store.commit(seq)
        self.notify()

    def next_message(self, backup):
        store = self.store
        msg = {"term": store.term, "from": self.id, "commit": store.optime_at(store.committed)}
        if backup.position is None:
            return "append", msg | {"prev": store.last, "ops": []}, RPC_TIMEOUT
        if not store.contains(backup.position):
            checkpoint, ops = store.dump()
            return "resync", msg | {"checkpoint": checkpoint, "ops": ops}, RESYNC_TIMEOUT
        ops, size = [], 0
        for op in store.ops_after(backup.position[1]):
            ops.append(op)
            size += len(op[3] or "") + 64
            if size >= MAX_BATCH_BYTES:
                break
        return "append", msg | {"prev": backup.position, "ops": ops}, RPC_TIMEOUT

    async def replicate(self, term, peer, backup):
        while self.is_primary(term):
            read_round = self.read_round
            try:
                reply = await peer.call(*self.next_message(backup))
            except NET_ERRORS:
                backup.position = None
                await asyncio.sleep(HEARTBEAT)
                continue
            self.observe_term(reply["term"])
            if not self.is_primary(term):
                return
            backup.heard = time.monotonic()
            backup.read_round = read_round
            backup.position = tuple(reply["last"])
            if backup.position[0] == term:
                backup.acked = max(backup.acked, backup.position[1])
            self.advance_commit()
            await self.wait_for(
                lambda: not self.is_primary(term)
                or backup.position != self.store.last
                or backup.read_round < self.read_round,
                HEARTBEAT,
            )

    async def execute(self, key, value, timeout):
        """Run a write, or a read if value is None. Returns (status, body)."""
        store, term = self.store, self.store.term
        if not self.is_primary(term):
            return NOT_PRIMARY, ""
        if value is not None:
            seq = self.enqueue(key, value)
            await self.wait_for(lambda: not self.is_primary(term) or store.committed >= seq, timeout)
            if store.term == term and store.committed >= seq:
                return 200, ""
            return 504, "outcome unknown\n"

        # A majority must answer a message sent after the read arrived.
        self.read_round += 1
        read_round = self.read_round
        self.notify()

        def confirmed():
            return store.committed >= self.term_start and self.quorum(lambda b: b.read_round >= read_round)

        await self.wait_for(lambda: not self.is_primary(term) or confirmed(), timeout)
        if not self.is_primary(term):
            return NOT_PRIMARY, ""
        if not confirmed():
            return 503, "no majority\n"
        return (200, store.data[key]) if key in store.data else (404, "")

    # ---- backup

    def on_replication(self, msg, apply):
        store = self.store
        self.observe_term(msg["term"])
        if msg["term"] == store.term:
            self.primary = msg["from"]
            apply(msg)
            commit = tuple(msg["commit"])
            if store.contains(commit):
                store.commit(commit[1])
            self.heard_primary = time.monotonic()
            self.reset_timer()
        return {"term": store.term, "last": store.last}

    def on_progress(self, first):
        """Heartbeats queue behind a long message, so its bytes count as heartbeats."""
        if "silent_resync" not in BUGS and first.startswith(("POST /repl/append ", "POST /repl/resync ")):
            self.heard_primary = time.monotonic()
            self.reset_timer()

    def apply_append(self, msg):
        if msg["ops"] and tuple(msg["prev"]) == self.store.last:
            self.store.append(msg["ops"])

    def apply_resync(self, msg):
        last = tuple(msg["ops"][-1][:2] if msg["ops"] else msg["checkpoint"]["optime"])
        if last > self.store.last:  # a delayed copy must not take us backwards
            log.info("full resync from %s to %s", self.store.last, last)
            self.store.replace(msg["checkpoint"], msg["ops"])

    # ---- requests

    async def route(self, key, value):
        deadline = time.monotonic() + REQUEST_TIMEOUT
        while (left := deadline - time.monotonic()) > 0:
            status, body = NOT_PRIMARY, ""
            if self.primary == self.id:
                status, body = await self.execute(key, value, left)
            elif self.primary is not None:
                try:
                    status, body = await self.peers[self.primary].call("forward", [key, value], left)
                except NotSent:
                    pass
                except NET_ERRORS:
                    if value is not None:
                        return 504, "outcome unknown\n"
            if status != NOT_PRIMARY:
                return status, body
            await asyncio.sleep(0.05)
        return 503, "no primary\n"

    async def limited(self, handler, *args):
        """A waiting request holds descriptors, and the store must not run out of them."""
        if self.requests >= MAX_REQUESTS and "request_pileup" not in BUGS:
            return 503, "busy\n"
        self.requests += 1
        try:
            return await handler(*args)
        finally:
            self.requests -= 1

    async def dispatch(self, method, path, body):
        if method in ("GET", "PUT"):
            if len(path) < 2:
                return 400, "missing key\n"
            if len(body) > MAX_VALUE:
                return 413, "value too large\n"
            return await self.limited(self.route, path[1:], body.decode("latin-1") if method == "PUT" else None)
        match method, path:
            case "POST", "/repl/vote":
                reply = self.on_vote(json.loads(body))
            case "POST", "/repl/append":
                reply = self.on_replication(json.loads(body), self.apply_append)
            case "POST", "/repl/resync":
                reply = self.on_replication(json.loads(body), self.apply_resync)
            case "POST", "/repl/forward":
                key, value = json.loads(body)
                reply = await self.limited(self.execute, key, value, REQUEST_TIMEOUT)
            case _:
                return 405, ""
        return 200, json.dumps(reply)

    async def serve(self, reader, writer):
        try:
            last = False
            while not last:
                async with asyncio.timeout(120):
                    first, headers, body = await read_message(reader, writer, self.on_progress)
                method, path, version = first.split()
                status, text = await self.dispatch(method, path, body)
                last = headers.get("connection") == "close" or version == "HTTP/1.0"
                head = f"HTTP/1.1 {status} {HTTPStatus(status).phrase}\r\nContent-Length: {len(text)}\r\n"
                if last:
                    head += "Connection: close\r\n"
                writer.write((head + "\r\n" + text).encode("latin-1"))
                await writer.drain()
        except NET_ERRORS:
            pass
        finally:
            writer.close()


async def main():
    if len(sys.argv) != 4:
        sys.exit(f"usage: {sys.argv[0]} ID ADDR1:PORT,ADDR2:PORT,... DATA_DIR")
    node_id, addresses = int(sys.argv[1]), sys.argv[2].split(",")
    if not 1 <= node_id <= len(addresses):
        sys.exit("bad node id")
    logging.basicConfig(level=logging.INFO, format=f"%(asctime)s node {node_id}: %(message)s")
    node = Node(node_id, addresses, sys.argv[3])
    server = await asyncio.start_server(node.serve, node.me.host, node.me.port)
    node.spawn(node.monitor())
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
