"""Recognises intents of a later format than this release knows, and those in a mint that the network file lacks."""

import contextlib
import re
import warnings
from collections.abc import Iterator
from typing import Any

from .errors import UnreadableError
from .intent import NEWEST_VERSION, Network

_ADDRESS = re.compile("[1-9A-HJ-NP-Za-km-z]{32,44}")


def lacks_mint(network: Network, name: object) -> bool:
    """Reports whether a value is an address that is not a mint of the network file. An amendment may have added it."""
    return isinstance(name, str) and bool(_ADDRESS.fullmatch(name)) and all(m.mint != name for m in network.mints)


def check_readable(network: Network, id: str, answer: dict[str, Any]) -> None:
    """Raises UnreadableError if a node's answer has such an intent. A later format can change all fields but `v`."""
    shown = answer.get("intent")
    if not isinstance(shown, dict) or not isinstance(version := shown.get("v", 1), int):
        return
    if version > NEWEST_VERSION:
        raise UnreadableError(id, version)

    for mint in (shown.get("mint"), shown.get("item")):  # The item of an ask can be a mint.
        if lacks_mint(network, mint) and shown.get("network") == f"{network.name} {network.hash}":
            raise UnreadableError(id, version, mint=str(mint))


@contextlib.contextmanager
def skipping_unreadable() -> Iterator[None]:
    """Turns an UnreadableError into a warning, so that a list goes on without that intent."""
    try:
        yield
    except UnreadableError as error:
        warnings.warn(f"an intent is left out: {error}", stacklevel=4)
