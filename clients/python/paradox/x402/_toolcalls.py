"""Shows the call of an MCP tool to the payer's rules as a request to `mcp://NAME/TOOL`. It imports no SDK."""

import json
import re
import urllib.parse
from collections.abc import Mapping
from typing import Any, Protocol

import httpx

from ._purchases import REFERENCE_HEADER, check_reference
from ._wire import OUTCOME_META, PAYMENT_META, PaymentError, as_object, decode_header, decode_object, encode_header

# The extensions of httpx in which a request has its MCP client, and a response the SDK's result. So no redirect of an
# HTTP server can lead to a tool.
_CLIENT = "paradox.mcp_client"
_RESULT = "paradox.mcp_result"
# The status of a result with `isError` that is no offer.
_FAILED = 500

WITHOUT_TRANSPORT = (
    "without the payer's transport, a lost answer would be charged and no payment cancelled; "
    "use httpx.AsyncClient(transport=x402AsyncTransport(client, payer.transport())), and payer.tools for MCP"
)


class ToolClient(Protocol):
    """What a payer needs of an MCP client. The SDK's `Client` and `ClientSession` have it."""

    async def call_tool(self, name: str, arguments: dict[str, Any] | None = None, *, meta: Any = None) -> Any: ...


class Tools:
    """Calls the tools of one MCP server, and pays for them."""

    def __init__(self, name: str, client: ToolClient, paying: httpx.AsyncClient) -> None:
        if not re.fullmatch("[a-z0-9._-]{1,64}", name):
            raise ValueError(f"the server's name {name!r} must have 1 to 64 of the characters a-z, 0-9, '.', '_', '-'")
        self._name, self._client, self._paying = name, client, paying

    async def __call__(
        self, tool: str, arguments: Mapping[str, Any] | None = None, *,
        reference: str | None = None, meta: Mapping[str, Any] | None = None,
    ) -> Any:
        """Returns the SDK's result. One with `is_error`, such as a seller's refusal, is not charged.

        All calls with one `reference` are charged at most once.
        """
        headers = {} if reference is None else {REFERENCE_HEADER: check_reference(reference)}
        fields = {name: value for name, value in (meta or {}).items() if name not in ("progressToken", PAYMENT_META)}
        body = json.dumps({"name": tool, "arguments": dict(arguments or {}), "_meta": fields}, sort_keys=True)
        url = f"mcp://{self._name}/{urllib.parse.quote(tool, safe='')}"
        try:
            response = await self._paying.post(url, content=body, headers=headers, extensions={_CLIENT: self._client})
        except httpx.UnsupportedProtocol as error:
            raise PaymentError("transport_missing", WITHOUT_TRANSPORT) from error

        result = response.extensions[_RESULT]
        if outcome := decode_header(response.headers.get("payment-response")):  # It names the proven payment.
            result.meta = {**(result.meta or {}), OUTCOME_META: outcome}
        return result


class ToolTransport(httpx.AsyncBaseTransport):
    """Sends the requests of `Tools`."""

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Moves the payment from its header into the call, and offer and outcome from the result into headers."""
        call = json.loads(request.content)
        if payment := decode_header(request.headers.get("payment-signature")):
            call["_meta"][PAYMENT_META] = payment
        result = await request.extensions[_CLIENT].call_tool(call["name"], call["arguments"], meta=call["_meta"])

        fields = result.model_dump(by_alias=True)
        offer, outcome = _offer_of(fields), as_object(as_object(fields.get("_meta")).get(OUTCOME_META))
        told = {"payment-required": offer, "payment-response": outcome}
        headers = {name: encode_header(value) for name, value in told.items() if value}
        status = 402 if offer else _FAILED if fields.get("isError") else 200
        return httpx.Response(status, headers=headers, extensions={_RESULT: result})


def is_tool_call(request: httpx.Request) -> bool:
    """Reports whether a request comes from `Tools`."""
    return _CLIENT in request.extensions


def is_tool_error(response: httpx.Response) -> bool:
    """Reports whether a response is an error of a tool that says nothing of a payment."""
    return _RESULT in response.extensions and response.status_code == _FAILED


def _offer_of(result: dict[str, Any]) -> dict[str, Any]:
    if not result.get("isError"):
        return {}
    text = next((part.get("text") for part in result["content"] if part.get("type") == "text"), None)
    forms = (as_object(result.get("structuredContent")), decode_object(text))
    return next((form for form in forms if "x402Version" in form and isinstance(form.get("accepts"), list)), {})
