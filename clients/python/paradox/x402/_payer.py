"""Pays through upstream's client for httpx, and gets the answer that a payment has bought."""

import asyncio
import contextlib
import json
import os
import re
import secrets
import time
from collections.abc import Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

import httpx
from x402.schemas import PaymentRequirements

from ..client import Client
from ..signature import Keypair
from ._calls import LONGEST_TIMEOUT, Call, Calls, timeout_of
from ._link import MARGIN, Link, log
from ._store import Store
from ._wire import MAX_ANSWER_BYTES, PaymentError, as_object, decode_header, digest, network_name

Reply = httpx.Response | Exception

# The pauses before a paid request is sent again, in poll intervals. The last one is repeated.
_PAUSES = (0, 2, 4, 8)
# How often a seller may say that it has no answer, and its reasons. Behind a load balancer, another process may.
_MOST_DENIALS = 3
_DENIAL = re.compile("duplicate_payment|wrong_realm|No matching payment requirements")
_WITHOUT_TRANSPORT = (
    "without the payer's transport, a lost answer would be charged and no payment cancelled; "
    "use httpx.AsyncClient(transport=x402AsyncTransport(client, payer.transport()))"
)


@dataclass(frozen=True)
class UnansweredCall:
    """A call that is paid and has no answer. The seller deletes the answer at `until`, in unix seconds."""

    id: str
    method: str
    url: str
    until: int


class _Scheme:
    """Upstream calls a scheme where it cannot wait. So it only notes the offer, and the transport signs."""

    scheme = "exact"

    def __init__(self, assets: list[dict[str, Any]]) -> None:
        self._assets = assets
        # The offers that upstream has approved in this task, by secret. The transport sets it when it meets a 402.
        self.approved: ContextVar[dict[str, dict[str, Any]] | None] = ContextVar("approved", default=None)

    def find_default_asset(self, asset: str, network: str) -> dict[str, Any] | None:
        return next((a for a in self._assets if a["asset"] == asset), None)

    def create_payment_payload(self, requirements: PaymentRequirements) -> dict[str, Any]:
        if (approved := self.approved.get()) is None:
            raise PaymentError("transport_missing", _WITHOUT_TRANSPORT)
        secret = secrets.token_urlsafe(32)
        approved[secret] = requirements.model_dump(by_alias=True, exclude_none=True)
        return {"secret": secret}


