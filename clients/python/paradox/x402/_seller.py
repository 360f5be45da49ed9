"""Connects the seller's rules to upstream's resource server and its middleware for FastAPI."""

import asyncio
import json
import os
import secrets
import time
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

from starlette.applications import Starlette
from starlette.datastructures import Headers
from starlette.responses import Response
from starlette.types import ASGIApp, Message, Receive, Scope, Send
from starlette.websockets import WebSocketClose
from x402 import x402ResourceServer
from x402.http.middleware.fastapi import PaymentMiddlewareASGI
from x402.http.types import RoutesConfig
from x402.schemas import (
    PaymentPayload,
    PaymentRequirements,
    SettleResponse,
    SupportedKind,
    SupportedResponse,
    VerifyResponse,
)

from ..client import Client
from ._asgi import names_http_route, read_request, restore_repeated, run_whole, slash_redirect
from ._caching import privately
from ._funds import Hold
from ._link import Link, log
from ._offers import Offers
from ._prices import Prices
from ._sales import Answer, Sale, Sales
from ._store import SellerStore, Store
from ._voids import VoidSale, VoidWatch
from ._wire import (
    MAX_HEADER_BYTES,
    PaymentError,
    as_object,
    decode_header,
    encode_header,
    is_bytes,
    network_name,
    read_payment,
)

# How often a seller looks for voids, in poll intervals, and for old records, in seconds.
_WATCH_EVERY = 10
_SWEEP_EVERY = 60
# The refusals that are the seller's own trouble, which no other payment would help.
_OUTAGES = ("unexpected_error", "settlement_pending")
_SHARE_STORE = (
    "a payment is for another store than this process has; "
    "a seller's processes must share one store, and keep it over a restart"
)


@dataclass
class _Visit:
    """What is known of one request while it passes through upstream's middleware."""

    sale: Sale | None = None
    running: bool = False  # The payment has bought a run, whose answer must be kept.
    answer: Answer | None = None
    outage: bool = False
    headers: list[tuple[bytes, bytes]] = field(default_factory=list)  # as the handler has sent them


def _warn_of_void(sale: VoidSale) -> None:
    log.warning("the proof of %s, %d base units from %s, is void", sale.id, sale.amount, sale.payer)


def _refusal(error: Exception) -> PaymentError:
    """A fault of the store or of the node goes to the operator, not to the payer."""
    if isinstance(error, PaymentError):
        return error
    log.error("a sale has failed: %r", error)
    return PaymentError("unexpected_error", "the seller cannot use its store or its node")


def _refused(status: int, error: PaymentError, headers: dict[str, str] | None = None) -> Response:
    body = json.dumps({"error": error.code, "detail": error.detail})
    return Response(body, status, {"cache-control": "no-store", **(headers or {})}, "application/json")


