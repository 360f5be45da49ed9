"""Recognises intents of a later format than this release knows."""

import contextlib
import warnings
from collections.abc import Iterator
from typing import Any

from .errors import UnreadableError

_NEWEST_VERSION = 3


def check_readable(id: str, answer: dict[str, Any]) -> None:
    """Raises UnreadableError if a node's answer has such an intent. Only `v` counts, since all else can change."""
    shown = answer.get("intent")
    version = shown.get("v") if isinstance(shown, dict) else None
    if isinstance(version, int) and version > _NEWEST_VERSION:
        raise UnreadableError(id, version)


@contextlib.contextmanager
def skipping_unreadable() -> Iterator[None]:
    """Turns an UnreadableError into a warning, so that a list goes on without that intent."""
    try:
        yield
    except UnreadableError as error:
        warnings.warn(f"an intent is left out: {error}", stacklevel=4)
