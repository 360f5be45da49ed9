"""The payer with httpx for the table in clients/js/test/x402, which starts it. It takes the orders of payer.js."""

import asyncio
import base64
import os
import socket
from collections.abc import AsyncIterator
from typing import Any

import httpx
import uvicorn
from paradox import Client, Keypair, read_network
from paradox.x402 import Payer
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.routing import Route
from x402 import x402Client
from x402.http.clients.httpx import x402AsyncTransport

env = os.environ
client = Client(env["NODE"], read_network(env["NETWORK"]), int(env["ANSWER_TIMEOUT"]) / 1000)
payer = Payer(client, Keypair.read(env["KEY"]), env["STORE"], wallet=env["FROM"], dollars=["TUSD"], poll_interval=0.05)
schemes = x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto)
transport = x402AsyncTransport(schemes, payer.transport())
paying = httpx.AsyncClient(transport=transport, timeout=None)
latest: dict[str, Any] = {}


async def chunks(body: bytes) -> AsyncIterator[bytes]:
    yield body


async def show(response: httpx.Response) -> dict[str, Any]:
    body = base64.b64encode(await response.aread()).decode()
    return {"status": response.status_code, "headers": dict(response.headers), "body": body}


async def call(url: str, body: str = "", chunked: bool = False, headers: dict[str, str] | None = None) -> Any:
    latest["call"] = asyncio.current_task()
    content = chunks(base64.b64decode(body)) if chunked else base64.b64decode(body)
    follow = not url.endswith("/moved")  # httpx would follow a redirect that is paid for, too
    method = "POST" if body else "GET"
    return await show(await paying.request(method, url, content=content, headers=headers, follow_redirects=follow))


class Reconnecting:
    """An MCP client that connects for each call, because a broken connection ends the SDK's session."""

    def __init__(self, server: Any) -> None:
        self._server = server

    async def call_tool(self, *call: Any, **options: Any) -> Any:
        import mcp

        async with mcp.Client(self._server) as connected:
            return await connected.call_tool(*call, **options)


async def tool(name: str, arguments: Any, url: str = "", command: Any = None, env: Any = None, **options: Any) -> Any:
    import mcp  # Most rows do without it, and it is slow to load.

    async def buy(server: Any) -> Any:
        result = await payer.tools("shop", server, paying)(name, arguments, **options)
        return {"result": result.model_dump(by_alias=True, mode="json", exclude_none=True)}

    latest["call"] = asyncio.current_task()
    if url:
        return await buy(Reconnecting(url))
    program = mcp.StdioServerParameters(command=command[0], args=command[1:], env={**os.environ, **(env or {})})
    async with mcp.Client(program) as server:
        return await buy(server)


async def purchases() -> Any:
    return {"purchases": [vars(p) | {"amount": str(p.amount), "fee": str(p.fee)} for p in await payer.purchases()]}


async def abort() -> Any:
    return {"aborted": latest["call"].cancel()}


async def ask_again() -> Any:
    return await show(await latest["error"].ask_again())


async def resume() -> Any:
    return {"charged": await payer.resume(), "unanswered": [c.url for c in payer.unanswered()]}


async def obey(request: Request) -> JSONResponse:
    orders = {"call": call, "tool": tool, "abort": abort, "askAgain": ask_again, "resume": resume}
    order = (orders | {"purchases": purchases})[request.path_params["order"]]
    try:
        return JSONResponse(await asyncio.create_task(order(**await request.json())))
    except (Exception, asyncio.CancelledError) as error:
        latest["error"] = error
        return JSONResponse({"error": repr(error), "code": vars(error).get("code"), "id": vars(error).get("id")})


listener = socket.create_server(("127.0.0.1", 0))
print(f"http://127.0.0.1:{listener.getsockname()[1]} Ready", flush=True)
app = Starlette(routes=[Route("/{order}", obey, methods=["POST"])])
uvicorn.Server(uvicorn.Config(app, log_level="warning")).run([listener])
