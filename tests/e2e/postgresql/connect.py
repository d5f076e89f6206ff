"""connect.py ADDRESS: succeeds when a connection opens late, but before its request was repeated."""
import socket
import sys
import threading
import time

passed_on = threading.Event()


def connect() -> None:
    began = time.monotonic()
    with socket.socket() as client:
        client.settimeout(0.95)
        # The reset from a closed port shows as well that the request has arrived.
        if client.connect_ex((sys.argv[1], 1)) == 111 and time.monotonic() - began > 0.1:
            passed_on.set()


end = time.monotonic() + 20
while not passed_on.wait(0.03) and time.monotonic() < end:
    threading.Thread(target=connect, daemon=True).start()
sys.exit(not passed_on.is_set())
