"""readings.py sensor [repaired] | sink | audit: each reading must reach the sink exactly once."""
import collections
import importlib
import socket
import sys
import threading
import time
from pathlib import Path
from typing import Any, NoReturn

mqtt = importlib.import_module("paho.mqtt.client")  # Debian 12's has no types
EXACTLY_ONCE = 2
AUDIT_PORT = 7000


def client_of(name: str) -> Any:
    client = mqtt.Client(name, clean_session=False)
    client.reconnect_delay_set(1, 2)
    client.connect_async("broker", 1883, keepalive=5)
    return client


def repair(client: Any) -> None:
    """Works around the finding `repeated_reading`: a pending PUBREL survives each reconnect."""
    reset = client._messages_reconnect_reset_out

    def reset_and_keep_releases() -> None:
        with client._out_message_mutex:
            for message in client._out_messages.values():
                if message.state == mqtt.mqtt_ms_resend_pubrel:
                    message.state = mqtt.mqtt_ms_wait_for_pubcomp
            reset()

    client._messages_reconnect_reset_out = reset_and_keep_releases


def show_to_audit(readings: list[str]) -> NoReturn:
    with socket.create_server(("", AUDIT_PORT)) as listener:
        while True:
            with listener.accept()[0] as peer:
                peer.sendall(" ".join(readings).encode())


def readings_of(host: str) -> list[str]:
    with socket.create_connection((host, AUDIT_PORT)) as peer:
        return peer.makefile().read().split()


def sensor() -> None:
    sent: list[str] = []
    client = client_of("sensor")
    if "repaired" in sys.argv:
        repair(client)
    client.loop_start()
    threading.Thread(target=show_to_audit, args=(sent,)).start()
    for number in range(200):
        time.sleep(0.1)
        client.publish("readings", f"reading-{number}.", EXACTLY_ONCE)
        sent.append(f"reading-{number}.")


def sink() -> None:
    seen: list[str] = []
    client = client_of("sink")
    client.on_connect = lambda *_: client.subscribe("readings", EXACTLY_ONCE)
    client.on_subscribe = lambda *_: Path("subscribed").touch()
    client.on_message = lambda _client, _data, message: seen.append(message.payload.decode())
    client.loop_start()
    show_to_audit(seen)


def audit() -> None:
    """Waits for the readings that are under way. quorate limits the time."""
    while True:
        sent, seen = readings_of("sensor"), collections.Counter(readings_of("sink"))
        for reading, count in seen.items():
            assert count == 1, f"{reading} has come {count} times"
        missing = [reading for reading in sent if reading not in seen]
        if not missing:
            return
        print(missing[0], "has not come", flush=True)
        time.sleep(1.03)


if __name__ == "__main__":
    {"sensor": sensor, "sink": sink, "audit": audit}[sys.argv[1]]()
