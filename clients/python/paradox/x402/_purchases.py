"""The records of calls with a reference (docs/spec/x402.md). Each is written once, and all methods block."""

import hashlib
import json
import os
import re
from dataclasses import asdict, dataclass
from typing import Any, Literal

from .. import intent
from ..errors import IntentError
from ._calls import Call
from ._endings import Charge
from ._store import Store
from ._wire import PaymentError, decode_header

REFERENCE_HEADER = "Paradox-Reference"
# A call reads the attempts of its reference one by one, so a program that repeats a failing call forever must stop.
MOST_ATTEMPTS = 1000

_CLAIM_NAME = re.compile(r"purchase\.([0-9a-f]{64})\.([0-9]+)\.claim")


@dataclass(frozen=True)
class Purchase:
    """The latest attempt of a reference. Amounts are in base units, and `time` is in unix seconds.

    A paid one has the id, amount and fee of the proven payment. An open one has the offer's amount, and the id of its
    payment once that is signed. An unpaid one has cost nothing, and its repeat is a new attempt. `amount` is the
    whole price, with any shares.
    """

    reference: str
    state: Literal["open", "paid", "unpaid"]
    method: str
    url: str
    payee: str
    mint: str
    amount: int
    fee: int
    time: int
    id: str | None = None


@dataclass(frozen=True)
class Claim:
    """The right to sign one attempt. `url` has made the offer, and `digest` is that of the caller's request."""

    reference: str
    network: str
    wallet: str
    method: str
    url: str
    digest: str
    payee: str
    mint: str
    amount: str
    time: int


@dataclass(frozen=True)
class SharedCall(Call):
    """The payment of an attempt, which any process with the store can send. `stem` begins the names of its records."""

    stem: str

    def record(self, kind: str) -> str:
        """Returns the name of one of the attempt's records."""
        return f"{self.stem}.{kind}"


@dataclass(frozen=True)
class Attempt:
    """What the store has of an attempt. It has a `charge` if it is paid, and no `call` until its payment may leave."""

    stem: str
    number: int
    claim: Claim
    state: Literal["open", "paid", "unpaid"] = "open"
    call: SharedCall | None = None
    charge: Charge | None = None

    def purchase(self) -> Purchase:
        """Returns what the caller sees of it."""
        c = self.claim
        if self.charge:
            id, amount, fee = self.charge.id, self.charge.amount, self.charge.fee
            return Purchase(c.reference, "paid", c.method, c.url, c.payee, c.mint, amount, fee, c.time, id)
        if self.state == "unpaid":
            return Purchase(c.reference, "unpaid", c.method, c.url, c.payee, c.mint, 0, 0, c.time)
        signed = self.call.id if self.call else None
        return Purchase(c.reference, "open", c.method, c.url, c.payee, c.mint, int(c.amount), 0, c.time, signed)


def check_reference(reference: object) -> str:
    """Returns a reference that a header can carry, or raises a PaymentError."""
    if not isinstance(reference, str) or not re.fullmatch("[ -~]{1,256}", reference) or reference != reference.strip():
        form = "a str of 1 to 256 printable ASCII characters, with no space at either end"
        raise PaymentError("invalid_reference", f"a reference must be {form}")
    return reference


