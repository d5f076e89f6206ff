"""client.py PROTOCOL ADDRESS PORT: writes ten times a second. Prints the acknowledged numbers of each round in a line,
which ends with `served` if none is missing.

`app` writes once over a new TCP connection, and once from a UDP socket that it keeps. `postgresql` opens a new session.
"""
import itertools
import socket
import sys
import time

import psycopg2

PROTOCOL, TARGET = sys.argv[1], (sys.argv[2], int(sys.argv[3]))
STEADY = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
STEADY.settimeout(0.3)


def by_http(number: int) -> bool:
    with socket.create_connection(TARGET, 0.3) as connection:
        connection.sendall(b"GET /%d HTTP/1.0\r\n\r\n" % number)
        return connection.recv(12) == b"HTTP/1.0 200"


def by_udp(number: int) -> bool:
    STEADY.connect(TARGET)
    STEADY.send(b"%d" % number)
    while int(STEADY.recv(99)) != number:
        pass
    return True


def by_sql(number: int) -> bool:
    socket.create_connection(TARGET, 0.3).close()
    session = psycopg2.connect(host=TARGET[0], user="app", password="secret", dbname="postgres", connect_timeout=2,
                               tcp_user_timeout=500, keepalives_idle=1, keepalives_interval=1, keepalives_count=1)
    try:
        session.cursor().execute("INSERT INTO t VALUES (%s)", [number])
        session.commit()
    finally:
        session.close()
    return True


WRITES = {"app": [by_http, by_udp], "postgresql": [by_sql]}[PROTOCOL]
NUMBERS = itertools.count(1)
while True:
    acknowledged = []
    for write, next_number in zip(WRITES, NUMBERS):
        try:
            acknowledged += [next_number] * write(next_number)
        except (OSError, psycopg2.Error):
            pass
    print(*acknowledged, "served" * (len(acknowledged) == len(WRITES)), flush=True)
    time.sleep(0.1)
