"""The outbox: what was signed for each wish, and the nonces that it holds."""

import contextlib
import functools
import hashlib
import json
import os
import sqlite3
import threading
import time
import uuid
import weakref
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from . import intent
from .errors import NodeError, ReferenceConflictError
from .intent import Intent, Network

_WINDOW = 1024  # the nonces of a key above its floor
_MARGIN = 60  # seconds for which a nonce is held after its intent's expiry, because leaders' clocks differ
_LATE_SHARE = 10  # in the last tenth of a lifetime, a caller may have no time left to repeat a call
_REFUND_WAIT = 600  # seconds for which a refund waits for those of other processes, each of which makes a few requests

# A row is one signed intent. The rows of a wish share its name and one nonce. The state is one of:
# signed (it has not left), sent, refused (when it first left), open (it has no reference, and its answer was lost
# or its wait has stalled),
# claimed (it was open, and a call sends it again), foreign (another outbox signed the same bytes for another wish).
# Retries of an open wish move `expires` beyond the intent's own expiry.
# A row of `offers` is a resting intent that upkeep or its user has cancelled (_offers.py).
_SCHEMA = """
CREATE TABLE IF NOT EXISTS intents (
    id TEXT PRIMARY KEY, name TEXT NOT NULL, named INTEGER NOT NULL, wish TEXT NOT NULL, key TEXT NOT NULL,
    nonce INTEGER NOT NULL, expires INTEGER NOT NULL, signed TEXT NOT NULL, state TEXT NOT NULL);
CREATE INDEX IF NOT EXISTS by_name ON intents (name);
CREATE INDEX IF NOT EXISTS by_nonce ON intents (key, nonce);
CREATE INDEX IF NOT EXISTS by_age ON intents (named, state, expires);
CREATE TABLE IF NOT EXISTS offers (
    key TEXT NOT NULL, nonce INTEGER NOT NULL, expires INTEGER NOT NULL, signed TEXT NOT NULL,
    cancel TEXT, successor TEXT, ended TEXT, PRIMARY KEY (key, nonce));
"""


def window_full(cause: str = "") -> NodeError:
    """Returns the error of a key that has no free nonce."""
    text = "all nonces of the key are in use; wait until one of its intents is settled"
    return NodeError(200, "nonce_out_of_window", f"{text}: {cause}" if cause else text)


@dataclass(frozen=True)
class Nonces:
    """A node's view of the nonces of a key. `taken` has a 1 for each nonce from `next` on that is in use."""

    floor: int
    next: int
    taken: str

    def is_free(self, nonce: int) -> bool:
        """Reports whether the node knows no intent with a nonce."""
        return 0 < self.next <= nonce and not self.taken.startswith("1", nonce - self.next)


@dataclass(frozen=True)
class Record:
    """Everything that was signed for a wish, the newest last. `resumed` tells that an earlier call signed it,
    and `lapsed` that this call comes too late to be its retry."""

    name: str
    attempts: tuple[Intent, ...]
    resumed: bool
    lapsed: bool = False


def _wish(i: Intent) -> str:
    """Returns what an intent asks for, without nonce, times and signature."""
    frame = {"created", "expires", "v", "sig"} | (set() if i["kind"] == "cancel" else {"nonce"})
    return json.dumps({k: v for k, v in i.items() if k not in frame}, sort_keys=True)


def _key(i: Intent) -> str:
    return f"{i['network']} {i['from']} {i.get('signer', i['from'])}"


def _wish_name(name: str, state: str) -> str | None:
    reference = name.removeprefix("reference ").encode(errors="replace")
    return None if state == "foreign" else hashlib.sha256(reference).hexdigest()[:12]


