"""Lets the repeat of an opening, a buy or an issue keep its nonce after a node's word against it.

Their callers give no reference, so the outbox names them by their content (docs/spec/wishes.md)."""

import hashlib
import time

from . import intent
from ._moved import look_up
from ._nonces import slot_of
from ._proofs import PATIENCE, seek_with_user, user_of
from ._sender import Sender
from .intent import Intent
from .outbox import OPENING, Record
from .sessions import has_same_end, terms_of
from .signature import Keypair


def _digest(*parts: object) -> str:
    return hashlib.sha256(" ".join(map(str, parts)).encode()).hexdigest()[:16]


def _openings_of(i: Intent) -> str:
    """Returns the prefix of the references of a wallet's openings for the key that an opening or a revoke names."""
    return f"{OPENING}{_digest(i['network'], i['from'], i.get('to'))} "


def opening_reference(draft: Intent) -> str:
    """Returns the reference of a new opening."""
    return _openings_of(draft) + _digest(*terms_of(draft), *filter(None, [draft.get("ends")]))


def _is_repeat(first: Intent, draft: Intent) -> bool:
    return terms_of(first) == terms_of(draft) and (not draft.get("ends") or has_same_end(first, draft))


def continued_opening(client: Sender, key: Keypair, draft: Intent) -> Intent | None:
    """Returns the opening that a draft continues, or frees its reference and returns None.

    Each opening grants its whole limit, and a node can use one that it has refused. So after a failure, only the
    receipt of another intent moves an equal opening to another nonce."""
    outbox = client.outbox
    for record in outbox._with_prefix(_openings_of(draft)):
        if not any(_is_repeat(attempt, draft) for attempt in record.attempts):
            continue

        if _is_in_doubt(client, record):
            proof, user = seek_with_user(client, record.attempts[-1], patience=PATIENCE)
            if user and (own := next((i for i in record.attempts if i["sig"] == user["sig"]), None)):
                return own
            if proof is None:
                return _under_its_nonce(client, key, record, draft)

        outbox.forget(record.reference)
    return None


def end_openings(client: Sender, revoke: Intent) -> None:
    """Makes the next opening for a key a new one, once a node has taken a later revoke."""
    for record in client.outbox._with_prefix(_openings_of(revoke)):
        first = record.attempts[0]
        is_earlier = (first["created"], first["nonce"]) < (revoke["created"], revoke["nonce"])
        if is_earlier and _is_in_doubt(client, record):
            client.outbox.forget(record.reference)


def failed_openings(client: Sender, draft: Intent) -> list[Intent]:
    """Returns the signatures of the openings for a draft's key that have failed, also if they have expired since."""
    records = client.outbox._with_prefix(_openings_of(draft))
    return [i for record in records if _has_failed(client, record) for i in record.attempts]


def _is_in_doubt(client: Sender, opening: Record) -> bool:
    """Reports whether an opening has failed, and can still count."""
    return any(i["expires"] > time.time() for i in opening.attempts) and _has_failed(client, opening)


def _has_failed(client: Sender, opening: Record) -> bool:
    """Reports whether the last that its caller has heard of an opening is a failure."""
    if opening.stage in ("new", "taken", "foreign"):
        return False
    return not any(client.outbox._kept_receipt(client._id(i)) for i in opening.attempts)


def continued_trade(client: Sender, key: Keypair, record: Record, draft: Intent) -> Intent | None:
    """Returns the buy or the issue that a draft continues, or None if it needs another nonce.

    The network takes only one of each, so it needs no receipt of the intent that has the nonce."""
    last = record.attempts[-1]
    if record.stage == "foreign":
        return None

    if answer := look_up(client, id := client._id(last)):
        status = client._status(id, answer)
        if status.state != "dropped":
            return None if status.stalled else last
    elif last["expires"] > time.time() and _is_free(client, last):
        may_be_for_fee = record.stage == "refused" and draft.get("fee") != last.get("fee")
        return _under_its_nonce(client, key, record, draft) if may_be_for_fee else last

    if user := user_of(client, last):
        return next((i for i in record.attempts if i["sig"] == user["sig"]), None)
    return _under_its_nonce(client, key, record, draft) if last["expires"] > time.time() else None


def _is_free(client: Sender, signed: Intent) -> bool:
    wallet, signer, nonce = slot_of(signed)
    return client._nonces(wallet, signer).is_free(nonce)


def _under_its_nonce(client: Sender, key: Keypair, record: Record, draft: Intent) -> Intent:
    """Signs a wish again with the fee and the times of a draft. If the node calls its nonce used, a new signature
    would only prolong the doubt, so it returns the last one."""
    last = record.attempts[-1]
    is_same = draft["created"] <= last["created"] and draft.get("fee") == last.get("fee")
    if is_same or not _is_free(client, last):
        return last

    kept = {name: value for name, value in last.items() if name != "fee"}
    signed = intent.sign(client._rate.allowing, key, kept | draft)
    return client.outbox.renew(client.network, record, signed).attempts[-1]
