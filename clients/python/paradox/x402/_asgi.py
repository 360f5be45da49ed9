"""Reads requests and answers of ASGI. Upstream's middleware shows neither body to a facilitator."""

import asyncio
import re
import time
from collections import deque
from collections.abc import Callable

from starlette.datastructures import URL, Headers
from starlette.responses import RedirectResponse
from starlette.routing import Match, Route, Router
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from ._sales import Answer
from ._wire import MAX_ANSWER_BYTES, PaymentError, decode_object, request_digest

# How many bytes of an upload tell two requests apart. They stay in memory until the handler reads them.
_MAX_COMPARED_BYTES = 32 << 20
# The headers that belong to one connection or one client, and are not repeated.
_LOCAL = re.compile("connection|content-length|date|set-cookie|transfer-encoding")
# The header in which upstream's `set_settlement_overrides` names a price.
_OVERRIDES = "settlement-overrides"


def slash_redirect(router: Router, scope: Scope) -> RedirectResponse | None:
    """Returns the redirect that a router gives if only a path's last slash is wrong. It would be sold as an answer."""

    def is_routed(request: Scope) -> bool:
        return any(route.matches(dict(request))[0] != Match.NONE for route in router.routes)

    path = scope["path"]
    other = {**scope, "path": path.rstrip("/") if path.endswith("/") else f"{path}/"}
    if router.redirect_slashes and not is_routed(scope) and is_routed(other):
        return RedirectResponse(URL(scope=other))
    return None


def names_http_route(router: Router, key: str) -> bool:
    """Reports whether a key spells out a handler of GET, and therefore does not mean a WebSocket at the same path."""
    routes = (route for route in router.routes if isinstance(route, Route) and "GET" in (route.methods or ()))
    return any(key.split() == ["GET", route.path] for route in routes)


def restore_repeated(message: Message, sent: list[tuple[bytes, bytes]]) -> Message:
    """Adds the further values of a handler's headers, such as a second cookie. Upstream keeps only the first."""
    kept = [(name, value) for name, value in message.get("headers", ())]
    names = {name for name, value in sent if (name, value) in kept}  # A refusal has none of the handler's.
    lost = [(name, value) for name, value in sent if name in names and (name, value) not in kept]
    return {**message, "headers": kept + lost} if lost else message


async def read_request(scope: Scope, receive: Receive) -> tuple[str, Receive]:
    """Returns the digest of a request, and a `receive` that still has all of its body."""
    messages: deque[Message] = deque()
    body = bytearray()
    while len(body) < _MAX_COMPARED_BYTES and (not messages or messages[-1].get("more_body")):
        messages.append(await receive())
        if messages[-1]["type"] == "http.disconnect":
            raise PaymentError("invalid_payload", "the body of the request has broken off")
        body += messages[-1].get("body", b"")

    async def replay() -> Message:
        return messages.popleft() if messages else await receive()

    target = (scope["raw_path"] + (scope["query_string"] and b"?" + scope["query_string"])).decode("latin-1")
    return request_digest(scope["method"], target, bytes(body[:_MAX_COMPARED_BYTES])), replay


def _named_price(overrides: str | None) -> object:
    """Returns a header without an amount as it is, so that it is refused. Upstream would charge the ceiling."""
    if overrides is None or overrides == "{}":
        return None
    return str(decode_object(overrides).get("amount", overrides))


def _hide_disconnect(receive: Receive, answered: asyncio.Event, seconds: float) -> Receive:
    """Returns a `receive` that shows no disconnect between the end of the request and the end of its answer.

    Starlette stops a stream at a disconnect, while a repeat waits for that answer. After `seconds`, it raises.
    """
    deadline = time.monotonic() + seconds
    is_uploaded = False

    async def patiently() -> Message:
        nonlocal is_uploaded
        message = await receive()
        if message["type"] == "http.request":
            is_uploaded = not message.get("more_body")
        elif is_uploaded and not answered.is_set():
            if (left := deadline - time.monotonic()) <= 0:
                raise TimeoutError(f"the payer has left, and the handler has not answered within {seconds} s")
            await asyncio.wait_for(answered.wait(), left)
        return message

    return patiently


async def run_whole(
    app: ASGIApp, scope: Scope, receive: Receive, send: Send, see: Callable[[Answer, object], bool], seconds: float
) -> None:
    """Runs a handler, and passes its answer on only when it is whole. Upstream would sell a stream that breaks off.

    `see` gets the answer first, with the price that the handler has named, and reports whether that price is valid.
    The run outlives its payer for up to `seconds` from its start.
    """
    answered = asyncio.Event()
    start: Message = {}
    body = bytearray()
    answer: Answer | None = None

    async def collect(message: Message) -> None:
        nonlocal answer
        if len(body) > MAX_ANSWER_BYTES:  # The refusal has left, and this ends an endless stream.
            raise PaymentError("answer_too_large", f"at most {MAX_ANSWER_BYTES} bytes are sold")
        is_start = message["type"] == "http.response.start"
        if answer or (start and is_start):  # A server refuses this too. Two answers must not be sold as one.
            raise RuntimeError(f"the handler has sent {message['type']} out of turn")
        if is_start:
            start.update(message)
            return

        body.extend(message.get("body", b""))
        if not message.get("more_body") or len(body) > MAX_ANSWER_BYTES:
            sent = Headers(raw=[(name.lower(), value) for name, value in start.get("headers", ())])
            headers = {name: ", ".join(sent.getlist(name)) for name in sent if not _LOCAL.fullmatch(name)}
            price = _named_price(headers.pop(_OVERRIDES, None))
            answer = Answer(start["status"], headers, bytes(body))
            if not see(answer, price):  # Upstream would reject it with an error of its own, before the facilitator.
                start["headers"] = [header for header in sent.raw if header[0] != _OVERRIDES.encode()]
            await send(start)
            await send({"type": "http.response.body", "body": answer.body})
            answered.set()

    # With extensions, a file could leave by its path.
    await app({**scope, "extensions": {}}, _hide_disconnect(receive, answered, seconds), collect)
