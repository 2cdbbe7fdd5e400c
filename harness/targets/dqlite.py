#!/usr/bin/python3
"""A client program for one dqlite node: dqlite.py IP PORT DATA-DIRECTORY [create]"""
import select
import socket
import struct
import sys

# dqlite allows one open write per database. Keys are spread over several databases, so that a log can have several uncommitted entries.
DATABASES = 9
LEADER, OPEN, EXECUTE, QUERY, CLUSTER = 0, 3, 8, 9, 16
# The requests about a member. Without a role after the member's id, ASSIGN makes it a voter.
COMMANDS = {"ASSIGN": 13, "REMOVE": 14, "TRANSFER": 17}
VOTER = 0
FAILURE, TEXT, LAST_ROW = 0, 3, b"\xff" * 8
# SQLITE_BUSY, SQLITE_NOTFOUND and SQLITE_IOERR_NOT_LEADER are returned before anything is proposed.
NOT_PROPOSED = (5, 12, 10250)


class Refused(Exception):
    """The request had no effect."""


def number(value: int) -> bytes:
    return struct.pack("<Q", value)


def padded(data: bytes) -> bytes:
    return data + bytes(-len(data) % 8)


def text(value: str) -> bytes:
    return padded(value.encode() + b"\0")


def text_at(body: bytes, offset: int) -> str:
    return body[offset:body.index(0, offset)].decode()


