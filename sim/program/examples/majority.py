"""A register without a leader (Attiya, Bar-Noy and Dolev): any two majorities share a node.

    majority.py ADDRESS,... [local_reads]

Clients send SET and GET in RESP2 to any node. With the mistake `local_reads` a node answers a GET
from its own copy, although the last write may have gone to the other nodes.
"""
import asyncio
import encodings.idna  # noqa: F401 (or each start's first connection would import it)
import json
import os
import sys
from contextlib import closing, suppress
from pathlib import Path

Copy = tuple[int, str]  # a version, and the value, which breaks ties between concurrent writes
UNWRITTEN: Copy = (0, "")
NODES = sys.argv[1].split(",")
CLIENT_PORT, PEER_PORT, TIMEOUT_S = 6379, 7000, 0.3
FILE = Path("copies.json")
copies: dict[str, Copy] = {}


def save() -> None:
    try:
        with open("copies.new", "w") as file:
            file.write(json.dumps(copies))
            file.flush()
            os.fsync(file)
        os.replace("copies.new", FILE)
        folder = os.open(".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)
    except OSError as error:
        sys.exit(f"the disk has failed: {error}")  # memory is now ahead of the disk


async def serve_peer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Keeps the copy that is offered if it is newer, and answers with the one that is kept."""
    with closing(writer), suppress(OSError, EOFError):
        key, version, value = json.loads(await reader.readuntil())
        if (version, value) > copies.get(key, UNWRITTEN):
            copies[key] = (version, value)
            save()
        writer.write(json.dumps(copies.get(key, UNWRITTEN)).encode() + b"\n")


async def offer(node: str, key: str, copy: Copy) -> Copy:
    reader, writer = await asyncio.open_connection(node, PEER_PORT)
    with closing(writer):
        writer.write(json.dumps([key, *copy]).encode() + b"\n")
        version, value = json.loads(await reader.readuntil())
        return version, value


async def offer_to_majority(key: str, copy: Copy) -> Copy:
    """Returns the newest copy of a majority, or raises TimeoutError."""
    tasks = [asyncio.create_task(offer(node, key, copy)) for node in NODES]
    answers: list[Copy] = []
    try:
        for answer in asyncio.as_completed(tasks, timeout=TIMEOUT_S):
            with suppress(OSError, EOFError):
                answers.append(await answer)
            if len(answers) > len(NODES) // 2:
                return max(answers)
        raise TimeoutError
    finally:
        for task in tasks:
            task.cancel()


async def execute(verb: str, key: str, value: str = "") -> str:
    if verb == "SET":
        version, _ = await offer_to_majority(key, UNWRITTEN)
        await offer_to_majority(key, (version + 1, value))
        return "+OK"
    if "local_reads" in sys.argv:
        version, value = copies.get(key, UNWRITTEN)
    else:
        version, value = await offer_to_majority(key, UNWRITTEN)
        await offer_to_majority(key, (version, value))  # so that no later read finds an older one
    return f"${len(value.encode())}\r\n{value}" if version else "$-1"


async def serve_client(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with closing(writer), suppress(OSError, EOFError):
        while True:
            count = int((await reader.readuntil())[1:])  # "*3", then a length and a word each
            lines = [await reader.readuntil() for _ in range(2 * count)]
            try:
                answer = await execute(*(word.decode().rstrip() for word in lines[1::2]))
            except TimeoutError:
                answer = "-TIMEOUT no majority has answered"
            writer.write(f"{answer}\r\n".encode())


async def main() -> None:
    if FILE.exists():
        copies.update((key, (c[0], c[1])) for key, c in json.loads(FILE.read_text()).items())
        save()  # after a kill the file's name may be only in the kernel's cache
    await asyncio.start_server(serve_peer, "0.0.0.0", PEER_PORT)
    await (await asyncio.start_server(serve_client, "0.0.0.0", CLIENT_PORT)).serve_forever()


asyncio.run(main())
