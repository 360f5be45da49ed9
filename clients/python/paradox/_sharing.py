"""Lets the threads of a busy client share requests and commits. Any other client makes each for itself, at once."""

import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import Any

from ._forks import PerProcess
from ._gathering import Gathering
from ._node import Node
from ._nonces import Nonces
from ._statuses import LISTABLE_PATH, Statuses
from .intent import Intent
from .network import NetworkFile
from .outbox import Outbox
from .receipt import Committee

_STATUS_INTERVAL = 0.25  # in seconds; it is the longest that sharing delays a status
_SUBMISSION_INTERVAL = 0.2  # in seconds; submissions then take a tenth of the requests of a public address
_COMMIT_INTERVAL = 0.1  # in seconds; a commit takes more processor time than the rest of a payment
_NONCES_TIME = 1  # seconds for which an answer about nonces is used again

type _Submission = tuple[Intent, str | None]  # a payment, and the name of its wish


@dataclass
class _Shared:
    statuses: Statuses = field(default_factory=Statuses)
    submissions: Gathering[_Submission, dict[str, Any]] = field(default_factory=Gathering)
    commits: Gathering[Callable[[], Any], Future[Any]] = field(default_factory=lambda: Gathering(is_serial=True))
    nonces: dict[tuple[str, str], Future[Nonces | None]] = field(default_factory=dict)  # by wallet and key
    nonces_until: float = 0


class SharingNode(Node):
    """The part of a client that decides what its threads do together."""

    outbox: Outbox

    def __init__(
        self, node: str, file: NetworkFile, timeout: float, retry_wait: float, least: Committee | None
    ) -> None:
        super().__init__(node, file, timeout, retry_wait, least)
        self._shared = PerProcess(_Shared)

    def _ask(self, path: str, body: bytes | None = None) -> Any:
        crowd = self._crowd.get()
        if crowd.shares_polls() and (status := LISTABLE_PATH.fullmatch(path)):
            return self._shared.get().statuses.fetch(status[1], super()._ask, crowd.interval(_STATUS_INTERVAL))
        return super()._ask(path, body)

    def _post(self, signed: list[Intent], wishes: list[str | None]) -> list[dict[str, Any]]:
        crowd, shared, post = self._crowd.get(), self._shared.get(), super()._post

        def post_all(group: list[_Submission]) -> list[dict[str, Any]]:
            return post([payment for payment, _ in group], [wish for _, wish in group])

        if len(signed) == 1 and signed[0]["kind"] == "pay" and crowd.shares_payments():
            results = [shared.submissions.run((signed[0], wishes[0]), post_all, crowd.interval(_SUBMISSION_INTERVAL))]
        else:
            results = post(signed, wishes)

        if any(result.get("code") for result in results):
            shared.nonces_until = 0
        return results

    def _recent_nonces(self, wallet: str, signer: str) -> Nonces:
        """Returns a recent view of a key's nonces. The outbox itself knows those that it has used since."""
        if not self._crowd.get().shares_payments():
            return self._nonces(wallet, signer)

        shared = self._shared.get()
        if (now := time.monotonic()) >= shared.nonces_until:
            shared.nonces, shared.nonces_until = {}, now + _NONCES_TIME

        own: Future[Nonces | None] = Future()
        if (answer := shared.nonces.setdefault((wallet, signer), own)) is not own:
            return answer.result() or self._nonces(wallet, signer)

        nonces = None
        try:
            nonces = self._nonces(wallet, signer)
        finally:
            own.set_result(nonces)
        return nonces

    def _write[T](self, task: Callable[[], T]) -> T:
        """Runs a task that writes to the outbox, and makes no request. It returns once the writes are on disk."""
        if not (self.outbox._shares_commits and self._crowd.get().shares_payments()):
            return task()

        outcome: Future[T] = self._shared.get().commits.run(task, self.outbox._commit_together, _COMMIT_INTERVAL)
        return outcome.result()
