"""Connects the payer's rules to upstream's client for httpx."""

import asyncio
import contextlib
import os
import secrets
from collections.abc import Iterable
from contextvars import ContextVar
from typing import Any

import httpx
from x402.schemas import PaymentRequirements

from ..client import Client
from ..signature import Keypair
from ._calls import Calls
from ._delivery import Delivery, Records, close_left, copy_of, public_url
from ._link import Link
from ._payees import show_payees, with_all_payees, with_main_payee
from ._purchases import REFERENCE_HEADER, Purchase, Purchases, check_reference
from ._references import Reference, References
from ._store import Store
from ._toolcalls import WITHOUT_TRANSPORT, ToolClient, Tools, ToolTransport, is_tool_call
from ._unanswered import Unanswered, UnansweredCall
from ._wire import PaymentError, as_object, decode_header, network_name, request_digest

# The offers that upstream has approved in a task, by secret. The transport sets it when it meets a 402.
_Approved = ContextVar[dict[str, dict[str, Any]] | None]

# The extension in which a request with a reference has its digest. httpx hands it on to the redirects that it follows.
_DIGEST = "paradox.digest"


class _Scheme:
    """Upstream calls a scheme where it cannot wait. So it only notes the offer, and the transport signs."""

    def __init__(self, scheme: str, assets: list[dict[str, Any]], approved: _Approved) -> None:
        self.scheme, self._assets, self._approved = scheme, assets, approved

    def find_default_asset(self, asset: str, network: str) -> dict[str, Any] | None:
        return next((a for a in self._assets if a["asset"] == asset), None)

    def create_payment_payload(self, requirements: PaymentRequirements) -> dict[str, Any]:
        if (approved := self._approved.get()) is None:
            raise PaymentError("transport_missing", WITHOUT_TRANSPORT)

        shown = requirements.model_dump(by_alias=True, exclude_none=True)
        if shown != with_all_payees(shown):
            raise PaymentError("invalid_offer", "the offer has payees that upstream's policies have not seen in payTo")

        secret = secrets.token_urlsafe(32)
        approved[secret] = with_main_payee(shown)
        return {"secret": secret}


