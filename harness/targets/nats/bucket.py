#!/usr/bin/python3
"""A key-value bucket or a log in NATS JetStream: a line on standard input is an operation, a line on standard output its result."""
import base64
import itertools
import json
import socket
import sys
import time
from collections.abc import Callable

BUCKET = "test"
STREAM = "KV_" + BUCKET
LOG = "log"
MAX_POLLED = 50
MAX_REPLICAS = 5
NO_MESSAGE_FOUND = 10037


class Refused(Exception):
    """Nobody got the request."""


class Lost(Exception):
    """The request was sent, and no answer came: what became of it is unknown."""


class Connection:
    """NATS's client protocol: https://docs.nats.io/reference/reference-protocols/nats-protocol"""

    def __init__(self, host: str, port: str) -> None:
        try:
            self.socket = socket.create_connection((host, int(port)), timeout=2)
            self.lines = self.socket.makefile("rb")
            self.numbers = itertools.count()
            greeting = self.lines.readline()
            if not greeting.startswith(b"INFO"):
                raise Refused("no greeting")
            # A test replays exactly only if the inbox is not random, and if the first request is one write.
            server = json.loads(greeting[len("INFO"):])
            self.inbox = f"_INBOX.{server['server_id'][-12:]}-{server['client_id']}"
            options = {"verbose": False, "pedantic": False, "headers": True, "no_responders": True,
                       "lang": "python", "version": "1", "protocol": 1}
            self.unsent = f"CONNECT {json.dumps(options)}\r\nSUB {self.inbox}.* 1\r\n".encode()
        except OSError as failure:
            raise Refused(f"cannot connect: {failure}") from failure

    def send(self, data: bytes) -> None:
        self.socket.sendall(self.unsent + data)
        self.unsent = b""

    def request(self, subject: str, payload: bytes, headers: dict | None = None, timeout: float = 5) -> dict:
        """The answer to a message, as JSON."""
        reply = f"{self.inbox}.{next(self.numbers)}"
        deadline = time.monotonic() + timeout
        try:
            if headers:
                head = ("NATS/1.0\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items()) + "\r\n").encode()
                command = f"HPUB {subject} {reply} {len(head)} {len(head) + len(payload)}\r\n"
            else:
                head, command = b"", f"PUB {subject} {reply} {len(payload)}\r\n"
            self.send(command.encode() + head + payload + b"\r\n")
            while True:
                self.socket.settimeout(max(deadline - time.monotonic(), 0.001))
                line = self.lines.readline().decode()
                if not line:
                    raise Lost("the connection ended")
                if line.startswith("PING"):
                    self.send(b"PONG\r\n")
                elif line.startswith("-ERR"):
                    raise Lost(line.strip())
                elif line.startswith(("MSG", "HMSG")):
                    words = line.split()
                    body = self.lines.read(int(words[-1]) + 2)[:-2]
                    status = b""
                    if words[0] == "HMSG":
                        status, body = body[:int(words[-2])], body[int(words[-2]):]
                    if words[1] != reply:
                        continue
                    if status.startswith(b"NATS/1.0 503"):
                        raise Refused("no responders")
                    return json.loads(body)
        except OSError as failure:
            raise Lost(str(failure) or type(failure).__name__) from failure


def latest(connection: Connection, key: str) -> tuple[str | None, int]:
    """The newest value of a key and its sequence number at the stream's leader. None if there is no value, and 0 if there never was one."""
    answer = connection.request(f"$JS.API.STREAM.MSG.GET.{STREAM}", json.dumps({"last_by_subj": f"$KV.{BUCKET}.{key}"}).encode())
    if "error" in answer:
        if answer["error"].get("err_code") == NO_MESSAGE_FOUND:
            return None, 0
        raise Refused(f"read: {answer['error']}")
    message = answer["message"]
    is_deleted = b"KV-Operation" in base64.b64decode(message.get("hdrs", ""))
    return None if is_deleted else base64.b64decode(message.get("data", "")).decode(), message["seq"]


def publish(connection: Connection, key: str, value: str, headers: dict | None = None) -> str:
    answer = connection.request(f"$KV.{BUCKET}.{key}", value.encode(), headers)
    # No error is definite, not even "wrong last sequence". A message reaches every server that believes that it leads the stream.
    # A deposed leader can refuse it first, while the new one stores it.
    return "INFO " + json.dumps(answer["error"]) if "error" in answer else "OK"


def read(connection: Connection, key: str, reads: str) -> str:
    """The leader asks no replica, so its answer may be old. With "confirmed" the value is written again if it still is the newest."""
    found, sequence = latest(connection, key)
    if reads == "confirmed":
        headers = {"Nats-Expected-Last-Subject-Sequence": str(sequence), **({"KV-Operation": "DEL"} if found is None else {})}
        result = publish(connection, key, found or "", headers)
        if result != "OK":
            raise Refused(f"not confirmed: {result}")
    return "NIL" if found is None else "OK " + found


def send(connection: Connection, message: str) -> str:
    answer = connection.request(LOG, message.encode())
    return "INFO " + json.dumps(answer["error"]) if "error" in answer else f"OK {answer['seq']}"


def poll(connection: Connection, first: int) -> str:
    """The messages from a sequence number on, as the stream's leader has them. Numbers without a message are skipped."""
    messages: list[tuple[int, str]] = []
    while len(messages) < MAX_POLLED:
        request = {"seq": messages[-1][0] + 1 if messages else max(first, 1), "next_by_subj": LOG}
        answer = connection.request(f"$JS.API.STREAM.MSG.GET.{STREAM}", json.dumps(request).encode())
        if answer.get("error", {}).get("err_code") == NO_MESSAGE_FOUND:
            break
        if "error" in answer:
            raise Refused(f"poll: {answer['error']}")
        messages.append((answer["message"]["seq"], base64.b64decode(answer["message"].get("data", "")).decode()))
    return "OK " + json.dumps(messages)


def step_down(connection: Connection) -> str:
    answer = connection.request(f"$JS.API.STREAM.LEADER.STEPDOWN.{STREAM}", b"")
    return "FAIL " + json.dumps(answer["error"]) if "error" in answer else "OK"


def update(connection: Connection, changes: Callable[[dict], dict]) -> str:
    answer = connection.request(f"$JS.API.STREAM.INFO.{STREAM}", b"")
    if "error" not in answer:
        settings = {**answer["config"], **changes(answer["config"])}
        answer = connection.request(f"$JS.API.STREAM.UPDATE.{STREAM}", json.dumps(settings).encode())
    return "FAIL " + json.dumps(answer["error"]) if "error" in answer else "OK"


def change_limit(connection: Connection) -> str:
    """Switches the stream between no limit of messages and one that no test reaches."""
    return update(connection, lambda settings: {"max_msgs": 10**9 if settings["max_msgs"] < 0 else -1})


def change_replicas(connection: Connection, nodes: int, missing: int) -> str:
    return update(connection, lambda _: {"num_replicas": min(nodes, MAX_REPLICAS) - missing})


def monitor(host: str, port: str, path: str) -> dict:
    """A page of the monitoring port; empty if the server does not have it."""
    with socket.create_connection((host, int(port)), timeout=2) as connection:
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        head, _, body = connection.makefile("rb").read().partition(b"\r\n\r\n")
    return json.loads(body) if head.split()[1:2] == [b"200"] else {}


def is_led_by(node: str, stream: dict) -> bool:
    """A restarted server names itself as the leader until it has started the stream's Raft group, but lists no other replica."""
    cluster = stream.get("cluster", {})
    return cluster.get("leader") == node and ("replicas" in cluster or stream["config"]["num_replicas"] == 1)


def role(host: str, port: str, node: str) -> str:
    """The node's role and term in the stream's Raft group, and the stream's last sequence number. The term is 0 without /raftz."""
    try:
        accounts = monitor(host, port, "/jsz?accounts=true&streams=true&config=true").get("account_details", [])
        groups = monitor(host, port, "/raftz?acc=$G").get("$G", {})
    except (OSError, ValueError) as failure:
        return f"FAIL {failure}"
    streams = [stream for account in accounts for stream in account.get("stream_detail", [])]
    applied = streams[0]["state"]["last_seq"] if streams else ""
    if groups:
        group = next(iter(groups.values()))
        leads, term = group["state"] == "LEADER", group["term"]
    else:
        leads, term = any(is_led_by(node, stream) for stream in streams), 0
    return f"{'LEADER' if leads else 'FOLLOWER'} {term} {applied}".strip()


def perform(connection: Connection, words: list[str], reads: str) -> str:
    if words[0] == "STEPDOWN":
        return step_down(connection)
    if words[0] == "LIMIT":
        return change_limit(connection)
    if words[0] == "REPLICAS":
        return change_replicas(connection, int(words[1]), int(words[2]))
    if words[0] == "SEND":
        return send(connection, words[2])
    if words[0] == "POLL":
        return poll(connection, int(words[2]))
    if words[0] == "W":
        return publish(connection, words[1], words[2])
    if words[0] == "D":
        return publish(connection, words[1], "", {"KV-Operation": "DEL"})
    # A read changes nothing, so one without an answer did not happen.
    try:
        if words[0] == "R":
            return read(connection, words[1], reads)
        found, sequence = latest(connection, words[1])
    except Lost as failure:
        raise Refused(f"read: {failure}") from failure
    if found != (None if words[2] == "NIL" else words[2]):
        # This answer may be old as well.
        return "FAIL another value" if reads == "confirmed" else "MISS " + (found or "NIL")
    return publish(connection, words[1], words[3], {"Nats-Expected-Last-Subject-Sequence": sequence})


def serve(host: str, port: str, reads: str, monitor_port: str, node: str) -> None:
    connection: Connection | None = None
    for line in sys.stdin:
        if line.strip() == "L":
            print(role(host, monitor_port, node), flush=True)
            continue
        if line.startswith(("LIMIT", "REPLICAS")):
            connection = None  # The server drops an idle client, because that answers no ping.
        try:
            connection = connection or Connection(host, port)
            result = perform(connection, line.split(), reads)
        except (Refused, Lost) as failure:
            result = ("FAIL " if isinstance(failure, Refused) else "INFO ") + " ".join(str(failure).split())
            connection = None
        print(result, flush=True)


def create(host: str, port: str, nodes: str, workload: str, storage: str) -> None:
    """Creates the bucket as NATS's own clients do, but with reads that only the leader answers. A log keeps every message."""
    settings = {
        "name": STREAM, "subjects": [f"$KV.{BUCKET}.>", LOG],
        "retention": "limits", "max_consumers": -1, "max_msgs": -1, "max_bytes": -1, "max_age": 0,
        "max_msgs_per_subject": -1 if workload == "log" else 1, "max_msg_size": -1, "storage": storage, "discard": "new",
        "num_replicas": min(int(nodes), MAX_REPLICAS),
        "duplicate_window": 120_000_000_000, "deny_delete": True, "allow_rollup_hdrs": True, "allow_direct": False}
    answer = Connection(host, port).request(f"$JS.API.STREAM.CREATE.{STREAM}", json.dumps(settings).encode())
    if "error" in answer:
        sys.exit(f"{STREAM} was not created: {answer['error']}")


if sys.argv[1] == "create":
    create(*sys.argv[2:])
else:
    serve(*sys.argv[1:])
