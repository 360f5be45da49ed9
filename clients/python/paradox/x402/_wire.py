"""The format of a payment (docs/spec/x402.md)."""

import base64
import contextlib
import hashlib
import json
import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

import httpx
from x402.http.clients.httpx import PaymentError as UpstreamError

from .. import intent
from .._fees import fee_at
from ..errors import IntentError, ParadoxError
from ..splitting import Split, scale, shares_of, total_of

# The longest PAYMENT-SIGNATURE header, and the longest body that is sold or bought, which both sides hold in memory.
MAX_HEADER_BYTES = 32 << 10
MAX_ANSWER_BYTES = 32 << 20
# The longest header that a payer sends with the route's description. nginx and Apache refuse a line of 8 KiB.
_MAX_ECHOING_BYTES = 6 << 10
# The seconds by which a seller's records outlive their intent, and so for which a payer asks for a paid answer.
RETENTION = 600
# The fields of `_meta` in which an MCP call has its payment, and its result the outcome.
PAYMENT_META = "x402/payment"
OUTCOME_META = "x402/payment-response"
# The `v` of a payment without shares, by that of one with shares in the same form.
_WITHOUT_SHARES = {6: 1, 7: 3}


class PaymentError(ParadoxError, UpstreamError):  # Upstream would wrap an error of any other class.
    """A payment is refused, or a call has no answer. `code` is a reason of docs/spec/x402.md, and `id` the intent.

    With `paid_without_answer`, `await error.ask_again()` asks for the answer again, and pays nothing.
    """

    ask_again: Callable[[], Awaitable[httpx.Response]] | None = None

    def __init__(self, code: str, detail: str, id: str = "") -> None:
        super().__init__(f"{code}: {detail}")
        self.code, self.detail, self.id = code, detail, id


@dataclass(frozen=True)
class Payment:
    """A signed payment."""

    id: str
    intent: intent.Intent

    @property
    def price(self) -> int:
        """Returns what it costs in base units, with its shares and without its fee."""
        return total_of(self.intent)

    @property
    def until(self) -> int:
        """Returns when its records are deleted, in unix seconds."""
        return int(self.intent["expires"] + RETENTION)

    def record(self, kind: str) -> str:
        """Returns the name of one of its records."""
        return f"{self.until}.{self.id}.{kind}"


def network_name(network: intent.Network) -> str:
    """Returns the name that x402 has for a network. CAIP-2 allows 32 characters after the colon."""
    return f"paradox:{network.hash[:32]}"


def is_bytes(value: object, length: int) -> bool:
    """Reports whether a value is so many bytes in base64url without padding."""
    return isinstance(value, str) and re.fullmatch(f"[A-Za-z0-9_-]{{{-(-length * 4 // 3)}}}", value) is not None


def digest(data: bytes) -> str:
    """Returns the SHA-256 of bytes, in base64url without padding."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")


def request_digest(method: str, target: str, body: bytes) -> str:
    """Returns what tells two requests apart, whatever their headers."""
    return digest(json.dumps([method, target], separators=(",", ":")).encode() + body)


def memo_of(realm: str, secret: str) -> str:
    """Returns the memo that binds a payment to a seller's store and to the holder of a secret."""
    return "x402 " + digest(f"paradox/x402/1 {realm} {secret}".encode())


def final_memo(ceiling: Payment) -> str:
    """Returns the memo of a final payment. With the ceiling's own memo, it could buy another request as well."""
    return memo_of("bill", ceiling.id)


def final_of(network: intent.Network, ceiling: Payment, amount: int) -> intent.Intent | None:
    """Returns the unsigned payment that replaces a ceiling, or None if the file has no valid rate for the ceiling.

    Several rates can give the ceiling's fee. It takes the oldest, which a seller with an older file knows too."""
    i = ceiling.intent
    fitting = (bps for bps in network.rates(i["expires"]) if fee_at(bps, ceiling.price) == i.get("fee", 0))
    return next((_final_at(bps, ceiling, amount) for bps in fitting), None)


