"""Lets the waits for many payment requests share one poll of their payee's history. Its rows are only hints."""

import contextlib
import itertools
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from ._crowd import POLL, Seat
from ._node import BAD_ANSWER, CLOCK_MARGIN, Node
from .request import Request

type Row = dict[str, Any]

_MAX_PAGES = 50  # of one poll, with 200 rows each. A wait's own search finds what lies beyond them.
_MAX_UNSETTLED = 200  # the unsettled payments that a node lists
_MAX_RETRIES = 3  # of a hint whose check fails. After them, the wait relies on its turn to search.
_SEARCH_TIME = 0.1  # seconds between two searches, so that they leave most requests of a public address to others


class _Inbox:
    """The waits for one payee and one state."""

    def __init__(self, to: str, state: str) -> None:
        self.waits: dict[Seat, str | None] = {}  # with the memo of each
        self.hints: dict[Seat, list[Row]] = {}
        self.is_cut = False  # whether the node has left unsettled payments out
        self._to, self._unsettled = to, state == "confirmed"
        self._lock = threading.Lock()
        self._due = 0.0
        self._since = int(time.time()) - CLOCK_MARGIN
        self._height = 0  # the newest settled height that a poll has read completely
        self._seen: set[str] = set()  # the rows of the last poll

    def poll(self, node: Node) -> None:
        """Reads the new rows, and calls the waits whose memos they have, unless another thread has just done so."""
        if time.monotonic() >= self._due and self._lock.acquire(blocking=False):
            try:
                self._due = time.monotonic() + POLL / 2
                with contextlib.suppress(*BAD_ANSWER, OverflowError):  # The wait's own search reports a failure.
                    self._read(node)
            finally:
                self._lock.release()

    def _read(self, node: Node) -> None:
        rows: list[Row] = []
        pages = node._history_pages(self._to, {"direction": "in", "since": self._since}, unsettled=self._unsettled)
        for _, listed in itertools.islice(pages, _MAX_PAGES):
            rows += listed
            if any(row["state"] == "settled" and row["height"] <= self._height for row in listed):
                break

        named = {f"{row['id']} {row['state']} {row.get('confirmed')}": row for row in rows}
        news: dict[str | None, list[Row]] = {}  # by memo
        for row in (row for name, row in named.items() if name not in self._seen):
            news.setdefault(row.get("memo"), []).append(row)

        heights = [int(row["height"]) for row in rows if row["state"] == "settled"]
        self._seen, self._height = set(named), max(heights, default=self._height)
        self.is_cut = len(rows) - len(heights) >= _MAX_UNSETTLED
        for seat, memo in self.waits.copy().items():
            if memo in news:
                self.hints[seat] = news[memo]
                seat.call()


class Inboxes:
    """The waits of one client in one process for payment requests."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._all: dict[tuple[str, str], _Inbox] = {}  # by payee and state; each has a wait

    @contextlib.contextmanager
    def waiting(self, node: Node, request: Request, state: str, end: float) -> Iterator[Callable[[bool], list[Row]]]:
        """Yields the pause between two searches of a wait. That takes whether the last search has failed, and returns
        the rows that may pay the request."""
        crowd, name = node._crowd.get(), (request.to, state)
        retries: list[list[Row]] = []

        def pause(has_failed: bool) -> list[Row]:
            if has_failed and retries:  # No later poll repeats a hint, and the wait's turn may be minutes away.
                crowd.sleep(seat, seat, end)
                return retries.pop()

            interval = _SEARCH_TIME if inbox.is_cut else max(POLL, _SEARCH_TIME * len(self._all))
            crowd.sleep(seat, (*name, has_failed), end, interval)
            if seat not in inbox.hints and len(inbox.waits) > 1 and crowd.shares_polls():
                inbox.poll(node)
            hints = inbox.hints.pop(seat, [])
            retries[:] = [hints] * _MAX_RETRIES if hints else []
            return hints

        with crowd.seat() as seat:
            seat.end = end
            with self._lock:  # It precedes the first search, so that no row falls between that and a poll.
                inbox = self._all.setdefault(name, _Inbox(*name))
                inbox.waits[seat] = request.reference
            try:
                yield pause
            finally:
                with self._lock:
                    del inbox.waits[seat]
                    inbox.hints.pop(seat, None)
                    if not inbox.waits:
                        del self._all[name]
