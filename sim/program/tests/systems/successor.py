"""A store in memory whose first leader can be removed. Its successor serves three seconds later.

usage: successor.py ADDRESS FIRST_LEADER SUCCESSOR WAY
A write of the key `leave` removes the leader. WAY says what becomes of the data.
  inherits  sound: the successor gets it, and the removed node answers from an empty store
  forgets   the successor gets nothing, and the removed node answers from its copy
  stays     the leader loses the data, and refuses to leave
"""
import json
import math
import sys
import time

from http_node import Reply, ask, found, serve

ADDRESS, FIRST_LEADER, SUCCESSOR, WAY = sys.argv[1:]
REFUSAL = 503, "not the leader"
values: dict[str, str] = {}
leads_from = 0 if ADDRESS == FIRST_LEADER else math.inf


def put(key: str, value: str) -> Reply:
    global leads_from
    if key == "lead":
        values.update(json.loads(value))
        leads_from = time.monotonic() + 3
    elif time.monotonic() < leads_from:
        return REFUSAL
    elif key == "leave" and WAY == "stays":
        values.clear()
    elif key == "leave":
        leads_from = math.inf
        ask(SUCCESSOR, "lead", json.dumps(values if WAY == "inherits" else {}))
        if WAY == "inherits":
            values.clear()
    else:
        values[key] = value
    return 200, ""


def get(key: str) -> Reply:
    answers = ADDRESS == FIRST_LEADER or time.monotonic() >= leads_from
    return found(values.get(key)) if answers else REFUSAL


serve(ADDRESS, get, put)
