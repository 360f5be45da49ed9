"""Nonces, expiry and payment requests, against a node that answers as the test tells it."""

import json
import time
import unittest
from pathlib import Path
from unittest import mock

from paradox import Client, IntentError, Keypair, NodeError, Outbox, ParadoxError, UncertainError, intent, parse_request
from paradox.network import parse_network
from references import fresh

VECTORS = Path(__file__).resolve().parents[3] / "docs" / "spec" / "vectors"
FILE = parse_network(json.dumps(json.loads((VECTORS / "network.json").read_text())["file"]))
KEY, PAYEE = Keypair(bytes(32)), Keypair(bytes(range(32))).address


class Scripted(Client):
    """A client whose node always offers the nonce `next`, and answers each intent with `result`."""

    def __init__(self):
        super().__init__("http://node.test", FILE, outbox=Outbox(":memory:"))
        self.next, self.sent, self.first = 1, [], 0
        self.result = lambda signed: {"state": "pending"}

    def _ask_once(self, path, body):
        if "nonce" in path:
            return {"floor": "0", "next": str(self.next)}
        if body is None:
            raise NodeError(404, "not_found", "", 0, self.first)
        self.sent = json.loads(body)["intents"]
        return {"results": [self.result(signed) for signed in self.sent]}


def reset(signed):
    raise ConnectionResetError


class Paying(unittest.TestCase):
    def setUp(self):
        self.client = Scripted()
        self.addCleanup(self.client.outbox.close)

    def test_each_payment_of_a_list_has_its_own_nonce(self):
        signed = [self.client.pay(KEY, PAYEE, "USDC", "1", reference=fresh()) for _ in range(3)]
        self.assertEqual([s["nonce"] for s in signed], [1, 2, 3])

    def test_a_resent_intent_that_is_refused_as_expired_is_uncertain(self):
        signed = self.client.pay(KEY, PAYEE, "USDC", "1", reference=fresh())
        self.client.submit([signed])
        self.client.result = lambda signed: {"code": "expired"}
        self.assertRaises(UncertainError, self.client.submit, [signed])

    def test_an_expired_wish_is_signed_anew_only_under_its_nonce(self):
        for reference in ("order 7", "order 8"):
            self.client.result = reset
            self.assertRaises(UncertainError, self.client.send, KEY, PAYEE, "USDC", "1", reference=reference)
            [first] = self.client.sent

            self.client.next += 5
            self.client.result = lambda s, first=first: {"code": "expired"} if s == first else {"state": "pending"}
            with mock.patch("time.time", return_value=time.time() + 3600):
                status = self.client.send(KEY, PAYEE, "USDC", "1", reference=reference)
            self.assertEqual([s["nonce"] for s in self.client.sent], [first["nonce"]] * 2)
            renewed = intent.from_json(FILE.network, json.dumps(self.client.sent[1]))
            self.assertEqual(status.id, intent.verify(FILE.network, renewed))

    def test_a_lost_answer_is_continued_however_late(self):
        self.client.result = reset
        with self.assertRaises(UncertainError) as lost:
            self.client.send(KEY, PAYEE, "USDC", "1", reference="order 7")

        self.client.next += 1
        self.client.result = lambda signed: {"state": "pending"}
        with mock.patch("time.time", return_value=time.time() + 7 * 86_400):
            status = self.client.send(KEY, PAYEE, "USDC", "1", reference="order 7")
        self.assertEqual((status.resumed, status.id), (True, lost.exception.id))

    def test_a_used_nonce_is_a_failure_only_with_the_whole_history(self):
        self.client.send(KEY, PAYEE, "USDC", "1", reference="order 7")
        self.client.result = lambda signed: {"code": "nonce_used"}
        for self.client.first, error in ((9, UncertainError), (0, IntentError)):
            self.assertRaises(error, self.client.send, KEY, PAYEE, "USDC", "1", reference="order 7")


class Requests(unittest.TestCase):
    def test_links_are_read_and_written_as_the_vectors_have_them(self):
        vectors = json.loads((VECTORS / "request.json").read_text())
        for v in vectors["valid"]:
            with self.subTest(v["why"]):
                r = parse_request(FILE.network, v["link"])
                want = (vectors["to"], vectors["mint"], v.get("amount"), v.get("reference"), v.get("since"))
                self.assertEqual((r.to, r.mint, r.amount and str(r.amount), r.reference, r.since), want)
                self.assertEqual(r.link == v["link"], "written" in v)
        for v in vectors["checkout"]:
            with self.subTest(v["why"]):
                r = parse_request(FILE.network, v["link"])
                shown = tuple(v.get(name) for name in ("label", "message", "expires", "return"))
                self.assertEqual((r.label, r.message, r.expires, r.return_url), shown)
                self.assertEqual(r.link == v["link"], "written" in v)
        for v in vectors["invalid"]:
            with self.subTest(v["why"]):
                self.assertRaises(ParadoxError, parse_request, FILE.network, v["link"])
        for v in vectors["damaged"]:
            with self.subTest(v["why"]):
                self.assertRaisesRegex(ParadoxError, "changed on its way", parse_request, FILE.network, v["link"])
