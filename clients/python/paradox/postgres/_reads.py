"""Keeps a status or a wait from depending on the database, which only adds to what the node says."""

import contextlib
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future

from .._forks import PerProcess
from ._database import Database, UnavailableError

_PATIENCE = 1.0  # seconds for which a read waits for a task. After one has taken longer, it waits for no other.
_MAX_TASKS = 256  # each has a thread, and the tasks of a busy pool stay for as long as its timeout


class Reads:
    """Runs the tasks of reads in threads of their own, where they go on once the read has stopped waiting."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._thread = threading.local()
        self._slots = PerProcess(lambda: threading.Semaphore(_MAX_TASKS))

    @contextlib.contextmanager
    def reading(self) -> Iterator[None]:
        """Marks the tasks of this thread as those of a read."""
        outer = getattr(self._thread, "patience", None)
        self._thread.patience = _PATIENCE
        try:
            yield
        finally:
            self._thread.patience = outer

    def run[T](self, task: Callable[[], T]) -> T:
        """Returns the result of a task. During a read, it raises UnavailableError if that is late."""
        patience = getattr(self._thread, "patience", None)
        if patience is None:
            return task()

        try:
            return self._await(task, patience)
        except TimeoutError:
            self._thread.patience = 0
            raise UnavailableError("the database has not answered in time") from None
        except UnavailableError:
            if not self._database.is_wrapped:
                raise

        # A program's wrapper may have a connection only for the calling thread.
        return self._run_aside(task, threading.Event())

    def _await[T](self, task: Callable[[], T], patience: float) -> T:
        switched = threading.Event()
        outcome = self._start(task, switched)
        try:
            return outcome.result(patience)
        except TimeoutError:
            if not switched.is_set():
                raise
        return outcome.result()  # Until then, the program's own statements could commit at once.

    def _run_aside[T](self, task: Callable[[], T], switched: threading.Event) -> T:
        outer = getattr(self._thread, "patience", None)
        self._thread.patience = None  # The tasks within a task need no further thread.
        try:
            with self._database.aside(switched):
                return task()
        finally:
            self._thread.patience = outer

    def _start[T](self, task: Callable[[], T], switched: threading.Event) -> Future[T]:
        outcome: Future[T] = Future()
        slots = self._slots.get()

        def work() -> None:
            try:
                outcome.set_result(self._run_aside(task, switched))
            except Exception as error:
                outcome.set_exception(error)
            finally:
                slots.release()

        if not slots.acquire(blocking=False):
            raise TimeoutError
        try:
            threading.Thread(target=work, daemon=True).start()
        except RuntimeError:  # No thread starts while Python exits.
            work()
        return outcome
