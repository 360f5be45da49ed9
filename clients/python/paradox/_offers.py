"""What an outbox keeps for upkeep: the cancel of each displaced intent, and the ask that has succeeded it."""

import contextlib
import json
import sqlite3
import time
import warnings
from collections.abc import Callable
from dataclasses import dataclass

from . import intent
from ._moved import has_room_for_successor, successor_of
from ._node import BAD_ANSWER
from ._nonces import MARGIN, Nonces, slot_of
from .intent import Intent, Network
from .outbox import _KIND, Outbox, _key

CANCELLED_BY_USER = "its user has cancelled it"


@dataclass(frozen=True)
class Offers:
    """The offers of one signing key. Processes can share them.

    Anyone who can write the file can edit a row, so upkeep signs only after what this key has provably signed."""

    outbox: Outbox
    network: Network
    wallet: str
    signer: str

    @property
    def _key(self) -> str:
        return _key({"network": self.network.hash, "from": self.wallet, "signer": self.signer})

    def own(self, nonce: int) -> Intent | None:
        """Returns the outbox's latest intent with a nonce, apart from cancels. A repeat does not hide an ask."""
        with self.outbox._transaction() as db:
            query = (
                "SELECT signed FROM attempts WHERE key = ? AND nonce = ?"
                f" ORDER BY {_KIND} = 'ask' AND state = 'sent' AND expires > ? DESC,"
                f" state IN ('failed', 'lost') AND {_KIND} != 'ask', rowid DESC"
            )
            rows = db.execute(query, (self._key, nonce, int(time.time())))
            signed: list[Intent] = [json.loads(text) for (text,) in rows]
        return next((i for i in signed if i["kind"] != "cancel" and self._has_signed(i, nonce)), None)

    def has_room(self, nonces: Nonces, kind: str = "pay") -> bool:
        """Reports whether the outbox finds a nonce for an intent of a kind."""
        with self.outbox._transaction():
            return self.outbox._lowest_free(self._key, nonces, kind) != 0

    def note(self, old: Intent, *, cancel: Intent | None = None, ended: str | None = None) -> None:
        """Stores the cancel of an intent, or the reason why it must not come back. An earlier one of either stays."""
        with self.outbox._transaction() as db:
            db.execute("DELETE FROM offers WHERE cancel IS NULL AND expires < ?", (int(time.time()) - MARGIN,))
            db.execute(
                "INSERT INTO offers VALUES (?, ?, ?, ?, ?, NULL, ?) ON CONFLICT (key, nonce) DO UPDATE"
                " SET cancel = COALESCE(cancel, excluded.cancel), ended = COALESCE(ended, excluded.ended)",
                (self._key, old["nonce"], old["expires"], json.dumps(old), cancel and json.dumps(cancel), ended),
            )

    def end(self, nonce: int) -> Intent | None:
        """Keeps the ask with a nonce from being offered again. If it already has been, returns the latest successor."""
        ask = self.own(nonce)
        if ask is None or ask["kind"] != "ask":
            return None

        self.note(ask, ended=CANCELLED_BY_USER)
        with self.outbox._transaction():
            successor, _ = self._read(nonce)
        if successor is None or not self._has_signed(successor, successor["nonce"]):
            return None

        later = self.end(successor["nonce"])
        return later or successor

    def is_promised(self, ask: Intent) -> bool:
        """Reports whether the outbox has signed the successor of an ask, or is about to. A closed one has not."""
        query = (
            "SELECT 1 FROM offers WHERE key = ? AND nonce = ? AND expires = ? AND expires >= ?"
            " AND ended IS NULL AND COALESCE(cancel, successor) IS NOT NULL"
        )
        with contextlib.suppress(sqlite3.Error), self.outbox._transaction() as db:
            return bool(db.execute(query, (self._key, ask["nonce"], ask["expires"], time.time() - MARGIN)).fetchone())
        return False

    def unfinished(self) -> list[tuple[Intent, Intent]]:
        """Returns the displaced intents whose ends are not reported yet, each with its cancel."""
        with self.outbox._transaction() as db:
            query = "SELECT nonce, signed, cancel FROM offers WHERE key = ? AND cancel IS NOT NULL ORDER BY nonce"
            rows = db.execute(query, (self._key,)).fetchall()

        moves = []
        for nonce, *texts in rows:
            old, cancel = map(json.loads, texts)
            if self._has_signed(old, nonce) and self._has_signed(cancel, nonce) and cancel["kind"] == "cancel":
                moves.append((old, cancel))
            else:
                self.drop_cancel({"nonce": nonce})
                warnings.warn(f"the stored offer with the nonce {nonce} has been altered, so it ends", stacklevel=2)
        return moves

    def has_successor(self, old: Intent) -> bool:
        """Reports whether the successor of a cancelled ask is signed."""
        with self.outbox._transaction():
            ask, _ = self._read(old["nonce"])
        return ask is not None and self._has_signed(ask, successor_of(old)["nonce"])

    def successor(self, old: Intent, nonces: Nonces, sign: Callable[[Intent], Intent]) -> Intent | str:
        """Returns the one successor of a cancelled ask, or the reason why it gets none."""
        with self.outbox._transaction() as db:
            ask, ended = self._read(old["nonce"])
            if ended:
                return ended
            if ask:
                return ask

            if old["kind"] != "ask":
                return "only an ask is offered again"
            if not has_room_for_successor(nonces, old):
                return "its new nonce is not free, for example because another device has cancelled it"

            ask = sign(successor_of(old))
            id = intent.intent_id(self.network, ask)
            self.outbox._insert(id, id, False, ask)
            query = "UPDATE offers SET successor = ? WHERE key = ? AND nonce = ?"
            db.execute(query, (json.dumps(ask), self._key, old["nonce"]))
            return ask

    def drop_cancel(self, old: Intent) -> None:
        """Notes that the cancel of an intent needs no further step."""
        with self.outbox._transaction() as db:
            db.execute("UPDATE offers SET cancel = NULL WHERE key = ? AND nonce = ?", (self._key, old["nonce"]))

    def _has_signed(self, stored: Intent, nonce: int) -> bool:
        with contextlib.suppress(*BAD_ANSWER):
            intent.verify(self.network, stored)
            return slot_of(stored) == (self.wallet, self.signer, nonce)
        return False

    def _read(self, nonce: int) -> tuple[Intent | None, str | None]:
        query = "SELECT successor, ended FROM offers WHERE key = ? AND nonce = ?"
        successor, ended = self.outbox._db.execute(query, (self._key, nonce)).fetchone() or (None, "it has expired")
        return json.loads(successor) if successor else None, ended
