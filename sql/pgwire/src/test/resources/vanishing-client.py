"""vanishing-client.py PORT KEY STATEMENT

Locks a row of the table t, and sends the statement. Then its socket drops all packets, as if the machine had lost its power. It prints
a line, and stays until its input ends.
"""

import socket
import struct
import sys

IP_MINTTL = 21

port, key, statement = sys.argv[1:]
connection = socket.create_connection(("127.0.0.1", int(port)))
answers = connection.makefile("rb")


def send(kind, text):
    connection.sendall(kind + struct.pack("!i", len(text) + 5) + text.encode() + b"\0")


def read_until(wanted):
    kind = None
    while kind != wanted:
        kind, length = struct.unpack("!ci", answers.read(5))
        body = answers.read(length - 4)
        assert kind != b"E", body


send(b"", "\0\3\0\0user\0postgres\0")
read_until(b"Z")
# The server sends the wide row at once, and so acknowledges the query. This end then has nothing to repeat.
send(b"Q", f"BEGIN; UPDATE t SET n = 1 WHERE k = {key}; SELECT repeat('x', 20000); {statement}")
read_until(b"D" if statement else b"Z")
connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
# The server sends with a lower time to live, so the kernel drops its packets. Unlike a socket filter, this needs no privilege.
connection.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
print("vanished", flush=True)
sys.stdin.read()
