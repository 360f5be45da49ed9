"""After a node's word against an opening, a buy or an issue, its repeat keeps its nonce."""

import contextlib
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

from lives.book import FILE, PLAYER, WALLET, Entry
from paradox import IntentError, NodeError, ParadoxError
from paradox.intent import Intent
from stores import HOUR, POOLER, WithAStore

MINT = FILE.network.mint("USDC").mint
SESSION = {"kind": "session", "from": WALLET.address, "to": PLAYER.address, "mint": MINT, "max_volume": 5}
SESSION |= {"actions": ["pay"]}
REVOKE = {"kind": "revoke", "from": WALLET.address, "to": PLAYER.address}
ISSUE = {"kind": "issue", "from": WALLET.address, "to": WALLET.address, "item": f"{WALLET.address}/axe"}


class Repeats(WithAStore):
    def refusing(self) -> contextlib.AbstractContextManager[Any]:
        return mock.patch.object(self.node, "admit", return_value={"code": "no_entry"})

    def lies(self) -> dict[str, Callable[[], contextlib.AbstractContextManager[Any]]]:
        """Returns the ways in which a node can make a call fail."""

        def showing(answer: dict[str, Any]) -> contextlib.AbstractContextManager[Any]:
            return mock.patch.object(self.node, "status", return_value=answer)

        return {
            "refused": self.refusing,
            "refused by HTTP": lambda: mock.patch.object(self.node, "post", side_effect=NodeError(400, "bad", "")),
            "unanswered": lambda: mock.patch.object(self.node, "fault", "loses answers"),
            "dropped at once": lambda: mock.patch.object(self.node, "admit", return_value={"state": "dropped"}),
            "pending until the wait ends": lambda: showing({"state": "pending"}),
            "dropped": lambda: showing({"state": "dropped"}),
            "stalled": lambda: showing({"state": "pending", "pending": {"code": "superseded", "stalled": True}}),
        }

    def fail_with(self, lie: contextlib.AbstractContextManager[Any], sign: Callable[[Any], Intent]) -> Intent:
        signed = sign(client := self.start())
        with lie, self.assertRaises((ParadoxError, OSError)):
            client.wait(client.submit(signed), timeout=-1)
        self.world.book.entries.pop(client._id(signed), None)
        self.world.sleep(2)
        return signed

    @contextlib.contextmanager
    def offering(self, nonce: int) -> Iterator[None]:
        with mock.patch.object(self.node, "nonces", return_value={"floor": str(nonce - 1), "next": str(nonce)}):
            yield

    def open(self, client: Any = None, lifetime: int | None = None) -> Intent:
        return (client or self.start()).sign(WALLET, SESSION, lifetime)

    def revoke(self) -> Intent:
        client = self.start()
        client.submit(signed := client.sign(WALLET, REVOKE))
        return signed

    def settle(self, signed: Intent) -> None:
        """Lets the node use a signature that it has kept."""
        self.node.admit(signed)
        self.world.sleep(4)

    def test_no_word_moves_one_to_another_nonce(self) -> None:
        def buy(client: Any) -> Intent:
            seller = self.elsewhere()
            if not self.world.offers(bow := f"{PLAYER.address}/bow"):
                self.ask = seller.submit(seller.ask(PLAYER, bow, "USDC", "1", reference="bow"))
            return client.buy(WALLET, self.ask)

        kinds = {"session": self.open, "issue": lambda client: client.sign(WALLET, ISSUE)}
        for kind, sign in (kinds | ({} if POOLER else {"buy": buy})).items():
            for name in self.lies():
                with self.subTest(kind, lie=name):
                    self.setUp()
                    first = self.fail_with(self.lies()[name](), sign)
                    second = self.fail_with(self.lies()[name](), sign)
                    with self.offering(7):
                        third = sign(self.start())
                    self.assertEqual([signed["nonce"] for signed in (first, second, third)], [1, 1, 1])

    def test_a_kill_while_a_refused_opening_is_sent_again_keeps_its_nonce(self) -> None:
        self.fail_with(self.refusing(), self.open)
        client = self.start()
        again = self.open(client)

        # A killed process stores nothing after its request has left.
        with (
            mock.patch.object(self.node, "post", side_effect=SystemExit),
            mock.patch.object(client.outbox, "_doubt_opening"),
        ):
            self.assertRaises(SystemExit, client.submit, again)
        self.assertEqual(self.open()["nonce"], 1)

    def test_a_dropped_issue_is_signed_again_under_its_nonce(self) -> None:
        client = self.start()
        first = client.sign(WALLET, ISSUE)
        self.world.book.entries[client._id(first)] = Entry(first, "dropped")
        self.world.sleep(2)

        second = client.sign(WALLET, ISSUE)
        self.assertEqual((second["nonce"], client.wait(client.submit(second)).state), (1, "settled"))

    def test_the_refusal_of_an_opening_advises_only_the_same_call(self) -> None:
        client = self.start()
        with self.refusing():
            self.assertRaisesRegex(IntentError, "repeat only the same call", client.submit, self.open(client))

    def test_a_repeated_opening_has_the_times_of_its_call(self) -> None:
        self.fail_with(self.refusing(), self.open)
        again = self.start().sign(WALLET, SESSION, HOUR)
        self.assertEqual((again["nonce"], again["expires"]), (1, self.world.now + HOUR))

    def test_a_refused_opening_that_has_settled_is_returned_until_its_caller_has_seen_that(self) -> None:
        self.settle(first := self.fail_with(self.refusing(), self.open))
        client = self.start()
        self.assertEqual([self.open(client), self.open(client)], [first, first])

        client.wait(first)
        self.assertEqual(self.open(client)["nonce"], 2)

    def test_after_a_timeout_and_a_successful_wait_an_equal_opening_is_a_new_one(self) -> None:
        client = self.start()
        sent = client.submit(self.open(client))
        with self.lies()["pending until the wait ends"]():
            self.assertRaises(TimeoutError, client.wait, sent, timeout=-1)

        client.wait(sent)
        self.assertEqual(self.open(client)["nonce"], 2)

    def test_an_opening_that_has_not_failed_is_followed_by_a_new_one(self) -> None:
        client = self.start()
        for nonce in 1, 2, 3:
            client.submit(opening := self.open(client))
            self.world.sleep(4)
            self.assertEqual(opening["nonce"], nonce)

    def test_the_receipt_of_another_intent_moves_it(self) -> None:
        self.fail_with(self.refusing(), self.open)
        elsewhere = self.elsewhere()
        elsewhere.wait(self.send(elsewhere))
        self.assertEqual(self.open()["nonce"], 2)

    def test_a_revoke_or_its_expiry_ends_the_doubt(self) -> None:
        for end in self.revoke, lambda: self.world.sleep(HOUR):
            self.setUp()
            self.settle(self.fail_with(self.refusing(), self.open))
            end()
            self.assertGreater(self.open()["nonce"], 1)

    def test_a_refused_revoke_does_not_end_the_doubt(self) -> None:
        self.fail_with(self.refusing(), self.open)
        with self.refusing():
            self.assertRaises(IntentError, self.revoke)
        self.assertEqual(self.open()["nonce"], 1)

    def test_the_repeat_of_an_earlier_revoke_does_not_end_the_doubt(self) -> None:
        revoke = self.revoke()
        refused = self.fail_with(self.refusing(), self.open)
        self.start().submit(revoke)
        self.assertEqual(self.open()["nonce"], refused["nonce"])
