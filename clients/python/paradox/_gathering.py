"""Lets the threads of a busy client share one request, or one commit of the outbox."""

import contextlib
import copy
import math
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field

# The items of a group. A node takes 250 intents a second from one address, and counts 100 statuses as one request.
_MAX_ITEMS = 200


@dataclass
class _Group[Item, Result]:
    items: list[Item] = field(default_factory=list)
    threads: set[int] = field(default_factory=set)
    is_complete: threading.Event = field(default_factory=threading.Event)
    results: Future[list[Result]] = field(default_factory=Future)


class Gathering[Item, Result]:
    """Collects the items of several threads. The first thread of a group waits for others, and does the work of all.

    A group does not wait once the threads of the previous group are back, so a loop of calls keeps its speed."""

    def __init__(self, *, is_serial: bool = False) -> None:
        """With `is_serial`, a group stays open until the previous one is done. So slow work makes larger groups."""
        self._turn = threading.Lock() if is_serial else contextlib.nullcontext()
        self._lock = threading.Lock()
        self._open: _Group[Item, Result] | None = None
        self._previous: set[int] = set()  # the threads of the previous group
        self._closed = -math.inf  # when the previous group stopped waiting

    def run(self, item: Item, perform: Callable[[list[Item]], list[Result]], interval: float) -> Result:
        """Returns the result for an item. `interval` has the seconds from one group to the next. If `perform` raises,
        every thread of the group gets that error."""
        index = -1
        try:  # Wherever the first thread is interrupted, it must release the others.
            with self._lock:
                group = self._open = self._open or _Group()
                index = len(group.items)
                group.items.append(item)
                group.threads.add(threading.get_ident())
                if len(group.items) == _MAX_ITEMS:
                    self._close(group)
                elif self._previous <= group.threads:
                    group.is_complete.set()

            if index == 0:
                self._lead(group, perform, interval)
        except BaseException as failure:
            if index == 0 and not group.results.done():
                with self._lock:
                    self._close(group)
                interrupted = InterruptedError("the thread that did the work of this call was interrupted")
                group.results.set_exception(failure if isinstance(failure, Exception) else interrupted)
            raise

        if error := group.results.exception():
            raise copy.copy(error) from error  # Callers add notes to their errors.
        return group.results.result()[index]

    def _lead(
        self, group: _Group[Item, Result], perform: Callable[[list[Item]], list[Result]], interval: float
    ) -> None:
        group.is_complete.wait(max(0, self._closed + interval - time.monotonic()))
        with self._turn:
            with self._lock:
                self._close(group)
            group.results.set_result(perform(group.items))

    def _close(self, group: _Group[Item, Result]) -> None:
        if self._open is group:
            self._open, self._previous, self._closed = None, group.threads, time.monotonic()
            group.is_complete.set()
