"""Runs the BMC of pyghmi, on which VirtualBMC is built. The user admin has the password secret.

    pyghmi-board.py DIRECTORY PORT ADDRESS

The file `power` in DIRECTORY has the state of the host, 0 or 1. Each order adds a line to `orders`. If the files exist,
`slow` has the seconds for which an order blocks the BMC, and `busy` the number of orders that it refuses as busy.
"""

import pathlib
import sys
import time

from pyghmi.ipmi.bmc import Bmc
from pyghmi.ipmi.private.serversession import ServerSession

# pyghmi sometimes calls this method on a session that has ended. It does not exist, so the board would exit.
ServerSession.sessionless_data = lambda *_: None

DIRECTORY = pathlib.Path(sys.argv[1])
BUSY = 0xC0


def number(name):
    file = DIRECTORY / name
    return int(file.read_text()) if file.exists() else 0


def switch(state):
    with open(DIRECTORY / "orders", "a") as orders:
        print(state, file=orders)
    if number("busy"):
        (DIRECTORY / "busy").write_text(str(number("busy") - 1))
        return BUSY
    time.sleep(number("slow"))
    (DIRECTORY / "power").write_text(str(state))


class Board(Bmc):
    def get_power_state(self):
        return number("power")

    def power_off(self):
        return switch(0)

    def power_on(self):
        return switch(1)


board = Board({"admin": "secret"}, port=int(sys.argv[2]), address=sys.argv[3])
while True:
    try:
        board.listen()
    except AttributeError as error:
        # pyghmi raises this for some datagrams, which then count as lost.
        print("pyghmi:", error, file=sys.stderr)
