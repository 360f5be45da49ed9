"""What the programs of the stories share. Each gets its script as JSON, and prints one result per call of it."""

import json
import os
import sys

from paradox import Client, Keypair, read_network

SCRIPT = json.loads(sys.argv[1])
PATIENCE = 180  # seconds for anything that only a loaded machine delays


def connect(outbox):
    return Client(SCRIPT["node"], read_network(SCRIPT["network"]), PATIENCE, outbox=outbox)


def pay_with(method, call, number=0, **options):
    """Gives one of a call's equal payments to the client's `pay` or `send`."""
    terms = (Keypair.read(SCRIPT["key"]), SCRIPT["to"], "TUSD", str(call["amount"]))
    return method(*terms, memo=call["memo"], reference=f"{call['memo']} {number}", **options)


def play(perform):
    """Plays the script, and ends the process, since a call that was given up can still be waiting."""
    print(json.dumps([perform(call) for call in SCRIPT["calls"]]), flush=True)
    os._exit(0)
