"""The clients of different nodes continue each other's calls through their outbox."""

import unittest
from unittest import mock

from paradox import UncertainError
from test_payments import KEY, PAYEE, Scripted, reset


class Failover(unittest.TestCase):
    def setUp(self) -> None:
        self.first, self.second = Scripted(), Scripted()
        self.second.outbox.close()
        self.second.outbox = self.first.outbox
        self.addCleanup(self.first.outbox.close)

    def test_the_repeat_at_another_node_is_the_same_payment(self) -> None:
        self.first.result = reset
        self.second.next = 9
        with self.assertRaises(UncertainError) as lost:
            self.first.send(KEY, PAYEE, "USDC", "5", reference="prize")
        self.assertEqual(self.second.send(KEY, PAYEE, "USDC", "5", reference="prize").id, lost.exception.id)

    def test_a_refund_at_a_frozen_node_holds_up_none_at_another(self) -> None:
        def freeze(path: str, body: bytes | None) -> None:
            self.assertFalse(self.second.outbox._refund_lock.locked())
            raise TimeoutError

        with mock.patch.object(self.first, "_ask_once", freeze):
            self.assertRaises(TimeoutError, self.first.refund, KEY, "bafkrei")
