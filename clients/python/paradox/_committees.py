"""What a client has verified about the changes of a network's members (docs/spec/answers.md)."""

import re
import threading
import time
from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from . import encoding as enc
from ._forks import PerProcess
from .errors import ParadoxError, ProofError
from .network import NetworkFile
from .receipt import Committee, Header, _check_least, _epochs, parse_header

# The seconds for which a client can miss a change of members that its node knows.
_SURVEY_EVERY = 60
# The seconds by which an intent's time may be after that of its height.
_CREATED_AHEAD = 30
_PAST = "it is signed by a past committee"
# The paths whose answers can have a receipt or a confirmation.
_HAS_PROOFS = re.compile(r"/api/(intents[/?]|statuses$|rounds/\d+/proof/)")


def _copy_of(change: dict[str, Any]) -> dict[str, Any]:
    """Copies an item of `epochs`, at a small part of the cost of `deepcopy`."""
    view, signatures = change["certificate"]["view"], change["certificate"]["signatures"]
    return {
        "members": list(map(dict.copy, change["members"])),
        "header_body": change["header_body"],
        "certificate": {"view": view, "signatures": list(map(dict.copy, signatures))},
    }


class Committees:
    """Keeps the longest verified chain of changes. `ask` returns the answer to /api/network, or {} without one."""

    def __init__(self, file: NetworkFile, least: Committee | None, ask: Callable[[], dict[str, Any]]) -> None:
        self._file, self._least, self._ask = file, least, ask
        self._lock = PerProcess(threading.Lock)
        self._surveyed: float | None = None
        self._changes: list[Header] = []
        self.chain: list[dict[str, Any]] = []  # the same changes as a proof has them

    def newest(self) -> Committee:
        """Returns the newest committee that was verified."""
        with self._lock.get():
            self._survey()
            return Committee(len(self._changes), self._changes[-1].members if self._changes else self._file.members)

    def omitting(self, path: str) -> str:
        """Returns a path that asks the node to leave the known changes out of its proofs."""
        if not self.chain or not _HAS_PROOFS.match(path):
            return path
        return f"{path}{'&' if '?' in path else '?'}known_epochs={len(self.chain)}"

    def complete(self, proof: dict[str, Any]) -> dict[str, Any]:
        """Returns a receipt or a confirmation with copies of the changes that were left out of it."""
        with self._lock.get():
            self._survey()
        if not isinstance(proof, dict) or "epochs_omitted" not in proof:
            return proof

        whole = dict(proof)
        omitted = whole.pop("epochs_omitted")
        if type(omitted) is not int or not 0 < omitted <= len(self.chain):
            raise ProofError(f"the proof leaves out other changes of members than the {len(self.chain)} known ones")
        return {**whole, "epochs": [*map(_copy_of, self.chain[:omitted]), *(proof.get("epochs") or [])]}

    def has_ended(self, epoch: int) -> bool:
        """Reports whether an epoch is known to have ended."""
        return epoch < len(self._changes)

    def admit_receipt(self, receipt: dict[str, Any], header: Header, created: Callable[[], int]) -> None:
        """Takes in a verified receipt. If its epoch has ended, it raises ProofError for one that lies after that end,
        or before the time of its intent, which `created` returns."""
        end = self._admit(receipt.get("epochs") or [], header.height)
        if end and header.time > end.time:
            raise ProofError(f"{_PAST}: its time is after the end of epoch {end.epoch}")
        if end and created() > header.time + _CREATED_AHEAD:
            raise ProofError(f"{_PAST}: the intent is newer than its receipt")

    def admit_confirmation(self, confirmation: dict[str, Any], height: int) -> bool:
        """Takes in a verified confirmation, and reports whether its committee may still confirm."""
        return not self._admit(confirmation.get("epochs") or [], height)  # Otherwise the node is behind.

    def _admit(self, epochs: list[dict[str, Any]], height: int) -> Header | None:
        """Returns the header that ended the epoch of a proof, if one has. It raises ProofError for a later height."""
        with self._lock.get():
            self._learn(epochs)
            end = self._changes[len(epochs)] if self.has_ended(len(epochs)) else None
        if end and height > end.height:
            raise ProofError(f"{_PAST}: it is of height {height}, and epoch {end.epoch} ended with height {end.height}")
        return end

    def _learn(self, epochs: list[dict[str, Any]]) -> None:
        """Keeps a verified chain if it continues the known one, and raises ProofError if it departs from it."""
        for epoch, (new, known) in enumerate(zip(epochs, self.chain, strict=False), 1):
            if new["header_body"] != known["header_body"]:
                raise ProofError(f"{_PAST}: its change to epoch {epoch} is not the one that was verified before")

        for change in epochs[len(self.chain) :]:
            header = parse_header(enc.unhex(change["header_body"]))
            self._changes[len(self.chain) :] = [header]  # A fork can come between these two lines.
            self.chain = [*self.chain, _copy_of({**change, "members": list(map(asdict, header.members))})]

    def _survey(self) -> None:
        """Asks the node if that is due. An answer that is malformed or does not verify is ignored."""
        if self._surveyed is not None and time.monotonic() - self._surveyed < _SURVEY_EVERY:
            return
        told, self._surveyed = self._ask(), time.monotonic()
        if told.get("hash") != self._file.hash:
            return

        try:
            epochs = self.chain + told["epochs"][len(self.chain) :]  # The chain that was verified first stays.
            _epochs(self._file, epochs, self.chain)
            _check_least(self._file, epochs, self._least)
            self._learn(epochs)
        except (ParadoxError, KeyError, TypeError, ValueError, AttributeError, OverflowError):
            return