class Outbox:
    """Keeps signed intents in an SQLite file, or in memory. Threads and processes can share it.

    Use one outbox per signing key: two that sign equal payments in the same second make one intent,
    and a node that gets both refuses the second. A fork copies an outbox in memory, so workers need one in a file.
    """

    def __init__(self, path: str | os.PathLike[str] = ":memory:"):
        """Opens the file, and makes it if it is not there."""
        if path != ":memory:":
            os.close(os.open(path, os.O_CREAT | os.O_RDWR, 0o600))
            path = os.path.abspath(path)
        self._path, self._lock = path, threading.Lock()
        self._refund_lock = threading.Lock()
        with _opening:
            self._connect()
            self._db.executescript(_SCHEMA)
            _open.add(self)

    def _connect(self) -> None:
        self._db = sqlite3.connect(self._path, timeout=60, isolation_level=None, check_same_thread=False)
        self._db.execute("PRAGMA synchronous = EXTRA")  # a commit survives a loss of power
        self._db.execute("PRAGMA fullfsync = ON")  # on macOS too
        self._inherited = False

    def close(self) -> None:
        """Closes the file."""
        with _opening:
            _open.discard(self)
            self._inherited = False
            self._db.close()

    def attempts(self, reference: str) -> list[Intent]:
        """Returns everything that was signed for a reference, the newest last."""
        with self._transaction() as db:
            rows = db.execute("SELECT signed FROM intents WHERE name = ? ORDER BY rowid", (f"reference {reference}",))
            return [json.loads(signed) for (signed,) in rows]

    def unexpired(self, prefix: str) -> list[Intent]:
        """Returns the intents that a height may still take, of the references that begin with a prefix."""
        name, ended = f"reference {prefix}", int(time.time()) - _MARGIN
        with self._transaction() as db:
            query = "SELECT signed FROM intents WHERE name >= ? AND name < ? AND expires >= ?"
            return [json.loads(signed) for (signed,) in db.execute(query, (name, name + "\U0010ffff", ended))]

    @contextlib.contextmanager
    def refunding(self) -> Iterator[None]:
        """Lets one thread of one process at a time refund. Processes lock an empty database beside the outbox."""
        path = self._path if self._path == ":memory:" else f"{os.fsdecode(self._path)}-refunds"
        with self._refund_lock, contextlib.closing(sqlite3.connect(path, timeout=_REFUND_WAIT)) as db:
            db.execute("BEGIN EXCLUSIVE")
            yield

    def wishes(self, ids: list[str]) -> list[str | None]:
        """Returns for each intent the name by which a node tells its wish from another with equal bytes. It is empty
        for an intent that was signed elsewhere, and None for one that pays another outbox's wish."""
        with self._transaction() as db:
            rows = [db.execute("SELECT name, state FROM intents WHERE id = ?", (id,)).fetchone() for id in ids]
        return [_wish_name(*row) if row else "" for row in rows]

    def forget(self, reference: str) -> None:
        """Lets a reference make a new payment. Forget only what is settled or dropped."""
        with self._transaction() as db:
            query = "UPDATE intents SET named = 0, name = id, state = 'sent' WHERE name = ?"  # it still holds its nonce
            db.execute(query, (f"reference {reference}",))

    def forget_attempts(self, id: str) -> None:
        """Forgets the reference of an intent, unless another call has already done so."""
        with self._transaction() as db:
            row = db.execute("SELECT name FROM intents WHERE id = ? AND named = 1", (id,)).fetchone()
            if row is not None:
                db.execute("UPDATE intents SET named = 0, name = id, state = 'sent' WHERE name = ?", row)

    def pass_on(self, reference: str, draft: Intent, id: str, state: str) -> bool:
        """Frees a session key's reference for the same wish of another key, if it was dropped or always refused.
        `id` is the attempt that has come furthest, and `state` its state at the node."""
        name = f"reference {reference}"
        with self._transaction() as db:
            rows = db.execute("SELECT id, state, signed FROM intents WHERE name = ?", (name,)).fetchall()
            old: Intent = next((json.loads(row[2]) for row in rows if row[0] == id), {})
            ended = state == "dropped" or (state == "unknown" and all(row[1] == "refused" for row in rows))
            if not ended or "signer" not in old or _wish({**draft, "signer": old["signer"]}) != _wish(old):
                return False
            db.execute("UPDATE intents SET named = 0, name = id WHERE name = ?", (name,))
            return True

    def find(self, draft: Intent, reference: str) -> Record | None:
        """Returns the record of a reference, or raises ReferenceConflictError if the draft has other content."""
        with self._transaction():
            return self._record(f"reference {reference}", draft)

    def begin(
        self, network: Network, draft: Intent, reference: str | None, nonces: Nonces, sign: Callable[[Intent], Intent]
    ) -> Record:
        """Signs a draft under a free nonce and keeps it, unless another call has just done so for the reference."""
        name = str(uuid.uuid4()) if reference is None else f"reference {reference}"
        with self._transaction() as db:
            if record := self._record(name, draft):
                return record

            ended = int(time.time()) - _MARGIN
            query = "DELETE FROM intents WHERE named = 0 AND state NOT IN ('open', 'claimed') AND expires < ?"
            db.execute(query, (ended,))
            signed = sign(draft if "nonce" in draft else {**draft, "nonce": self._free(_key(draft), nonces, ended)})
            self._insert(network, name, reference is not None, signed)
            return Record(name, (signed,), False)

    def claim(self, draft: Intent) -> Record | None:
        """Takes over an equal wish without a reference whose answer was lost. A retry that comes within the wish's
        lifetime begins that time anew, so that retries outlast an outage."""
        with self._transaction() as db:
            query = (
                "SELECT name, expires FROM intents WHERE named = 0 AND state = 'open' AND wish = ?"
                " ORDER BY expires DESC"
            )
            if (row := db.execute(query, (_wish(draft),)).fetchone()) is None:
                return None

            name, lapsed = row[0], draft["created"] >= row[1]
            query = "UPDATE intents SET state = 'claimed', expires = MAX(expires, ?) WHERE name = ?"
            db.execute(query, (0 if lapsed else draft["expires"], name))
            record = self._record(name, draft)
            return record and replace(record, lapsed=lapsed)

    def prolong(self, id: str, draft: Intent) -> None:
        """Keeps an open wish for another lifetime if the call that drafted it has taken nearly all of the first."""
        now = int(time.time())
        lifetime = draft["expires"] - draft["created"]
        if now < draft["expires"] - lifetime // _LATE_SHARE:
            return
        with self._transaction() as db:
            query = "UPDATE intents SET expires = MAX(expires, ?) WHERE id = ? AND state = 'open'"
            db.execute(query, (now + lifetime, id))

    def conclude(self, id: str, state: str) -> None:
        """Makes the next equal wish a new one if the caller has seen the end of an intent whose answer was lost. A
        dropped intent ends its wish only if nothing else was signed for that."""
        if state not in ("settled", "dropped"):
            return
        with contextlib.suppress(sqlite3.Error), self._transaction() as db:  # a closed outbox must not fail a query
            query = "SELECT name FROM intents WHERE name = (SELECT name FROM intents WHERE id = ? AND state = 'open')"
            rows = db.execute(query, (id,)).fetchall()
            if len(rows) == 1 or (rows and state == "settled"):
                db.execute("UPDATE intents SET state = 'sent' WHERE name = ?", rows[0])

    def delegated(self, id: str) -> list[str]:
        """Returns the ids of all attempts of a session key's payment without a reference, given one of them."""
        with contextlib.suppress(sqlite3.Error), self._transaction() as db:  # a closed outbox must not fail a query
            query = (
                "SELECT id, wish FROM intents WHERE name ="
                " (SELECT name FROM intents WHERE id = ? AND named = 0 AND state IN ('sent', 'open')) ORDER BY rowid"
            )
            rows = [(attempt, json.loads(wish)) for attempt, wish in db.execute(query, (id,))]
            return [attempt for attempt, wish in rows if wish["kind"] == "pay" and "signer" in wish]
        return []

    def renew(self, network: Network, record: Record, signed: Intent) -> Record:
        """Adds an attempt to an expired record, unless another call has just done so."""
        with self._transaction():
            now = self._record(record.name, signed) or record
            if len(now.attempts) > len(record.attempts):
                return now
            self._insert(network, record.name, record.name.startswith("reference "), signed)
            return Record(record.name, (*record.attempts, signed), True)

    def sending(self, ids: list[str]) -> set[str]:
        """Notes that intents are about to leave, and returns those of them that may have left before."""
        with self._transaction() as db:
            query = "SELECT 1 FROM intents WHERE id = ? AND state NOT IN ('signed', 'refused')"
            before = {id for id in ids if db.execute(query, (id,)).fetchone()}
            db.executemany("UPDATE intents SET state = 'sent' WHERE id = ?", [(id,) for id in set(ids) - before])
            return before

    def has_sent(self, id: str) -> bool:
        """Reports whether an intent has left through this outbox, and was not refused."""
        with self._transaction() as db:
            query = "SELECT 1 FROM intents WHERE id = ? AND state NOT IN ('signed', 'refused')"
            return db.execute(query, (id,)).fetchone() is not None

    def refused(self, id: str) -> None:
        """Notes that a node refused an intent when it first left."""
        with self._transaction() as db:
            db.execute("UPDATE intents SET state = 'refused' WHERE id = ?", (id,))

    def mark(self, id: str, state: str) -> None:
        """Sets the state of the wish that an intent belongs to."""
        with self._transaction() as db:
            db.execute("UPDATE intents SET state = ? WHERE name = (SELECT name FROM intents WHERE id = ?)", (state, id))

    @contextlib.contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        with self._lock:
            if self._inherited:
                self._connect()
            with self._db:
                self._db.execute("BEGIN IMMEDIATE")
                yield self._db

    def _record(self, name: str, draft: Intent) -> Record | None:
        query = "SELECT id, wish, signed FROM intents WHERE name = ? ORDER BY rowid"
        rows = self._db.execute(query, (name,)).fetchall()
        if rows and rows[-1][1] != _wish(draft):
            raise ReferenceConflictError(name.removeprefix("reference "), rows[-1][0])
        return Record(name, tuple(json.loads(row[2]) for row in rows), True) if rows else None

    def _insert(self, network: Network, name: str, named: bool, signed: Intent) -> None:
        row = (intent.intent_id(network, signed), name, named, _wish(signed), _key(signed), signed["nonce"])
        self._db.execute(
            "INSERT OR REPLACE INTO intents VALUES (?, ?, ?, ?, ?, ?, ?, ?, 'signed')",
            (*row, signed["expires"], json.dumps(signed)),
        )

    def _free(self, key: str, nonces: Nonces, ended: int) -> int:
        if nonce := self._lowest_free(key, nonces, ended):
            return nonce
        raise window_full()

    def _lowest_free(self, key: str, nonces: Nonces, ended: int) -> int:
        """Returns the lowest nonce that is neither in use nor held, or 0. An unused nonce stops the key's window, so a
        refused intent holds its own only if it has a reference, and only while another is free."""
        query = (
            "SELECT nonce, state FROM intents WHERE key = ? AND nonce >= ? AND expires >= ?"
            " AND (named OR state != 'refused')"
        )
        held = self._db.execute(query, (key, nonces.next, ended)).fetchall()
        used = {nonces.next + k for k, c in enumerate(nonces.taken) if c == "1"}
        moving = "SELECT nonce FROM offers WHERE key = ? AND cancel IS NOT NULL AND ended IS NULL"
        used |= {nonce + _WINDOW for (nonce,) in self._db.execute(moving, (key,))}  # their successors need these
        window = range(nonces.next, nonces.floor + _WINDOW + 1) if nonces.next else range(0)
        for taken in (used | {n for n, _ in held}, used | {n for n, state in held if state != "refused"}):
            if free := next((n for n in window if n not in taken), 0):
                return free
        return 0


# SQLite's connections to a file must not cross a fork, and no lock may be held during one.
_open: weakref.WeakSet[Outbox] = weakref.WeakSet()
_opening = threading.Lock()
_forking: list[Outbox] = []


def _before_fork() -> None:
    _opening.acquire()
    _forking.extend(_open)
    for outbox in _forking:
        outbox._lock.acquire()


def _after_fork(child: bool) -> None:
    for outbox in _forking:
        if child:
            outbox._refund_lock = threading.Lock()
        if child and outbox._path != ":memory:":
            outbox._db.close()
            outbox._inherited = True
        outbox._lock.release()
    _forking.clear()
    _opening.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_before_fork, after_in_parent=lambda: _after_fork(False), after_in_child=lambda: _after_fork(True)
    )


@functools.cache
def shared(node: str) -> Outbox:
    """Returns the outbox in memory that a process's clients of one node share."""
    return Outbox()