class Payer:
    """The plug-ins of a payer: register `scheme` for `network`, and send with `transport()`. Use one event loop."""

    def __init__(
        self, client: Client, key: Keypair, store: str | os.PathLike[str], *,
        wallet: str | None = None, dollars: Iterable[str] = (), poll_interval: float = 0.5,
    ) -> None:
        """Takes a directory for its open payments. Each process needs its own key.

        `wallet` is the payer where the key is a session's. `dollars` are the mints that upstream's spend controls
        count as dollars. `poll_interval` is in seconds.
        """
        self._link = Link(client, poll_interval)
        self._calls = Calls(self._link, key, wallet or key.address, Store(store))
        self._owed: dict[str, Call] = {}  # the calls that are paid, and that nobody is asking for
        mints = [client.network.mint(name) for name in dollars]
        self.network = network_name(client.network)
        self.scheme = _Scheme([{"asset": m.mint, "decimals": m.decimals, "symbol": m.symbol} for m in mints])

    def transport(self, inner: httpx.AsyncBaseTransport | None = None) -> httpx.AsyncBaseTransport:
        """Returns the transport to pass to `x402AsyncTransport`. `inner` sends the requests."""
        return _Transport(self, inner or httpx.AsyncHTTPTransport())

    async def resume(self) -> list[str]:
        """Cancels the payments that earlier runs left open, and returns the ids of those that were charged.

        It raises `settlement_pending` if the node does not show what became of one. It can then be called again.
        """
        calls = await self._calls.left()
        paid = await asyncio.gather(*(self._calls.spawn(self._close_left(call)) for call in calls))
        return [call.id for call, charged in zip(calls, paid, strict=True) if charged]

    def unanswered(self) -> list[UnansweredCall]:
        """Returns the calls that are paid and have no answer. The same request gets it without a payment."""
        for call in [c for c in self._owed.values() if c.until < time.time()]:
            self._calls.forget(self._owed.pop(call.id))
        return [UnansweredCall(c.id, c.method, c.url, c.until) for c in self._owed.values()]

    async def _handle(self, inner: httpx.AsyncBaseTransport, request: httpx.Request) -> httpx.Response:
        payment = decode_header(request.headers.get("payment-signature"))
        secret = str(as_object(payment.get("payload")).get("secret"))
        if offer := (self.scheme.approved.get() or {}).pop(secret, None):
            return await self._buy(inner, request, payment | {"accepted": offer})

        await request.aread()
        if self.unanswered():
            same = _digest_of(request)
            if call := next((c for c in self._owed.values() if c.digest == same), None):
                with contextlib.suppress(PaymentError):  # If the seller has lost the answer, this is a new call.
                    return await self._insist(inner, request, call)

        response = await inner.handle_async_request(request)
        self.scheme.approved.set({} if response.status_code == 402 else None)
        return response

    async def _buy(
        self, inner: httpx.AsyncBaseTransport, request: httpx.Request, payment: dict[str, Any]
    ) -> httpx.Response:
        """Signs and sends a payment. It returns the answer, or the reply for which nothing is charged."""
        calls, offer = self._calls, payment["accepted"]
        named = (request.method, str(request.url.copy_with(userinfo=b"")), _digest_of(request))
        hold = await calls.reserve(offer, payment["payload"]["secret"])
        opening = calls.spawn(calls.open(hold, payment, named))
        try:
            call = await asyncio.shield(opening)
            reply = await self._send(inner, request, call, timeout_of(offer))
            if isinstance(reply, httpx.Response) and _is_answer(reply):
                with contextlib.suppress(PaymentError):  # The record stays for resume.
                    await calls.close(call, self._link.proof_wait, expected=True)
                    calls.forget(call)
                return reply
            paid = await calls.close(call, self._patience(call))
        except asyncio.CancelledError:
            await asyncio.wait([calls.spawn(self._abandon(opening))], timeout=self._link.proof_wait)
            raise

        if paid:
            return await self._insist(inner, request, call)
        if isinstance(reply, Exception):
            raise reply
        return reply

    async def _abandon(self, opening: asyncio.Task[Call]) -> None:
        """Closes the call of a caller that is cancelled."""
        try:
            await self._close_left(await opening)
        except Exception as error:  # Nobody is left to catch it, and the record stays for resume.
            log.warning("a payment is left open: %s", error)

    async def _close_left(self, call: Call) -> bool:
        """Closes a call that nobody waits for, and reports whether it is paid, and so is owed its answer."""
        try:
            paid = await self._calls.close(call, self._link.proof_wait)
        except PaymentError as error:
            if error.__cause__ is None:
                raise
            log.warning("the cancel of %s is refused, so it stays open: %s", call.id, error.__cause__)
            return False
        if paid:
            self._owed[call.id] = call
        return paid

    def _patience(self, call: Call) -> float:
        return float(max(call.intent["expires"] + MARGIN - time.time(), 0) + self._link.proof_wait)

    async def _insist(self, inner: httpx.AsyncBaseTransport, request: httpx.Request, call: Call) -> httpx.Response:
        """Asks for a paid answer until it comes, the caller is cancelled, or the seller no longer has it."""
        self._owed.pop(call.id, None)
        reply: Reply | None = None
        tries = denials = 0
        try:
            while denials < _MOST_DENIALS and time.time() <= call.until:
                await asyncio.sleep(_PAUSES[min(tries, len(_PAUSES) - 1)] * self._link.poll_interval)
                reply = await self._send(inner, request, call, LONGEST_TIMEOUT)
                if isinstance(reply, httpx.Response) and _is_answer(reply):
                    self._calls.forget(call)
                    return reply
                tries += 1
                denials += _is_denial(reply)
        except asyncio.CancelledError:
            self._owed[call.id] = call
            raise

        self._calls.forget(call)
        error = PaymentError("paid_without_answer", f"{call.id} is paid, and the seller has not answered", call.id)
        error.ask_again = lambda: self._insist(inner, request, call)
        raise error from reply if isinstance(reply, Exception) else None

    async def _send(self, inner: httpx.AsyncBaseTransport, request: httpx.Request, call: Call, timeout: int) -> Reply:
        """Reads all of the response, because a body that breaks off is no answer."""
        headers = request.headers.copy()
        headers["payment-signature"] = call.header
        headers.pop("transfer-encoding", None)  # Upstream keeps it beside the length of a streamed upload.
        copy = httpx.Request(
            request.method, request.url, headers=headers, content=request.content, extensions=request.extensions
        )
        try:
            # The seller may wait once for the payer's open payments, and twice for the confirmation.
            async with asyncio.timeout(timeout + 3 * self._link.proof_wait):
                response = await inner.handle_async_request(copy)
                body = await _read(response)
        except Exception as error:  # Whatever has failed, the seller may have the payment.
            return error
        stream, extensions = httpx.ByteStream(body), response.extensions
        answer = httpx.Response(response.status_code, headers=response.headers, stream=stream, extensions=extensions)
        answer.request = request
        return answer


class _Transport(httpx.AsyncBaseTransport):
    def __init__(self, payer: Payer, inner: httpx.AsyncBaseTransport) -> None:
        self._payer, self._inner = payer, inner

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        return await self._payer._handle(self._inner, request)

    async def aclose(self) -> None:
        if tasks := self._payer._calls.tasks:
            await asyncio.wait(tasks, timeout=self._payer._link.proof_wait)
        await self._inner.aclose()


async def _read(response: httpx.Response) -> bytes:
    """Returns the body as it was sent, which may be compressed."""
    body = bytearray()
    assert isinstance(response.stream, httpx.AsyncByteStream)
    async with contextlib.aclosing(response):
        async for part in response.stream:
            body += part
            if len(body) > MAX_ANSWER_BYTES:
                raise PaymentError("answer_too_large", f"the answer has more than {MAX_ANSWER_BYTES} bytes")
    return bytes(body)


def _is_answer(response: httpx.Response) -> bool:
    """Reports whether a response is what the payment bought. On a route that is paid upfront, a failure is."""
    if decode_header(response.headers.get("payment-response")).get("success") is True:
        return True
    return response.status_code < 400 and not response.has_redirect_location  # A gateway may lead to a status page.


def _is_denial(reply: Reply) -> bool:
    if isinstance(reply, Exception):
        return isinstance(reply, PaymentError)  # The answer is too large.
    told, offered = (decode_header(reply.headers.get(name)) for name in ("payment-response", "payment-required"))
    return _DENIAL.match(str(told.get("errorReason") or offered.get("error"))) is not None


def _digest_of(request: httpx.Request) -> str:
    """Covers all that the caller has put into a request. With the headers, one user cannot get another's answer."""
    added = ("payment-signature", "access-control-expose-headers", "content-length", "transfer-encoding")
    headers = sorted((name, value) for name, value in request.headers.items() if name not in added)
    return digest(json.dumps([request.method, str(request.url), headers]).encode() + request.content)
