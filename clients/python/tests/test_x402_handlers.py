"""Paid handlers that set their own caching, or fail late. The seller's node is left out, and every payment is good."""

import asyncio
import itertools
import json
import tempfile
import unittest
from collections.abc import AsyncIterator
from unittest import mock

import httpx
from fastapi import FastAPI
from paradox import Client, intent
from paradox.x402 import Seller
from paradox.x402._store import Store
from paradox.x402._wire import decode_header, encode_header
from starlette.background import BackgroundTask
from starlette.responses import Response, StreamingResponse
from starlette.types import ASGIApp, Receive, Scope, Send
from test_x402 import FILE, MINT, PAYEE, REALM, SECRET, signed_payment
from x402 import x402ResourceServer
from x402.http.types import PaymentOption, RouteConfig


class Handlers(unittest.IsolatedAsyncioTestCase):
    async def buy(self, handler: ASGIApp, *, leaves: bool = False, seconds: int = 300) -> list[httpx.Response]:
        """Returns the answers to a paid request and to its repeat. A payer that `leaves` does so after its request."""
        store = Store(self.enterContext(tempfile.TemporaryDirectory()))
        store.add("realm", REALM.encode())
        with mock.patch.object(Client, "balances", return_value={MINT.symbol: None}):
            seller = Seller(Client("http://node.test", FILE), PAYEE, store)
        self.enterContext(mock.patch("time.time", return_value=signed_payment()["created"]))
        self.enterContext(mock.patch.object(seller._sales, "begin"))
        self.charge = self.enterContext(mock.patch.object(seller._sales, "collect", return_value=None))

        app, price = FastAPI(), {"asset": MINT.symbol, "amount": "1"}
        option = PaymentOption(scheme="exact", network=seller.network, pay_to=PAYEE, price=price)
        option.max_timeout_seconds = seconds
        server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
        seller.protect(app, {"GET /report": RouteConfig(accepts=option)}, server)
        app.mount("", handler)

        async def left(scope: Scope, receive: Receive, send: Send) -> None:
            messages = itertools.chain([{"type": "http.request"}], itertools.repeat({"type": "http.disconnect"}))
            await app(scope, mock.AsyncMock(side_effect=messages), send)

        transport = httpx.ASGITransport(left if leaves else app, False)
        client = httpx.AsyncClient(transport=transport, base_url="http://shop.test")
        (offer,) = decode_header((await client.get("/report")).headers["payment-required"])["accepts"]
        payload = {"intent": json.loads(intent.to_json(FILE.network, signed_payment())), "secret": SECRET}
        client.headers["payment-signature"] = encode_header({"x402Version": 2, "accepted": offer, "payload": payload})
        return [await client.get("/report") for _ in range(2)]

    async def test_no_shared_cache_may_keep_a_paid_answer(self) -> None:
        shared = {"cdn-cache-control": "max-age=9", "surrogate-control": "max-age=9", "x-accel-expires": "9"}
        control = {"cache-control": 'Public, max-age=60, s-maxage=600, private="a, b"'}
        for got in await self.buy(Response("report", headers=shared | control)):
            self.assertEqual((got.text, got.headers.get_list("cache-control")), ("report", ["max-age=60, private"]))
            self.assertEqual(shared.keys() & got.headers.keys(), set())

    async def test_a_failure_after_the_answer_leaves_it_whole(self) -> None:
        for got in await self.buy(Response("report", background=BackgroundTask(int, "bookkeeping"))):
            self.assertEqual((got.status_code, got.text), (200, "report"))

    async def test_half_an_answer_and_an_error_page_are_not_sold(self) -> None:
        async def handler(scope: Scope, receive: Receive, send: Send) -> None:
            await send({"type": "http.response.start", "status": 200})
            await send({"type": "http.response.body", "body": b"rep", "more_body": True})
            await Response("sorry")(scope, receive, send)

        got, _ = await self.buy(handler)
        self.assertEqual((got.status_code, self.charge.call_count), (500, 0))

    async def test_a_stream_outlives_its_payer_and_is_kept_whole(self) -> None:
        async def parts() -> AsyncIterator[str]:
            for part in "report" * 20:
                await asyncio.sleep(0)
                yield part

        _, again = await self.buy(StreamingResponse(parts()), leaves=True)
        self.assertEqual((again.status_code, again.text), (200, "report" * 20))

    async def test_an_endless_stream_without_a_payer_ends_with_the_offers_time(self) -> None:
        async def parts() -> AsyncIterator[str]:
            yield "rep"
            await asyncio.Event().wait()

        got, _ = await self.buy(lambda *call: StreamingResponse(parts())(*call), leaves=True, seconds=1)
        self.assertEqual((got.status_code, self.charge.call_count), (500, 0))
