"""A store in memory for one node, whose successful answers to a write have signs of refusal.

    envelopes.py ADDRESS busy|full|degraded|chatty|ids|forgets|chatty_forgets

busy      It refuses every third write, with a nested error. This is sound.
full      The same, with `false` in a list. This is sound.
degraded  For a value of 16 bytes or more it reports a lost replica, but stores it. This is sound.
chatty    It stores each value, but each answer has such signs, and an echo. This is sound.
ids       Each answer has an id, and every third one has "ERR" in it. This is sound.
forgets   Like busy, but it also drops the fifth write, which it confirms. So does chatty_forgets.
"""
import itertools
import json
import sys

from http_node import Reply, found, serve

MODE = sys.argv[2]
values: dict[str, str] = {}
writes = itertools.count(1)


def put(key: str, value: str) -> Reply:
    nth, is_new = next(writes), key not in values
    if MODE in ("busy", "forgets") and nth % 3 == 0:
        return 200, '{"status": "ok", "data": {"error": "busy"}}'
    if MODE == "full" and nth % 3 == 0:
        return 200, '{"SET": [false, "MISCONF no space left"]}'
    if not MODE.endswith("forgets") or nth != 5:
        values[key] = value
    if MODE == "full":
        return 200, '{"SET": [true, "OK"]}'
    if MODE == "degraded" and len(value) >= 16:
        return 200, '{"status": "ok", "replicas": [{"error": "down"}]}'
    if MODE == "ids":
        return 200, json.dumps({"id": f"01JH7{'ERR' if nth % 3 == 0 else 'KMV'}2FC{nth:04}"})
    if MODE.startswith("chatty"):
        return 200, json.dumps({"created": is_new, "replaced": not is_new, "index": nth,
                                "note": f"{key} is {value}, without errors",
                                "backup": {"error": "not configured"}})
    return 200, '{"status": "ok", "data": {"error": ""}}'


serve(sys.argv[1], lambda key: found(values.get(key)), put)
