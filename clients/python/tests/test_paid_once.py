"""No other network, key or type makes a reference pay again."""

import decimal
import enum
import json
import math
import pathlib
import typing
import uuid
from unittest import mock

from lives.book import FILE, FILE_TEXT, PLAYER, WALLET
from paradox import IntentError, Keypair, ParadoxError, ReferenceConflictError, RefusalCode
from stores import WithAStore

SUCCESSOR = json.dumps(json.loads(FILE_TEXT) | {"name": "successor"})
FIRST, SECOND = Keypair(bytes([7]) * 32), Keypair(bytes([8]) * 32)


class ObjectId:
    """It stands for that of the package bson."""

    def __str__(self) -> str:
        return "65f0c0ffee65f0c0ffee65f0"


class Networks(WithAStore):
    def test_a_reference_of_another_network_stops_whichever_release_has_stored_it(self) -> None:
        for reference, client in ("old prize", lambda: self.start(self.older)), ("prize", self.start):
            paid = self.send(client(), reference)
            successor = self.start(network=SUCCESSOR)
            with self.subTest(reference), self.assertRaises(ReferenceConflictError) as caught:
                self.send(successor, reference)
            self.assertIn(f"for another network, {FILE.hash}, where it may be paid by {paid.id}", str(caught.exception))

    def test_other_references_are_free_there(self) -> None:
        self.send(self.start())
        with mock.patch.object(self.node, "nonces", return_value={"floor": "0", "next": "1"}):
            signed = self.start(network=SUCCESSOR).pay(WALLET, PLAYER.address, "USDC", "5", reference="rent")
        self.assertNotEqual(signed["network"], FILE.hash)


class Keys(WithAStore):
    def refuse(self, client: typing.Any, code: str) -> None:
        self.world.book.sessions |= {FIRST.address: math.inf, SECOND.address: math.inf}
        with mock.patch.object(self.node, "admit", return_value={"code": code}):
            self.assertRaisesRegex(Exception, code, self.send, client, key=FIRST)

    def takes_over(self) -> bool:
        try:
            self.send(self.start(), key=SECOND)
        except ReferenceConflictError:
            return False
        return True

    def test_only_the_end_of_its_session_frees_a_refused_reference_for_another_key(self) -> None:
        freeing = set()
        for code in typing.get_args(RefusalCode):
            self.setUp()
            self.refuse(self.start(), code)
            freeing |= {code} if self.takes_over() else set()
        self.assertEqual(freeing, {"session_volume", "session_expired", "unknown_session"})

    def test_an_earlier_refusal_of_another_cause_counts(self) -> None:
        self.refuse(self.start(), "no_entry")
        self.refuse(self.start(), "session_volume")
        self.assertFalse(self.takes_over(), "a second key has taken the reference")

    def test_a_refusal_that_0_11_0_has_stored_may_have_had_any_cause(self) -> None:
        self.refuse(self.start(self.older), "no_entry")
        self.assertFalse(self.takes_over(), "a second key has taken the reference")
        self.refuse(self.start(), "session_volume")
        self.assertFalse(self.takes_over(), "a second key has taken the reference after its repeat")

        self.send(self.start(), key=FIRST)
        self.want_paid(1)


class Types(WithAStore):
    def test_a_named_type_keeps_the_text_of_0_11_0(self) -> None:
        references = 7, 2**70, uuid.UUID(int=7), ObjectId(), enum.IntEnum("Prize", "GOLD").GOLD, "refund at 0x7"
        old = self.start(self.older)
        want = [self.send(old, reference).id for reference in references]
        self.assertEqual([self.send(self.start(), reference).id for reference in references], want)

    def test_any_other_type_is_refused(self) -> None:
        client = self.start()
        for reference in 7.0, 2.0**60, decimal.Decimal(7), b"7", (7, 8), {7}, pathlib.Path("7"), True, object():
            with self.subTest(repr(reference)):
                self.assertRaisesRegex(IntentError, "has nothing under.*as unpaid", self.send, client, reference)
                self.assertRaisesRegex(IntentError, "must be a str, an int", client.outbox.forget, reference)
        self.want_paid(0)

    def test_the_refusal_says_whether_the_printed_text_is_paid(self) -> None:
        old, elsewhere = self.start(self.older), self.elsewhere()
        order = elsewhere.wait(elsewhere.send(PLAYER, WALLET.address, "USDC", "2", reference="order")).id
        paid = old.wait(self.send(old, 2.0**60)).id
        refund = old.wait(old.refund(WALLET, order, "1", reference=1.5)).id
        pending = self.send(old, 7.0).id

        client = self.start()
        for want, call in [
            (f"has paid {paid} under its printed text '1.152921504606847e+18'", lambda: self.send(client, 2.0**60)),
            (f"has paid {refund} under its printed text '1.5'", lambda: client.refund(WALLET, order, reference=1.5)),
            (f"may have paid {pending} under its printed text '7.0'", lambda: self.send(client, 7.0)),
        ]:
            with self.subTest(want), self.assertRaises(ParadoxError) as caught:
                call()
            self.assertIn(f"{want}; pass that text to continue it", str(caught.exception))
