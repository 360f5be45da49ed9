"""The periods of a standing session (docs/spec/standing.md). All times are in unix seconds."""

import calendar
from datetime import UTC, datetime, timedelta
from typing import Literal, get_args

Period = Literal["minute", "hour", "day", "week", "month"]
PERIODS: tuple[Period, ...] = get_args(Period)

# The last second of the year 9999, so that a date in a text has four digits in every language.
LAST_DATE = 253_402_300_799
_DAY = 86_400
_SECONDS = {"minute": 60, "hour": 3600, "day": _DAY, "week": 7 * _DAY}


def date_of(at: int) -> datetime:
    """Returns a time in UTC, whatever range the platform's own conversion has."""
    return datetime(1970, 1, 1, tzinfo=UTC) + timedelta(seconds=at)


def boundary(period: Period, start: int, number: int) -> int:
    """Returns when a period begins, if period 0 begins at `start`. A month that lacks that day takes its last."""
    if period != "month":
        return start + number * _SECONDS[period]

    first = date_of(start)
    year, month = divmod(first.year * 12 + first.month - 1 + number, 12)
    day = min(first.day, calendar.monthrange(year, month + 1)[1])
    return calendar.timegm((year, month + 1, day, 0, 0, 0)) + start % _DAY


def number_at(period: Period, start: int, at: int) -> int:
    """Returns the number of the period that contains a time. A time before `start` counts as period 0."""
    at = max(at, start)
    if period != "month":
        return (at - start) // _SECONDS[period]

    first, then = date_of(start), date_of(at)
    months = (then.year - first.year) * 12 + then.month - first.month
    return months - 1 if boundary(period, start, months) > at else months


def bounds(period: Period, start: int, at: int) -> tuple[int, int]:
    """Returns when the period that contains a time has begun, and when the next one begins."""
    number = number_at(period, start, at)
    return boundary(period, start, number), boundary(period, start, number + 1)
