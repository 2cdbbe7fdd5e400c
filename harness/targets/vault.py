#!/usr/bin/python3
"""Sets up Vault, and is the client of its key-value engine: it reads one operation per line, and prints one result per line."""
import json
import re
import socket
import struct
import sys
import time
from pathlib import Path
from typing import NamedTuple

MAX_REDIRECTS = 3
# The lines that begin and end a leadership. Every new process logs its proxy environment.
LEADERSHIP_LINE = re.compile(rb"storage\.raft: election won: term=(\d+)|storage\.raft: entering follower state|proxy environment:")
# A protobuf message with two varints: the term and the index of the last applied entry.
INDEX_VALUE = re.compile(rb"\x08[\x80-\xff]*[\x00-\x7f]\x10([\x80-\xff]*[\x00-\x7f])")
# A configuration is a protobuf message with an index and a list of servers. Only a server that does not vote has the first field.
CONFIGURATION_INDEX = re.compile(rb"\x08[\x80-\xff]*[\x00-\x7f]")
SERVER = re.compile(rb"\x12.(\x08.)?\x12.[^\x1a]+\x1a.([\d.]+):\d+", re.DOTALL)


class Refused(Exception):
    """The operation had no effect."""


class Unknown(Exception):
    """The operation may have had an effect."""


class Response(NamedTuple):
    status: int
    head: str
    text: str

    def __str__(self) -> str:
        return f"{self.status} {self.text}"


class Vault(NamedTuple):
    """The HTTP API of one node. Each request has its own connection, so a failure to connect proves that nothing was sent."""

    address: str
    token: str = ""

    def connect(self) -> socket.socket:
        host, port = self.address.rsplit(":", 1)
        try:
            return socket.create_connection((host, int(port)))
        except OSError as failure:
            raise Refused(f"cannot connect: {failure}") from failure

    def request(self, method: str, path: str, body: object = None) -> Response:
        content = b"" if body is None else json.dumps(body).encode()
        head = f"{method} /v1/{path} HTTP/1.0\r\nHost: {self.address}\r\nX-Vault-Token: {self.token}\r\nContent-Length: {len(content)}"
        connection = self.connect()
        try:
            with connection:
                connection.sendall(head.encode() + b"\r\n\r\n" + content)
                head, _, text = connection.makefile("rb").read().decode().partition("\r\n\r\n")
            return Response(int(head.split()[1]), head, text)
        except (OSError, ValueError, IndexError) as failure:
            raise Unknown(f"no response: {failure}") from failure

    def require(self, method: str, path: str, body: object = None) -> dict:
        response = self.request(method, path, body)
        if response.status not in (200, 204):
            raise Refused(f"{path}: {response}")
        return json.loads(response.text or "{}")


def read(vault: Vault, key: str) -> tuple[str | None, int]:
    """The value of a key and its version. A standby forwards the request to the active node, or redirects to it."""
    try:
        for _ in range(MAX_REDIRECTS + 1):
            response = vault.request("GET", f"test/data/{key}")
            location = re.search(r"(?im)^Location: http://([^/]+)", response.head)
            if response.status != 307 or location is None:
                break
            vault = vault._replace(address=location[1])
        if response.status == 200:
            data = json.loads(response.text)["data"]
            return data["data"]["value"], data["metadata"]["version"]
    except (Unknown, ValueError) as failure:
        raise Refused(f"read: {failure}") from failure
    if response.status == 404 and re.search(r'"errors":\[\]|"destroyed":true', response.text):
        return None, 0
    raise Refused(f"read: {response}")


def change(vault: Vault, path: str, body: dict) -> str:
    """A redirect is not followed, because a standby also answers 307 when it has forwarded the request and got no reply."""
    response = vault.request("POST", path, body)
    if response.status in (200, 204):
        return "OK"
    is_sealed = response.status == 503 and "Vault is sealed" in response.text
    is_other_version = response.status == 400 and "check-and-set parameter did not match" in response.text
    raise Refused(response) if is_sealed or is_other_version else Unknown(response)


def stored_after(database: Path, key: bytes) -> bytes:
    """The bytes that follow a key in the root page of a Bolt database; empty if there is no such key or file.

    Bolt keeps a small bucket in the root page, with each value directly after its key.
    """
    try:
        with open(database, "rb", buffering=0) as file:
            def page(number: int) -> bytes:
                file.seek(number * page_size)
                return file.read(page_size)

            def newest_root() -> tuple[int, int]:
                """The transaction id and the root page of the newer of the two meta pages."""
                return max((transaction, root) for root, transaction in (struct.unpack_from("=32xQ24xQ", page(meta)) for meta in (0, 1)))

            page_size, = struct.unpack("=24xI", file.read(28))
            while True:
                root = newest_root()
                value = page(root[1]).partition(key)[2]
                if root == newest_root():  # Otherwise a later transaction may have reused the page.
                    return value
    except (OSError, struct.error):
        return b""


