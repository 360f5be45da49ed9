"""The outbox: what was signed for each wish, and the nonces that it holds."""

import contextlib
import hashlib
import json
import os
import sqlite3
import threading
import time
import uuid
import warnings
import weakref
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any, TypeVar

from . import intent
from ._forks import is_forked_worker
from ._nonces import MARGIN, WINDOW, Holder, Nonces, choose
from ._wish import Hint, OtherKey, Proof, Stage, Wish, step
from .errors import NodeError, ReferenceConflictError
from .intent import Intent, Network

__all__ = ["Nonces", "Outbox", "Record", "window_full"]

_T = TypeVar("_T")

_LATE_SHARE = 10  # in the last tenth of a lifetime, a caller may have no time left to repeat a call
_REFUND_WAIT = 600  # seconds for which a refund waits for those of other processes, each of which makes a few requests
_UNSHARED = "so a job that two workers get is paid twice; give the client an Outbox in a file, or a PostgresOutbox"
_COPIED = f"a fork has copied this outbox in memory, {_UNSHARED}"
_OF_ONE_WORKER = f"this outbox in memory was made after a fork, and no other worker has it, {_UNSHARED}"

# The stored states, with the stages of docs/spec/wishes.md that they stand for.
_STAGES: dict[str, Stage] = {
    "signed": "new",
    "sent": "taken",  # also while its first call sends it, so that an equal call at that time is another payment
    "reported": "taken",  # an earlier attempt, which the last call has returned in the place of the newest
    "open": "uncertain",
    "claimed": "uncertain",  # a call has taken it over
    "stalled": "stalled",
    "failed": "refused",
    "reissued": "refused",  # `sign` has returned it again
    "refused": "barred",  # without a reference: no call continues it, and it holds no nonce
    "foreign": "foreign",
    "paid": "paid",
    "lost": "lost",
}
_KIND = "json_extract(signed, '$.kind')"
_SAME_WISH = "name = (SELECT name FROM intents WHERE id = ?)"
_DOUBT_RECEIPTS = "UPDATE receipts SET receipt = json_object('id', id)"
_CONTINUED = "state IN ('open', 'stalled', 'failed')"
_NOT_TAKEN = "state IN ('signed', 'refused', 'failed', 'reissued')"

# A row is one signed intent. The rows of a wish share its name and one nonce.
# Retries of a wish without a reference move `expires` beyond the intent's own expiry.
# A row of `offers` is a resting intent that upkeep or its user has cancelled (_offers.py).
# A row of `receipts` proves that an intent with a reference was accepted (_receipts.py).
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
CREATE TABLE IF NOT EXISTS receipts (id TEXT PRIMARY KEY, receipt TEXT NOT NULL);
CREATE TRIGGER IF NOT EXISTS with_receipt AFTER DELETE ON intents BEGIN DELETE FROM receipts WHERE id = OLD.id; END;
"""


def window_full(cause: str = "") -> NodeError:
    """Returns the error of a key that has no free nonce."""
    text = "all nonces of the key are in use; wait until one of its intents is settled"
    return NodeError(200, "nonce_out_of_window", f"{text}: {cause}" if cause else text)


@dataclass(frozen=True)
class Record:
    """Everything that was signed for a wish, the newest last. `resumed` tells that an earlier call signed it,
    and `lapsed` that this call comes too late to be its retry. `yielded` is set if a shared outbox has given its nonce
    to another wish."""

    name: str
    attempts: tuple[Intent, ...]
    resumed: bool
    lapsed: bool = False
    stage: Stage = "new"
    yielded: bool = False

    @property
    def named(self) -> bool:
        """Reports whether the wish has a reference."""
        return self.name.startswith("reference ")


def _can_double(i: Intent) -> bool:
    """Reports whether an equal intent under another nonce could move money a second time."""
    return i["kind"] in ("pay", "session") or "quantity" in i


def _state_of(record: Record, stage: Stage) -> str:
    """Returns the state that stores a stage. The next call with a reference learns most stages again."""
    if record.named:
        return {"barred": "refused", "refused": "failed", "lost": "failed", "foreign": "foreign"}.get(stage, "sent")
    if stage == "refused":
        return "failed" if _can_double(record.attempts[-1]) else "refused"
    return {"uncertain": "open", "taken": "sent", "barred": "refused"}.get(stage, stage)


def _wish(i: Intent) -> str:
    """Returns what an intent asks for, without nonce, times and signature."""
    frame = {"created", "expires", "v", "sig"} | (set() if i["kind"] == "cancel" else {"nonce"})
    return json.dumps({k: v for k, v in i.items() if k not in frame}, sort_keys=True)


def _key(i: Intent) -> str:
    return f"{i['network']} {i['from']} {i.get('signer', i['from'])}"


def _wish_name(name: str, state: str) -> str | None:
    reference = name.removeprefix("reference ").encode(errors="replace")
    return None if state == "foreign" else hashlib.sha256(reference).hexdigest()[:12]


def _is_for_other_key(old: Intent, draft: Intent) -> bool:
    """Reports whether a draft is the wish of a session key's intent, apart from the key."""
    return "signer" in old and _wish({**draft, "signer": old["signer"]}) == _wish(old)


