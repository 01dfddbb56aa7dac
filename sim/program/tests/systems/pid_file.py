"""A sound store behind the usual check of a pid file.

usage: pid_file.py ADDRESS
"""
import os
import sys
from pathlib import Path

from http_node import Reply, found, serve

DATA = Path("/data")


def is_running(pid_file: Path) -> bool:
    try:
        os.kill(int(pid_file.read_text()), 0)
    except (OSError, ValueError):
        return False
    return True


def put(key: str, value: str) -> Reply:
    new = DATA / f"{value[:20]}.new"
    new.write_text(value)
    new.rename(DATA / f"{key}.value")
    return 200, ""


def get(key: str) -> Reply:
    file = DATA / f"{key}.value"
    return found(file.read_text() if file.exists() else None)


if is_running(DATA / "pid"):
    sys.exit("already running")
(DATA / "pid").write_text(str(os.getpid()))
serve(sys.argv[1], get, put)
