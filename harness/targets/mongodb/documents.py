#!/usr/bin/python3
"""A client of one MongoDB node for raft-torture's line protocol. Each key is a document.

It speaks the wire protocol itself, because lockstep would wait for a driver to react on its monitoring connections.
"""
import json
import select
import socket
import struct
import sys
from typing import Any

import bson

Document = dict[str, Any]

# The default is 10 s, with which a run would see few elections.
ELECTION_TIMEOUT_MS = 2000

# The tests need a new primary that commits with one secondary. By default it first waits for entries that the others may have, and a
# secondary may replicate from another secondary.
SETTINGS = {
    "electionTimeoutMillis": ELECTION_TIMEOUT_MS, "heartbeatIntervalMillis": ELECTION_TIMEOUT_MS // 5,
    "catchUpTimeoutMillis": 0, "catchUpTakeoverDelayMillis": -1, "chainingAllowed": False,
}

UPDATES = {"W": "$set", "ADD": "$addToSet", "APPEND": "$push", "INCREMENT": "$inc"}
READS = ("R", "READ-SET", "READ-LIST", "READ-COUNTER")
ON_ANY_NODE = {"$readPreference": {"mode": "nearest"}}
OP_MSG = 2013
PRIMARY, SECONDARY = 1, 2


class ServerError(Exception):
    """The node has responded with an error."""


class Node:
    """One connection, which is opened again after an error. No command is sent twice, because the harness records each attempt."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.stream: Any = None

    def connect(self) -> None:
        """An idle connection is readable only if the node has closed it."""
        if self.stream is None or select.select([self.stream], [], [], 0)[0]:
            host, port = self.address.rsplit(":", 1)
            self.stream = socket.create_connection((host, int(port)))

    def ask(self, command: Document, database: str = "admin") -> Document:
        self.connect()
        stream, self.stream = self.stream, None
        body = bson.BSON.encode({**command, "$db": database})
        stream.sendall(struct.pack("<iiiiIB", 21 + len(body), 0, 0, OP_MSG, 0, 0) + body)
        length = int.from_bytes(stream.recv(4, socket.MSG_WAITALL), "little")
        rest = stream.recv(length - 4, socket.MSG_WAITALL) if length else b""
        if len(rest) != length - 4:
            raise ConnectionError("the connection was closed")
        self.stream = stream
        reply: Document = bson.BSON(rest[17:]).decode()
        errors = [reply] if not reply["ok"] else [*reply.get("writeErrors", []), reply.get("writeConcernError", {})]
        if error := next(filter(None, errors), None):
            raise ServerError(f"{error.get('codeName', error.get('code'))}: {error.get('errmsg')}")
        return reply


class Documents:
    """The collection of the tests, on one node."""

    def __init__(self, node: Node, is_majority: bool) -> None:
        self.node = node
        self.write_concern = {"w": "majority" if is_majority else 1}
        self.read_options = {"readConcern": {"level": "linearizable" if is_majority else "local"}}

    def read(self, key: str, is_local: bool = False) -> str:
        options = {"readConcern": {"level": "majority"}, **ON_ANY_NODE} if is_local else self.read_options
        command = {"find": "documents", "filter": {"_id": key}, "maxTimeMS": 2500, **options}
        found = self.node.ask(command, "test")["cursor"]["firstBatch"]
        if not found:
            return "NIL"
        return "OK " + (found[0]["value"] if isinstance(found[0]["value"], str) else json.dumps(found[0]["value"]))

    def update(self, query: Document, change: Document, upsert: bool) -> Document:
        """Each document counts its writes. An update that only inserts must leave an existing document unchanged."""
        operator = "$setOnInsert" if "$setOnInsert" in change else "$inc"
        updates = [{"q": query, "u": {**change, operator: {**change.get(operator, {}), "writes": 1}}, "upsert": upsert}]
        return self.node.ask({"update": "documents", "updates": updates, "writeConcern": self.write_concern}, "test")

    def compare_and_set(self, key: str, expected: str, value: str) -> str:
        """An update that matches nothing is no linearizable read. So a miss is reported only with what a read finds afterwards."""
        if expected == "NIL":
            is_done = "upserted" in self.update({"_id": key}, {"$setOnInsert": {"value": value}}, upsert=True)
        else:
            is_done = self.update({"_id": key, "value": expected}, {"$set": {"value": value}}, upsert=False)["n"] > 0
        if is_done:
            return "OK"
        found = self.read(key).removeprefix("OK ")
        return "FAIL no match" if found == expected else f"MISS {found}"

    def perform(self, verb: str, arguments: list[str]) -> str:
        if verb in READS:
            return self.read(arguments[0])
        if verb == "C":
            return self.compare_and_set(*arguments)
        self.update({"_id": arguments[0]}, {UPDATES[verb]: {"value": 1 if verb == "INCREMENT" else arguments[1]}}, upsert=True)
        return "OK"


def read_status(node: Node) -> str:
    """The applied index is the number of committed writes. The documents count them, because an initial sync starts a new oplog."""
    status = node.ask({"replSetGetStatus": 1})
    role = f"{'LEADER' if status['myState'] == PRIMARY else 'FOLLOWER'} {status['term']}"
    snapshot = status.get("optimes", {}).get("readConcernMajorityOpTime")
    if status["myState"] not in (PRIMARY, SECONDARY) or not (snapshot and snapshot["ts"].time):
        return role  # The read would wait for a committed snapshot.
    pipeline = [{"$group": {"_id": None, "writes": {"$sum": "$writes"}}}]
    command = {"aggregate": "documents", "pipeline": pipeline, "cursor": {}, "readConcern": {"level": "majority"}, **ON_ANY_NODE}
    return f"{role} {sum(group['writes'] for group in node.ask(command, 'test')['cursor']['firstBatch'])}"


def initiate(address: str, members: str) -> None:
    node = Node(address)
    try:
        hosts = [{"_id": number, "host": host} for number, host in enumerate(members.split(","))]
        node.ask({"replSetInitiate": {"_id": "test", "members": hosts, "settings": SETTINGS}})
    except ServerError as failure:
        if not str(failure).startswith("AlreadyInitialized"):
            raise
    states = [member["stateStr"] for member in node.ask({"replSetGetStatus": 1})["members"]]
    if set(states) - {"SECONDARY"} != {"PRIMARY"}:
        sys.exit(f"the members are {states}")


def serve(address: str, concern: str, members: str) -> None:
    """Sends each operation to the node that its own node takes for the primary, so that a deposed primary keeps some clients."""
    nodes = {each: Node(each) for each in members.split(",")}
    for line in sys.stdin:
        verb, *arguments = line.split()
        is_sent = False
        try:
            if verb == "L":
                answer = read_status(nodes[address])
            elif verb == "READ-LOCAL":
                answer = Documents(nodes[address], is_majority=True).read(arguments[0], is_local=True)
            elif verb == "STEP-DOWN":
                nodes[address].ask({"replSetStepDown": 2, "secondaryCatchUpPeriodSecs": 2})
                answer = "OK"
            elif (primary := nodes[address].ask({"hello": 1}).get("primary")) is None:
                answer = "FAIL no primary"
            else:
                nodes[primary].connect()
                is_sent = True
                answer = f"@n{list(nodes).index(primary) + 1} {Documents(nodes[primary], concern == 'majority').perform(verb, arguments)}"
        except (OSError, ServerError) as failure:
            answer = f"{'INFO' if is_sent else 'FAIL'} {failure}"
        print(" ".join(answer.split()), flush=True)


if sys.argv[1] == "initiate":
    initiate(*sys.argv[2:])
else:
    serve(*sys.argv[2:])
