"""Compares the readable fields of a proof with those that its signed bytes give (docs/spec/receipt.md)."""

from collections.abc import Iterator
from typing import Any

from .errors import ProofError


def check_copies(given: dict[str, Any], signed: dict[str, Any], prefix: str = "") -> None:
    """Raises a ProofError that names the differing fields. A field that is absent, None or unknown is not compared."""
    paths = sorted(path for name in signed for path in _differing(prefix + name, given.get(name), signed[name]))
    if paths:
        fields = "field" if len(paths) == 1 else "fields"
        raise ProofError(f"it has been altered: what was signed differs from the {fields} {', '.join(paths)}")


def _differing(path: str, given: object, signed: object) -> Iterator[str]:
    if given is None:
        return

    if isinstance(signed, dict) and isinstance(given, dict):
        for name, value in signed.items():
            yield from _differing(f"{path}.{name}", given.get(name), value)
    elif isinstance(signed, list) and isinstance(given, list | tuple) and len(given) == len(signed):
        for k, value in enumerate(signed):
            yield from _differing(f"{path}[{k}]", given[k], value)
    elif isinstance(given, bool | float) or given != signed:  # True and 1.0 equal 1, and are not what was signed.
        yield path
