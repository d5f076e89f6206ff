#!/usr/bin/python3
"""Service on a volume: server.py DIRECTORY.

A client sends a number in a line. The reply comes when the number is synced to a file, and committed to SQLite. The
reply to "?" has the result of SQLite's integrity check, and the numbers that both have.
"""

import os
import socket
import sqlite3
import sys


def serve(stream: socket.SocketIO, log: int, database: sqlite3.Connection) -> None:
    """Replies to the lines of one client."""
    for line in stream:
        if line == b"?\n":
            with open("log", "rb") as file:
                logged = set(file.read().replace(b"\0", b"\n").split())
            stored = (b"%d" % row for row in database.execute("SELECT number FROM writes"))
            verdict = database.execute("PRAGMA integrity_check").fetchone()[0]
            stream.write(b" ".join([verdict.encode(), *logged.intersection(stored)]) + b"\n")
        else:
            os.write(log, b"\n" + line)
            os.fsync(log)
            database.execute("INSERT INTO writes VALUES (?, randomblob(500))", (int(line),))
            stream.write(line)


def main() -> None:
    """Opens the files, and serves one client after the other. An error of the disk ends the program."""
    os.chdir(sys.argv[1])
    log = os.open("log", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    database = sqlite3.connect("database", isolation_level=None)
    database.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
    database.execute("CREATE TABLE IF NOT EXISTS writes (number INTEGER PRIMARY KEY, filler BLOB)")
    os.fsync(os.open(".", os.O_RDONLY))
    listener = socket.create_server(("", 7000))
    while True:
        with listener.accept()[0] as client:
            client.settimeout(10)
            try:
                serve(socket.SocketIO(client, "rwb"), log, database)
            except (TimeoutError, ConnectionError):
                pass


main()
