#!/usr/bin/python3
"""A client of one MongoDB node for raft-torture's line protocol. Each key is a document."""
import json
import sys
from typing import Any, Optional

from pymongo import MongoClient, errors
from pymongo.collection import Collection
from pymongo.read_concern import ReadConcern
from pymongo.write_concern import WriteConcern

# The default is 10 s, with which a run would see few elections.
ELECTION_TIMEOUT_MS = 2000

UPDATES = {"W": "$set", "ADD": "$addToSet", "APPEND": "$push", "INCREMENT": "$inc"}
READS = ("R", "READ-SET", "READ-LIST", "READ-COUNTER")


def connect(address: str) -> MongoClient:
    """Connects to this node alone. The driver must not repeat anything, because the harness records each attempt."""
    return MongoClient(address, directConnection=True, retryWrites=False, retryReads=False, serverSelectionTimeoutMS=1000)


def initiate(address: str, members: str) -> None:
    client = connect(address)
    try:
        client.admin.command("replSetInitiate", {
            "_id": "test",
            "members": [{"_id": number, "host": host} for number, host in enumerate(members.split(","))],
            "settings": {"electionTimeoutMillis": ELECTION_TIMEOUT_MS, "heartbeatIntervalMillis": ELECTION_TIMEOUT_MS // 5},
        })
    except errors.OperationFailure as failure:
        if failure.details.get("codeName") != "AlreadyInitialized":
            raise
    states = [member["stateStr"] for member in client.admin.command("replSetGetStatus")["members"]]
    if set(states) - {"SECONDARY"} != {"PRIMARY"}:
        sys.exit(f"the members are {states}")


def read(documents: Collection, key: str) -> str:
    document = documents.find_one({"_id": key}, max_time_ms=2500)
    if document is None:
        return "NIL"
    return "OK " + (document["value"] if isinstance(document["value"], str) else json.dumps(document["value"]))


def compare_and_set(documents: Collection, key: str, expected: str, value: str) -> str:
    """An update that matches nothing is no linearizable read. So a miss is reported only with what a read finds afterwards."""
    if expected == "NIL":
        documents.insert_one({"_id": key, "value": value})
    elif not documents.update_one({"_id": key, "value": expected}, {"$set": {"value": value}}).matched_count:
        found = read(documents, key).removeprefix("OK ")
        return "FAIL no match" if found == expected else f"MISS {found}"
    return "OK"


def perform(documents: Collection, verb: str, arguments: list[str]) -> str:
    if verb in READS:
        return read(documents, arguments[0])
    if verb == "C":
        return compare_and_set(documents, *arguments)
    value: Any = 1 if verb == "INCREMENT" else arguments[1]
    documents.update_one({"_id": arguments[0]}, {UPDATES[verb]: {"value": value}}, upsert=True)
    return "OK"


def role(client: MongoClient) -> str:
    status = client.admin.command("replSetGetStatus")
    return f"{'LEADER' if status['myState'] == 1 else 'FOLLOWER'} {status['term']}"


def primary_of(client: MongoClient) -> Optional[str]:
    return client.admin.command("isMaster").get("primary")


def serve(address: str, concern: str) -> None:
    """Sends each operation to the node that its own node takes for the primary, so that a deposed primary keeps some clients."""
    clients = {address: connect(address)}
    is_majority = concern == "majority"
    for line in sys.stdin:
        verb, *arguments = line.split()
        is_sent = False
        try:
            if verb == "L":
                answer = role(clients[address])
            elif (primary := primary_of(clients[address])) is None:
                answer = "FAIL no primary"
            else:
                clients[primary] = clients.get(primary) or connect(primary)
                documents = clients[primary].test.get_collection(
                    "documents",
                    write_concern=WriteConcern("majority" if is_majority else 1),
                    read_concern=ReadConcern("linearizable" if is_majority else "local"))
                is_sent = True
                answer = perform(documents, verb, arguments)
        except (errors.DuplicateKeyError, errors.ServerSelectionTimeoutError) as failure:
            answer = f"FAIL {failure}"
        except errors.PyMongoError as failure:
            answer = f"{'INFO' if is_sent else 'FAIL'} {failure}"
        print(" ".join(answer.split()), flush=True)


if sys.argv[1] == "initiate":
    initiate(*sys.argv[2:])
else:
    serve(*sys.argv[2:])
