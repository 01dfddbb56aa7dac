"""A sound store that accepts each write as a batch, whose only result may be an error."""
import itertools
import json
import sys

from http_node import Reply, found, serve

values: dict[str, str] = {}
writes = itertools.count(1)


def put(key: str, value: str) -> Reply:
    is_busy = next(writes) % 5 == 0
    if not is_busy:
        values[key] = value
    return 200, json.dumps({"status": "ok", "results": [{"error": "busy"} if is_busy else {}]})


serve(sys.argv[1], lambda key: found(values.get(key)), put)
