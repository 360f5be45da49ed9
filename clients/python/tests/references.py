"""References for the payments and asks that a test never repeats."""

import itertools

_count = itertools.count(1)


def fresh() -> str:
    return f"unrepeated {next(_count)}"
