"""writer.py WRITE_ADDRESSES WATCH_ADDRESSES: writes a number every 10 ms, and looks for primaries every 50 ms.

Prints a line for each reply of a primary: the number (0 without a write), the times of request and reply in
milliseconds, and the start time of the server, which identifies it.
"""
import itertools, os, socket, sys, threading, time
import psycopg2

SERVER = "(extract(epoch FROM pg_postmaster_start_time()) * 1e6)::bigint"
numbers = itertools.count(time.time_ns() // 1000)


def run(address, writes):
    connection, reconnects, address = None, address.startswith("new:"), address.removeprefix("new:")
    while True:
        try:
            if not connection:
                socket.create_connection((address, 5432), 0.1).close()
                connection = psycopg2.connect(
                    host=address, user="app", password="secret", dbname="postgres", connect_timeout=2,
                    tcp_user_timeout=500, keepalives_idle=1, keepalives_interval=1, keepalives_count=1)
                connection.autocommit = True
            cursor, began = connection.cursor(), time.time_ns() // 10**6
            cursor.execute(f"INSERT INTO t VALUES ({next(numbers)}) RETURNING n, {SERVER}" if writes
                           else f"SELECT 0, {SERVER} WHERE NOT pg_is_in_recovery()")
            for number, server in cursor:
                os.write(1, f"{number} {began} {time.time_ns() // 10**6} {server}\n".encode())
            connection = None if reconnects else connection
            time.sleep(0.01 if writes and not reconnects else 0.05)
        except psycopg2.errors.ReadOnlySqlTransaction:
            time.sleep(0.05)
        except (OSError, psycopg2.Error):
            connection = None
            time.sleep(0.05)


for addresses, writes in zip(sys.argv[1:], [True, False]):
    for address in addresses.split():
        threading.Thread(target=run, args=(address, writes)).start()
