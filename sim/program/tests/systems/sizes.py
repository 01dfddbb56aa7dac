"""A store in memory for one node, with a limit on its values or its keys.

    sizes.py ADDRESS [refuses|hangs|closes|mute|slow|moves|fails|busy|cuts|aborts|collides|picky]

It is sound without a limit, and with the first three. The next five confirm a value of over 64 KiB,
but its read gets a closed connection, no answer, a redirect, the status 500, or 503. `picky` takes
only the keys in the manual.
"""
import os
import sys
import time

from http_node import Reply, found, serve

LIMIT = sys.argv[2] if len(sys.argv) > 2 else ""
LONGEST_VALUE, MOST_KEYS = 255, 500
STATUSES = {"moves": 307, "fails": 500, "busy": 503}
values: dict[str, str] = {}


def get(key: str) -> Reply:
    if LIMIT == "collides" and key not in values and len(values) > MOST_KEYS:
        key = next(iter(values))
    if len(values.get(key, "")) > 65536:
        if LIMIT == "mute":
            sys.exit()
        if LIMIT == "slow":
            time.sleep(3600)
        if LIMIT in STATUSES:
            return STATUSES[LIMIT], "record too long"
    return found(values.get(key))


def put(key: str, value: str) -> Reply:
    if LIMIT == "refuses" and len(value) > LONGEST_VALUE:
        return 413, "too long"
    if LIMIT == "hangs" and len(value) > LONGEST_VALUE:
        time.sleep(3600)
    if LIMIT == "closes" and len(value) > LONGEST_VALUE:
        sys.exit()  # only this thread
    if LIMIT == "aborts" and len(values) == MOST_KEYS:
        os.abort()
    if LIMIT == "picky" and not key.lstrip("/").startswith(("k", "data")):
        os.abort()
    values[key] = value[:LONGEST_VALUE] if LIMIT == "cuts" else value
    return 200, ""


serve(sys.argv[1], get, put)
