#!/usr/bin/python3
"""Runs ovsdb-server, and relays a TCP port to its control socket: control.py IP PORT SOCKET COMMAND...

The server offers its status and its operator commands only on a Unix socket, which a client on another machine cannot reach.
"""
import os
import select
import socket
import sys


def relay(listener: socket.socket, path: str) -> None:
    peers: dict[socket.socket, socket.socket] = {}
    while True:
        ready = select.select([listener, *peers], [], [])[0][0]
        if ready is listener:
            client, server = listener.accept()[0], socket.socket(socket.AF_UNIX)
            peers.update({client: server, server: client})
            server.connect_ex(path)  # If this fails, the next read fails too, and closes both.
        elif not forward(ready, peers[ready]):
            for end in ready, peers[ready]:
                del peers[end]
                end.close()


def forward(source: socket.socket, destination: socket.socket) -> bool:
    try:
        data = source.recv(65536)
        destination.sendall(data)
        return bool(data)
    except OSError:
        return False


def main() -> None:
    host, port, path, *command = sys.argv[1:]
    listener = socket.create_server((host, int(port)))
    if os.fork():
        os.execvp(command[0], command)
    relay(listener, path)


main()