class Purchases:
    """The attempts of one wallet. Any number of processes can share the store."""

    def __init__(self, store: Store, network: intent.Network, wallet: str) -> None:
        self._store, self._network, self.wallet = store, network, wallet

    def latest(self, reference: str) -> Attempt | None:
        """Returns the latest attempt of a reference."""
        number = self._count(reference)
        return self.read(self._stem(reference, number)) if number else None

    def all(self, *, only_open: bool = False) -> list[Attempt]:
        """Returns the latest attempt of each reference, the oldest first."""
        names = set(os.listdir(self._store.directory))
        latest: dict[str, int] = {}
        for match in filter(None, map(_CLAIM_NAME.fullmatch, names)):
            latest[match[1]] = max(latest.get(match[1], 0), int(match[2]))

        stems = (f"purchase.{hashed}.{number}" for hashed, number in latest.items())
        attempts = (self.read(stem) for stem in stems if not (only_open and f"{stem}.end" in names))
        return sorted(filter(None, attempts), key=lambda attempt: (attempt.claim.time, attempt.claim.reference))

    def read(self, stem: str) -> Attempt | None:
        """Returns an attempt, unless it is forgotten or another wallet's. A damaged one is an error."""
        try:
            return self._read(stem)
        except (ValueError, KeyError, TypeError, IntentError) as error:
            detail = f"{self._store.directory / stem}.* are damaged; restore them, or forget their reference"
            raise PaymentError("invalid_reference", detail) from error

    def of(self, call: SharedCall) -> Attempt | None:
        """Returns the attempt of a call, unless it is forgotten. Another purchase can have its stem by then."""
        attempt = self.read(call.stem)
        return attempt if attempt and attempt.call and attempt.call.id == call.id else None

    def has_end(self, stem: str) -> bool:
        """Reports whether an attempt has ended."""
        return self._store.get(f"{stem}.end") is not None

    def claim(self, claim: Claim, number: int) -> str | None:
        """Returns the stem of a new attempt, or None if another call has claimed it."""
        if number > MOST_ATTEMPTS:
            raise PaymentError("invalid_reference", f"the reference has had {MOST_ATTEMPTS} unpaid attempts")
        stem = self._stem(claim.reference, number)
        return stem if self._add(stem, "claim", asdict(claim)) else None

    def send(self, call: SharedCall) -> bool:
        """Stores the payment of an attempt, and reports whether it may leave. It may not if that is abandoned."""
        is_stored = self._add(call.stem, "sent", {"id": call.id, "header": call.header})
        if is_stored and self._store.get(call.record("claim")) is None:  # It is forgotten.
            self._store.delete(call.record("sent"))
            return False
        return is_stored

    def abandon(self, stem: str) -> None:
        """Ends an attempt as unpaid, unless its payment may have left."""
        if self._add(stem, "sent", {}):
            self._add(stem, "end", {"state": "unpaid"})

    def end(self, call: SharedCall, charge: Charge | None) -> None:
        """Stores the proven end of a call. If it is forgotten, no record stays for the next purchase to find."""
        paid = charge and {"state": "paid", "id": charge.id, "amount": str(charge.amount), "fee": str(charge.fee)}
        if self.of(call):
            self._add(call.stem, "end", paid or {"state": "unpaid"})
        if self._store.get(call.record("claim")) is None:
            self._store.delete(call.record("end"))
            self._store.delete(call.record("final"))

    def forget(self, reference: str) -> None:
        """Deletes the attempts of a reference. In this order, a crash leaves no record for a new attempt to find."""
        for number in range(self._count(reference), 0, -1):
            for kind in ("end", "final", "sent", "claim"):
                self._store.delete(f"{self._stem(reference, number)}.{kind}")

    def _count(self, reference: str) -> int:
        number = 0
        while number < MOST_ATTEMPTS and self._store.get(f"{self._stem(reference, number + 1)}.claim") is not None:
            number += 1
        return number

    def _read(self, stem: str) -> Attempt | None:
        end, sent, claimed = (self._get(stem, kind) for kind in ("end", "sent", "claim"))  # against the order of writes
        if claimed is None:
            return None
        claim, number = Claim(**claimed), int(stem.rpartition(".")[2])
        if (claim.network, claim.wallet) != (self._network.hash, self.wallet):
            return None

        call = self._call(stem, claim, sent["header"]) if sent else None
        if end is None:
            return Attempt(stem, number, claim, "unpaid" if sent == {} else "open", call)
        if end["state"] == "unpaid":
            return Attempt(stem, number, claim, "unpaid", call)
        if call is None:
            raise ValueError("a paid attempt lacks its payment")
        return Attempt(stem, number, claim, "paid", call, Charge(end["id"], int(end["amount"]), int(end["fee"])))

    def _call(self, stem: str, claim: Claim, header: str) -> SharedCall:
        signed = intent.from_json(self._network, json.dumps(decode_header(header)["payload"]["intent"]))
        id = intent.intent_id(self._network, signed)
        return SharedCall(id, signed, header, claim.method, claim.url, claim.digest, stem)

    def _stem(self, reference: str, number: int) -> str:
        hashed = hashlib.sha256(f"{self._network.hash} {self.wallet} {reference}".encode()).hexdigest()
        return f"purchase.{hashed}.{number}"

    def _add(self, stem: str, kind: str, fields: dict[str, Any]) -> bool:
        return self._store.add(f"{stem}.{kind}", json.dumps(fields).encode())

    def _get(self, stem: str, kind: str) -> dict[str, Any] | None:
        record = self._store.get(f"{stem}.{kind}")
        return None if record is None else dict(json.loads(record))