class _Facilitator:
    """Decides on the sale that the seller's middleware has read."""

    def __init__(self, network: str, realm: str, sales: Sales) -> None:
        self._network, self._realm, self._sales = network, realm, sales
        self._warned = False
        self.visit: ContextVar[_Visit | None] = ContextVar("visit", default=None)

    def get_supported(self) -> SupportedResponse:
        return SupportedResponse(kinds=[SupportedKind(x402_version=2, scheme="exact", network=self._network)])

    async def verify(self, payload: PaymentPayload, requirements: PaymentRequirements) -> VerifyResponse:
        visit = self.visit.get() or _Visit()
        try:
            sale = self._sale(visit, payload, requirements)
            await self._sales.begin(sale, requirements)
        except Exception as error:
            refusal = _refusal(error)
            visit.outage = refusal.code in _OUTAGES
            reason = str(refusal) if refusal.code == "wrong_realm" else refusal.code  # Upstream drops the message.
            return VerifyResponse(is_valid=False, invalid_reason=reason, invalid_message=refusal.detail)
        visit.running = True
        return VerifyResponse(is_valid=True, payer=sale.intent["from"])

    async def settle(self, payload: PaymentPayload, requirements: PaymentRequirements) -> SettleResponse:
        visit = self.visit.get() or _Visit()
        try:
            sale = self._sale(visit, payload, requirements)
            if requirements.extra.get("paymentFlow") == "upfront":
                await self._sales.begin_paid(sale, requirements)
            elif visit.answer is None:
                raise RuntimeError("upstream settles a payment whose handler has not answered")
            else:
                await self._sales.keep(sale, visit.answer)
                await self._sales.collect(sale)
        except Exception as error:
            refusal = _refusal(error)
            visit.outage = refusal.code in _OUTAGES
            return self.outcome(visit.sale, refusal)
        visit.outage = False  # Upstream settles a second time after settlement_pending.
        return self.outcome(sale)

    def outcome(self, sale: Sale | None, refusal: PaymentError | None = None) -> SettleResponse:
        return SettleResponse(
            success=refusal is None, network=self._network,
            transaction=sale.id if sale else "", payer=sale.intent["from"] if sale else None,
            error_reason=refusal.code if refusal else None, error_message=refusal.detail if refusal else None,
        )

    def _sale(self, visit: _Visit, payload: PaymentPayload, offer: PaymentRequirements) -> Sale:
        if payload.accepted.extra.get("realm") != self._realm:
            if not self._warned:
                self._warned = True
                log.warning(_SHARE_STORE)
            raise PaymentError("wrong_realm", _SHARE_STORE)
        if (sale := visit.sale) is None:
            raise RuntimeError("a payment has not passed the middleware of Seller.protect")

        i = sale.intent
        terms = [("payee", i["to"], offer.pay_to), ("asset", i["mint"], offer.asset)]
        for name, got, want in [*terms, ("amount", str(i["amount"]), offer.amount)]:
            if got != want:
                raise PaymentError(f"wrong_{name}", f"the {name} is {got}, and the offer has {want}", sale.id)
        return sale


