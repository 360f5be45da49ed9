"""Reads the payments that releases up to 0.10.0 have stored without a reference.

Their callers were told that repeating a failed call is safe, and such a call can come back with a reference."""

import json
import sqlite3
import time

from ._nonces import Nonces, slot_of
from ._shares import total_of
from .errors import UnfinishedError
from .intent import Intent

# A row that has its id as its name is forgotten.
_PAYMENT = "named = 0 AND name != id AND json_extract(signed, '$.kind') = 'pay'"
# Its last call has ended without an outcome, or a retry was running.
_UNCERTAIN_STATES = "'open', 'claimed', 'stalled'"
UNCERTAIN = f"({_PAYMENT} AND state IN ({_UNCERTAIN_STATES}))"
# Its row does not show whether its first call has returned, been killed, or lost the answer to a list.
_LISTED_STATES = f"{_UNCERTAIN_STATES}, 'sent', 'reported'"
# It was refused, and an equal payment has got its nonce. A node that has kept it can still make it win.
_REPLACED = f"({_PAYMENT} AND state = 'refused')"
# It outlasts its expiry, since its job can come back at any time.
KEPT = f"({_PAYMENT} AND state IN ({_LISTED_STATES}, 'refused'))"
# What makes two payments equal. A job can come back with another session key.
_TERMS = ("network", "from", "to", "mint", "amount", "memo")


def _first_attempts(db: sqlite3.Connection, states: str) -> list[tuple[str, str, str, Intent]]:
    """Returns the id, name, state and intent of the first attempt in some states of each payment, the oldest first."""
    query = (
        f"SELECT id, name, state, signed, MIN(rowid) AS place FROM attempts WHERE {_PAYMENT} AND state IN ({states})"
        " GROUP BY name ORDER BY place"
    )
    return [(id, name, state, json.loads(signed)) for id, name, state, signed, _ in db.execute(query)]


def listed(db: sqlite3.Connection) -> dict[str, Intent]:
    """Returns the uncertain payments, and those whose rows do not show whether their first call has returned."""
    return {id: signed for id, _, _, signed in _first_attempts(db, _LISTED_STATES)}


def name_of(db: sqlite3.Connection, id: str) -> str | None:
    """Returns the name of the payment without a reference that has an attempt."""
    row = db.execute(f"SELECT name FROM attempts WHERE id = ? AND {_PAYMENT}", (id,)).fetchone()
    return row[0] if row else None


def check_equal(db: sqlite3.Connection, draft: Intent, reference: str, nonces: Nonces) -> int | None:
    """Raises UnfinishedError if a new payment could settle beside an equal one whose call may have failed.

    A node can keep what it has refused. So the new payment takes the nonce of a refused one, which this returns."""
    failed = _first_attempts(db, f"{_LISTED_STATES}, 'failed'")
    whole = {**draft, "amount": total_of(draft)}  # A job can also come back with shares, which come out of its price.
    equal = [row for row in failed if all(row[3].get(term) == whole.get(term) for term in _TERMS)]
    for id, _, state, _ in equal:
        if state != "failed":
            raise UnfinishedError(id, reference)

    for id, name, _, old in equal:
        if slot_of(old) != slot_of({**draft, "nonce": old["nonce"]}):
            continue
        if not nonces.is_free(old["nonce"]) or _has_heir(db, id):
            raise UnfinishedError(id, reference)

        db.execute("UPDATE attempts SET state = 'refused' WHERE name = ?", (name,))
        return int(old["nonce"])
    return None


def reopen(db: sqlite3.Connection, heir: str) -> None:
    """Makes a replaced payment uncertain, given the equal one that has lost their nonce."""
    place = "key, nonce, json_remove(wish, '$.fee')"  # Releases up to 0.11.0 have stored the fee in a wish.
    same = f"({place}) = (SELECT {place} FROM attempts WHERE id = ?)"
    db.execute(f"UPDATE attempts SET state = 'open' WHERE {_REPLACED} AND {same}", (heir,))


def _has_heir(db: sqlite3.Connection, id: str) -> bool:
    """Reports whether an unexpired wish that is not refused has got the nonce of a refused one."""
    query = (
        "SELECT 1 FROM attempts old JOIN attempts heir USING (key, nonce)"
        " WHERE old.id = ? AND heir.expires > ? AND heir.state NOT IN ('failed', 'refused', 'barred')"
    )
    return db.execute(query, (id, int(time.time()))).fetchone() is not None
