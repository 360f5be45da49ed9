"""Lets `submit` fall back to the file's rate if the node refuses the lower one at which `pay` or `buy` has signed."""

from typing import Any

from . import intent
from ._fees import fee_at
from ._lower_fee import FEE_REFUSALS, at_files_rate, has_lower_fee
from ._sender import Sender
from ._shares import total_of
from ._status import Identified
from .intent import Intent
from .signature import Keypair

# The intents for which a client remembers a key or a successor: four full windows of nonces.
_MAX_ENTRIES = 4096


def _remember[T](entries: dict[str, T], name: str, value: T) -> None:
    entries[name] = value
    if len(entries) > _MAX_ENTRIES:
        entries.pop(next(iter(entries)), None)


class Fallbacks:
    """Has the keys of the intents that this client has handed out at a node's rate."""

    def __init__(self, client: Sender) -> None:
        self._client = client
        self._keys: dict[str, Keypair] = {}  # by signature
        self._successors: dict[str, str] = {}  # by the id of a refused intent, that of its second signature

    def keep(self, key: Keypair, signed: Intent) -> Intent:
        """Remembers the key of an intent whose lower fee has come from a node, and returns the intent."""
        network, total, fee = self._client.network, total_of(signed), signed.get("fee", 0)
        is_of_file = any(fee_at(bps, total) == fee for bps in network.rates())
        if has_lower_fee(network, signed) and (not is_of_file or fee == self._client._rate.fee(total)):
            _remember(self._keys, signed["sig"], key)
        return signed

    def submit(self, signed: list[Intent]) -> list[dict[str, Any]]:
        """Submits intents. One whose lower fee is refused gets the result of its signature at the file's rate."""
        client = self._client
        results = client._submit(signed)

        renewals: dict[int, Intent] = {}
        for k, (old, result) in enumerate(zip(signed, results, strict=True)):
            if result.get("code") in FEE_REFUSALS and (key := self._keys.get(old["sig"])):
                client._rate.distrust()
                renewals[k] = self._renew(key, old)

        for k, result in zip(renewals, client._submit([*renewals.values()]) if renewals else (), strict=True):
            if not result.get("code"):
                _remember(self._successors, results[k]["id"], result["id"])
            results[k] = result
        return results

    def latest(self, given: Identified) -> Identified:
        """Returns the id of the signature that a node has taken in place of an intent, or else the intent."""
        return self._successors.get(self._client._id(given), given) if self._successors else given

    def _renew(self, key: Keypair, old: Intent) -> Intent:
        """Stores a signature at the file's rate. It keeps the nonce and the times, so only one can settle."""
        client = self._client
        signed = intent.sign(client.network, key, at_files_rate(client.network, old))

        def store() -> Intent:
            (record,) = client.outbox._records([client._id(old)])
            if record and record.attempts[-1]["sig"] == old["sig"]:
                record = client.outbox.renew(client.network, record, signed)
            return record.attempts[-1] if record else old  # A forgotten reference is not signed again.

        return client.outbox._retrying(store)