def _passes_on(record: Record, draft: Intent, state: str) -> bool:
    """Reports whether another key's draft may take over a session key's reference, whose best attempt has a state."""
    if not _is_for_other_key(record.attempts[-1], draft):
        return False

    told = OtherKey("dropped" if state == "dropped" else "unknown" if state == "unknown" else "live")
    _, actions = step(Wish(record.stage, named=True), told)
    return "sign_new" in actions


def _create(path: str | os.PathLike[str]) -> None:
    """Makes a private file unless a usable one is there. To open and close that would release the locks which the
    other outboxes of this process hold on it."""
    with _opening:
        if not (os.path.isfile(path) and os.access(path, os.R_OK | os.W_OK)):
            os.close(os.open(path, os.O_CREAT | os.O_RDWR, 0o600))


class Outbox:
    """Keeps signed intents in an SQLite file, or in memory. Threads and processes can share it.

    Use one outbox per signing key: two that sign equal payments in the same second make one intent,
    and a node that gets both refuses the second. Forked workers share no outbox in memory, so they need one in a file.
    """

    def __init__(self, path: str | os.PathLike[str] = ":memory:"):
        """Opens the file, and makes it if it is not there."""
        if path != ":memory:":
            _create(path)
            path = os.path.abspath(path)
        self._path, self._lock = path, threading.Lock()
        self._refund_lock = threading.Lock()
        self._refund_files: set[sqlite3.Connection] = set()  # those that are locked
        self._upkeep_locks: weakref.WeakValueDictionary[str, threading.RLock] = weakref.WeakValueDictionary()
        self._maker = os.getpid()
        self._is_of_one_worker = path == ":memory:" and is_forked_worker()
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
            rows = db.execute("SELECT signed FROM intents WHERE name = ? ORDER BY rowid", (self._name(reference),))
            return [json.loads(signed) for (signed,) in rows]

    @contextlib.contextmanager
    def refunding(self) -> Iterator[None]:
        """Lets one thread of one process at a time refund. Processes lock an empty database beside the outbox."""
        with self._refund_lock, contextlib.ExitStack() as locks:
            if self._path != ":memory:":
                locks.enter_context(self._locking(f"{os.fsdecode(os.path.realpath(self._path))}-refunds"))
            yield

    @contextlib.contextmanager
    def _locking(self, path: str) -> Iterator[None]:
        db = sqlite3.connect(path, timeout=_REFUND_WAIT, check_same_thread=False)
        try:
            db.execute("BEGIN EXCLUSIVE")
            self._refund_files.add(db)
            yield
        finally:
            with self._lock:
                self._refund_files.discard(db)
                db.close()

    def _upkeep_lock(self, wallet: str) -> "threading.RLock":
        """Returns the lock that a thread holds during the upkeep of a wallet, requests included."""
        with self._lock:
            return self._upkeep_locks.setdefault(wallet, threading.RLock())

    def wishes(self, ids: list[str]) -> list[str | None]:
        """Returns for each intent the name by which a node tells its wish from another with equal bytes. It is empty
        for an intent that was signed elsewhere, and None for one that pays another outbox's wish."""
        with self._transaction() as db:
            rows = [db.execute("SELECT name, state FROM intents WHERE id = ?", (id,)).fetchone() for id in ids]
        return [_wish_name(*row) if row else "" for row in rows]

    def forget(self, reference: str) -> None:
        """Lets a reference make a new payment. Forget only what has settled, or whose cancel has."""
        with self._transaction() as db:
            query = "UPDATE intents SET named = 0, name = id, state = 'sent' WHERE name = ?"  # it still holds its nonce
            db.execute(query, (self._name(reference),))

    def pass_on(self, reference: str, draft: Intent, id: str, state: str) -> bool:
        """Frees a session key's reference for the same wish of another key, if it was dropped or always refused.
        `id` is the attempt that has come furthest, and `state` its state at the node."""
        name = self._name(reference)
        with self._transaction() as db:
            record = self._record_of(id)
            if not record or record.name != name or not _passes_on(record, draft, state):
                return False
            db.execute("UPDATE intents SET named = 0, name = id, state = 'refused' WHERE name = ?", (name,))
            return True

    def find(self, draft: Intent, reference: str) -> Record | None:
        """Returns the record of a reference, or raises ReferenceConflictError if the draft has other content."""
        with self._transaction():
            return self._record(self._name(reference, draft), draft)

    def begin(
        self, network: Network, draft: Intent, reference: str | None, nonces: Nonces, sign: Callable[[Intent], Intent],
        *, for_list: bool = False,
    ) -> Record:
        """Signs a draft under a free nonce and keeps it, unless another call has just done so for the reference."""
        self._warn_if_copied()
        name = str(uuid.uuid4()) if reference is None else self._name(reference, draft)
        with self._transaction() as db:
            if record := self._record(name, draft):
                return record

            ended = int(time.time()) - MARGIN
            query = "DELETE FROM intents WHERE named = 0 AND state NOT IN ('open', 'claimed') AND expires < ?"
            db.execute(query, (ended,))
            nonce = draft.get("nonce")
            if nonce is None and not (nonce := self._lowest_free(_key(draft), nonces, draft["kind"], for_list)):
                raise window_full()
            signed = sign({**draft, "nonce": nonce})
            while self._has_payment(network, signed):
                created = signed["created"] + 1
                expires = max(draft["expires"], created + 1)
                signed = sign({**draft, "nonce": nonce, "created": created, "expires": expires})
            self._insert(network, name, reference is not None, signed)
            return Record(name, (signed,), False)

    def claim(self, draft: Intent) -> Record | None:
        """Takes over an equal wish without a reference whose call has failed. A retry that comes within the wish's
        lifetime begins that time anew, so that retries outlast an outage."""
        return self._claim(draft, _CONTINUED)

    def _claim_refused(self, draft: Intent) -> Record | None:
        """Takes over a refused wish for a call that only signs, unless an intent that is not submitted yet has
        got its nonce. The two may be for one list, so no receipt can come in between."""
        unsent = (
            f"SELECT 1 FROM intents o WHERE o.key = i.key AND o.nonce = i.nonce AND {_KIND} != 'cancel'"
            " AND (o.state = 'reissued' OR (o.state = 'signed' AND o.rowid > i.rowid))"
        )
        return self._claim(draft, f"state = 'failed' AND NOT EXISTS ({unsent})")

    def _claim(self, draft: Intent, condition: str) -> Record | None:
        with self._transaction() as db:
            query = f"SELECT name, expires FROM intents i WHERE named = 0 AND wish = ? AND {condition}"
            query += " ORDER BY expires DESC"
            if (row := db.execute(query, (_wish(draft),)).fetchone()) is None:
                return None

            self._warn_if_copied()
            name, lapsed = row[0], draft["created"] >= row[1]
            record = self._load(name)
            query = "UPDATE intents SET state = 'claimed', expires = MAX(expires, ?) WHERE name = ?"
            db.execute(query, (0 if lapsed else draft["expires"], name))
            return record and replace(record, lapsed=lapsed)

    def _warn_if_copied(self) -> None:
        if self._path == ":memory:" and self._maker != os.getpid():
            warnings.warn(_COPIED, RuntimeWarning, stacklevel=1)
        elif self._is_of_one_worker:
            warnings.warn(_OF_ONE_WORKER, RuntimeWarning, stacklevel=1)

    def prolong(self, id: str, draft: Intent) -> None:
        """Keeps a failed wish for another lifetime if the call that drafted it has taken nearly all of the first."""
        now = int(time.time())
        lifetime = draft["expires"] - draft["created"]
        if now < draft["expires"] - lifetime // _LATE_SHARE:
            return
        with self._transaction():
            self._extend(id, now + lifetime)

    def renew(self, network: Network, record: Record, signed: Intent) -> Record:
        """Adds an attempt to a record, unless another call has just done so, or a stored payment has its bytes."""
        with self._transaction():
            now = self._record(record.name, signed) or record
            if len(now.attempts) > len(record.attempts) or now.attempts[0]["nonce"] != signed["nonce"]:
                return now
            if self._has_payment(network, signed):
                return record
            self._insert(network, record.name, record.named, signed)
            self._db.execute(f"{_DOUBT_RECEIPTS} WHERE id IN (SELECT id FROM intents WHERE name = ?)", (record.name,))
            if not record.named:  # No attempt may be deleted before the others, or its receipt would free the wish.
                query = "UPDATE intents SET expires = (SELECT MAX(expires) FROM intents WHERE name = ?) WHERE name = ?"
                self._db.execute(query, (record.name, record.name))
            return replace(record, attempts=(*record.attempts, signed), resumed=True)

    def sending(self, ids: list[str]) -> set[str]:
        """Notes that intents are about to leave, and returns those of them that may have left before."""
        with self._transaction() as db:
            query = f"SELECT 1 FROM intents WHERE id = ? AND NOT {_NOT_TAKEN}"
            before = {id for id in ids if db.execute(query, (id,)).fetchone()}
            query = f"UPDATE intents SET state = 'sent' WHERE {_SAME_WISH} AND {_NOT_TAKEN}"
            db.executemany(query, [(id,) for id in set(ids) - before])
            return before

    def has_sent(self, id: str) -> bool:
        """Reports whether an intent has left through this outbox, and was not refused."""
        with self._transaction() as db:
            query = f"SELECT 1 FROM intents WHERE id = ? AND NOT {_NOT_TAKEN}"
            return db.execute(query, (id,)).fetchone() is not None

    def refused(self, id: str) -> None:
        """Notes that an intent is refused before it has left."""
        with self._transaction() as db:
            db.execute("UPDATE intents SET state = 'refused' WHERE id = ? AND state = 'signed'", (id,))
            db.execute(f"UPDATE intents SET state = 'failed' WHERE {_SAME_WISH} AND state = 'reissued'", (id,))

    def mark(self, id: str, state: str) -> None:
        """Sets the state of the wish that an intent belongs to."""
        with self._transaction() as db:
            db.execute("UPDATE intents SET state = ? WHERE name = (SELECT name FROM intents WHERE id = ?)", (state, id))

    # These eight do something only in an outbox without locks, as that of paradox.postgres is.

    def _serve(self, network: Network) -> None:
        """Notes the network of a client that uses the outbox."""

    def _admit(self, kind: str, reference: str | None = None) -> None:
        """Raises unless the outbox serves a kind of intent with this reference."""

    def _reading(self) -> contextlib.AbstractContextManager[object]:
        """Returns the context of a status or a wait, which must not depend on the store."""
        return contextlib.nullcontext()

    def _tries(self) -> Iterator[contextlib.AbstractContextManager[object]]:
        """Yields a context for each try of a task, which ends that try if another worker has written first. The task
        must return from the loop."""
        yield contextlib.nullcontext()

    def _is_of_worker(self, id: str) -> bool:
        """Reports whether any worker has stored the signature of an intent that is no cancel."""
        return False

    def _await_rival(self, refund: Intent) -> None:
        """Makes the task run again if another worker may just be sending a refund."""

    def _note_barred(self, ids: set[str]) -> None:
        """Notes that the running sending of some intents was refused."""

    def _send_abandoned(self, submit: Callable[[list[Intent]], object]) -> None:
        """Submits the payments of dead workers that the task has come across."""

    def _retrying(self, task: Callable[[], _T]) -> _T:
        """Runs a task that reads and writes records, and returns the result of its last try."""
        tries = self._tries()
        while True:
            with next(tries):
                return task()

    def _awaited(self, id: str) -> Record | None:
        """Returns the record that a wait for an intent may have to restore."""
        with contextlib.suppress(sqlite3.Error):  # a closed outbox must not fail a query
            return self._records([id])[0]
        return None

    def _records(self, ids: list[str]) -> list[Record | None]:
        """Returns for each intent the record of its wish, or None if it was signed elsewhere."""
        with self._transaction():
            return [self._record_of(id) for id in ids]

    def _with_prefix(self, prefix: str) -> list[Record]:
        """Returns the records of the references that begin with a prefix."""
        first = f"reference {prefix}"
        with self._transaction() as db:
            query = "SELECT DISTINCT name FROM intents WHERE name >= ? AND name < ?"
            names = db.execute(query, (first, first + "\U0010ffff")).fetchall()
            return [record for (name,) in names if (record := self._load(name))]

    def _sharing(self, signed: Intent) -> list[str]:
        """Returns the ids of all stored intents with the key and nonce of one."""
        with self._transaction() as db:
            query = "SELECT id FROM intents WHERE key = ? AND nonce = ? ORDER BY rowid"
            return [id for (id,) in db.execute(query, (_key(signed), signed["nonce"]))]

    def _is_promised(self, id: str, signed: Intent) -> bool:
        """Reports whether the nonce of an intent belongs to another wish that may be on its way to a node."""
        with self._transaction() as db:
            query = (
                f"SELECT 1 FROM intents WHERE key = ? AND nonce = ? AND expires > ? AND {_KIND} != 'cancel'"
                " AND state NOT IN ('refused', 'failed') AND name IS NOT (SELECT name FROM intents WHERE id = ?)"
            )
            return db.execute(query, (_key(signed), signed["nonce"], int(time.time()), id)).fetchone() is not None

    def _store(self, stages: list[tuple[Record, Stage]], *, refused: bool = False) -> None:
        """Stores the stages that `step` has returned for some records. `refused` is set after a refusal."""
        with self._transaction():
            for record, stage in stages:
                self._write(record, stage)

    def _note_reported(self, id: str) -> None:
        """Notes that a call has returned an earlier attempt, so that its caller waits for that one."""
        with self._transaction() as db:
            db.execute("UPDATE intents SET state = 'reported' WHERE id = ? AND state = 'sent' AND NOT named", (id,))

    def _keep_receipt(self, id: str, receipt: dict[str, Any] | None) -> None:
        """Stores the receipt of an intent that has a reference. With None, only the id of a stored one stays."""
        with contextlib.suppress(sqlite3.Error), self._transaction() as db:  # a closed outbox must not fail a query
            if receipt is None:
                db.execute(f"{_DOUBT_RECEIPTS} WHERE id = ?", (id,))
                return

            text = json.dumps(receipt)
            db.execute("DELETE FROM receipts WHERE id = ? AND receipt != ?", (id, text))
            db.execute("INSERT OR IGNORE INTO receipts SELECT id, ? FROM intents WHERE id = ? AND named", (text, id))

    def _kept_receipt(self, id: str) -> tuple[Intent, dict[str, Any]] | None:
        """Returns an intent with its stored receipt."""
        with contextlib.suppress(sqlite3.Error), self._transaction() as db:
            query = "SELECT signed, receipt FROM intents JOIN receipts USING (id) WHERE id = ?"
            if row := db.execute(query, (id,)).fetchone():
                return json.loads(row[0]), json.loads(row[1])
        return None

    def _restore(self, network: Network, record: Record) -> None:
        """Stores a record without a reference again if it has been deleted for its age."""
        with contextlib.suppress(sqlite3.Error), self._transaction():  # a closed outbox must not fail a query
            if record.named or self._record_of(intent.intent_id(network, record.attempts[-1])):
                return
            for attempt in record.attempts:
                self._insert(network, record.name, False, attempt)
            self._write(record, record.stage)

    def _retire(self, id: str) -> None:
        """Ends the record of an intent whose wish is to be signed under a new nonce, and frees its reference."""
        with self._transaction() as db:
            if record := self._record_of(id):
                db.execute("UPDATE intents SET named = 0, name = id, state = 'lost' WHERE name = ?", (record.name,))

    def _observe(self, id: str, event: Hint | Proof) -> None:
        """Stores what a status means for the next equal call without a reference."""
        with contextlib.suppress(sqlite3.Error), self._transaction():  # a closed outbox must not fail a query
            record = self._record_of(id)
            if record is None or record.named or not _can_double(last := record.attempts[-1]):
                return
            states = self._states(record.name)
            is_current = id == list(states)[-1] or states[id] == "reported"
            is_replaced = event in (Hint("dropped"), Hint("stalled")) and not is_current
            if is_replaced or {"claimed", "reissued"} & set(states.values()):  # It has had its retry.
                return
            if event == Hint("held") and record.stage == "uncertain" and "signer" not in last:
                return  # Its caller was told to repeat the call, and has not seen the end yet.

            wish, _ = step(Wish(record.stage, named=False), event)
            self._write(record, wish.stage)

            # A node can hide a payment until it expires, so the retry period begins again when it reports the failure.
            if wish.stage != record.stage:
                self._extend(id, int(time.time()) + last["expires"] - last["created"])

    @contextlib.contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        with self._lock:
            if self._inherited:
                self._connect()
            with self._db:
                self._db.execute("BEGIN IMMEDIATE")
                yield self._db

    def _name(self, reference: str, draft: Intent | None = None) -> str:
        """Returns the name of a reference's record. `draft` is what a call wants to sign for it."""
        return f"reference {reference}"

    def _record(self, name: str, draft: Intent) -> Record | None:
        record = self._load(name)
        if record and _wish(record.attempts[-1]) != _wish(draft):
            raise ReferenceConflictError(name.removeprefix("reference "), list(self._states(name))[-1])
        return record

    def _record_of(self, id: str) -> Record | None:
        row = self._db.execute("SELECT name FROM intents WHERE id = ?", (id,)).fetchone()
        return self._load(row[0]) if row else None

    def _has_payment(self, network: Network, signed: Intent) -> bool:
        """Reports whether a stored payment has the bytes of an intent. One receipt would count for both wishes."""
        return signed["kind"] == "pay" and self._record_of(intent.intent_id(network, signed)) is not None

    def _load(self, name: str) -> Record | None:
        rows = self._db.execute("SELECT signed, state FROM intents WHERE name = ? ORDER BY rowid", (name,)).fetchall()
        if not rows:
            return None
        stages = {_STAGES.get(state, "uncertain") for _, state in rows}
        stage = stages.pop() if len(stages) == 1 else "uncertain"  # They differ while a call renews the wish.
        return Record(name, tuple(json.loads(signed) for signed, _ in rows), True, stage=stage)

    def _states(self, name: str) -> dict[str, str]:
        """Returns the state of each attempt by its id, the newest last."""
        return dict(self._db.execute("SELECT id, state FROM intents WHERE name = ? ORDER BY rowid", (name,)))

    def _write(self, record: Record, stage: Stage) -> None:
        state = _state_of(record, stage)
        self._db.execute("UPDATE intents SET state = ? WHERE name = ? AND state != ?", (state, record.name, state))

    def _extend(self, id: str, until: int) -> None:
        query = f"UPDATE intents SET expires = MAX(expires, ?) WHERE {_SAME_WISH} AND NOT named AND {_CONTINUED}"
        self._db.execute(query, (until, id))

    def _insert(self, network: Network, name: str, named: bool, signed: Intent) -> None:
        row = (intent.intent_id(network, signed), name, named, _wish(signed), _key(signed), signed["nonce"])
        self._db.execute(
            "INSERT OR REPLACE INTO intents VALUES (?, ?, ?, ?, ?, ?, ?, ?, 'signed')",
            (*row, signed["expires"], json.dumps(signed)),
        )

    def _lowest_free(self, key: str, nonces: Nonces, kind: str, for_list: bool = False) -> int:
        """Returns the nonce for an intent of a kind, or 0."""
        now = int(time.time())
        query = (
            f"SELECT nonce, {_KIND}, ? - json_extract(signed, '$.created'), named, state IN ('refused', 'failed')"
            " FROM intents WHERE key = ? AND nonce >= ? AND expires >= ? AND (named OR state != 'refused')"
        )
        first = nonces.next or nonces.floor + 1  # A full window has no next nonce.
        holders = list(map(Holder._make, self._db.execute(query, (now, key, first, now - MARGIN))))
        moving = "SELECT nonce FROM offers WHERE key = ? AND cancel IS NOT NULL"
        successors = {nonce + WINDOW for (nonce,) in self._db.execute(moving, (key,))}
        return choose(nonces, holders, successors, kind, for_list=for_list)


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
            outbox._upkeep_locks = weakref.WeakValueDictionary()
            while outbox._refund_files:  # SQLite would wait forever for a thread that only the parent has.
                outbox._refund_files.pop().close()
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
