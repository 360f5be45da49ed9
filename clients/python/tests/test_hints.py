"""No word of a node moves a wish to another nonce, and no stored wish stops its key."""

import contextlib
import json
import time
import typing
import unittest
from typing import Any
from unittest import mock

from paradox import IntentError, Keypair, NodeError, ParadoxError, ProofError, RefusalCode, UncertainError, intent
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

    def send(self, **more: Any) -> Any:
        self.clock.return_value += 1
        return self.client.send(KEY, PAYEE, "USDC", "1", **more)

    def refuse(self, code: str, detail: str = "") -> None:
        self.client.result = lambda _: {"code": code, "detail": detail}

    def test_the_repeat_of_a_refused_call_keeps_its_nonce(self) -> None:
        for code in typing.get_args(RefusalCode):
            with self.subTest(code):
                self.setUp()
                self.refuse(code)
                self.assertRaisesRegex(ParadoxError, "the same call", self.send)
                self.client.result = lambda _: {"state": "pending"}
                self.assertEqual((self.send().resumed, self.client.nonces), (code == "pruned", {1}))
                self.send()
                self.assertEqual(self.client.nonces, {1, 2})

    def test_a_drop_at_the_expiry_leaves_time_for_the_repeat(self) -> None:
        sent = self.send()
        self.clock.return_value += FILE.lifetime + 90
        self.client.answers[sent.id] = {"state": "dropped"}
        self.assertRaises(IntentError, self.client.wait, sent)
        self.send()
        self.assertEqual(self.client.nonces, {1})

    def test_a_drop_of_an_earlier_attempt_that_was_reported_keeps_its_nonce(self) -> None:
        self.refuse("pool_full")
        self.assertRaises(IntentError, self.send)
        newest_first = iter([{"code": "equivocation"}])
        self.client.result = lambda _: next(newest_first, {"state": "pending"})
        sent = self.send()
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

    def test_what_is_signed_again_after_a_refusal_keeps_its_nonce(self) -> None:
        for wish, want in (PAY, {1}), (SESSION, {1}), (REVOKE, {1, 2, 3}):
            self.setUp()
            self.refuse("pool_full")
            for _ in range(3):
                self.clock.return_value += 1
                self.assertRaises(IntentError, self.client.submit, self.client.sign(KEY, wish))
            self.assertEqual(self.client.nonces, want, wish["kind"])

    def test_a_list_that_is_signed_again_has_no_nonce_twice(self) -> None:
        self.refuse("pool_full")
        self.assertRaises(IntentError, self.client.submit, [self.client.pay(KEY, PAYEE, "USDC", a) for a in "12"])
        self.client.next = 1
        self.assertEqual(sorted(self.client.pay(KEY, PAYEE, "USDC", a)["nonce"] for a in "3211"), [1, 2, 3, 4])

    def test_what_is_signed_again_keeps_a_nonce_that_another_intent_has_without_a_receipt(self) -> None:
        for answer in {"state": "pending"}, {"code": "pool_full"}:
            self.setUp()
            self.refuse("pool_full")
            self.assertRaises(IntentError, self.client.submit, self.client.sign(KEY, PAY))
            self.client.next = 1
            self.client.result = mock.Mock(return_value=answer)
            with contextlib.suppress(IntentError):
                self.client.submit(self.client.sign(KEY, PAY | {"amount": 2}))
            again = [self.client.sign(KEY, PAY | {"amount": amount})["nonce"] for amount in (1, 2)]
            self.assertEqual((self.client.nonces, again), ({1}, [1, 2]), answer)

    def test_two_references_that_have_expired_on_one_nonce_are_renewed_as_two(self) -> None:
        self.client.result = lambda i: {"code": "expired"} if int(i["expires"]) < time.time() else {"state": "pending"}
        for reference in "ab":
            self.client.next = 1
            self.send(reference=reference)
            self.clock.return_value += FILE.lifetime + 90
        ids = {self.client.send(KEY, PAYEE, "USDC", "1", reference=reference).id for reference in "ab"}
        self.assertEqual((len(ids), self.client.nonces), (2, {1}))

    def test_a_payment_that_inherits_a_nonce_gets_bytes_of_its_own(self) -> None:
        self.refuse("pool_full")
        self.assertRaises(IntentError, self.client.submit, refused := self.client.sign(KEY, PAY))
        self.client.next = 1
        heir = self.client.sign(KEY, PAY, reference="a")
        self.assertEqual((heir["nonce"], heir["created"]), (1, refused["created"] + 1))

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

    def test_only_a_current_ask_of_another_outbox_is_a_rival(self) -> None:
        now, stranger = self.clock.return_value, Keypair(bytes([5]) * 32)
        frame = {"network": FILE.hash, "nonce": 1, "created": now, "expires": now + 600}
        self.enterContext(mock.patch("paradox._call.PATIENCE", 0))
        for name, key, other, want in [
            ("a rival", KEY, ASK, {1, 2}),
            ("a payment", KEY, PAY, {1}),
            ("an old ask", KEY, ASK | {"created": now - 61}, {1}),
            ("an expired ask", KEY, ASK | {"created": now - 9, "expires": now}, {1}),
            ("another nonce", KEY, ASK | {"nonce": 2}, {1}),
            ("another wallet", stranger, ASK | {"from": stranger.address}, {1}),
            ("this outbox's ask", KEY, ASK, {1}),
        ]:
            self.setUp()
            signed = intent.sign(FILE.network, key, frame | other)
            if name == "this outbox's ask":
                self.refuse("pool_full")
                self.assertRaises(IntentError, self.client.submit, signed := self.client.sign(key, other))
                self.client.next = 1
            self.refuse("equivocation", f"the pending intent {self.client.show(signed, 'pending')};")
            for _ in range(2):
                self.assertRaises(IntentError, self.send)
            self.assertEqual(self.client.nonces, want, name)

    def test_a_stored_wish_yields_the_last_free_nonce(self) -> None:
        for leave in self.send, lambda: self.send(reference="a"), lambda: self.client.sign(KEY, PAY):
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
        for used, want in (9, 11), (600, 1):
            self.client.answers["nonce"] = {"floor": "0", "next": "1", "taken": "0" + "1" * used}
            self.assertEqual(self.client.sign(KEY, SESSION)["nonce"], want)

    def test_a_cancel_spares_the_intent_that_has_inherited_its_nonce(self) -> None:
        for is_elsewhere in False, True:
            self.setUp()
            ask = self.client.sign(KEY, ASK, 20)
            self.client.show(ask, "dropped")
            self.clock.return_value += 90
            if is_elsewhere:
                self.client.next = 2
            else:
                self.client.sign(KEY, PAY)
            self.assertRaisesRegex(IntentError, "nonce_used", self.client.submit, self.client.cancel(KEY, ask))
            self.assertEqual(self.client.sent, [])
