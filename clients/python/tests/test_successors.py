"""An offer whose successor is signed, and does not reach the pool at once."""

import contextlib
import unittest
import warnings
from collections.abc import Callable
from typing import Any
from unittest import mock

import paradox
from lives.book import FILE, PLAYER, WALLET, Entry
from lives.life import FILE_STORE, living
from paradox import intent
from paradox._moved import await_floor
from paradox._offers import Offers
from references import fresh

ITEM = f"{WALLET.address}/bow"


class Successors(unittest.TestCase):
    def setUp(self) -> None:
        life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = life.world, life.clients["first"]
        self.node = self.world.nodes["first"]

        self.client.wait(self.send("first"))
        self.world.book.is_funded = False
        self.send("rent")
        self.world.sleep(3600)
        self.world.heal()
        self.client.submit(self.client.ask(WALLET, ITEM, "USDC", "1", reference=fresh()))

    def send(self, reference: str) -> paradox.Status:
        return self.client.send(WALLET, PLAYER.address, "USDC", "5", reference=reference, renew=True)

    def move(self, mishap: Callable[[], object]) -> list[str]:
        """Moves the offer, with a mishap once its successor is signed, and returns the warnings."""
        sign = Offers.successor

        def sign_first(*arguments: Any) -> Any:
            successor = sign(*arguments)
            mishap()
            return successor

        caught = self.enterContext(warnings.catch_warnings(record=True, action="always"))
        with mock.patch.object(Offers, "successor", sign_first), contextlib.suppress(paradox.ParadoxError):
            self.send("rent")
        self.world.heal()
        return [str(warning.message) for warning in caught]

    def test_a_node_that_is_behind_ends_no_offer(self) -> None:
        before = self.world.book.copy()
        self.move(lambda: setattr(self.node, "behind", before))
        self.send("tip")
        self.assertEqual(self.world.offers(ITEM), 1)

    def test_a_stored_successor_outlives_the_receipt_of_its_cancel(self) -> None:
        self.move(lambda: setattr(self.node, "fault", "is full"))
        self.node.prune()
        self.send("tip")
        self.assertEqual(self.world.offers(ITEM), 1)

    def test_a_stored_successor_delays_no_payment(self) -> None:
        self.move(lambda: setattr(self.node, "fault", "is full"))
        with mock.patch("paradox._mover.await_floor", wraps=await_floor) as wait:
            self.send("tip")
        self.assertEqual(wait.call_args.args[-1], 0)

    def test_an_unused_nonce_below_it_ends_an_offer_with_a_report(self) -> None:
        told = self.move(lambda: self.world.book.used.discard((WALLET.address, WALLET.address, 1)))
        self.assertRegex("\n".join(told), "the node refuses it as nonce_out_of_window")

    def interrupt_move(self) -> None:
        """Lets the cancel settle, and expire before a successor is signed."""
        with mock.patch("paradox._mover.Mover._offer_again_or_later"), contextlib.suppress(paradox.ParadoxError):
            self.send("rent")
        self.world.sleep(3600)

    def test_an_offer_ends_with_a_report_if_the_receipt_of_its_cancel_is_deleted(self) -> None:
        self.interrupt_move()
        self.node.prune()
        with self.assertWarnsRegex(paradox.DisplacedWarning, "cannot prove that the cancel has settled"):
            self.send("tip")
        self.assertEqual(self.world.offers(ITEM), 0)

    def move_beside_a_stale_cancel(self, *, is_of_move: bool) -> None:
        """Lets a move begin at a node that is behind, and still holds an expired cancel of the ask."""
        self.enterContext(warnings.catch_warnings(action="ignore"))
        (ask,) = (entry.signed for entry in self.world.book.having("pending").values())
        cancel = self.client._draft(WALLET, {"kind": "cancel", "from": WALLET.address, "nonce": ask["nonce"]}, None)
        cancel["expires"] -= is_of_move

        before = self.world.book.copy()
        signed = intent.sign(FILE.network, WALLET, cancel)
        before.entries[intent.intent_id(FILE.network, signed)] = Entry(signed)
        self.world.sleep(3600)
        self.node.behind = before

        with contextlib.suppress(paradox.ParadoxError):
            self.send("rent")
        self.world.heal()
        self.send("rent")
        self.send("tip")

    def test_a_stale_cancel_of_a_move_ends_no_offer(self) -> None:
        self.move_beside_a_stale_cancel(is_of_move=True)
        self.assertEqual(self.world.offers(ITEM), 1)

    def test_a_stale_cancel_of_the_user_ends_the_offer(self) -> None:
        self.move_beside_a_stale_cancel(is_of_move=False)
        self.assertEqual(self.world.offers(ITEM), 0)

    def test_a_move_outlasts_a_node_that_has_missed_its_cancel(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore"))
        before = self.world.book.copy()
        self.interrupt_move()
        self.node.behind = before
        self.send("tip")

        self.world.heal()
        self.send("lunch")
        self.assertEqual(self.world.offers(ITEM), 1)
