"""The seller's rules: one payment buys one run of the handler, and an answer is stored before its payment is sent."""

import json
import time
from dataclasses import dataclass
from typing import Any

from x402.schemas import PaymentRequirements

from ._funds import Funds, Hold
from ._link import Link, is_taken
from ._store import SellerStore
from ._voids import VoidWatch
from ._wire import MAX_ANSWER_BYTES, Payment, PaymentError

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


@dataclass(frozen=True)
class Sale(Payment):
    """A payment that is presented with a request, whose digest is `request`."""

    request: str
    hold: Hold


def _duplicate(sale: Sale) -> PaymentError:
    return PaymentError("duplicate_payment", f"{sale.id} has bought a run already", sale.id)


class Sales:
    """Takes payments through their steps. Every method raises a PaymentError to refuse."""

    def __init__(self, link: Link, store: SellerStore, watch: VoidWatch) -> None:
        self._link, self._store, self._watch = link, store, watch
        self.funds = Funds(link, {"pay"})
        self._entries: dict[tuple[str, str], float] = {}  # until when a payee is known to have an entry of a mint

    async def begin(self, sale: Sale, offer: PaymentRequirements, kind: str = "run") -> None:
        """Checks a new payment, and claims its one run or its admission."""
        try:
            await self._check(sale, offer)
        except PaymentError as error:
            if await self._get(sale, "run") is not None:  # A copy finds its nonce taken by the original.
                raise _duplicate(sale) from error
            raise
        await self._claim(sale, kind)

    async def begin_paid(self, sale: Sale, offer: PaymentRequirements) -> None:
        """Collects a payment, and then claims its one run. So a request with an unknown outcome can be repeated."""
        admitted = await self._get(sale, "admitted")
        if await self._get(sale, "run") is not None or admitted not in (None, sale.request.encode()):
            raise _duplicate(sale)
        if admitted is None:
            await self.begin(sale, offer, "admitted")
        await self.collect(sale)
        await self._claim(sale, "run")

    async def keep(self, sale: Sale, answer: Answer) -> None:
        """Stores the answer that a payment buys."""
        if len(answer.body) > MAX_ANSWER_BYTES:
            raise PaymentError("answer_too_large", f"at most {MAX_ANSWER_BYTES} bytes are sold", sale.id)
        head = json.dumps({"raw": sale.request, "status": answer.status, "headers": answer.headers})
        await self._link.run(self._store.add, sale.record("answer"), f"{head}\n".encode() + answer.body)

    async def kept(self, sale: Sale) -> Answer | None:
        """Returns the answer that a payment has bought for this request. Only `collect` allows its release."""
        line, _, body = (await self._get(sale, "answer") or b"{}").partition(b"\n")
        head: dict[str, Any] = json.loads(line)
        return Answer(head["status"], head["headers"], body) if head.get("raw") == sale.request else None

    async def collect(self, sale: Sale) -> None:
        """Submits a payment, and returns once its confirmation or its receipt is verified."""
        proof = await self._link.persist(self._link.proof_wait, lambda: self._link.submit(sale.intent))
        self.funds.release(sale.hold)
        if proof is None:
            raise PaymentError("settlement_pending", f"no node has proved {sale.id} yet; send it again", sale.id)
        self._watch.add(sale, proof)

    async def _get(self, sale: Sale, kind: str) -> bytes | None:
        return await self._link.run(self._store.get, sale.record(kind))

    async def _claim(self, sale: Sale, kind: str) -> None:
        if not await self._link.run(self._store.add, sale.record(kind), sale.request.encode()):
            raise _duplicate(sale)

    async def _check(self, sale: Sale, offer: PaymentRequirements) -> None:
        """Checks that the network would confirm a payment now, and reserves its funds."""
        i, now = sale.intent, time.time()
        if i["expires"] < now + self._link.window + 2:
            raise PaymentError("expired", f"the intent must live for at least {self._link.window + 2} more seconds")
        if i["created"] > now + _CLOCK_TOLERANCE:
            raise PaymentError("not_yet_valid", "the intent is created in the future; check the clock")

        self._entries = {entry: until for entry, until in self._entries.items() if until > now}
        if (offer.pay_to, offer.asset) not in self._entries:
            entries = (await self._link.ask(f"/api/wallets/{offer.pay_to}?limit=1"))["entries"]
            if not any(e["mint"] == offer.asset for e in entries):
                raise PaymentError("no_entry", f"the payee {offer.pay_to} has no entry for this mint")
            self._entries[offer.pay_to, offer.asset] = now + _ENTRY_HOLDS

        await self.funds.reserve(sale.hold, self._link.proof_wait)
        nonces = await self._link.nonces(i)
        if i["nonce"] > nonces.floor + _NONCE_WINDOW:
            raise PaymentError("nonce_out_of_window", f"the nonce {i['nonce']} is too far above the floor")
        if is_taken(nonces, i["nonce"]):
            raise PaymentError("nonce_used", f"the nonce {i['nonce']} is not free")