class Status:
    """The role, the term and the applied index of one node."""

    def __init__(self, vault: Vault, data: Path, log: Path) -> None:
        self.vault, self.data, self.log = vault, data, log
        self.offset, self.led_term = 0, 0

    def follow_log(self) -> None:
        with open(self.log, "rb") as file:
            file.seek(self.offset)
            lines = file.read().rpartition(b"\n")[0]
        self.offset += len(lines)
        for term in LEADERSHIP_LINE.findall(lines):
            self.led_term = int(term or 0)

    def applied(self) -> int:
        """Prefers the disk, because sys/leader blocks while a new leader becomes active, which needs a quorum."""
        stored = INDEX_VALUE.match(stored_after(self.data / "vault.db", b"latest_indexes"))
        if stored is None:
            return self.vault.require("GET", "sys/leader").get("raft_applied_index", 0)
        return sum((byte & 0x7F) << (7 * place) for place, byte in enumerate(stored[1]))

    def members(self) -> str:
        """The last configuration that the node has applied. Only an active node would report it in a response."""
        stored = stored_after(self.data / "vault.db", b"latest_config")
        voters: list[str] = []
        learners: list[str] = []
        index = CONFIGURATION_INDEX.match(stored)
        offset = index.end() if index else 0
        while server := SERVER.match(stored, offset):
            (learners if server[1] else voters).append(server[2].decode())
            offset = server.end()
        return f"voters={','.join(voters)} learners={','.join(learners)}"

    def line(self) -> str:
        self.vault.connect().close()  # A node that is down has no status, whatever its files say.
        applied = self.applied()
        self.follow_log()
        # Raft stores a term before it uses it.
        term = max(int.from_bytes(stored_after(self.data / "raft" / "raft.db", b"CurrentTerm")[:8], "big"), self.led_term)
        return f"{'LEADER' if 0 < self.led_term == term else 'FOLLOWER'} {term} {applied} {self.members()}"


def perform(vault: Vault, operation: str, key: str, *values: str) -> str:
    if operation == "W":
        return change(vault, f"test/data/{key}", {"data": {"value": values[0]}})
    if operation == "D":
        # A soft delete depends on the clocks, and deleting the metadata is not atomic. The keys that tests delete have few versions.
        return change(vault, f"test/destroy/{key}", {"versions": [1, 2, 3]})
    found, version = read(vault, key)
    if operation == "R":
        return "NIL" if found is None else f"OK {found}"
    if (found or "NIL") != values[0]:
        return f"MISS {found or 'NIL'}"
    return change(vault, f"test/data/{key}", {"options": {"cas": version}, "data": {"value": values[1]}})


def serve(address: str, token: str, data: str, log: str) -> None:
    vault = Vault(address, token)
    status = Status(vault, Path(data), Path(log))
    for line in sys.stdin:
        words = line.split()
        try:
            result = status.line() if words == ["L"] else perform(vault, *words)
        except Refused as failure:
            result = f"FAIL {failure}"
        except (Unknown, OSError, ValueError) as failure:
            result = f"INFO {failure}"
        print(" ".join(result.split()), flush=True)


def initialize(address: str) -> None:
    print(json.dumps(Vault(address).require("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})))


def enable(address: str, token: str, count: str) -> None:
    """Mounts the engine once all nodes vote. By default, autopilot promotes a new node only after it has been healthy for 10 s."""
    vault = Vault(address, token)
    vault.require("POST", "sys/storage/raft/autopilot/configuration", {"server_stabilization_time": "1s"})
    while sum(node["voter"] for node in vault.require("GET", "sys/storage/raft/configuration")["data"]["config"]["servers"]) < int(count):
        time.sleep(0.2)
    vault.require("POST", "sys/mounts/test", {"type": "kv", "options": {"version": "2"}})


if __name__ == "__main__":
    try:
        if sys.argv[1] == "init":
            initialize(*sys.argv[2:])
        elif sys.argv[1] == "enable":
            enable(*sys.argv[2:])
        else:
            serve(*sys.argv[2:])
    except (Refused, Unknown) as error:
        sys.exit(str(error))