class Connection:
    """Speaks version 1 of dqlite's wire protocol, in which every field is padded to 8 bytes."""

    def __init__(self, host: str, port: int) -> None:
        self.socket, self.greeting = socket.socket(), number(1)
        self.socket.connect((host.encode(), port))
        self.stream = self.socket.makefile("rb")

    def is_closed(self) -> bool:
        return bool(select.select([self.socket], [], [], 0)[0])

    def call(self, kind: int, body: bytes) -> bytes:
        self.socket.sendall(self.greeting + struct.pack("<IBxxx", len(body) // 8, kind) + body)
        self.greeting = b""
        return self.receive()

    def run(self, kind: int, sql: str, *parameters: str) -> bytes:
        types = padded(bytes([len(parameters)] + [TEXT] * len(parameters))) if parameters else b""
        return self.call(kind, number(0) + text(sql) + types + b"".join(map(text, parameters)))

    def receive(self) -> bytes:
        words, kind = struct.unpack("<IBxxx", self.read(8))
        body = self.read(8 * words)
        if kind == FAILURE:
            raise (Refused if struct.unpack_from("<Q", body)[0] in NOT_PROPOSED else OSError)(text_at(body, 8))
        return body

    def read(self, size: int) -> bytes:
        data = self.stream.read(size)
        if len(data) < size:
            raise OSError("the connection was closed")
        return data


class Client:
    def __init__(self, host: str, port: str, data: str) -> None:
        self.host, self.port, self.address, self.data = host, int(port), f"{host}:{port}", data
        self.connections: dict[str, Connection] = {}

    def connect(self, database: str = "") -> Connection:
        if database not in self.connections or self.connections[database].is_closed():
            try:
                self.connections[database] = connection = Connection(self.host, self.port)
                if database:
                    connection.call(OPEN, text(database) + number(0) + text("volatile"))
            except OSError as failure:
                raise Refused(failure) from failure
        return self.connections[database]

    def database_of(self, key: str) -> Connection:
        digits = "".join(filter(str.isdigit, key))
        return self.connect(f"kv{1 + int(digits) % (DATABASES - 1) if digits else 0}")

    def create(self) -> None:
        for index in range(DATABASES):
            self.connect(f"kv{index}").run(EXECUTE, "CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID")

    def term(self) -> int:
        """Reads the term from the two metadata files, because no request returns it. It is 0 if the node is on another machine."""
        terms = [0]
        for name in "metadata1", "metadata2":
            try:
                with open(f"{self.data}/{self.address}/{name}", "rb") as file:
                    terms.append(struct.unpack("<4Q", file.read())[2])
            except (OSError, struct.error):
                continue
        return max(terms)

    def status(self) -> str:
        term = self.term()
        role = "LEADER" if text_at(self.connect().call(LEADER, number(0)), 8) == self.address else "FOLLOWER"
        if self.term() != term:
            raise Refused("the term changed during the request")
        members = self.members()
        voters = ",".join(address for address, (_, votes) in members.items() if votes)
        learners = ",".join(address for address, (_, votes) in members.items() if not votes)
        return f"{role} {term or ''} voters={voters} learners={learners}"

    def members(self) -> dict[str, tuple[int, bool]]:
        """The node's own configuration: for each address, the member's id and whether it votes."""
        body, offset, members = self.connect().call(CLUSTER, number(1)), 8, {}
        for _ in range(struct.unpack_from("<Q", body)[0]):
            address = text_at(body, offset + 8)
            layout = f"<Q{len(text(address))}xQ"
            member_id, role = struct.unpack_from(layout, body, offset)
            members[address] = member_id, role == VOTER
            offset += struct.calcsize(layout)
        return members

    def command(self, kind: int, address: str) -> str:
        member = self.members().get(address)
        if member is None:
            raise Refused(f"{address} is not a member")
        self.connect().call(kind, number(member[0]))
        return "OK"

    def read(self, key: str) -> str:
        database = self.database_of(key)
        first = last = database.run(QUERY, "SELECT value FROM kv WHERE key = ?", key)
        while not last.endswith(LAST_ROW):
            last = database.receive()
        # The number of columns, the column's name and the row's types take 8 bytes each.
        return text_at(first, 24) if len(first) > 24 else "NIL"

    def write(self, key: str, value: str) -> str:
        self.database_of(key).run(EXECUTE, "INSERT OR REPLACE INTO kv VALUES (?, ?)", key, value)
        return "OK"

    def delete(self, key: str) -> str:
        """A statement that changes no row is not replicated, so it does not show that the key is absent."""
        _, changed_rows = struct.unpack("<QQ", self.database_of(key).run(EXECUTE, "DELETE FROM kv WHERE key = ?", key))
        return "OK" if changed_rows else "FAIL no such row"

    def compare_and_set(self, key: str, expected: str, value: str) -> str:
        if expected == "NIL":
            result = self.database_of(key).run(EXECUTE, "INSERT OR IGNORE INTO kv VALUES (?, ?)", key, value)
        else:
            result = self.database_of(key).run(EXECUTE, "UPDATE kv SET value = ? WHERE key = ? AND value = ?", value, key, expected)
        _, changed_rows = struct.unpack("<QQ", result)
        if changed_rows:
            return "OK"
        found = self.read(key)
        return "FAIL the value is as expected again" if found == expected else f"MISS {found}"

    def answer(self, *words: str) -> str:
        """Retries once on a new connection if the node has closed our database, which it does when it loses leadership."""
        try:
            return self.perform(*words)
        except Refused as refusal:
            if str(refusal) != "no database opened":
                raise
        self.connections.clear()
        return self.perform(*words)

    def perform(self, verb: str, *words: str) -> str:
        if verb == "L":
            return self.status()
        if verb in COMMANDS:
            return self.command(COMMANDS[verb], *words)
        if verb == "D":
            return self.delete(*words)
        if verb == "R":
            value = self.read(*words)
            return value if value == "NIL" else f"OK {value}"
        return self.write(*words) if verb == "W" else self.compare_and_set(*words)


def main() -> None:
    client = Client(*sys.argv[1:4])
    if sys.argv[4:] == ["create"]:
        client.create()
        return
    for line in sys.stdin:
        try:
            result = client.answer(*line.split())
        except (Refused, OSError) as failure:
            result = f"{'FAIL' if isinstance(failure, Refused) else 'INFO'} {failure}"
            client.connections.clear()
        print(result, flush=True)


main()
