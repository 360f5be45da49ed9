"""The calls of clients/testdata/webhook.json."""

import json
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from paradox import Client, WebhookError, WebhookPayment
from test_payments import FILE

CALLS = json.loads((Path(__file__).resolve().parents[2] / "testdata" / "webhook.json").read_text())
CLIENT, P = Client("http://node.test", FILE), CALLS["payment"]
WANT = WebhookPayment(P["id"], P["from"], P["to"], P["mint"], P["amount"], int(P["base_units"]), P["memo"])


def read(call):
    with mock.patch("time.time", return_value=CALLS["now"]):
        return CLIENT.read_webhook(call.get("secret", CALLS["secret"]), call["headers"], call["body"].encode())


class Webhooks(unittest.TestCase):
    def test_calls_are_read_as_every_client_reads_them(self):
        for call in CALLS["valid"]:
            with self.subTest(call["why"]):
                event = read(call)
                self.assertEqual((event.type, event.payments), (call["type"], (WANT,) * call["payments"]))
                shares = [(share.to, share.base_units) for share in event.shares]
                self.assertEqual(shares, [(WANT.to, WANT.base_units)] * call.get("shares", 0))
                self.assertEqual(event.unreadable, (WANT.id,) * call.get("unreadable", 0))
        for call in CALLS["invalid"]:
            with self.subTest(call["why"]):
                self.assertRaises(WebhookError, read, call)

    def test_a_body_is_bounded(self):
        most = 16 << 20
        for body, error in ((bytes(most), "no signature"), (bytes(most + 1), "16 MiB"), ("é" * most, "16 MiB")):
            self.assertRaisesRegex(WebhookError, error, CLIENT.read_webhook, CALLS["secret"], {}, body)

    def test_a_payment_pays_only_its_request(self):
        request = CLIENT.request(WANT.to, WANT.mint, WANT.amount, WANT.memo)
        changes = [{}, {"amount": 51}, {"reference": "order 8"}, {"to": WANT.payer}, {"mint": WANT.payer}]
        self.assertEqual([WANT.pays(replace(request, **c)) for c in changes], [True, False, False, False, False])
