"""No word of a node moves a wish to another nonce, and no stored wish stops its key."""

import contextlib
import json
import time
import typing
import unittest
from typing import Any
from unittest import mock

from paradox import IntentError, NodeError, ParadoxError, ProofError, RefusalCode, UncertainError, intent
from paradox.intent import Intent
from test_arguments import ASK, MINT, SESSION
from test_payments import FILE, KEY, PAYEE, Scripted, reset

PAY = {"kind": "pay", "from": KEY.address, "to": PAYEE, "mint": MINT, "amount": 1}
REVOKE = {"kind": "revoke", "from": KEY.address, "to": PAYEE}


class Telling(Scripted):
    """A client whose node gives `answers` by the ends of their paths, and offers a fresh nonce after each intent."""

    def __init__(self) -> None:
        super().__init__()
        self.answers: dict[str, Any] = {}
        self.nonces: set[int] = set()

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        if body:
            self.nonces |= {int(signed["nonce"]) for signed in json.loads(body)["intents"]}
            self.next = max(self.nonces) + 1
        return self.answers.get(path.split("?")[0].split("/")[-1]) or super()._ask_once(path, body)

    def show(self, signed: Intent, state: str) -> str:
        id = intent.intent_id(FILE.network, signed)
        self.answers[id] = {"state": state, "intent": json.loads(intent.to_json(FILE.network, signed))}
        return id


