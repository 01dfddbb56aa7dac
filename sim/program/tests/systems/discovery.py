"""Sound uses of multicast and broadcast, which the simulator lacks. A thread outlives the error.

usage: discovery.py [ADDRESS [broadcast]]
With an address, this is a node that accepts writes once it has heard a peer. Without one, it is a
test that passes if it hears itself.
"""
import socket
import sys
import threading
import time

from http_node import Reply, found, serve

BROADCASTS = "broadcast" in sys.argv
GROUP = ("255.255.255.255" if BROADCASTS else "239.7.7.7", 7777)
heard: set[str] = set()
values: dict[str, str] = {}


def announce(address: str) -> None:
    interface = socket.inet_aton(address)
    while True:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as beacon:
            try:
                beacon.bind(("", GROUP[1]))
                if BROADCASTS:
                    beacon.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
                else:
                    beacon.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP,
                                      socket.inet_aton(GROUP[0]) + interface)
                    beacon.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, interface)
                while True:
                    beacon.sendto(address.encode(), GROUP)
                    heard.add(beacon.recv(64).decode())
                    time.sleep(0.1)
            except OSError:
                time.sleep(0.5)  # the network may still be coming up


def put(key: str, value: str) -> Reply:
    if len(heard) < 2:
        return 503, "no peer yet"
    values[key] = value
    return 200, ""


own = sys.argv[1] if sys.argv[1:] else "127.0.0.1"
threading.Thread(target=announce, args=[own], daemon=True).start()
if sys.argv[1:]:
    serve(own, lambda key: found(values.get(key)), put)
time.sleep(2)
assert heard == {own}
