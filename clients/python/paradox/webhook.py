"""The calls of a node's webhook, which are signed as https://www.standardwebhooks.com describes."""

import base64
import hmac
import json
import re
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Protocol

from . import encoding, intent
from ._shares import is_share
from ._unreadable import lacks_mint
from .errors import EncodingError, IntentError, WebhookError
from .request import Request

_TOLERANCE = 300  # seconds by which the time of a call may differ from the clock; it bounds replays
_LONGEST_BODY = 16 << 20  # bytes, far above the 64 kB that a node sends
_TYPES = ("wallet.settled", "wallet.confirmed", "wallet.voided")


class Headers(Protocol):
    """The headers of a request, as a dict or as any framework has them."""

    def items(self) -> Iterable[tuple[str, Any]]:
        """Returns the names and their values."""


@dataclass(frozen=True)
class WebhookPayment:
    """A payment in a webhook call. `amount` is in the mint's own unit, such as "0.5", as `Client.send` takes it."""

    id: str
    payer: str
    to: str
    mint: str
    amount: str
    base_units: int
    memo: str | None

    def pays(self, request: Request) -> bool:
        """Reports whether it has a request's payee, mint and reference, and at least its amount.

        It raises WebhookError for a request with shares, because a call shows only what one wallet has received."""
        if request.shares or "#split:" in (request.link or ""):
            raise WebhookError("webhook: a call cannot show that a request with shares is paid, but find_payment can")

        same = (self.to, self.mint, self.memo) == (request.to, request.mint, request.reference)
        return same and bool(self.memo) and self.base_units >= (request.amount or 1)


@dataclass(frozen=True)
class WebhookShare:
    """The share that the wallet `to` has received of a payment or a sale, with the units of a WebhookPayment.

    Its `memo` is the main payee's reference, so a share pays no request of this wallet."""

    id: str
    payer: str
    to: str
    mint: str
    amount: str
    base_units: int
    memo: str | None


@dataclass(frozen=True)
class WebhookEvent:
    """A call of a node's webhook. It is that node's word, and has no receipts.

    `id` is the same in each repetition. `type` is wallet.settled, wallet.confirmed, wallet.voided, or one of a newer
    node, which has no payments. `payments` are those to the wallet, without what it has paid, sold or earned as fees.
    `shares` are its shares of payments and sales, which `payments` never has.
    `unreadable` has the ids of further payments and shares, in mints that the network file lacks.
    `paradox network update` gets those.
    """

    id: str
    type: str
    height: int
    payments: tuple[WebhookPayment, ...]
    unreadable: tuple[str, ...] = ()
    shares: tuple[WebhookShare, ...] = ()


def read_webhook(network: intent.Network, secret: str, headers: Headers, body: bytes | str) -> WebhookEvent:
    """Checks the signature and the time of a call, and reads it. `body` is unparsed, and at most 16 MiB."""
    if not isinstance(body, bytes | bytearray | str):
        raise WebhookError("webhook: the body must be the text or the bytes that came, not parsed JSON")
    if isinstance(body, str):
        body = body[: _LONGEST_BODY + 1].encode(errors="replace")
    if len(body) > _LONGEST_BODY:
        raise WebhookError("webhook: its body has more than 16 MiB")
    call = _verify(secret, headers, body)

    try:
        message = json.loads(body)
        if not isinstance(message["type"], str):
            raise TypeError("its type is not a text")
        if message["type"] not in _TYPES:
            return WebhookEvent(call, message["type"], 0, ())
        data = message["data"]
        if type(data["height"]) is not int or data["height"] < 0:
            raise ValueError("its height is not a whole number")
        received = [i for i in data["intents"] if (i["kind"] == "pay" or is_share(i)) and i["direction"] == "in"]
        for i in received:
            encoding.cid_digest(encoding.RAW, i["id"])

        unreadable = tuple(i["id"] for i in received if lacks_mint(network, i["mint"]))
        rows = [(i, _fields(network, data["wallet"], i)) for i in received if not lacks_mint(network, i["mint"])]
        payments = tuple(WebhookPayment(*fields) for i, fields in rows if not is_share(i))
        shares = tuple(WebhookShare(*fields) for i, fields in rows if is_share(i))
        return WebhookEvent(call, message["type"], data["height"], payments, unreadable, shares)
    except (ValueError, KeyError, TypeError, EncodingError, IntentError) as error:
        raise WebhookError(f"webhook: the body is not that of a node of {network.name}: {error!r}") from error


def _verify(secret: str, headers: Headers, body: bytes) -> str:
    """Returns the id of a call whose signature and time hold."""
    try:
        key = base64.b64decode((secret or "").strip().removeprefix("whsec_"), validate=True)
    except ValueError:
        key = b""
    if not key:
        raise WebhookError("webhook: the secret is not whsec_ and base64")

    found = {name.lower(): str(value) for name, value in headers.items()}
    call, seconds, signatures = (found.get(f"webhook-{name}", "") for name in ("id", "timestamp", "signature"))
    mac = hmac.new(key, f"{call}.{seconds}.".encode(errors="replace"), "sha256")
    mac.update(body)
    want = b"v1," + base64.b64encode(mac.digest())
    if not any(hmac.compare_digest(s, want) for s in signatures.encode(errors="replace").split()):
        raise WebhookError("webhook: no signature holds; compare the secret, and pass the body as it came")
    if not re.fullmatch(r"[0-9]{1,11}", seconds) or abs(time.time() - int(seconds)) > _TOLERANCE:
        raise WebhookError("webhook: its time is more than five minutes from this clock")
    return call


def _fields(network: intent.Network, to: str, i: dict[str, Any]) -> tuple[str, str, str, str, str, int, str | None]:
    """Returns the fields that a payment and a share have."""
    if not re.fullmatch(r"[0-9]{1,20}", i["amount"]):
        raise ValueError("an amount is not a number of base units")
    if not isinstance(i.get("memo"), str | None):
        raise TypeError("a memo is not a text")
    for wallet in (i["counterparty"], to):
        encoding.unbase58(wallet, 32)

    mint, base = network.mint(i["mint"]), int(i["amount"])
    amount = intent.units(base, mint.decimals)
    return i["id"], i["counterparty"], to, mint.mint, amount, base, i.get("memo")
