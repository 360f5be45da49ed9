"""Submits the intents of node/refusals_test.go with one client, and prints the code of each refusal."""

import base64
import json
import sys

from paradox import Client, IntentError, intent, parse_network

given = json.load(sys.stdin)
client = Client(given["node"], parse_network(given["network"]), timeout=120)


def code_of(wire: str) -> str:
    """Returns the code with which an intent is refused, or an empty text if it is taken."""
    try:
        client.submit(intent.decode(base64.b64decode(wire)))
    except IntentError as error:
        return error.code
    return ""


print(json.dumps([code_of(wire) for wire in given["intents"]]))
