"""Keeps a call without a reference, from before its payment leaves until its answer has come."""

import json
import os
import time
from dataclasses import asdict, dataclass
from typing import Any

import httpx

from ._calls import Call, Calls
from ._delivery import public_url
from ._endings import Charge
from ._funds import Hold
from ._link import Link, log
from ._store import Store
from ._wire import PaymentError, digest


@dataclass(frozen=True)
class UnansweredCall:
    """A call that is paid and has no answer. The seller deletes the answer at `until`, in unix seconds."""

    id: str
    method: str
    url: str
    until: int


class Unanswered:
    """The records of the kind `call`."""

    def __init__(self, link: Link, calls: Calls, store: Store) -> None:
        self._link, self._calls, self._store = link, calls, store
        self._active: set[str] = set()  # the records that this process is working on
        self._owed: dict[str, tuple[Call, Charge]] = {}  # the calls that are paid, and that nobody is asking for

    async def open(self, hold: Hold, payment: dict[str, Any], request: httpx.Request) -> Call:
        """Signs a reserved payment, and stores it with its request."""
        try:
            header = await self._calls.sign(hold, payment)
            call = Call(hold.id, hold.intent, header, request.method, public_url(request), _digest_of(request))
            self._calls.track(call, hold)
            self._active.add(call.id)
            await self._link.run(self._store.add, call.record("call"), json.dumps(asdict(call)).encode())
            return call
        except BaseException:
            self._calls.unreserve(hold)
            raise

    async def left(self) -> list[Call]:
        """Returns the stored calls that nothing in this process is working on. The caller must close them."""
        calls = []
        for call in await self._link.run(self._read_all):
            if call.id in self._active or not self._calls.is_of_key(call):
                continue
            if not self._calls.is_signed(call):
                log.warning("the record of %s has been altered, and is left alone", call.id)
                continue
            self._active.add(call.id)
            calls.append(call)
        return calls

    def listed(self) -> list[UnansweredCall]:
        """Returns the calls that are owed an answer, and forgets those whose answer the seller has deleted."""
        for call in [call for call, _ in self._owed.values() if call.until < time.time()]:
            self.forget(call)
        return [UnansweredCall(charge.id, call.method, call.url, call.until) for call, charge in self._owed.values()]

    def take(self, request: httpx.Request) -> tuple[Call, Charge] | None:
        """Returns the paid call that a request repeats. The caller must ask for its answer."""
        if not self.listed():
            return None
        same = _digest_of(request)
        return next((self._owed.pop(id) for id, (call, _) in self._owed.items() if call.digest == same), None)

    async def close(self, call: Call, seconds: float, *, expected: bool = False) -> Charge | None:
        """Uses up the nonce of a call. The record stays if the call is paid, or if nothing is proven."""
        try:
            charge = await self._calls.close(call, seconds, expected=expected)
        except PaymentError:
            self._active.discard(call.id)
            raise

        if charge is None:
            self.forget(call)
        return charge

    async def may_be_running(self, call: Call) -> bool:
        """Returns False, because only one caller has the payment."""
        return False

    def owe(self, call: Call, charge: Charge) -> None:
        """Lets the next equal request ask for the answer."""
        self._owed[call.id] = call, charge

    def forget(self, call: Call) -> None:
        """Deletes the records of a call whose nonce is used. It does not await, so no cancellation loses an answer."""
        try:
            self._store.delete(call.record("call"))
            self._store.delete(call.record("final"))
        except OSError as error:
            log.warning("the record of %s is not deleted: %s", call.id, error)
        self._active.discard(call.id)
        self._owed.pop(call.id, None)

    def _read_all(self) -> list[Call]:
        """Also deletes the final payments that a crash in `forget` has left."""
        names = [name for name in os.listdir(self._store.directory) if name[0].isdigit()]
        for name in names:
            if name.endswith(".final") and self._store.get(name.removesuffix("final") + "call") is None:
                self._store.delete(name)

        records = [self._store.get(name) for name in names if name.endswith(".call")]
        return [Call(**json.loads(record)) for record in records if record]


def _digest_of(request: httpx.Request) -> str:
    """Covers all that the caller has put into a request. With the headers, one user cannot get another's answer."""
    added = ("payment-signature", "access-control-expose-headers", "content-length", "transfer-encoding")
    headers = sorted((name, value) for name, value in request.headers.items() if name not in added)
    return digest(json.dumps([request.method, str(request.url), headers]).encode() + request.content)
