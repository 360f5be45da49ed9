"""A seller and a payer in the test's own process, on a real network that all tests of a process share."""

import asyncio
import atexit
import functools
import json
import os
import socket
import tempfile
import time
import unittest
from collections.abc import Awaitable, Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import httpx
import test_live
import uvicorn
from fastapi import FastAPI, Request, Response
from paradox import Client, Keypair, Outbox, intent
from paradox.x402 import Payer, PaymentError, Sale, Seller
from paradox.x402._wire import decode_header, encode_header
from x402 import x402Client, x402ResourceServer
from x402.http.clients.httpx import x402AsyncTransport
from x402.http.middleware.fastapi import set_settlement_overrides
from x402.http.types import PaymentOption, RouteConfig

CEILING, PRICE = 10_000, 1_000  # in base units, of /upto and of /exact
POLL = 0.02

Pass = Callable[..., Awaitable[httpx.Response]]
Relay = Callable[[Pass, dict[str, Any]], Awaitable[httpx.Response]]


@functools.cache
def shared_network(flags: tuple[str, ...]) -> SimpleNamespace:
    """Starts the network with a payer's and a seller's wallet. MEMBERS sets its size."""
    live = test_live.OnANetwork()
    live.flags = ("--members", os.environ.get("MEMBERS", "1"), "--observers", "0", *flags)
    atexit.register(live.doCleanups)
    live.setUp()
    return SimpleNamespace(live=live, key=live.wallet("payer", 10), pay_to=live.wallet("shop", 1).address)


def outcome_of(response: httpx.Response) -> dict[str, Any]:
    return decode_header(response.headers.get("payment-response"))


def with_outcome(response: httpx.Response, **changes: object) -> httpx.Response:
    response.headers["payment-response"] = encode_header(outcome_of(response) | changes)
    return response


def is_bill(response: httpx.Response) -> bool:
    return outcome_of(response).get("errorReason") == "payment_due"


class Killed(BaseException):
    """Ends a call as the death of its process would, without a cancel."""


