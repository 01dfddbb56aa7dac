"""Nodes that each copy every write into a log, but never sync it.

    unsynced.py ADDRESS OTHER_ADDRESS...
"""
import sys

from http_node import Reply, ask, found, serve

log = open("log", "a+", buffering=1)
log.seek(0)
values = dict(line.split() for line in log if line.endswith("\n") and "\0" not in line)


def put(path: str, value: str) -> Reply:
    key = path.removeprefix("copy/")
    print(key, value, file=log)
    values[key] = value
    is_copied = key != path or all(ask(one, "copy/" + key, value) == "" for one in sys.argv[2:])
    return (200, "") if is_copied else (503, "a node is down")


serve(sys.argv[1], lambda key: found(values.get(key)), put)
