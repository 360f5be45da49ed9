"""Refunds of one payment that different keys of the payee sign."""

import time
import unittest
from unittest import mock

from paradox import Keypair, RefundError
from test_arguments import MINT
from test_payments import FILE, KEY, PAYEE, Scripted


class RefundKeys(unittest.TestCase):
    def test_a_session_key_counts_a_refund_of_the_wallet_that_the_node_hides(self) -> None:
        client = Scripted()
        self.addCleanup(client.outbox.close)
        clock = self.enterContext(mock.patch("time.time", return_value=int(time.time())))
        order = {"kind": "pay", "from": PAYEE, "to": KEY.address, "mint": MINT, "amount": 5_000_000}
        settled = mock.Mock(state="settled", header=mock.Mock(time=clock.return_value))
        self.enterContext(mock.patch.object(client, "_proven", return_value=(settled, order)))
        self.enterContext(mock.patch.object(client, "_history", return_value=[]))
        payment = "bafkrei" + "a" * 52
        session = Keypair(bytes([7] * 32))

        client.refund(KEY, payment, "3", reference="first")
        clock.return_value += 2 * FILE.lifetime

        self.assertRaises(RefundError, client.refund, session, payment, "3", reference="second")
        self.assertEqual(client.refund(session, payment, "2", reference="second").state, "pending")
