"""An offer keeps the id of its first ask, wherever upkeep moves it (docs/spec/resting.md)."""

from dataclasses import replace
from typing import Any

from ._moved import look_up, successor_of
from ._node import Node
from ._offers import Offers
from ._status import Status
from .intent import Intent
from .outbox import Outbox

_MOVING = "its seller is moving it to a new nonce, and it can be bought again after that"


class Trail:
    """Leads from the id that a caller has named to the latest ask of its offer. The ids of successors are computed, so
    they have the same terms, and their signatures bound the walk."""

    def __init__(self, client: Node, outbox: Outbox, id: str) -> None:
        self._client = client
        self._outbox = outbox
        self._named = id
        self.latest = id

    def status(self, answer: dict[str, Any]) -> Status:
        """Returns the status of the offer, given the node's answer about `latest`."""
        client = self._client
        status = client._status(self.latest, answer)
        while status.state == "dropped" and status.code != "expired" and _shows_ask(answer):
            ask = client._signed(self.latest, answer)
            successor = client._id(successor_of(ask))
            if following := look_up(client, successor):
                answer = following
                status = client._status(successor, answer)
                self.latest = successor
            elif answer.get("successor") == successor or self._is_promised(ask):
                return Status(self._named, "pending", "deferred", _MOVING, successor=successor)
            else:
                break
        return status if self.latest == self._named else replace(status, id=self._named, successor=self.latest)

    def _is_promised(self, ask: Intent) -> bool:
        return Offers(self._outbox, self._client.network, ask["from"], ask["from"]).is_promised(ask)


def _shows_ask(answer: dict[str, Any]) -> bool:
    return isinstance(shown := answer.get("intent"), dict) and shown.get("kind") == "ask"
