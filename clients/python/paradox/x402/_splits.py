"""The shares of an offer's price, which the offer lists in `extra.splits` (docs/spec/x402.md)."""

from typing import Any

from .. import intent
from .._shares import MAX_SHARES
from ..errors import IntentError
from ..splitting import Share, Shares, Split, split_price
from ._wire import PaymentError, as_object, base_units_of

# The highest price, in base units. Shares that do not fit into it fit into none.
_HIGHEST_PRICE = 2**63 - 1


def split_of(offer: dict[str, Any]) -> Split:
    """Divides the amount of an offer as its splits say. It raises `invalid_offer` if no payment could have them."""
    splits = as_object(offer.get("extra")).get("splits")
    if splits is None:
        return Split(int(offer["amount"]))
    if not isinstance(splits, list) or len(splits) > MAX_SHARES:
        raise _malformed()

    try:
        return split_price(int(offer["amount"]), offer["payTo"], [_read_share(split) for split in splits], 0)
    except IntentError as error:
        detail = "extra.splits must name wallets, and leave a part of the amount for payTo"
        raise PaymentError("invalid_offer", detail) from error


def extra_of(network: intent.Network, offer: dict[str, Any], of_seller: Shares | None) -> dict[str, Any]:
    """Returns the `extra` of an offer with its splits. Its own shares or splits take the place of the seller's."""
    extra = dict(offer["extra"])
    own, listed = extra.pop("shares", None), extra.pop("splits", None)
    if own is not None and listed is not None:
        raise ValueError("a route's extra has both shares and splits, and only one of them can divide the price")

    parts = split_of(offer).shares if listed is not None else of_seller if own is None else own
    shares = split_price(int(offer["amount"]), offer["payTo"], parts, network.mint(offer["asset"]).decimals).shares
    return extra | ({"splits": [{"payTo": to, "amount": str(amount)} for to, amount in shares]} if shares else {})


def wallets_of(network: intent.Network, pay_to: str, shares: Shares | None) -> list[str]:
    """Returns the further wallets that a seller's shares name, and raises if the shares fit no price in any mint."""
    decimals = max(mint.decimals for mint in network.mints)
    return [share.to for share in split_price(_HIGHEST_PRICE, pay_to, shares, decimals).shares]


def _read_share(split: object) -> Share:
    to, amount = as_object(split).get("payTo"), base_units_of(as_object(split).get("amount"))
    if not isinstance(to, str) or amount is None:
        raise _malformed()
    return Share(to, amount)


def _malformed() -> PaymentError:
    form = f"a list of up to {MAX_SHARES} objects with payTo and an amount in base units"
    return PaymentError("invalid_offer", f"extra.splits must be {form}")
