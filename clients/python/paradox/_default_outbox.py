"""The outbox of the clients that are given none."""

from typing import Any

from .intent import Intent
from .outbox import Outbox, _wish


class _Memory(Outbox):
    """The records of one network in this process."""

    def __init__(self) -> None:
        super().__init__()
        self.first_wishes: dict[str, str] = {}  # by reference
        self.views: dict[str, _NodeView] = {}  # by node

    def release(self, name: str) -> None:
        """Frees the name of a deleted shared record, so that any node can use it for another payment."""
        self.first_wishes.pop(name, None)
        for view in list(self.views.values()):
            if view._names.get(name) == name:
                view._names.pop(name, None)


class _NodeView(Outbox):
    """One node's view of the records of its network, so that a call can be continued at any other node.

    Unrelated parts of a program can use one reference for different payments if each has its own node."""

    def __init__(self, memory: _Memory, node: str) -> None:
        self._memory = memory
        self._node = node
        self._names: dict[str, str] = {}  # by reference

    def __getattr__(self, name: str) -> Any:
        """Returns the memory's connection and locks, which a fork can replace."""
        return getattr(self._memory, name)

    def close(self) -> None:
        """Leaves the records to the clients of other nodes."""

    def forget(self, reference: str) -> None:
        """Forgets this node's payment with a reference. A record that only other nodes have used stays."""
        common = super()._name(reference)
        used_only_elsewhere = common not in self._names and self.attempts(reference)
        if used_only_elsewhere:
            self._names[common] = self._private_name(common)
        super().forget(reference)

        if self._name(reference) == common:
            self._memory.release(common)

    def _private_name(self, common: str) -> str:
        """Returns the name of this node's own record, for a reference that another node has used differently."""
        return f"{common} at {self._node}"

    def _name(self, reference: str, draft: Intent | None = None) -> str:
        """Returns the name of a reference's record. The first draft at this node decides whether it is shared."""
        common = super()._name(reference)
        if draft is None:
            return self._names.get(common, common)

        wish = _wish({**draft, "signer": None})  # Another key of the wallet means the same payment.
        is_same = self._memory.first_wishes.setdefault(common, wish) == wish
        return self._names.setdefault(common, common if is_same else self._private_name(common))


_memories: dict[str, _Memory] = {}  # by the hash of the network


def default_outbox(network: str, node: str) -> Outbox:
    """Returns the outbox in memory for a node. Threads that ask at once get the same one."""
    memory = _memories.get(network) or _memories.setdefault(network, _Memory())
    return memory.views.setdefault(node, _NodeView(memory, node))
