"""Node 1 keeps the values, and the write with the latest timestamp wins. All nodes take requests.

usage: stamps.py ADDRESS KEEPER WHEN
The keeper's clock stamps each write. The bug is that a node uses its own clock instead. WHEN says
when it does so: always, or after a restart (restarted).
"""
import os
import sys
import time

from http_node import Reply, ask, found, serve

ADDRESS, KEEPER, WHEN = sys.argv[1:]
USES_OWN_CLOCK = WHEN == "always" or os.path.exists("/data/started")
values: dict[str, tuple[int, str]] = {}


def put(path: str, value: str) -> Reply:
    if ADDRESS != KEEPER:
        stamp = str(time.time_ns()) if USES_OWN_CLOCK else ""
        return (500 if ask(KEEPER, f"{path}/{stamp}", value) is None else 200), ""
    key, _, stamp = path.partition("/")
    values[key] = max(values.get(key, (0, "")), (int(stamp or time.time_ns()), value))
    return 200, ""


def get(key: str) -> Reply:
    value = values.get(key, (0, ""))[1] if ADDRESS == KEEPER else ask(KEEPER, key)
    return (500, "") if value is None else found(value)


os.makedirs("/data/started", exist_ok=True)
os.sync()
serve(ADDRESS, get, put)
