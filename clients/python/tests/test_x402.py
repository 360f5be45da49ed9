"""The parts of paradox.x402 that need no network. The table in clients/js/test/x402 has the rules, on a real one."""

import asyncio
import base64
import hashlib
import json
import os
import tempfile
import unittest
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import httpx
from fastapi import FastAPI
from paradox import Client, Keypair, Slice, Status, intent, parse_network
from paradox.x402 import Payer, PaymentError, Seller
from paradox.x402._calls import Call
from paradox.x402._funds import Funds, Hold
from paradox.x402._link import Link
from paradox.x402._store import Store
from paradox.x402._voids import VoidWatch
from paradox.x402._wire import Payment, decode_header, encode_header, memo_of, payment_header, read_payment
from x402 import x402Client, x402ResourceServer
from x402.http.clients.httpx import x402AsyncTransport
from x402.http.types import PaymentOption, RouteConfig
from x402.schemas.errors import FacilitatorCapabilityError

VECTOR = json.loads((Path(__file__).resolve().parents[3] / "docs/spec/vectors/confirmation.json").read_text())
FILE = parse_network(json.dumps(VECTOR["network"]))
KEY, PAYEE, MINT = Keypair(bytes([1] * 32)), Keypair(bytes([2] * 32)).address, FILE.network.mints[0]
REALM, SECRET = "r" * 22, "s" * 43


def signed_payment():
    terms = {"kind": "pay", "from": KEY.address, "to": PAYEE, "mint": MINT.mint, "amount": 1, "nonce": 1}
    frame = {"network": FILE.hash, "created": 1_800_000_000, "expires": 1_800_000_300, "memo": memo_of(REALM, SECRET)}
    return intent.sign(FILE.network, KEY, terms | frame)


