"""Clients without an outbox of their own continue each other's calls."""

import unittest
from unittest import mock

from paradox import Client, IntentError, ReferenceConflictError, UncertainError
from test_payments import FILE, KEY, PAYEE, Scripted, reset


def client_of(node: str) -> Scripted:
    client = Scripted()
    client.outbox.close()
    client.outbox = Client(node, FILE).outbox
    return client


class Failover(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch.dict("paradox._default_outbox._memories", clear=True))
        self.first, self.second = client_of("http://first.test"), client_of("http://second.test")

    def test_an_equal_prize_after_a_failover_is_another_payment(self) -> None:
        self.first.result = lambda _: {"code": "no_entry"}
        prize = self.first.pay(KEY, PAYEE, "USDC", "5")
        self.assertRaises(IntentError, self.first.submit, prize)
        self.second.submit(prize)
        self.assertEqual(self.first.pay(KEY, PAYEE, "USDC", "5")["nonce"], 2)

    def test_the_repeat_at_another_node_is_the_same_payment(self) -> None:
        self.first.result = reset
        self.second.next = 9
        for reference in None, "prize":
            with self.assertRaises(UncertainError) as lost:
                self.first.send(KEY, PAYEE, "USDC", "5", reference=reference)
            self.assertEqual(self.second.send(KEY, PAYEE, "USDC", "5", reference=reference).id, lost.exception.id)

    def test_each_node_can_have_its_own_payment_for_a_reference(self) -> None:
        calls = [(self.first, "1"), (self.second, "2")] * 2
        nonces = [client.pay(KEY, PAYEE, "USDC", amount, reference="7")["nonce"] for client, amount in calls]
        self.assertEqual(nonces, [1, 2, 1, 2])
        self.assertRaisesRegex(ReferenceConflictError, "'7'", self.second.pay, KEY, PAYEE, "USDC", "1", reference="7")

        self.second.outbox.forget("7")
        self.second.outbox.close()
        self.assertEqual(len(self.first.outbox.attempts("7")), 1)

    def test_forget_frees_a_reference_only_where_it_was_used(self) -> None:
        def nonce(client: Client, amount: str) -> int:
            return client.pay(KEY, PAYEE, "USDC", amount, reference="7")["nonce"]

        nonce(self.first, "1")
        client_of("http://third.test").outbox.forget("7")
        self.assertEqual(nonce(self.first, "1"), 1)
        self.first.outbox.forget("7")
        self.assertEqual([nonce(self.first, "2"), nonce(self.second, "2")], [2, 2])

    def test_a_refund_at_a_frozen_node_holds_up_none_at_another(self) -> None:
        def freeze(path: str, body: bytes | None) -> None:
            self.assertFalse(self.second.outbox._refund_lock.locked())
            raise TimeoutError

        with mock.patch.object(self.first, "_ask_once", freeze):
            self.assertRaises(TimeoutError, self.first.refund, KEY, "bafkrei")
