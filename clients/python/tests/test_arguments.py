"""Calls take the client's own results, and sign nothing other than what their arguments say."""

import json
import time
import unittest
import uuid
from unittest import mock

from paradox import IntentError, Keypair, TransactionError, Vault, deposited_item, intent
from references import fresh
from test_payments import FILE, KEY, PAYEE, Scripted

MINT, AXE = FILE.network.mint("USDC").mint, f"{KEY.address}/axe"
AGENT = Keypair(bytes([9]) * 32)
ASK = {"kind": "ask", "from": KEY.address, "item": AXE, "mint": MINT, "amount": 5}
SESSION = {"kind": "session", "from": KEY.address, "to": PAYEE, "mint": MINT, "max_volume": 5, "actions": ["pay"]}
CANCEL = {"kind": "cancel", "from": KEY.address}


class Remembering(Scripted):
    """A client whose node shows the intents of the last submission as pending."""

    def _ask_once(self, path, body):
        for sent in self.sent:
            if path.endswith(intent.verify(FILE.network, intent.from_json(FILE.network, json.dumps(sent)))):
                return {"state": "pending", "intent": sent}
        return super()._ask_once(path, body)


class Arguments(unittest.TestCase):
    def setUp(self):
        self.client = Remembering()
        self.addCleanup(self.client.outbox.close)

    def sign(self, wish, lifetime=None):
        return self.client.sign(KEY, wish, lifetime, reference=fresh())

    def test_calls_take_each_result_that_names_an_intent(self):
        client = self.client
        ask = client.ask(KEY, AXE, "USDC", "5", reference=fresh())
        ids = client.submit(ask)
        for given in (ask, ids, ids[0], client.status(ids[0])):
            with self.subTest(type(given).__name__):
                self.assertEqual(client.status(given).id, ids[0])
                self.assertEqual(client.wait(given, "pending").id, ids[0])
                self.assertEqual(client.buy(AGENT, given)["ask"], ids[0])
                self.assertEqual(client.cancel(KEY, given)["nonce"], ask["nonce"])
        for given in (None, [], ids * 2, ASK):
            self.assertRaisesRegex(IntentError, "must be one id", client.cancel, KEY, given)

    def test_only_the_key_that_signed_an_intent_cancels_it(self):
        own = self.client.pay(KEY, PAYEE, "USDC", "1", reference=fresh())
        delegated = self.client.pay(AGENT, PAYEE, "USDC", "1", wallet=KEY.address, reference=fresh())
        self.assertRaisesRegex(IntentError, f"only {KEY.address}", self.client.cancel, AGENT, own)
        self.assertRaisesRegex(IntentError, f"only {AGENT.address}", self.client.cancel, KEY, delegated)
        cancel = self.client.cancel(AGENT, delegated)
        self.assertEqual((cancel["from"], cancel["signer"]), (KEY.address, AGENT.address))

    def test_a_field_that_would_not_be_signed_as_given_is_refused(self):
        for field, wish in [
            ("nonce", CANCEL),
            ("nonce", CANCEL | {"nonce": None}),
            ("nonce", CANCEL | {"nonce": "7"}),
            ("signer", CANCEL | {"from": PAYEE, "nonce": 1, "signer": AGENT.address}),
            ("expires", ASK | {"expires": int(time.time()) - 60}),
            ("network", ASK | {"network": PAYEE}),
            ("memo", ASK | {"memo": 0}),
            ("amount", ASK | {"amount": 1.5}),
            ("max_volume", SESSION | {"max_volume": True}),
            ("from", ASK | {"from": None}),
        ]:
            with self.subTest(wish):
                self.assertRaisesRegex(IntentError, f": {field} ", self.sign, wish)
        self.assertRaisesRegex(IntentError, "lifetime", self.sign, ASK, True)

    def test_a_field_that_resembles_a_party_is_refused(self):
        for field, value in [
            ("buyer", PAYEE), ("Buyer", "Ben"), ("recipient", AGENT), ("To", PAYEE), ("to_", PAYEE), ("owner", PAYEE),
            ("to_address", PAYEE), ("byer", PAYEE),
        ]:
            with self.subTest(field):
                self.assertRaisesRegex(IntentError, f": {field} .* write to,", self.sign, ASK | {field: value})
        for field in "wallet", "from_", "form":
            with self.subTest(field):
                wish = ASK | {"from": None, field: KEY.address}
                self.assertRaisesRegex(IntentError, f": {field} .* write from,", self.sign, wish)

    def test_a_field_that_looks_like_a_mistake_is_ignored_with_a_warning(self):
        for field, value in [
            ("quantities", [3]), ("reference", "order 7"), ("intent", "sale"), ("life", 50),
            ("nonce", 700), ("nonce", "c0ffee"), ("expires_at", 5), ("expires", "2031-05-01"), ("expires", 30),
            ("expires", True), ("expires", time.time() * 1000), ("expires", float("inf")),
        ]:
            with self.subTest(field=field, value=value):
                with self.assertWarnsRegex(UserWarning, f"field {field} is ignored") as caught:
                    signed = self.sign(ASK | {field: value})
                self.assertEqual(caught.filename, __file__)
                self.assertEqual((signed.get("to"), signed["expires"] - signed["created"]), (None, FILE.lifetime))
                self.assertLess(signed["nonce"], 700)

    def test_a_wish_may_have_what_does_not_change_the_intent(self):
        for more in [
            {"order": 7, "demo": True}, {"buyer": "Ben", "to": PAYEE}, {"reference": "7", "memo": "7"}, {"memo": False},
            {"network": FILE.network.name}, {"created": time.time()}, {"created": 1, "expires": 1_700_000_000},
            {"network": f"solana:{PAYEE}"}, {"owner": KEY.address}, {"owner": "Ann", "top": 3},
        ]:
            with self.subTest(more):
                signed = self.sign(ASK | more)
                self.assertEqual((signed["amount"], signed["expires"] - signed["created"]), (5, FILE.lifetime))

    def test_a_session_ends_when_its_wish_says(self):
        end = int(time.time()) + 600
        for lifetime in (None, 1200):
            self.assertEqual(self.client.sign(KEY, SESSION | {"expires": end}, lifetime)["expires"], end)

    def test_a_copy_of_a_signed_intent_gets_a_new_nonce_and_lifetime(self):
        again = self.sign(self.sign(ASK, 60) | {"amount": 6})
        self.assertEqual((again["nonce"], again["expires"] - again["created"]), (2, FILE.lifetime))

    def test_a_reference_must_be_the_same_in_the_next_run(self):
        def pay(reference):
            return self.client.pay(KEY, PAYEE, "USDC", "1", reference=reference)

        for reference in (object(), uuid.uuid4, False):
            self.assertRaisesRegex(IntentError, "reference", pay, reference)
        for reference in (7, uuid.UUID(int=7), "refund at 0x7"):
            self.assertEqual(pay(reference), pay(str(reference)))

    def test_an_item_moves_by_its_name_and_without_an_amount(self):
        vault = Vault(self.client, KEY)
        with mock.patch.object(self.client, "_ask", return_value={"requested": "1"}) as ask:
            self.assertRaisesRegex(TransactionError, "amount", vault.request, PAYEE, "5", item=True)
            vault.request(deposited_item(PAYEE), item=True)
        self.assertEqual(json.loads(ask.call_args.args[1])["mint"], PAYEE)
