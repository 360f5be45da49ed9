"""Finds the royalty that an ask must pay. The members demand the exact amount, so a node that lies about it can only
get the ask refused."""

import urllib.parse
from typing import Any

from ._fees import fee_at
from ._node import NO_ANSWER, reading_answer
from ._sender import Sender
from ._shares import MAX_ROYALTY, as_field, issuer_of, shares_of
from .errors import IntentError, NodeError
from .intent import Intent, deposited_item
from .splitting import Shares, split_ask

_CLOSING = 2**64 - 1  # the requested amount of an entry that its owner is closing
_FEE_ENTRY = 0  # the number of the entry that takes the fees, which never closes


def with_shares(client: Sender, ask: Intent, shares: Shares | None, reference: str) -> Intent:
    """Returns the wish of an ask with its shares, including the royalty that is due."""
    if not isinstance(ask["item"], str):  # The check of the wish reports that.
        return ask

    decimals = client.network.mint(ask["mint"]).decimals
    split = split_ask(ask["amount"], ask["from"], ask["item"], shares, decimals, _royalty(client, ask, reference))
    return ask | {"shares": as_field(split.shares)}


def require_entries(client: Sender, issuer: str) -> None:
    """Raises IntentError unless an issuer can be paid in every mint."""
    if missing := [mint.symbol for mint in client.network.mints if not _can_be_paid(client, issuer, mint.mint)]:
        commands = " and ".join(f"`paradox wallet open {issuer} {symbol}`" for symbol in missing)
        cause = "needs an entry of the issuer in every mint, since a resale in any other would pay it nothing"
        raise IntentError("no_entry", "royalty", f"{cause}. Run {commands}")


def _royalty(client: Sender, ask: Intent, reference: str) -> int:
    issuer = issuer_of(ask["item"])
    if issuer is None or issuer in (ask["from"], issuer_of(deposited_item(""))):
        return 0

    # A repeated call returns its first ask, even if the issuer has opened or closed its entry since.
    for earlier in client.outbox.attempts(reference):
        if all(earlier.get(term) == ask[term] for term in ("kind", "item", "amount")):
            return dict(shares_of(earlier)).get(issuer, 0)

    rate = _rate_of(client, ask["item"])
    return fee_at(rate, ask["amount"]) if rate and _can_be_paid(client, issuer, ask["mint"]) else 0


def _rate_of(client: Sender, item: str) -> int:
    """Returns the royalty of an item in hundredths of a percent, or 0 if it is not issued yet."""
    try:
        answer: dict[str, Any] = client._ask(f"/api/items/{urllib.parse.quote(item, safe='/:')}?limit=1")
    except (NodeError, *NO_ANSWER) as error:
        is_unknown = isinstance(error, NodeError) and error.status in (400, 404)
        if is_unknown or not client.file.has_splits:
            return 0
        raise

    with reading_answer():
        if type(rate := answer.get("royalty", 0)) is not int or not 0 <= rate <= MAX_ROYALTY:
            raise ValueError("the royalty is not a rate that an item can have")
        return rate


def _can_be_paid(client: Sender, wallet: str, mint: str) -> bool:
    told = client._ask(f"/api/wallets/{wallet}?limit=1")
    with reading_answer():
        own = [entry for entry in told["entries"] if entry["mint"] == mint]
        return any(int(entry["requested"]) != _CLOSING or entry["number"] == _FEE_ENTRY for entry in own)
