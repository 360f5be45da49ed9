"""A shop that uses the Python client. It prints what it finds of its payments, as amended_clients_test.go describes.

Its argument is a job of programs_test.go.
"""

import json
import sys
from collections.abc import Callable

from paradox import Client, Outbox, ParadoxError, read_network

job = json.loads(sys.argv[1])
client = Client(job["node"], read_network(job["network"]), outbox=Outbox(":memory:"))
listed: list[str] = []


def outcome(call: Callable[[], str]) -> str:
    """Returns the result of a call, or the class of its error."""
    try:
        return call()
    except ParadoxError as error:
        return "update" if "paradox network update" in str(error) else "error"


def balances() -> str:
    """Reads the shop's balances."""
    return "ok" if "TUSD" in client.balances(job["to"]) else "none"


def find(reference: str) -> str:
    """Looks for the payment of an order."""
    has_added = any(m.symbol == "EURC" for m in client.network.mints)
    mint = "EURC" if reference == "added" and has_added else "TUSD"
    amount = "0.01" if mint == "EURC" else "0.000001"
    return "paid" if client.find_payment(client.request(job["to"], mint, amount, reference)) else "unpaid"


def payments() -> str:
    """Lists all payments."""
    listed.extend(payment.id for payment in client.payments(job["to"]))
    return "ok"


orders = [outcome(lambda r=reference: find(r)) for reference in ("usual", "crafted", "added")]
print(outcome(balances), *orders, outcome(payments), len(listed))
