"""Prints an empty line when it is ready, and then each frame that passes the line of this computer, in hex."""

import socket

ALL_PROTOCOLS = 3

with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as line:
    line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**24)
    line.bind(("eth0", ALL_PROTOCOLS))
    print(flush=True)
    while True:
        print(line.recv(2**17).hex(), flush=True)