class Parts(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.client = Client("http://127.0.0.1:1", FILE)

    def seller(self, **options):
        with mock.patch.object(self.client, "balances", return_value={MINT.symbol: None}):
            return Seller(self.client, PAYEE, self.directory, **options)

    def test_the_memo_is_that_of_the_specification(self):
        self.assertEqual(memo_of("A" * 22, "A" * 43), "x402 z2Kg1cuhBSvWdf1xVyAa1tX8_w4dh8aBikv4TKQ8_-A")

    def test_a_damaged_header_is_refused_with_a_reason_or_is_the_same_payment(self):
        signed = signed_payment()
        good = f'{{"payload":{{"intent":{intent.to_json(FILE.network, signed)},"secret":"{SECRET}"}}}}'.encode()

        def read(data):
            return read_payment(FILE.network, REALM, decode_header(base64.b64encode(data).decode()).get("payload")).id

        want = intent.intent_id(FILE.network, signed)
        self.assertEqual(read(good), want)
        for k in range(2000):
            random = hashlib.sha256(f"{os.environ.get('SEED', 1)} {k}".encode()).digest()
            at = int.from_bytes(random[:2]) % len(good)
            bad = good[:at] + bytes([b'{}[]",:0-9eA\\\0\xff'[random[2] % 15]]) + good[at + random[3] % 3 :]
            try:
                self.assertEqual(read(bad), want, bad)
            except PaymentError as error:
                self.assertLess(len(str(error)), 400, bad)

    def test_a_payer_echoes_only_a_short_description(self):
        def payment(text):
            extensions = {"bazaar": {"info": {"description": text}}, "other": {"info": {"id": 7}}}
            return {"resource": {"url": "u", "description": text}, "extensions": extensions, "payload": {"secret": "s"}}

        self.assertEqual(decode_header(payment_header(payment("short"))), payment("short"))
        want = {"resource": {"url": "u"}, "extensions": {"other": {"info": {"id": 7}}}, "payload": {"secret": "s"}}
        self.assertEqual(decode_header(payment_header(payment("x" * 8500))), want)

    async def test_a_seller_reads_a_long_echo_within_its_bound(self):
        def read(length):
            payment = {"x402Version": 2, "accepted": {"network": "other"}, "extensions": {"bazaar": "x" * length}}
            return self.seller()._read(encode_header(payment), {}, None)

        self.assertEqual(await read(12_000), (None, None))
        with self.assertRaisesRegex(PaymentError, "at most 32768 bytes"):
            await read(25_000)

    def test_a_store_writes_a_record_once_and_deletes_only_its_own(self):
        store = Store(self.directory)
        self.assertEqual([store.add("100.babc.run", b"1"), store.add("100.babc.run", b"2")], [True, False])
        store.add("2026.txt", b"")
        store.sweep(100)
        self.assertEqual(store.get("100.babc.run"), b"1")
        store.sweep(10**10)
        self.assertEqual(os.listdir(self.directory), ["2026.txt"])

    async def reserve_with(self, *listings, payments=1):
        """Reserves a key's payments at a node that gives these sessions in turn. Returns codes and readings."""
        params = {**VECTOR["network"]["params"], "prompt_sessions": 1}
        link = Link(Client(self.client.node, parse_network(json.dumps({**VECTOR["network"], "params": params}))), 1)
        entries = [{"mint": MINT.mint, "spendable": "10"}]
        answers = [{"entries": entries, "sessions": sessions} for sessions in (*listings, *[[]] * 6 * payments)]
        funds, pause = Funds(link, {"pay"}), asyncio.sleep
        holds = [Hold({**signed_payment(), "signer": PAYEE}) for _ in range(payments)]
        hurried = mock.patch("asyncio.sleep", lambda _: pause(0))
        with mock.patch.object(link, "ask", side_effect=answers) as ask, hurried:
            ends = await asyncio.gather(*(funds.reserve(hold, 0) for hold in holds), return_exceptions=True)
        return {end and end.code for end in ends}, ask.call_count

    async def test_a_lacking_session_is_waited_for_by_eight_payments_and_a_revoked_one_is_refused(self):
        limits = {"max_volume": "10", "used": "0", "expires": 2**40, "actions": ["pay"]}
        session = {"key": PAYEE, "mint": MINT.mint, **limits}
        self.assertEqual(await self.reserve_with([], [], [session]), ({None}, 3))
        for revoke in ("confirmed", "pending"):
            self.assertEqual(await self.reserve_with([{**session, "revoke": revoke}]), ({"unknown_session"}, 1))
        self.assertEqual(await self.reserve_with(payments=20), ({"unknown_session"}, 20 + 8 * 5))

    def test_prices(self):
        scheme, want = self.seller(dollar=MINT.symbol).scheme, (MINT.mint, str(10**MINT.decimals // 2))
        for price in (f"0.5 {MINT.symbol}", "$0.5", 0.5, {"asset": MINT.symbol, "amount": want[1]}):
            got = scheme.parse_price(price, "")
            self.assertEqual((got.asset, got.amount), want, price)
        with self.assertRaisesRegex(ValueError, "with its mint"):
            self.seller().scheme.parse_price("$1", "")

    def test_a_server_starts_only_with_the_sellers_middleware(self):
        seller = self.seller()
        server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
        with self.assertRaisesRegex(FacilitatorCapabilityError, r"call seller\.protect"):
            server.initialize()
        seller.protect(FastAPI(), {}, server)
        server.initialize()

    async def test_a_websocket_does_not_reach_a_priced_handler(self):
        seller = self.seller()
        server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
        option = PaymentOption(scheme="exact", network=seller.network, pay_to=PAYEE, price=f"1 {MINT.symbol}")
        app = FastAPI()
        keys = ("GET /feed/{name}", "GET /paid/b", "/paid/*", "GET /page")
        seller.protect(app, dict.fromkeys(keys, RouteConfig(accepts=option)), server)
        app.get("/page")(lambda: "sold")
        app.get("/paid/b")(lambda: "sold")

        async def accept(socket):
            await socket.accept()

        app.router.add_websocket_route("/{rest:path}", accept)
        for path, want in {"/feed/a": "close", "/paid/b": "close", "/page": "accept", "/free": "accept"}.items():
            send = mock.AsyncMock()
            scope = {"type": "websocket", "path": path, "headers": [], "query_string": b""}
            await app(scope, mock.AsyncMock(return_value={"type": "websocket.connect"}), send)
            self.assertEqual(send.call_args.args[0]["type"], f"websocket.{want}", path)

    async def test_a_payer_signs_only_for_its_transport_and_a_whole_offer(self):
        payer = Payer(self.client, KEY, self.directory, dollars=[MINT.symbol])
        offer = {"scheme": "exact", "network": payer.network, "asset": MINT.mint, "amount": "1", "payTo": PAYEE}
        offer |= {"maxTimeoutSeconds": 60, "extra": {}}
        headers = {"payment-required": encode_header({"x402Version": 2, "accepts": [offer]})}
        shop = httpx.MockTransport(lambda request: httpx.Response(402, headers=headers, json={}))

        for inner, want in ((shop, "transport_missing"), (payer.transport(shop), "invalid_offer")):
            transport = x402AsyncTransport(x402Client().register(payer.network, payer.scheme), inner)
            with self.assertRaises(PaymentError) as caught:
                await httpx.AsyncClient(transport=transport).get("http://127.0.0.1:1")
            self.assertEqual(caught.exception.code, want)

    async def test_a_payer_does_not_sign_for_a_header_that_a_caller_brings(self):
        payer = Payer(self.client, KEY, self.directory)
        offer = {"network": payer.network, "asset": MINT.mint, "amount": "1", "payTo": PAYEE, "extra": {"realm": REALM}}
        header = encode_header({"accepted": offer | {"maxTimeoutSeconds": 60}, "payload": {"secret": SECRET}})
        echo = httpx.MockTransport(lambda request: httpx.Response(402, text=request.headers["payment-signature"]))
        client = httpx.AsyncClient(transport=payer.transport(echo), headers={"payment-signature": header})
        self.assertEqual([(await client.get("http://127.0.0.1:1")).text for _ in range(2)], [header, header])

    async def test_resume_does_not_report_an_unknown_outcome_as_not_charged(self):
        signed = signed_payment()
        call = Call(intent.intent_id(FILE.network, signed), signed, "", "GET", "", "")
        Store(self.directory).add(call.record("call"), json.dumps(asdict(call)).encode())
        payer = Payer(self.client, KEY, self.directory, poll_interval=0.01)
        payer._link.proof_wait = 0.2
        self.enterContext(mock.patch("time.time", return_value=signed["created"]))

        self.enterContext(mock.patch.object(self.client, "_ask", side_effect=OSError("down")))
        with self.assertRaisesRegex(PaymentError, "settlement_pending"):
            await payer.resume()

        # A cancel that the node refuses does not keep the payer from starting.
        payer._link.status = mock.AsyncMock(return_value=Status(call.id, "unknown"))
        payer._link.submit = mock.AsyncMock(side_effect=PaymentError("session_expired", "the session has ended"))
        with self.assertLogs("paradox.x402", "WARNING"):
            self.assertEqual((await payer.resume(), os.listdir(self.directory)), ([], [call.record("call")]))

    async def test_resume_signs_no_cancel_for_an_edited_record(self):
        edited = {**signed_payment(), "nonce": 7}
        call = Call(intent.intent_id(FILE.network, edited), edited, "", "GET", "", "")
        Store(self.directory).add(call.record("call"), json.dumps(asdict(call)).encode())
        with self.assertLogs("paradox.x402", "WARNING"):
            self.assertEqual(await Payer(self.client, KEY, self.directory).resume(), [])

    async def test_a_void_is_reported_once_also_after_the_node_has_shown_the_old_confirmation(self):
        confirmed = Status("sale", "pending", confirmed=Slice(7, 0, 0, 0, 0, b""))
        view = {"chain": {"height": 7}, "window": {"generation": 1}}
        status = mock.AsyncMock(side_effect=[confirmed, Status("sale", "pending")])
        reported = []
        watch = VoidWatch(SimpleNamespace(ask=mock.AsyncMock(return_value=view), status=status), reported.append)
        watch.add(Payment("sale", signed_payment()), confirmed)

        counts = []
        for _ in range(3):
            await watch.check()
            counts.append(len(reported))
        self.assertEqual((counts, reported[0].height), ([0, 1, 1], 7))
