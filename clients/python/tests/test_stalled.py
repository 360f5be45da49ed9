"""What the client signs after a node has superseded an intent."""

import time
import unittest
from unittest import mock

from paradox import IntentError, Keypair
from paradox._owner import Owner
from paradox._proofs import _Search
from references import fresh
from test_payments import KEY, PAYEE, Scripted

AGENT = Keypair(bytes([9]) * 32)
STALLED = {"state": "pending", "pending": {"code": "session_expired", "stalled": True}}
DROPPED = {"state": "dropped", "dropped": {"code": "nonce_used"}}


class Stalled(unittest.TestCase):
    def setUp(self):
        self.client, self.answers = Scripted(), {}
        self.addCleanup(self.client.outbox.close)
        self.enterContext(mock.patch("time.time", return_value=time.time()))
        usual = self.client._ask_once

        def answer(path, body):
            return self.answers.get(path.split("/")[-1].split("?")[0]) or usual(path, body)

        self.enterContext(mock.patch.object(self.client, "_ask_once", answer))

    def test_the_retry_of_a_stalled_or_dropped_payment_keeps_its_nonce(self):
        def pay():
            return self.client.send(AGENT, PAYEE, "USDC", "1", wallet=KEY.address, reference="match 7", renew=True).id

        for answer in STALLED, DROPPED:
            self.setUp()
            self.answers[id := pay()] = answer
            self.assertRaises(IntentError, self.client.wait, id)
            self.client.next += 1
            pay()
            self.assertEqual({int(s["nonce"]) for s in self.client.sent}, {1})

    def test_an_ask_is_dated_after_the_last_sale_unless_that_lies_far_ahead(self):
        for ahead, want in ((20, True), (3600, False)):
            sold = int(time.time()) + ahead
            self.answers["axe"] = {"history": [{"owner": o, "time": sold} for o in (KEY.address, PAYEE, KEY.address)]}
            ask = self.client.ask(KEY, f"{KEY.address}/axe", "USDC", "1", reference=fresh())
            self.assertEqual(ask["created"] > sold, want)

    def test_a_buy_cancels_an_old_ask_that_was_dated_ahead(self):
        owner = Owner(self.client, KEY)
        ask = mock.Mock(signed={"item": "axe", "created": 120, "nonce": 4})
        self.answers["axe"] = {"history": []}
        self.enterContext(mock.patch.multiple(Owner, show=lambda *_: [ask], _asks_for=lambda *_: [ask]))
        for nonce, want in ((5, [ask]), (3, [])):
            cancelled = []
            with mock.patch.object(Owner, "_cancel", cancelled.extend):
                owner.make_way({"kind": "buy", "ask": "other", "created": 110, "nonce": nonce})
            self.assertEqual(cancelled, want)

    def test_an_opening_below_a_used_nonce_is_dated_in_the_next_second(self):
        def sleep(seconds):
            time.time.return_value += seconds

        self.enterContext(mock.patch("time.sleep", sleep))
        self.answers[KEY.address] = {"pending": [], "pending_sessions": [], "sessions": []}
        terms = {"mint": self.client.network.mint("USDC").mint, "max_volume": 1, "actions": ["pay"]}
        for taken, want in (("", 0), ("01", 1)):
            self.answers["nonce"] = {"floor": "0", "next": "1", "taken": taken}
            now = int(time.time())
            signed = self.client.sign(KEY, {"kind": "session", "from": KEY.address, "to": AGENT.address, **terms})
            self.assertEqual(signed["created"] - now, want)

    def test_empty_pages_do_not_end_the_search_for_a_nonce(self):
        search = _Search(self.client, self.client.sign(KEY, {"kind": "cancel", "from": KEY.address, "nonce": 1}))
        rows = [{"id": "incoming"}, {"id": "user", "nonce": "1"}]
        pages = [{"history": [], "next": str(k)} for k in range(900, 0, -1)] + [{"history": rows}]
        with mock.patch.object(self.client, "_ask", side_effect=pages):
            self.assertEqual(list(search._listed({})), ["user"])
