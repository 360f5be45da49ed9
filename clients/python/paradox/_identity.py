"""The key, the payee and the product that a subscription's reference stands for. An outbox stores them once."""

import hashlib
import json
from dataclasses import dataclass

from ._sender import Sender
from .errors import _OtherSubscriptionError
from .intent import Intent


@dataclass(frozen=True)
class Identity:
    """One subscription, as a call names it."""

    client: Sender
    reference: str
    key: str
    to: str
    product: str

    def check(self, last: Intent | None) -> None:
        """Raises if the reference stands for another subscription. If the key has a payment, it stores the identity."""
        if last and last["to"] != self.to:
            raise self._conflict(f"a subscription with the payee {last['to']}", last)

        if (text := self.client.outbox._note(self._name)) is not None:
            self._compare(text, last)
        elif last:
            self.keep()

    def keep(self) -> None:
        """Stores the identity before a payment is stored. It raises if another call was first with a different one."""
        outbox = self.client.outbox
        if (text := outbox._note(self._name)) is None:
            own = {"key": self.key, "to": self.to, "product": self.product}
            text = self.client._write(lambda: outbox._add_note(self._name, json.dumps(own, separators=(",", ":"))))
        self._compare(text, None)

    @property
    def _name(self) -> str:
        return f"subscription {self.client.network.hash} {hashlib.sha256(self.reference.encode()).hexdigest()}"

    def _compare(self, text: str, last: Intent | None) -> None:
        stored = json.loads(text)
        if (key := stored["key"]) != self.key:
            raise self._conflict(f"a subscription with the key {key}, which derives from another secret", last)
        if stored["to"] != self.to:
            raise self._conflict(f"a subscription with the payee {stored['to']}", last)
        if stored["product"] != self.product:
            advice = "If only the label has changed, pass the old label as the plan's id"
            raise self._conflict(f"a subscription to the product {stored['product']!r}. {advice}", last)

    def _conflict(self, what: str, last: Intent | None) -> Exception:
        return _OtherSubscriptionError(self.reference, self.client._id(last) if last else "", last, what)
