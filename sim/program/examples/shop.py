"""A shop that must charge each order exactly once. shop.json runs its parts as roles.

The API stores an order in PostgreSQL, and then puts it on a queue in Redis. Workers take orders
from there and charge them. The queue may lose an order, so idle workers look for unpaid ones.
After an error of the database or the queue a service exits, and relies on being restarted.
"""
import contextlib
import socket
import sys
import time

API_PORT = 8000
TIMEOUT_SECONDS = 2


class Connection:
    def __init__(self, host: str, port: int) -> None:
        self.socket = socket.socket()
        self.socket.settimeout(TIMEOUT_SECONDS)
        # A name in bytes saves the import of the codec for international names.
        self.socket.connect((host.encode(), port))
        self.input = self.socket.makefile("rb")

    def read(self, size: int) -> bytes:
        data = self.input.read(size)
        if len(data) < size:
            raise ConnectionError("the connection is closed")
        return data

    def read_line(self) -> str:
        line = self.input.readline()
        if not line.endswith(b"\n"):
            raise ConnectionError("the connection is closed")
        return line.decode().strip()

    def ask(self, line: str) -> str:
        self.socket.sendall(f"{line}\r\n".encode())
        return self.read_line()


class Database(Connection):
    """As much of PostgreSQL's protocol as the shop needs."""

    def __init__(self) -> None:
        super().__init__("db", 5432)
        self.exchange(b"", b"\0\3\0\0user\0shop\0database\0postgres\0\0")

    def query(self, sql: str) -> list[str]:
        """Runs one transaction, whose result has at most one column."""
        return self.exchange(b"Q", sql.encode() + b"\0")

    def exchange(self, kind: bytes, body: bytes) -> list[str]:
        self.socket.sendall(kind + (len(body) + 4).to_bytes(4, "big") + body)
        rows = []
        while kind != b"Z":
            kind = self.read(1)
            body = self.read(int.from_bytes(self.read(4), "big") - 4)
            if kind == b"E":
                raise ConnectionError(body.split(b"\0M")[1].split(b"\0")[0].decode())
            if kind == b"D":
                rows.append(body[6:].decode())
        return rows

    def unpaid(self) -> list[str]:
        return self.query("SELECT id FROM orders WHERE NOT paid")


class Queue(Connection):
    def __init__(self) -> None:
        super().__init__("queue", 6379)

    def put(self, order: str) -> None:
        self.ask(f"LPUSH orders {order}")

    def take(self) -> str | None:
        if self.ask("BRPOP orders 1") != "*2":
            return None
        return [self.read_line() for _ in range(4)][-1]


def make_tables() -> None:
    Database().query("CREATE TABLE orders (id text PRIMARY KEY, paid bool DEFAULT false);"
                     "CREATE TABLE charges (id text)")


def serve_api() -> None:
    database, queue = Database(), Queue()
    listener = socket.create_server(("", API_PORT))
    while True:
        with listener.accept()[0] as customer:
            customer.settimeout(TIMEOUT_SECONDS)
            try:
                number = int(customer.makefile("rb").readline().removeprefix(b"order-"))
            except (OSError, ValueError):
                continue
            order = f"order-{number}"
            database.query(f"INSERT INTO orders VALUES ('{order}') ON CONFLICT DO NOTHING")
            queue.put(order)
            with contextlib.suppress(OSError):
                customer.sendall(f"accepted {order}\n".encode())


def send_receipt(order: str) -> None:
    print(f"charged {order}")
    time.sleep(0.05)


def charge(database: Database, order: str) -> None:
    if database.query(f"WITH due AS (UPDATE orders SET paid = true WHERE id = '{order}' "
                      "AND NOT paid RETURNING id) INSERT INTO charges TABLE due RETURNING id"):
        send_receipt(order)


def charge_and_then_mark(database: Database, order: str) -> None:
    """The mistake: between the two transactions the order is charged, but looks unpaid."""
    if database.query(f"INSERT INTO charges SELECT id FROM orders WHERE id = '{order}' "
                      "AND NOT paid RETURNING id"):
        send_receipt(order)
        database.query(f"UPDATE orders SET paid = true WHERE id = '{order}'")


def work(charges_twice: bool) -> None:
    database, queue = Database(), Queue()
    unpaid: list[str] = []
    while True:
        while order := queue.take():
            (charge_and_then_mark if charges_twice else charge)(database, order)
        unpaid, unpaid_before = database.unpaid(), unpaid
        for order in unpaid:
            if order in unpaid_before:
                queue.put(order)


def buy(api: str, customer: int) -> None:
    for number in range(10 * customer, 10 * customer + 10):
        with contextlib.suppress(OSError):  # the API may be down
            answer = Connection(api, API_PORT).ask(f"order-{number}")
            assert answer == f"accepted order-{number}", answer
        time.sleep(0.2)


def audit() -> None:
    """If an order stays unpaid, this does not end, which fails the run, too."""
    database = Database()
    while unpaid := database.unpaid():
        print(f"{unpaid[0]} is not paid yet")
        time.sleep(1)
    for problem in database.query(
            "SELECT id || ' was charged ' || count(charges) || ' times' FROM orders "
            "LEFT JOIN charges USING (id) GROUP BY id HAVING count(charges) <> 1 ORDER BY id"):
        sys.exit(problem)


def main() -> None:
    match sys.argv[1:]:
        case ["tables"]:
            make_tables()
        case ["api"]:
            serve_api()
        case ["worker"]:
            work(charges_twice=False)
        case ["worker", "charges_twice"]:
            work(charges_twice=True)
        case ["buy", api, customer]:
            buy(api, int(customer))
        case ["audit"]:
            audit()
        case _:
            sys.exit("usage: shop.py tables | api | worker [charges_twice] | buy API N | audit")


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"{sys.argv[1]}: {error}")
