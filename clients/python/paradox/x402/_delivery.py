"""Sends a signed call, pays its bill, and gets the answer that it has bought."""

import asyncio
import contextlib
import re
import time
from collections.abc import Coroutine
from typing import Any, Protocol

import httpx

from ._calls import LONGEST_TIMEOUT, Call, Calls, timeout_of
from ._endings import Charge
from ._link import MARGIN, Link, log
from ._toolcalls import is_tool_error
from ._wire import MAX_ANSWER_BYTES, PaymentError, decode_header, encode_header

Reply = httpx.Response | Exception

# The pauses before a paid request is sent again, in poll intervals. The last one is repeated.
_PAUSES = (0, 2, 4, 8)
# How often a seller may say that it has no answer, and its reasons. Behind a load balancer, another process may.
_MOST_DENIALS = 3
_DENIAL = re.compile("duplicate_payment|wrong_realm|payment_due|No matching payment requirements")


class Records(Protocol):
    """Where the end of a call is kept: with its reference, or only until its answer has come."""

    async def close(self, call: Call, seconds: float, *, expected: bool = False) -> Charge | None:
        """Does what `Calls.close` does, and notes the end."""

    async def may_be_running(self, call: Call) -> bool:
        """Reports whether another caller may have started a run with the same payment."""

    def owe(self, call: Call, charge: Charge) -> None:
        """Notes that nobody is asking for a paid answer."""

    def forget(self, call: Call) -> None:
        """Notes that a paid call has its answer, or will not get it."""


class Delivery:
    """The paid sendings of one request."""

    def __init__(
        self, link: Link, calls: Calls, records: Records, inner: httpx.AsyncBaseTransport, request: httpx.Request
    ) -> None:
        self._link, self._calls, self._records, self._inner, self.request = link, calls, records, inner, request

    async def open[Opened: Call | None](self, signing: Coroutine[Any, Any, Opened]) -> Opened:
        """Runs the work that signs and stores a call. If the caller is cancelled, it ends, and the call is closed."""
        task = self._calls.spawn(signing)

        async def abandon() -> None:
            with contextlib.suppress(Exception):  # Then nothing has left.
                call: Call | None = await task
                if call:
                    await self._abandon(call)

        try:
            return await asyncio.shield(task)
        except asyncio.CancelledError:
            await asyncio.wait([self._calls.spawn(abandon())], timeout=self._link.proof_wait)
            raise

    async def complete(self, call: Call, *, has_joined: bool = False) -> Reply:
        """Takes an open call to its end. It returns the answer, or the reply for which nothing is charged.

        A caller that is cancelled closes the call, unless it has only joined another caller's.
        """
        try:
            reply = await self._present(call)
            if isinstance(reply, httpx.Response) and is_answer(reply):
                return await self._accept(call, reply)
            patience = max(call.intent["expires"] + MARGIN - time.time(), 0) + self._link.proof_wait
            charge = await self._records.close(call, patience)
        except asyncio.CancelledError:
            if not has_joined:
                await asyncio.wait([self._calls.spawn(self._abandon(call))], timeout=self._link.proof_wait)
            raise
        return await self.insist(call, charge) if charge else reply

    async def insist(self, call: Call, charge: Charge, header: str | None = None) -> httpx.Response:
        """Asks for a paid answer until it comes, the caller is cancelled, or the seller no longer has it."""
        reply: Reply | None = None
        tries = denials = 0
        try:
            header = header or await self._calls.header(call)
            while denials < _MOST_DENIALS and time.time() <= call.until:
                await self._pause(tries)
                reply = await self._send(header, LONGEST_TIMEOUT)
                if isinstance(reply, httpx.Response) and is_answer(reply):
                    self._records.forget(call)
                    return _naming(reply, charge)
                tries += 1
                denials += _is_denial(reply)
        except asyncio.CancelledError:
            self._records.owe(call, charge)
            raise

        self._records.forget(call)
        error = PaymentError("paid_without_answer", f"{charge.id} is paid, and the seller has not answered", charge.id)
        error.ask_again = lambda: self.insist(call, charge, header)
        raise error from reply if isinstance(reply, Exception) else None

    async def _present(self, call: Call) -> Reply:
        """Sends a payment, and its final payment after a bill. It waits for the run of another caller."""
        tries = 0
        while True:
            is_shared = await self._records.may_be_running(call)  # Asked first, so that a request follows its end.
            header = await self._calls.header(call)
            reply = await self._send(header, timeout_of(call.offer))
            if isinstance(reply, Exception):
                return reply

            reason = _reason_of(reply)
            if reason == "payment_due" and header == call.header:
                try:
                    await self._calls.lower(call, _outcome_of(reply).get("amount"))
                except OSError as error:  # The seller has the ceiling, so that must still be cancelled.
                    return error
                if await self._calls.header(call) == header:
                    return reply
            elif reason == "duplicate_payment" and is_shared and not await self._calls.is_revoked(call):
                tries += 1
                await self._pause(tries)
            else:
                return reply

    async def _accept(self, call: Call, answer: httpx.Response) -> httpx.Response:
        """Uses up the nonce of an answered call. A free answer needs the cancel."""
        expected = _outcome_of(answer).get("amount") != "0"
        with contextlib.suppress(PaymentError):  # The call stays open for resume.
            if charge := await self._records.close(call, self._link.proof_wait, expected=expected):
                self._records.forget(call)
                return _naming(answer, charge)
        return answer

    async def _abandon(self, call: Call) -> None:
        """Closes the call of a caller that is cancelled."""
        try:
            await close_left(self._link, self._records, call)
        except Exception as error:  # Nobody is left to catch it, and the record stays for resume.
            log.warning("a payment is left open: %s", error)

    async def _pause(self, tries: int) -> None:
        await asyncio.sleep(_PAUSES[min(tries, len(_PAUSES) - 1)] * self._link.poll_interval)

    async def _send(self, header: str, timeout: int) -> Reply:
        """Reads all of the response, because a body that breaks off is no answer."""
        request = copy_of(self.request)
        request.headers["payment-signature"] = header
        try:
            # The seller may wait once for the payer's open payments, and twice for the confirmation.
            async with asyncio.timeout(timeout + 3 * self._link.proof_wait):
                response = await self._inner.handle_async_request(request)
                body = await _read(response)
        except Exception as error:  # Whatever has failed, the seller may have the payment.
            return error

        stream, extensions = httpx.ByteStream(body), response.extensions
        answer = httpx.Response(response.status_code, headers=response.headers, stream=stream, extensions=extensions)
        answer.request = self.request
        return answer


