"""Keeps the receipts of references, which answer for heights that the node has deleted (docs/spec/wishes.md)."""

import contextlib
import json
import math
import struct
from typing import Any

from . import intent
from ._node import BAD_ANSWER, Node
from ._status import Status
from .errors import NodeError
from .outbox import Outbox
from .receipt import Header

_MAX_EVENT_PAGES = 50  # only the events of one height lie between a header's cut and its settlement
_SETTLED = struct.Struct("<9xQ32s4x")  # the height and the header's digest in that event (docs/spec/events.md)


def keep(outbox: Outbox, status: Status) -> None:
    """Stores the receipt of a settled intent, or withdraws one that the chain is said to have undone.
    It also notes the failure of an opening."""
    id = status.successor or status.id
    if status.state == "dropped" or status.stalled:
        outbox._doubt_opening(id)
    if status.state == "settled" and status.receipt:
        short = {name: value for name, value in status.receipt.items() if name != "epochs"}
        if epochs := status.receipt.get("epochs"):  # No node deletes these, and they outgrow all else.
            short["epochs_omitted"] = len(epochs)
        outbox._keep_receipt(id, short)
    elif status.state == "dropped" or status.code == "undone":
        outbox._keep_receipt(id, None)


def recall(node: Node, outbox: Outbox, id: str, unknown: NodeError) -> dict[str, Any] | None:
    """Returns an answer with the kept receipt of an intent, if the node lacks its height."""
    if unknown.status != 404 or not unknown.first or not (kept := outbox._kept_receipt(id)):
        return None

    signed, receipt = kept
    with contextlib.suppress(*BAD_ANSWER):
        shown = json.loads(intent.to_json(node.network, signed))
        answer = {"state": "settled", "intent": shown, "accepted": {"proof": receipt}}
        header = node._status(id, answer).header
        gaps = unknown.missing or [range(unknown.first)]

        # The network forgets only the nonces of session keys.
        is_undone = "signer" not in signed and node._nonces(signed["from"], signed["from"]).is_free(signed["nonce"])
        if header and any(header.height in gap for gap in gaps) and not is_undone and _has_settled(node, header):
            rivals = (other for other in outbox._sharing(signed) if other != id)
            memory = max(node.network.max_age.values()) if "signer" in signed else math.inf
            is_replaced = any(0 < _settled_at(node, outbox, other) - header.time < memory for other in rivals)
            return None if is_replaced else answer
    return None


def _has_settled(node: Node, header: Header) -> bool:
    """Reports whether the node shows that the vault has settled a header. No node deletes the vault's events."""
    after = header.cut_number
    with contextlib.suppress(*BAD_ANSWER, struct.error):
        for _ in range(_MAX_EVENT_PAGES):
            page = node._ask(f"/api/vault/events?limit=200&after={int(after)}")
            digests = dict(_SETTLED.unpack(bytes.fromhex(e["event"])) for e in page["events"] if e["kind"] == "settled")
            if header.height in digests:
                return bool(digests[header.height] == header.digest)
            if not (after := page.get("next")):
                break

    # A node that has just joined lacks old events. Only a new generation undoes a height.
    return bool(node._ask("/api/status")["generation"] == header.generation)


def _settled_at(node: Node, outbox: Outbox, id: str) -> int:
    """Returns the time of an intent's receipt in the outbox or at the node, or 0."""
    with contextlib.suppress(*BAD_ANSWER):
        kept = outbox._kept_receipt(id)
        answer = {"state": "settled", "accepted": {"proof": kept[1]}} if kept else node._ask(f"/api/intents/{id}")
        if header := node._status(id, answer).header:
            return int(header.time)
    return 0
