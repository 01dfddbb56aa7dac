"""A store in memory for one node, some of whose answers to a write have a nested error.

    envelopes.py ADDRESS busy|degraded|forgets

busy      It refuses every third write. This is sound.
degraded  From the third write on it reports a lost replica, but stores the value. This is sound.
forgets   Like busy, but it also drops the fifth write, which it confirms.
"""
import itertools
import sys

from http_node import Reply, found, serve

MODE = sys.argv[2]
values: dict[str, str] = {}
writes = itertools.count(1)


def put(key: str, value: str) -> Reply:
    nth = next(writes)
    if MODE != "degraded" and nth % 3 == 0:
        return 200, '{"status": "ok", "data": {"error": "busy"}}'
    if MODE != "forgets" or nth != 5:
        values[key] = value
    if MODE == "degraded" and nth >= 3:
        return 200, '{"status": "ok", "replicas": [{"error": "down"}]}'
    return 200, '{"status": "ok", "data": {"error": ""}}'


serve(sys.argv[1], lambda key: found(values.get(key)), put)
