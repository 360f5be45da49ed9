"""What a marked history has is believed, and what it lacks proves nothing."""

import unittest

import paradox
from lives.book import PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import NodeError


class Behind(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client, self.device = self.life.world, self.life.clients["first"], self.life.device
        self.request = self.client.request(WALLET.address, "USDC", "5", "order 7")

    def stall(self) -> None:
        node = self.world.nodes["first"]
        node.behind, node.is_stuck = self.world.book.copy(), True

    def order(self) -> paradox.Status:
        return self.device.wait(self.device.send(PLAYER, WALLET.address, "USDC", "5", memo="order 7", reference="7"))

    def test_a_paid_order_is_not_called_unpaid(self) -> None:
        self.stall()
        self.order()
        for state in "settled", "confirmed":
            with self.assertRaises(NodeError) as raised:
                self.client.find_payment(self.request, state=state)
            self.assertEqual((raised.exception.status, raised.exception.code), (503, "not_ready"))
        self.assertRaisesRegex(TimeoutError, "latest settled heights", self.client.wait_for_payment, self.request, 5)

    def test_a_list_fails_only_if_it_denies_a_memo(self) -> None:
        paid = self.order()
        self.stall()
        self.assertEqual(self.client.find_payment(self.request).id, paid.id)
        for memo in None, "order 7":
            self.assertEqual([p.id for p in self.client.payments(WALLET.address, memo=memo)], [paid.id])
        self.assertEqual(list(self.client.payments(PLAYER.address)), [])
        self.assertRaises(NodeError, list, self.client.payments(WALLET.address, memo="order 8"))

    def test_no_refund_is_signed_and_a_listed_one_is_returned(self) -> None:
        order = self.order()
        self.stall()
        refund = self.device.wait(self.device.refund(WALLET, order))
        self.assertRaisesRegex(NodeError, "not_ready", self.client.refund, self.life.key, order)

        self.stall()
        self.assertEqual(self.client.refund(self.life.key, order).id, refund.id)
        self.world.sleep(60)
        self.assertEqual(self.world.paid(5), 1)
