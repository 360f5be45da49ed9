"""A program's policies and hooks judge an offer by its `payTo`, and may not know `extra.splits`. So upstream's client
sees every payee in that field, joined by "+" (docs/spec/x402.md)."""

from typing import Any

import httpx

from ._wire import as_object, decode_header, encode_header


def _has_splits(offer: object) -> bool:
    fields = as_object(offer)
    return isinstance(fields.get("payTo"), str) and isinstance(as_object(fields.get("extra")).get("splits"), list)


def with_main_payee(offer: dict[str, Any]) -> dict[str, Any]:
    """Returns an offer as its seller has made it, with only the main payee in `payTo`."""
    return offer | {"payTo": offer["payTo"].partition("+")[0]} if _has_splits(offer) else offer


def with_all_payees(offer: dict[str, Any]) -> dict[str, Any]:
    """Returns an offer whose `payTo` has the main payee, and then the wallet of each share."""
    if not _has_splits(offer):
        return offer

    wallets = (as_object(split).get("payTo") for split in offer["extra"]["splits"])
    payees = [with_main_payee(offer)["payTo"], *(wallet for wallet in wallets if isinstance(wallet, str))]
    return offer | {"payTo": "+".join(payees)}


def show_payees(network: str, response: httpx.Response) -> None:
    """Changes a response so that the offers of a network name all their payees."""
    required = decode_header(response.headers.get("payment-required")) if response.status_code == 402 else {}
    if not isinstance(offers := required.get("accepts"), list):
        return

    shown = [with_all_payees(offer) if as_object(offer).get("network") == network else offer for offer in offers]
    if shown != offers:
        response.headers["payment-required"] = encode_header(required | {"accepts": shown})
