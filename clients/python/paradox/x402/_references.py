"""The rules of calls with a reference: any number of callers and processes pay at most once."""

import asyncio
import contextlib
import time
from dataclasses import dataclass
from typing import Any

import httpx

from ..splitting import total_of
from ._calls import Call, Calls
from ._delivery import Delivery, Reply, is_answer, public_url
from ._endings import Charge
from ._funds import Hold
from ._link import MARGIN, Link
from ._purchases import Attempt, Claim, Purchases, SharedCall
from ._wire import PaymentError

# The seconds in which the writer of a claim must store its payment. After that, it counts as dead.
_SIGNING_TIME = 10


@dataclass(frozen=True)
class Reference:
    """A caller's name for a purchase, and the digest of its request before any redirect."""

    name: str
    digest: str


class References:
    """Starts, joins and ends the attempts of references."""

    def __init__(self, link: Link, calls: Calls, purchases: Purchases) -> None:
        self._link, self._calls, self._purchases = link, calls, purchases

    async def join(self, delivery: Delivery, reference: Reference) -> httpx.Response | None:
        """Returns the answer of an attempt that is open or paid, and None if the request must ask for an offer."""
        while (attempt := await self._latest(reference)) and attempt.state != "unpaid":
            if not _is_target(attempt, delivery.request):
                return None  # A redirect leads to that URL, or from it. No other origin may see the payment.
            if answer := await self._follow(delivery, attempt):
                return answer
        return None

    async def buy(self, delivery: Delivery, reference: Reference, payment: dict[str, Any]) -> Reply:
        """Pays an approved offer in the next attempt, unless another call's attempt brings the answer."""
        while True:
            attempt = await self._latest(reference)
            if attempt and attempt.state != "unpaid":
                if not _is_target(attempt, delivery.request):
                    raise _conflict(attempt)
                if answer := await self._follow(delivery, attempt):
                    return answer
                continue

            try:
                hold = await self._calls.reserve(payment)
            except PaymentError:
                if await self._latest(reference) == attempt:
                    raise
                continue  # The call that has taken the funds has this reference.

            claim = self._claim_of(delivery.request, reference, hold)
            if call := await delivery.open(self._open(claim, attempt.number + 1 if attempt else 1, hold, payment)):
                return await delivery.complete(call)

    async def left(self) -> list[Call]:
        """Returns the open calls on which no process can still be working. The caller must close them."""
        calls: list[Call] = []
        for attempt in await self._link.run(lambda: self._purchases.all(only_open=True)):
            if attempt.call is None:
                if attempt.claim.time + _SIGNING_TIME < time.time():
                    await self._link.run(self._purchases.abandon, attempt.stem)
            elif attempt.state == "open" and attempt.call.intent["expires"] + MARGIN < time.time():
                calls.append(attempt.call)
        return calls

    async def close(self, call: Call, seconds: float, *, expected: bool = False) -> Charge | None:
        """Uses up the nonce of a call, unless another caller has, and stores the end."""
        assert isinstance(call, SharedCall)
        if (attempt := await self._link.run(self._purchases.of, call)) and attempt.state != "open":
            self._calls.untrack(call)
            return attempt.charge

        charge = await self._calls.close(call, seconds, expected=expected)
        await self._link.run(self._purchases.end, call, charge)
        return charge

    async def may_be_running(self, call: Call) -> bool:
        """Reports whether an attempt has no end, and its payment has not expired."""
        assert isinstance(call, SharedCall)
        return time.time() < call.intent["expires"] and not await self._link.run(self._purchases.has_end, call.stem)

    def owe(self, call: Call, charge: Charge) -> None:
        """Does nothing, because the repeat of the reference asks for the answer."""

    def forget(self, call: Call) -> None:
        """Does nothing, because a purchase outlives its answer."""

    def forget_purchase(self, reference: str) -> None:
        """Deletes a purchase, unless that would drop a payment which can still settle. It blocks."""
        try:
            attempt = self._purchases.latest(reference)
        except PaymentError:  # Forgetting is the remedy for a damaged record.
            attempt = None

        if attempt and attempt.state == "open":
            call = attempt.call
            left = (call.intent["expires"] if call else attempt.claim.time) + MARGIN - int(time.time())
            if left >= 0:
                remedy = f"repeat its call with the same key to end it, or forget it in {left + 1} s"
                detail = f"the purchase {reference!r} is open, and its payment can still settle; {remedy}"
                raise PaymentError("settlement_pending", detail, call.id if call else "")
        self._purchases.forget(reference)

    async def _latest(self, reference: Reference) -> Attempt | None:
        attempt = await self._link.run(self._purchases.latest, reference.name)
        if attempt and attempt.claim.digest != reference.digest:
            raise _conflict(attempt)
        return attempt

    async def _follow(self, delivery: Delivery, attempt: Attempt) -> httpx.Response | None:
        """Returns the answer of another call's attempt, or None once the store has more to say."""
        if attempt.call is None:
            await self._await_payment(attempt)
            return None
        if attempt.charge:
            return await delivery.insist(attempt.call, attempt.charge)

        reply = await delivery.complete(attempt.call, has_joined=True)
        return reply if isinstance(reply, httpx.Response) and is_answer(reply) else None

    async def _await_payment(self, attempt: Attempt) -> None:
        """Waits until the writer of a claim has stored its payment, or abandons the attempt."""
        end = time.monotonic() + min(attempt.claim.time + _SIGNING_TIME - time.time(), _SIGNING_TIME)
        while time.monotonic() < end:
            await asyncio.sleep(self._link.poll_interval / 10)  # A signature takes milliseconds.
            if await self._link.run(self._purchases.read, attempt.stem) != attempt:
                return
        await self._link.run(self._purchases.abandon, attempt.stem)

    def _claim_of(self, request: httpx.Request, reference: Reference, hold: Hold) -> Claim:
        i = hold.intent
        return Claim(
            reference=reference.name, network=self._link.network.hash, wallet=self._purchases.wallet,
            method=request.method, url=public_url(request), digest=reference.digest,
            payee=i["to"], mint=i["mint"], amount=str(total_of(i)), time=int(time.time()),
        )

    async def _open(self, claim: Claim, number: int, hold: Hold, payment: dict[str, Any]) -> SharedCall | None:
        """Claims an attempt, and signs and stores its payment. It returns None if another call has been faster."""
        stem = None
        try:
            if (stem := await self._link.run(self._purchases.claim, claim, number)) is None:
                self._calls.unreserve(hold)
                return None

            header = await self._calls.sign(hold, payment)
            call = SharedCall(hold.id, hold.intent, header, claim.method, claim.url, claim.digest, stem)
            self._calls.track(call, hold)
            if await self._link.run(self._purchases.send, call):
                return call
        except BaseException:
            self._calls.unreserve(hold)
            if stem:
                with contextlib.suppress(OSError):  # The next call abandons it.
                    await self._link.run(self._purchases.abandon, stem)
            raise

        with contextlib.suppress(PaymentError):  # The signature never leaves, but its nonce would stop the key.
            await self._calls.close(call, self._link.proof_wait)
        return None


def _is_target(attempt: Attempt, request: httpx.Request) -> bool:
    return (attempt.claim.method, attempt.claim.url) == (request.method, public_url(request))


def _conflict(attempt: Attempt) -> PaymentError:
    claim, paid = attempt.claim, attempt.charge or attempt.call
    detail = f"the reference {claim.reference!r} belongs to another request, {claim.method} {claim.url}"
    return PaymentError("reference_conflict", f"{detail}, which is {attempt.state}", paid.id if paid else "")
