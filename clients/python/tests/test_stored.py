"""What comes back from a store after someone else has written it."""

import dataclasses
import json
import unittest
from unittest import mock

import paradox
from lives.book import FILE, PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import intent
from paradox._offers import Offers
from references import fresh


class Stored(unittest.TestCase):
    def setUp(self) -> None:
        life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = life.world, life.clients["first"]

    def signed_after_move(self, old: intent.Intent, cancel: intent.Intent) -> list[int]:
        """Stores an unfinished move, and returns the amounts that the key signs beside its next payment."""
        self.client.wait(self.client.submit(cancel))
        Offers(self.client.outbox, FILE.network, WALLET.address, WALLET.address).note(old, cancel=cancel)
        with mock.patch.object(intent, "sign", wraps=intent.sign) as sign:
            self.assertEqual(self.client.send(WALLET, PLAYER.address, "USDC", "1", reference=fresh()).state, "pending")
        return [call.args[2].get("amount") for call in sign.call_args_list[1:]]

    def ask(self) -> intent.Intent:
        return self.client.ask(WALLET, f"{WALLET.address}/axe", "USDC", "90", reference=fresh())

    def test_an_unedited_move_goes_on(self) -> None:
        ask = self.ask()
        cancel = intent.sign(FILE.network, WALLET, self.cancel_of(ask))
        self.assertEqual(self.signed_after_move(ask, cancel), [ask["amount"]])

    def cancel_of(self, old: intent.Intent) -> intent.Intent:
        return self.client._draft(WALLET, {"kind": "cancel", "from": WALLET.address, "nonce": old["nonce"]}, None)

    def test_an_edited_price_is_not_signed(self) -> None:
        ask = self.ask()
        cancel = intent.sign(FILE.network, WALLET, self.cancel_of(ask))
        self.assertEqual(self.signed_after_move({**ask, "amount": 1}, cancel), [])

    def test_a_cancelled_payment_gets_no_successor(self) -> None:
        payment = self.client.pay(WALLET, PLAYER.address, "USDC", "90", reference=fresh())
        self.assertEqual(self.signed_after_move(payment, self.client.cancel(WALLET, payment)), [])

    def test_another_receipt_does_not_pass_for_the_cancel(self) -> None:
        ask = self.ask()
        other = {**self.client.pay(WALLET, PLAYER.address, "USDC", "2", reference=fresh()), "nonce": ask["nonce"]}
        self.assertEqual(self.signed_after_move(ask, intent.sign(FILE.network, WALLET, other)), [])

    def test_an_edited_reference_is_not_renewed(self) -> None:
        self.client.pay(WALLET, PLAYER.address, "USDC", "5", reference="prize")
        self.client.outbox._db.execute("UPDATE attempts SET signed = json_set(signed, '$.amount', 90000000)")
        self.world.sleep(3600)
        with self.assertRaises(paradox.ReferenceConflictError):
            self.client.send(WALLET, PLAYER.address, "USDC", "5", reference="prize", renew=True)

    def test_an_order_from_json_is_found_or_fails_at_once(self) -> None:
        order = self.client.request(PLAYER.address, "USDC", "2", "order 7")
        paid = self.client.wait(self.client.send(WALLET, PLAYER.address, "USDC", "2", memo="order 7", reference="7"))
        self.enterContext(mock.patch.object(self.client, "_history", return_value=[{"id": paid.id}]))

        stored = json.loads(json.dumps(dataclasses.asdict(order)))
        for restored in paradox.Request(**stored), paradox.parse_request(FILE.network, stored["link"]):
            self.assertEqual(self.client.wait_for_payment(restored).id, paid.id)
        for changed in stored, paradox.Request(**stored | {"amount": "2000000"}):
            self.assertRaisesRegex(TypeError, "parse_request", self.client.wait_for_payment, changed)
