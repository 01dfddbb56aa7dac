"""Shows that two of three dqlite nodes can't elect a leader. It does not need quorate.

It needs the programs dqlite-demo (Debian's go-dqlite), strace, unshare and ip. It runs in
namespaces of its own, with its files in memory, so nothing stays behind.

Exit code 1 shows the failure, 0 means that the two nodes serve, and 2 that a step went wrong.
"""
import argparse
import http.client
import os
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

PATIENCE_S = 60  # an election timeout is 3 to 6 s
running: dict[int, subprocess.Popen[bytes]] = {}


def attempts(seconds: float) -> Iterator[None]:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        yield
        time.sleep(0.1)


def require(holds: bool, goal: str) -> None:
    if not holds:
        subprocess.run("tail -n 3 *.log", shell=True)
        raise TimeoutError(f"timed out waiting for {goal}")


def start(node: int, *tracer: str) -> None:
    command = ["dqlite-demo", "--dir=/run", f"--api=127.0.0.{node}:8000",
               f"--db=127.0.0.{node}:9000", *(["--join=127.0.0.1:9000"] if node > 1 else [])]
    with open(f"{node}.log", "w") as log:
        running[node] = subprocess.Popen([*tracer, *command], stdout=log, stderr=log,
                                         start_new_session=True)


def kill(*nodes: int) -> None:
    for node in nodes:
        if running[node].poll() is None:
            os.killpg(running[node].pid, signal.SIGKILL)
            running[node].wait()


def write(node: int) -> bool:
    connection = http.client.HTTPConnection(f"127.0.0.{node}", 8000, timeout=2)
    with closing(connection), suppress(OSError):
        connection.request("PUT", "/key", str(time.time()))
        return connection.getresponse().read().strip() == b"done"
    return False


def serves(node: int) -> bool:
    for _ in attempts(PATIENCE_S):
        if write(node):
            return True
        for other, process in running.items():
            if process.poll() == 1:  # the demo gives up after any error in its start
                error = Path(f"{other}.log").read_text().partition("\n")[0]
                print(f"node {other} restarts after: {error}")
                start(other)
    return False


def metadata(node: int) -> list[Path]:
    return [Path(f"/run/127.0.0.{node}:9000/metadata{n}") for n in (1, 2)]


def term(node: int) -> int:
    return max(int.from_bytes(file.read_bytes()[16:24], "little")
               for file in metadata(node) if file.exists())


def is_stuck(gap: int) -> bool:
    for node in (1, 2, 3):
        start(node)
        require(serves(node), f"the start of node {node}")
    time.sleep(2)  # all three become voters, and get the whole log

    print("node 1 appends a write that nodes 2 and 3 miss, and all three are killed")
    kill(2, 3)
    write(1)
    kill(1)

    print("node 2 campaigns; node 3 grants its pre-vote, but is killed before it stores a term")
    start(2)
    for _ in attempts(PATIENCE_S):
        if term(2) >= term(1) + gap:
            break
        if term(2) == term(1) and running[3].poll() is not None:
            start(3, "strace", "-f", "-e", "inject=write,pwrite64:signal=KILL",
                  *(f"--trace-path={file}" for file in metadata(3)))
    kill(2, 3)
    require(term(2) == term(1) + gap, "node 2's term")

    print(f"nodes 1 and 2 restart, in terms {term(1)} and {term(2)}")
    start(1)
    start(2)
    if serves(1):
        print("a write succeeds")
        return False
    print(f"no write succeeds for {PATIENCE_S} s; the terms are {term(1)} and {term(2)}")
    if term(2) != term(1) + gap:
        raise RuntimeError("there was an election, so this is another failure")
    start(3)
    require(serves(1) and serves(2), "a write with all three nodes")
    print("node 3 restarts, and a write succeeds")
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("control", nargs="?", choices=["control"],
                        help="let the terms differ by one instead of two")
    arguments = parser.parse_args()
    if os.getpid() != 1 or "IN_NAMESPACES" not in os.environ:
        # When process 1 ends, the kernel ends the nodes, and removes the mount.
        unshare = ["unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"]
        subprocess.run([*unshare, "true"], check=True)  # its own exit code 1 would mislead
        os.execvp("env", ["env", "IN_NAMESPACES=1", *unshare, sys.executable, *sys.argv])
    subprocess.run("ip link set lo up && mount -t tmpfs none /run", shell=True, check=True)
    os.chdir("/run")
    return int(is_stuck(gap=1 if arguments.control else 2))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Exception, KeyboardInterrupt):
        traceback.print_exc()
        sys.exit(2)
