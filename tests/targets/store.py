"""store.py HABIT NODE IP PORT DATA [--trace FILE]: a store of one node, with one habit that real servers have."""
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

habit, node, ip, port, data = sys.argv[1:6]
path = os.path.join(data, "log")
if habit == "shares":  # All nodes use one log, so that several of them are one correct store.
    path = os.path.join(data, "..", "..", "log")
lock = threading.Lock()
has_committed = False


def end(last_words, code=3):
    print(last_words, file=sys.stderr, flush=True)
    os._exit(code)


def detach():
    """The server gets a session of its own, and the command only waits for it, as `docker run` does."""
    command = os.getpid()
    if os.fork():
        time.sleep(600)
        sys.exit()
    os.setsid()

    def end_with_command():
        while os.getppid() == command:
            time.sleep(0.01)
        os._exit(0)

    threading.Thread(target=end_with_command, daemon=True).start()


def abort_if_damaged(file):
    if not os.path.exists(file):
        with open(file, "w") as new:
            new.write(node)
    if open(file, "rb").read() != node.encode():
        os.write(2, b"panic: wrong checksum\n")
        os.abort()


def read_log():
    return dict(json.loads(line) for line in open(path) if line.endswith("\n"))


def claim_the_lead(file):
    """Every node says that it leads term 1, which breaks election safety."""
    number = node[1:]

    def event(name, role, term):
        state = {"term": term, "vote": number if term else "0", "commit": 0}
        return {"event": {"name": name, "nid": number, "state": state, "role": role, "log": 0}}

    if not os.path.exists(file):
        header = {"header": {"format": "raft-trace", "version": 1, "nid": number}}
        with open(file, "w") as trace:
            for line in header, event("InitState", "StateFollower", 0), event("BecomeLeader", "StateLeader", 1):
                print(json.dumps(line), file=trace)


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, text=""):
        self.send_response(status)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        if self.path == "/status" and habit == "followers-exit":
            self.answer(200, json.dumps({"role": "follower", "applied": 0})) if node == "n1" else end("no route to n1")
        elif self.path == "/status":
            self.answer(200, json.dumps({"role": "leader", "applied": len(values)}))
        elif habit == "no-noop" and not has_committed:
            self.answer(503, "nothing is committed in this term")
        else:
            with lock:
                value = (read_log() if habit == "shares" else values).get(self.path)
            self.answer(404) if value is None else self.answer(200, value)

    def do_PUT(self):
        global has_committed
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if habit.startswith("crashes") and "rehearsal" in self.path:  # Not at the write by which a slow start is probed.
            if habit == "crashes-with-child":
                os.spawnlp(os.P_NOWAIT, "sleep", "sleep", "100")
            end("index out of range")
        if habit == "races":
            os.write(2, b"WARNING: DATA RACE\n")
        with lock:
            os.write(log, (json.dumps([self.path, value]) + "\n").encode())
            os.fsync(log)
            values[self.path] = value
            has_committed = True
        self.answer(200)

    def log_message(self, *_):
        pass


if habit == "detaches":
    detach()
if "--trace" in sys.argv:
    claim_the_lead(sys.argv[-1])
log = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
values = read_log()
if habit == "shares":
    abort_if_damaged(os.path.join(data, "name"))
if habit in ("cannot-recover", "gives-up") and values:
    end("unexpected end of the log", 0 if habit == "gives-up" else 3)
ThreadingHTTPServer((ip, int(port)), Handler).serve_forever()
