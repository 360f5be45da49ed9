"""What a reference is told once another payment has taken its nonce, or its height is undone."""

import unittest
from typing import Any

import paradox
from lives.book import PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import IntentError
from references import fresh

HOUR = 3600


class Renewals(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = self.life.world, self.life.clients["first"]

    def send(self, reference: str = "rent", **more: Any) -> paradox.Status:
        return self.client.send(WALLET, PLAYER.address, "USDC", "5", reference=reference, **more)

    def expire(self) -> None:
        self.world.book.is_funded = False
        self.send()
        self.world.sleep(HOUR)
        self.world.heal()

    def paid(self) -> int:
        self.world.sleep(HOUR)
        return self.world.paid(5)

    def test_an_equal_payment_from_another_device_is_named(self) -> None:
        self.expire()
        equal = self.life.device.send(WALLET, PLAYER.address, "USDC", "5", reference="rent").id
        for state in "pending", "accepted", "settled":
            self.assertRegex(told := self.send().detail, f"equal payment {equal}.* only if you owe both", state)
            self.assertNotIn("renew=True", told)
            self.world.sleep(2)

        self.send(renew=True)
        self.assertEqual(self.paid(), 2)

    def test_a_refusal_names_it_too(self) -> None:
        signed = self.client.pay(WALLET, PLAYER.address, "USDC", "5", reference="rent")
        self.world.sleep(HOUR)
        equal = self.life.device.wait(self.life.device.send(WALLET, PLAYER.address, "USDC", "5", reference=fresh())).id
        self.assertRaisesRegex(IntentError, f"equal payment {equal}", self.client.submit, signed)
        self.assertRaisesRegex(IntentError, f"equal payment {equal}", self.send)

    def test_another_reference_of_the_outbox_keeps_the_advice_to_renew(self) -> None:
        self.expire()
        self.client.wait(self.send("garage"))
        self.assertEqual(self.client.outbox.attempts("garage")[0]["nonce"], 1)
        self.assertIn("renew=True", self.send().detail)

    def test_an_undone_payment_is_paid_once(self) -> None:
        copy = self.world.book.copy()
        self.client.wait(self.send())
        self.assertEqual(self.send().state, "settled")

        self.world.book = copy
        self.assertEqual((self.send().state, self.paid()), ("pending", 1))

    def test_a_drop_and_an_expiry_agree_about_a_session_keys_payment(self) -> None:
        def send() -> paradox.Status:
            return self.client.send(self.life.key, PLAYER.address, "USDC", "5", wallet=WALLET.address, reference="job")

        self.world.book.is_funded = False
        send()
        self.world.sleep(HOUR)
        self.world.heal()

        node = self.world.nodes["first"]
        admit = node.admit
        node.admit = lambda i: {"code": "expired"} if i["expires"] <= self.world.now else admit(i)
        self.assertEqual((send().state, self.paid()), ("pending", 1))

    def test_a_node_that_is_far_behind_gets_no_second_signature_for_a_forgotten_nonce(self) -> None:
        def send() -> paradox.Status:
            return self.client.send(self.life.key, PLAYER.address, "USDC", "5", wallet=WALLET.address, reference="job")

        before = self.world.book.copy()
        send()
        self.world.sleep(2400 * HOUR)
        self.world.nodes["first"].behind = before

        self.assertRaisesRegex(paradox.UncertainError, "not signed again", send)
        self.assertEqual(len(self.client.outbox.attempts("job")), 1)
