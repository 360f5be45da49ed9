"""An ask stops while its buyer could take a cheaper one of the same wallet."""

import unittest
from unittest import mock

import paradox
from lives.book import MEMBER, PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import IntentError, NodeError
from paradox.intent import Intent
from references import fresh

AXE = f"{WALLET.address}/axe"


class CheaperAsks(unittest.TestCase):
    def setUp(self) -> None:
        life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = life.world, life.clients["first"]

    def ask(self, price: str, to: str | None = None, reference: str = "", mint: str = "USDC") -> Intent:
        return self.client.ask(WALLET, AXE, mint, price, to=to, reference=reference or fresh())

    def test_it_stops_before_it_is_signed(self) -> None:
        friend = PLAYER.address
        for old, new in (None, None), (None, friend), (friend, friend):
            with self.subTest(old=old, new=new):
                self.doCleanups()
                self.setUp()
                (cheap,) = self.client.submit(self.ask("9", old))
                self.assertRaisesRegex(IntentError, f"{cheap}.*change_price", self.ask, "20", new, "raise")
                self.assertEqual(self.client.outbox.attempts("raise"), [])

    def test_an_ask_that_its_buyer_cannot_take_or_that_is_not_cheaper_stops_nothing(self) -> None:
        self.client.submit(self.ask("9", PLAYER.address))
        for ask in ("20", MEMBER.address), ("20", None), ("20", None), ("15", None):
            self.client.submit(self.ask(*ask))
        self.assertEqual(self.world.offers(AXE), 5)

    def test_it_stops_at_each_submission_if_the_cheaper_one_has_come_since(self) -> None:
        cheap, dear = self.ask("9"), self.ask("20")
        self.client.submit(cheap)
        for _ in range(2):
            self.assertRaisesRegex(IntentError, "change_price", self.client.submit, dear)
        self.assertEqual(self.world.offers(AXE), 1)

    def test_it_stops_beside_a_cheaper_one_in_its_list(self) -> None:
        self.assertRaisesRegex(IntentError, "change_price", self.client.submit, [self.ask("9"), self.ask("20")])
        self.assertEqual(self.world.offers(AXE), 1)

    def test_it_is_not_sent_while_the_node_withholds_the_open_asks(self) -> None:
        dear = self.ask("20")
        with mock.patch.object(self.world.nodes["first"], "get", side_effect=NodeError(503, "not_ready", "")):
            self.assertRaises(NodeError, self.client.submit, dear)
        self.assertEqual(self.world.offers(AXE), 0)

    def test_the_repeat_of_a_stored_ask_goes_on(self) -> None:
        first = self.client.submit(self.ask("20", reference="axe"))
        self.client.submit(self.ask("9"))
        self.assertEqual(self.client.submit(self.ask("20", reference="axe")), first)

    def test_change_price_raises_it_unless_another_cheaper_one_stays(self) -> None:
        raised = self.client.change_price(WALLET, self.client.submit(self.ask("9")), "20")
        self.world.sleep(2)
        self.assertEqual(list(self.world.book.having("pending")), [self.client._id(raised)])

        self.client.submit(self.ask("15"))
        self.assertRaisesRegex(IntentError, "change_price", self.client.change_price, WALLET, raised, "30")
        self.assertEqual(self.world.offers(AXE), 2)

    def test_change_price_stops_at_a_twin_of_the_ask_that_it_replaces(self) -> None:
        for buyer in PLAYER.address, None:
            with self.subTest(buyer=buyer):
                self.doCleanups()
                self.setUp()
                replaced, public = self.client.submit([self.ask("9", buyer), self.ask("9")])
                self.assertRaisesRegex(IntentError, public, self.client.change_price, WALLET, replaced, "20")
