"""Shows the finding `repeated_reading` with a real mosquitto on loopback, and without quorate.

Exit code 1: one message of QoS 2 was delivered twice. With the argument `control` the first
reconnect succeeds, and the exit code is 0. It needs Debian's mosquitto and python3-paho-mqtt.
"""
import importlib
import select
import socket
import subprocess
import sys
import threading
import time

mqtt = importlib.import_module("paho.mqtt.client")  # Debian 12's has no types
HOST = "127.0.0.1"
PUBCOMP = b"\x70"


def forward(client: socket.socket, port: int, breaks_at_pubcomp: bool) -> None:
    with client, socket.create_connection((HOST, port)) as broker:
        while True:
            source = select.select([client, broker], [], [])[0][0]
            data = source.recv(4096)
            if not data or (breaks_at_pubcomp and data.startswith(PUBCOMP)):
                return
            (broker if source is client else client).sendall(data)


def relay(listener: socket.socket, port: int) -> None:
    forward(listener.accept()[0], port, breaks_at_pubcomp=True)
    if "control" not in sys.argv:
        listener.accept()[0].close()
    forward(listener.accept()[0], port, breaks_at_pubcomp=False)


def count_deliveries(port: int) -> int:
    seen: list[bytes] = []
    subscribed = threading.Event()
    sink = mqtt.Client("sink")
    sink.on_connect = lambda *_: sink.subscribe("readings", qos=2)
    sink.on_subscribe = lambda *_: subscribed.set()
    sink.on_message = lambda _client, _data, message: seen.append(message.payload)
    sink.connect_async(HOST, port)
    sink.loop_start()
    if not subscribed.wait(timeout=20):
        return 0

    listener = socket.create_server((HOST, 0))
    threading.Thread(target=relay, args=(listener, port), daemon=True).start()
    sensor = mqtt.Client("sensor", clean_session=False)
    sensor.connect(*listener.getsockname())
    sensor.loop_start()
    sensor.publish("readings", "one reading", qos=2).wait_for_publish(timeout=20)
    time.sleep(1)
    return len(seen)


def main() -> int:
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    with subprocess.Popen(["/usr/sbin/mosquitto", "-p", str(port)]) as broker:
        try:
            count = count_deliveries(port)
        finally:
            broker.terminate()
    print("published: 1, delivered:", count)
    return {1: 0, 2: 1}.get(count, 2)


if __name__ == "__main__":
    sys.exit(main())
