"""Simulates management boards: the part of Redfish that fencing needs, over HTTPS, with the faults of real boards.

    redfish-board.py DIRECTORY NODE=ADDRESS:PORT...

DIRECTORY contains the certificate (board.pem, board.key) and a program `power`: `power get NODE` prints On or Off,
`power set NODE On|Off` switches the node. The file NODE.fault contains the current fault. Port 0 selects a free port;
the ports are printed when all boards are listening. The users admin and viewer (read-only) have the password secret.
"""

import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import sys
import threading
import time

ROOT = "/redfish/v1/"
SYSTEM = ROOT + "Systems/System.Embedded.1"
SESSIONS = ROOT + "SessionService/Sessions"
RESET = "/Actions/ComputerSystem.Reset"
PASSWORDS = {"admin": "secret", "viewer": "secret"}


class Board(http.server.ThreadingHTTPServer):
    daemon_threads = True

    def __init__(self, directory, node, address, context):
        self.directory, self.node, self.context = directory, node, context
        self.busy = 0
        self.sessions = {}
        super().__init__(address, Request)

    def finish_request(self, request, client_address):
        # Runs the TLS handshake in the connection's thread, so that a silent client does not block others.
        super().finish_request(self.context.wrap_socket(request, server_side=True), client_address)

    def handle_error(self, request, client_address):
        pass  # Clients that do not trust the certificate close the connection.

    def fault(self):
        file = self.directory / (self.node + ".fault")
        return file.read_text().strip() if file.exists() else ""

    def power(self, *words):
        command = [self.directory / "power", words[0], self.node, *words[1:]]
        return subprocess.run(command, capture_output=True, text=True).stdout.strip()


class Request(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *words):
        pass

    def answer(self, status, document=None, **headers):
        body = json.dumps(document).encode() if document is not None else b""
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name.replace("_", "-"), value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def refuse(self, status, name, message):
        info = [{"MessageId": "Base.1.12." + name, "Message": message, "Severity": "Critical"}]
        self.answer(status, {"error": {"code": "Base.1.12.GeneralError", "@Message.ExtendedInfo": info}})

    def user(self):
        """Returns the name of the authenticated user, or None."""
        token = self.headers.get("X-Auth-Token")
        if token:
            return self.server.sessions.get(token)
        kind, _, login = self.headers.get("Authorization", "").partition(" ")
        if kind != "Basic" or self.server.fault() == "sessions only":
            return None
        name, _, password = base64.b64decode(login).decode().partition(":")
        return name if PASSWORDS.get(name) == password else None

    def hinder(self):
        """Applies faults that affect all requests. Returns True if it sent a response."""
        fault = self.server.fault()
        if fault == "silent":
            time.sleep(3600)
        if fault == "slow":
            time.sleep(0.2)
        self.server.busy = self.server.busy + 1 if fault == "starting" else 0
        if fault == "busy" or fault == "starting" and self.server.busy <= 3:
            self.refuse(503, "ServiceTemporarilyUnavailable", "The service is temporarily unavailable.")
            return True
        return False

    def do_GET(self):
        fault = self.server.fault()
        if self.hinder():
            return
        if self.path == ROOT.rstrip("/"):
            return self.answer(308, Location=ROOT)
        if self.path == ROOT:
            if fault == "elsewhere":
                return self.answer(302, Location="https://192.0.2.1" + ROOT)
            return self.answer(200, {"Systems": {"@odata.id": ROOT + "Systems"}})
        if self.user() is None:
            return self.refuse(401, "NoValidSession", "There is no valid session.")
        if self.path == ROOT + "Systems":
            systems = [SYSTEM] + ([ROOT + "Systems/Node.2"] if fault == "two systems" else [])
            return self.answer(200, {"Members": [{"@odata.id": path} for path in systems]})
        if self.path == ROOT + "Systems/1":
            return self.answer(301, Location=SYSTEM)
        if self.path != SYSTEM:
            return self.refuse(404, "ResourceMissingAtURI", "The resource was not found.")
        kinds = ["On", "GracefulShutdown"] + ([] if fault == "no ForceOff" else ["ForceOff"])
        reset = {"target": SYSTEM + RESET, "ResetType@Redfish.AllowableValues": kinds}
        state = self.server.power("get")
        self.answer(200, {"Id": "System.Embedded.1", "PowerState": state, "Actions": {"#ComputerSystem.Reset": reset}},
                    ETag='W/"42"')

    def do_POST(self):
        fault = self.server.fault()
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        if self.hinder():
            return
        if self.path == SESSIONS:
            if PASSWORDS.get(body.get("UserName")) != body.get("Password"):
                return self.refuse(401, "ResourceAtUriUnauthorized", "Access with %s was denied." % body)
            token = "token-%d" % (len(self.server.sessions) + 1)
            self.server.sessions[token] = body["UserName"]
            return self.answer(201, {}, X_Auth_Token=token, Location=SESSIONS + "/" + token)
        user = self.user()
        if user is None:
            return self.refuse(401, "NoValidSession", "There is no valid session.")
        if user == "viewer":
            return self.refuse(403, "InsufficientPrivilege", "There are insufficient privileges.")
        if self.path != SYSTEM + RESET:
            return self.refuse(404, "ResourceMissingAtURI", "The resource was not found.")
        if fault == "needs a version" and self.headers.get("If-Match") != 'W/"42"':
            return self.refuse(412, "PreconditionFailed", "The ETag supplied did not match.")
        kind = body.get("ResetType")
        if kind not in ("On", "ForceOff") or kind == "ForceOff" and fault == "no ForceOff":
            return self.refuse(400, "ActionParameterValueNotInList", "The value %s is not in the list." % kind)
        wanted = "Off" if kind == "ForceOff" else "On"
        if self.server.power("get") == wanted:
            return self.refuse(409, "PSU501", "Server is already powered %s." % wanted.upper())
        if fault != "lies":
            self.server.power("set", wanted)
        self.answer(204)

    def do_DELETE(self):
        self.server.sessions.pop(self.path.rsplit("/", 1)[-1], None)
        self.answer(204)


def main():
    directory = pathlib.Path(sys.argv[1])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.maximum_version = ssl.TLSVersion.TLSv1_2  # Like most boards.
    context.set_ciphers("DEFAULT:@SECLEVEL=0")  # Old boards have short keys.
    context.load_cert_chain(directory / "board.pem", directory / "board.key")
    boards = []
    for argument in sys.argv[2:]:
        node, _, place = argument.partition("=")
        address, _, port = place.rpartition(":")
        boards.append(Board(directory, node, (address, int(port)), context))
    print(*[board.server_port for board in boards], flush=True)
    for board in boards:
        threading.Thread(target=board.serve_forever).start()


main()