async def close_left(link: Link, records: Records, call: Call) -> Charge | None:
    """Closes a call that nobody waits for. If it is paid, it is owed its answer."""
    try:
        charge = await records.close(call, link.proof_wait)
    except PaymentError as error:
        if error.__cause__ is None:
            raise
        log.warning("the cancel of %s is refused, so it stays open: %s", call.id, error.__cause__)
        return None

    if charge:
        records.owe(call, charge)
    return charge


def copy_of(request: httpx.Request) -> httpx.Request:
    """Returns a copy of a request whose body has been read."""
    headers = request.headers.copy()
    headers.pop("transfer-encoding", None)  # Upstream keeps it beside the length of a streamed upload.
    content, extensions = request.content, request.extensions
    return httpx.Request(request.method, request.url, headers=headers, content=content, extensions=extensions)


def public_url(request: httpx.Request) -> str:
    """Returns the URL of a request without its password, so that it can be stored."""
    return str(request.url.copy_with(userinfo=b""))


def is_answer(response: httpx.Response) -> bool:
    """Reports whether a response is what the payment bought. On a route that is paid upfront, a failure is."""
    if _outcome_of(response).get("success") is True:
        return True
    return response.status_code < 400 and not response.has_redirect_location  # A gateway may lead to a status page.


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


def _outcome_of(response: httpx.Response) -> dict[str, Any]:
    return decode_header(response.headers.get("payment-response"))


def _reason_of(response: httpx.Response) -> str:
    offered = decode_header(response.headers.get("payment-required"))
    return str(_outcome_of(response).get("errorReason") or offered.get("error"))


def _naming(answer: httpx.Response, charge: Charge) -> httpx.Response:
    """Makes an answer's outcome name the proven payment. A seller could claim its bill, and have taken the ceiling."""
    if outcome := _outcome_of(answer):
        proven = {"transaction": charge.id, "amount": str(charge.amount)}
        answer.headers["payment-response"] = encode_header(outcome | proven)
    return answer


def _is_denial(reply: Reply) -> bool:
    if isinstance(reply, Exception):
        return isinstance(reply, PaymentError)  # The answer is too large.
    return is_tool_error(reply) or _DENIAL.match(_reason_of(reply)) is not None