class Hints(unittest.TestCase):
    def setUp(self) -> None:
        self.client = Telling()
        self.addCleanup(self.client.outbox.close)
        self.clock = self.enterContext(mock.patch("time.time", return_value=int(time.time())))

    def send(self, reference: str = "order", **more: Any) -> Any:
        self.clock.return_value += 1
        return self.client.send(KEY, PAYEE, "USDC", "1", reference=reference, **more)

    def refuse(self, code: str, detail: str = "") -> None:
        self.client.result = lambda _: {"code": code, "detail": detail}

    def test_the_repeat_of_a_refused_call_keeps_its_nonce(self) -> None:
        for code in typing.get_args(RefusalCode):
            with self.subTest(code):
                self.setUp()
                self.refuse(code)
                self.assertRaisesRegex(ParadoxError, "the same call", self.send)
                self.client.result = lambda _: {"state": "pending"}
                self.assertEqual((self.send().resumed, self.client.nonces), (True, {1}))
                self.send("another order")
                self.assertEqual(self.client.nonces, {1, 2})

    def test_a_node_that_is_behind_gets_no_used_nonce_again(self) -> None:
        self.send()
        self.client.outbox.forget("order")
        self.client.submit(self.client.sign(KEY, ASK, reference="ask"))
        self.client.submit(self.client.sign(KEY, REVOKE))
        self.client.answers["nonce"] = {"floor": "0", "next": "1"}
        self.send("another order")
        self.assertEqual(self.client.nonces, {1, 2, 3, 4})

    def test_a_drop_at_the_expiry_leaves_time_for_the_repeat(self) -> None:
        sent = self.send()
        self.clock.return_value += FILE.lifetime + 90
        self.client.answers[sent.id] = {"state": "dropped"}
        self.assertRaises(IntentError, self.client.wait, sent)
        self.send()
        self.assertEqual(self.client.nonces, {1})

    def test_a_wait_that_a_false_answer_ends_keeps_the_nonce(self) -> None:
        sent = self.send()
        self.client.answers[sent.id] = {"state": "settled", "accepted": {"proof": {"id": sent.id}}}
        self.assertRaises(ProofError, self.client.wait, sent, timeout=-1)
        self.send()
        self.assertEqual(self.client.nonces, {1})

    def test_a_wish_stays_bound_through_a_long_wait(self) -> None:
        sent = self.send()
        self.client.answers[sent.id] = {"state": "pending"}

        def pay_another_much_later(_: float) -> None:
            self.clock.return_value += FILE.lifetime + 90
            self.send(reference="another order")
            self.client.answers[sent.id] = {"state": "dropped"}

        with mock.patch("time.sleep", pay_another_much_later):
            self.assertRaises(IntentError, self.client.wait, sent, timeout=2 * FILE.lifetime)
        self.send()
        self.assertEqual(self.client.nonces, {1, 2})

    def test_a_refused_list_that_is_signed_again_keeps_its_nonces(self) -> None:
        def sign(amounts: str) -> list[Intent]:
            return [self.client.pay(KEY, PAYEE, "USDC", amount, reference=f"row {amount}") for amount in amounts]

        self.refuse("pool_full")
        self.assertRaises(IntentError, self.client.submit, sign("12"))
        self.client.next = 1
        self.assertEqual([signed["nonce"] for signed in sign("321")], [3, 2, 1])

    def test_what_inherits_a_nonce_gets_bytes_of_its_own(self) -> None:
        for wish in PAY, ASK:
            self.setUp()
            self.refuse("pool_full")
            self.assertRaises(IntentError, self.client.submit, refused := self.client.sign(KEY, wish, reference="a"))
            self.client.answers["nonce"] = {"floor": "0", "next": "1", "taken": "0" + "1" * 1023}
            heir = self.client.sign(KEY, wish, reference="b")
            self.assertEqual((heir["nonce"], heir["created"]), (1, refused["created"] + 1))

    def test_two_references_that_have_expired_on_one_nonce_are_renewed_as_two(self) -> None:
        self.client.result = lambda i: {"code": "expired"} if int(i["expires"]) < time.time() else {"state": "pending"}
        for reference in "ab":
            self.client.next = 1
            self.send(reference=reference)
            self.clock.return_value += FILE.lifetime + 90
        ids = {self.client.send(KEY, PAYEE, "USDC", "1", reference=reference).id for reference in "ab"}
        self.assertEqual((len(ids), self.client.nonces), (2, {1}))

    def test_an_answer_of_another_form_is_an_error_of_the_node(self) -> None:
        client = self.client
        nonces = [{"next": None}, {"next": "x"}, {"next": 1e999}, {"next": "1", "taken": 1}]
        for call, answers in [
            (lambda _: self.send(), [{"next": "1"}, *({"floor": "0", **answer} for answer in nonces)]),
            (client.status, [{"state": "settled"}, {"state": "pending", "pending": 1}]),
            (client.balances, [{"entries": [{}]}]),
            (client.sessions, [{"sessions": [1]}]),
            (client.items, [{"items": 1}]),
            (lambda to: list(client.payments(to)), [{"history": [1]}, {"history": [{"id": "a", "amount": "x"}]}]),
        ]:
            for answer in [{"floor": "0"}, *answers]:
                with self.subTest(answer):
                    client.answers = dict.fromkeys(["nonce", "history", PAYEE], answer)
                    self.assertRaisesRegex(NodeError, "missing or mistyped", call, PAYEE)

    def test_no_state_counts_without_its_proof(self) -> None:
        self.client.result = lambda _: {"state": "settled"}
        with self.assertRaises(UncertainError) as caught:
            self.send()
        self.client.answers[caught.exception.id] = {"state": "confirmed"}
        self.assertRaises(TimeoutError, self.client.wait, caught.exception.id, "confirmed", -1)

    def test_a_stored_wish_yields_the_last_free_nonce(self) -> None:
        for leave in self.send, lambda: self.client.sign(KEY, PAY, reference="a"):
            for result in reset, lambda _: {"code": "no_entry"}:
                self.setUp()
                self.client.result = result
                with contextlib.suppress(ParadoxError):
                    leave()

                self.clock.return_value += 6
                self.client.answers["nonce"] = {"floor": "0", "next": "1", "taken": "0" + "1" * 1023}
                self.assertEqual(self.client.sign(KEY, SESSION)["nonce"], 1)

                # Only a revoke takes the nonce of what has just been signed.
                self.assertRaises(NodeError, self.client.sign, KEY, SESSION)
                self.assertEqual(self.client.sign(KEY, REVOKE)["nonce"], 1)

    def test_a_refused_call_yields_its_nonce_before_the_window_is_full(self) -> None:
        self.refuse("no_entry")
        self.assertRaises(IntentError, self.send)
        for used, want in (9, 11), (600, 602), (800, 1):
            self.client.answers["nonce"] = {"floor": "0", "next": "1", "taken": "0" + "1" * used}
            self.assertEqual(self.client.sign(KEY, SESSION)["nonce"], want)

    def test_a_cancel_spares_the_intent_that_has_inherited_its_nonce(self) -> None:
        for is_elsewhere in False, True:
            self.setUp()
            ask = self.client.sign(KEY, ASK, 20, reference="axe")
            self.client.show(ask, "dropped")
            self.clock.return_value += 90
            if is_elsewhere:
                self.client.next = 2
            else:
                self.client.sign(KEY, PAY, reference="a")
            self.assertRaisesRegex(IntentError, "nonce_used", self.client.submit, self.client.cancel(KEY, ask))
            self.assertEqual(self.client.sent, [])
