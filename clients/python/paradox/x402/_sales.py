"""The seller's rules: one payment buys one run of the handler, and an answer is stored before its payment is sent."""

import json
import time
from dataclasses import dataclass, replace
from typing import Any

from x402.schemas import PaymentRequirements

from .._royalties import _can_be_paid
from ..client import Status
from ..splitting import Share, payees_of, shares_of
from ._books import Books
from ._funds import Funds, Hold
from ._link import Link, is_proven, is_taken
from ._outcomes import Bill
from ._rates import AcceptedRates
from ._splits import split_of
from ._store import SellerStore
from ._voids import VoidWatch
from ._wire import MAX_ANSWER_BYTES, Payment, PaymentError, read_final

# In seconds: how long a payee's entry is believed, and how far nodes let a signer's clock be ahead.
_ENTRY_HOLDS = 60
_CLOCK_TOLERANCE = 30
# The nonces above a key's floor that the network takes.
_NONCE_WINDOW = 1024


@dataclass(frozen=True)
class Answer:
    """An answer of the handler, with the names of its headers in lower case."""

    status: int
    headers: dict[str, str]
    body: bytes
    due: int | None = None  # the price in base units, if it is below the ceiling


@dataclass(frozen=True)
class Order(Payment):
    """A payment that is presented with a request, whose digest is `request`."""

    request: str
    hold: Hold
    method: str
    url: str
    final: object  # the unchecked signature of the final payment, which a payer adds after a bill


def _duplicate(order: Order) -> PaymentError:
    return PaymentError("duplicate_payment", f"{order.id} has bought a run already", order.id)


def _pending(payment: Payment) -> PaymentError:
    return PaymentError("settlement_pending", f"no node has proved {payment.id} yet; send it again", payment.id)


def _describe(shares: tuple[Share, ...]) -> str:
    return " and ".join(f"{amount} to {to}" for to, amount in shares) or "none"


def _check_terms(order: Order, offer: PaymentRequirements) -> None:
    i = order.intent
    terms = [("payee", i["to"], offer.pay_to), ("asset", i["mint"], offer.asset)]
    for name, got, want in [*terms, ("amount", str(order.price), offer.amount)]:
        if got != want:
            raise PaymentError(f"wrong_{name}", f"the {name} is {got}, and the offer has {want}", order.id)

    paid, due = shares_of(i), split_of(offer.model_dump(by_alias=True)).shares
    if paid != due:
        detail = f"the payment's shares are {_describe(paid)}, and the offer's are {_describe(due)}"
        raise PaymentError("wrong_shares", detail, order.id)