class Payer:
    """The plug-ins of a payer: register `scheme` and `upto` for `network`, and send with `transport()`.

    A request with the header `Paradox-Reference` is charged at most once, however often it is sent. Use one event loop.
    """

    def __init__(
        self, client: Client, key: Keypair, store: str | os.PathLike[str], *,
        wallet: str | None = None, dollars: Iterable[str] = (), poll_interval: float = 0.5,
    ) -> None:
        """Takes a directory for its payments. Processes can share it and a key if all their calls have references.

        `wallet` is the payer where the key is a session's. `dollars` are the mints that upstream's spend controls
        count as dollars. `poll_interval` is in seconds.
        """
        records, wallet = Store(store), wallet or key.address
        self._link = Link(client, poll_interval)
        self._calls = Calls(self._link, key, wallet, records)
        self._unanswered = Unanswered(self._link, self._calls, records)
        self._purchases = Purchases(records, client.network, wallet)
        self._references = References(self._link, self._calls, self._purchases)
        self._approved: _Approved = ContextVar("approved", default=None)

        mints = [client.network.mint(name) for name in dollars]
        assets = [{"asset": m.mint, "decimals": m.decimals, "symbol": m.symbol} for m in mints]
        self.network = network_name(client.network)
        self.scheme = _Scheme("exact", assets, self._approved)
        self.upto = _Scheme("upto", assets, self._approved)

    def transport(self, inner: httpx.AsyncBaseTransport | None = None) -> httpx.AsyncBaseTransport:
        """Returns the transport to pass to `x402AsyncTransport`. `inner` sends the requests."""
        return _Transport(self, inner or httpx.AsyncHTTPTransport())

    def tools(self, name: str, client: ToolClient, paying: httpx.AsyncClient) -> Tools:
        """Returns a `call_tool` that pays for the tools of an MCP client through `paying`, which has `transport()`.

        `name` tells this server from others, and must be the same after a restart.
        """
        return Tools(name, client, paying)

    async def resume(self) -> list[str]:
        """Cancels the payments that earlier runs left open, and returns the ids of those that were charged.

        A call with a reference is left to its repeat until a minute after its payment has expired.
        It raises `settlement_pending` if the node does not show what became of one. It can then be called again.
        """
        closing = []
        for records in (self._references, self._unanswered):
            closing += [self._calls.spawn(close_left(self._link, records, call)) for call in await records.left()]
        return [charge.id for charge in await asyncio.gather(*closing) if charge]

    def unanswered(self) -> list[UnansweredCall]:
        """Returns the paid calls without a reference that have no answer. The same request gets it for free."""
        return self._unanswered.listed()

    async def purchase(self, reference: str) -> Purchase | None:
        """Returns what the store has of a reference. It asks no node."""
        attempt = await self._link.run(self._purchases.latest, check_reference(reference))
        return attempt.purchase() if attempt else None

    async def purchases(self) -> list[Purchase]:
        """Returns what the store has of all references of the wallet, the oldest first."""
        return [attempt.purchase() for attempt in await self._link.run(self._purchases.all)]

    async def forget(self, reference: str) -> None:
        """Deletes a purchase, so that its reference can pay again. Forget only what no caller will repeat.

        It raises `settlement_pending` while the purchase is open and its payment can still settle.
        """
        await self._link.run(self._references.forget_purchase, check_reference(reference))

    async def _handle(self, inner: httpx.AsyncBaseTransport, request: httpx.Request) -> httpx.Response:
        await request.aread()
        request, reference = _without_reference(request)
        records: Records = self._references if reference else self._unanswered
        delivery = Delivery(self._link, self._calls, records, inner, request)

        payment = decode_header(request.headers.get("payment-signature"))
        secret = str(as_object(payment.get("payload")).get("secret"))
        if offer := (self._approved.get() or {}).pop(secret, None):
            return await self._buy(delivery, reference, payment | {"accepted": offer})
        if answer := await self._repeat(delivery, reference):
            return answer

        response = await inner.handle_async_request(request)
        self._approved.set({} if response.status_code == 402 else None)
        return response

    async def _buy(self, delivery: Delivery, reference: Reference | None, payment: dict[str, Any]) -> httpx.Response:
        """Signs and sends a payment. It returns the answer, or the response for which nothing is charged."""
        if reference:
            reply = await self._references.buy(delivery, reference, payment)
        else:
            hold = await self._calls.reserve(payment)
            reply = await delivery.complete(await delivery.open(self._unanswered.open(hold, payment, delivery.request)))

        if isinstance(reply, Exception):
            raise reply
        return reply

    async def _repeat(self, delivery: Delivery, reference: Reference | None) -> httpx.Response | None:
        """Returns the answer of an earlier call that a request repeats."""
        if reference:
            if any(name in delivery.request.headers for name in ("payment-signature", "x-payment")):
                raise PaymentError("invalid_reference", "only a payment that this payer signs can have a reference")
            return await self._references.join(delivery, reference)

        if owed := self._unanswered.take(delivery.request):
            with contextlib.suppress(PaymentError):  # If the seller has lost the answer, this is a new call.
                return await delivery.insist(*owed)
        return None


class _Transport(httpx.AsyncBaseTransport):
    def __init__(self, payer: Payer, inner: httpx.AsyncBaseTransport) -> None:
        self._payer, self._inner = payer, inner

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        response = await self._payer._handle(ToolTransport() if is_tool_call(request) else self._inner, request)
        show_payees(self._payer.network, response)
        return response

    async def aclose(self) -> None:
        if tasks := self._payer._calls.tasks:
            await asyncio.wait(tasks, timeout=self._payer._link.proof_wait)
        await self._inner.aclose()


def _without_reference(request: httpx.Request) -> tuple[httpx.Request, Reference | None]:
    """Returns a request as the seller may see it, and its reference."""
    if (name := request.headers.get(REFERENCE_HEADER)) is None:
        return request, None

    if _DIGEST not in request.extensions:
        digest = request_digest(request.method, public_url(request), request.content)
        request.extensions = {**request.extensions, _DIGEST: digest}
    bare = copy_of(request)
    del bare.headers[REFERENCE_HEADER]
    return bare, Reference(check_reference(name), request.extensions[_DIGEST])
