#!/usr/bin/python3
"""A client of one RabbitMQ node for raft-torture's line protocol and its workload `queue`."""
import sys
from typing import Optional

import pika
from pika.adapters.blocking_connection import BlockingChannel

QUEUE = "test"


def connect(host: str, port: str) -> BlockingChannel:
    return pika.BlockingConnection(pika.ConnectionParameters(host, int(port), heartbeat=0, socket_timeout=1, stack_timeout=2)).channel()


def declare(host: str, port: str, members: str) -> None:
    arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": int(members)}
    connect(host, port).queue_declare(QUEUE, durable=True, arguments=arguments)


class Client:
    def __init__(self, host: str, port: str, confirms: str) -> None:
        self.channel = connect(host, port)
        self.tag = 0
        if confirms == "on":
            self.channel.confirm_delivery()

    def perform(self, verb: str, arguments: list[str]) -> str:
        if verb == "PUBLISH":
            self.channel.basic_publish("", arguments[0], arguments[1], pika.BasicProperties(delivery_mode=2), mandatory=True)
            return "OK"
        if verb == "CONSUME":
            delivery, _, body = self.channel.basic_get(arguments[0])
            if delivery is None:
                return "NIL"
            self.tag = delivery.delivery_tag
            return "OK " + body.decode()
        if verb == "ACKNOWLEDGE":
            # AMQP does not confirm this, so a message may come again after it: the queue is at-least-once, not exactly-once.
            self.channel.basic_ack(self.tag)
            return "OK"
        self.channel.queue_declare(QUEUE, passive=True)
        return "NIL"


def serve(host: str, port: str, confirms: str) -> None:
    """After INFO the harness ends this program, and the broker requeues what its connection held."""
    client: Optional[Client] = None
    for line in sys.stdin:
        verb, *arguments = line.split()
        try:
            client = client or Client(host, port, confirms)
            answer = client.perform(verb, arguments)
        except (pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException, OSError) as failure:
            answer = f"{'FAIL' if client is None else 'INFO'} {failure!r}"
            client = None
        print(" ".join(answer.split()), flush=True)


if sys.argv[1] == "declare":
    declare(*sys.argv[2:])
else:
    serve(*sys.argv[2:])
