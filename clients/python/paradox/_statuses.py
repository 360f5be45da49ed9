"""Fetches the statuses that several threads need with one request. Its callers verify each as if it had come alone."""

import contextlib
import json
import math
import re
from collections.abc import Callable
from typing import Any

from ._crowd import Pace
from ._gathering import Gathering
from ._node import problem_error, reading_answer
from .errors import EncodingError, NodeError, ProofError

type _Json = dict[str, Any]
type _Entries = dict[str, tuple[Any, _Json]]  # by id, each with the answer that has its shared parts
type Ask = Callable[[str, bytes | None], Any]

# Only an id in its one form joins a list, because the node would refuse the whole list for any other.
LISTABLE_PATH = re.compile("/api/intents/(bafkrei[a-h][a-z2-7]{50}[aeimquy4])")
_IDS_PER_REQUEST = 100  # A node counts so many as one request.
_RATE = 20  # requests a second, which leaves 30 of a public address's 50 to submissions
_MAX_PARTS = 4  # the requests for one list, whose answer a node may cut short
_NO_ROUTE = (400, 403, 404, 405)  # the answers of a node, or of a proxy, that does not serve lists


class Statuses:
    """The lookups of one client in one process."""

    def __init__(self) -> None:
        self._lists: Gathering[str, tuple[_Entries, bool]] = Gathering()
        self._pace = Pace(_RATE)

    def fetch(self, id: str, ask: Ask, interval: float) -> Any:
        """Returns or raises what the node would answer to a request for one status."""

        def perform(ids: list[str]) -> list[tuple[_Entries, bool]]:
            return [(self._fetch_list(ids, ask), len(ids) == 1)] * len(ids)

        entries, is_alone = self._lists.run(id, perform, interval)
        if id in entries:
            return _expand(id, *entries[id])

        if not is_alone:
            self._pace.take()
        return ask(f"/api/intents/{id}", None)

    def _fetch_list(self, ids: list[str], ask: Ask) -> _Entries:
        """Returns the entries that the node lists. A single id needs no list."""
        found: _Entries = {}
        for _ in range(_MAX_PARTS):
            if len(rest := [id for id in dict.fromkeys(ids) if id not in found]) < 2:
                break

            self._pace.take(math.ceil(len(rest) / _IDS_PER_REQUEST))
            try:
                answer = ask("/api/statuses", json.dumps({"ids": rest}).encode())
            except (NodeError, EncodingError) as error:
                if isinstance(error, NodeError) and error.status not in _NO_ROUTE:
                    raise
                break

            if not isinstance(entries := answer.get("statuses"), list) or not 0 < len(entries) <= len(rest):
                break
            found |= {id: (entry, answer) for id, entry in zip(rest, entries, strict=False)}
        return found


@reading_answer()
def _expand(id: str, entry: _Json, answer: _Json) -> _Json:
    """Returns the status in an entry, with the parts of its proofs that it shares with other entries."""
    if "status" not in entry:
        raise problem_error(int(entry["problem"]["status"]), entry["problem"])

    status = dict(entry["status"])
    if status["id"] != id:
        raise ProofError(f"the node lists another intent than {id}")

    # A proof that stays incomplete does not verify.
    with contextlib.suppress(LookupError, TypeError):
        shared = answer["heights"][entry["height"]]["proof"]
        status["accepted"] = status["accepted"] | {"proof": status["accepted"]["proof"] | shared}
    with contextlib.suppress(LookupError, TypeError):
        status["confirmed"] = status["confirmed"] | answer["slices"][entry["slice"]]
    return status
