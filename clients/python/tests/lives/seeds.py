"""The seeds of randomized tests. SEED, FIRST and SEEDS choose them, as in Go's internal/testseed."""

import os


def _variable(name: str, usual: int) -> int:
    text = os.environ.get(name) or str(usual)
    if not text.isdecimal():
        raise ValueError(f"{name}: got {text!r}, want a number")
    return int(text)


def seeds(first: int, count: int) -> range:
    """Returns the seeds of a test, by default `count` seeds from `first` on."""
    first = _variable("SEED", _variable("FIRST", first))
    count = 1 if os.environ.get("SEED") else _variable("SEEDS", count)
    if count == 0:
        raise ValueError("SEEDS: got 0, want 1 or more")
    return range(first, first + count)
