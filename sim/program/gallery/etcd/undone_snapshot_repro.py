"""Shows that an etcd member loses a snapshot's writes in a power loss. It does not need quorate.

It needs root, for a loop device, and the programs etcd (3.5), unshare, ip and mkfs.ext4. It runs in
namespaces of its own, with its files in memory, so nothing stays behind.

Exit code 1 shows the failure, 0 means that nothing was lost, and 2 that a step went wrong.
"""
import argparse
import base64
import http.client
import json
import os
import shutil
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

MEMBERS = (1, 2, 3)
SHORT_LOG = ["--snapshot-count=10", "--experimental-snapshot-catchup-entries=2"]
LONG_LOG = ["--snapshot-count=10000"]


def shell(commands: str) -> None:
    subprocess.run(["sh", "-ec", commands], check=True)


def attempts(goal: str) -> Iterator[None]:
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        yield
        time.sleep(0.05)
    shell("tail -n 3 *.log")
    raise TimeoutError(f"timed out waiting for {goal}")


def start(etcd: list[str], member: int) -> subprocess.Popen[bytes]:
    url = f"http://127.0.0.{member}"
    cluster = ",".join(f"m{n}=http://127.0.0.{n}:2380" for n in MEMBERS)
    with open(f"m{member}.log", "w") as log:
        return subprocess.Popen(
            [*etcd, f"--name=m{member}", f"--data-dir=m{member}/data",
             f"--listen-peer-urls={url}:2380", f"--initial-advertise-peer-urls={url}:2380",
             f"--listen-client-urls={url}:2379", f"--advertise-client-urls={url}:2379",
             f"--initial-cluster={cluster}"], stdout=log, stderr=log,
            env={"TZ": "UTC"})  # without any ETCD_ variable of the caller


def ask(member: int, method: str, **fields: str) -> Any:
    body = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
    for _ in attempts(f"an answer from m{member}"):
        connection = http.client.HTTPConnection(f"127.0.0.{member}", 2379, timeout=3)
        with closing(connection), suppress(OSError):
            connection.request("POST", f"/v3/kv/{method}", json.dumps(body))
            if (response := connection.getresponse()).status == 200:
                return json.load(response)


def put(member: int, key: str) -> None:
    ask(member, "put", key=key, value="x")


def loses_keys(etcd: list[str], missed_writes: int, syncs_directory: bool) -> bool:
    shell("truncate -s 600M disk; mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 disk;"
          "mkdir m3; mount -o loop disk m3")
    _, _, m3 = (start(etcd, member) for member in MEMBERS)
    # Separate commits leave free pages in the databases. A sync of a file that has grown would
    # commit ext4's journal, and with it the rename.
    for n in range(4):
        put(3, f"early{n}")
        time.sleep(0.15)

    print(f"m3 is killed, and misses {missed_writes} writes to 100 keys")
    m3.kill()
    m3.wait()
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda n: put(1, f"missed{n % 100}"), range(missed_writes)))
    time.sleep(1)  # the leader compacts its log

    print("m3 restarts, and installs the leader's snapshot")
    m3 = start(etcd, 3)
    for _ in attempts("the snapshot"):
        if "closed old backend" in Path("m3.log").read_text():
            break
    time.sleep(1)
    if syncs_directory:
        shell("sync m3/data/member/snap")

    print("m3 loses power 1 s later, and restarts")
    m3.send_signal(signal.SIGSTOP)
    shell("cp --sparse=always disk copy")  # has only what ext4 has written to its device
    m3.kill()
    m3.wait()
    shell("umount m3; mount -o loop copy m3")
    print("its databases:", *sorted(file.name for file in Path("m3/data/member/snap").glob("*db")))
    start(etcd, 3)
    put(3, "late")

    counts = [ask(member, "range", key="a", range_end="z")["count"] for member in MEMBERS]
    print("keys in a linearizable read at m1, m2 and m3:", *counts)
    return len(set(counts)) > 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("control", nargs="?", choices=["control"],
                        help="sync member/snap before the power loss")
    parser.add_argument("--long-log", action="store_true",
                        help="keep as much log as etcd 3.6 does by default")
    arguments = parser.parse_args()
    etcd = os.path.abspath(shutil.which("etcd") or parser.error("PATH has no etcd"))
    if os.getpid() != 1 or "IN_NAMESPACES" not in os.environ:
        # When process 1 ends, the kernel ends the members, and removes the mounts.
        unshare = ["unshare", "--mount", "--net", "--pid", "--kill-child"]
        subprocess.run([*unshare, "true"], check=True)  # its own exit code 1 would mislead
        os.execvp("env", ["env", "IN_NAMESPACES=1", *unshare, sys.executable, *sys.argv])
    shell("ip link set lo up; mount -t tmpfs none /run")
    os.chdir("/run")
    flags, writes = (LONG_LOG, 10_100) if arguments.long_log else (SHORT_LOG, 100)
    return int(loses_keys([etcd, *flags], writes, syncs_directory=bool(arguments.control)))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Exception, KeyboardInterrupt):
        traceback.print_exc()
        sys.exit(2)