def read_final(network: intent.Network, ceiling: Payment, amount: int, signature: object) -> Payment | None:
    """Returns the final payment that a signature is for, or None.

    It needs no rate of the file. Those that give the ceiling's fee give at most two fees for a lower amount."""
    most, fee = ceiling.price, ceiling.intent.get("fee", 0)
    for bps in {-(-fee * 10_000 // most), ((fee + 1) * 10_000 - 1) // most} if isinstance(signature, str) else ():
        with contextlib.suppress(IntentError):
            text = intent.to_json(network, _final_at(bps, ceiling, amount) | {"sig": signature})
            signed = intent.from_json(network, text)
            return Payment(intent.verify(network, signed), signed)
    return None


def _final_at(bps: int, ceiling: Payment, amount: int) -> intent.Intent:
    """The network takes only one of a ceiling and its final payment, because they share a nonce."""
    terms = {name: value for name, value in ceiling.intent.items() if name not in ("fee", "shares", "sig")}
    shares = scale(shares_of(ceiling.intent), ceiling.price, amount)
    if not shares and terms.get("v") in _WITHOUT_SHARES:
        terms["v"] = _WITHOUT_SHARES[terms["v"]]

    split, fee = Split(amount - sum(share.amount for share in shares), shares), fee_at(bps, amount)
    return terms | split.fields() | {"memo": final_memo(ceiling)} | ({"fee": fee} if fee else {})


def base_units_of(value: object) -> int | None:
    """Reads an amount in its one decimal form."""
    return int(value) if isinstance(value, str) and re.fullmatch("0|[1-9][0-9]{0,18}", value) else None


def as_object(value: object) -> dict[str, Any]:
    """Returns a JSON object as it is, and an empty one for any other value."""
    return value if isinstance(value, dict) else {}


def encode_header(value: object) -> str:
    """Writes one of x402's headers, which are JSON objects in base64."""
    return base64.b64encode(json.dumps(value, separators=(",", ":")).encode()).decode()


def payment_header(payment: dict[str, Any]) -> str:
    """Writes a payment's header, without the route's description if that makes it long. No seller needs the echo."""
    if len(header := encode_header(payment)) <= _MAX_ECHOING_BYTES:
        return header

    extensions = {name: value for name, value in as_object(payment.get("extensions")).items() if name != "bazaar"}
    short = payment | {"extensions": extensions}
    if resource := as_object(payment.get("resource")):
        short["resource"] = {"url": resource.get("url")}
    return encode_header(short)


def decode_header(header: str | None) -> dict[str, Any]:
    """Reads one of x402's headers. A missing or malformed one is empty."""
    try:
        return decode_object(base64.b64decode(header or "", validate=True))
    except ValueError:
        return {}


def decode_object(text: object) -> dict[str, Any]:
    """Reads the JSON of an object. Any other value is empty."""
    try:
        return as_object(json.loads(text)) if isinstance(text, str | bytes) else {}
    except (ValueError, RecursionError):
        return {}


def read_payment(network: intent.Network, realm: str, payload: object) -> Payment:
    """Checks all of a payload that needs neither an offer nor a node."""
    fields = as_object(payload)
    if not is_bytes(fields.get("secret"), 32):
        raise PaymentError("invalid_payload", "payload.secret must be 32 bytes in base64url")

    try:
        signed = intent.from_json(network, json.dumps(fields.get("intent")))
        id = intent.verify(network, signed)
    except IntentError as error:
        raise PaymentError(error.code, f"payload.intent: {str(error)[:300]}") from error

    if signed["kind"] != "pay":
        raise PaymentError("wrong_kind", f"the intent is of the kind {signed['kind']}, not a payment")
    if signed.get("memo") != memo_of(realm, fields["secret"]):
        raise PaymentError("wrong_memo", "the memo is not that of this seller's realm and the secret")
    return Payment(id, signed)
