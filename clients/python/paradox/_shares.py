"""What shares and royalties add to the checks, the text and the encodings of an intent (docs/spec/shares.md)."""

from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from . import encoding as enc
from .errors import EncodingError, IntentError

FIELDS = ("shares", "royalty")
MAX_SHARES = 3  # enough for a royalty, a platform and a referrer
MAX_ROYALTY = 2500  # in hundredths of a percent
RULE = f"must be a list of 1 to {MAX_SHARES} shares with to and amount, sorted by their keys as bytes, each key once"
FIELD_OF_KIND = {"pay": "shares", "ask": "shares", "issue": "royalty"}

_MAX_TOTAL = 2**63 - 1


class Share(NamedTuple):
    """What a further payee receives, in base units."""

    to: str
    amount: int


def field_of(i: dict[str, Any]) -> str | None:
    """Returns `shares` or `royalty` if an intent has that field.

    A stored intent of `v` 1 has neither, though it can hold a program's own data under these names."""
    name = FIELD_OF_KIND.get(i.get("kind", ""))
    return name if name and i.get(name) and i.get("v") not in (1, 3) else None


def shares_of(i: dict[str, Any]) -> tuple[Share, ...]:
    """Returns the shares of a payment or an ask."""
    return tuple(Share(s["to"], s["amount"]) for s in i["shares"]) if field_of(i) == "shares" else ()


def as_field(shares: Iterable[Share]) -> list[dict[str, Any]] | None:
    """Returns shares as an intent holds them, or None if there are none."""
    return [{"to": to, "amount": amount} for to, amount in shares] or None


def total_of(i: dict[str, Any]) -> int:
    """Returns what a payment or a buy costs without its fee. For an ask, it returns the price."""
    on_top = shares_of(i) if i["kind"] == "pay" else ()
    return int(i.get("amount", 0) + sum(share.amount for share in on_top))


def payees_of(i: dict[str, Any]) -> dict[str, int]:
    """Returns what each wallet receives of a payment, or of the price of an ask. The main payee comes first."""
    shares = dict(shares_of(i))
    if i["kind"] == "ask":
        return {i["from"]: i["amount"] - sum(shares.values()), **shares}
    return {i["to"]: i["amount"], **shares} if i["kind"] == "pay" else {}


def is_share(row: dict[str, Any]) -> bool:
    """Reports whether a row of a history or a webhook is a share. It has the id and the kind of its payment or sale."""
    return row.get("leg") == "share"


def issuer_of(item: str | None) -> str | None:
    """Returns the issuer of an item, or None if the item is a mint."""
    issuer, slash, _ = (item or "").partition("/")
    return issuer if slash else None


def check_terms(i: dict[str, Any]) -> None:
    """Makes those checks of shares and royalties whose code is bad_encoding."""
    field = field_of(i)
    if field == "royalty" and not (type(i[field]) is int and 1 <= i[field] <= MAX_ROYALTY):
        raise IntentError("bad_encoding", field, f"must be 1 to {MAX_ROYALTY} hundredths of a percent")
    if field != "shares":
        return

    keys = _keys_of(i["shares"])
    if not keys or keys != sorted(set(keys)):
        raise IntentError("bad_encoding", field, RULE)
    if i["kind"] == "pay" and i["to"] in dict(shares_of(i)):
        raise IntentError("bad_encoding", field, "has the payee, whose part belongs in the amount")


def _keys_of(shares: object) -> list[bytes] | None:
    """Returns the keys of some shares, or None if they do not have the form of shares."""
    if not isinstance(shares, list | tuple) or len(shares) > MAX_SHARES:
        return None
    if not all(isinstance(s, dict) and s.keys() == {"to", "amount"} and type(s["amount"]) is int for s in shares):
        return None

    try:
        return [enc.unbase58(share["to"], 32) for share in shares]
    except EncodingError:
        return None


def check_amounts(i: dict[str, Any]) -> None:
    """Checks the wallets and the amounts of shares that are well-formed."""
    shares = shares_of(i)
    for share in shares:
        if share.to == i["from"]:
            raise IntentError("self_trade", "shares", "has the wallet itself")
        if share.amount < 1:
            raise IntentError("bad_amount", "shares", "must each be at least 1 base unit")

    if shares and total_of(i) > _MAX_TOTAL:
        raise IntentError("bad_amount", "shares", "must be at most 2^63-1 base units together with the amount")
    if i["kind"] == "ask" and payees_of(i)[i["from"]] < 1:
        raise IntentError("bad_amount", "shares", "must together be less than the price")


def in_words(i: dict[str, Any], lines: dict[str, str], money: Callable[[int], str]) -> list[str]:
    """Returns the lines of the text, given the usual ones by their fields, and how to write an amount in its unit."""
    if i["kind"] == "issue":
        percent = f"{i['royalty'] // 100}.{i['royalty'] % 100:02}".rstrip("0").rstrip(".") + "%"
        summary = f"whoever resells this item pays you {percent} of the price, and nobody can change that"
        added = {"item": f"\nroyalty: {i['royalty']} ({percent})"}
    else:
        summary = _summary(i, money)
        names = {issuer_of(i.get("item")): "royalty"}
        added = {"amount": "".join(f"\n{names.get(to, 'share')}: {n} ({money(n)}) to {to}" for to, n in shares_of(i))}

    added["kind"] = f"\nsummary: {summary}"
    return [line + added.get(field, "") for field, line in lines.items()]


def _summary(i: dict[str, Any], money: Callable[[int], str]) -> str:
    if i["kind"] == "pay":
        return f"you pay {money(total_of(i) + (i.get('fee') or 0))} in all: the amount, each share and any fee below"

    proceeds = money(max(0, i["amount"] - sum(share.amount for share in shares_of(i))))
    return f"you receive {proceeds} of the price of {money(i['amount'])}, and the rest goes to the wallets below"
