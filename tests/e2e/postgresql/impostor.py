"""False server of PostgreSQL on port 5433. Usage: impostor.py ACT. Fails if a client replies to its request."""
import socket, ssl, struct, sys, time

act = sys.argv[1]
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/etc/ssl/certs/ssl-cert-snakeoil.pem", "/etc/ssl/private/ssl-cert-snakeoil.key")


def request(code, rest=b""):
    return b"R" + struct.pack("!II", 8 + len(rest), code) + rest


message = {
    "plain": request(3),  # the password, without TLS
    "password": request(3),
    "md5": request(5, b"salt"),
    "unbound": request(10, b"SCRAM-SHA-256\0\0"),  # an exchange that it could pass on to the real server
    "trust": request(0) + b"Z\0\0\0\5I",  # no password, so that it can send false WAL
}[act]
server = socket.create_server(("", 5433))
server.settimeout(60)
clients, end = 0, time.time() + 2
while clients < 4 or time.time() < end:
    client, reply = server.accept()[0], b""
    try:
        # Requests for encryption have eight bytes.
        while len(first := client.recv(999)) == 8:
            has_tls = act != "plain" and first.endswith(b"\x2f")
            client.send(b"S" if has_tls else b"N")
            client = context.wrap_socket(client, server_side=True) if has_tls else client
        clients += bool(first) or act == "plain"
        client.send(message)
        reply = client.recv(999)
    except OSError:
        pass
    client.close()
    if reply[:1] not in (b"", b"X"):
        sys.exit(f"a client has replied to the act {act}: {reply}")
