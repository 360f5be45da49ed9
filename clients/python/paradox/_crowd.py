"""Lets the waits of one client take turns, so that its requests do not grow with their number."""

import contextlib
import math
import threading
import time
from collections import OrderedDict
from collections.abc import Hashable, Iterator
from contextvars import ContextVar

# The seconds between two requests of a wait, or of a queue of waits.
POLL = 0.5
# So many waits poll for themselves. They take a sixth of the requests of a public address.
_FEW = 4
# From so many open calls on, new payments also share their requests and commits, which delays each a little.
_MANY = 32
# The seconds for which a client shares all that it can, once its node has refused a request as one too many.
_THRIFT_TIME = 60
# The requests a second that it makes during that time, just below the limit of a public address.
_THRIFT_RATE = 49
# The seconds by which urgent requests can delay others. They never wait, so nothing else would bound that delay.
_MAX_DELAY = 1

_seated: ContextVar[Seat | None] = ContextVar("seated", default=None)  # the running wait of a thread


class Pace:
    """Spreads requests out, so that at most `rate` of them leave in a second."""

    def __init__(self, rate: float) -> None:
        self._rate = rate
        self._lock = threading.Lock()
        self._next_turn = 0.0

    def take(self, requests: int = 1, *, is_urgent: bool = False) -> None:
        """Waits for the turn of some requests. Urgent ones leave at once, and delay later ones instead.
        Those of a wait leave at its end at the latest."""
        end = seat.end if (seat := _seated.get()) else math.inf
        with self._lock:
            now = time.monotonic()
            turn = max(now, self._next_turn)
            if turn <= (now + _MAX_DELAY if is_urgent else max(now, end)):
                self._next_turn = turn + requests / self._rate
        if (pause := min(turn, end) - now) > 0 and not is_urgent:
            time.sleep(pause)


class Seat:
    """One wait. `queue` names the queue in which it has last slept, and `is_called` ends its sleep."""

    def __init__(self, lock: threading.Lock) -> None:
        self.bell = threading.Condition(lock)
        self.queue: Hashable = None
        self.is_called = False
        self.end = math.inf  # when it times out

    def call(self) -> None:
        """Ends the wait's sleep, or prevents its next one."""
        with self.bell:
            self.is_called = True
            self.bell.notify()


class Crowd:
    """The waits of one client in one process. It only decides when they poll, and needs no thread of its own."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._seats: set[Seat] = set()
        self._queues: dict[Hashable, OrderedDict[Seat, None]] = {}  # No queue is empty.
        self._limited_until = 0.0
        self._pace = Pace(_THRIFT_RATE)

    def note_limit(self) -> None:
        """Notes that the node has refused a request because of its rate limit."""
        self._limited_until = time.monotonic() + _THRIFT_TIME

    def is_limited(self) -> bool:
        """Reports whether that has happened recently."""
        return time.monotonic() < self._limited_until

    def await_turn(self, *, is_urgent: bool) -> None:
        """Precedes each request. Without it, the threads at a limit would compete, and some would lose every time."""
        if self.is_limited():
            self._pace.take(is_urgent=is_urgent)

    def interval(self, usual: float) -> float:
        """Returns the seconds between two shared requests of one kind, given those without a limit."""
        return POLL if self.is_limited() else usual

    def shares_polls(self) -> bool:
        """Reports whether statuses are fetched in lists."""
        return len(self._seats) > _FEW or self.is_limited()

    def shares_payments(self) -> bool:
        """Reports whether payments share their nonce requests, submissions and commits."""
        return len(self._seats) >= _MANY or self.is_limited()

    @contextlib.contextmanager
    def seat(self) -> Iterator[Seat]:
        """Counts a wait, or a call that pays, for as long as it runs."""
        seat = Seat(self._lock)
        outer = _seated.set(seat)
        try:
            self._seats.add(seat)
            yield seat
        finally:
            self._seats.discard(seat)
            _seated.reset(outer)

    def sleep(self, seat: Seat, name: Hashable, end: float, interval: float = POLL) -> None:
        """Sleeps in a queue until the wait is called, has been first in it for `interval`, or has reached its `end`.
        So one wait of a queue polls in each interval. If the first one is interrupted, the second takes its place."""
        seat.queue = name
        if len(self._seats) <= _FEW:
            seat.is_called = False
            time.sleep(POLL)
            return

        with self._lock:
            queue = self._queues.setdefault(name, OrderedDict())
            try:
                queue[seat] = None
                seat.bell.wait_for(lambda: seat.is_called or next(iter(queue)) is seat, _seconds_until(end))
                seat.bell.wait_for(lambda: seat.is_called, min(interval, _seconds_until(end)))
            finally:
                seat.is_called = False
                queue.pop(seat, None)
                if queue:
                    next(iter(queue)).bell.notify()
                else:
                    del self._queues[name]

    def call_all(self, name: Hashable) -> None:
        """Wakes the waits of a queue, because one of them has learned something that concerns the others."""
        with self._lock:
            for seat in self._queues.get(name, ()):
                seat.is_called = True
                seat.bell.notify()


def _seconds_until(end: float) -> float:
    return min(end - time.monotonic(), threading.TIMEOUT_MAX)  # A timeout can be infinite.
