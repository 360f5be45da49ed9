"""A node of a later release shows intents in a format that this client does not know."""

import unittest
from typing import Any

from paradox import Client, Keypair, Outbox, UnreadableError
from test_committees import CASES, FILE, V

PAYEE = V["intent"]["to"]
LATER = "bafkreihjzp544mg5ad2xvbsqxwj7hc2265jauw7erfiiyk5pzsozfd7umm"


class Later(Client):
    """A client whose node lists some intents as settled, and shows LATER in version 8."""

    def __init__(self, *ids: str) -> None:
        super().__init__("http://node.test", FILE, outbox=Outbox(":memory:"))
        self.listed = [{"id": id} for id in ids]

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        return {
            "history": self.listed,
            "pending_sessions": self.listed,
            "state": "settled",
            "accepted": {"proof": CASES["a current receipt"]["receipt"]},
            "intent": {"escrow": {}, "v": 8} if LATER in path else V["intent"],
        }


class Unreadable(unittest.TestCase):
    def test_a_search_goes_on_and_then_says_what_it_left_out(self) -> None:
        payments = Later(LATER, V["id"]).payments(PAYEE)
        self.assertEqual(next(payments).id, V["id"])
        self.assertRaisesRegex(UnreadableError, LATER, next, payments)

    def test_a_payment_is_neither_proven_nor_unpaid(self) -> None:
        client, key = Later(LATER), Keypair(bytes(32))
        request = client.request(PAYEE, V["intent"]["mint"], "1", "order 7")
        self.assertRaises(UnreadableError, client.find_payment, request)
        self.assertRaisesRegex(TimeoutError, "upgrade", client.wait_for_payment, request, -1)
        self.assertRaises(UnreadableError, client.status, LATER)
        self.assertRaises(UnreadableError, client.wait, LATER)
        self.assertRaises(UnreadableError, client.refund, key, LATER)
        self.assertRaises(UnreadableError, client.buy, key, LATER)

    def test_a_list_leaves_it_out_with_a_warning(self) -> None:
        with self.assertWarnsRegex(UserWarning, LATER):
            self.assertEqual(len(Later(LATER, V["id"]).pending_sessions(PAYEE)), 1)
