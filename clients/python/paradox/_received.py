"""Lists the shares that a wallet has received. Each amount is taken from a signed intent, and never from a row."""

from collections.abc import Iterator
from typing import Any

from ._node import Node, reading_answer
from ._shares import is_share, shares_of
from ._status import ReceivedShare
from ._unreadable import lacks_mint
from .errors import ProofError, UnreadableError


def received_shares(node: Node, wallet: str, mint: str | None, since: int | None) -> Iterator[ReceivedShare]:
    """Does what `Client.shares` does. `mint` is a key."""
    only = {"kind": None, "direction": "in", "mint": mint, "since": since}
    seen: set[str] = set()
    unreadable = None

    for row in node._history(wallet, only, False, "further shares; ask an archive, or pass since", needs_latest=False):
        with reading_answer():
            if not is_share(row) or row["id"] in seen or (mint and lacks_mint(node.network, row.get("mint"))):
                continue
        seen.add(row["id"])

        try:
            share = _proven_share(node, wallet, row)
        except UnreadableError as error:
            unreadable = error
            continue

        # A past committee can sign for any time within its epoch.
        is_stale = share.header.time < (since or 0) and node._committees.has_ended(share.header.epoch)
        if mint in (None, share.mint) and not is_stale:
            yield share

    if unreadable:
        raise unreadable


def _proven_share(node: Node, wallet: str, row: dict[str, Any]) -> ReceivedShare:
    status, signed = node._proven(id := row["id"])
    if status.state == "settled" and status.header and signed["kind"] in ("pay", "buy"):
        # A settled buy proves its ask, whose id covers the shares.
        ask = node._signed(signed["ask"], node._ask(f"/api/intents/{signed['ask']}")) if "ask" in signed else None
        if amount := dict(shares_of(ask or signed)).get(wallet):
            return ReceivedShare(id, signed, status.header, wallet, signed["mint"], amount, ask)
    raise ProofError(f"the node {node._host} lists {id} as a settled share of {wallet}, and does not prove it")
