"""What both sides ask of their node. Only a proof makes an intent count."""

import asyncio
import logging
import math
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .. import intent
from .._forks import PerProcess
from ..client import Client, Status
from ..errors import NodeError
from ..outbox import Nonces
from ..sessions import lag_pauses, may_lack_session
from ._wire import PaymentError

log = logging.getLogger("paradox.x402")

# The seconds after its expiry at which an intent counts as over, because leaders' clocks differ.
MARGIN = 60
# The client blocks, for up to 5 s while a node waits for a confirmation. Further requests queue.
_THREADS = 64


def is_proven(status: Status) -> bool:
    """Reports whether a status has a verified confirmation or receipt."""
    return status.confirmed is not None or status.header is not None


def signing_key(i: intent.Intent) -> str:
    """Returns the key whose nonce an intent has."""
    return str(i.get("signer", i["from"]))


def is_taken(nonces: Nonces, nonce: int) -> bool:
    """Reports whether a nonce is used, or pending on the node."""
    return nonces.next == 0 or nonce < nonces.next or nonces.taken[nonce - nonces.next :].startswith("1")


class Link:
    """The connection to a node of a network with a window. All times are in seconds."""

    def __init__(self, client: Client, poll_interval: float) -> None:
        params = client.file.fields["params"]
        if not params.get("slice_ms"):
            raise ValueError("x402 needs a network with a window, such as that of `paradox testnet up --window 30s`")
        self.client, self.network, self.poll_interval = client, client.network, poll_interval
        self.window: int = math.ceil(params["max_wait_ms"] / 1000)
        self.proof_wait = 1.5 * client.timeout
        self._threads = PerProcess(lambda: ThreadPoolExecutor(_THREADS, "paradox-x402"))

    async def run[T](self, function: Callable[..., T], *args: object) -> T:
        """Runs a function that blocks, outside the event loop."""
        return await asyncio.get_running_loop().run_in_executor(self._threads.get(), function, *args)

    async def ask(self, path: str, body: bytes | None = None) -> dict[str, Any]:
        """Returns the node's answer, of which nothing is verified."""
        return dict(await self.run(self.client._ask, path, body))

    async def nonces(self, i: intent.Intent) -> Nonces:
        """Returns the node's view of the key that signs an intent."""
        told = await self.ask(f"/api/user/nonce?wallet={i['from']}&signer={signing_key(i)}")
        return Nonces(int(told["floor"]), int(told["next"]), told.get("taken", ""))

    async def status(self, id: str, *, wait: bool = False) -> Status:
        """Returns the verified status of an intent. With `wait`, the node waits a few seconds for a confirmation."""
        try:
            answer = await self.ask(f"/api/intents/{id}{'?wait=confirmed' if wait else ''}")
        except NodeError as error:
            if error.status != 404:
                raise
            return Status(id, "unknown")
        return await self.run(self.client._status, id, answer)

    async def submit(self, signed: intent.Intent) -> Status | None:
        """Submits an intent, and returns its proof if that comes within seconds.

        A refusal is a PaymentError. So is a stalled intent, which can still settle, but is not worth a wait.
        """
        id = intent.intent_id(self.network, signed)
        body = f'{{"intents":[{intent.to_json(self.network, signed)}]}}'.encode()
        (result,) = (await self.ask("/api/intents?wait=confirmed", body))["results"]
        for pause in lag_pauses(self.client.file):
            if not may_lack_session(result):
                break
            await asyncio.sleep(pause)
            (result,) = (await self.ask("/api/intents?wait=confirmed", body))["results"]

        if result.get("state") == "pending":
            status = await self.run(self.client._status, id, result)
        else:
            status = await self.status(id)

        if is_proven(status):
            return status
        if status.stalled:
            raise PaymentError("settlement_pending", f"{id} is stalled: {status.detail[:300]}", id)
        if result.get("code") in ("rate_limited", "pool_full"):
            return None  # The node's own bounds pass.
        if result.get("code") or result.get("state") == "dropped":
            detail = str(result.get("detail", "the node has dropped the intent"))
            raise PaymentError(str(result.get("code") or "dropped")[:40], detail[:300], id)
        return None

    async def persist[T](self, seconds: float, step: Callable[[], Awaitable[T | None]]) -> T | None:
        """Repeats a step until it has a result or raises a PaymentError. It returns None once the time is up."""
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            try:
                if (result := await asyncio.wait_for(step(), left)) is not None:
                    return result
            except PaymentError:
                raise
            except Exception as error:  # A node can fail in any way, and none ends the wait.
                log.info("the node %s has failed: %r", self.client._host, error)
            await asyncio.sleep(self.poll_interval)
        return None
