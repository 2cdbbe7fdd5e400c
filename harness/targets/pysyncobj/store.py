#!/usr/bin/python3
"""A key-value store over HTTP on PySyncObj. Reads go through the log, because the library has no other linearizable ones."""
import argparse
import functools
import gzip
import http.server
import json
import os
import pickle
from typing import Any, Callable

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjException, replicated
from pysyncobj.syncobj import AsyncResult

# What the library says before it proposes anything.
REFUSALS = {FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.REQUEST_DENIED}


@functools.lru_cache(maxsize=1)
def last_index_in(dump: str, _modified_ns: int) -> int:
    """The library does not report its snapshot. A dump has the state, and then the last entry as (command, index, term)."""
    with gzip.open(dump) as file:
        return pickle.load(file)[1][1]


class Store(SyncObj):
    def __init__(self, address: str, others: list[str], data: str) -> None:
        super().__init__(address, others, SyncObjConf(
            journalFile=os.path.join(data, "journal"), fullDumpFile=os.path.join(data, "dump"),
            commandsWaitLeader=False, dynamicMembershipChange=True,
            connectionRetryTime=0.1))  # The default of 5 s is longer than most scenarios of `rules`.
        self.values: dict[str, str] = {}

    def status(self) -> dict[str, object]:
        status, dump = self.getStatus(), self.conf.fullDumpFile
        return {
            "role": "leader" if status["leader"] == status["self"] else "follower",
            "term": status["raft_term"],
            "applied": status["last_applied"],
            "snapshot": last_index_in(dump, os.stat(dump).st_mtime_ns) if os.path.exists(dump) else 0,
            "voters": [node.id for node in (self.selfNode, *self.otherNodes)],
        }

    @replicated
    def write(self, key: str, value: str | None) -> None:
        if value is None:
            self.values.pop(key, None)
        else:
            self.values[key] = value

    @replicated
    def cas(self, key: str, expected: str | None, value: str) -> str | None:
        found = self.values.get(key)
        if found == expected:
            self.values[key] = value
        return found

    @replicated
    def read(self, key: str) -> str | None:
        return self.values.get(key)


class Handler(http.server.BaseHTTPRequestHandler):
    store: Store
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        if self.path == "/status":
            self.answer(200, self.store.status())
        else:
            self.replicate(self.store.read, lambda value: (404, None) if value is None else (200, value), self.key())

    def do_PUT(self) -> None:
        self.replicate(self.store.write, lambda _: (200, None), self.key(), self.body().decode())

    def do_DELETE(self) -> None:
        self.replicate(self.store.write, lambda _: (200, None), self.key(), None)

    def do_POST(self) -> None:
        action = self.path.split("/")[1]
        if action == "snapshot":
            self.store.forceLogCompaction()
            self.answer(200, None)
        elif action in ("add", "remove"):
            self.change_members(self.store.addNodeToCluster if action == "add" else self.store.removeNodeFromCluster)
        else:
            self.compare_and_set()

    def change_members(self, change: Callable) -> None:
        result = AsyncResult()
        change(self.key(), result.onResult)
        is_done = result.event.wait(10) and result.error == FAIL_REASON.SUCCESS
        self.answer(200 if is_done else 500, {"error": result.error})

    def compare_and_set(self) -> None:
        request = json.loads(self.body())
        expected = request["expected"]
        self.replicate(self.store.cas, lambda found: (200 if found == expected else 409, {"found": found}),
                       self.key(), expected, request["value"])

    def replicate(self, method: Callable, meaning: Callable[[Any], tuple[int, object]], *arguments: str | None) -> None:
        try:
            self.answer(*meaning(method(*arguments, sync=True, timeout=10)))
        except SyncObjException as failure:
            self.answer(503 if failure.errorCode in REFUSALS else 500, {"error": str(failure.errorCode)})

    def key(self) -> str:
        return self.path.split("/")[2]

    def body(self) -> bytes:
        return self.rfile.read(int(self.headers["Content-Length"]))

    def answer(self, status: int, content: object) -> None:
        body = content.encode() if isinstance(content, str) else b"" if content is None else json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


def main() -> None:
    parser = argparse.ArgumentParser()
    for name in ("--address", "--listen", "--others", "--data"):
        parser.add_argument(name, required=True)
    options = parser.parse_args()
    Handler.store = Store(options.address, options.others.split(",") if options.others else [], options.data)
    host, port = options.listen.split(":")
    http.server.ThreadingHTTPServer((host, int(port)), Handler).serve_forever()


main()
