"""server.py NAME [UPSTREAM]: appends the numbers that it gets by HTTP or UDP to /srv/app/NAME, and then confirms them.

/etc/app/NAME.conf has the port. With a further word, the server runs but refuses all requests.
"""
import contextlib
import os
import signal
import socket
import socketserver
import sys
import threading

IP_PKTINFO = 8
NAME, UPSTREAM = sys.argv[1], sys.argv[2:]
with open(f"/etc/app/{NAME}.conf", encoding="ascii") as conf:
    PORT, *REFUSES = conf.read().split()


def store(number: bytes) -> bool:
    if not REFUSES and number.isdigit():
        for host in UPSTREAM:
            socket.create_connection((host, 8000), 1).close()
        with open(f"/srv/app/{NAME}", "ab") as data:
            data.write(number + b"\n")
    return not REFUSES


class Page(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        for path in self.request.recv(4096).split()[1:2]:
            self.request.sendall(b"HTTP/1.0 %d -\r\n\r\n" % (200 if store(path[1:]) else 503))
            if path == b"/quit":
                os._exit(0)


def serve_datagrams() -> None:
    """Replies from the address that the client has used."""
    own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    own.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
    own.bind(("", int(PORT)))
    while True:
        number, destination, _, client = own.recvmsg(99, 99)
        with contextlib.suppress(OSError):
            if store(number):
                own.sendmsg([number], destination, 0, client)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
socketserver.TCPServer.allow_reuse_address = True
threading.Thread(target=serve_datagrams, daemon=True).start()
socketserver.ThreadingTCPServer(("", int(PORT)), Page).serve_forever()