class Market(unittest.IsolatedAsyncioTestCase):
    """A test can replace `relay`, which gets each paid request, and `work`, which each run awaits."""

    flags: tuple[str, ...] = ("--window", "1s")

    def run(self, result: Any = None) -> Any:
        self.network = shared_network(self.flags)
        return super().run(result)

    async def asyncSetUp(self) -> None:
        loop = asyncio.get_running_loop()
        loop.set_debug(False)  # It reports each blocking step of a test.
        loop.slow_callback_duration = 60
        self.client, self.key = self.network.live.client, self.network.key
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.runs = 0
        self.books: list[Sale] = []
        self.payments: list[dict[str, Any]] = []
        self.relay: Relay = lambda send, payment: send()
        self.work: Callable[[], Awaitable[object]] = lambda: asyncio.sleep(0)
        self.open_shop()
        self.payer, self.paying = self.open_payer()

    def seller_store(self) -> Any:
        return self.directory / "sales"

    def open_shop(self, **options: Any) -> None:
        """Starts the seller, or replaces it by another with the same store."""
        options = {"dollar": "TUSD", "poll_interval": POLL, "on_sale": self.books.append} | options
        seller = self.seller = Seller(self.client, self.network.pay_to, self.seller_store(), **options)
        server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)

        def route(scheme: str, amount: int) -> RouteConfig:
            price = {"asset": "TUSD", "amount": str(amount)}
            return RouteConfig(accepts=PaymentOption(scheme, self.network.pay_to, price, seller.network))

        self.app = FastAPI()
        routes = {"/upto": route("upto", CEILING), "/exact": route("exact", PRICE)}
        seller.protect(self.app, routes, server.register(seller.network, seller.upto))

        @self.app.post("/moved")
        def moved() -> Response:
            return Response(None, 307, {"location": "/exact"})

        @self.app.post("/{name}")
        async def answer(request: Request, price: str | None = None) -> Response:
            self.assertNotIn("paradox-reference", request.headers)
            response = Response(await self.goods(), 500 if price == "fail" else 200)
            if price is not None:
                set_settlement_overrides(response, {"amount": price})
            return response

    async def goods(self) -> str:
        self.runs += 1
        goods = f"goods {self.runs}"
        await self.work()
        return goods

    def open_payer(self, key: Keypair | None = None) -> tuple[Payer, httpx.AsyncClient]:
        """Returns a payer that shares only its directory with the others, as another process would."""
        client = Client(self.client.node, self.client.file, outbox=Outbox(":memory:"))
        options = {"wallet": self.key.address, "dollars": ["TUSD"], "poll_interval": POLL}
        payer = Payer(client, key or self.key, self.directory / "payments", **options)
        schemes = x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto)
        transport = x402AsyncTransport(schemes, payer.transport(httpx.MockTransport(self._pass)))
        return payer, httpx.AsyncClient(transport=transport, base_url="http://shop.test")

    async def _pass(self, request: httpx.Request) -> httpx.Response:
        payment = decode_header(request.headers.get("payment-signature"))

        async def send(content: bytes = request.content, url: object = request.url) -> httpx.Response:
            headers = dict(request.headers) | ({"payment-signature": encode_header(payment)} if payment else {})
            copy = httpx.Request(request.method, str(url), headers=headers, content=content)
            got = await httpx.ASGITransport(self.app).handle_async_request(copy)
            return httpx.Response(got.status_code, headers=got.headers, content=await got.aread())

        if not payment:
            return await send()
        self.payments.append(decode_header(request.headers["payment-signature"]))
        return await self.relay(send, payment)

    async def buy(self, price: object = 1234, path: str = "/upto", reference: str = "", paying: Any = None) -> Any:
        """Returns the response, or the PaymentError."""
        headers = {"Paradox-Reference": reference} if reference else {}
        params = {"price": price} if path == "/upto" and price is not None else {}
        try:
            return await (paying or self.paying).post(path, params=params, headers=headers, follow_redirects=True)
        except PaymentError as error:
            return error

    async def serve(self, app: Any) -> str:
        """Serves an application on a socket until the test ends, and returns its URL."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server = uvicorn.Server(uvicorn.Config(app, log_level="critical"))
        self.addAsyncCleanup(asyncio.wait, [asyncio.create_task(server.serve([listener]))])
        self.addCleanup(setattr, server, "should_exit", True)
        return f"http://127.0.0.1:{listener.getsockname()[1]}"

    def intent_of(self, payment: dict[str, Any]) -> intent.Intent:
        return intent.from_json(self.client.network, json.dumps(payment["payload"]["intent"]))

    def submit(self, signed: intent.Intent) -> dict[str, Any]:
        """Submits an intent as anyone who has seen it can, and returns the node's result."""
        body = f'{{"intents":[{intent.to_json(self.client.network, signed)}]}}'.encode()
        return self.client._ask("/api/intents?wait=confirmed", body)["results"][0]

    def finals(self) -> set[str]:
        return {p["payload"]["final"] for p in self.payments if "final" in p["payload"]}

    def funds(self) -> int:
        return self.client.balances(self.key.address)["TUSD"].confirmed

    def check_charge(self, before: int, *prices: int) -> None:
        """Checks that the wallet has paid these prices with their fees, and that no payment that left still can."""
        want, end = sum(price + self.client.network.fee(price) for price in prices), time.monotonic() + 10
        while (got := before - self.funds()) < want and time.monotonic() < end:
            time.sleep(POLL)  # The node shows a confirmation a moment before the funds.
        self.assertEqual(got, want, "base units are charged")

        for signed in map(self.intent_of, self.payments):
            nonces = self.client._nonces(signed["from"], signed.get("signer", signed["from"]))
            self.assertFalse(nonces.is_free(signed["nonce"]), "the seller can still submit a payment")
