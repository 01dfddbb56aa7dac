"""Three nodes in front of the memory of node 1.

    fronts.py ID ADDRESS ADDRESS_OF_NODE_1 VARIANT [ADDRESSES_FOR_PUSHES]

sound          Each node passes each request on.
gives_up       After one failed request, a node never asks node 1 again.
pushes         Each node reads its own copy. Node 1 sends it each write, but only once.
unjoined       Nodes 2 and 3 never ask node 1.
shards         Each node refuses the keys of the other two. This is sound.
moving_shards  The same, but after 1.5 s node 1 leads all shards. This is sound.
ranges         Nodes 1 and 2 serve the keys up to k15, and nodes 1 and 3 the others. This is sound.
replicas       Three of five nodes serve each key, and node 2 gives up as in gives_up.
routed_shards  Node 1 serves all keys. Node 3 leads them at first, and then node 2. This is sound.
tells_route    Like sound, but each answer to a write says whether it was passed on. This is sound.

A read of the empty key lists all keys.
"""
import json
import sys
import time
import zlib

from http_node import Reply, ask, found, serve

ID, ADDRESS, PRIMARY, MODE = int(sys.argv[1]), *sys.argv[2:5]
FOLLOWERS = sys.argv[5:]
STARTED_AT = time.monotonic()
values: dict[str, str] = {}
has_given_up = MODE == "unjoined"


def owns(key: str) -> bool:
    has_moved = time.monotonic() > STARTED_AT + 1.5
    if MODE == "ranges":
        return ID != (3 if len(key) < 3 or key < "k16" else 2)
    if MODE == "replicas":
        return (zlib.crc32(key.encode()) + ID) % 5 < 3
    if MODE == "routed_shards":
        return ID != (3 if has_moved else 2)
    if MODE == "moving_shards" and has_moved:
        return ID == 1
    return not MODE.endswith("shards") or zlib.crc32(key.encode()) % 3 + 1 == ID


def handle_copy(key: str, value: str | None) -> Reply:
    if value is not None:
        values[key] = value
    return found(values.get(key))


def handle(path: str, value: str | None = None) -> Reply:
    global has_given_up
    if MODE == "pushes" and (value is None or path.startswith("copy/")):
        return handle_copy(path.removeprefix("copy/"), value)
    key = path.removeprefix("inner/")
    if key == path and not owns(key):
        return 421, "not my key"
    if ID == 1 and value is not None:
        values[key] = value
        for follower in FOLLOWERS:
            ask(follower, "copy/" + key, value)
    if ID == 1:
        answer: str | None = values.get(key, "") if key else "\n".join(values)
    else:
        answer = None if has_given_up else ask(PRIMARY, "inner/" + key, value)
    if answer is None:
        has_given_up = has_given_up or MODE == "gives_up" or (MODE, ID) == ("replicas", 2)
        return 503, "no primary"
    route = json.dumps({"forwarded": ID != 1, f"node{ID}": False}) if MODE == "tells_route" else ""
    return found(answer) if value is None else (200, route)


serve(ADDRESS, handle, handle)