class Sales:
    """Takes payments through their steps. Every method raises a PaymentError to refuse."""

    def __init__(self, link: Link, store: SellerStore, watch: VoidWatch, books: Books) -> None:
        self._link, self._store, self._watch, self._books = link, store, watch, books
        self.funds = Funds(link, {"pay"})
        self._rates = AcceptedRates(link)
        self._entries: dict[tuple[str, str], float] = {}  # until when a payee is known to have an entry of a mint

    async def begin(self, order: Order, offer: PaymentRequirements, kind: str = "run") -> None:
        """Checks a new payment, and claims its one run or its admission."""
        _check_terms(order, offer)
        try:
            await self._check(order, offer)
        except PaymentError as error:
            if await self._get(order, "run") is not None:  # A copy finds its nonce taken by the original.
                raise _duplicate(order) from error
            raise
        await self._claim(order, kind)

    async def begin_paid(self, order: Order, offer: PaymentRequirements) -> None:
        """Collects a payment, and then claims its one run. So a request with an unknown outcome can be repeated."""
        _check_terms(order, offer)
        admitted = await self._get(order, "admitted")
        if await self._get(order, "run") is not None or admitted not in (None, order.request.encode()):
            raise _duplicate(order)
        if admitted is None:
            await self.begin(order, offer, "admitted")
        await self.collect(order)
        await self._claim(order, "run")

    async def sell(self, order: Order, answer: Answer, price: int, max_bytes: int = MAX_ANSWER_BYTES) -> Payment | None:
        """Stores the answer of a run with its price, and then does what `collect` does."""
        if len(answer.body) > max_bytes:
            raise PaymentError("answer_too_large", f"at most {max_bytes} bytes are sold", order.id)

        # A record of the kind `answer` costs the ceiling, and a `bill` names a lower price.
        due = price if price < order.price else None
        kind, billed = ("answer", {}) if due is None else ("bill", {"due": str(due)})
        head = json.dumps({"raw": order.request, "status": answer.status, "headers": answer.headers, **billed})
        await self._link.run(self._store.add, order.record(kind), f"{head}\n".encode() + answer.body)
        return await self.collect(order, due)

    async def kept(self, order: Order) -> Answer | None:
        """Returns the answer that a payment has bought for this request. Only `collect` allows its release."""

        def read() -> bytes:
            return self._store.get(order.record("answer")) or self._store.get(order.record("bill")) or b"{}"

        line, _, body = (await self._link.run(read)).partition(b"\n")
        head: dict[str, Any] = json.loads(line)
        if head.get("raw") != order.request:
            return None
        answer = Answer(head["status"], head["headers"], body)
        return replace(answer, due=int(head["due"])) if "due" in head else answer

    async def collect(self, order: Order, due: int | None = None) -> Payment | None:
        """Returns the payment of an answer once its confirmation or its receipt is verified, and None if it is free.

        It raises a Bill if the price `due` is below the ceiling, and the order lacks the final payment.
        """
        if due is None:
            return await self._submit(order, order)
        if due == 0:
            return None

        if (final := read_final(self._link.network, order, due, order.final)) is None:
            raise Bill(order.id, due)
        try:
            return await self._submit(order, final)
        except PaymentError as error:
            if error.code == "settlement_pending" or (proof := await self._proof_of_ceiling(order)) is None:
                raise

        await self._books.enter(order, order.method, order.url)
        self._watch.add(order, proof)
        return order

    async def _submit(self, order: Order, payment: Payment) -> Payment:
        await self._books.enter(payment, order.method, order.url)
        proof = await self._link.persist(self._link.proof_wait, lambda: self._link.submit(payment.intent))
        self.funds.release(order.hold)
        if proof is None:
            raise _pending(payment)
        self._watch.add(payment, proof)
        return payment

    async def _proof_of_ceiling(self, order: Order) -> Status | None:
        """Looks for a billed ceiling, which anyone who has seen it can have submitted."""
        status = await self._link.status(order.id)
        if status.state == "pending" and not is_proven(status):
            status = await self._link.status(order.id, wait=True)
        if is_proven(status):
            return status
        if status.state == "pending":
            raise _pending(order)
        return None

    async def _get(self, order: Order, kind: str) -> bytes | None:
        return await self._link.run(self._store.get, order.record(kind))

    async def _claim(self, order: Order, kind: str) -> None:
        if not await self._link.run(self._store.add, order.record(kind), order.request.encode()):
            raise _duplicate(order)

    async def _check_entry(self, payee: str, mint: str, now: float) -> None:
        self._entries = {entry: until for entry, until in self._entries.items() if until > now}
        if (payee, mint) not in self._entries:
            if not await self._link.run(_can_be_paid, self._link.client, payee, mint):
                raise PaymentError("no_entry", f"the payee {payee} has no entry for this mint, or is closing it")
            self._entries[payee, mint] = now + _ENTRY_HOLDS

    async def _check(self, order: Order, offer: PaymentRequirements) -> None:
        """Checks that the network would confirm a payment now, and reserves its funds."""
        i, now = order.intent, time.time()
        if i["expires"] < now + self._link.window + 2:
            raise PaymentError("expired", f"the intent must live for at least {self._link.window + 2} more seconds")
        if i["created"] > now + _CLOCK_TOLERANCE:
            raise PaymentError("not_yet_valid", "the intent is created in the future; check the clock")
        await self._rates.check(i)

        for payee in payees_of(i):
            await self._check_entry(payee, offer.asset, now)

        await self.funds.reserve(order.hold, self._link.proof_wait)
        nonces = await self._link.nonces(i)
        if i["nonce"] > nonces.floor + _NONCE_WINDOW:
            raise PaymentError("nonce_out_of_window", f"the nonce {i['nonce']} is too far above the floor")
        if is_taken(nonces, i["nonce"]):
            raise PaymentError("nonce_used", f"the nonce {i['nonce']} is not free")
