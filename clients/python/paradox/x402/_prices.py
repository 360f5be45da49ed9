"""Finds the priced route of a request. Upstream reads a key in its own syntax, and what it misses is free."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from starlette.convertors import CONVERTOR_TYPES
from starlette.types import Scope

# Starlette's {name} and {name:type}, and upstream's [name], :name and wildcards.
_VARIABLE = re.compile(r"(\{\w+(?::\w+)?\}|\[[^\]]+\]|:[a-zA-Z_]\w*|/\*$|\*)")
_WILDCARDS = {"/*": "(?:/.*)?", "*": ".*"}


@dataclass(frozen=True)
class _Route:
    key: str
    method: str
    matcher: re.Pattern[str]
    fixed: int  # the number of characters, other than slashes, that stand for themselves


def _expression(key: str, variable: str) -> str:
    if not variable.startswith("{"):
        return _WILDCARDS.get(variable, "[^/]+")
    kind = variable[1:-1].partition(":")[2] or "str"
    if kind not in CONVERTOR_TYPES:
        raise ValueError(f"the route {key!r} has the unknown convertor {kind!r}")
    return f"(?:{CONVERTOR_TYPES[kind].regex})"


def _read(key: str) -> _Route:
    method = re.match(r"\s*([\w*-]+)\s+", key)
    parts = _VARIABLE.split(key[method.end() if method else 0 :].strip().removesuffix("/"))
    source = "".join(_expression(key, part) if k % 2 else re.escape(part) for k, part in enumerate(parts))
    # Older versions of Starlette end their expressions with $, which also matches before a final line feed.
    matcher = re.compile(f"{source}/?$", re.IGNORECASE | re.DOTALL)
    return _Route(key, method[1].upper() if method else "*", matcher, len("".join(parts[::2]).replace("/", "")))


class Prices:
    """Matches the keys of routes, such as "GET /city/{name}", with the decoded path, by which Starlette routes."""

    def __init__(self, keys: Iterable[str]) -> None:
        self._routes = [_read(key) for key in keys]

    def find(self, scope: Scope) -> str | None:
        """Returns the key of a request. If one has its mount's path and another lacks it, the more specific wins."""
        if scope["type"] == "lifespan":
            return None
        method = scope.get("method", "GET")  # A WebSocket begins with a GET.
        roots = dict.fromkeys(("", scope.get("app_root_path", ""), scope.get("root_path", "")))
        found = [route for root in roots if (route := self._first(method, scope["path"].removeprefix(root)))]
        return max(found, key=lambda route: route.fixed).key if found else None

    def _first(self, method: str, path: str) -> _Route | None:
        """Starlette gives HEAD to the handler of GET, so it has that price unless it has its own."""
        methods = ("*", method, "GET" if method == "HEAD" else method)
        spellings = (path, re.sub("/+", "/", path))
        routes = [r for r in self._routes if r.method in methods and any(map(r.matcher.match, spellings))]
        if routes and routes[0].method == "GET":
            return next((route for route in routes if route.method == "HEAD"), routes[0])
        return next(iter(routes), None)
