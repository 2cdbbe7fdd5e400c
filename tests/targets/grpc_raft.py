"""Serves tiny-raft over gRPC. It needs tiny_raft.py beside it, and the raft_pb2.py that protoc generates from raft.proto.

tiny-raft has no snapshots. To put one on the wire, a candidate sends 3 MiB before each vote request, which the peer ignores.
"""
import functools
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
import raft_pb2 as pb
import tiny_raft
from google.protobuf.empty_pb2 import Empty

ERRORS = {200: pb.NONE, 404: pb.NOT_FOUND, 307: pb.NOT_LEADER, 503: pb.NO_LEADER, 504: pb.TIMEOUT}
OPTIONS = [("grpc.initial_reconnect_backoff_ms", 100), ("grpc.max_reconnect_backoff_ms", 100), ("grpc.enable_http_proxy", 0)]


class Caller:
    """Replaces the HTTP client of tiny-raft."""

    def __init__(self, address: str) -> None:
        self.channel = grpc.insecure_channel(f"ipv4:{address}", OPTIONS)

    def call(self, path: str, ask: dict[str, Any]) -> dict[str, Any] | None:
        try:
            return self.vote(ask) if path == "/raft/vote" else self.append(ask)
        except grpc.RpcError:
            return None

    def vote(self, ask: dict[str, Any]) -> dict[str, Any]:
        self.send("InstallSnapshot", pb.Snapshot(data=bytes(3 << 20)))
        request = pb.VoteRequest(term=ask["term"], name=ask["name"], last_log_term=ask["last"][0], last_log_index=ask["last"][1])
        reply = pb.VoteReply.FromString(self.send("RequestVote", request))
        return {"term": reply.term, "granted": reply.granted}

    def append(self, ask: dict[str, Any]) -> dict[str, Any]:
        request = pb.AppendRequest(**{**ask, "entries": map(json.dumps, ask["entries"])})
        reply = pb.AppendReply.FromString(self.send("AppendEntries", request))
        return {"term": reply.term, "match": reply.match if reply.HasField("match") else None}

    def send(self, method: str, request: Any) -> bytes:
        return self.channel.unary_unary(f"/tiny.Raft/{method}")(request.SerializeToString(), timeout=0.5)


class Services(grpc.GenericRpcHandler):
    def __init__(self, node: tiny_raft.Node) -> None:
        self.node = node

    def service(self, call: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler:
        request_type, handle = {
            "/tiny.Raft/RequestVote": (pb.VoteRequest, self.vote),
            "/tiny.Raft/AppendEntries": (pb.AppendRequest, self.append),
            "/tiny.Raft/InstallSnapshot": (pb.Snapshot, lambda _: Empty()),
            "/tiny.KV/Get": (pb.Pair, functools.partial(self.execute, "read")),
            "/tiny.KV/Put": (pb.Pair, functools.partial(self.execute, "write")),
            "/tiny.KV/Status": (Empty, self.status),
        }[call.method]
        return grpc.unary_unary_rpc_method_handler(lambda request, _: handle(request).SerializeToString(), request_type.FromString)

    def vote(self, request: pb.VoteRequest) -> pb.VoteReply:
        ask = {"term": request.term, "name": request.name, "last": [request.last_log_term, request.last_log_index]}
        return pb.VoteReply(**self.node.on("vote", ask))

    def append(self, request: pb.AppendRequest) -> pb.AppendReply:
        ask = {name: getattr(request, name) for name in request.DESCRIPTOR.fields_by_name}
        return pb.AppendReply(**self.node.on("append", {**ask, "entries": [json.loads(entry) for entry in request.entries]}))

    def execute(self, verb: str, pair: pb.Pair) -> pb.Reply:
        status, text, address = self.node.execute({"do": verb, "key": pair.key, "value": pair.value})
        leader = next((name for name, peer in self.node.peers.items() if peer == address), self.node.name)
        return pb.Reply(error=ERRORS[status], value=text, leader_index=int(leader[1:]) - 1)

    def status(self, _: Empty) -> pb.State:
        with self.node.changed:
            return pb.State(role=self.node.role, term=self.node.disk.term, applied=self.node.applied)


def main(name: str, address: str, data: str, others: str) -> None:
    tiny_raft.Caller = functools.cache(Caller)  # All calls to a peer share one connection.
    node = tiny_raft.Node(name, dict(peer.split("=") for peer in others.split(",")), data, "log", None)
    server = grpc.server(ThreadPoolExecutor(64), [Services(node)])
    server.add_insecure_port(address)
    server.start()
    print(f"{name} listens on {address}", flush=True)
    server.wait_for_termination()


if __name__ == "__main__":
    main(*sys.argv[1:])