class Seller:
    """The plug-ins of a seller: `facilitator`, and `scheme` for `network`. `protect` adds them to an application."""

    def __init__(
        self, client: Client, pay_to: str, store: str | os.PathLike[str] | SellerStore, *,
        dollar: str | None = None, on_void: Callable[[VoidSale], None] = _warn_of_void, poll_interval: float = 0.5,
    ) -> None:
        """Takes the payee, whose entry it checks, and a directory or PostgresSellerStore that all processes share.

        `dollar` is the mint of prices such as "$0.01". `on_void` is called once for each sale of this process whose
        proof becomes void. `poll_interval` is in seconds.
        """
        self._link = Link(client, poll_interval)
        self._store: SellerStore = Store(store) if isinstance(store, str | os.PathLike) else store
        if not client.balances(pay_to):
            raise ValueError(
                f"{pay_to} has no entry in the vault, so it cannot be paid; run `paradox wallet open`. "
                "What is paid stays in the vault, so an exchange does not get it"
            )
        self._store.add("realm", secrets.token_urlsafe(16).encode())
        self._realm = (self._store.get("realm") or b"").decode("latin-1")
        if not is_bytes(self._realm, 16):
            realm = self._store.directory / "realm" if isinstance(self._store, Store) else "the store's realm"
            raise ValueError(f"{realm} is damaged; restore it, or delete it and all answers")

        self._watch = VoidWatch(self._link, on_void)
        self._sales = Sales(self._link, self._store, self._watch)
        self._upkeep: asyncio.Task[None] | None = None
        self.network = network_name(client.network)
        self.scheme = Offers(client.network, self._realm, dollar)
        self.facilitator = _Facilitator(self.network, self._realm, self._sales)

    def protect(self, app: Starlette, routes: RoutesConfig, server: x402ResourceServer, **options: Any) -> None:
        """Adds upstream's `PaymentMiddlewareASGI` with these arguments, and around it what makes it safe."""

        def middleware(handler: ASGIApp) -> ASGIApp:
            def upstream(some: RoutesConfig) -> ASGIApp:
                return PaymentMiddlewareASGI(lambda *call: self._handle(handler, *call), some, server, **options)

            # Upstream gets each route also as a price for all requests, so its own reading of the key does not matter.
            keyed = routes if isinstance(routes, dict) and "accepts" not in routes else {}
            prices = Prices(keyed)
            sockets = Prices(key for key in keyed if not names_http_route(app.router, key))
            paying = {None: upstream(routes)} | {key: upstream({key: cost, "*": cost}) for key, cost in keyed.items()}

            def choose(scope: Scope) -> ASGIApp:
                prices_all = bool(routes) and not keyed
                if scope["type"] == "websocket" and (prices_all or sockets.find(scope)):
                    return WebSocketClose(1008, "the route has a price, which a WebSocket cannot pay")
                return paying[prices.find(scope)]

            return lambda scope, *rest: self._admit(app, choose(scope), scope, *rest)

        self.scheme.protected = True
        app.add_middleware(middleware)

    async def _admit(self, app: Starlette, paying: ASGIApp, scope: Scope, receive: Receive, send: Send) -> None:
        """Answers a payment that is malformed, misdirected or has bought its answer. All else goes to upstream."""
        if self._upkeep is None or self._upkeep.done():
            self._upkeep = asyncio.create_task(self._keep_up())
        header = Headers(scope=scope).get("payment-signature") if scope["type"] == "http" else None
        if header is None:
            return await paying(scope, receive, send)

        send = privately(send)
        visit = _Visit()
        try:
            visit.sale, receive = await self._read(header, scope, receive)
        except PaymentError as error:
            return await _refused(400, error)(scope, receive, send)
        if visit.sale and (response := await self._repeat(visit.sale) or slash_redirect(app.router, scope)):
            return await response(scope, receive, send)

        async def correct(message: Message) -> None:
            message = restore_repeated(message, visit.headers)
            await send({**message, "status": 503} if visit.outage and message.get("status") == 402 else message)

        token = self.facilitator.visit.set(visit)
        try:
            await paying(scope, receive, correct)
        finally:
            self.facilitator.visit.reset(token)
            if visit.sale:
                self._sales.funds.release(visit.sale.hold)

    async def _handle(self, handler: ASGIApp, scope: Scope, receive: Receive, send: Send) -> None:
        visit = self.facilitator.visit.get()
        if visit is None:
            return await handler(scope, receive, send)

        async def note(message: Message) -> None:
            visit.headers.extend((name, value) for name, value in message.get("headers", ()))
            await send(message)

        if not visit.running:
            return await handler(scope, receive, note)
        await run_whole(handler, scope, receive, note, lambda answer: setattr(visit, "answer", answer))

    async def _read(self, header: str, scope: Scope, receive: Receive) -> tuple[Sale | None, Receive]:
        """Returns no sale for a payment to another network or store."""
        payload = decode_header(header) if len(header) <= MAX_HEADER_BYTES else {}
        accepted = as_object(payload.get("accepted"))
        if payload.get("x402Version") != 2 or not isinstance(accepted.get("network"), str):
            form = f"a JSON object in base64 of at most {MAX_HEADER_BYTES} bytes, with x402Version 2 and accepted"
            raise PaymentError("invalid_payload", f"PAYMENT-SIGNATURE must be {form}")
        if (accepted["network"], as_object(accepted.get("extra")).get("realm")) != (self.network, self._realm):
            return None, receive

        payment = read_payment(self._link.network, self._realm, payload.get("payload"))
        request, receive = await read_request(scope, receive)
        return Sale(payment.id, payment.intent, request, Hold(payment.intent, payment.id)), receive

    async def _repeat(self, sale: Sale) -> Response | None:
        def told(refusal: PaymentError | None = None) -> dict[str, str]:
            outcome = self.facilitator.outcome(sale, refusal).model_dump(by_alias=True, exclude_none=True)
            return {"payment-response": encode_header(outcome)}

        try:
            if (answer := await self._sales.kept(sale)) is None:
                return None
            await self._sales.collect(sale)
        except Exception as error:
            refusal = _refusal(error)
            return _refused(503 if refusal.code in _OUTAGES else 402, refusal, told(refusal))
        return Response(answer.body, answer.status, answer.headers | told())

    async def _keep_up(self) -> None:
        swept = 0.0
        while True:
            try:
                if time.time() - swept > _SWEEP_EVERY:
                    swept = time.time()
                    await self._link.run(self._store.sweep, swept)
                await self._watch.check()
            except Exception as error:  # The next turn tries again.
                log.warning("looking for voids and old records has failed: %r", error)
            await asyncio.sleep(_WATCH_EVERY * self._link.poll_interval)
