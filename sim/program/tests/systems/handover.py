"""A store in memory whose leader is node 1 at first. The other founders refuse all requests.

usage: handover.py ADDRESS FIRST_LEADER [JOINER]
JOINER says what a new member does. The first two are sound.
  leads    takes over the data and the leadership
  idles    answers each read with "no value", and refuses writes
  blocks   the same, and makes the leader refuse reads for ever
  forgets  takes over only the leadership; the old leader still answers reads
"""
import json
import sys

from http_node import Reply, ask, found, serve

ADDRESS, FIRST_LEADER = sys.argv[1:3]
JOINER = sys.argv[3] if len(sys.argv) > 3 else ""
REFUSAL = 503, "not the leader"
values: dict[str, str] = {}
serves = {"reads", "writes"} if ADDRESS == FIRST_LEADER else set()


def put(key: str, value: str) -> Reply:
    if key == "stop":
        serves.difference_update(value.split())
        return 200, json.dumps(values)
    if "writes" not in serves:
        return REFUSAL
    values[key] = value
    return 200, ""


def get(key: str) -> Reply:
    return found(values.get(key)) if "reads" in serves else REFUSAL


if JOINER:
    stopped = {"leads": "reads writes", "blocks": "reads", "forgets": "writes"}.get(JOINER, "")
    data = ask(FIRST_LEADER, "stop", stopped)
    if JOINER == "leads":
        values.update(json.loads(data or "{}"))
    serves.update({"reads", "writes"} if "writes" in stopped else {"reads"})
serve(ADDRESS, get, put)
