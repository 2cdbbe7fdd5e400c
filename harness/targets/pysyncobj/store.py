#!/usr/bin/python3
"""A key-value store over HTTP on PySyncObj: its journal and dumps on disk, and reads through the log, because it has no other linearizable ones."""
import argparse
import http.server
import json
import os

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjException, replicated

# What the library says before it proposes anything.
REFUSALS = {FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.REQUEST_DENIED}


class Store(SyncObj):
    def __init__(self, address, others, data):
        super().__init__(address, others, SyncObjConf(
            journalFile=os.path.join(data, "journal"), fullDumpFile=os.path.join(data, "dump"), commandsWaitLeader=False, dynamicMembershipChange=False,
            connectionRetryTime=0.1))  # The default of 5 s is longer than most scenarios of `rules`.
        self.values = {}

    @replicated
    def write(self, key, value):
        if value is None:
            self.values.pop(key, None)
        else:
            self.values[key] = value

    @replicated
    def cas(self, key, expected, value):
        found = self.values.get(key)
        if found == expected:
            self.values[key] = value
        return found

    @replicated
    def read(self, key):
        return self.values.get(key)


class Handler(http.server.BaseHTTPRequestHandler):
    store = None
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.path == "/status":
            status = self.store.getStatus()
            is_leader = status["leader"] == status["self"]
            self.answer(200, {"role": "leader" if is_leader else "follower", "term": status["raft_term"], "applied": status["last_applied"]})
        else:
            self.replicate(self.store.read, lambda value: (404, None) if value is None else (200, value), self.key())

    def do_PUT(self):
        self.replicate(self.store.write, lambda _: (200, None), self.key(), self.body().decode())

    def do_DELETE(self):
        self.replicate(self.store.write, lambda _: (200, None), self.key(), None)

    def do_POST(self):
        request = json.loads(self.body())
        expected = request["expected"]
        self.replicate(self.store.cas, lambda found: (200 if found == expected else 409, {"found": found}), self.key(), expected, request["value"])

    def replicate(self, method, meaning, *arguments):
        try:
            self.answer(*meaning(method(*arguments, sync=True, timeout=10)))
        except SyncObjException as failure:
            self.answer(503 if failure.errorCode in REFUSALS else 500, {"error": str(failure.errorCode)})

    def key(self):
        return self.path.split("/")[2]

    def body(self):
        return self.rfile.read(int(self.headers["Content-Length"]))

    def answer(self, status, content):
        body = content.encode() if isinstance(content, str) else b"" if content is None else json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def main():
    options = argparse.ArgumentParser()
    for name in ("--address", "--listen", "--others", "--data"):
        options.add_argument(name, required=True)
    options = options.parse_args()
    Handler.store = Store(options.address, options.others.split(",") if options.others else [], options.data)
    host, port = options.listen.split(":")
    http.server.ThreadingHTTPServer((host, int(port)), Handler).serve_forever()


main()
