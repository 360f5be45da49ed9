"""Divides a price among its payees (docs/spec/request.md). Nothing here asks a node, a clock or an outbox."""

import itertools
import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from . import encoding as enc
from ._shares import MAX_SHARES, Share, as_field, issuer_of, payees_of, shares_of, total_of
from .errors import EncodingError, IntentError
from .intent import base_units

__all__ = ["Share", "Shares", "Split", "payees_of", "scale", "shares_of", "split_ask", "split_price", "total_of"]

# Wallets with their parts of a price. A text is a percentage such as "2.5%", or an amount in the mint's own unit.
# A Share is in base units.
type Shares = Mapping[str, str] | Iterable[tuple[str, str] | Share]

_MAX_PARTS = 64  # It bounds the input, in which several parts can name one wallet.
_PERCENTAGE = re.compile(r"([0-9]{1,3})(?:\.([0-9]{1,2}))?%")
_FORM = 'must map wallets to percentages or amounts, as in {platform: "10%", referrer: "0.5"}'


class Split(NamedTuple):
    """A divided price. The main payee receives `amount`, and `shares` are in the order that an intent needs."""

    amount: int
    shares: tuple[Share, ...] = ()

    def fields(self) -> dict[str, Any]:
        """Returns the fields `amount` and, if there are any, `shares` of a payment."""
        return {"amount": self.amount} | ({"shares": as_field(self.shares)} if self.shares else {})


def split_price(price: int, to: str, shares: Shares | None, decimals: int) -> Split:
    """Takes shares out of a price in base units, and leaves the rest to `to`.

    A percentage rounds down, the parts of one wallet are added up, and a share of 0 is left out."""
    return _divide(price, to, _sums(price, shares, decimals))


def split_ask(price: int, seller: str, item: str, shares: Shares | None, decimals: int, royalty: int) -> Split:
    """Does what `split_price` does for an ask, and adds a royalty in base units for the item's issuer."""
    sums, issuer = _sums(price, shares, decimals), issuer_of(item)
    if issuer is None or issuer == seller:
        return _divide(price, seller, sums)

    if issuer in sums:
        detail = "has the item's issuer, whose share must be exactly its royalty. A second wallet can take a commission"
        raise IntentError("ask_mismatch", "shares", detail)
    return _divide(price, seller, sums | ({issuer: royalty} if royalty else {}))


def scale(shares: Iterable[Share], old: int, new: int) -> tuple[Share, ...]:
    """Returns the shares that keep their proportions, rounded down, when a price changes. It omits a share of 0."""
    return tuple(Share(to, amount * new // old) for to, amount in shares if amount * new >= old)


def _divide(price: int, to: str, sums: dict[str, int]) -> Split:
    shares = [Share(wallet, amount) for wallet, amount in sums.items() if wallet != to]
    if len(shares) > MAX_SHARES:
        detail = f"has {len(shares)} further payees, and at most {MAX_SHARES} are allowed, including any royalty"
        raise IntentError("bad_encoding", "shares", detail)

    rest = price - sum(share.amount for share in shares)
    if sums and rest < sums.get(to, 1):
        raise IntentError("bad_amount", "shares", "leaves too little of the price for the main payee")
    return Split(rest, tuple(sorted(shares, key=lambda share: _key_of(share.to))))


def _sums(price: int, shares: Shares | None, decimals: int) -> dict[str, int]:
    """Returns the base units of each wallet whose parts are not 0."""
    given = shares.items() if isinstance(shares, Mapping) else () if shares is None else shares
    if isinstance(given, str) or not isinstance(given, Iterable):
        raise IntentError("bad_encoding", "shares", _FORM)

    parts = list(itertools.islice(given, _MAX_PARTS + 1))
    if len(parts) > _MAX_PARTS:
        raise IntentError("bad_encoding", "shares", f"has more than {_MAX_PARTS} parts")

    sums: dict[str, int] = {}
    for part in parts:
        wallet, amount = _read_part(part, price, decimals)
        _key_of(wallet)
        sums[wallet] = sums.get(wallet, 0) + amount
    return {wallet: amount for wallet, amount in sums.items() if amount}


def _read_part(part: object, price: int, decimals: int) -> Share:
    match part:
        case Share(_, amount) if type(amount) is int and amount >= 0:
            return part
        case [str(wallet), str(text)]:
            return Share(wallet, _base_units_of(text, price, decimals))
    raise IntentError("bad_encoding", "shares", _FORM)


def _base_units_of(text: str, price: int, decimals: int) -> int:
    percentage = _PERCENTAGE.fullmatch(text)
    if percentage and (bps := int(percentage[1] + (percentage[2] or "").ljust(2, "0"))) <= 10_000:
        return price * bps // 10_000

    try:
        return base_units(text, decimals)
    except IntentError:
        forms = f"a percentage up to 100% with at most 2 decimals nor an amount with at most {decimals}"
        raise IntentError("bad_amount", "shares", f"has {text[:24]!r}, which is neither {forms}") from None


def _key_of(wallet: str) -> bytes:
    try:
        return enc.unbase58(wallet, 32)
    except EncodingError as error:
        raise IntentError("bad_encoding", "shares", f"has a wallet that is not an address: {error}") from None
